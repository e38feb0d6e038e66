// Package rounding keeps the rounding of floats from deciding a result. 20 L is no exact binary
// fraction of a cubic metre, so three times that amount need not be the float of 60 L.
//
// Comparisons ignore the last bits. That margin is narrow, since it also shifts the time at which a
// steadily changing number crosses a level. So errors must not pile up, and Sum removes them at each
// step.
package rounding

import (
	"math"

	"github.com/simnode/simnode/fp"
)

// Precision says which numbers of one kind of quantity are equal.
type Precision uint8

const (
	// Amount is the precision of all but times: numbers are equal in about 15 digits.
	Amount Precision = iota
	// Time is that of seconds, which are equal if they differ by less than half a tick. The error of
	// a duration comes from the times whose difference it is, so its own size says nothing about it.
	Time
)

const (
	halfTick = 0.5e-9
	// nearFloats is how many floats on each side of an amount are equal to it.
	nearFloats = 6
)

// Equal reports whether two numbers differ only by rounding. Different whole numbers never do.
func (p Precision) Equal(a, b float64) bool { return a == b || p.isNear(a, b) }

// Less reports whether a is less than b by more than rounding.
func (p Precision) Less(a, b float64) bool { return a < b && !p.isNear(a, b) }

// AtMost reports whether a is less than b, or equal to it.
func (p Precision) AtMost(a, b float64) bool { return a <= b || p.isNear(a, b) }

func (p Precision) isNear(a, b float64) bool {
	if p == Time {
		return math.Abs(a-b) < halfTick
	}
	return math.Float64bits(a)-math.Float64bits(b)+nearFloats <= 2*nearFloats && math.Abs(a-b) < 1
}

// Highest returns the greatest number that is equal to x, so that AtMost(a, x) is a <= Highest(x).
func (p Precision) Highest(x float64) float64 {
	if math.IsInf(x, 0) || math.IsNaN(x) {
		return x
	}
	if p == Time {
		edge := x + halfTick
		if !p.Equal(edge, x) {
			return math.Nextafter(edge, x)
		}
		return edge
	}
	for edge := x; ; {
		next := math.Nextafter(edge, math.Inf(1))
		if !p.Equal(next, x) {
			return edge
		}
		edge = next
	}
}

// Below returns the greatest number that is less than x, so that Less(a, x) is a <= Below(x).
func (p Precision) Below(x float64) float64 { return math.Nextafter(-p.Highest(-x), math.Inf(-1)) }

// mostSteps bounds the whole numbers that Plain, Quotient and Sum look for. Beyond it, too many
// other numbers would lie that near to one.
const mostSteps = 1 << 32

// Plain returns the whole number or half that x equals, and otherwise x. The result can serve as a
// count or an index, and can be rounded in any direction.
func Plain(x float64) float64 {
	if n := nearestHalf(x); Amount.isNear(x, n) && math.Abs(x) < mostSteps {
		return n
	}
	return x
}

func nearestHalf(x float64) float64 { return fp.Unfused(math.RoundToEven(2*x) / 2) }

// Quotient returns Plain(a / b) for two numbers of this precision.
func (p Precision) Quotient(a, b float64) float64 {
	q := a / b
	if p == Amount {
		return Plain(q)
	}
	// Half a tick may be much of a short duration, whose quotient must not change noticeably.
	if n := nearestHalf(q); n != 0 && math.Abs(q-n) < 1e-6 && p.isNear(a, fp.Unfused(n*b)) {
		return n
	}
	return q
}

// Remainder returns what is left of a after the floor of the Quotient times b. It has the sign of b.
func (p Precision) Remainder(a, b float64) float64 {
	r := math.Mod(a, b)
	if r != 0 && (r < 0) != (b < 0) {
		r += b
	}
	if r == 0 || (isWhole(a) && isWhole(b)) {
		return r
	}
	if q := p.Quotient(a, b); q != 0 && isWhole(q) && math.Abs(q) < mostSteps {
		return 0
	}
	if scale, ok := decimalScale(a, b); ok && p == Amount {
		return math.RoundToEven(r*scale) / scale
	}
	return r
}

func isWhole(x float64) bool { return x == math.Trunc(x) }

// Sum returns a + b. If both are short decimal numbers, or a is a multiple of b, the result is as
// accurate as if it had been written down, so that any number of such steps leaves no error.
func Sum(a, b float64) float64 {
	if isWhole(a) && isWhole(b) {
		return a + b
	}
	return sumOfFractions(a, b)
}

func sumOfFractions(a, b float64) float64 {
	sum := a + b
	if a == 0 || b == 0 {
		return sum
	}
	if scale, ok := decimalScale(a, b); ok {
		return math.RoundToEven(sum*scale)/scale + 0 // which is never -0
	}
	if steps := math.RoundToEven(a / b); math.Abs(steps) < mostSteps && Amount.Equal(a, fp.Unfused(steps*b)) {
		return fp.Unfused((steps+1)*b) + 0
	}
	return sum
}

// SumOfTimes returns a + b. Its error is too small for a comparison to notice. But equal times must
// cancel, since an error's sign would decide a floor or a remainder.
func SumOfTimes(a, b float64) float64 {
	if sum := a + b; !(math.Abs(sum) < halfTick && math.Abs(a) > halfTick) {
		return sum
	}
	return 0
}

// shortDigits is the most digits of a short decimal number.
const shortDigits = 11

// decimalScale returns a factor that makes whole numbers of both a and b, if they are short decimal
// numbers in one of the units that people write.
func decimalScale(a, b float64) (scale float64, ok bool) {
	const bias, log10Of2 = 1022, 1233 // in 4096ths
	exponent := int(max(math.Float64bits(a)<<1, math.Float64bits(b)<<1)>>53) - bias
	decimals := shortDigits - (exponent*log10Of2)>>12
	if decimals < 1 || decimals > 21 { // Higher scales are not exact.
		return 0, false
	}
	// A week has 189 * 3200 seconds, so that factor serves all that is per minute, hour or day.
	const perPound, perWeek = 1 / 0.45359237, 189
	power := math.Pow10(decimals)
	for _, scale := range [...]float64{power, power / 100 * perWeek, power * perPound} {
		if isNearWhole(fp.Unfused(b*scale)) && isNearWhole(fp.Unfused(a*scale)) {
			return scale, true
		}
	}
	return 0, false
}

func isNearWhole(x float64) bool { return Amount.isNear(x, math.RoundToEven(x)) }
