package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// movedAway copies the run folder and the output folder of a run to another place and removes them where they were.
func movedAway(t *testing.T, dir string) (data, out string) {
	t.Helper()
	to := t.TempDir()
	for _, name := range []string{"d", "o"} {
		if err := os.CopyFS(filepath.Join(to, name), os.DirFS(filepath.Join(dir, name))); err != nil {
			t.Fatal(err)
		}
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	return filepath.Join(to, "d"), filepath.Join(to, "o")
}

// A copy of a run's folder and of its output folder goes on at another place, when its output folder is named.
func TestCopyGoesOnElsewhere(t *testing.T) {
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
	// What is in the old place by now is not asked.
	if err := os.CopyFS(filepath.Join(dir, "o"), os.DirFS(out)); err != nil {
		t.Fatal(err)
	}
	alter(t, filepath.Join(dir, "o", "rows.csv.partial"), 0)
	if r := simnode(t.Context(), "resume", data, "--out", out, "--end", end, "--no-progress"); r.code != Done {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	equalRuns(t, "elsewhere", ranIn(t, out), ranIn(t, filepath.Join(dir, "ref")))
}

// So does a copy in which nodes have left checkpoints.
func TestCopyOfWhatNodesLeftGoesOnElsewhere(t *testing.T) {
	t.Parallel()
	dir, ref := leftByNodes(t)
	data, out := movedAway(t, dir)
	if r := simnode(t.Context(), "resume", data, "--out", out, "--regions", "2", "--no-progress"); r.code != Done {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	equalRuns(t, "elsewhere", ranIn(t, out), ref)
	if got := names(t, filepath.Join(dir, "o")); len(got) > 0 {
		t.Errorf("in the old place are %q", got)
	}
}

// A signal before the run goes on leaves what can be gone on with, and the exit code says so: a loop that resumes a run
// until it has ended must not end there.
func TestStoppedBeforeTheRunGoesOn(t *testing.T) {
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

// So does one that comes when a new run has made its folder, and is about to begin.
func TestStoppedBeforeTheRunBegins(t *testing.T) {
	t.Parallel()
	file, out := probeFile(t, "")
	dir := filepath.Dir(file)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	for _, archive := range []string{"", filepath.Join(dir, "a")} {
		e := &env{program: "simnode", models: testModels(), stdout: io.Discard, stderr: io.Discard}
		f := &runFlags{file: file, dir: out, data: filepath.Join(dir, "d"+filepath.Base(archive)), record: &word{}, format: newWord("FORMAT", "text", "json"), quiet: true}
		j, bundle, err := e.validatePacked(t.Context(), f)
		if err != nil {
			t.Fatal(err)
		}
		folder, err := newRunDir(f.data, false, func() error { return nil })
		if err != nil {
			t.Fatal(err)
		}
		cancel()
		saving := defaultSaving()
		saving.Archive = archive
		r := &savedRun{job: j, folder: folder}
		err = r.ended(r.fresh(ctx, saving, bundle))
		if code := e.exit(err); code != Stopped || !errors.Is(err, errStopped) {
			t.Errorf("archive %q: exit %d: %v", archive, code, err)
		}
		if r := simnode(t.Context(), "resume", f.data, "--no-progress"); r.code != Done {
			t.Errorf("archive %q: exit %d: %s", archive, r.code, r.stderr)
		}
	}
}

// A name that is neither a folder nor a job is told to be neither.
func TestResumeOfNeither(t *testing.T) {
	t.Setenv("SIMNODE_CLUSTER", "127.0.0.1:1")
	r := simnode(t.Context(), "resume", "dya")
	if r.code != Unreachable || !strings.HasPrefix(r.stderr, "simnode: no directory dya; as a cluster job: cannot reach a node at 127.0.0.1:1: ") {
		t.Errorf("exit %d: %s", r.code, r.stderr)
	}
}
