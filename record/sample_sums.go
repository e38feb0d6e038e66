package record

import (
	"iter"
	"math"
	"slices"
)

// sampleSums holds the exact sums of a sample and of its bins. Values come in the order of their
// bins, so only one bin is open, and the others take a few bytes each.
type sampleSums struct {
	// recent holds values of the open bin that count. They are missing from counted and open.
	recent exactSums
	// counted holds the values after the warm-up.
	counted longSums
	// closed holds the saved sum of each bin before openBin that has values.
	closed  []byte
	open    longSum
	openBin int
}

// reach opens a later bin. counts holds the number of values in each bin.
func (s *sampleSums) reach(bin int, counts []int64) {
	s.recent.addTo(&s.counted)
	s.recent.addTotalTo(&s.open)
	s.recent = exactSums{lowest: s.recent.lowest}
	if counts[s.openBin] > 0 {
		s.closed = s.open.save(s.closed)
	}
	s.open = longSum{digits: s.open.digits[:0]}
	s.openBin = bin
}

// all returns a copy of the sums of the values that count.
func (s *sampleSums) all() *longSums {
	sums := s.recent.long()
	sums.merge(&s.counted)
	return sums
}

// bins yields the sum of each bin. The sum is valid until the next one.
func (s *sampleSums) bins(counts []int64) iter.Seq2[int, *longSum] {
	return func(yield func(int, *longSum) bool) {
		closed := newReader(s.closed)
		var sum longSum
		for i, n := range counts {
			sum = longSum{digits: sum.digits[:0]}
			if i == s.openBin {
				sum.merge(&s.open)
				s.recent.addTotalTo(&sum)
			} else if n > 0 {
				sum.load(closed)
			}
			if !yield(i, &sum) {
				return
			}
		}
	}
}

// means returns the mean of each bin, or NaN for one without values.
func (s *sampleSums) means(counts []int64) []float64 {
	means := slices.Repeat([]float64{math.NaN()}, len(counts))
	for i, sum := range s.bins(counts) {
		if counts[i] > 0 {
			means[i] = sum.over(counts[i])
		}
	}
	return means
}

// addToBin adds to a bin that is not before the open one. counts must include its values.
func (s *sampleSums) addToBin(bin int, sum *longSum, counts []int64) {
	if bin > s.openBin {
		s.reach(bin, counts)
	}
	s.open.merge(sum)
}

// forgetCounted empties all sums but those of the bins.
func (s *sampleSums) forgetCounted() {
	s.recent.addTotalTo(&s.open)
	s.recent = exactSums{}
	s.counted = longSums{}
}

func (s *sampleSums) save(b []byte, counts []int64) []byte {
	b = s.all().save(b)
	for _, sum := range s.bins(counts) {
		b = sum.save(b)
	}
	return b
}

func (s *sampleSums) load(r *reader, counts []int64) {
	s.counted.load(r)
	var sum longSum
	for i, n := range counts {
		sum.load(r)
		if n > 0 {
			s.addToBin(i, &sum, counts)
		}
	}
}
