package node

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestTheRadixSortOfIDsEqualsOneByComparison(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for n := range 200 {
		list, mask := make([]readee, n), r.Uint64()>>r.IntN(64)<<r.IntN(40)
		for i := range list {
			list[i] = readee{sim.EntityID(r.Uint64() & mask), uint64(i)}
		}
		want := slices.SortedStableFunc(slices.Values(list), func(a, b readee) int { return cmp.Compare(a.id, b.id) })
		if got := sortedByID(list); !slices.Equal(got, want) {
			t.Fatalf("mask %x: got %v, want %v", mask, got, want)
		}
	}
}
