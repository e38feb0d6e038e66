package record

import (
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/sim"
)

// This file serves only recordings without sim.Program.ExactSums, which earlier releases have begun.

// roundedSums replaces the exact sums of a sample. It rounds at each value, so the order matters.
type roundedSums struct {
	moments moments
	total   sum
	// bins is empty for a smallSample.
	bins []float64
}

func (s *roundedSums) add(v float64) {
	s.moments.add(v, 1)
	s.total.add(v)
}

func (s *roundedSums) statistics(n int64) (sum, mean, variance float64) {
	if n > 1 {
		variance = s.moments.squares / float64(n-1)
	}
	return s.total.value(), s.moments.mean, variance
}

// means returns the mean of each bin, or NaN for one without values.
func (s *roundedSums) means(counts []int64) []float64 {
	means := slices.Repeat([]float64{math.NaN()}, len(counts))
	for i, n := range counts {
		if n > 0 {
			means[i] = s.bins[i] / float64(n)
		}
	}
	return means
}

// forgetCounted empties all sums but those of the bins. It accepts nil.
func (s *roundedSums) forgetCounted() {
	if s != nil {
		*s = roundedSums{bins: s.bins}
	}
}

// withSums gives the samples in a new meter rounded sums, unless exact is set.
func withSums(m meter, exact bool) meter {
	if exact {
		return m
	}
	switch m := m.(type) {
	case *sample:
		m.rounded = &roundedSums{bins: make([]float64, len(m.counts))}
	case *smallSample:
		m.rounded = new(roundedSums)
	case *labeled:
		m.exact = false
		withSums(m.total, false)
		for _, label := range m.each {
			withSums(label, false)
		}
	}
	return m
}

// decodeSaved returns a recorder without files, and the state that it is to continue. The recorder
// rounds its sums if the state does.
func decodeSaved(p *sim.Program, o Options, state []byte) (*Recorder, *saved, error) {
	r, err := prepare(p, o)
	if err != nil {
		return nil, nil, err
	}
	s, err := decodeState(state, p, r.series)
	if err != nil || s.hasSumsOf(r.series) {
		return r, s, err
	}
	// Under earlier rules the scenario's key for exact sums decides, and the members of a cluster
	// follow that key without seeing the state.
	if s.exact || p.Rules.OrLatest() < ruleset.ExactSums {
		return nil, nil, &ChangeError{What: "setting record.exact_sums",
			Saved: fmt.Sprint(s.exact), Asked: fmt.Sprint(!s.exact)}
	}
	for _, series := range r.series {
		series.exact = false
		withSums(series.meter, false)
		if series.curves != nil {
			series.curves.exact = false
		}
	}
	s, err = decodeState(state, p, r.series)
	return r, s, err
}

// hasSumsOf reports whether the saved samples have the kind of sums that the present ones have.
func (s *saved) hasSumsOf(present []*series) bool {
	for i, p := range present {
		if p.info.Kind == sim.SampleSeries && !s.lacks(i) && p.exact != s.exact {
			return false
		}
	}
	return true
}
