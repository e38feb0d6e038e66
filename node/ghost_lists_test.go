package node

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestGhostListsStayRightAndFewWhileTheyChange(t *testing.T) {
	const slots, regions = 20, 200
	r, g, want := rand.New(rand.NewPCG(1, 2)), newGhostLists(4), make([][]int, slots)
	g.grow(slots)
	for range 2000 {
		slot, set := uint32(r.IntN(slots)), g.blank()
		want[slot] = slices.Sorted(slices.Values(r.Perm(regions)[:r.IntN(4)]))
		for _, i := range want[slot] {
			set.add(i)
		}
		if g.set(slot, set); r.IntN(10) == 0 {
			g.drop(slot)
			want[slot] = nil
		}
		for slot, list := range want {
			if got := g.at(uint32(slot)); !slices.Equal(got.regions, list) || !slices.Equal(got.set.appendWithout(nil, nil), list) {
				t.Fatalf("slot %d has %v, not %v", slot, got, list)
			}
		}
		if len(g.distinct) > 2*slots+spareGhostLists+1 {
			t.Fatalf("%d lists for %d entities", len(g.distinct), slots)
		}
	}
}
