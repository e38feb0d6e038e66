package command

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/summary"
)

func TestBalanceInSummaryAndReport(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	digests := map[string]bool{}
	for _, how := range []string{"", "--balance off", "--balance every=cut", "--balance every=cut --nodes 2 --pace 300"} {
		out := t.TempDir()
		r := program(t, append(strings.Fields("run crowd --set params.people=200 --regions 4 -o json "+how), "--out", out)...)
		s, err := summary.Parse([]byte(r.stdout))
		if err != nil {
			t.Fatalf("%q: exit %d: %s", how, r.code, r.stderr)
		}
		digests[s.Digest] = true
		if (s.Balance == nil) != (how == "") {
			t.Fatalf("%q: balance is %v", how, s.Balance)
		}
		drawn := strings.Contains(read2(t, filepath.Join(out, summary.Page)), "<title>Partition after balancing")
		if want := strings.Contains(how, "every"); how != "" && (s.Balance.Moved > 0 != want || drawn != want) {
			t.Errorf("%q: %v; second map drawn: %v", how, s.Balance, drawn)
		}
	}
	if len(digests) != 1 {
		t.Errorf("digests differ: %v", digests)
	}
}

func TestResumeRemembersBalance(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	for _, c := range []struct{ run, resume, want string }{{"", "", ""}, {"--balance=every=7s", "", "every=7s"}, {"--balance=auto", "--balance=off", "off"}} {
		data := filepath.Join(suspended(t, "model: probe\nend: 10 s\npace: 0.001\n", 1, strings.Fields(c.run)...), "d")
		r := simnode(t.Context(), append([]string{"resume", data, "--pace=none"}, strings.Fields(c.resume)...)...)
		if r.code != Done || strings.Contains(r.stdout, "\nbalance ") != (c.want != "") {
			t.Errorf("%+v: exit %d: %s%s", c, r.code, r.stdout, r.stderr)
		}
		if d, err := saved.Open(data, false); err != nil || d.Settings.Balance != c.want {
			t.Errorf("%+v: stored %+v (%v)", c, d, err)
		}
	}
}

func TestLoadCommands(t *testing.T) {
	k := startCluster(t)
	region := func(node string, busy float64) api.RegionLoad {
		return api.RegionLoad{Node: node, Load: loadbalance.Load{Busy: busy, Entities: 1000}}
	}
	load := &api.Load{Measured: true, Imbalance: 1.8, Last: &api.MapChange{Number: 3, Moved: 1200},
		Regions: []api.RegionLoad{region("a", 0.6), region("a", 0.3), region("b\x1b", 0.1)}}
	k.put(control.Job{ID: "job-1", Phase: control.Running}, api.Progress{Load: load})
	k.put(control.Job{ID: "job-2", Phase: control.Initialising, Reason: "waiting for nodes"}, api.Progress{})
	k.put(control.Job{ID: "job-3", Phase: control.Done}, api.Progress{Load: &api.Load{Map: []byte("x")}})
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"status", Done, "imbalance 1.80"},
		{"status job-1", Done, "change 3 at 0s moved about 1,200 entities"},
		{"status job-1", Done, "a 2 90 % 0 2,000 0"},
		{"status -o json", Done, `"region": 1, "node": "a", "busy": 0.3`},
		{"status -o svg", BadUsage, "allowed: text, json"},
		{"map job-1", Done, "has no space"},
		{"map job-1 -o svg", Done, ">1.80</text>"},
		{"map job-1 -o json", Done, `"imbalance": 1.8`},
		{"map job-2", Failed, "no map yet (waiting for nodes)"},
		{"map job-3", Failed, "cannot read the map"},
		{"map job-4", BadUsage, "job-4"},
		{"run crowd --balance=", BadUsage, "expected auto, off or every=T"},
		{"submit crowd --balance every=0s", BadUsage, "invalid interval"},
		{"resume job-1 --balance off", BadUsage, "keeps the setting it was submitted with"},
		{"resume job-1 --sync auto", BadUsage, "--sync needs the directory"},
	} {
		r := simnode(t.Context(), strings.Fields(c.args)...)
		if text := strings.Join(strings.Fields(r.stdout+r.stderr), " "); r.code != c.code || !strings.Contains(text, c.want) || strings.Contains(text, "\x1b") {
			t.Errorf("%s: exit %d, want %d and %q:\n%s%s", c.args, r.code, c.code, c.want, r.stdout, r.stderr)
		}
	}
}
