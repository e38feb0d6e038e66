package record

import (
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/partsort"
)

const (
	exactValues = 4096
	// mantissaBits is the number of mantissa bits that select a value's bucket, so a bucket's width
	// is at most 2^-9 of its lower bound.
	mantissaBits = 9
	dropBits     = 52 - mantissaBits
	pageBits     = 10
	pages        = 1 << (64 - dropBits - pageBits)
)

// ranks returns the probabilities of the quantiles in sim.Stats.
func ranks() [6]float64 { return [6]float64{0.05, 0.25, 0.5, 0.75, 0.95, 0.99} }

// quantiles keeps up to 4,096 values exactly. Beyond that, it counts values in buckets by sign,
// exponent and the first 9 bits of the mantissa (the log-linear histogram of G. Tene's
// HdrHistogram, over all of float64). The bucket comes from the value's bits, without a rounded
// logarithm, so the result is the same on every machine and for any order of the values. It uses 8
// KB for every two octaves seen, and at most 16 MB.
type quantiles struct {
	exact    []float64
	counts   *[pages]*[1 << pageBits]int64
	n        int64
	min, max float64
}

func (q *quantiles) add(v float64) {
	v += 0 // turns -0 into 0
	if q.n == 0 {
		q.min, q.max = v, v
	}
	if v < q.min || v > q.max {
		q.min, q.max = min(q.min, v), max(q.max, v)
	}
	q.n++
	if q.counts != nil {
		q.count(bucket(v), 1)
		return
	}
	if len(q.exact) < exactValues {
		if len(q.exact) == cap(q.exact) { // Append alone would allocate five times the final size.
			q.exact = slices.Grow(q.exact, len(q.exact))
		}
		q.exact = append(q.exact, v)
		return
	}
	q.startHistogram()
	q.count(bucket(v), 1)
}

// startHistogram moves the exact values into buckets.
func (q *quantiles) startHistogram() {
	q.counts = new([pages]*[1 << pageBits]int64)
	for _, w := range q.exact {
		q.count(bucket(w), 1)
	}
	q.exact = nil
}

// count adds n values to bucket b.
func (q *quantiles) count(b uint64, n int64) {
	page := &q.counts[b>>pageBits]
	if *page == nil {
		*page = new([1 << pageBits]int64)
	}
	(*page)[b&(1<<pageBits-1)] += n
}

// bucket returns the index of v's bucket. Indexes are ordered like the values.
func bucket(v float64) uint64 {
	b := math.Float64bits(v)
	if b>>63 == 1 {
		return ^b >> dropBits
	}
	return (b | 1<<63) >> dropBits
}

// middle returns the value that represents a bucket: its midpoint, or 0 for a bucket next to 0.
func middle(b uint64) float64 {
	low := b << dropBits
	high := low | (1<<dropBits - 1)
	switch {
	case low == 1<<63, high == 1<<63-1:
		return 0
	case low>>63 == 1:
		low, high = low&^(1<<63), high&^(1<<63)
	default:
		low, high = ^low, ^high
	}
	x, y := math.Float64frombits(low), math.Float64frombits(high)
	return x + float64((y-x)/2)
}

// values returns the quantiles at ranks(), or zeros if there are no values.
func (q *quantiles) values() (out [6]float64) {
	if q.n == 0 {
		return out
	}
	var needed []int
	for _, p := range ranks() {
		k := int(float64(p * float64(q.n-1)))
		needed = append(needed, k, k+1)
	}
	sorted := slices.Clone(q.exact)
	partsort.Around(sorted, needed...) // sorting all would be much of the work of a short run
	for i, p := range ranks() {
		out[i] = q.at(sorted, p)
	}
	return out
}

// at returns the quantile of probability p, by linear interpolation between two values.
func (q *quantiles) at(sorted []float64, p float64) float64 {
	place := float64(p * float64(q.n-1))
	k := int64(place)
	part := place - float64(k)
	x, y := q.order(sorted, k), q.order(sorted, min(k+1, q.n-1))
	return float64(x*(1-part)) + float64(y*part)
}

// Quantile returns the quantile of probability p of a sample. For a sim.KeyedSeries, a label other
// than -1 is an index into its Stats.ByLabel. The result is NaN if there is no such quantile.
func (r *Recorder) Quantile(series, label int, p float64) float64 {
	m := total(r.series[series].meter)
	if l, ok := r.series[series].meter.(*labeled); ok && label >= 0 {
		m = l.each[label]
	}
	s, ok := m.(*sample)
	if !ok || s.quantiles.n == 0 || !(p >= 0 && p <= 1) {
		return math.NaN()
	}
	return s.quantiles.at(slices.Sorted(slices.Values(s.quantiles.exact)), p)
}

// order returns the k-th smallest value, counting from 0.
func (q *quantiles) order(sorted []float64, k int64) float64 {
	switch {
	case q.counts == nil:
		return sorted[k]
	case k == 0:
		return q.min
	case k == q.n-1:
		return q.max
	}
	for i, page := range q.counts {
		if page == nil {
			continue
		}
		for j, c := range page {
			if k < c {
				return min(max(middle(uint64(i<<pageBits+j)), q.min), q.max)
			}
			k -= c
		}
	}
	return q.max
}
