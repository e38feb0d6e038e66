//go:build !amd64 || purego

package swarm

func (ix *index) search() int { return ix.searchPortable() }

func (ix *index) sum(first, second int, sums *[2]float64) int {
	return ix.sumPortable(first, second, sums)
}
