package command

import (
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/saved"
)

// leftByRelease is like leftByNodes, in the layout of release 9c528e1: an empty store, no output,
// and an archive inside the run directory.
func leftByRelease(t *testing.T, _ ...string) (dir string, ref ran) {
	t.Helper()
	dir, ref = leftByNodes(t, "--archive", "a")
	data := filepath.Join(dir, "d")
	if err := os.CopyFS(filepath.Join(data, nodesPrefix+"1", "run-1"), os.DirFS(filepath.Join(dir, "a"))); err != nil {
		t.Fatal(err)
	}
	remove(t, filepath.Join(data, checkpointsName))
	for _, name := range names(t, filepath.Join(dir, "o")) {
		remove(t, filepath.Join(dir, "o", name))
	}
	d, err := saved.Open(data, true)
	if err != nil {
		t.Fatal(err)
	}
	d.Settings.Pending, d.Settings.Policy.Archive = nodesPrefix+"1", ""
	if err := errors.Join(d.OpenStore(false), d.SaveSettings(), d.Close()); err != nil {
		t.Fatal(err)
	}
	return dir, ref
}

// nodesDir returns the directory in which nodes have left checkpoints.
func nodesDir(t *testing.T, dir string) string {
	t.Helper()
	list, err := filepath.Glob(filepath.Join(dir, "d", nodesPrefix+"*", "run-*"))
	if err != nil || len(list) != 1 {
		t.Fatalf("left by nodes: %q, %v", list, err)
	}
	return list[0]
}

// The first process to open the run directory imports the checkpoints that nodes left in it, and
// may be killed at any point of that.
func TestImportOfNodeCheckpointsSurvivesKills(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	dir, ref := leftByRelease(t)
	nodesDir(t, dir)
	for i := range 8 {
		cmd, _, _ := process(t, dir, nil, "checkpoint", "prune", "d", "--keep", "3")
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Duration(i)*20*time.Millisecond + rand.N(20*time.Millisecond))
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	}
	if v := simnode(t.Context(), "checkpoint", "verify", filepath.Join(dir, "d")); v.code != Done || v.stdout == "" {
		t.Errorf("verify: exit %d: %s%s", v.code, v.stdout, v.stderr)
	}
	// An imported checkpoint works like any other, and has a part for each node.
	file, copied := filepath.Join(dir, "x"), filepath.Join(dir, "copied")
	for _, args := range [][]string{{"export", filepath.Join(dir, "d"), "latest", file}, {"import", file, copied}, {"show", copied, "7"}, {"verify", copied}} {
		if r := simnode(t.Context(), append([]string{"checkpoint"}, args...)...); r.code != Done || r.stdout == "" {
			t.Errorf("%q: exit %d: %s%s", args, r.code, r.stdout, r.stderr)
		}
	}
	if r := simnode(t.Context(), "resume", filepath.Join(dir, "d"), "--regions", "2", "--no-progress"); r.code != Done {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	equalRuns(t, "taken over at last", ranIn(t, filepath.Join(dir, "o")), ref)
	for _, e := range names(t, filepath.Join(dir, "d")) {
		if !slices.Contains([]string{settingsFile, endFile, scenarioFile, checkpointsName, "lock", "observations.rows.partial"}, e) {
			t.Errorf("%s is left", e)
		}
	}
}

// If nodes left a damaged checkpoint, resume refuses it, names the newest intact one, and changes
// nothing.
func TestImportOfDamagedNodeCheckpointIsRefused(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	dir, ref := leftByRelease(t)
	data := filepath.Join(dir, "d")
	parts, err := filepath.Glob(filepath.Join(nodesDir(t, dir), "parts", "*"))
	if err != nil || len(parts) < 4 {
		t.Fatalf("%q, %v", parts, err)
	}
	alter(t, parts[len(parts)-1], -100)
	before := tree(t, dir)
	r := simnode(t.Context(), "resume", data, "--no-progress")
	_, at, _ := strings.Cut(r.stderr, "select it with --at ")
	if r.code != BadUsage || !strings.Contains(r.stderr, filepath.Base(parts[len(parts)-1])) || at == "" {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	if v := simnode(t.Context(), "checkpoint", "verify", data); v.code != Failed || !strings.Contains(v.stderr, "is damaged") {
		t.Errorf("verify: exit %d: %s%s", v.code, v.stdout, v.stderr)
	}
	sameTree(t, dir, before)
	if r := program(t, "resume", data, "--at", strings.TrimSpace(at), "--nodes", "1", "--no-progress"); r.code != Done {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	equalRuns(t, "without what was damaged", ranIn(t, filepath.Join(dir, "o")), ref)
	// Resuming the finished run prints its summary again, and its checkpoints can be verified.
	if r := simnode(t.Context(), "resume", data); r.code != Done || !strings.Contains(r.stderr, "already finished at 1m") || !strings.Contains(r.stdout, ref.digest) {
		t.Errorf("exit %d: %s%s", r.code, r.stdout, r.stderr)
	}
	if v := simnode(t.Context(), "checkpoint", "verify", data); v.code != Done {
		t.Errorf("verify: exit %d: %s%s", v.code, v.stdout, v.stderr)
	}
}
