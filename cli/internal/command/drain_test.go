package command

import (
	"context"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/api"
)

func (k *smallCluster) Drain(context.Context, string, bool) (api.DrainStatus, error) {
	return api.DrainStatus{State: api.Gone}, nil
}

func TestDrainedNodeExits(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	a := daemonAt(t, dir, "a", "--api", "127.0.0.1:0", "--bind", "127.0.0.1:0")
	b := daemonAt(t, dir, "b", "--api", "127.0.0.1:0", "--bind", "127.0.0.1:0", "--join", a.at.Address, "--role", "worker", "--capacity", "0.5")
	ask := func(args ...string) result { return simnode(t.Context(), append(args, "--cluster", b.at.API)...) }
	if !poll(func() bool { return strings.Contains(ask("drain", "a").stderr, "only voter") }) {
		t.Fatalf("the only voter: %+v", ask("drain", "a"))
	}
	for _, args := range [][]string{{"drain"}, {"drain", "a", "b"}, {"drain", "x"}} {
		if r := ask(args...); r.code != BadUsage {
			t.Errorf("%v: %+v", args, r)
		}
	}
	var r result
	poll(func() bool {
		r = ask("drain", "b", "-o", "json")
		return r.code != Unreachable // b may not have the log yet
	})
	if r.code != Done || !strings.Contains(r.stdout, `"gone"`) {
		t.Fatalf("%+v", r)
	}
	if code := exitCode(b.cmd.Wait()); code != Done {
		t.Errorf("the node exited with %d", code)
	}
}

func TestRemovedNodeStaysOutUntilItIsTakenBack(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	a := daemonAt(t, dir, "a", "--api", "127.0.0.1:0", "--bind", "127.0.0.1:0")
	flags := []string{"--api", "127.0.0.1:0", "--bind", "127.0.0.1:0", "--join", a.at.Address}
	b := daemonAt(t, dir, "b", flags...)
	var r result
	poll(func() bool {
		r = simnode(t.Context(), "drain", "--remove", "b", "--cluster", a.at.API)
		return r.code == Done // b may not have joined yet
	})
	if code := exitCode(b.cmd.Wait()); code != Done || !strings.Contains(r.stdout, "removed from the cluster") {
		t.Fatalf("the node exited with %d after %+v", code, r)
	}
	data := filepath.Join(dir, "b")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if r = simnode(ctx, append([]string{"node", "--name", "b", "--data", data}, flags...)...); r.code != Done || !strings.Contains(r.stderr, "will not join it") {
		t.Errorf("after a restart: %+v", r)
	}
	for _, want := range []string{"may join", "nothing was changed"} {
		if r = simnode(t.Context(), "rejoin", "--data", data); r.code != Done || !strings.Contains(r.stdout, want) {
			t.Errorf("got %+v, want %q", r, want)
		}
	}
	daemonAt(t, dir, "b", flags...)
	for code, args := range map[int][]string{BadUsage: {"rejoin"}, Failed: {"rejoin", "--data", filepath.Join(dir, "typo")}} {
		if r = simnode(t.Context(), args...); r.code != code {
			t.Errorf("%v: %+v", args, r)
		}
	}
}
