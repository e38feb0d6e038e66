package swarm

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// Whole coordinates put many pairs exactly at the edge of sight.
func TestVectorSearchEqualsThePortableOne(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var ix index
	for range 200 {
		side, depth := 1+r.IntN(60), 1+30*r.IntN(2)
		ix.added = ix.added[:0]
		for i := range 1 + r.Int32N(300) {
			ix.added = append(ix.added, point{
				x: float64(r.IntN(side)), y: float64(r.IntN(side)), z: float64(r.IntN(depth)), agent: i,
			})
		}
		ix.build(5)
		for _, centre := range ix.sorted {
			want := slices.Clone(ix.found[:ix.searchPortable(&centre)])
			if got := ix.found[:ix.search(&centre)]; !slices.Equal(got, want) {
				t.Fatalf("around %v: %v, want %v", centre, got, want)
			}
		}
	}
}
