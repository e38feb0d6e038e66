package node_test

import (
	"testing"

	"github.com/simnode/simnode/sim"
)

// TestRandomModelsEqualReferenceOnLongGrids has members that hear only of the births near them.
func TestRandomModelsEqualReferenceOnLongGrids(t *testing.T) { compareSeeds(t, 60, drawLongGridRecipe) }

// drawLongGridRecipe draws a model of drawLayeredRecipe on a grid so long that most members share no
// tile. Its walkers breed, die, and send to those that they see. Whatever reaches farther is rare, since
// after the first rollback all members hear of all births.
func drawLongGridRecipe(seed uint64) *recipe {
	p, r := drawLayeredRecipe(seed), new(sim.NewRand(seed, 89))
	const cells = 1500
	p.Space = sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: cells, Y: 2}}}
	if r.Bernoulli(0.5) {
		p.Space.Kind = sim.Torus
		p.Space.Periodic[0] = true
	}
	p.Limits = sim.Limits{Lookahead: max(p.Limits.Lookahead, 1), Range: oneOf(r, 20, 60.0)}
	p.Placing = uniform
	p.Rush = false
	for i := range p.Kinds {
		h := &p.Kinds[i]
		h.Shy = 1
		h.Weights = make([]float64, actions)
		h.Weights[observe] = 1
		h.Weights[setTimer] = 1
		h.Weights[remove] = oneOf(r, 0.05, 0.3)
		h.Weights[tell] = oneOf(r, 0, 0, 0.01, 0.2)
		h.Weights[spawn] = oneOf(r, 0, 0, 0, 0.01)
	}

	l := p.Layers
	l.IsLong = true
	l.HasGrid = true
	l.Activation = sim.AllAtOnce
	l.Lattice = sim.Lattice{Width: cells, Height: 2, Size: 1, Periodic: p.Space.Periodic[0]}
	l.Capacity = oneOf(r, sim.ManyPerCell, sim.ManyPerCell, sim.OnePerCell)
	l.Walkers = 20 + int(r.IntN(40))
	l.Far = oneOf(r, 0, 0, 0, 0.001)
	l.Weights[moveOnGrid] = 5
	l.Weights[lookAround] = 3
	l.Weights[spawnWalker] = 2
	l.Weights[findEmpty] = 0
	l.Weights[claimEntity] = oneOf(r, 0, 0, 0, 0.05)
	return p
}

// isLong reports whether a recipe, which may be nil, is one of drawLongGridRecipe.
func (l *layerRecipe) isLong() bool { return l != nil && l.IsLong }

// greet may send to an entity on the grid. It also passes on an ID, so that IDs travel.
func (a agent) greet(to sim.EntityID) {
	if a.r.Bernoulli(0.3) {
		oneOf(a.r, a.notes...).Send(a.c, to, a.delay(), letter{a.Hash, 7, a.Known[0]})
	}
}
