package command

import (
	"io"
	"net"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/formats/secret"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

// delayedProxy listens on an address that has no cluster yet. It closes connections until open is
// called, and then proxies them to the given address.
func delayedProxy(t *testing.T) (address string, open func(to string)) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var target atomic.Value
	var group sync.WaitGroup
	group.Go(func() {
		for in, err := l.Accept(); err == nil; in, err = l.Accept() {
			group.Go(func() {
				defer in.Close()
				to, _ := target.Load().(string)
				if to == "" {
					return
				}
				if out, err := net.Dial("tcp", to); err == nil {
					group.Go(func() { _, _ = io.Copy(in, out); in.Close() })
					_, _ = io.Copy(out, in)
					out.Close()
				}
			})
		}
	})
	t.Cleanup(func() { l.Close(); group.Wait() })
	return l.Addr().String(), func(to string) { target.Store(to) }
}

//simnode:race
func TestSubmitAndWatchWaitAndCanBeRepeated(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\nend: 2 s\n", "me-key.pem": "-----BEGIN PRIVATE KEY-----\n"})
	file, out := filepath.Join(dir, "s.yaml"), filepath.Join(dir, "fetched")
	address, open := delayedProxy(t)
	token, err := secret.ServerToken()
	if err != nil {
		t.Fatal(err)
	}
	address += "/#token=" + token // as through a tunnel, which is not the user's own server
	ask := func(args ...string) result {
		return simnode(t.Context(), append([]string{args[0], "--cluster", address}, args[1:]...)...)
	}
	if r := ask("watch", "--wait=1ms"); r.code != Unreachable || !strings.Contains(r.stderr, "gave up waiting for the cluster") {
		t.Errorf("%+v", r)
	}
	var group sync.WaitGroup
	for _, args := range [][]string{{"watch", "job-1"}, {"watch"}, {"submit", file, "--key", "k", "--watch", "--out", out}} {
		var stdout, stderr lockedBuffer
		group.Go(func() {
			code := runWithoutProgress(t.Context(), append(append([]string{"simnode"}, args...), "--wait", "--cluster", address), &stdout, &stderr)
			if code != Done || !strings.Contains(stdout.String(), "digest") {
				t.Errorf("%v: exit %d: %s", args, code, stderr.String())
			}
		})
		waitFor(t, &stderr, "waiting for the cluster")
	}
	open(daemonAt(t, dir, "a", "--api", "127.0.0.1:0", "--bind", "127.0.0.1:0").at.API)
	group.Wait()
	simnode(t.Context(), "run", file, "--out", filepath.Join(dir, "here"))
	if read(t, filepath.Join(out, "rows.csv")) != read(t, filepath.Join(dir, "here", "rows.csv")) {
		t.Error("the fetched rows differ")
	}
	for _, c := range []struct {
		args []string
		code int
		text string
	}{
		{[]string{"submit", file, "--job-key", "k"}, Done, "job-1"},
		{[]string{"submit", file, "--job-key", "k", "--watch"}, Done, `job-1 submitted with the key "k", now or earlier`},
		{[]string{"submit", file, "--key", "k", "--seed", "5"}, Failed, "belongs to job-1"},
		{[]string{"submit", file, "--key", filepath.Join(dir, "me-key.pem")}, BadUsage, "--cert and --key need --ca"},
		{[]string{"submit", file, "--out", out}, BadUsage, "--out needs --watch"},
		{[]string{"submit", file, "--watch", "--out", file}, BadUsage, file},
		{[]string{"submit", file, "--wait=soon"}, BadUsage, "--wait=10m"},
		{[]string{"watch", "job-2", "--wait=1ms"}, BadUsage, "gave up waiting for the job"},
		{[]string{"watch", "--wait", "--cluster", "https://" + address}, Unreachable, "does not use TLS"},
		{[]string{"watch", "jbo-1", "--wait"}, BadUsage, "no job"},
	} {
		if r := ask(c.args...); r.code != c.code || !strings.Contains(r.stdout+r.stderr, c.text) {
			t.Errorf("%v: %+v", c.args, r)
		}
	}
}

func TestExitCodesOfARank(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\nend: 10 s\n", "random.yaml": "model: queue\nend: 1 h\n"})
	rank := func(archive string, more ...string) []string {
		return append([]string{"node", "--job", filepath.Join(dir, "s.yaml"), "--bind", "127.0.0.1:0", "--api", "127.0.0.1:0",
			"--data", t.TempDir(), "--archive", filepath.Join(dir, archive)}, more...)
	}
	cmd, _, _ := process(t, dir, nil, rank("a", "--pace", "0.01", "--checkpoint-every", "100ms")...)
	var stderr lockedBuffer
	cmd.Stderr = &stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	waitFor(t, &stderr, "checkpoint archived")
	if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if code := exitCode(cmd.Wait()); code != Stopped || !strings.Contains(stderr.String(), "asked to stop before the run finished; checkpoint") {
		t.Errorf("exit %d, message %q", code, stderr.String())
	}
	for _, c := range []struct {
		args []string
		code int
		text string
	}{
		{rank("a"), Done, filepath.Join(dir, "a", "results", "rows.csv")},
		{rank("off", "--record", "off"), Done, filepath.Join(dir, "off", "results", "summary.json")},
		{rank("f", "--job", filepath.Join(dir, "random.yaml")), Done, "simnode sweep " + filepath.Join(dir, "random.yaml")},
		{rank("a", "--seed", "2"), BadUsage, "contains a run with a different scenario"},
		{rank("b", "--set", "params.mode=panic"), Failed, "panic"},
		{rank("c", "--set", "params.mode=results-error"), Failed, "no results today"},
		{rank("d", "--set", "params.mod=x"), BadUsage, "unknown key"},
		{rank("s.yaml/below"), DiskHangs, "not a directory"},
		{[]string{"sweep", "epidemic-town", "--part", "1/2", "--out", filepath.Join(dir, "s.yaml", "below")}, DiskHangs, "not a directory"},
		{rank("e", "--checkpoint-every", "none"), BadUsage, "cannot be used with --job"},
		{[]string{"node", "--job", "phold"}, BadUsage, "--job needs --archive"},
		{[]string{"node", "--seed", "1"}, BadUsage, "--seed needs --job"},
	} {
		if r := simnode(t.Context(), c.args...); r.code != c.code || !strings.Contains(r.stdout+r.stderr, c.text) {
			t.Errorf("%v: %+v", c.args, r)
		}
	}
}

func TestProgressOfAJobFromAnArchive(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	p := &progress{w: &out, clock: time.Now}
	for _, second := range []int{1, 11} {
		p.next = time.Time{}
		p.update("job-1", session.Progress{
			Phase: control.Running, Wall: time.Duration(second) * time.Second, Events: 1e6 + 100*uint64(second),
			Now: sim.Time(500+second) * sim.Time(sim.Second), End: sim.Time(1000 * sim.Second),
			Done: float64(500+second) / 1000,
		})
	}
	// The first sample alone would give a million events a second, and 1s left.
	if out.String() != "50 %  8m21s of 16m40s\n51 %  8m31s of 16m40s  100 events/s  8m9s left\n" {
		t.Error(out.String())
	}
}
