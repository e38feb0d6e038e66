// Package lots puts things into a random order that depends only on a seed and on their IDs.
package lots

import "math/bits"

// Bits is the width of an ID and of a lot.
const Bits = 61

// Draw returns the lot of an ID. For one seed, different IDs have different lots: each step of the
// mixing, which is that of SplitMix64, is a bijection.
func Draw(seed, id uint64) uint64 {
	const mask = 1<<Bits - 1
	z := (id*0x9e3779b97f4a7c15 + seed) & mask
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9 & mask
	z = (z ^ z>>27) * 0x94d049bb133111eb & mask
	return z ^ z>>31
}

// Batches is the number of batches into which Batch deals IDs.
const Batches = 16

// Batch returns the batch of an ID, from 0.
func Batch(seed, id uint64) int { return int(Draw(seed, id) / (1 << Bits / Batches)) }

// Entry is a lot and what it was drawn for.
type Entry struct{ Lot, Value uint64 }

// DrawAll replaces the ID in the Lot of each entry by its lot.
func DrawAll(seed uint64, list []Entry) {
	for i := range list {
		list[i].Lot = Draw(seed, list[i].Lot)
	}
}

// Sorter sorts entries, and keeps its memory between calls. The zero Sorter is ready for use.
type Sorter struct {
	// Make, if not nil, allocates n entries.
	Make func(n int) []Entry

	spare  []Entry
	counts [1 << maxDigit]uint32
}

const (
	// maxDigit is the most bits that one pass sorts by.
	maxDigit = 11
	// few is the number of entries up to which insertion alone is faster.
	few = 32
)

// Sort returns the entries in the order of their lots, in linear time. Equal lots keep their order.
// The Sorter may return its own memory and keep that of list.
func (s *Sorter) Sort(list []Entry) []Entry {
	if len(list) > few {
		// A radix sort by the leading bits leaves hardly any pair for the insertion below.
		leading := bits.Len(uint(len(list))) + 2
		passes := (leading + maxDigit - 1) / maxDigit
		digit := min((leading+3)/passes, maxDigit)
		if cap(s.spare) < len(list) {
			s.spare = s.make(cap(list))
		}
		for ; passes > 0; passes-- {
			to := s.spare[:len(list)]
			s.distribute(to, list, uint(Bits-passes*digit), 1<<digit-1)
			list, s.spare = to, list
		}
	}
	for i := 1; i < len(list); i++ {
		if list[i].Lot >= list[i-1].Lot {
			continue
		}
		for j := i; j > 0 && list[j].Lot < list[j-1].Lot; j-- {
			list[j], list[j-1] = list[j-1], list[j]
		}
	}
	return list
}

func (s *Sorter) make(n int) []Entry {
	if s.Make != nil {
		return s.Make(n)
	}
	return make([]Entry, n)
}

// distribute is one pass of the radix sort.
func (s *Sorter) distribute(to, from []Entry, shift uint, mask uint64) {
	counts := s.counts[:mask+1]
	clear(counts)
	count(&s.counts, from, shift, mask)
	sum := uint32(0)
	for i, n := range counts {
		counts[i], sum = sum, sum+n
	}
	scatter(&s.counts, to, from, shift, mask)
}

// count and scatter are functions of their own so that their variables stay in registers.
//
//go:noinline
func count(counts *[1 << maxDigit]uint32, from []Entry, shift uint, mask uint64) {
	_ = counts[0]
	shift &= 63
	mask &= 1<<maxDigit - 1
	for i := range from {
		counts[from[i].Lot>>shift&mask]++
	}
}

//go:noinline
func scatter(starts *[1 << maxDigit]uint32, to, from []Entry, shift uint, mask uint64) {
	_ = starts[0]
	shift &= 63
	mask &= 1<<maxDigit - 1
	for _, e := range from {
		digit := e.Lot >> shift & mask
		at := starts[digit]
		starts[digit], to[at] = at+1, e
	}
}
