package node_test

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
)

// The rich entities of a random model with Growth lengthen slices in place, far into their spare
// capacity. Some states become too large to be saved for an undo, and shrink again.

// histograms is the part of a rich state that grows. The spare capacity of its slices holds only
// zeros, so the model does not depend on capacities.
type histograms struct {
	Counts []int64
	Rows   [][]uint16
}

// lengthen adds n zeros to a slice without writing them.
func lengthen[T any](list []T, n int64) []T {
	return slices.Grow(list, int(n))[:len(list)+int(n)]
}

func shorten[T any](list []T, r *sim.Rand) []T {
	return slices.Delete(list, int(r.IntN(int64(len(list)))), len(list))
}

// grow lengthens each slice by up to Growth elements, and counts in the last of them.
func (a agent) grow() {
	h, r := &a.rich.Histograms, a.r
	h.Counts = lengthen(h.Counts, 1+r.IntN(a.Growth))
	count := &h.Counts[len(h.Counts)-1]
	*count++

	h.Rows = lengthen(h.Rows, 1+r.IntN(min(a.Growth, 60)))
	row := &h.Rows[oneOf(r, 0, len(h.Rows)-1)]
	*row = lengthen(*row, 1+r.IntN(a.Growth))
	(*row)[len(*row)-1]++
	a.fold(uint64(*count) + uint64(len(*row)))

	switch r.IntN(8) {
	case 0, 1:
		h.Counts = shorten(h.Counts, r)
	case 2:
		h.Rows = shorten(h.Rows, r)
	case 3:
		*h = histograms{}
	}
}

func drawGrowingRecipe(seed uint64) *recipe {
	p, r := drawRecipe(seed), new(sim.NewRand(seed, 46))
	p.Growth = oneOf[int64](r, 20, 500, 500, 6000)
	p.Entities = min(p.Entities, 20)
	for i := range p.Kinds {
		p.Kinds[i].Rich = true
		p.Kinds[i].Weights[scribble] += 8
	}
	return p
}

// TestRandomModelsEqualReferenceWithGrowingStates runs such models in random layouts.
func TestRandomModelsEqualReferenceWithGrowingStates(t *testing.T) {
	compareSeeds(t, 40, drawGrowingRecipe)
}
