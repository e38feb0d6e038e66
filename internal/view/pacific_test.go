package view

import (
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestAMapAcrossThePacificHasItsOwnBounds(t *testing.T) {
	between := func(west, east float64) sim.Space {
		return sim.Space{Kind: sim.Earth, Dims: 3, Bounds: sim.Box{Min: sim.Vec{X: west, Y: -5}, Max: sim.Vec{X: east, Y: 5}}}
	}
	b := watch(t, custom(between(-160, 160), sim.Minute, func(b *sim.Builder) {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		b.DrawIn(between(150, -150), func(sim.EntityID) sim.Vec { return sim.Vec{} })
		k := sim.DefineKind[walker](b, "walker", "")
		sim.Add(k, sim.Vec{X: 159}, walker{})
		sim.Add(k, sim.Vec{X: -159}, walker{})
	}), 2)
	if bounds := ask[About](b, "about", "").Space.Bounds; bounds != (Box{150, -5, -150, 5}) {
		t.Errorf("the map has the bounds %v", bounds)
	}
	if r := ask[Load](b, "load", "").Regions; len(r) != 2 || r[0].Box[0] != -180 || r[1].Box[2] != 180 {
		t.Errorf("the regions do not meet at the antimeridian: %+v", r)
	}
}
