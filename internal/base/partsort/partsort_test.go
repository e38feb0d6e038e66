package partsort_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/partsort"
)

func TestNeededIndexesDivideTheListAsSortingDoes(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		values, different := make([]int, 1+r.IntN(200)), 1+r.IntN(300)
		for i := range values {
			values[i] = r.IntN(different)
		}
		want := slices.Sorted(slices.Values(values))
		needed := []int{r.IntN(len(values)), r.IntN(len(values))}
		partsort.Around(values, needed...)
		for _, k := range needed {
			if values[k] != want[k] || !slices.Equal(slices.Sorted(slices.Values(values[:k])), want[:k]) {
				t.Fatalf("index %d of %v", k, values)
			}
		}
	}
}
