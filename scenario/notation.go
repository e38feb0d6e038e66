package scenario

import (
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/sim"
)

// This file parses notations other than a number with a unit: percentages, coordinates and clock
// times.

// percentMode says what a percentage means to a field.
type percentMode uint8

const (
	noPercent percentMode = iota
	// asFraction reads 50% as 0.5. So does perhapsFraction, but with a warning.
	asFraction
	perhapsFraction
	// asPercent reads 50% as 50.
	asPercent
)

// The compass letters of the two axes of the earth.
const (
	northSouth = "NS"
	eastWest   = "EW"
)

func hasWord(text string, wanted ...string) bool {
	return slices.ContainsFunc(words(text), func(w string) bool { return slices.Contains(wanted, w) })
}

// setNotation infers from a field's declaration how its percentages and coordinates are read.
func (f *field) setNotation() {
	m := &f.measure
	switch {
	case m.dimension == angle && hasWord(f.name, "lat", "latitude"):
		m.compass = northSouth
	case m.dimension == angle && hasWord(f.name, "lon", "long", "lng", "longitude"):
		m.compass = eastWest
	case m.dimension == plain && hasWord(f.name+" "+m.name, "percent", "percentage", "pct"):
		m.percent = asPercent
	case m.name != "" || f.kind != floatField:
	case f.max != nil && f.max.value <= 1,
		hasWord(f.name+" "+f.doc, "fraction", "factor", "probability", "share", "ratio", "confidence") &&
			!hasWord(f.doc, "percent", "percentage") && !strings.Contains(f.doc, "%"):
		m.percent = asFraction
	default:
		m.percent = perhapsFraction
	}
}

// fromPercent converts a number that had a percent sign.
func (m measure) fromPercent(x *big.Rat) *big.Rat {
	if m.percent == asPercent {
		return x
	}
	return x.Quo(x, big.NewRat(100, 1))
}

const decimalPattern = `\d+(?:[.,]\d+)?`

var (
	// Groups: letter, sign, degrees, minutes, seconds, letter.
	coordinatePattern = regexp.MustCompile(`^([NSEWnsew]?) *([-+]?)(\d{1,3}(?:[.,]\d+)?)` +
		`(?:(?: *(?:deg|[°º˚d:]) *|[ -]+)(` + decimalPattern + `)` +
		`(?:(?: *['′:] *|[ -]+)(` + decimalPattern + `) *(?:["″”]|''|′′)?| *['′])?| *(?:deg|[°º˚]))? *([NSEWnsew]?)$`)
	// Groups: days, the three parts of the time, and a unit or half of the day.
	clockPattern = regexp.MustCompile(`^(?:(\d+) ?(?:d|days?),? )?(\d+):(\d\d(?:[.,]\d+)?)` +
		`(?::(\d\d(?:[.,]\d+)?))? ?(h|min|(?i:[ap]\.?m\.?))?$`)
	// Groups: weeks, days, hours, minutes, seconds. Years and months have no fixed length.
	isoDurationPattern = regexp.MustCompile(strings.ReplaceAll(
		`^P(?:#W)?(?:#D)?(?:T(?:#H)?(?:#M)?(?:#S)?)?$`, "#", "("+decimalPattern+")"))
)

// decimal returns the value of a match of decimalPattern; that of "" is 0.
func decimal(text string) *big.Rat {
	// The exponent rules out octal.
	x, _ := new(big.Rat).SetString(strings.Replace(text, ",", ".", 1) + "e0")
	if x == nil {
		return new(big.Rat)
	}
	return x
}

// sexagesimal adds up base-60 parts, such as degrees, minutes and seconds. The last part may be "".
func sexagesimal(text string, parts ...string) (*big.Rat, *fault) {
	sum, weight := new(big.Rat), big.NewRat(1, 1)
	for i, part := range parts {
		x := decimal(part)
		if i > 0 && (x.Cmp(big.NewRat(60, 1)) >= 0 || part != "" && digits(parts[i-1]) < len(parts[i-1])) {
			return nil, faultf("minutes and seconds must be below 60, and only the last part may have decimals",
				"%s is malformed", quote(text))
		}
		sum.Add(sum, x.Mul(x, weight))
		weight.Quo(weight, big.NewRat(60, 1))
	}
	return sum, nil
}

// parseCoordinate reads degrees with a compass letter, or with minutes and seconds. It returns
// nil, nil if text is neither.
func (m measure) parseCoordinate(text string) (*big.Rat, *fault) {
	g := coordinatePattern.FindStringSubmatch(text)
	if g == nil || len(text) > maxNumberText {
		return nil, nil
	}
	letter, sign := strings.ToUpper(g[1]+g[6]), g[2]
	switch {
	case letter == "" && (g[4] == "" || !strings.ContainsAny(text, "°º˚d:")):
		return nil, nil
	case m.compass == "" && letter != g[1]+g[6]:
		return nil, nil // The angle may not be a coordinate, so a lower-case s may mean seconds.
	case len(letter) > 1 || letter != "" && sign == "-":
		return nil, faultf("keep one; south and west are negative", "%s gives its direction twice", quote(text))
	case m.compass != "" && !strings.Contains(m.compass, letter):
		return nil, faultf(fmt.Sprintf("expected %c or %c; are latitude and longitude swapped?", m.compass[0], m.compass[1]),
			"%s has the compass letter %s", quote(text), letter)
	}
	degrees, f := sexagesimal(text, g[3], g[4], g[5])
	if f != nil {
		return nil, f
	}
	if sign == "-" || letter == "S" || letter == "W" {
		degrees.Neg(degrees)
	}
	return degrees.Quo(degrees, m.ratio), nil
}

// parseClock reads 1:30:00, 8:30 pm, "2 days 01:30:00" or PT1H30M as seconds. It reads 1:30 as
// hours and minutes, unless the unit min follows. It returns nil, nil for any other text.
func parseClock(text string) (*big.Rat, *fault) {
	if len(text) > maxNumberText || !strings.ContainsAny(text, ":P") {
		return nil, nil
	}
	scaled := func(x *big.Rat, factor int64) *big.Rat { return x.Mul(x, big.NewRat(factor, 1)) }
	if g := isoDurationPattern.FindStringSubmatch(text); g != nil && strings.Join(g[1:], "") != "" {
		sum := new(big.Rat)
		for i, seconds := range []int64{7 * 86400, 86400, 3600, 60, 1} {
			sum.Add(sum, scaled(decimal(g[i+1]), seconds))
		}
		return sum, nil
	}
	g := clockPattern.FindStringSubmatch(text)
	if g == nil {
		return nil, nil
	}
	x, f := sexagesimal(text, g[2], g[3], g[4])
	if f != nil {
		return nil, f
	}
	suffix, unit := fold(g[5]), int64(3600)
	switch hour := decimal(g[2]).Num().Int64(); {
	case suffix == "min" && g[4] == "":
		unit = 60
	case suffix == "min", len(suffix) == 2 && (len(g[2]) > 2 || hour < 1 || hour > 12):
		return nil, faultf(`write units, as in "1h30m"`, "%s is not a clock time", quote(text))
	case suffix == "am" && hour == 12:
		x.Sub(x, big.NewRat(12, 1))
	case suffix == "pm" && hour < 12:
		x.Add(x, big.NewRat(12, 1))
	}
	return x.Add(scaled(x, unit), scaled(decimal(g[1]), 86400)), nil
}

// clockDuration is like parseClock, but returns ticks. ok is false if text is not a clock time.
func clockDuration(text string) (d sim.Duration, ok bool, _ *fault) {
	seconds, f := parseClock(text)
	if seconds != nil {
		d, f = roundTicks(seconds.Mul(seconds, big.NewRat(int64(sim.Second), 1)), text)
	}
	return d, seconds != nil || f != nil, f
}

// isShortClock reports whether text, like 1:30, could be hours and minutes or minutes and seconds.
func isShortClock(text string) bool {
	if strings.Count(text, ":") != 1 {
		return false
	}
	g := clockPattern.FindStringSubmatch(text)
	return g != nil && g[1] == "" && g[5] == ""
}

// assumption returns a warning if reading the valid value text required an assumption, or else nil.
func (m measure) assumption(text string) *fault {
	switch text = strings.TrimSpace(text); {
	case m.dimension == duration && isShortClock(text) && strings.Trim(text, "0:") != "":
		return faultf(fmt.Sprintf("write %q or %q to say which is meant", text+" h", text+" min"),
			"%s is read as hours and minutes, not as minutes and seconds", quote(text))
	case m.percent == perhapsFraction && strings.HasSuffix(text, "%"):
		return faultf("write the number that is meant without a percent sign",
			"%s is read as a fraction, so that 100%% is 1", quote(text))
	}
	return nil
}
