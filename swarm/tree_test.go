package swarm

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestASearchAlongATrailFindsThePartsThatOverlap(t *testing.T) {
	r := sim.NewRand(1, 1)
	whole := around(sim.Vec{}, 64)
	parts := tree{{Block: 1}}
	for id := sim.EntityID(2); id < 200; id++ {
		all := parts.parts(whole)
		p, axis := all[r.IntN(int64(len(all)))], r.IntN(3)
		middle := (coordinates(p.Box.low)[axis] + coordinates(p.Box.high)[axis]) / 2
		parts = parts.grafted(tree{{Axis: int8(axis), At: middle, Below: 1}, {Block: p.Block}, {Block: id}})
	}
	var path trail
	for range 5000 {
		// Whole numbers often lie on a cut.
		number := func() float64 { return float64(r.IntN(120) - 60) }
		area := around(sim.Vec{X: number(), Y: number(), Z: number()}, float64(r.IntN(4)))
		got, want := parts.appendParts(nil, path.lowestOver(parts, &area), &area), parts.appendParts(nil, 0, &area)
		if !slices.Equal(got, want) {
			t.Fatalf("%v overlaps the parts %v, not %v", area, want, got)
		}
	}
}

func TestASearchStartsAtTheEndOfAChainOfCuts(t *testing.T) {
	const links = 1000
	parts := tree{{Block: 1}}
	for id := sim.EntityID(1); id <= links; id++ {
		parts = parts.grafted(tree{{At: float64(id), Below: 1}, {Block: id}, {Block: id + 1}})
	}
	var path trail
	area := around(sim.Vec{X: links + 5}, 1)
	path.lowestOver(parts, &area)
	parts[0] = node{Block: 1} // a search from the top would now end there
	if got := parts[path.lowestOver(parts, &area)].Block; got != links+1 {
		t.Errorf("the second search has found block %d, not the last", got)
	}
}
