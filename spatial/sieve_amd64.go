//go:build !purego

package spatial

import "golang.org/x/sys/cpu"

func sift(s *sieve, g *cells, ranges []slotRange, handles []Handle, squares []float32) int {
	if cpu.X86.HasAVX2 {
		return siftAVX2(s, g, ranges, &handles[0], &squares[0])
	}
	return siftPortable(s, g, ranges, handles, squares)
}

//go:noescape
func siftAVX2(s *sieve, grid *cells, ranges []slotRange, handles *Handle, squares *float32) int

// setBits lists the bits that are set in each byte: the permutation that moves the lanes that pass
// to the front.
var setBits [256][lanes]uint8

func init() {
	for set := range setBits {
		list := setBits[set][:0]
		for bit := range uint8(lanes) {
			if set>>bit&1 != 0 {
				list = append(list, bit)
			}
		}
	}
}

// maxRanked is the largest number of candidates for which comparing all pairs is the fastest sort.
// That method never branches on the data.
const maxRanked = 128

// sortByRank writes handles to order, sorted by squares without their lowest bits. It returns false
// if the caller should use another sort.
func sortByRank(handles []Handle, squares []float32, order []Handle) bool {
	n := len(handles)
	if n > maxRanked || cap(squares) < n+lanes || !cpu.X86.HasAVX2 {
		return false
	}
	rankAVX2(n, &handles[0], &squares[0], &order[0])
	return true
}

//go:noescape
func rankAVX2(n int, handles *Handle, squares *float32, order *Handle)
