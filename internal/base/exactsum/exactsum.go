// Package exactsum adds floating-point numbers without rounding, so that their order does not
// matter. It uses a long accumulator (U. Kulisch, W. Miranker, "The arithmetic of the digital
// computer: a new approach", SIAM Review 28, 1986).
package exactsum

import (
	"math"
	"math/bits"
)

const (
	// digits covers the 2,098 bits that finite numbers span, and the carries out of them.
	digits = 68
	// leastExponent is the exponent of the smallest positive number.
	leastExponent = -1074
	// maxPending is how many numbers can be added to a digit before it may overflow.
	maxPending = 1 << 30
)

// Sum is a sum of finite numbers. The zero Sum is 0. It holds no pointers and no padding.
type Sum struct {
	// digit is the sum in base 2^32, in units of the smallest positive number.
	digit [digits]int64
	// pending counts the numbers added since the last carry.
	pending int64
}

// Add adds x, which must be finite.
func (s *Sum) Add(x float64) {
	b := math.Float64bits(x)
	mantissa := b & (1<<52 - 1)
	shift := b >> 52 & 0x7ff
	sign := int64(b) >> 63
	if shift > 0 {
		mantissa, shift = mantissa|1<<52, shift-1
	}
	high, low := bits.Mul64(mantissa, 1<<(shift%32))
	d := (*[3]int64)(s.digit[shift/32:])
	d[0] += int64(uint32(low)) ^ sign - sign
	d[1] += int64(low>>32) ^ sign - sign
	d[2] += int64(high) ^ sign - sign
	if s.pending++; s.pending == maxPending {
		s.Normalize()
	}
}

// Merge adds another sum.
func (s *Sum) Merge(o *Sum) {
	for i, d := range &o.digit {
		s.digit[i] += d
	}
	s.Normalize()
}

// Normalize carries between the digits, so that equal sums are equal as Go values.
func (s *Sum) Normalize() {
	normalize(s.digit[:])
	s.pending = 0
}

func normalize(digit []int64) {
	carry := int64(0)
	for i := range len(digit) - 1 {
		d := digit[i] + carry
		digit[i], carry = int64(uint32(d)), d>>32
	}
	digit[len(digit)-1] += carry
}

// Value returns the sum rounded to the nearest number, with ties to even. It is infinite if the sum
// is too large.
func (s *Sum) Value() float64 {
	// Counts and other everyday numbers use only the digits in the middle.
	const from, to = 31, 35
	var zero [digits]int64
	if *(*[from]int64)(s.digit[:]) == *(*[from]int64)(zero[:]) &&
		*(*[digits - to]int64)(s.digit[to:]) == *(*[digits - to]int64)(zero[:]) {
		middle := [to - from + 1]int64(s.digit[from:]) // with a digit for the carry
		return round(middle[:], leastExponent+32*from)
	}
	all := s.digit
	return round(all[:], leastExponent)
}

// round returns the value of some digits in units of 2^exponent, and overwrites them.
func round(digit []int64, exponent int) float64 {
	sign := 1.0
	top := len(digit) - 1
	normalize(digit)
	if digit[top] < 0 {
		for i := range digit {
			digit[i] = -digit[i]
		}
		normalize(digit)
		sign = -1
	}
	for top > 2 && digit[top] == 0 {
		top--
	}
	// Take the leading 64 bits. The lowest also stands for all later ones, so that the conversion
	// rounds as the whole number would.
	high := uint64(digit[top])
	low := uint64(digit[top-1])<<32 | uint64(digit[top-2])
	extra := bits.Len64(high)
	leading, rest := high<<(64-extra)|low>>extra, low<<(64-extra)
	for _, d := range digit[:top-2] {
		rest |= uint64(d)
	}
	if rest != 0 {
		leading |= 1
	}
	return sign * math.Ldexp(float64(leading), 32*(top-2)+extra+exponent)
}
