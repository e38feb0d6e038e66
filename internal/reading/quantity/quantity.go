// Package quantity reads numbers as people write them: with units, thousands separators or decimal
// commas, and as percentages, coordinates or clock times. A value is converted exactly, so equal
// values in different units are equal.
//
//	metres, problem := quantity.NewMeasure("m").Parse("2,5 km", false)
package quantity

import (
	"cmp"
	"fmt"
	"math/big"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/formats/flaw"
)

// Dimension is what a unit measures. The zero value is a plain number.
type Dimension string

// The dimensions that have notations of their own. Package units names the others.
const (
	Plain    Dimension = ""
	Duration Dimension = "duration"
	Angle    Dimension = "angle"
)

// quantity returns the entry of package units for a dimension.
func (d Dimension) quantity() units.Quantity {
	for _, q := range units.Quantities() {
		if q.Name == string(d) {
			return q
		}
	}
	return units.Quantity{Example: "5"}
}

// article prints the dimension with its article.
func (d Dimension) article() string { return d.quantity().Dim.String() }

// Unit is a unit of measure; Factor, an exact fraction, converts to the base unit of the dimension.
type Unit struct {
	Name      string
	Dimension Dimension
	Factor    string
}

// AllUnits yields every unit, within each dimension in the order in which messages name them.
func AllUnits(yield func(Unit) bool) {
	for _, q := range units.Quantities() {
		for _, u := range q.Units {
			if !yield(Unit{u.Name, Dimension(q.Name), u.Factor}) {
				return
			}
		}
	}
}

// FindUnit finds a unit by its symbol.
func FindUnit(name string) (Unit, bool) {
	for u := range AllUnits {
		if u.Name == name {
			return u, true
		}
	}
	return Unit{}, false
}

// UnitNames lists the units of a dimension.
func UnitNames(d Dimension) (names []string) {
	for _, u := range d.quantity().Units {
		names = append(names, u.Name)
	}
	return names
}

// Ratio returns the factor as a fraction.
func (u Unit) Ratio() *big.Rat {
	r, ok := new(big.Rat).SetString(u.Factor)
	if !ok {
		return big.NewRat(1, 1)
	}
	return r
}

// Measure is the unit that a parameter or column holds.
type Measure struct {
	// Name is the symbol that the model gives; it is empty for plain numbers.
	Name string
	// Dimension is Plain for plain numbers and for units that only the model knows.
	Dimension Dimension
	// Ratio converts the unit to the base unit of its dimension.
	Ratio *big.Rat
	// Compass holds the letters that a coordinate may have, if its axis is known.
	Compass string
	Percent PercentMode
	// Doubtful, unless 0, is the size from which a plain number may have lost its percent sign.
	Doubtful float64
	// Implied is the unit that the name of a plain number states, as faults_per_year does.
	Implied string
	// Unbounded is set if inf is a value.
	Unbounded bool
}

// NewMeasure returns the Measure of a unit, known or not.
func NewMeasure(name string) Measure {
	u, ok := FindUnit(name)
	if !ok {
		return Measure{Name: name, Ratio: big.NewRat(1, 1)}
	}
	return Measure{Name: name, Dimension: u.Dimension, Ratio: u.Ratio()}
}

// AsDuration returns the Measure of a duration that is declared in m, which may be in years.
func (m Measure) AsDuration() Measure {
	if u, ok := NewMeasure("s").Unit(m.Name); ok && m.Own() {
		m.Dimension, m.Ratio = Duration, u.Ratio()
	}
	return m
}

// Unit returns the unit called name, in any spelling, if it can be converted to m. Its Name is a
// symbol, and its Dimension and Factor correspond to those of m.
func (m Measure) Unit(name string) (Unit, bool) {
	if u, known := FindUnit(name); known && m.Dimension != Plain {
		return u, u.Dimension == m.Dimension
	}
	if m.Name == "" && m.Implied == "" {
		return Unit{}, false
	}
	symbol := units.Symbol(name)
	from, dim, known := units.Parse(symbol)
	isValue := strings.HasPrefix(symbol, "1 ") // Parse takes "1 km" for a product.
	if !known || isValue || dim == (units.Dim{}) || dim.InDecibels() {
		return Unit{}, false
	}
	to, wanted, known := units.Read(cmp.Or(m.Name, m.Implied))
	if !known || dim != wanted {
		return Unit{}, false
	}
	return Unit{symbol, m.Dimension, from.Quo(from, to).Mul(from, m.Ratio).RatString()}, true
}

// Own reports whether the unit is none of AllUnits. If only the model knows it, nothing is
// converted to it.
func (m Measure) Own() bool { return m.Name != "" && m.Dimension == Plain }

// Example shows a value in the unit.
func (m Measure) Example() string {
	if m.Own() {
		return "5 " + m.Name
	}
	return m.Dimension.quantity().Example
}

// Expected says what a value must look like.
func (m Measure) Expected() string {
	switch {
	case m.Implied != "":
		return "expected a plain number, or one in " + m.Implied
	case m.Name == "":
		return "expected a plain number"
	case m.Own():
		return fmt.Sprintf("expected a number of %s, such as \"5 %s\"", m.Name, m.Name)
	}
	return fmt.Sprintf("expected %s such as %q; units: %s", m.Dimension.article(), m.Example(),
		strings.Join(UnitNames(m.Dimension), ", "))
}

// BlankHelp says what may take the place of units.Blank.
func (m Measure) BlankHelp() string {
	const help = "replace " + units.Blank + " by the unit that the numbers are in"
	if names := UnitNames(m.Dimension); names != nil {
		return help + ": " + strings.Join(names, ", ")
	}
	if m.Name == "" {
		return help + ", which is 1 for plain numbers"
	}
	return help + ", which must convert to " + m.Name
}

// HeadingHelp says how the heading of a column gets the unit that the user chooses.
func (m Measure) HeadingHelp(column string) string {
	return `write the heading "` + column + " (" + units.Blank + `)", and ` + m.BlankHelp()
}

// BlankFlaw refuses a text in which units.Blank has not been filled in.
func (m Measure) BlankFlaw(text string) *flaw.Flaw {
	return flaw.New(m.BlankHelp(), "%s still has a blank for the unit", flaw.Quote(text))
}

// Limits on the length and exponent of a number, which keep exact arithmetic fast.
const (
	MaxNumberText = 64
	maxExponent   = 400
)

// CutNumber splits a leading decimal number from text; number is empty if there is none.
func CutNumber(text string) (number, rest string) {
	i := 0
	if i < len(text) && (text[i] == '+' || text[i] == '-') {
		i++
	}
	whole := i
	i += Digits(text[i:])
	n := i - whole
	if i < len(text) && text[i] == '.' {
		fraction := Digits(text[i+1:])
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
		if d := Digits(text[j:]); d > 0 {
			i = j + d
		}
	}
	return text[:i], text[i:]
}

// Digits counts the digits at the start of s.
func Digits(s string) int {
	n := 0
	for n < len(s) && s[n] >= '0' && s[n] <= '9' {
		n++
	}
	return n
}

// exact returns the value of a number that CutNumber found.
func exact(number string) (*big.Rat, *flaw.Flaw) {
	if len(number) > MaxNumberText {
		return nil, flaw.New(fmt.Sprintf("use at most %d digits", MaxNumberText),
			"the number %s is too long", flaw.Quote(number))
	}
	if i := strings.IndexAny(number, "eE"); i >= 0 {
		e, err := strconv.Atoi(number[i+1:])
		if err != nil || e > maxExponent || e < -maxExponent {
			return nil, flaw.New("", "the number %s is too large or too small", flaw.Quote(number))
		}
	}
	r, ok := new(big.Rat).SetString(number)
	if !ok {
		return nil, flaw.New("", "%s is not a number", flaw.Quote(number))
	}
	return r, nil
}

// Parse converts text to an exact value in the unit m. If bare is set, a number without a unit is
// taken to be in m. Otherwise such a number is a flaw, unless m has no unit.
func (m Measure) Parse(text string, bare bool) (*big.Rat, *flaw.Flaw) {
	text, f := PlainNumber(text)
	if f != nil {
		return nil, f
	}
	if m.Dimension == Duration {
		return m.parseDuration(text, bare)
	}
	if m.Dimension == Angle {
		if x, f := m.parseCoordinate(text); x != nil || f != nil {
			return x, f
		}
	}
	number, name := CutNumber(text)
	if number == "" {
		return nil, flaw.New(m.Expected(), "%s is not a number", flaw.Quote(text))
	}
	value, f := exact(number)
	if f != nil {
		return nil, f
	}
	name = strings.TrimSpace(name)
	switch {
	case name == "" && (bare || m.Name == ""), m.Own() && name == m.Name:
		return value, nil
	case name == "%" && m.Percent != NoPercent:
		return m.fromPercent(value), nil
	case name == "":
		return nil, flaw.New(m.Expected(), "%s has no unit", flaw.Quote(text))
	}
	u, ok := m.Unit(name)
	if !ok {
		return nil, m.unitFlaw(text, name)
	}
	return value.Mul(value, u.Ratio()).Quo(value, m.Ratio), nil
}

// unitFlaw says why the unit called name cannot be converted to m.
func (m Measure) unitFlaw(text, name string) *flaw.Flaw {
	_, dim, known := units.Read(name)
	known = known && dim != (units.Dim{})
	switch {
	case name == units.Blank:
		return m.BlankFlaw(text)
	case known && dim.InDecibels() && m.Name != "":
		return flaw.New(m.Expected(), "%s is not converted to %s here", flaw.Quote(text), m.Name)
	case known && (m.Own() || m.Implied != ""):
		return flaw.New(m.Expected(), "%s is %s", flaw.Quote(text), dim)
	case known && m.Name == "":
		return flaw.New("expected a plain number; write it without a unit",
			"%s is %s", flaw.Quote(text), dim)
	case m.Name == "":
		return flaw.New(m.Expected(), "%s is not a number", flaw.Quote(text))
	case known:
		return flaw.New(m.Expected(), "%s is %s, not %s", flaw.Quote(text), dim, m.Dimension.article())
	case m.Own():
		return flaw.New(m.Expected(), "unknown unit %s", flaw.Quote(name))
	}
	help := m.Expected()
	if near := nearUnit(name, m.Dimension); near != "" {
		help = fmt.Sprintf("did you mean %q? %s", near, help)
	}
	return flaw.New(help, "unknown unit %s in %s", flaw.Quote(name), flaw.Quote(text))
}

// SpelledUnit finds a unit by its symbol or by the way that headings spell it.
func SpelledUnit(s string) (Unit, bool) {
	if u, ok := FindUnit(s); ok || s == "" {
		return u, ok
	}
	return FindUnit(units.Spelled(s))
}

// nearUnit returns the unit of a dimension that name may stand for, or "".
func nearUnit(name string, d Dimension) string {
	if u, ok := SpelledUnit(name); ok && u.Dimension == d {
		return u.Name
	}
	names := UnitNames(d)
	if near := spelling.Nearest(name, names); near != "" {
		return near
	}
	var words []string
	for _, symbol := range names {
		words = append(words, units.Spellings()[symbol]...)
	}
	return spelling.Nearest(name, words)
}
