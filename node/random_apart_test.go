package node_test

import (
	"testing"

	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
)

// TestRandomModelsEqualReferenceWhenKeptApart draws models of all the other sorts, and keeps random
// kinds and entities apart, other ones in each layout.
func TestRandomModelsEqualReferenceWhenKeptApart(t *testing.T) {
	withInputs := func(seed uint64) *recipe { return drawInputRecipe(t, seed) }
	draws := []func(uint64) *recipe{drawRecipe, drawLayeredRecipe, drawReachRecipe, drawReachRecipe, withInputs}
	compareSeeds(t, 60, func(seed uint64) *recipe {
		p := draws[seed%uint64(len(draws))](seed)
		p.Apart = seed + 1
		return p
	})
}

// drawApart returns one to three sets for a program.
func drawApart(seed uint64, p *sim.Program) []sim.Apart {
	r := new(sim.NewRand(seed, 11))
	sets := make([]sim.Apart, oneOf(r, 1, 1, 2, 3))
	for kind := range p.Kinds {
		if i := int(r.IntN(int64(len(sets) + 1))); i < len(sets) {
			sets[i].Kinds |= 1 << kind
		}
	}
	for i := range sets {
		sets[i].Regions = oneOf(r, 0, 0, 1, 2)
		for id := range sim.EntityID(len(p.EntityKind)) {
			if i == 0 && r.Bernoulli(0.2) {
				sets[i].Entities = append(sets[i].Entities, id+1)
			}
		}
	}
	return sets
}

// drawSheets returns the sheets of a cluster's regions in any mix, or nil without sets.
func (x *trial) drawSheets(regions int) []int {
	if x.recipe.Apart == 0 {
		return nil
	}
	n := min(len(x.recipe.program(x.t).Apart)+1, regions)
	sheets := make([]int, regions)
	for i := range sheets {
		if sheets[i] = i; i >= n {
			sheets[i] = int(x.rand.IntN(int64(n)))
		}
		k := x.rand.IntN(int64(i + 1))
		sheets[i], sheets[k] = sheets[k], sheets[i]
	}
	return sheets
}

// randomMap returns a map with the sheets of old, and borders that ignore the load.
func (c *testCluster) randomMap(old *partition.Map) *partition.Map {
	sheets := make([]*partition.Map, old.Sheets())
	for s := range sheets {
		_, regions := old.Sheet(s)
		var points []partition.Point
		for range 3 * len(regions) {
			b := old.DrawBox(int(c.rand.IntN(int64(old.Len()))))
			at := sim.Vec{X: b.Min.X + (b.Max.X-b.Min.X)*c.rand.Float64(), Y: b.Min.Y + (b.Max.Y-b.Min.Y)*c.rand.Float64()}
			points = append(points, partition.Point{Pos: old.Space().Wrap(at), Weight: 1})
		}
		var err error
		sheets[s], err = partition.Build(old.Space(), points, len(regions))
		c.must(err)
	}
	m, err := partition.Stack(sheets, old.Layout())
	c.must(err)
	return m
}
