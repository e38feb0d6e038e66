package lots

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestSortEqualsAStableSort(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var s Sorter
	for _, n := range []int{0, 1, few, few + 1, 100, 511, 512, 5000, 40, 1 << 20} {
		list, seed := make([]Entry, n), r.Uint64()
		for i := range list {
			list[i] = Entry{Draw(seed, r.Uint64N(uint64(n))), uint64(i)}
		}
		want := slices.Clone(list)
		slices.SortFunc(want, func(a, b Entry) int { return cmp.Or(cmp.Compare(a.Lot, b.Lot), cmp.Compare(a.Value, b.Value)) })
		if !slices.Equal(s.Sort(list), want) {
			t.Errorf("%d entries are out of order", n)
		}
	}
}

func TestEveryOrderIsEquallyLikely(t *testing.T) {
	const draws, orders = 120_000, 120
	r := rand.New(rand.NewPCG(3, 4))
	var s Sorter
	seen := map[uint64]float64{}
	for range draws {
		list, seed := make([]Entry, 5), r.Uint64()
		for i := range list {
			list[i] = Entry{Draw(seed, uint64(i+1)), uint64(i)}
		}
		order := uint64(0)
		for _, e := range s.Sort(list) {
			order = 5*order + e.Value
		}
		seen[order]++
	}
	chi := 0.0
	for _, n := range seen {
		chi += (n - draws/orders) * (n - draws/orders) / (draws / orders)
	}
	// The 99.9 % quantile of chi-squared with 119 degrees of freedom.
	if len(seen) != orders || chi > 172.4 {
		t.Errorf("%d orders, chi-squared %.1f", len(seen), chi)
	}
}
