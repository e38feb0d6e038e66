package platforms

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

func leastCost(tracks [][]pairing, taken uint, miss float64) float64 {
	if len(tracks) == 0 {
		return 0
	}
	least := miss + leastCost(tracks[1:], taken, miss)
	for _, pair := range tracks[0] {
		if taken>>pair.plot&1 == 0 {
			least = min(least, pair.cost+leastCost(tracks[1:], taken|1<<pair.plot, miss))
		}
	}
	return least
}

func TestAnAssignmentCostsAsLittleAsTheBestOfAll(t *testing.T) {
	const miss = 10
	r := rand.New(rand.NewPCG(1, 0))
	for round := range 3000 {
		tracks, plots, density := make([][]pairing, r.IntN(7)), r.IntN(7), r.Float64()
		for i := range tracks {
			for j := range plots {
				if cost := miss * r.Float64(); r.Float64() < density {
					tracks[i] = append(tracks[i], pairing{j, []float64{cost, math.Round(cost)}[round%2]})
				}
			}
		}
		owners, sum := assignPlots(tracks, plots, miss), float64(miss*len(tracks))
		for j, i := range owners {
			if i >= 0 && slices.Index(owners, i) < j {
				t.Fatalf("track %d has two plots in %v", i, owners)
			} else if i >= 0 {
				sum += tracks[i][slices.IndexFunc(tracks[i], func(p pairing) bool { return p.plot == j })].cost - miss
			}
		}
		if want := leastCost(tracks, 0, miss); math.Abs(sum-want) > 1e-9 {
			t.Fatalf("%v costs %g, and the best %g, of %v", owners, sum, want, tracks)
		}
	}
}
