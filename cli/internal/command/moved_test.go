package command

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// movedAway moves the run directory and the output directory of a run to two unrelated places.
func movedAway(t *testing.T, dir string) (data, out string) {
	t.Helper()
	data, out = filepath.Join(t.TempDir(), "d"), filepath.Join(t.TempDir(), "results")
	for name, to := range map[string]string{"d": data, "o": out} {
		if err := os.CopyFS(to, os.DirFS(filepath.Join(dir, name))); err != nil {
			t.Fatal(err)
		}
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	return data, out
}

// A run whose two directories were moved apart resumes if the new output directory is named.
func TestMovedRunResumes(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	dir := suspended(t, endless, 1)
	end := fmt.Sprintf("%g s", listed(t, filepath.Join(dir, "d"))[0].At+1000)
	if r := simnode(t.Context(), "run", filepath.Join(dir, "s.yaml"), "--end", end, "--out", filepath.Join(dir, "ref")); r.code != Done {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	data, out := movedAway(t, dir)
	for command, code := range map[string]int{"checkpoint verify": Failed, "resume": BadUsage} {
		r := simnode(t.Context(), append(strings.Fields(command), data)...)
		if said := r.stdout + r.stderr; r.code != code || !strings.Contains(said, "looked in "+filepath.Join(dir, "o")) || !strings.Contains(said, "resume with --out") {
			t.Errorf("%s: exit %d: %s", command, r.code, said)
		}
	}
	// Files that have since appeared in the old place are ignored.
	if err := os.CopyFS(filepath.Join(dir, "o"), os.DirFS(out)); err != nil {
		t.Fatal(err)
	}
	alter(t, filepath.Join(dir, "o", "rows.csv.partial"), 0)
	if r := simnode(t.Context(), "resume", data, "--out", out, "--end", end, "--no-progress"); r.code != Done {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	equalRuns(t, "elsewhere", ranIn(t, out), ranIn(t, filepath.Join(dir, "ref")))
}

// A moved run directory with checkpoints written by nodes resumes too.
func TestMovedRunOfNodesResumes(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	for _, left := range []func(*testing.T, ...string) (string, ran){leftByNodes, leftByRelease} {
		dir, ref := left(t)
		data, out := movedAway(t, dir)
		if r := simnode(t.Context(), "resume", data, "--out", out, "--regions", "2", "--no-progress"); r.code != Done {
			t.Fatalf("exit %d: %s", r.code, r.stderr)
		}
		equalRuns(t, "elsewhere", ranIn(t, out), ref)
		if got := names(t, filepath.Join(dir, "o")); len(got) > 0 {
			t.Errorf("in the old place are %q", got)
		}
	}
}

// A signal before a resumed run has started leaves it resumable, and the exit code says so. A loop
// that resumes a run until it finishes must not stop there.
func TestSignalBeforeResumeExitsAsStopped(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	over, cancel := context.WithCancel(t.Context())
	cancel()
	one := suspended(t, endless, 1)
	nodes, _ := leftByNodes(t)
	for _, dir := range []string{one, nodes} {
		data := filepath.Join(dir, "d")
		before := tree(t, dir)
		r := simnode(over, "resume", data)
		if r.code != Stopped || r.stdout != "" || !strings.HasSuffix(r.stderr, "; resume with: simnode resume "+data+"\n") {
			t.Errorf("exit %d: %s%s", r.code, r.stdout, r.stderr)
		}
		sameTree(t, dir, before)
	}
}
