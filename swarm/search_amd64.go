//go:build !purego

package swarm

import "golang.org/x/sys/cpu"

func (ix *index) search() int {
	if cpu.X86.HasAVX2 {
		return searchAVX2(ix, &packings)
	}
	return ix.searchPortable()
}

func (ix *index) sum(first, second int, sums *[2]float64) int {
	if cpu.X86.HasAVX2 {
		return sumAVX2(ix, first, second, sums, &tails)
	}
	return ix.sumPortable(first, second, sums)
}

// packings holds, for each subset of four agents, the permutation that moves them to the front of a
// vector.
var packings = func() (table [16][4]int32) {
	for subset := range table {
		packed := table[subset][:0]
		for lane := range int32(4) {
			if subset>>lane&1 != 0 {
				packed = append(packed, lane)
			}
		}
	}
	return table
}()

// tails holds masks: from element overrun-n on, the first n are set.
var tails = func() (masks [2 * overrun]int64) {
	for i := range overrun {
		masks[i] = -1
	}
	return masks
}()

// searchAVX2 equals searchPortable, bit for bit and in the same order.
//
//go:noescape
func searchAVX2(ix *index, packings *[16][4]int32) int

// sumAVX2 equals sumPortable, bit for bit.
//
//go:noescape
func sumAVX2(ix *index, first, second int, sums *[2]float64, tails *[2 * overrun]int64) int
