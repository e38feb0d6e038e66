package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sweep"
)

// viewsRun opens run 1:1 from the results of a sweep, and checks that it is the run of the sweep.
// The view itself reports a replay that ends with another digest.
func viewsRun(t *testing.T, file string, from ...string) *viewed {
	t.Helper()
	out := t.TempDir()
	design := append([]string{"sweep", file, "--vary", "params.traffic=1,0.5", "--replications", "2",
		"--set", "sweep.antithetic=true", "--seed", "9"}, from...)
	succeeds(t, append(design, "--out", out, "--workers", "1")...)
	var want sweep.Row
	decode(t, simnode(t.Context(), append(design, "--only", "1:1")...), &want)
	v := startView(t, 0, append([]string{"sweep", out, "--only", "1:1", "--view=127.0.0.1:0"}, from...)...)
	v.says(Done, "ended at 50s", "continue")
	v.says(Done, want.Digest, "results", "--out", t.TempDir())
	return v
}

//simnode:race
func TestAnyReplicationOpensInTheView(t *testing.T) {
	t.Parallel()
	dir := scenarioDir(t, "model: queue\nend: 50 s\nparams: {arrival_rate: 0.8 1/s, service: 1 s, warmup: 0 s}\n")
	file, data := filepath.Join(dir, "s.yaml"), filepath.Join(dir, "data")
	if code := viewsRun(t, file).end(); code != Done {
		t.Errorf("exit %d after Ctrl-C", code)
	}

	v := startView(t, time.Hour, "run", file, "--view=127.0.0.1:0", "--paused", "--data", data, "--out", t.TempDir())
	v.says(Done, "paused at 20s", "goto", "20s")
	v.end()
	v = viewsRun(t, file, "--from", data)
	v.says(Done, "paused at 20s", "goto", "5s")
	v.says(Done, "handled", "step", "--count", "2")
	v.says(Done, "paused at 20s", "step", "--back", "--count", "5")
	v.says(Done, "ended at 50s", "continue")
	v.says(Done, "", "trace", "1")

	for text, args := range map[string][]string{
		"add --only":     nil,
		"expected POINT": {"--only", "1:0"},
		"many trials":    {"--only", "0:0", "--set", "sweep.split={series: in_system, levels: [3], every: 1 s}"},
	} {
		r := simnode(t.Context(), append([]string{"sweep", file, "--view=127.0.0.1:0"}, args...)...)
		if r.code != BadUsage || !strings.Contains(r.stderr, text) {
			t.Errorf("%v: %+v", args, r)
		}
	}
}

func TestFailedReplicationOpensInTheView(t *testing.T) {
	t.Parallel()
	file, _ := probeFile(t, "params: {mode: panic}\n")
	v := startView(t, 0, "sweep", file, "--only", "0:3", "--view=127.0.0.1:0")
	v.says(Done, "paused at 100ms", "goto", "100ms")
	v.says(Failed, "panic", "continue")
}

func TestRunOfAFitOpensInTheView(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	dir := scenarioDir(t, "model: queue\nend: 50 s\nparams: {warmup: 0 s}\nsweep: {replications: 2, outputs: [wait_s], "+
		"vary: {params.traffic: {from: 0.5, to: 1}}, fit: {maximize: wait_s, survey: 2, rounds: 3}}\n")
	out, runs := t.TempDir(), filepath.Join(dir, "runs.csv")
	succeeds(t, "sweep", filepath.Join(dir, "s.yaml"), "--seed", "9", "--out", out, "--workers", "1", "--runs-csv", runs)
	table, err := os.ReadFile(runs)
	if err != nil {
		t.Fatal(err)
	}
	var row sweep.Row
	r := simnode(t.Context(), "sweep", out, "--only", "7:1")
	r.stderr = strings.TrimPrefix(r.stderr, "simnode: the repeat agrees with the results in "+out+" in run 7:1\n")
	decode(t, r, &row)
	if !strings.Contains(strings.Split(string(table), "\n")[16], row.Digest) || r.stderr != "" {
		t.Fatalf("%+v is not the last run of\n%s", r, table)
	}
	v := startView(t, 0, "sweep", out, "--only", "7:1", "--view=127.0.0.1:0")
	v.says(Done, "ended at 50s", "continue")
	v.says(Done, row.Digest, "results", "--out", t.TempDir())
}
