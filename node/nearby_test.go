package node_test

import (
	"testing"

	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// stripProgram returns a model that expects nearby sends, on a strip of 8 km. Its entities greet those
// that they see. From the tenth second on, the first also calls stray, unless that is nil. There
// is at most one hub.
func stripProgram(
	t *testing.T, end sim.Duration, stray func(c *sim.Context, hello sim.Event[uint64]), hubs ...sim.Vec,
) *sim.Program {
	return loadProgram(t, end, func(b *sim.Builder) {
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 8000, Y: 10}}})
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 50, Speed: 1})
		b.ExpectNearbySends(50)
		for _, at := range hubs {
			b.ExpectHub(at)
		}
		kind := sim.DefineKind[uint64](b, "greeter", "")
		tick, hello := sim.DefineEvent[sim.None](b, "tick", sim.Planned), sim.DefineEvent[uint64](b, "hello", sim.Interaction)
		sim.OnStart(kind, func(c *sim.Context, _ *uint64) {
			c.Publish(sim.At(c.Position()))
			tick.Schedule(c, sim.FromSeconds(1+c.Rand().Float64()), sim.None{})
		})
		sim.Handle(kind, hello, func(_ *sim.Context, heard *uint64, x uint64) { *heard = *heard*31 + x })
		sim.Handle(kind, tick, func(c *sim.Context, heard *uint64, _ sim.None) {
			for _, other := range c.Near(50, sim.AnyKind) {
				hello.Send(c, other.ID, sim.Second, *heard+1)
			}
			if stray != nil && c.Self() == 1 && c.Now() > sim.Time(10*sim.Second) {
				stray(c, hello)
			}
			c.Again(sim.Second)
		})
		for i := range 200 {
			sim.Add(kind, sim.Vec{X: 40 * float64(i)}, 0)
		}
	})
}

func TestOnlyASendToAStrangerRollsTheJobBack(t *testing.T) {
	sendTo := func(to sim.EntityID) func(*sim.Context, sim.Event[uint64]) {
		return func(c *sim.Context, hello sim.Event[uint64]) { hello.Send(c, to, sim.Second, 7) }
	}
	sendLate := func(c *sim.Context, hello sim.Event[uint64]) { hello.Send(c, 200, 5*sim.Second, 7) }
	for _, c := range []struct {
		name      string
		stray     func(*sim.Context, sim.Event[uint64])
		hubs      []sim.Vec
		rollbacks int
	}{
		{"all sends are nearby", nil, nil, 0},
		{"to the next member", sendTo(40), nil, 0},
		{"to the far end", sendTo(200), nil, 1},
		{"to a hub at the far end", sendTo(200), []sim.Vec{{X: 7960}}, 0},
		{"from a hub to the far end", sendTo(200), []sim.Vec{{}}, 0},
		{"past a hub", sendTo(200), []sim.Vec{{X: 4000}}, 1},
		{"to the far end, beyond the window", sendLate, nil, 0},
	} {
		program := func() *sim.Program { return stripProgram(t, 20*sim.Second, c.stray, c.hubs...) }
		want := mustRun(t, program(), node.Options{})
		for seed := range uint64(3) {
			var got *node.Outcome
			rollbacks := -1
			for hop := 0.0; got == nil && rollbacks < 2; rollbacks++ {
				cluster := newTestClusterWith(t, seed, 8, 1, program, &tape{}, func(_ int, o *node.PartOptions) { o.Window, o.Hop = 4, hop })
				got = cluster.tryRun()
				hop = cluster.hop
			}
			if rollbacks != c.rollbacks || got.Digest != want.Digest {
				t.Errorf("%s, seed %d: %d rollbacks and %+v; want %d and the digest %x", c.name, seed, rollbacks, got, c.rollbacks, want.Digest)
			}
		}
	}
}

// The summary tells that entities were dealt out from their moves without a new map.
func TestDealingMovesEntitiesWithoutANewMap(t *testing.T) {
	freedom := choice.Freedom{Dealing: choice.DealInTurn}
	program := func() *sim.Program { return stripProgram(t, 3*sim.Minute, nil) }
	alone, err := node.Run(t.Context(), program(), node.Options{Regions: 2, Freedom: freedom})
	if err != nil {
		t.Fatal(err)
	}
	cluster := newTestClusterWith(t, 1, 2, 1, program, &tape{}, func(_ int, o *node.PartOptions) { o.Freedom = freedom })
	for layout, out := range map[string]*node.Outcome{"one process": alone, "two members": cluster.run()} {
		if b := out.Balanced; b.Moved == 0 || b.Map.Version() != 1 {
			t.Errorf("%s: %d entities moved at %d cuts, and the map has version %d", layout, b.Moved, out.Cuts, b.Map.Version())
		}
	}
}
