package node_test

import (
	"math"
	"testing"

	"github.com/simnode/simnode/sim"
)

// TestRandomModelsEqualReferenceWithShortSights has kinds that are expected to be seen only from
// nearby, or not at all. Some models always heed that, some slip now and then, and some never do.
func TestRandomModelsEqualReferenceWithShortSights(t *testing.T) {
	compareSeeds(t, 200, drawSeenRecipe)
}

// seenRecipe adds ExpectSeenWithin and SeeNear to a reachRecipe.
type seenRecipe struct {
	// Within holds the hint of each kind, as a multiple of Limits.Range.
	Within []float64
	// Slips is the share of the queries that ignore the hints.
	Slips float64
}

func drawSeenRecipe(seed uint64) *recipe {
	r := new(sim.NewRand(seed, 98))
	suits := func(p *recipe) bool { return p.Limits.Speed > 0 && p.Limits.Range > 0 && p.Layers == nil }
	p := drawReachRecipe(seed)
	for !suits(p) {
		p = drawReachRecipe(r.Uint64() >> 32)
	}
	if r.Bernoulli(0.9) {
		p.Limits.LocalSends, p.Limits.Distant = false, 0
	}
	if r.Bernoulli(0.3) {
		p.Reach.Parents = "none"
	}
	x := &seenRecipe{Slips: oneOf(r, 0, 0, 0.002, 0.05, 1)}
	for range p.Kinds {
		x.Within = append(x.Within, oneOf(r, 0, 0, 0.1, 0.5, 1, 3, math.Inf(1)))
	}
	p.Reach.Seen = x
	return p
}

func (m *randomModel) seenRecipe() *seenRecipe {
	if m.Reach == nil {
		return nil
	}
	return m.Reach.Seen
}

// slips reports whether the next query may ignore the hints.
func (a agent) slips() bool {
	x := a.seenRecipe()
	return x == nil || a.r.Bernoulli(x.Slips)
}

// heed leaves out the kinds that are not expected to be seen within a radius.
func (a agent) heed(radius float64, kinds sim.KindSet) sim.KindSet {
	if a.slips() {
		return kinds
	}
	for i, within := range a.Reach.Seen.Within {
		if within == 0 || within*a.Limits.Range < radius {
			kinds &^= a.sets[i]
		}
	}
	return kinds
}

// someRadius returns a radius for a query. It often lies at the edge of a hint.
func (a agent) someRadius() float64 {
	radius := a.sight * oneOf(a.r, 1, 1, 1, a.r.Float64(), 0)
	if x := a.seenRecipe(); x != nil && a.r.Bernoulli(0.7) {
		return min(a.sight, a.Limits.Range*oneOf(a.r, x.Within...))
	}
	return radius
}

// lookUp looks for one entity, which may be spawned, removed or none at all.
func (a agent) lookUp() {
	id := oneOf(a.r, a.Known[0], a.Known[1], a.c.Self(), sim.EntityID(a.r.IntN(int64(a.Entities+2))))
	radius := oneOf(a.r, a.someRadius(), math.Inf(1))
	if seen, ok := a.c.SeeNear(id, radius, a.heed(min(radius, a.sight), a.someKinds())); ok {
		a.see([]sim.Seen{seen})
	}
}
