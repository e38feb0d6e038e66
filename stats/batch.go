package stats

import (
	"errors"
	"math"

	"github.com/simnode/simnode/fp"
)

// Reasons why one run supports no interval.
var (
	ErrTooShort   = errors.New("too few observations for an interval: run for longer")
	ErrUnsettled  = errors.New("the series has not settled in the first half of the run: run for longer")
	ErrCorrelated = errors.New("successive batches are correlated, so an interval would be too narrow: run for longer")
)

const (
	batches     = 20          // behind an interval; more gain little (Schmeiser 1982)
	testBatches = 4 * batches // tested for correlation, which is hard to detect in few
	// If the short batches are correlated by no more than this, those four times as long are by about 0.1 at most.
	maxCorrelation = 0.35
)

// MSER returns how many leading values to discard as warm-up: the number that minimizes the marginal standard
// error of the rest (White 1997). It returns ErrUnsettled if that is more than half of them.
func MSER(values []float64) (int, error) {
	if len(values) < batches {
		return 0, ErrTooShort
	}
	var rest Moments
	cut, least := len(values), math.Inf(1)
	for i := len(values) - 1; i >= 0; i-- {
		rest.Add(values[i])
		n := float64(rest.N)
		// A short tail can be calm by chance, so it is no candidate.
		if e := rest.squares / (n * n); rest.N >= len(values)/4 && e <= least {
			cut, least = i, e
		}
	}
	if cut > len(values)/2 {
		return 0, ErrUnsettled
	}
	return cut, nil
}

// BatchMeans divides successive, equally weighted values of a steady series into 20 batches and returns the moments
// of their means, whose Interval is that of the series' mean. Leading values that fill no batch are left out.
// It returns ErrTooShort or ErrCorrelated if the means cannot be treated as independent.
func BatchMeans(values []float64) (Moments, error) {
	if len(values) < testBatches {
		return Moments{}, ErrTooShort
	}
	if autocorrelation(means(values, testBatches)) > maxCorrelation {
		return Moments{}, ErrCorrelated
	}
	return momentsOf(means(values, batches)), nil
}

// means returns the means of n equal batches that end with the last value.
func means(values []float64, n int) []float64 {
	size := len(values) / n
	values = values[len(values)%n:]
	out := make([]float64, n)
	for i := range out {
		out[i] = momentsOf(values[i*size : (i+1)*size]).Mean
	}
	return out
}

// autocorrelation returns the correlation of successive values, or 0 if they are constant.
func autocorrelation(values []float64) float64 {
	m := momentsOf(values)
	if m.squares == 0 {
		return 0
	}
	sum := 0.0
	for i, x := range values[1:] {
		sum += fp.Unfused((x - m.Mean) * (values[i] - m.Mean))
	}
	return sum / m.squares
}

func momentsOf(values []float64) (m Moments) {
	for _, x := range values {
		m.Add(x)
	}
	return m
}
