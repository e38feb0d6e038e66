//go:build !amd64 || purego

package spatial

func sift(s *sieve, g *cells, ranges []slotRange, handles []Handle, squares []float32) int {
	return siftPortable(s, g, ranges, handles, squares)
}

func sortByRank([]Handle, []float32, []Handle) bool { return false }
