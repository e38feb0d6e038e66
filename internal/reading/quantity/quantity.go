// Package quantity reads numbers as people write them: with units, thousands separators or decimal
// commas, and as percentages, coordinates or clock times. A value is converted exactly, so equal
// values in different units are equal.
//
//	metres, problem := quantity.NewMeasure("m").Parse("2,5 km", false)
package quantity

import (
	"fmt"
	"math/big"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/reading/flaw"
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
}

// NewMeasure returns the Measure of a unit, known or not.
func NewMeasure(name string) Measure {
	u, ok := FindUnit(name)
	if !ok {
		return Measure{Name: name, Ratio: big.NewRat(1, 1)}
	}
	return Measure{Name: name, Dimension: u.Dimension, Ratio: u.Ratio()}
}

// Own reports whether the unit is one that only the model knows.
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
	case m.Name == "":
		return "expected a plain number"
	case m.Own():
		return fmt.Sprintf("expected a number of %s, such as \"5 %s\"", m.Name, m.Name)
	}
	return fmt.Sprintf("expected %s such as %q; units: %s", m.Dimension.article(), m.Example(),
		strings.Join(UnitNames(m.Dimension), ", "))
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
	u, f := m.unit(text, name)
	if f != nil {
		return nil, f
	}
	return value.Mul(value, u.Ratio()).Quo(value, m.Ratio), nil
}

// unit finds the unit called name, which must be of the dimension of m.
func (m Measure) unit(text, name string) (Unit, *flaw.Flaw) {
	u, known := FindUnit(name)
	switch {
	case known && m.Name == "":
		return u, flaw.New("expected a plain number; write it without a unit",
			"%s is %s", flaw.Quote(text), u.Dimension.article())
	case m.Name == "":
		return u, flaw.New("expected a plain number", "%s is not a number", flaw.Quote(text))
	case known && m.Own():
		return u, flaw.New(m.Expected(), "%s is %s", flaw.Quote(text), u.Dimension.article())
	case known && u.Dimension != m.Dimension:
		return u, flaw.New(m.Expected(), "%s is %s, not %s",
			flaw.Quote(text), u.Dimension.article(), m.Dimension.article())
	case known:
		return u, nil
	}
	help := m.Expected()
	if _, dim, ok := units.Parse(name); ok && (dim.InDecibels() || name == "mW") {
		return u, flaw.New(help, "%s is not converted to %s here", flaw.Quote(text), m.Name)
	}
	if m.Own() {
		return u, flaw.New(help, "unknown unit %s", flaw.Quote(name))
	}
	if near := nearUnit(name, m.Dimension); near != "" {
		help = fmt.Sprintf("did you mean %q? %s", near, help)
	}
	return u, flaw.New(help, "unknown unit %s in %s", flaw.Quote(name), flaw.Quote(text))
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
	return spelling.Nearest(name, UnitNames(d))
}
