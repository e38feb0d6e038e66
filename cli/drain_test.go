package cli

import (
	"context"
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
