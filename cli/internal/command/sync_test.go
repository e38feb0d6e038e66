package command

import (
	"bytes"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

func TestSyncIsUsedOrNamed(t *testing.T) {
	file, out := probeFile(t, "")
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"run --sync conservative --regions 2", Done, "\nsync       conservative\n"},
		{"run --sync speculative --regions 2", Done, "\nsync       speculative: "},
		{"run --sync speculative --workers 1", Done, "\n  --sync speculative: not used, because the run has one region"},
		{"run --sync speculative --set params.lookahead=0s", Done, "not used, because the model runs in one region: it has lookahead 0"},
		{"run --sync=", BadUsage, "expected auto, conservative or speculative"},
		{"run --sync optimistic", BadUsage, "expected auto, conservative or speculative"},
	} {
		r := simnode(t.Context(), append(strings.Fields(c.args), file, "--out", out)...)
		if r.code != c.code || !strings.Contains(r.stdout+r.stderr, c.want) {
			t.Errorf("%s: exit %d, want %d and %q\n%s%s", c.args, r.code, c.code, c.want, r.stdout, r.stderr)
		}
	}
}

func TestSyncReachesNodesAndIsRemembered(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	file, out := probeFile(t, "")
	data := filepath.Join(t.TempDir(), "d")
	r := program(t, "run", file, "--out", out, "--data", data, "--nodes", "2", "--pace", "1000", "--sync", "speculative")
	if !strings.Contains(r.stdout, "nodes do not speculate when a pace is set") {
		t.Errorf("got %+v, want a warning that nodes do not speculate when a pace is set", r)
	}
	if d, err := saved.Open(data, false); err != nil || d.Settings.Spec().Sync != "speculative" {
		t.Errorf("stored %+v (%v), want sync speculative", d, err)
	}
}

func TestTheSummarySaysWhenSpeculationWouldPay(t *testing.T) {
	t.Parallel()
	var calls atomic.Int64
	model := sim.Define(sim.Model{Name: "clocks", Summary: "tick at random"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Microsecond})
		k := sim.DefineKind[sim.None](b, "clock", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		sim.Handle(k, tick, func(c *sim.Context, _ *sim.None, _ sim.None) {
			calls.Add(1)
			c.Again(c.Rand().ExpDuration(sim.Second))
		})
		for range 1000 {
			tick.Init(b, sim.Add(k, sim.Vec{}, sim.None{}), 0, sim.None{})
		}
		return nil
	})
	file := filepath.Join(tempDirWith(t, map[string]string{"s.yaml": "model: clocks\nend: 20 s\n"}), "s.yaml")
	var stdout, stderr bytes.Buffer
	code := Run(t.Context(), []string{"clocks", "run", file, "--record", "off", "--workers", "2"}, &stdout, &stderr, model)
	for _, want := range []string{"conservative; speculation would probably be faster", summary.Group(uint64(calls.Load()))} {
		if code != Done || !strings.Contains(stdout.String(), want) {
			t.Errorf("exit %d, want %q in\n%s%s", code, want, &stdout, &stderr)
		}
	}
}
