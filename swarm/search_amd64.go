//go:build !purego

package swarm

import "golang.org/x/sys/cpu"

func (ix *index) search(centre *point) int {
	if cpu.X86.HasAVX2 {
		return searchAVX2(ix, centre, &packings)
	}
	return ix.searchPortable(centre)
}

// packings holds, for each subset of four points, the permutation that moves their agents to the
// front of a vector.
var packings = func() (table [16][8]int32) {
	for subset := range table {
		packed := table[subset][:0]
		for lane := range int32(4) {
			if subset>>lane&1 != 0 {
				packed = append(packed, 2*lane)
			}
		}
	}
	return table
}()

// searchAVX2 equals searchPortable, bit for bit and in the same order.
//
//go:noescape
func searchAVX2(ix *index, centre *point, packings *[16][8]int32) int
