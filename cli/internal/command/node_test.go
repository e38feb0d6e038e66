package command

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// Three nodes receive SIGTERM simultaneously during a job whose checkpoint interval is an hour.
// They take a final checkpoint, from which the job resumes when they restart. The job is then saved
// and suspended by commands, all nodes are killed, and a new node resumes it from the archive.
func TestTerminatedNodesTakeFinalCheckpoint(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	c := &coordinated{t: t, dir: t.TempDir()}
	file := filepath.Join(c.dir, "s.yaml")
	if err := os.WriteFile(file, []byte(slowScenario), 0o600); err != nil {
		t.Fatal(err)
	}
	const nodes = 3
	args := [nodes][]string{}
	var list []*daemon
	start := func() {
		list = nil
		var apis []string
		for i := range nodes {
			d := daemonAt(t, c.dir, fmt.Sprintf("n%d", i), args[i]...)
			list, apis = append(list, d), append(apis, d.at.API)
		}
		c.clients = strings.Join(apis, ",")
	}
	for i, host := range tier.OwnHosts(t, nodes) { // choose the ports once, and reuse them on restart
		args[i] = []string{"--expect", fmt.Sprint(nodes), "--workers", "1", "--grace", "60s", "--archive", filepath.Join(c.dir, "archive"),
			"--api", host + ":0", "--bind", host + ":0"}
		if i > 0 {
			args[i] = append(args[i], "--join", list[0].at.Address)
		}
		d := daemonAt(t, c.dir, fmt.Sprintf("n%d", i), args[i]...)
		list = append(list, d)
		args[i] = append(args[i], "--bind", d.at.Address, "--api", d.at.API)
		c.clients += "," + d.at.API
	}
	c.clients = c.clients[1:]
	ask := func(args ...string) result {
		t.Helper()
		r := simnode(t.Context(), append(args, "--cluster", c.clients)...)
		if r.code != Done {
			t.Fatalf("%v: exit %d: %s", args, r.code, r.stderr)
		}
		return r
	}
	ask("submit", file, "--checkpoint-every", "1h")
	reached := c.reach(2)
	for _, d := range list {
		if err := d.cmd.Process.Signal(syscall.SIGTERM); err != nil {
			t.Fatal(err)
		}
	}
	for _, d := range list {
		if code := exitCode(d.cmd.Wait()); code != Done {
			t.Errorf("%s: exit %d", d.name, code)
		}
	}
	start()
	c.reach(reached)
	s := statusOf(t, c.clients).Jobs[0]
	// A node that is signalled just after a checkpoint was stored takes another one.
	if s.Checkpoint == nil || s.Checkpoint.Number > nodes || s.Checkpoint.Time < reached || !s.Checkpoint.Archived {
		t.Errorf("at least %v s was reached, and the checkpoint is %+v", reached, s.Checkpoint)
	}
	ask("save")
	if r := ask("suspend"); !strings.Contains(r.stdout, "job-1 is suspended: checkpoint") {
		t.Error(r.stdout)
	}
	suspended := statusOf(t, c.clients).Jobs[0]
	eventually(t, func() bool { return statusOf(t, c.clients).Jobs[0].Archived >= suspended.Checkpoint.Number })
	for _, d := range list {
		d.kill()
	}
	alone := daemonAt(t, c.dir, "other", "--workers", "1", "--archive", filepath.Join(c.dir, "archive"), "--api", "127.0.0.1:0", "--bind", "127.0.0.1:0")
	c.clients = alone.at.API
	r := ask("archives")
	lines := strings.Split(strings.TrimSpace(r.stdout), "\n")
	run := strings.Fields(lines[len(lines)-1])
	if len(lines) != 3 || len(run) < 4 || run[3] != fmt.Sprint(suspended.Checkpoint.Number) {
		t.Fatalf("checkpoint %d is to be in\n%s", suspended.Checkpoint.Number, r.stdout)
	}
	ask("submit", "--from", run[0], "--regions", "3", "--checkpoint-every", "none")
	c.finish(file)
}

// A temporary node removes its data directory, so it refuses one that is not empty.
func TestTemporaryNodeRemovesNothingOfOthers(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"thesis": "x"})
	for data, name := range map[string]string{dir: "thesis", filepath.Dir(dir): filepath.Base(dir)} {
		r := program(t, "node", "--temporary", "--data", data, "--bind", "127.0.0.1:0", "--api", "127.0.0.1:0")
		if r.code != BadUsage || !strings.Contains(r.stderr, data+" contains "+name) {
			t.Errorf("exit %d: %s", r.code, r.stderr)
		}
	}
	if got := names(t, dir); !slices.Equal(got, []string{"thesis"}) {
		t.Fatalf("the directory holds %q", got)
	}
	for _, data := range []string{filepath.Join(dir, "new"), t.TempDir()} {
		r := program(t, "node", "--temporary", "--data", data, "--bind", "127.0.0.1:0", "--api", "127.0.0.1:0")
		if _, err := os.Stat(data); r.code != Done || !os.IsNotExist(err) {
			t.Errorf("exit %d: %s, and the directory is left: %v", r.code, r.stderr, err)
		}
	}
}
