package record

import (
	"encoding/binary"
	"iter"
	"math"
	"slices"
)

// sampleSums holds the exact sums of a sample and of its bins. Values come in the order of their
// bins, so only one bin is open, and each earlier one with values takes about 14 bytes.
type sampleSums struct {
	// open is the bin with the index openBin.
	open    binSum
	openBin int
	// closed holds the encodings of the earlier bins that have values.
	closed []byte
	// counted holds the values that count, except for those in open.recent.
	counted exactSums
	// recentCounts is set if the values in open.recent count.
	recentCounts bool
}

// binSum is the sum of the values in one bin. It has two parts, and most bins need only the first.
type binSum struct {
	recent exactSums
	rest   longSum
}

// isWithinWindow reports whether the window of b.recent holds the whole sum.
func (b *binSum) isWithinWindow() bool {
	return len(b.rest.digits) == 0 && b.recent.rest == nil && b.recent.lowest > 0
}

// long returns the whole sum. It changes the parts, so that they are of no further use.
func (b *binSum) long() *longSum {
	b.recent.addTotalTo(&b.rest)
	return &b.rest
}

func (b *binSum) mean(n int64) float64 {
	if b.isWithinWindow() {
		if v, ok := wideQuotient(b.recent.total, b.recent.unit(), n); ok {
			return v
		}
	}
	return b.long().over(n)
}

// empty keeps the window and the memory for the next bin.
func (b *binSum) empty() {
	*b = binSum{recent: exactSums{lowest: b.recent.lowest}, rest: longSum{digits: b.rest.digits[:0]}}
}

// encode is like long, but appends the sum to data.
func (b *binSum) encode(data []byte) []byte {
	if !b.isWithinWindow() {
		return b.long().save(append(data, 0))
	}
	data = binary.AppendUvarint(data, uint64(b.recent.lowest))
	data = binary.AppendVarint(data, int64(b.recent.total[1]))
	return binary.LittleEndian.AppendUint64(data, b.recent.total[0])
}

func (b *binSum) decode(r *reader) {
	b.recent.lowest = int32(r.Uvarint())
	if b.recent.lowest == 0 {
		b.rest.load(r)
		return
	}
	b.recent.total[1] = uint64(r.Varint())
	b.recent.total[0] = r.Uint64()
}

// reach opens a later bin. counts holds the number of values in each bin.
func (s *sampleSums) reach(bin int, counts []int64) {
	if s.recentCounts {
		s.counted.merge(&s.open.recent)
	}
	if counts[s.openBin] > 0 {
		s.closed = s.open.encode(s.closed)
	}
	s.open.empty()
	s.openBin = bin
}

// setCounting says whether the next values count.
func (s *sampleSums) setCounting(counts bool) {
	if s.recentCounts {
		s.counted.merge(&s.open.recent)
	}
	s.open = binSum{rest: *s.open.long()}
	s.recentCounts = counts
}

// all returns a copy of the sums of the values that count.
func (s *sampleSums) all() *longSums {
	sums := s.counted.long()
	if s.recentCounts {
		sums.merge(s.open.recent.long())
	}
	return sums
}

// bins yields a copy of the sum of each bin, which is valid until the next one.
func (s *sampleSums) bins(counts []int64) iter.Seq2[int, *binSum] {
	return func(yield func(int, *binSum) bool) {
		closed := newReader(s.closed)
		var sum binSum
		for i, n := range counts {
			sum.empty()
			if i == s.openBin {
				sum.recent = s.open.recent
				sum.rest.merge(&s.open.rest)
			} else if n > 0 {
				sum.decode(closed)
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
			means[i] = sum.mean(counts[i])
		}
	}
	return means
}

// addToBin adds to a bin that is not before the open one. counts must include its values.
func (s *sampleSums) addToBin(bin int, sum *longSum, counts []int64) {
	if bin > s.openBin {
		s.reach(bin, counts)
	}
	s.open.rest.merge(sum)
}

// forgetCounted empties all sums but those of the bins.
func (s *sampleSums) forgetCounted() {
	s.recentCounts = false
	s.counted = exactSums{}
}

func (s *sampleSums) save(b []byte, counts []int64) []byte {
	b = s.all().save(b)
	for _, sum := range s.bins(counts) {
		b = sum.long().save(b)
	}
	return b
}

func (s *sampleSums) load(r *reader, counts []int64) {
	s.counted.ownRest().load(r)
	var sum longSum
	for i, n := range counts {
		sum.load(r)
		if n > 0 {
			s.addToBin(i, &sum, counts)
		}
	}
}
