package node_test

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// The shares of the members are disjoint and suffice, and the members agree on the program.
//
//simnode:race
func TestMembersSetUpTheirShares(t *testing.T) {
	const entities = 500
	owner := []int{0, 1, 2, 1, 0}
	for _, placed := range []bool{false, true} {
		m := sim.Define(sim.Model{Name: "m"}, func(b *sim.Builder, _ *struct{}) error {
			b.SetLimits(sim.Limits{Lookahead: sim.Second})
			b.SetEnd(9)
			if placed {
				b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1, Y: 1}}})
			}
			k, r := sim.DefineKind[uint64](b, "cell", ""), b.Stream("s")
			for range entities {
				b.SetWeight(sim.Add(k, sim.Vec{X: r.Float64(), Y: r.Float64()}, r.Uint64()), r.Float64())
			}
			return nil
		})
		setUp := func(keep sim.Keep) *sim.Program {
			p, err := sim.NewProgramWith(m, m.NewParams(), sim.Space{}, 1, sim.Never, keep, declared.Setup{})
			if err != nil {
				t.Fatal(err)
			}
			return p
		}
		whole, err := node.NewPart(t.Context(), setUp(nil), node.PartOptions{Owner: owner})
		if err != nil {
			t.Fatal(err)
		}
		outline, kept := setUp(func(sim.EntityID, uintptr) bool { return false }), 0
		for me := range 3 {
			o := node.PartOptions{Owner: owner, Me: me}
			keep, err := o.Share(t.Context(), outline)
			if err != nil {
				t.Fatal(err)
			}
			for id := range sim.EntityID(entities) {
				if keep(id+1, 8) {
					kept++
				}
			}
			if part, err := node.NewPart(t.Context(), setUp(keep), o); err != nil || part.Shape().Digest != whole.Shape().Digest {
				t.Fatalf("placed %v: member %d has another program: %v", placed, me, err)
			}
			o.Me = (me + 1) % 3
			if _, err := node.NewPart(t.Context(), setUp(keep), o); err == nil || !strings.Contains(err.Error(), "is missing") {
				t.Errorf("placed %v: with another member's share: %v", placed, err)
			}
		}
		if kept != entities {
			t.Errorf("placed %v: the shares have %d states, want %d", placed, kept, entities)
		}
	}
}

// Large states stay in the pages of setup, which all regions then share. Entities that migrate,
// spawn and go must not disturb each other there.
func TestLargeStatesInSharedPages(t *testing.T) {
	type state struct{ Words [80]uint64 }
	m := sim.Define(sim.Model{Name: "m"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Speed: 1, Range: 1})
		b.SetEnd(sim.Time(200 * sim.Second))
		b.SetSpace(sim.Space{Kind: sim.Torus, Dims: 2, Periodic: [3]bool{true, true}, Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 100}}})
		k, tick := sim.DefineKind[state](b, "walker", ""), sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		act := func(c *sim.Context, s *state, _ sim.None) {
			r := c.Rand()
			s.Words[r.IntN(80)] += r.Uint64()
			switch r.IntN(10) {
			case 0:
				c.Remove()
				return
			case 1:
				sim.Spawn(c, k, c.Position(), *s)
			}
			c.Publish(sim.Motion{Start: c.Now(), Stop: sim.Never, From: c.Position(), Vel: sim.Vec{X: r.Float64() - 0.5, Y: r.Float64() - 0.5}})
			tick.Schedule(c, 10*sim.Second, sim.None{})
		}
		sim.OnStart(k, func(c *sim.Context, s *state) { act(c, s, sim.None{}) })
		sim.Handle(k, tick, act)
		r := b.Stream("s")
		for range 300 {
			sim.Add(k, sim.Vec{X: 100 * r.Float64(), Y: 100 * r.Float64()}, state{[80]uint64{r.Uint64()}})
		}
		return nil
	})
	var want uint64
	for _, regions := range []int{1, 2, 5} {
		p, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, sim.Never)
		if err != nil {
			t.Fatal(err)
		}
		out, err := node.Run(t.Context(), p, node.Options{Regions: regions})
		if err != nil {
			t.Fatal(err)
		}
		if regions == 1 {
			want = out.Digest
		} else if out.Digest != want || out.Migrated == 0 {
			t.Errorf("%d regions: digest %x, want %x; %d migrated", regions, out.Digest, want, out.Migrated)
		}
	}
}
