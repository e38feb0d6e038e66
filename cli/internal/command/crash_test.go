package command

import (
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// asOwner is an environment variable that lets the command line own its process, as in cli.Main.
const asOwner = "TEST_AS_OWNER"

// The nodes are all the voters, and nothing restarts them from outside.
//
//simnode:norace the nodes crash
func TestNodesOutliveAJobThatCrashesThemAll(t *testing.T) {
	tier.Full(t)
	if runtime.GOOS != "linux" || os.Getpagesize() > 16<<10 {
		t.Skip("a node restarts only on Linux, and only if its trace does not fit into a page")
	}
	t.Parallel()
	file, _ := probeFile(t, "")
	dir := t.TempDir()
	var nodes []*daemon
	var apis []string
	for i, host := range tier.OwnHosts(t, 3) {
		args := []string{"--bind", host + ":0", "--api", host + ":0", "--expect", "3", "--workers", "1"}
		if i > 0 {
			args = append(args, "--join", nodes[0].at.Address)
		}
		d := daemonWith(t, dir, string(rune('a'+i)), []string{asOwner + "=1"}, args...)
		nodes, apis = append(nodes, d), append(apis, d.at.API)
	}
	cluster := "--cluster=" + strings.Join(apis, ",")
	submit := func(mode string) result {
		return simnode(t.Context(), "submit", file, "--set", "params.mode="+mode, "--nodes", "3",
			"--wait=2m", "--watch", "--no-progress", "--out", t.TempDir(), cluster)
	}
	for _, bug := range []struct{ mode, job, cause string }{
		{"recursion", "job-1", "stack overflow in command.descend"},
		{"log-fatal", "job-3", "no way) in command.misbehave"},
	}[:tier.Sizes(1, 1, 2)] {
		if r := submit(bug.mode); r.code != Failed {
			t.Fatalf("%s: exit %d: %s", bug.mode, r.code, r.stderr)
		}
		if r := submit("fine"); r.code != Done {
			t.Fatalf("the job after %s: exit %d: %s", bug.mode, r.code, r.stderr)
		}
		if r := simnode(t.Context(), "status", bug.job, cluster); !strings.Contains(r.stdout, bug.cause) {
			t.Errorf("the status lacks %q:\n%s%s", bug.cause, r.stdout, r.stderr)
		}
	}
	for _, d := range nodes {
		if !poll(func() bool { return len(childrenIfListed(d.cmd.Process.Pid)) <= 1 }) {
			t.Errorf("node %s has further children than its monitor", d.name)
		}
	}
}
