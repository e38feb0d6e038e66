package edges_test

import (
	"math"
	"math/big"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/internal/base/edges"
)

func TestWalkMeetsEveryEdge(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		end := rapid.Int64Range(1, math.MaxInt64).Draw(t, "end")
		n := rapid.IntRange(1, 1000).Draw(t, "bins")
		first := rapid.IntRange(0, n).Draw(t, "first")
		walk := edges.At(first, n, end)
		for i := first; i <= n; i++ {
			want := new(big.Int).Mul(big.NewInt(int64(i)), big.NewInt(end))
			want.Add(want, big.NewInt(int64(n-1))).Div(want, big.NewInt(int64(n)))
			if walk.Tick != want.Int64() {
				t.Fatalf("edge %d is %d, not %v", i, walk.Tick, want)
			}
			walk = walk.Next()
		}
	})
}
