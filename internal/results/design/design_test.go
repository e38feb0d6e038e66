package design

import (
	"encoding/binary"
	"hash/crc32"
	"testing"
)

// The example output on Joe and Kuo's page, in sixteenths.
func TestPublishedSobolPoints(t *testing.T) {
	for i, point := range [][]uint32{{0, 0, 0}, {8, 8, 8}, {12, 4, 4}, {4, 12, 12}, {6, 6, 10}, {14, 14, 2}, {10, 2, 14}, {2, 10, 6}, {3, 5, 15}, {11, 13, 7}} {
		for axis, want := range point {
			if got := sobolBits(uint32(i), axis); got != want<<28 {
				t.Errorf("point %d, axis %d: got %#x, want %d/16", i, axis, got, want)
			}
		}
	}
}

func TestOnePointPerStratum(t *testing.T) {
	check := func(n int, at func(int) float64) {
		t.Helper()
		seen := make([]bool, n)
		for i := range n {
			k := int(at(i) * float64(n))
			if seen[k] {
				t.Fatalf("stratum %d of %d has two points", k, n)
			}
			seen[k] = true
		}
	}
	for axis := range MaxSobolAxes {
		n := 1 + axis*axis
		check(n, func(i int) float64 { return Latin(7, n, i, axis) })
		check(1024, func(i int) float64 { return Sobol(7, i, axis) })
	}
}

// The checksum is that of scipy.stats.qmc.Sobol(32, scramble=False, bits=32).random(4096), times
// 2^32 and big-endian.
func TestSobolAgreesWithSciPy(t *testing.T) {
	var all []byte
	for i := range uint32(4096) {
		for axis := range MaxSobolAxes {
			all = binary.BigEndian.AppendUint32(all, sobolBits(i, axis))
		}
	}
	if got := crc32.ChecksumIEEE(all); got != 0x3f6dfe05 {
		t.Errorf("checksum %#x", got)
	}
}
