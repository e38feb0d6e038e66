package node_test

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// twoRafts has two entities with states of 2 kB, which have changed sides after a second.
func twoRafts(t *testing.T) *sim.Program {
	type raft struct{ Cargo []byte }
	model := sim.Define(sim.Model{Name: "rafts"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 1}}})
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 1, Speed: 80})
		rafts := sim.DefineKind[raft](b, "raft", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		sim.Handle(rafts, tick, func(c *sim.Context, _ *raft, _ sim.None) { c.Again(sim.Second) })
		sim.OnStart(rafts, func(c *sim.Context, _ *raft) {
			tick.Schedule(c, sim.Second, sim.None{})
			from := c.Position()
			c.Publish(sim.Motion{From: from, Vel: sim.Vec{X: 100 - 2*from.X}, Stop: sim.Time(sim.Second)})
		})
		for _, x := range []float64{10, 90} {
			sim.Add(rafts, sim.Vec{X: x}, raft{make([]byte, 2000)})
		}
		b.Results(func(*sim.Final) (map[string]any, error) { return nil, nil })
		return nil
	})
	p, err := sim.NewProgram(model, &struct{}{}, sim.Space{}, 1, sim.Time(sim.Minute))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestAStateTooLargeToSendIsNamed(t *testing.T) {
	t.Parallel()
	wantNamed := func(when string, err error) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), "of kind raft has 2.0 kB, but nodes send one another at most 1.0 kB") {
			t.Errorf("%s: %v", when, err)
		}
	}
	start := func(restore *node.RestoredFrom) *testCluster {
		program := func() *sim.Program { return twoRafts(t) }
		return newTestClusterWith(t, 1, 2, 1, program, &tape{}, func(_ int, o *node.PartOptions) {
			o.Checkpoints, o.Restore = true, restore
		})
	}

	c := &checkpointed{testCluster: start(nil), shelf: &memoryStore{}, got: &tape{}, odds: 1}
	c.after = c.cutEnded
	out := c.run()
	c.parts[0].LimitStates(1000)
	wantNamed("at the end", c.parts[0].Result(out.End, func([]byte, bool) error { return nil }))

	k := c.shelf.taken[0]
	reader := start(&node.RestoredFrom{At: k.at}).parts[0]
	reader.LimitStates(1000)
	regions := []node.RegionChunks{c.shelf.read(k, k.regions[0]), c.shelf.read(k, k.regions[1])}
	wantNamed("in a restore", reader.Restore(t.Context(), regions, func(int, []byte, bool) error { return nil }))

	sender := start(nil)
	sender.parts[0].LimitStates(1000)
	sender.settle()
	_, err := sender.parts[0].Cut(sim.Time(sender.shape.CutEvery))
	wantNamed("at a cut", err)
}
