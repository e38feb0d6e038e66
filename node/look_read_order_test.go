package node

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestTheOrderOfIDsEqualsOneByComparison(t *testing.T) {
	r, o := rand.New(rand.NewPCG(1, 1)), new(idOrder)
	for range 500 {
		ids, mask := make(Packed[sim.EntityID], r.IntN(200)), r.Uint64()>>r.IntN(64)<<r.IntN(40)
		for i := range ids {
			if ids[i] = sim.EntityID(r.Uint64() & mask); mask&4 != 0 && r.IntN(2) == 0 {
				ids[i] = sim.EntityID(i)
			}
		}
		if got, want := ids.inOrder(o.of(ids)), slices.Sorted(slices.Values(ids)); !slices.Equal(got, want) {
			t.Fatalf("mask %x: got %v, want %v", mask, got, want)
		}
	}
}
