package quantity

import (
	"fmt"
	"math"
	"math/big"
	"strings"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/sim"
)

// ParseDuration is sim.ParseDuration with messages for scenario files.
func ParseDuration(text string) (sim.Duration, *flaw.Flaw) {
	if LooksLikeDate(text) {
		return 0, flaw.New("dates are accepted for end and in columns that contain only dates; "+DateHelp,
			"%s is a date that cannot be read here", flaw.Quote(text))
	}
	text, f := PlainNumber(text)
	if f != nil {
		return 0, f
	}
	if d, ok, f := clockDuration(text); ok {
		return d, f
	}
	m := NewMeasure("s")
	number, name := CutNumber(text)
	name = strings.TrimSpace(name)
	_, dim, known := units.Read(name)
	// "m" is a minute in a duration and a metre elsewhere.
	isOther := known && dim != (units.Dim{S: 1}) && name != "m"
	switch {
	case number != "" && name == "":
		return 0, flaw.New(m.Expected(), "%s has no unit", flaw.Quote(text))
	case number != "" && isOther:
		return 0, flaw.New(m.Expected(), "%s is %s, not a duration", flaw.Quote(text), dim)
	case strings.HasPrefix(number, "-"):
		return 0, flaw.New("durations must be 0 or more", "%s is negative", flaw.Quote(text))
	}
	d, f := exactDuration(text, number, name)
	if f != nil {
		return 0, f
	}
	if d == 0 && strings.ContainsAny(text, "123456789") {
		return 0, flaw.New("use 0 or at least 1 ns",
			"%s is shorter than half a tick (1 ns)", flaw.Quote(text))
	}
	return d, nil
}

// exactDuration parses a number with a plus sign or exponent, followed by one unit. It passes any
// other text to sim.ParseDuration.
func exactDuration(text, number, name string) (sim.Duration, *flaw.Flaw) {
	one, err := sim.ParseDuration("1 " + name)
	if strings.ContainsAny(number, "+eE") && !strings.ContainsAny(name, "0123456789") && err == nil {
		value, f := exact(number)
		if f != nil {
			return 0, f
		}
		return roundTicks(value.Mul(value, new(big.Rat).SetInt64(int64(one))), text)
	}
	d, err := sim.ParseDuration(text)
	if err != nil {
		help := NewMeasure("s").Expected()
		if near := nearUnit(name, Duration); near != "" && near != name {
			help = fmt.Sprintf("did you mean %q? %s", near, help)
		}
		return 0, flaw.New(help, "%s", flaw.Shorten(err.Error()))
	}
	return d, nil
}

// parseDuration parses a duration and converts it to the unit m. A value with a unit is first
// rounded to ticks, like every other duration.
func (m Measure) parseDuration(text string, bare bool) (*big.Rat, *flaw.Flaw) {
	if number, rest := CutNumber(text); bare && number != "" && rest == "" {
		return exact(number)
	}
	d, f := ParseDuration(text)
	if f != nil {
		return nil, f
	}
	seconds := big.NewRat(int64(d), int64(sim.Second))
	return seconds.Quo(seconds, m.Ratio), nil
}

// Ticks converts x from the unit m, a unit of time. text is x as the user wrote it.
func (m Measure) Ticks(x *big.Rat, text string) (sim.Duration, *flaw.Flaw) {
	ticks := new(big.Rat).Mul(x, m.Ratio)
	return roundTicks(ticks.Mul(ticks, big.NewRat(int64(sim.Second), 1)), text)
}

// roundTicks rounds to the nearest tick, ties away from zero.
func roundTicks(r *big.Rat, text string) (sim.Duration, *flaw.Flaw) {
	if r.Sign() < 0 {
		return 0, flaw.New("durations must be 0 or more", "%s is negative", flaw.Quote(text))
	}
	n := new(big.Int).Mul(r.Num(), big.NewInt(2))
	n.Add(n, r.Denom()).Quo(n, new(big.Int).Mul(r.Denom(), big.NewInt(2)))
	if !n.IsInt64() || n.Int64() == math.MaxInt64 {
		return 0, flaw.New("", "%s is beyond the largest simulated time (292 years)",
			flaw.Quote(text))
	}
	return sim.Duration(n.Int64()), nil
}
