package stats

import (
	"math"

	"github.com/simnode/simnode/fp"
)

// Histogram counts values in bins of equal width.
type Histogram struct {
	// First is the middle of the first bin. Width is 0 if all values are equal.
	First, Width float64
	Counts       []int
}

// NewHistogram builds a histogram of sorted values, with the number of bins limited to most. It
// returns nil if there are no values or their range is not finite.
func NewHistogram(sorted []float64, most int) *Histogram {
	if len(sorted) == 0 {
		return nil
	}
	span := sorted[len(sorted)-1] - sorted[0]
	if span == 0 {
		return &Histogram{First: sorted[0], Counts: []int{len(sorted)}}
	}
	if !(span < math.MaxFloat64/4) {
		return nil
	}
	// The width is a multiple of the smallest gap. Otherwise some bins would span more whole
	// numbers than others.
	gap := span
	for i, x := range sorted[1:] {
		if d := x - sorted[i]; d > span*1e-9 {
			gap = min(gap, d)
		}
	}
	bins := max(1, min(float64(most), 1+math.Floor(math.Sqrt(float64(len(sorted))))))
	gaps := math.Floor(math.Round(span/gap)/bins) + 1
	h := &Histogram{First: sorted[0] + fp.Unfused((gaps-1)/2*gap), Width: gaps * gap}
	bin := func(x float64) int { return int(math.Round((x-sorted[0])/gap) / gaps) }
	h.Counts = make([]int, bin(sorted[len(sorted)-1])+1)
	for _, x := range sorted {
		h.Counts[bin(x)]++
	}
	return h
}
