// Package design places the points of an experiment: on a full grid, in a Latin hypercube or along
// a Sobol sequence. Every point is computed directly from its index and a seed, so a design takes
// no memory and is the same on every machine.
package design

import (
	"encoding/binary"
	"math/bits"

	"github.com/cespare/xxhash/v2"
)

// MaxPoints is the size of the largest design.
const MaxPoints = 100_000_000

// Grid returns the level of each axis at point i of a full grid. The last axis varies fastest.
func Grid(sizes []int, i int) []int {
	levels := make([]int, len(sizes))
	for axis := len(sizes) - 1; axis >= 0; axis-- {
		i, levels[axis] = i/sizes[axis], i%sizes[axis]
	}
	return levels
}

// Latin returns a coordinate in (0, 1) of point i of a Latin hypercube of n points: on every axis,
// each of n equal strata holds one point, at a random place (McKay, Beckman and Conover, 1979). It
// requires 0 <= i < n <= MaxPoints.
func Latin(seed uint64, n, i, axis int) float64 {
	const places = 1 << 20 // Few enough that rounding never reaches the edge of a stratum.
	stratum := permute(random(seed, uint64(axis), 0), uint64(n), uint64(i))
	place := random(seed, uint64(axis), uint64(i)+1)%places | 1
	return float64(stratum*places+place) / float64(uint64(n)*places)
}

// permute returns element i of a random permutation of 0 to n-1. It applies a Feistel network until
// the result is in range (Black and Rogaway, "Ciphers with arbitrary finite domains", 2002).
func permute(key, n, i uint64) uint64 {
	half := max(3, (bits.Len64(n)+1)/2)
	mask := uint64(1)<<half - 1
	for {
		left, right := i>>half, i&mask
		for round := range uint64(8) {
			left, right = right, left^random(key, round, right)&mask
		}
		if i = left<<half | right; i < n {
			return i
		}
	}
}

// random returns 64 random bits that depend only on its arguments.
func random(key, a, b uint64) uint64 {
	var data [24]byte
	for i, x := range [...]uint64{key, a, b} {
		binary.LittleEndian.PutUint64(data[8*i:], x)
	}
	return xxhash.Sum64(data[:])
}
