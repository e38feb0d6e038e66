//go:build !amd64 || purego

package spatial

func sift(s *sieve, g *cells, stretches []stretch, handles []Handle, squares []float32) int {
	return siftPlain(s, g, stretches, handles, squares)
}

func rank([]Handle, []float32, []Handle) bool { return false }
