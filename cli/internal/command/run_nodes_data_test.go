package command

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/saved"
)

// A leg is one of the successive processes of a run, with or without nodes. It is ended by a signal
// once it has taken a checkpoint, unless the run finishes first.
type leg struct {
	args []string
	// kill selects SIGKILL instead of SIGTERM. The nodes are then randomly either killed too or
	// left to exit by themselves.
	kill bool
}

// savedUpTo returns the head file of the checkpoint store in dir/d, which changes with every
// commit.
func savedUpTo(t *testing.T, dir string) (newest string) {
	t.Helper()
	head, _ := os.ReadFile(filepath.Join(dir, "d", checkpointsName, "head")) // it may not exist yet
	return string(head)
}

// run executes a leg, and returns its exit code (-1 if it was killed) and its standard error.
func (l leg) run(t *testing.T, dir string) (code int, said string) {
	t.Helper()
	cmd, _, errs := process(t, dir, nil, append(l.args, "--no-progress", "--checkpoint-every", "50ms")...)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	settled := false
	before := ""
	for {
		select {
		case err := <-ended:
			return exitCode(err), errs.String()
		case <-time.After(5 * time.Millisecond):
		}
		// A repair at startup also changes the head, but is not a checkpoint of this leg.
		if _, err := os.Stat(filepath.Join(dir, "d", checkpointsName, "head")); !settled && err == nil {
			settled, before = running(t, cmd, dir), savedUpTo(t, dir)
			continue
		}
		if settled && savedUpTo(t, dir) != before {
			break
		}
	}
	time.Sleep(rand.N(50 * time.Millisecond))
	l.end(t, cmd)
	return exitCode(<-ended), errs.String()
}

// running reports whether a run has started to record, in its own process or on nodes.
func running(t *testing.T, cmd *exec.Cmd, dir string) bool {
	t.Helper()
	out, err := filepath.EvalSymlinks(filepath.Join(dir, "o"))
	for _, id := range append(children(t, cmd.Process.Pid), cmd.Process.Pid) {
		open, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", id))
		for _, fd := range open {
			path, _ := os.Readlink(fd)
			if link, gone := os.Lstat(fd); err == nil && gone == nil && link.Mode()&0o200 != 0 && filepath.Dir(path) == out && strings.HasSuffix(path, partialEnd) {
				return true // it is open for writing
			}
		}
	}
	return false
}

func (l leg) end(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	if !l.kill {
		_ = cmd.Process.Signal(syscall.SIGTERM) // it may have exited
		return
	}
	nodes := children(t, cmd.Process.Pid)
	t.Cleanup(func() { waitGone(t, nodes) })
	_ = cmd.Process.Kill()
	if rand.N(2) == 0 {
		return
	}
	for _, id := range nodes {
		_ = syscall.Kill(id, syscall.SIGKILL)
	}
}

// A run starts on one number of nodes and resumes on others, and in one process, after SIGTERM and
// after SIGKILL. Its results equal those of an uninterrupted run.
func TestResumeOnOtherNumbersOfNodes(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	run := func(more ...string) []string {
		return append([]string{"run", "s.yaml", "--data", "d", "--out", "o"}, more...)
	}
	resume := func(more ...string) []string { return append([]string{"resume", "d"}, more...) }
	ways := map[string][]leg{
		"from nodes": {
			{run("--nodes", "3"), false}, {resume("--regions", "8"), true}, {resume("--nodes", "2"), true}, {resume(), false},
		},
		"from one process": {
			{run("--regions", "5"), true}, {resume("--nodes", "2", "--regions", "5"), false}, {resume("--nodes", "3"), true}, {resume("--regions", "1"), false},
		},
	}
	scenarios, levels := savedScenarios(), []string{"statistical", "raw"}
	longer := strings.NewReplacer("airspace\nend: 1 h", "airspace\nend: 18 h", "end: 40 s", "end: 1000 s", "end: 1 h", "end: 4 h", "generations: 60", "generations: 1200")
	if !longTests() {
		longer = strings.NewReplacer("end: 40 s", "end: 100 s", "generations: 60", "generations: 300")
		scenarios = map[string]string{"phold": scenarios["phold"], "life": scenarios["life"]}
		if !tier.IsSlow() {
			delete(scenarios, "life")
		}
		levels = levels[:1]
	}
	for model, text := range scenarios {
		for _, level := range levels {
			for way, legs := range ways {
				t.Run(fmt.Sprint(model, " ", level, " ", way), func(t *testing.T) {
					t.Parallel()
					runInLegs(t, longer.Replace(text), level, legs)
				})
			}
		}
	}
}

// runInLegs executes a run in legs, then resumes it to its end and compares it with the reference.
func runInLegs(t *testing.T, text, level string, legs []leg) {
	t.Helper()
	dir := scenarioDir(t, text)
	ref, _ := reference(t, dir, level)
	legs = slices.Clone(legs)
	legs[0].args = append(legs[0].args, "--record", level, "--pace", slowPace(t, dir))
	interrupted := 0
	for i, l := range legs {
		code, said := l.run(t, dir)
		if code == Done {
			break
		}
		interrupted++
		if code != Stopped && !l.kill || code != -1 && l.kill {
			t.Fatalf("%q: exit %d: %s", l.args, code, said)
		}
		if !l.kill && !strings.Contains(said, "resume with: simnode resume d\n") {
			t.Errorf("%q says: %s", l.args, said)
		}
		if v := simnode(t.Context(), "checkpoint", "verify", filepath.Join(dir, "d")); v.code != Done {
			t.Errorf("after %d legs: verify: exit %d: %s%s", i+1, v.code, v.stdout, v.stderr)
		}
	}
	if r := simnode(t.Context(), "resume", filepath.Join(dir, "d"), "--regions", "3", "--pace", "none", "--no-progress"); r.code != Done {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	if interrupted == 0 {
		t.Error("it was never interrupted")
	}
	equalRuns(t, fmt.Sprintf("interrupted %d times", interrupted), ranIn(t, filepath.Join(dir, "o")), ref)
	t.Logf("interrupted %d times", interrupted)
}

// program runs a command in a separate process. Commands that start nodes need this, because a node
// is the same executable.
func program(t *testing.T, args ...string) result {
	t.Helper()
	cmd, out, errs := process(t, "", nil, args...)
	code := exitCode(cmd.Run())
	return result{code, out.String(), errs.String()}
}

// leftByNodes returns a directory with a run that nodes executed until SIGTERM, and its reference.
func leftByNodes(t *testing.T, more ...string) (dir string, ref ran) {
	t.Helper()
	dir = scenarioDir(t, strings.Replace(savedScenarios()["phold"], "end: 40 s", "end: 60 s", 1))
	ref, _ = reference(t, dir, "statistical")
	l := leg{args: append([]string{"run", "s.yaml", "--data", "d", "--out", "o", "--nodes", "2", "--pace", slowPace(t, dir)}, more...)}
	if code, said := l.run(t, dir); code != Stopped {
		t.Fatalf("exit %d: %s", code, said)
	}
	dropPace(t, filepath.Join(dir, "d"))
	return dir, ref
}

// A run that is killed before its first checkpoint starts again with all its original settings.
func TestResumeOnNodesFromTheBeginning(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": slowScenario})
	given := []string{"--seed", "7", "--end", "20 s", "--set", "params.entities=10", "--record", "statistical"}
	ref := simnode(t.Context(), append([]string{"run", filepath.Join(dir, "s.yaml"), "--out", filepath.Join(dir, "ref"), "--set", "params.mode=fine"}, given...)...)
	if ref.code != Done {
		t.Fatal(ref.stderr)
	}
	r := startOnNodes(t, dir, append([]string{"run", "s.yaml", "--out", "o", "--data", "d", "--nodes", "2", "--checkpoint-every", "1h"}, given...)...)
	eventually(t, func() bool { return running(t, r.cmd, dir) })
	leg{kill: true}.end(t, r.cmd)
	_ = r.cmd.Wait()
	if r := program(t, "resume", filepath.Join(dir, "d"), "--nodes", "3", "--no-progress"); r.code != Done {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	equalRuns(t, "from the beginning", ranIn(t, filepath.Join(dir, "o")), ranIn(t, filepath.Join(dir, "ref")))
}

// A node that is killed just after a resume is replaced, and the run recovers from the checkpoint
// that it resumed from.
func TestNodeKilledJustAfterResume(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	dir, ref := leftByNodes(t)
	r := startOnNodes(t, dir, "resume", "d", "--nodes", "3", "--pace", "20", "--checkpoint-every", "1h")
	eventually(t, func() bool { return running(t, r.cmd, dir) })
	r.kill("node-2")
	r.ends(Done)
	if said := read2(t, r.says); !strings.Contains(said, "node-2 was killed; restarting it and resuming from checkpoint ") {
		t.Errorf("it says: %s", said)
	}
	equalRuns(t, "killed after a resume", ranIn(t, filepath.Join(dir, "o")), ref)
}

// A resume on nodes also accepts another end time.
func TestResumeOnNodesWithAnotherEnd(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	dir, _ := leftByNodes(t)
	for _, args := range [][]string{
		{"run", filepath.Join(dir, "s.yaml"), "--end", "70 s", "--out", filepath.Join(dir, "ref")},
		{"resume", filepath.Join(dir, "d"), "--end", "70 s", "--out", filepath.Join(dir, "elsewhere"), "--nodes", "3"},
	} {
		if r := program(t, append(args, "--no-progress")...); r.code != Done {
			t.Fatalf("%q: exit %d: %s", args, r.code, r.stderr)
		}
	}
	equalRuns(t, "resumed on nodes with another end", ranIn(t, filepath.Join(dir, "elsewhere")), ranIn(t, filepath.Join(dir, "ref")))
}

// A run on nodes writes an ordinary archive, from which it resumes after its directories are lost.
func TestArchiveOfARunOnNodes(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	dir, ref := leftByNodes(t, "--archive", "a")
	for _, lost := range []string{"d", "o"} {
		if err := os.RemoveAll(filepath.Join(dir, lost)); err != nil {
			t.Fatal(err)
		}
	}
	archive, data := filepath.Join(dir, "a"), filepath.Join(dir, "n")
	if r := program(t, "resume", archive, "--data", data, "--nodes", "2", "--pace", "60", "--checkpoint-every", "100ms", "--no-progress"); r.code != Done {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	equalRuns(t, "from the archive", ranIn(t, filepath.Join(data, resultsName)), ref)
	if v := simnode(t.Context(), "checkpoint", "verify", archive); v.code != Done {
		t.Errorf("verify: exit %d: %s%s", v.code, v.stdout, v.stderr)
	}
	kept, _, err := saved.ListArchive(t.Context(), archive)
	own := listed(t, data)
	if err != nil || len(kept) == 0 || kept[len(kept)-1].Number != own[len(own)-1].Number {
		t.Errorf("%v: the archive has %+v, the run %+v", err, kept, own)
	}
}

// A run on nodes whose handlers do not return ends after its grace period, or immediately on a
// second signal.
func TestGraceOfNodes(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	for grace, want := range map[string]string{
		"300ms": "stopping; press Ctrl-C again to quit\nstopped; the final checkpoint was not written: timed out after 300ms; there is no checkpoint yet, so the run will start over; resume with: simnode resume d\n",
		"1 h":   "stopping; press Ctrl-C again to quit\n",
	} {
		dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\nparams: {mode: hang}\n"})
		r := startOnNodes(t, dir, "run", "s.yaml", "--out", "o", "--data", "d", "--nodes", "2", "--grace", grace)
		waitForHang(t, dir)
		_ = r.cmd.Process.Signal(syscall.SIGTERM)
		code := Stopped
		if grace == "1 h" {
			r.said(want, 1)
			time.Sleep(2 * signalWindow)
			_ = r.cmd.Process.Signal(syscall.SIGTERM)
			code = Interrupted
		}
		ids := children(t, r.cmd.Process.Pid)
		if got := exitCode(r.cmd.Wait()); got != code || read2(t, r.says) != want {
			t.Errorf("grace %s: exit %d: %q, not %q", grace, got, read2(t, r.says), want)
		}
		waitGone(t, ids)
	}
}

// A run that its model failed can be resumed, and fails in the same way, in one process and on
// nodes.
func TestFailureOnNodesWithRunDirectory(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\nparams: {mode: panic}\n"})
	data := filepath.Join(dir, "d")
	first := program(t, "run", filepath.Join(dir, "s.yaml"), "--data", data, "--out", filepath.Join(dir, "o"), "--nodes", "2", "--no-progress")
	if first.code != Failed || !strings.Contains(first.stderr, "index out of range") || first.stdout != "" {
		t.Fatalf("exit %d: %s%s", first.code, first.stdout, first.stderr)
	}
	for _, more := range [][]string{{"--regions", "2"}, {"--nodes", "1"}} {
		r := program(t, append([]string{"resume", data, "--no-progress"}, more...)...)
		start, failure, _ := strings.Cut(r.stderr, "\n")
		if r.code != Failed || !strings.HasPrefix(start, "resuming from ") || failure != first.stderr {
			t.Errorf("%q: exit %d: %s, not %s", more, r.code, r.stderr, first.stderr)
		}
	}
}

// Nodes leave the same run directory as one process, with nothing for the next command to import or
// repair.
func TestNodesLeaveOneStore(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	dir, _ := leftByNodes(t)
	data, before := filepath.Join(dir, "d"), tree(t, dir)
	if got, want := names(t, data), []string{checkpointsName, "lock", scenarioFile, settingsFile}; !slices.Equal(got, want) {
		t.Errorf("the run directory has %q, not %q", got, want)
	}
	if v := simnode(t.Context(), "checkpoint", "verify", data); v.code != Done || v.stderr != "" || listed(t, data)[0].Nodes != 2 {
		t.Errorf("verify: exit %d: %s%s", v.code, v.stdout, v.stderr)
	}
	sameTree(t, dir, before)
}
