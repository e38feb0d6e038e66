package scenario

import (
	"regexp"
	"strings"

	"github.com/simnode/simnode/internal/reading/quantity"
)

// This file holds what a field adds to package quantity: the notations implied by the field's name
// and documentation, and hints for text that is not a number.

// numeric reports whether the field holds a number.
func (f *field) numeric() bool { return f.kind >= intField && f.kind <= durationField }

func (f *field) whole() bool { return f.kind == intField || f.kind == uintField }

// mustBeWhole reports whether n must be a whole number as written: the field is an integer, and n
// has no unit that would scale it.
func (f *field) mustBeWhole(n quantity.Numeral) bool {
	unit := strings.TrimSpace(n.Rest)
	return f.whole() && (unit == "" || unit == f.measure.Name)
}

// setNotation infers from a field's declaration how its percentages and coordinates are read.
func (f *field) setNotation() {
	m := &f.measure
	switch {
	case m.Dimension == quantity.Angle && hasWord(f.name, "lat", "latitude"):
		m.Compass = quantity.NorthSouth
	case m.Dimension == quantity.Angle && hasWord(f.name, "lon", "long", "lng", "longitude"):
		m.Compass = quantity.EastWest
	case m.Dimension == quantity.Plain && hasWord(f.name+" "+m.Name, "percent", "percentage", "pct"):
		m.Percent = quantity.AsPercent
	case m.Name != "" || f.kind != floatField:
	case f.max != nil && f.max.value <= 1,
		hasWord(f.name+" "+f.doc, "fraction", "factor", "probability", "share", "ratio", "confidence") &&
			!hasWord(f.doc, "percent", "percentage") && !strings.Contains(f.doc, "%"):
		m.Percent = quantity.AsFraction
	default:
		m.Percent = quantity.PerhapsFraction
	}
}

// numberHelp returns a hint for text that a user may have meant as a number, or "".
func numberHelp(text string) string {
	for _, h := range []struct{ pattern, help string }{
		{`^(#[A-Z#]|Err:)`, "this is a spreadsheet's error value: correct the cell and export it again"},
		{`^=`, "formulas are not calculated: export their values"},
		{`%$`, "a percentage is read as a fraction, and only where there is no unit"},
		{`\p{Sc}`, "write the number without the currency sign"},
		{`^\d+:\d\d`, `a clock time is a duration, written as in "1:30:00"`},
		{`^\d{4}[-/]\d\d[-/]\d\d`, "dates are read only as times, in a column that contains nothing else"},
		{`^\d+[/.]\d+[/.]\d+ \d+:\d\d|^\d\d? \pL{3,} \d{4}`, "write a date as 2024-01-31 06:00"},
		{`^\d+[-/]\d+[-/]\d+|^\d\d?\.\d\d?\.\d+$|^\d\d?(-|\. )[A-Z]\pL\pL$`,
			"this looks like a date: write it as 2024-01-31, unless a spreadsheet converted a number to a date"},
		{`°\s*(\d|\p{Lu}$)`, `write a coordinate as -34.6, 34.6 S or 34°36'12"S`},
		{`\d\S*( \pL+)?[ ;]+[-+.]?[\d.]+($|[ ;\pL])`, "the values of a list are separated by commas"},
		{`^[“”„‘]`, "remove the typographic quotes"},
	} {
		if regexp.MustCompile(h.pattern).MatchString(text) {
			return h.help
		}
	}
	return ""
}

// withNumberHelp adds the hint from numberHelp to a problem with text, which is a value of f.
func (f *field) withNumberHelp(text string, problem *fault) *fault {
	if help := numberHelp(text); f.numeric() && help != "" {
		return &fault{Text: problem.Text, Help: strings.TrimSuffix(help+"; "+problem.Help, "; ")}
	}
	return problem
}
