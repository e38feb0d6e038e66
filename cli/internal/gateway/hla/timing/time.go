package timing

import (
	"encoding/binary"
	"fmt"
	"math"
	"strconv"
)

// Time is a logical time or an interval, as the 64 bits of its encoding. Neither can be negative,
// so on both scales times compare as these integers do, and t+1 is the first time after t.
type Time uint64

// never is later than every time and bound.
const never = Time(math.MaxUint64)

// Scale is a representation of logical time.
type Scale uint8

// The scales of the standard. Float is its default.
const (
	Float Scale = iota
	Integer
)

// String returns the standard's name of the scale.
func (s Scale) String() string {
	if s == Integer {
		return "HLAinteger64Time"
	}
	return "HLAfloat64Time"
}

// Final returns the last time.
func (s Scale) Final() Time {
	if s == Integer {
		return math.MaxInt64
	}
	return floatTime(math.MaxFloat64)
}

// Decode reads a time or an interval. It takes infinity for the last time.
func (s Scale) Decode(data []byte) (Time, error) {
	if len(data) != 8 {
		return 0, fmt.Errorf("it has %d bytes, but %v has 8", len(data), s)
	}
	switch t := Time(binary.BigEndian.Uint64(data)); {
	case t <= s.Final():
		return t, nil
	case s == Float && t.float() >= 0: // -0 or infinity
		return min(t&math.MaxInt64, s.Final()), nil
	default:
		return 0, fmt.Errorf("it is %s as %v: expected 0 or more", s.Format(t), s)
	}
}

// Format returns a time or an interval as a number.
func (s Scale) Format(t Time) string {
	if s == Integer {
		return strconv.FormatInt(int64(t), 10)
	}
	if x := t.float(); x >= 1e-6 && x < 1e21 {
		return strconv.FormatFloat(x, 'f', -1, 64)
	}
	return strconv.FormatFloat(t.float(), 'g', -1, 64)
}

// add returns t + d, rounded as a federate would round it, or Final+1 if that is beyond the scale.
func (s Scale) add(t, d Time) Time {
	if s == Integer {
		return min(t+d, s.Final()+1)
	}
	return floatTime(t.float() + d.float())
}

// between returns an interval that leads from t to the later time u, or by rounding just beyond.
func (s Scale) between(t, u Time) Time {
	d := u - t
	if s == Float {
		d = floatTime(u.float() - t.float())
	}
	if s.add(t, d) < u {
		d++
	}
	return min(d, s.Final())
}

func floatTime(x float64) Time { return Time(math.Float64bits(x)) }

func (t Time) float() float64 { return math.Float64frombits(uint64(t)) }
