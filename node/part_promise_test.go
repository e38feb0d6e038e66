package node_test

import (
	"context"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// busyRing returns a program of 1,000 lookaheads in which entities pass messages all the time.
func busyRing(t *testing.T) *sim.Program {
	const entities = 24
	m := sim.Define(sim.Model{Name: "ring", Version: 1}, func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Millisecond})
		kind := sim.DefineKind[int64](b, "relay", "passes messages on")
		pass := sim.DefineEvent[sim.None](b, "pass", sim.State)
		send := func(c *sim.Context, n *int64) {
			*n++
			pass.Send(c, sim.EntityID(1+c.Rand().IntN(entities)), sim.Millisecond+c.Rand().ExpDuration(sim.Millisecond/4), sim.None{})
		}
		sim.OnStart(kind, send)
		sim.Handle(kind, pass, func(c *sim.Context, n *int64, _ sim.None) { send(c, n) })
		for range entities {
			sim.Add(kind, sim.Vec{}, 0)
		}
		return nil
	})
	p, err := sim.NewProgram(m, &struct{}{}, sim.Space{}, 1, sim.Time(sim.Second))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestPromisesSaveReports(t *testing.T) {
	want, err := node.Run(context.Background(), busyRing(t), node.Options{Regions: 1})
	if err != nil {
		t.Fatal(err)
	}
	reports := func(window int) int {
		c := newTestClusterWith(t, 1, 3, 2, func() *sim.Program { return busyRing(t) }, &tape{}, func(_ int, o *node.PartOptions) { o.Window = window })
		if got := c.run(); got.Digest != want.Digest {
			t.Errorf("window %d: digest %x, in one region %x", window, got.Digest, want.Digest)
		}
		return c.reports
	}
	if with, without := reports(64), reports(-1); with*5 > without {
		t.Errorf("%d reports with promises, %d without", with, without)
	}
}
