package record

import (
	"math"
	"math/big"
	"math/bits"
)

// This file adds the values of samples without rounding. Each statistic is rounded once, at the end,
// so it does not depend on the order of the values.

const (
	// windowOctaves is the number of exponents that the integers of exactSums can take.
	windowOctaves = 32
	// windowHeadroom is the number of those that lie above the value for which the window was moved.
	windowHeadroom = 8
	// fullSquares is the highest word of squares from which the window takes no more.
	fullSquares = 1 << 62
)

// exactSums holds the sum of some values, and the sum of their squares. Most values of a sample have
// a similar size, so it adds those within a window of exponents as plain integers, which is as fast
// as adding with rounding. The zero value is empty.
type exactSums struct {
	// total counts in units of 2^unit, in two's complement. The low word comes first.
	total [2]uint64
	// squares counts in units of 2^(2*unit). As long as it does not overflow, total cannot.
	squares [3]uint64
	// lowest is the lowest exponent in the window, as a float64 stores it, or 0 before any value.
	lowest int32
	// rest holds all other values, or is nil.
	rest *longSums
}

func (e *exactSums) unit() int32 { return e.lowest - exponentBias }

func (e *exactSums) add(v float64) {
	b := math.Float64bits(v)
	shift := uint32(storedExponent(b) - e.lowest)
	if shift >= windowOctaves || e.lowest == 0 || e.squares[2] >= fullSquares {
		if v != 0 {
			e.addOutside(v)
		}
		return
	}
	var carry uint64
	high, low := bits.Mul64(b&(1<<52-1)|1<<52, 1<<shift)
	sign := uint64(int64(b) >> 63)
	e.total[0], carry = bits.Add64(e.total[0], low^sign, b>>63)
	e.total[1], _ = bits.Add64(e.total[1], high^sign, carry)

	// (high*2^64 + low)^2, where high is below 2^20.
	lowHigh, lowLow := bits.Mul64(low, low)
	crossHigh, crossLow := bits.Mul64(low, 2*high)
	middle, carry := bits.Add64(lowHigh, crossLow, 0)
	top, _ := bits.Add64(crossHigh, high*high, carry)
	e.squares[0], carry = bits.Add64(e.squares[0], lowLow, 0)
	e.squares[1], carry = bits.Add64(e.squares[1], middle, carry)
	e.squares[2], _ = bits.Add64(e.squares[2], top, carry)
}

// addOutside adds a value that the window cannot take. The window follows the largest values.
func (e *exactSums) addOutside(v float64) {
	exponent := storedExponent(math.Float64bits(v))
	if exponent < max(e.lowest, 1) {
		e.ownRest().add(v)
		return
	}
	e.moveWindow(max(exponent+windowHeadroom+1-windowOctaves, 1))
	e.add(v)
}

// moveWindow leaves the sums as they are, and the window empty.
func (e *exactSums) moveWindow(lowest int32) {
	if e.squares != [3]uint64{} {
		e.addWindowTo(e.ownRest())
	}
	*e = exactSums{lowest: lowest, rest: e.rest}
}

func (e *exactSums) merge(other *exactSums) {
	if other.rest != nil {
		e.ownRest().merge(other.rest)
	}
	if e.lowest != other.lowest || e.squares[2] >= fullSquares {
		e.moveWindow(other.lowest)
	}
	var carry uint64
	e.total[0], carry = bits.Add64(e.total[0], other.total[0], 0)
	e.total[1], _ = bits.Add64(e.total[1], other.total[1], carry)
	e.squares[0], carry = bits.Add64(e.squares[0], other.squares[0], 0)
	e.squares[1], carry = bits.Add64(e.squares[1], other.squares[1], carry)
	e.squares[2], _ = bits.Add64(e.squares[2], other.squares[2], carry)
}

func (e *exactSums) ownRest() *longSums {
	if e.rest == nil {
		e.rest = new(longSums)
	}
	return e.rest
}

func (e *exactSums) addWindowTo(to *longSums) {
	e.addWindowTotalTo(&to.total)
	for i, word := range e.squares {
		to.squares.addTerm(1, word, 2*e.unit()+64*int32(i))
	}
}

func (e *exactSums) addWindowTotalTo(to *longSum) {
	to.addTerm(1, e.total[0], e.unit())
	if high := e.total[1]; int64(high) < 0 {
		to.addTerm(-1, -high, e.unit()+64)
	} else {
		to.addTerm(1, high, e.unit()+64)
	}
}

// addTotalTo adds the sum of the values to another.
func (e *exactSums) addTotalTo(to *longSum) {
	e.addWindowTotalTo(to)
	if e.rest != nil {
		to.merge(&e.rest.total)
	}
}

// long returns a copy of the sums.
func (e *exactSums) long() *longSums {
	sums := new(longSums)
	e.addWindowTo(sums)
	if e.rest != nil {
		sums.merge(e.rest)
	}
	return sums
}

// longSums is exactSums in the form in which it is merged, stored and sent.
type longSums struct{ total, squares longSum }

func (s *longSums) add(v float64) {
	s.total.add(v)
	s.squares.addSquare(v)
}

func (s *longSums) merge(other *longSums) {
	s.total.merge(&other.total)
	s.squares.merge(&other.squares)
}

// statistics returns what follows from the sums of n values.
func (s *longSums) statistics(n int64) (sum, mean, variance float64) {
	if n > 1 {
		variance = s.variance(n)
	}
	if n > 0 {
		return s.total.over(1), s.total.over(n), variance
	}
	return 0, 0, 0
}

// variance returns (n*squares - total^2) / (n * (n-1)).
func (s *longSums) variance(n int64) float64 {
	total, squares := s.total.integer(), s.squares.integer()
	count := big.NewInt(n)
	place := min(2*s.total.first, s.squares.first)
	total.Mul(total, total).Lsh(total, 32*uint(2*s.total.first-place))
	squares.Mul(squares, count).Lsh(squares, 32*uint(s.squares.first-place))
	return nearestQuotient(squares.Sub(squares, total), count.Mul(count, big.NewInt(n-1)), place)
}

func (s *longSums) save(b []byte) []byte { return s.squares.save(s.total.save(b)) }

func (s *longSums) load(r *reader) {
	s.total.load(r)
	s.squares.load(r)
}
