package quantity

import (
	"cmp"
	"fmt"
	"math"
	"math/big"
	"regexp"
	"strings"

	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/sim"
)

// This file parses notations other than a number with a unit: percentages, coordinates and clock
// times.

// PercentMode says what a percentage means.
type PercentMode uint8

const (
	NoPercent PercentMode = iota
	// AsFraction reads 50% as 0.5. So does PerhapsFraction, but with a warning.
	AsFraction
	PerhapsFraction
	// AsPercent reads 50% as 50.
	AsPercent
)

// The compass letters of the two axes of the earth.
const (
	NorthSouth = "NS"
	EastWest   = "EW"
)

// fromPercent converts a number that had a percent sign.
func (m Measure) fromPercent(x *big.Rat) *big.Rat {
	if m.Percent == AsPercent {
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
	// Groups: the hour, the minutes after a point, and the half of the day.
	hourPattern = regexp.MustCompile(`^(\d\d?)(?:\.(\d\d))?\p{Zs}*((?i:[ap]\.?m\.?))$`)
	// Groups: weeks, days, hours, minutes, seconds. Years and months have no fixed length.
	isoDurationPattern = regexp.MustCompile(strings.ReplaceAll(
		`^P(?:#W)?(?:#D)?(?:T(?:#H)?(?:#M)?(?:#S)?)?$`, "#", "("+decimalPattern+")"))
)

// decimal returns the value of a match of decimalPattern, and 0 for "".
func decimal(text string) *big.Rat {
	// The exponent rules out octal.
	x, _ := new(big.Rat).SetString(strings.Replace(text, ",", ".", 1) + "e0")
	if x == nil {
		return new(big.Rat)
	}
	return x
}

// sexagesimal adds up base-60 parts, such as degrees, minutes and seconds. The last part may be "".
func sexagesimal(text string, parts ...string) (*big.Rat, *flaw.Flaw) {
	sum, weight := new(big.Rat), big.NewRat(1, 1)
	for i, part := range parts {
		x := decimal(part)
		if i > 0 && (x.Cmp(big.NewRat(60, 1)) >= 0 || (part != "" && Digits(parts[i-1]) < len(parts[i-1]))) {
			return nil, flaw.New("minutes and seconds must be below 60, and only the last part may have decimals",
				"%s is malformed", flaw.Quote(text))
		}
		sum.Add(sum, x.Mul(x, weight))
		weight.Quo(weight, big.NewRat(60, 1))
	}
	return sum, nil
}

// parseCoordinate reads degrees with a compass letter, or with minutes and seconds. It returns
// nil, nil if text is neither.
func (m Measure) parseCoordinate(text string) (*big.Rat, *flaw.Flaw) {
	g := coordinatePattern.FindStringSubmatch(text)
	if g == nil || len(text) > MaxNumberText {
		return nil, nil
	}
	letter, sign := strings.ToUpper(g[1]+g[6]), g[2]
	switch {
	case letter == "" && (g[4] == "" || !strings.ContainsAny(text, "°º˚d:")):
		return nil, nil
	case m.Compass == "" && letter != g[1]+g[6]:
		return nil, nil // The angle may not be a coordinate, so a lower-case s may mean seconds.
	case len(letter) > 1 || (letter != "" && sign == "-"):
		return nil, flaw.New("keep one; south and west are negative", "%s specifies its direction twice", flaw.Quote(text))
	case m.Compass != "" && !strings.Contains(m.Compass, letter):
		return nil, flaw.New(fmt.Sprintf("expected %c or %c; are latitude and longitude swapped?", m.Compass[0], m.Compass[1]),
			"%s has the compass letter %s", flaw.Quote(text), letter)
	}
	degrees, f := sexagesimal(text, g[3], g[4], g[5])
	if f != nil {
		return nil, f
	}
	if sign == "-" || letter == "S" || letter == "W" {
		degrees.Neg(degrees)
	}
	return degrees.Quo(degrees, m.Ratio), nil
}

// withColon rewrites 6 AM and 6.30 pm as 6:00 AM and 6:30 pm. Other text is unchanged.
func withColon(text string) string {
	if !strings.ContainsAny(text, "apAP") {
		return text
	}
	if g := hourPattern.FindStringSubmatch(text); g != nil {
		return g[1] + ":" + cmp.Or(g[2], "00") + " " + g[3]
	}
	return text
}

// parseClock reads 1:30:00, 8:30 pm, "2 days 01:30:00" or PT1H30M as seconds. It reads 1:30 as
// hours and minutes, unless the unit min follows. It returns nil, nil for any other text.
func parseClock(text string) (*big.Rat, *flaw.Flaw) {
	text = withColon(text)
	if len(text) > MaxNumberText || !strings.ContainsAny(text, ":P") {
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
	suffix, unit := clockSuffix(g[5]), int64(3600)
	switch hour := decimal(g[2]).Num().Int64(); {
	case suffix == "min" && g[4] == "":
		unit = 60
	case suffix == "min", len(suffix) == 2 && (len(g[2]) > 2 || hour < 1 || hour > 12):
		return nil, flaw.New(`write units, as in "1h30m"`, "%s is not a clock time", flaw.Quote(text))
	case suffix == "am" && hour == 12:
		x.Sub(x, big.NewRat(12, 1))
	case suffix == "pm" && hour < 12:
		x.Add(x, big.NewRat(12, 1))
	}
	return x.Add(scaled(x, unit), scaled(decimal(g[1]), 86400)), nil
}

// clockSuffix normalizes what follows a clock time to h, min, am, pm or "".
func clockSuffix(text string) string { return strings.ReplaceAll(strings.ToLower(text), ".", "") }

// clockDuration is like parseClock, but returns ticks. ok is false if text is not a clock time.
func clockDuration(text string) (d sim.Duration, ok bool, _ *flaw.Flaw) {
	seconds, f := parseClock(text)
	if seconds != nil {
		d, f = Measure{Ratio: big.NewRat(1, 1)}.Ticks(seconds, text)
	}
	return d, seconds != nil || f != nil, f
}

// ReadClock returns the time since midnight of text such as 8:30 or 8:30 pm, and whether it has am
// or pm. It returns false for other text, including lengths such as 8:30 h and 30:00.
func ReadClock(text string) (d sim.Duration, half, ok bool) {
	text = withColon(text)
	if !strings.Contains(text, ":") {
		return 0, false, false
	}
	text, _ = PlainNumber(text)
	g := clockPattern.FindStringSubmatch(text)
	if g == nil {
		return 0, false, false
	}
	d, ok, f := clockDuration(text)
	half = len(clockSuffix(g[5])) == 2
	return d, half, ok && f == nil && (half || (g[1]+g[5] == "" && d <= sim.Day))
}

// IsShortClock reports whether text, like 1:30, could be hours and minutes or minutes and seconds.
func IsShortClock(text string) bool {
	if strings.Count(text, ":") != 1 {
		return false
	}
	g := clockPattern.FindStringSubmatch(text)
	return g != nil && g[1] == "" && g[5] == ""
}

// Assumption returns a warning if reading the valid value text required an assumption, or else nil.
func (m Measure) Assumption(text string) *flaw.Flaw {
	switch text = strings.TrimSpace(text); {
	case m.Dimension == Duration && IsShortClock(text) && strings.Trim(text, "0:") != "":
		return flaw.New(fmt.Sprintf("write %q or %q to specify which is meant", text+" h", text+" min"),
			"%s is read as hours and minutes, not as minutes and seconds", flaw.Quote(text))
	case m.Percent == PerhapsFraction && strings.HasSuffix(text, "%"):
		number := strings.TrimSpace(strings.TrimSuffix(text, "%"))
		x, _ := percentage(text)
		return flaw.New(fmt.Sprintf("write %.12g if you mean that, or %s if the model counts in percent", x/100, number),
			"%s is read as a fraction, so that 100%% is 1", flaw.Quote(text))
	}
	return m.LostPercentSign(text)
}

// percentage returns the number before the percent sign of a text such as 5%.
func percentage(text string) (float64, bool) {
	if !strings.HasSuffix(strings.TrimSpace(text), "%") {
		return 0, false
	}
	return Measure{Percent: AsPercent}.plain(text)
}

func (m Measure) plain(text string) (float64, bool) {
	exact, f := m.Parse(text, true)
	if f != nil {
		return 0, false
	}
	x, _ := exact.Float64()
	return x, true
}

// Resembling returns m for values that take the place of the one written as example, and reports
// whether that is a percentage. A plain number is then doubtful if it is above 1 while the example
// is not, or if it is many times the example.
func (m Measure) Resembling(example string) (Measure, bool) {
	const manyTimes = 20
	if m.Percent != AsFraction && m.Percent != PerhapsFraction {
		return m, false
	}
	percent, ok := percentage(example)
	if !ok {
		return m, false
	}
	percent = math.Abs(percent)
	m.Doubtful = percent * manyTimes / 100
	if percent <= 100 && (m.Doubtful > 1 || percent == 0) {
		m.Doubtful = math.Nextafter(1, 2)
	}
	return m, true
}

// LostPercentSign returns a warning if text is a plain number that is probably meant as a
// percentage, or else nil.
func (m Measure) LostPercentSign(text string) *flaw.Flaw {
	if m.Doubtful == 0 {
		return nil
	}
	x, ok := Measure{}.plain(text)
	if !ok || math.Abs(x) < m.Doubtful {
		return nil
	}
	return flaw.New(fmt.Sprintf("write %.12g%% or %.12g%%", x, x*100),
		"%s has no percent sign, and is read as %.12g%%", flaw.Quote(text), x*100)
}

// Infinity returns the value of inf or -inf, also as R and YAML write them, if m is Unbounded.
func (m Measure) Infinity(text string) (x float64, ok bool) {
	if !m.Unbounded {
		return 0, false
	}
	switch strings.ToLower(strings.Map(plainSign, text)) {
	case "inf", "+inf", ".inf", "+.inf":
		return math.Inf(1), true
	case "-inf", "-.inf":
		return math.Inf(-1), true
	}
	return 0, false
}
