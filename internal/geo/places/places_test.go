package places

import (
	"math"
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestTheSampleIsTheSameWhateverRegionsHaveSieved(t *testing.T) {
	for _, n := range []int{1, Most, Most + 1, 100_000} {
		var all []Place
		for i := range n {
			o := sim.Observation{
				Time:   sim.Time(i / 100),
				Entity: sim.EntityID(i / 10 % 10),
				Index:  uint32(i % 10),
			}
			place := Of(&o, sim.Vec{X: float64(i), Y: -1})
			place.Row = PutValue(make([]byte, ValueSize), float64(i))
			all = append(all, From(&place))
		}
		want := slices.Clone(all)
		for least := uint8(0); len(want) > Most; least++ {
			want = slices.DeleteFunc(want, func(p Place) bool { return p.Rank == least })
		}
		for _, regions := range []int{1, 7} {
			var got Sample
			sieves := make([]Sieve, regions)
			for i, p := range all {
				if s := &sieves[i*i%regions]; p.Rank >= s.Least {
					s.Count(p.Rank)
					got.Add(p)
				}
			}
			if !slices.Equal(got.Places, want) {
				t.Errorf("%d observations in %d regions: %d places, want %d",
					n, regions, len(got.Places), len(want))
			}
		}
		early, _ := slices.BinarySearchFunc(want, float64(n/2), func(p Place, x float64) int {
			return int(p.Position().X - x)
		})
		if n > Most && (len(want) < Most*4/10 || math.Abs(float64(early)/float64(len(want))-0.5) > 0.06) {
			t.Errorf("of %d observations, %d are kept, %d of them from the first half", n, len(want), early)
		}
	}
}
