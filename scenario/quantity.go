package scenario

import (
	"fmt"
	"math"
	"math/big"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/sim"
)

// dimension is what a unit measures. The zero value is a plain number.
type dimension string

const (
	plain     dimension = ""
	length    dimension = "length"
	speed     dimension = "speed"
	duration  dimension = "duration"
	angle     dimension = "angle"
	mass      dimension = "mass"
	power     dimension = "power"
	frequency dimension = "frequency"
)

// quantity returns the entry of package units for a dimension.
func (d dimension) quantity() units.Quantity {
	for _, q := range units.Quantities() {
		if q.Name == string(d) {
			return q
		}
	}
	return units.Quantity{Example: "5"}
}

// article prints the dimension with its article.
func (d dimension) article() string { return d.quantity().Dim.String() }

// example returns a sample value for messages.
func (d dimension) example() string { return d.quantity().Example }

// unit is a unit of measure; factor, an exact fraction, converts to the base unit of the dimension.
type unit struct {
	name      string
	dimension dimension
	factor    string
}

// allUnits yields every unit, within each dimension in the order in which messages name them.
func allUnits(yield func(unit) bool) {
	for _, q := range units.Quantities() {
		for _, u := range q.Units {
			if !yield(unit{u.Name, dimension(q.Name), u.Factor}) {
				return
			}
		}
	}
}

func findUnit(name string) (unit, bool) {
	for u := range allUnits {
		if u.name == name {
			return u, true
		}
	}
	return unit{}, false
}

// unitNames lists the units of a dimension.
func unitNames(d dimension) (names []string) {
	for _, u := range d.quantity().Units {
		names = append(names, u.Name)
	}
	return names
}

// ratio returns the factor as a fraction.
func (u unit) ratio() *big.Rat {
	r, ok := new(big.Rat).SetString(u.factor)
	if !ok {
		return big.NewRat(1, 1)
	}
	return r
}

// measure is the unit that a parameter or column holds.
type measure struct {
	// name is the unit as the model tagged it; empty for plain numbers.
	name string
	// dimension is plain for plain numbers and for units that only the model knows.
	dimension dimension
	// ratio converts the unit to the base unit of its dimension.
	ratio *big.Rat
	// compass holds the letters that a coordinate may have, if its axis is known.
	compass string
	percent percentMode
}

func newMeasure(name string) measure {
	u, ok := findUnit(name)
	if !ok {
		return measure{name: name, ratio: big.NewRat(1, 1)}
	}
	return measure{name: name, dimension: u.dimension, ratio: u.ratio()}
}

// ticks returns the length of a unit of time.
func (m measure) ticks() sim.Duration {
	d, _ := roundTicks(new(big.Rat).Mul(m.ratio, big.NewRat(int64(sim.Second), 1)), "")
	return d
}

// own reports whether the unit is one that only the model knows.
func (m measure) own() bool { return m.name != "" && m.dimension == plain }

// expected says what a value must look like.
func (m measure) expected() string {
	switch {
	case m.name == "":
		return "expected a plain number"
	case m.own():
		return fmt.Sprintf("expected a number of %s, such as \"5 %s\"", m.name, m.name)
	}
	return fmt.Sprintf("expected %s such as %q; units: %s", m.dimension.article(), m.dimension.example(),
		strings.Join(unitNames(m.dimension), ", "))
}

// Limits on the length and exponent of a number, which keep exact arithmetic fast.
const (
	maxNumberText = 64
	maxExponent   = 400
)

// cutNumber splits a leading decimal number from text; number is empty if there is none.
func cutNumber(text string) (number, rest string) {
	i := 0
	if i < len(text) && (text[i] == '+' || text[i] == '-') {
		i++
	}
	whole := i
	i += digits(text[i:])
	n := i - whole
	if i < len(text) && text[i] == '.' {
		fraction := digits(text[i+1:])
		n += fraction
		i += 1 + fraction
	}
	if n == 0 {
		return "", text
	}
	if i < len(text) && (text[i] == 'e' || text[i] == 'E') {
		j := i + 1
		if j < len(text) && (text[j] == '+' || text[j] == '-') {
			j++
		}
		if d := digits(text[j:]); d > 0 {
			i = j + d
		}
	}
	return text[:i], text[i:]
}

func digits(s string) int {
	n := 0
	for n < len(s) && s[n] >= '0' && s[n] <= '9' {
		n++
	}
	return n
}

// exact returns the value of a number that cutNumber found.
func exact(number string) (*big.Rat, *fault) {
	if len(number) > maxNumberText {
		return nil, faultf(fmt.Sprintf("use at most %d digits", maxNumberText), "the number %s is too long", quote(number))
	}
	if i := strings.IndexAny(number, "eE"); i >= 0 {
		e, err := strconv.Atoi(number[i+1:])
		if err != nil || e > maxExponent || e < -maxExponent {
			return nil, faultf("", "the number %s is too large or too small", quote(number))
		}
	}
	r, ok := new(big.Rat).SetString(number)
	if !ok {
		return nil, faultf("", "%s is not a number", quote(number))
	}
	return r, nil
}

// parse converts text to an exact value in the unit m. If bare is set, a number without a unit is
// taken to be in m. Otherwise such a number is a fault, unless m has no unit.
func (m measure) parse(text string, bare bool) (*big.Rat, *fault) {
	text, f := plainNumber(text)
	if f != nil {
		return nil, f
	}
	if m.dimension == duration {
		return m.parseDuration(text, bare)
	}
	if m.dimension == angle {
		if x, f := m.parseCoordinate(text); x != nil || f != nil {
			return x, f
		}
	}
	number, name := cutNumber(text)
	if number == "" {
		return nil, faultf(m.expected(), "%s is not a number", quote(text))
	}
	value, f := exact(number)
	if f != nil {
		return nil, f
	}
	name = strings.TrimSpace(name)
	switch {
	case name == "" && (bare || m.name == ""), m.own() && name == m.name:
		return value, nil
	case name == "%" && m.percent != noPercent:
		return m.fromPercent(value), nil
	case name == "":
		return nil, faultf(m.expected(), "%s has no unit", quote(text))
	}
	u, f := m.unit(text, name)
	if f != nil {
		return nil, f
	}
	return value.Mul(value, u.ratio()).Quo(value, m.ratio), nil
}

// unit finds the unit called name, which must be of the dimension of m.
func (m measure) unit(text, name string) (unit, *fault) {
	u, known := findUnit(name)
	switch {
	case known && m.name == "":
		return u, faultf("expected a plain number; write it without a unit", "%s is %s", quote(text), u.dimension.article())
	case m.name == "":
		return u, faultf("expected a plain number", "%s is not a number", quote(text))
	case known && m.own():
		return u, faultf(m.expected(), "%s is %s", quote(text), u.dimension.article())
	case known && u.dimension != m.dimension:
		return u, faultf(m.expected(), "%s is %s, not %s", quote(text), u.dimension.article(), m.dimension.article())
	case known:
		return u, nil
	case m.own():
		return u, faultf(m.expected(), "unknown unit %s", quote(name))
	}
	help := m.expected()
	if near := nearUnit(name, m.dimension); near != "" {
		help = fmt.Sprintf("did you mean %q? %s", near, help)
	}
	return u, faultf(help, "unknown unit %s in %s", quote(name), quote(text))
}

// nearUnit returns the unit of a dimension that name may stand for, or "".
func nearUnit(name string, d dimension) string {
	if u, ok := spelledUnit(name); ok && u.dimension == d {
		return u.name
	}
	return nearest(name, unitNames(d))
}

// parseDuration parses a duration and converts it to the unit m. A value with a unit is first
// rounded to ticks, like every other duration.
func (m measure) parseDuration(text string, bare bool) (*big.Rat, *fault) {
	if number, rest := cutNumber(text); bare && number != "" && rest == "" {
		return exact(number)
	}
	d, f := parseDuration(text)
	if f != nil {
		return nil, f
	}
	seconds := big.NewRat(int64(d), int64(sim.Second))
	return seconds.Quo(seconds, m.ratio), nil
}

// parseDuration is sim.ParseDuration with messages for scenario files.
func parseDuration(text string) (sim.Duration, *fault) {
	if datePrefix.MatchString(text) {
		return 0, faultf("dates are accepted for end and in columns of only dates; "+dateHelp,
			"%s is a date that cannot be read here", quote(text))
	}
	text, f := plainNumber(text)
	if f != nil {
		return 0, f
	}
	if d, ok, f := clockDuration(text); ok {
		return d, f
	}
	m := newMeasure("s")
	number, name := cutNumber(text)
	name = strings.TrimSpace(name)
	u, known := findUnit(name)
	// "m" is a minute in a duration and a metre elsewhere.
	isOther := known && u.dimension != duration && name != "m"
	switch {
	case number != "" && name == "":
		return 0, faultf(m.expected(), "%s has no unit", quote(text))
	case number != "" && isOther:
		return 0, faultf(m.expected(), "%s is %s, not a duration", quote(text), u.dimension.article())
	case strings.HasPrefix(number, "-"):
		return 0, faultf("durations must be 0 or more", "%s is negative", quote(text))
	}
	d, f := exactDuration(text, number, name)
	if f != nil {
		return 0, f
	}
	if d == 0 && strings.ContainsAny(text, "123456789") {
		return 0, faultf("use 0 or at least 1 ns", "%s is shorter than half a tick (1 ns)", quote(text))
	}
	return d, nil
}

// exactDuration parses a number with a plus sign or exponent, followed by one unit. It passes any
// other text to sim.ParseDuration.
func exactDuration(text, number, name string) (sim.Duration, *fault) {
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
		help := newMeasure("s").expected()
		if near := nearUnit(name, duration); near != "" && near != name {
			help = fmt.Sprintf("did you mean %q? %s", near, help)
		}
		return 0, faultf(help, "%s", shorten(err.Error()))
	}
	return d, nil
}

// shorten truncates a long message from another package.
func shorten(s string) string {
	const most = 300
	if len(s) <= most {
		return s
	}
	return strings.ToValidUTF8(s[:most], "") + "..."
}

// toFloat rounds r once, to the nearest float64. Overflow is a fault.
func toFloat(r *big.Rat, text string) (float64, *fault) {
	f, _ := r.Float64()
	if math.IsInf(f, 0) {
		return 0, faultf("", "%s is too large", quote(text))
	}
	return f, nil
}
