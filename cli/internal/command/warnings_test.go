package command

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/summary"
)

func TestWarningsComeBeforeTheRunAndAreInTheReport(t *testing.T) {
	dir := tempDirWith(t, map[string]string{"airports.csv": strings.ReplaceAll(airportsCSV, "\n", ",<b>spare\n"),
		"s.yaml": "model: airspace\nend: 1 min\nparams: {radars: 1, airports: airports.csv, flights: flights.csv}\n", "flights.csv": flightsCSV})
	file, out := filepath.Join(dir, "s.yaml"), filepath.Join(dir, "o")
	r := simnode(t.Context(), "run", file, "--out", out, "-o", "json")
	s, err := summary.Parse([]byte(r.stdout))
	if err != nil {
		t.Fatalf("%v: %s", err, r.stderr)
	}
	if len(s.Warnings) != 1 || r.stderr != "warning: "+s.Warnings[0]+"\n" {
		t.Fatalf("warnings %q; standard error has %q", s.Warnings, r.stderr)
	}
	_, notices, _ := strings.Cut(read2(t, filepath.Join(out, summary.Page)), "<h2>Notices</h2>")
	if !strings.Contains(notices, "&lt;b&gt;spare") {
		t.Errorf("the notices of the report are %.500s", notices)
	}
	startCluster(t)
	if r := simnode(t.Context(), "submit", file); !strings.Contains(r.stderr, s.Warnings[0]) {
		t.Errorf("submit: exit %d: %s", r.code, r.stderr)
	}

	terminal, err := os.Create(filepath.Join(t.TempDir(), "terminal"))
	if err != nil {
		t.Fatal(err)
	}
	defer terminal.Close()
	runWithoutProgress(t.Context(), []string{"simnode", "run", file, "--out", out}, terminal, terminal)
	if text := read2(t, terminal.Name()); strings.Count(text, s.Warnings[0]) != 1 || !strings.Contains(text, "shown above") {
		t.Errorf("one terminal shows\n%s", text)
	}
}

func TestWarningsAboutResultsReachStandardErrorBesideJSON(t *testing.T) {
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": `model: platforms
end: 1 min
templates:
  hall:
    parts: {gates: {is: resource, capacity: 0}, gate: {is: ticket, for: gates}}
    rules: [{on: start, do: gate.request()}]
platforms: [{template: hall}]
`})
	r := simnode(t.Context(), "run", filepath.Join(dir, "s.yaml"), "--record", "off", "-o", "json")
	const want = "warning: hall.gates: 1 of 1 are still waiting at the end"
	if r.code != Done || strings.Count(r.stderr, want) != 1 {
		t.Errorf("got exit code %d and %q, want %q once", r.code, r.stderr, want)
	}
}

func TestDroppedEventsAreInSummaryAndReport(t *testing.T) {
	t.Parallel()
	for _, more := range [][]string{{"--regions", "1"}, {"--nodes", "2"}} {
		file, out := probeFile(t, "params: {mode: drop}\n")
		r := program(t, append([]string{"run", file, "--out", out}, more...)...)
		const text = "37 events to removed entities"
		if !strings.Contains(r.stdout, text) || !strings.Contains(read2(t, filepath.Join(out, summary.Page)), text) ||
			!strings.Contains(read2(t, filepath.Join(out, summary.File)), `"dropped_events": 37`) {
			t.Errorf("%q: exit %d: %s%s", more, r.code, r.stdout, r.stderr)
		}
	}
}

func TestASweepWarnsOnceOnATerminal(t *testing.T) {
	terminal, err := os.Create(filepath.Join(t.TempDir(), "terminal"))
	if err != nil {
		t.Fatal(err)
	}
	defer terminal.Close()
	args := strings.Fields("simnode sweep epidemic-town --replications 2 --set params.reach=1km --out")
	runWithoutProgress(t.Context(), append(args, t.TempDir()), terminal, terminal)
	text := read2(t, terminal.Name())
	if strings.Count(text, "not used") != 1 || !strings.Contains(text, "shown above") {
		t.Errorf("one terminal shows\n%s", text)
	}
}

func TestASweepNamesRegionsThatItCannotUse(t *testing.T) {
	t.Chdir(tempDirWith(t, map[string]string{"s.yaml": `model: platforms
end: 1 min
params: {delay: 0 s}
lookahead: params.delay
templates: {hall: {}}
platforms: [{template: hall}]
`}))
	for vary, unused := range map[string]bool{"end=1h,2h": true, "params.delay=0s,1s": false} {
		workers := limits.Processors()
		if !unused {
			workers = max(workers/2, 1)
		}
		line := "sweep plan s.yaml --regions 2 --replications 1000 -o json --vary " + vary
		r := simnode(t.Context(), strings.Fields(line)...)
		if strings.Contains(r.stderr, "--regions 2 is not used") != unused ||
			!strings.Contains(r.stdout, fmt.Sprintf(`"workers": %d,`, workers)) {
			t.Errorf("%s: got %+v, want %d workers and a warning: %v", vary, r, workers, unused)
		}
	}
}

// overloaded has one warning about its input, and one about its results.
const overloaded = `model: platforms
end: 10 h
lookahead: 0
params: {spare: 1}
templates:
  shop: {parts: {tills: resource}, rules: [{rate: 30/h, do: spawn(job)}]}
  job:
    parts: {till: {is: ticket, for: tills}}
    rules: [{on: start, do: till.request(hold=10 min)}, {on: till.released, do: remove()}]
platforms: [{template: shop}]
results: {wait: shop.tills.wait.mean}
`

// Each step edits the scenario as the refusal before it advises.
func TestStrictFailsUntilEveryWarningIsAccepted(t *testing.T) {
	startCluster(t)
	for _, command := range []string{
		"run", "run --data DATA --resume", "sweep --replications 2 --workers 1", "submit --watch",
	} {
		dir := t.TempDir()
		file, out := filepath.Join(dir, "s.yaml"), filepath.Join(dir, "o")
		args := strings.Fields(strings.Replace(command, "DATA", filepath.Join(dir, "data"), 1))
		for _, step := range []struct {
			accept string
			code   int
			advice string
		}{
			{"", 2, `accept_warnings: ["only 1 unused-input: params.spare"]`},
			{`accept_warnings: ["only 1 unused-input: params.spare"]`, 1, `["only 1 still-waiting: shop.tills"]`},
			{"accept_warnings: [only 1 unused-input: params.spare, only 1 still-waiting: shop.tills]", 0, ""},
			{"accept_warnings:\n- unused-input\n- still-waiting: shop.tills", 0, ""},
		} {
			if err := os.WriteFile(file, []byte(overloaded+step.accept), 0o600); err != nil {
				t.Fatal(err)
			}
			r := simnode(t.Context(), append(args, file, "--strict", "--out", out, "-o", "json")...)
			if r.code != step.code || !strings.Contains(r.stderr, step.advice) {
				t.Fatalf("%s with %q: exit %d: %s", command, step.accept, r.code, r.stderr)
			}
			if _, err := os.Stat(filepath.Join(out, summary.File)); (err == nil) != (step.code != 2) {
				t.Errorf("%s with %q: the results: %v", command, step.accept, err)
			}
			if step.code == 0 {
				wantAllAccepted(t, command, r.stdout, r.stderr)
			}
		}
	}
}

func wantAllAccepted(t *testing.T, command, stdout, stderr string) {
	t.Helper()
	var got struct {
		Warnings []string
		Details  []summary.Warning `json:"warning_details"`
	}
	if err := json.Unmarshal([]byte(stdout), &got); err != nil {
		t.Fatalf("%s: %v", command, err)
	}
	for i := range got.Details {
		got.Details[i].Text = ""
	}
	want := []summary.Warning{
		{Code: "unused-input", Subject: "params.spare", Accepted: true},
		{Code: "still-waiting", Subject: "shop.tills", CanBias: true, Accepted: true},
	}
	if !slices.Equal(got.Details, want) || got.Warnings != nil || strings.Contains(stderr, "warning:") {
		t.Errorf("%s: got %+v, and on standard error %s", command, got, stderr)
	}
}

func TestValidateKnowsTheCodesOfWarnings(t *testing.T) {
	t.Parallel()
	file := filepath.Join(tempDirWith(t, map[string]string{"s.yaml": overloaded}), "s.yaml")
	for _, c := range []struct {
		flags string
		code  int
		want  string
	}{
		{"", 0, "remove it [unused-input: params.spare]"},
		{"--strict", 2, `accept_warnings: ["only 1 unused-input: params.spare"]`},
		{"--strict -o json", 2, `"subject": "params.spare"`},
		{"--strict -o json --set accept_warnings=unused-input", 0, `"accepted": true`},
		{"--set accept_warnings=unused-imput", 2, `did you mean "unused-input"?`},
		{"--set accept_warnings=[[speed]]", 2, "expected a code"},
		{"--set accept_warnings=speed,unserved", 2, "write several as [speed,unserved]"},
		{"--set accept_warnings=model-jam", 0, "ok:"},
	} {
		r := simnode(t.Context(), append([]string{"validate", file}, strings.Fields(c.flags)...)...)
		if r.code != c.code || !strings.Contains(r.stdout+r.stderr, c.want) {
			t.Errorf("%s: exit %d: %s%s", c.flags, r.code, r.stdout, r.stderr)
		}
	}
}

func TestTheRunsOfASweepWarnOfTheRefusedOnlyIfItAsksForTheirWaits(t *testing.T) {
	t.Parallel()
	for asks, warns := range map[string]bool{
		"": false,
		"titles: {hall.desk.wait.mean: {rank: 1}}": true,
		"sweep: {outputs: [hall.desk.wait.mean]}":  true,
	} {
		dir := tempDirWith(t, map[string]string{"s.yaml": `model: platforms
end: 1 h
lookahead: 0
messages: {job: {}}
templates:
  hall:
    parts: {desk: {is: dispatcher, task: job, queue: 0}}
    rules: [{every: 1 min, do: desk.add(job())}]
  van:
    parts: {crew: {is: responder, task: job}}
    rules: [{on: crew.assigned, after: 90 s, do: "count(served); crew.finish()"}]
platforms: [{template: hall}, {template: van}]
results: {done: served}
` + asks})
		r := simnode(t.Context(), "sweep", filepath.Join(dir, "s.yaml"), "--replications", "2",
			"--workers", "1", "--out", filepath.Join(dir, "o"))
		if r.code != Done || strings.Contains(r.stdout, "[unserved: hall.desk]") != warns {
			t.Errorf("with %q, got exit code %d and %s%s", asks, r.code, r.stdout, r.stderr)
		}
	}
}
