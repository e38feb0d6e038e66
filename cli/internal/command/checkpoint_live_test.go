package command

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/simnode/simnode/internal/saved"
)

// A run commits and prunes checkpoints all the time, while other commands read them.
func TestCheckpointsAreReadWhileTheRunGoesOn(t *testing.T) {
	skipIfShort(t)
	t.Parallel()
	for _, more := range [][]string{nil, {"--nodes", "2"}} {
		dir := tempDirWith(t, map[string]string{"s.yaml": strings.Replace(endless, "pace: 1000", "pace: 20", 1)})
		at := func(name string) string { return filepath.Join(dir, name) }
		args := []string{"run", "s.yaml", "--data", "d", "--out", "o", "--checkpoint-every", "50ms", "--keep", "2", "--no-progress"}
		run, _, stderr := process(t, dir, nil, append(args, more...)...)
		if err := run.Start(); err != nil {
			t.Fatal(err)
		}
		eventually(t, func() bool { return hasCheckpoint(at("d"))() && len(listed(t, at("d"))) == 2 })
		succeeds(t, "checkpoint", "show", at("d"), "7")
		succeeds(t, "checkpoint", "diff", at("d"), "latest", "latest")
		succeeds(t, "checkpoint", "export", at("d"), "latest", at("x.zip"))
		succeeds(t, "checkpoint", "import", at("x.zip"), at("i"))
		exported := listed(t, at("i"))[0]
		eventually(t, func() bool { return listed(t, at("d"))[0].Number > exported.Number })
		for want, args := range map[string][]string{
			"it may have been pruned": {"export", at("d"), fmt.Sprint(exported.Number), at("y.zip")},
			"stop the run":            {"verify", at("d")},
			"in use by another run":   {"prune", at("d"), "--keep", "1"},
		} {
			if r := simnode(t.Context(), append([]string{"checkpoint"}, args...)...); r.code != BadUsage || !strings.Contains(r.stderr, want) {
				t.Errorf("%v: exit %d: %s", args, r.code, r.stderr)
			}
		}
		if err := run.Process.Signal(syscall.SIGTERM); err != nil {
			t.Fatal(err)
		}
		if code := exitCode(run.Wait()); code != Stopped || strings.Contains(stderr.String(), "no checkpoint was written") {
			t.Fatalf("%v: exit %d: %s", more, code, stderr)
		}
		end := fmt.Sprintf("%.9f s", listed(t, at("d"))[1].At+10)
		succeeds(t, "run", at("s.yaml"), "--end", end, "--pace", "none", "--out", at("ref"))
		for data, out := range map[string]string{"d": "o", "i": "i/results"} {
			if r := program(t, "resume", at(data), "--end", end, "--pace", "none"); r.code != Done {
				t.Fatalf("resume %s: exit %d: %s", data, r.code, r.stderr)
			}
			if got, want := ranIn(t, at(out)), ranIn(t, at("ref")); more == nil {
				equalRuns(t, data, got, want)
			} else if got.digest != want.digest { // After another end, nodes have another timeline.
				t.Errorf("%s on nodes has the digest %s, want %s", data, got.digest, want.digest)
			}
		}
	}
}

// The list that a run publishes is that of its store, and needs no copy. Without that list, as for a
// run of an earlier release, a copy gives the same.
func TestListOfARunningRunIsThatOfItsStore(t *testing.T) {
	dir := suspended(t, endless, 2)
	data := filepath.Join(dir, "d")
	stopped := succeeds(t, "checkpoint", "ls", data)
	d, err := saved.Open(data, true)
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	if got := succeeds(t, "checkpoint", "ls", data); got != stopped {
		t.Errorf("before the run has opened its store:\n%swant\n%s", got, stopped)
	}
	before := names(t, data)
	if err := d.OpenStore(false); err != nil {
		t.Fatal(err)
	}
	t.Setenv("TMPDIR", filepath.Join(dir, "temp"))
	if got := succeeds(t, "checkpoint", "ls", data); got != stopped {
		t.Errorf("published:\n%swant\n%s", got, stopped)
	}
	export := []string{"checkpoint", "export", data, "latest", filepath.Join(dir, "x.zip")}
	if r := simnode(t.Context(), export...); r.code != BadUsage || !strings.Contains(r.stderr, "TMPDIR") {
		t.Errorf("without a temporary directory: exit %d: %s", r.code, r.stderr)
	}
	if err := os.Mkdir(filepath.Join(dir, "temp"), 0o700); err != nil {
		t.Fatal(err)
	}
	succeeds(t, export...)
	if left := names(t, filepath.Join(dir, "temp")); len(left) > 0 {
		t.Errorf("the export has left %v", left)
	}
	if err := d.Close(); err != nil || !slices.Equal(names(t, data), before) {
		t.Errorf("the run has left %v, want %v: %v", names(t, data), before, err)
	}
}
