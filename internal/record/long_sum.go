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
	// usualDigits is enough for the sum of values of a similar size, or of their squares.
	usualDigits = 12
	// exponentBias turns a stored exponent into that of the lowest bit of the mantissa.
	exponentBias = 1075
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

// storedExponent returns the exponent in the bits of a float64. It is 0 for a subnormal number.
func storedExponent(b uint64) int32 { return int32(b >> 52 & 0x7ff) }

// split returns m and e such that the absolute value of a finite number is m * 2^e.
func split(v float64) (m uint64, e int32) {
	b := math.Float64bits(v)
	m, e = b&(1<<52-1), storedExponent(b)
	if e == 0 {
		return m, 1 - exponentBias
	}
	return m | 1<<52, e - exponentBias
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
		*s = s.carried(nil)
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
// first nor the last is 0. It appends the digits to an empty buffer.
func (s *longSum) carried(buffer []int64) longSum {
	d, first := append(append(buffer, s.digits...), 0), s.first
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

// over returns the float that is nearest to the sum divided by n, which must be positive.
func (s *longSum) over(n int64) float64 {
	c := s.carried(make([]int64, 0, usualDigits))
	if len(c.digits) == 0 {
		return 0
	}
	if len(c.digits) > 4 || c.digits[len(c.digits)-1] == math.MinInt32 {
		return s.overSlowly(n)
	}
	var wide [2]uint64
	for _, digit := range slices.Backward(c.digits) {
		low, carry := bits.Add64(wide[0]<<32, uint64(digit), 0)
		wide = [2]uint64{low, (wide[1]<<32 | wide[0]>>32) + uint64(digit>>63) + carry}
	}
	if v, ok := wideQuotient(wide, 32*c.first, n); ok {
		return v
	}
	return s.overSlowly(n)
}

func (s *longSum) overSlowly(n int64) float64 {
	return nearestQuotient(s.integer(), big.NewInt(n), s.first)
}

// wideQuotient returns the float that is nearest to wide * 2^unit / n, where wide is an integer like
// exactSums.total. It refuses a unit with which the result could be near the limits of floats.
func wideQuotient(wide [2]uint64, unit int32, n int64) (_ float64, ok bool) {
	if unit < -800 || unit > 800 {
		return 0, false
	}
	sign := uint64(int64(wide[1]) >> 63)
	low, borrow := bits.Sub64(wide[0]^sign, sign, 0)
	high, _ := bits.Sub64(wide[1]^sign, sign, borrow)
	if high == 0 {
		high, low = low, 0
		unit -= 64
	}
	// With the highest bits of both numbers in their top places, the quotient has at least 63 bits.
	up, nUp := bits.LeadingZeros64(high), bits.LeadingZeros64(uint64(n))
	high, low = high<<up|low>>(64-up), low<<up
	quotient, remainder := bits.Div64(high>>1, high<<63|low>>1, uint64(n)<<nUp)
	if remainder != 0 || low&1 != 0 {
		quotient |= 1 // breaks a tie in rounding to 53 bits
	}
	scale := math.Float64frombits(sign<<63 | uint64(1023+int(unit)-up+1+nUp)<<52)
	return float64(quotient) * scale, true
}

// integer returns the sum in the units of its first digit.
func (s *longSum) integer() *big.Int {
	// The spare capacity lets the caller square the sum without another allocation.
	sum, term := new(big.Int).SetBits(make([]big.Word, 0, len(s.digits)+4)), new(big.Int)
	for _, digit := range slices.Backward(s.digits) {
		sum.Lsh(sum, 32).Add(sum, term.SetInt64(digit))
	}
	return sum
}

// leadingBits returns up to 127 leading bits of a positive number, and how many it has dropped. The
// last bit is set if any dropped bit was set, which is all that the rounding of a quotient needs to
// know about the dropped bits.
func leadingBits(x *big.Int) (wide [2]uint64, dropped int32) {
	n := uint(max(x.BitLen()-127, 0))
	var bytes [16]byte
	new(big.Int).Rsh(x, n).FillBytes(bytes[:])
	wide = [2]uint64{binary.BigEndian.Uint64(bytes[8:]), binary.BigEndian.Uint64(bytes[:8])}
	if x.TrailingZeroBits() < n {
		wide[0] |= 1
	}
	return wide, int32(n)
}

// nearestQuotient returns the float that is nearest to above * 2^(32*place) / below.
func nearestQuotient(above, below *big.Int, place int32) float64 {
	if below.IsInt64() && above.Sign() > 0 {
		wide, dropped := leadingBits(above)
		if v, ok := wideQuotient(wide, 32*place+dropped, below.Int64()); ok {
			return v
		}
	}
	x := new(big.Float).SetInt(above)
	x.SetMantExp(x, 32*int(place))
	// The exact quotient lies between this one and the next, so a bit beyond both stands for the rest.
	quotient := new(big.Float).SetPrec(62).SetMode(big.ToZero).Quo(x, new(big.Float).SetInt(below))
	if quotient.Acc() != big.Exact {
		rest := new(big.Float).SetMantExp(big.NewFloat(float64(x.Sign())), quotient.MantExp(nil)-63)
		quotient.SetPrec(64).Add(quotient, rest)
	}
	v, _ := quotient.Float64()
	return v
}

func (s *longSum) save(b []byte) []byte {
	c := s.carried(make([]int64, 0, usualDigits))
	b = binary.AppendUvarint(b, uint64(c.first+maxPlace))
	b = binary.AppendUvarint(b, uint64(len(c.digits)))
	for _, digit := range c.digits {
		b = binary.AppendUvarint(b, uint64(uint32(digit)))
	}
	return b
}

func (s *longSum) load(r *reader) {
	place := r.integer(2 * maxPlace)
	n := int(r.integer(2*maxPlace - place))
	*s = longSum{first: int32(place - maxPlace), digits: slices.Grow(s.digits[:0], n)[:n]}
	for i := range s.digits {
		s.digits[i] = int64(int32(r.integer(math.MaxUint32)))
	}
}
