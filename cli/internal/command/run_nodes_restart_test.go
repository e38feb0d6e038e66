package command

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
)

// onNodes is a run with --nodes: a parent process and its node processes.
type onNodes struct {
	t   *testing.T
	dir string
	cmd *exec.Cmd
	// says is the path of the file that receives the run's standard error.
	says string
}

// startOnNodes starts a run whose results go to dir/o.
func startOnNodes(t *testing.T, dir string, args ...string) *onNodes {
	t.Helper()
	r := &onNodes{t: t, dir: dir, says: filepath.Join(t.TempDir(), "stderr")}
	r.cmd, _, _ = process(t, dir, nil, append(args, "--no-progress")...)
	file, err := os.Create(r.says)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	r.cmd.Stdout, r.cmd.Stderr = nil, file
	if err := r.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	return r
}

// node returns the process ID of a node, or 0 if it is not running.
func (r *onNodes) node(name string) int {
	r.t.Helper()
	for _, id := range children(r.t, r.cmd.Process.Pid) {
		line, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", id))
		if err == nil && strings.Contains(string(line), "\x00--name\x00"+name+"\x00") {
			return id
		}
	}
	return 0
}

// kill kills the process of a node.
func (r *onNodes) kill(name string) {
	r.t.Helper()
	var id int
	if !poll(func() bool { id = r.node(name); return id != 0 }) {
		r.t.Fatalf("%s is not there: %s", name, read2(r.t, r.says))
	}
	if err := syscall.Kill(id, syscall.SIGKILL); err != nil {
		r.t.Fatal(err)
	}
}

// said waits until the run has printed text on standard error the given number of times.
func (r *onNodes) said(text string, times int) {
	r.t.Helper()
	if !poll(func() bool { return strings.Count(read2(r.t, r.says), text) >= times }) {
		r.t.Fatalf("it does not say %q %d times: %s", text, times, read2(r.t, r.says))
	}
}

// ends waits for the run to exit, and checks its exit code and that it left no processes or node
// data.
func (r *onNodes) ends(code int) {
	r.t.Helper()
	ids := children(r.t, r.cmd.Process.Pid)
	if got := exitCode(r.cmd.Wait()); got != code {
		r.t.Fatalf("exit %d, not %d: %s", got, code, read2(r.t, r.says))
	}
	waitGone(r.t, ids)
	checkClean(r.t, filepath.Join(r.dir, "o"))
}

// The node processes of a run are killed one after another, including the coordinator's. The run
// recovers from a checkpoint, and its results equal those of an uninterrupted run.
func TestRunSurvivesSuccessiveNodeKills(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": slowScenario, "ref.yaml": strings.Replace(slowScenario, "slow", "fine", 1)})
	if r := simnode(t.Context(), "run", filepath.Join(dir, "ref.yaml"), "--out", filepath.Join(dir, "ref")); r.code != Done {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	r := startOnNodes(t, dir, "run", "s.yaml", "--out", "o", "--nodes", "3", "--checkpoint-every", "100ms")
	waitRunning(t, dir)
	kills := []string{"node-1", "node-3"}
	if longTests() {
		kills = []string{"node-1", "node-2", "node-3", "node-1"}
	}
	for i, name := range kills {
		time.Sleep(300 * time.Millisecond) // any moment will do
		r.kill(name)
		r.said(" was killed; restarting it and resuming from ", i+1)
	}
	r.ends(Done)
	if said := read2(t, r.says); strings.Count(said, "\n") != len(kills) || !strings.Contains(said, "node-3 was killed") {
		t.Errorf("it says: %s", said)
	}
	equalRuns(t, "killed in turn", ranIn(t, filepath.Join(dir, "o")), ranIn(t, filepath.Join(dir, "ref")))
}

// A run fails with a clear error if a node cannot be restarted.
func TestRunNodesGivesUp(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\nend: 10000 d\n"})
	r := startOnNodes(t, dir, "run", "s.yaml", "--out", "o", "--nodes", "2", "--checkpoint-every", "none")
	waitRunning(t, dir)
	data, err := filepath.Glob(filepath.Join(dir, "o", runDirPrefix+"*", "node-2"))
	if err != nil || len(data) != 1 {
		t.Fatal(data, err)
	}
	if err := os.Rename(data[0], data[0]+"-away"); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(data[0], nil, 0o600); err != nil { // a file blocks its directory
		t.Fatal(err)
	}
	r.kill("node-2")
	r.ends(Failed)
	if said := read2(t, r.says); !strings.Contains(said, "the process of node-2 has exited: signal: killed") || !strings.Contains(said, "it cannot be restarted: ") {
		t.Errorf("it says: %s", said)
	}
}

// Ctrl-C ends a run cleanly even just after a node was lost.
func TestRunNodesInterruptedWhileOneIsLost(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\nend: 10000 d\n"})
	r := startOnNodes(t, dir, "run", "s.yaml", "--out", "o", "--nodes", "2", "--checkpoint-every", "100ms")
	waitRunning(t, dir)
	r.kill("node-1")
	if err := r.cmd.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	r.ends(Interrupted)
	if s := read2(t, filepath.Join(dir, "o", "summary.json")); !strings.Contains(s, `"interrupted": true`) {
		t.Error(s)
	}
}
