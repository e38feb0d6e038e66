package record

import (
	"fmt"
	"math/big"

	"github.com/simnode/simnode/sim"
)

// exactSums holds the sums of a sample with sim.Program.ExactSums. Each statistic is rounded once,
// at the end, so it does not depend on the order of the values. The methods that the meters of
// other samples call too accept nil.
type exactSums struct {
	total, squares longSum
	bins           []longSum
}

// withSums gives the samples in a new meter exact sums, if exact is set.
func withSums(m meter, exact bool) meter {
	if !exact {
		return m
	}
	switch m := m.(type) {
	case *sample:
		m.exact = &exactSums{bins: make([]longSum, len(m.counts))}
	case *smallSample:
		m.exact = new(exactSums)
	case *labeled:
		m.exact = true
		withSums(m.total, true)
		for _, label := range m.each {
			withSums(label, true)
		}
	}
	return m
}

// compareSums refuses to continue a sample with another kind of sums.
func (s *saved) compareSums(present []*series) error {
	for i, p := range present {
		if p.info.Kind == sim.SampleSeries && !s.lacks(i) && p.exact != s.exact {
			return &ChangeError{What: "setting record.exact_sums",
				Saved: fmt.Sprint(s.exact), Asked: fmt.Sprint(p.exact)}
		}
	}
	return nil
}

func (s *sample) addExactly(v float64, bin int, counts bool) {
	if counts {
		s.exact.add(v)
		s.quantiles.add(v)
		s.last = v
	}
	s.exact.bins[bin].add(v)
	s.counts[bin]++
}

func (e *exactSums) add(v float64) {
	e.total.add(v)
	e.squares.addSquare(v)
}

func (e *exactSums) merge(other *exactSums) {
	e.total.merge(&other.total)
	e.squares.merge(&other.squares)
}

// complete fills in the statistics that follow from the sums and from the counts in st.
func (e *exactSums) complete(st sim.Stats) sim.Stats {
	if e == nil {
		return st
	}
	for i, n := range st.BinCounts {
		if n > 0 {
			st.Bins[i] = nearest(e.bins[i].over(n))
		}
	}
	n := st.Count
	if n > 0 {
		st.Sum = nearest(e.total.over(1))
		st.Mean = nearest(e.total.over(n))
	}
	if n > 1 {
		ofMean := new(big.Rat).Mul(e.total.over(n), e.total.over(n-1))
		st.Variance = nearest(new(big.Rat).Sub(e.squares.over(n-1), ofMean))
	}
	return st
}

// withNewBins returns the totals with n empty bins.
func (e *exactSums) withNewBins(n int) *exactSums {
	if e == nil {
		return nil
	}
	return &exactSums{e.total, e.squares, make([]longSum, n)}
}

// onlyBins returns the bins with totals of 0.
func (e *exactSums) onlyBins() *exactSums {
	if e == nil {
		return nil
	}
	return &exactSums{bins: e.bins}
}

func (e *exactSums) save(b []byte) []byte {
	if e == nil {
		return b
	}
	b = e.squares.save(e.total.save(b))
	for i := range e.bins {
		b = e.bins[i].save(b)
	}
	return b
}

func (e *exactSums) load(r *reader) {
	if e == nil {
		return
	}
	e.total.load(r)
	e.squares.load(r)
	for i := range e.bins {
		e.bins[i].load(r)
	}
}
