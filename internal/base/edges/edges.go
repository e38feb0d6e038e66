// Package edges walks over the edges of equal bins without a division for each. In a short run,
// those divisions would cost more than the events.
package edges

import "math/bits"

// Edge is an edge of n bins that divide the ticks [0, end). Edge i is ceil(i*end/n), the first tick
// of bin i.
type Edge struct {
	Tick int64
	// excess is Tick*n - i*end, which is in [0, n).
	excess int64
	bins   bins
}

// bins is so small that the compiler keeps an Edge in registers.
type bins struct {
	// width is end/n, rounded down.
	width int64
	// rest is end%n.
	rest int32
	n    int32
}

// At returns edge i. n must be positive and fit into an int32, and i must be at most n.
func At(i, n int, end int64) Edge {
	e := Edge{bins: bins{end / int64(n), int32(end % int64(n)), int32(n)}}
	high, low := bits.Mul64(uint64(i), uint64(end))
	quotient, remainder := bits.Div64(high, low, uint64(n))
	e.Tick = int64(quotient)
	if remainder > 0 {
		e.Tick++
		e.excess = int64(n) - int64(remainder)
	}
	return e
}

// Next returns the following edge.
func (e Edge) Next() Edge {
	e.Tick += e.bins.width
	e.excess -= int64(e.bins.rest)
	if e.excess < 0 {
		e.Tick++
		e.excess += int64(e.bins.n)
	}
	return e
}
