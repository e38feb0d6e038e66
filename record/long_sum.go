package record

import (
	"encoding/binary"
	"math"
	"math/big"
	"math/bits"
	"slices"
)

const (
	// maxPlace bounds the places of the digits that sums of squares of finite numbers have.
	maxPlace = 72
	// maxTerms is how many terms a digit takes before it may overflow.
	maxTerms = 1 << 29
)

// longSum is a sum without rounding. Unlike exactsum.Sum, it can hold squares, and has only the
// digits that it needs, so that each bin can have one. The zero value is 0.
type longSum struct {
	// digits[i] counts in units of 2^(32*(first+i)).
	digits []int64
	first  int32
	// terms counts the additions since the last carry.
	terms int32
}

// split returns m and e such that the absolute value of a finite number is m * 2^e.
func split(v float64) (m uint64, e int32) {
	b := math.Float64bits(v)
	m, e = b&(1<<52-1), int32(b>>52&0x7ff)
	if e == 0 {
		return m, -1074
	}
	return m | 1<<52, e - 1075
}

func (s *longSum) add(v float64) {
	m, e := split(v)
	s.addTerm(int64(math.Float64bits(v))>>63|1, m, e)
}

func (s *longSum) addSquare(v float64) {
	m, e := split(v)
	high, low := bits.Mul64(m, m)
	s.addTerm(1, low, 2*e)
	s.addTerm(1, high, 2*e+64)
}

// addTerm adds sign * m * 2^e.
func (s *longSum) addTerm(sign int64, m uint64, e int32) {
	if m == 0 {
		return
	}
	high, low := bits.Mul64(m, 1<<(e&31))
	d := s.reserve(e>>5, 3, 1)
	d[0] += sign * int64(uint32(low))
	d[1] += sign * int64(low>>32)
	d[2] += sign * int64(high)
}

func (s *longSum) merge(other *longSum) {
	if len(other.digits) == 0 {
		return
	}
	d := s.reserve(other.first, len(other.digits), other.terms+1)
	for i, digit := range other.digits {
		d[i] += digit
	}
}

// reserve returns n digits from a place on, with room for a number of terms.
func (s *longSum) reserve(place int32, n int, terms int32) []int64 {
	if s.terms+terms > maxTerms {
		*s = s.carried()
	}
	s.terms += terms
	if len(s.digits) == 0 {
		s.first = place
	}
	if place < s.first {
		s.digits = append(make([]int64, s.first-place), s.digits...)
		s.first = place
	}
	at := int(place - s.first)
	if lacking := at + n - len(s.digits); lacking > 0 {
		s.digits = append(s.digits, make([]int64, lacking)...)
	}
	return s.digits[at : at+n]
}

// carried returns the one form of the sum in which all digits fit into an int32, and neither the
// first nor the last is 0.
func (s *longSum) carried() longSum {
	d, first := slices.Concat(s.digits, []int64{0}), s.first
	for i := range len(d) - 1 {
		low := int64(int32(d[i]))
		d[i+1] += (d[i] - low) >> 32
		d[i] = low
	}
	for len(d) > 0 && d[len(d)-1] == 0 {
		d = d[:len(d)-1]
	}
	if len(d) == 0 {
		return longSum{}
	}
	for d[0] == 0 {
		d, first = d[1:], first+1
	}
	return longSum{digits: d, first: first}
}

// over returns the sum divided by n.
func (s *longSum) over(n int64) *big.Rat {
	above, below := new(big.Int), big.NewInt(n)
	for _, digit := range slices.Backward(s.digits) {
		above.Lsh(above, 32).Add(above, big.NewInt(digit))
	}
	above.Lsh(above, 32*uint(max(s.first, 0)))
	below.Lsh(below, 32*uint(max(-s.first, 0)))
	return new(big.Rat).SetFrac(above, below)
}

func nearest(x *big.Rat) float64 {
	v, _ := x.Float64()
	return v
}

func (s *longSum) save(b []byte) []byte {
	c := s.carried()
	b = binary.AppendUvarint(b, uint64(c.first+maxPlace))
	b = binary.AppendUvarint(b, uint64(len(c.digits)))
	for _, digit := range c.digits {
		b = binary.AppendUvarint(b, uint64(uint32(digit)))
	}
	return b
}

func (s *longSum) load(r *reader) {
	place := r.integer(2 * maxPlace)
	*s = longSum{first: int32(place - maxPlace), digits: make([]int64, r.integer(2*maxPlace-place))}
	for i := range s.digits {
		s.digits[i] = int64(int32(r.integer(math.MaxUint32)))
	}
}
