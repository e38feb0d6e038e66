package scenario

import (
	"fmt"
	"regexp"
	"strings"

	"golang.org/x/text/width"

	"github.com/simnode/simnode/textfile"
)

// marks is a set of decimal marks.
type marks uint8

const (
	decimalPoint marks = 1 << iota
	decimalComma
	eitherMark = decimalPoint | decimalComma
)

// numeral is a number as people write it, such as "−1 234,5 km".
type numeral struct {
	// sign and rest surround body, which holds the digits and the marks between them.
	sign, body, rest string
}

func newNumeral(text string) numeral {
	text = strings.Map(plainSign, textfile.PlainSpaces(strings.TrimFunc(text, textfile.IsSpace)))
	start := len(text) - len(strings.TrimLeft(text, "+-"))
	end := start + digits(text[start:])
	for end < len(text) && strings.IndexByte(".,'_ ", text[end]) >= 0 {
		n := digits(text[end+1:])
		if n == 0 || text[end] == ' ' && n != 3 { // "5 1/h" is a number and a unit.
			break
		}
		end += 1 + n
	}
	return numeral{text[:start], text[start:end], text[end:]}
}

// plainSign maps typographic and full-width characters to ASCII.
func plainSign(r rune) rune {
	switch {
	case r == '−' || r >= '‐' && r <= '–':
		return '-'
	case r == '’':
		return '\''
	case r >= '！' && r <= '～':
		return width.LookupRune(r).Narrow()
	}
	return r
}

// with returns the numeral without thousands separators, taking mark as its decimal mark. It
// reports whether the numeral is valid under that mark.
func (n numeral) with(mark marks) (string, bool) {
	decimal := "."
	if mark == decimalComma {
		decimal = ","
	}
	whole, fraction, found := strings.Cut(n.body, decimal)
	if digits(fraction) != len(fraction) {
		return "", false
	}
	if i := digits(whole); i < len(whole) {
		groups := strings.Split(whole, whole[i:i+1])
		if exponent, _ := cutNumber("1" + n.rest); exponent != "1" || !areThousands(groups) {
			return "", false
		}
		whole = strings.Join(groups, "")
	}
	if found {
		whole += "." + fraction
	}
	return n.sign + whole + n.rest, true
}

// areThousands reports whether digits are grouped as in 1,234,567 or, in India, 12,34,567.
func areThousands(groups []string) bool {
	last := len(groups) - 1
	for i, g := range groups {
		if g == "" || len(g) > 3 || digits(g) != len(g) || i > 0 && i < last && len(g) != max(len(groups[1]), 2) {
			return false
		}
	}
	return groups[0][0] != '0' && len(groups[last]) == 3
}

// validMarks returns the decimal mark if the numeral is valid under only one, and eitherMark if it
// is valid under both, with different values. It returns 0 if the numeral has no point or comma, or
// is valid under neither.
func (n numeral) validMarks() marks {
	var m marks
	if !strings.ContainsAny(n.body, ".,") {
		return 0
	}
	if decimals, ok := plainDecimals(n.body); ok && decimals != 3 {
		return decimalPoint
	}
	for _, mark := range []marks{decimalPoint, decimalComma} {
		if _, ok := n.with(mark); ok {
			m |= mark
		}
	}
	return m
}

// plainDecimals reports whether text is digits with at most one point between them, and returns how
// many follow the point. Only with three could the point separate thousands.
func plainDecimals(text string) (decimals int, ok bool) {
	whole := digits(text)
	if whole == 0 || whole == len(text) {
		return 0, whole > 0
	}
	decimals = digits(text[whole+1:])
	return decimals, text[whole] == '.' && decimals > 0 && whole+1+decimals == len(text)
}

// asDecimal returns the mark under which an ambiguous numeral has three decimals.
func (n numeral) asDecimal() marks {
	if strings.Contains(n.body, ",") {
		return decimalComma
	}
	return decimalPoint
}

// plain returns the spelling that cutNumber accepts. Text that is not a number is left for the
// parser to reject. An ambiguous numeral is read with the assumed mark; it is a fault unless
// assumed holds exactly one mark.
func (n numeral) plain(assumed marks) (string, *fault) {
	written := n.sign + n.body + n.rest
	mark := n.validMarks()
	if mark == eitherMark {
		if mark = assumed; mark == 0 || mark == eitherMark {
			return "", n.ambiguity()
		}
	}
	if text, ok := n.with(mark); ok {
		return text, nil
	}
	return written, nil
}

func (n numeral) ambiguity() *fault {
	name := "point"
	if n.asDecimal() == decimalComma {
		name = "comma"
	}
	large, _ := n.with(eitherMark &^ n.asDecimal())
	// Only a number with exactly three decimals is ambiguous.
	small := strings.Replace(n.body, ",", ".", 1) + "0"
	if strings.HasSuffix(n.body, "0") {
		small = strings.TrimSuffix(strings.TrimRight(small, "0"), ".")
	}
	return faultf(fmt.Sprintf("write %s or %s", quote(large), quote(n.sign+small+n.rest)),
		"%s is ambiguous: the %s may separate thousands or decimals", quote(n.sign+n.body+n.rest), name)
}

// plainNumber normalizes the spelling of a number outside a table. An ambiguous point is taken as a
// decimal point, as everywhere in YAML.
func plainNumber(text string) (string, *fault) {
	n := newNumeral(text)
	return n.plain(n.asDecimal() & decimalPoint)
}

// numeric reports whether the field holds a number.
func (f *field) numeric() bool { return f.kind >= intField && f.kind <= durationField }

// mustBeWhole reports whether n must be a whole number as written: the field is an integer, and n
// has no unit that would scale it.
func (f *field) mustBeWhole(n numeral) bool {
	unit := strings.TrimSpace(n.rest)
	return f.whole() && (unit == "" || unit == f.measure.name)
}

// numberHelp returns a hint for text that a user may have meant as a number, or "".
func numberHelp(text string) string {
	for _, h := range []struct{ pattern, help string }{
		{`^(#[A-Z#]|Err:)`, "this is a spreadsheet's error value: correct the cell and export it again"},
		{`^=`, "formulas are not calculated: export their values"},
		{`%$`, "a percentage is read as a fraction, and only where there is no unit"},
		{`\p{Sc}`, "write the number without the currency sign"},
		{`^\d+:\d\d`, `a clock time is a duration, written as in "1:30:00"`},
		{`^\d{4}-\d\d-\d\d`, "dates are read only as times, in a column that holds nothing else"},
		{`^\d+[/.]\d+[/.]\d+ \d+:\d\d|^\d\d? \pL{3,} \d{4}`, "write a date as 2024-01-31 06:00"},
		{`^\d+[-/]\d+[-/]\d+|^\d\d?\.\d\d?\.\d+$|^\d\d?(-|\. )[A-Z]\pL\pL$`, "this looks like a date: write it as 2024-01-31, unless a spreadsheet made it of a number"},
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

// withNumberHelp adds numberHelp to a fault in the value text of f.
func (f *field) withNumberHelp(text string, problem *fault) *fault {
	if help := numberHelp(text); f.numeric() && help != "" {
		return &fault{problem.text, strings.TrimSuffix(help+"; "+problem.help, "; ")}
	}
	return problem
}
