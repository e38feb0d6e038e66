package command

import (
	"os"
	"strings"
	"testing"
)

func TestASlipIsAnsweredWithTheCommandThatWasMeant(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"shop.csv", "shop.yaml", "my shop.yml"} {
		if err := os.WriteFile(name, []byte("model: queue\nend: 1 h\n"), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	// Semicolons separate the arguments.
	for line, want := range map[string]string{
		"shop.yaml":                                "simnode run shop.yaml",
		"shop.yaml;--end;1h":                       "simnode run shop.yaml",
		"shop":                                     "simnode run shop.yaml",
		"my shop.yml":                              "simnode run 'my shop.yml'",
		"queue-mm1":                                "simnode run queue-mm1",
		"simulate;shop.yaml":                       `did you mean "run"?`,
		"rum;shop.yaml;--end;1h":                   `did you mean "run"?`,
		"frobnicate":                               "the first commands are examples, run",
		"run;shop":                                 `did you mean "shop.yaml"?`,
		"sweep;shop":                               `did you mean "shop.yaml"?`,
		"run;.":                                    `such as "my shop.yml"`,
		"run;shop.yaml;--replications;10":          "simnode sweep shop.yaml --replications 10",
		"run;shop.yaml;--replication=10":           "simnode sweep shop.yaml --replications=10",
		"run;shop.yaml;--end;2 h;--runs;3":         "simnode sweep shop.yaml --end '2 h' --replications 3",
		"run;x;--vary;params.servers=1,2":          "simnode sweep x --vary params.servers=1,2",
		"sweep;shop.yaml;--nodes;2":                "simnode run shop.yaml --nodes 2",
		"resume;day;--seed;2":                      "--seed is a flag of run, which starts from a scenario; see",
		"view;day;--runs;2":                        "--replications is a flag of sweep, which starts from a scenario; see",
		"resume;day;--servers;2":                   "unknown flag: --servers; see",
		"sweep;shop.yaml;--runs;3":                 "did you mean --replications?",
		"sweep;shop.yaml;--baseline;0":             "use --set sweep.baseline=VALUE",
		"run;shop.yaml;--until;3d":                 "did you mean --end?",
		"run;shop.yaml;-seed;3":                    "did you mean --seed?",
		"run;shop.yaml;-o;results":                 "the output directory is --out",
		"run;shop.yaml;--end;3;d":                  "without a space, as in 3d",
		"run;shop.yaml;servers=2":                  "--set params.servers=2",
		"run;shop.yml":                             "did you mean \"shop.yaml\"?\n",
		"run;shop.yaml;--set;params.servers=1,2,3": "sweep with --vary params.servers=1,2,3",
		"run;shop.yaml;--servers;2":                "--set params.servers=VALUE",
		"run;shop.yaml;params.servers=2":           "simnode run shop.yaml --set params.servers=2",
		"sweep;shop.yaml;10":                       "simnode sweep shop.yaml --replications 10",
	} {
		r := simnode(t.Context(), strings.Split(line, ";")...)
		if r.code != BadUsage || !strings.Contains(r.stderr, want) {
			t.Errorf("%s: exit %d, %q; want %q", line, r.code, r.stderr, want)
		}
	}
}

func TestAnOutputDirectoryThatHidesAScenarioIsNamed(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("shop.yaml", []byte("model: queue\nend: 1 min\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	simnode(t.Context(), "run", "shop.yaml", "--out", "shop")
	if r := simnode(t.Context(), "validate", "shop"); !strings.Contains(r.stderr, "and not shop.yaml") {
		t.Errorf("%+v", r)
	}
}
