package quantity

import (
	"fmt"
	"strings"

	"golang.org/x/text/width"

	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/textfile"
)

// Marks is a set of decimal marks.
type Marks uint8

const (
	DecimalPoint Marks = 1 << iota
	DecimalComma
	EitherMark = DecimalPoint | DecimalComma
)

// Numeral is a number as people write it, such as "−1 234,5 km".
type Numeral struct {
	// Sign and Rest surround Body, which holds the digits and the marks between them.
	Sign, Body, Rest string
}

// NewNumeral replaces typographic spaces and signs in text with ASCII, and splits the result.
func NewNumeral(text string) Numeral {
	text = strings.Map(plainSign, textfile.PlainSpaces(strings.TrimFunc(text, textfile.IsSpace)))
	start := len(text) - len(strings.TrimLeft(text, "+-"))
	end := start + Digits(text[start:])
	for end < len(text) && strings.IndexByte(".,'_ ", text[end]) >= 0 {
		n := Digits(text[end+1:])
		if n == 0 || (text[end] == ' ' && n != 3) { // "5 1/h" is a number and a unit.
			break
		}
		end += 1 + n
	}
	return Numeral{text[:start], text[start:end], text[end:]}
}

// plainSign maps typographic and full-width characters to ASCII.
func plainSign(r rune) rune {
	switch {
	case r == '−' || (r >= '‐' && r <= '–'):
		return '-'
	case r == '’':
		return '\''
	case r >= '！' && r <= '～':
		return width.LookupRune(r).Narrow()
	}
	return r
}

// With returns the numeral without thousands separators, taking mark as its decimal mark. It
// reports whether the numeral is valid under that mark.
func (n Numeral) With(mark Marks) (string, bool) {
	decimal := "."
	if mark == DecimalComma {
		decimal = ","
	}
	whole, fraction, found := strings.Cut(n.Body, decimal)
	if Digits(fraction) != len(fraction) {
		return "", false
	}
	if i := Digits(whole); i < len(whole) {
		groups := strings.Split(whole, whole[i:i+1])
		if exponent, _ := CutNumber("1" + n.Rest); exponent != "1" || !areThousands(groups) {
			return "", false
		}
		whole = strings.Join(groups, "")
	}
	if found {
		whole += "." + fraction
	}
	return n.Sign + whole + n.Rest, true
}

// areThousands reports whether digits are grouped as in 1,234,567 or, in India, 12,34,567.
func areThousands(groups []string) bool {
	last := len(groups) - 1
	for i, g := range groups {
		uneven := i > 0 && i < last && len(g) != max(len(groups[1]), 2)
		if g == "" || len(g) > 3 || Digits(g) != len(g) || uneven {
			return false
		}
	}
	return groups[0][0] != '0' && len(groups[last]) == 3
}

// ValidMarks returns the decimal marks under which the numeral is valid. EitherMark means that the
// two readings differ. The result is 0 if the numeral has no point or comma, or fits neither mark.
func (n Numeral) ValidMarks() Marks {
	var m Marks
	if !strings.ContainsAny(n.Body, ".,") {
		return 0
	}
	if decimals, ok := PlainDecimals(n.Body); ok && decimals != 3 {
		return DecimalPoint
	}
	for _, mark := range []Marks{DecimalPoint, DecimalComma} {
		if _, ok := n.With(mark); ok {
			m |= mark
		}
	}
	return m
}

// PlainDecimals reports whether text is digits with at most one point between them, and returns how
// many digits follow the point. The point can be a thousands separator only if three follow.
func PlainDecimals(text string) (decimals int, ok bool) {
	whole := Digits(text)
	if whole == 0 || whole == len(text) {
		return 0, whole > 0
	}
	decimals = Digits(text[whole+1:])
	return decimals, text[whole] == '.' && decimals > 0 && whole+1+decimals == len(text)
}

// AsDecimal returns the mark under which an ambiguous numeral has three decimals.
func (n Numeral) AsDecimal() Marks {
	if strings.Contains(n.Body, ",") {
		return DecimalComma
	}
	return DecimalPoint
}

// Plain returns the spelling that CutNumber accepts. Text that is not a number is left for the
// parser to reject. An ambiguous numeral is read with the assumed mark; it is a flaw unless
// assumed holds exactly one mark.
func (n Numeral) Plain(assumed Marks) (string, *flaw.Flaw) {
	written := n.Sign + n.Body + n.Rest
	mark := n.ValidMarks()
	if mark == EitherMark {
		mark = assumed
		if mark == 0 || mark == EitherMark {
			return "", n.Ambiguity()
		}
	}
	if text, ok := n.With(mark); ok {
		return text, nil
	}
	return written, nil
}

// Ambiguity returns the flaw of a numeral that is valid under either mark.
func (n Numeral) Ambiguity() *flaw.Flaw {
	name := "point"
	if n.AsDecimal() == DecimalComma {
		name = "comma"
	}
	large, _ := n.With(EitherMark &^ n.AsDecimal())
	// Only a number with exactly three decimals is ambiguous.
	small := strings.Replace(n.Body, ",", ".", 1) + "0"
	if strings.HasSuffix(n.Body, "0") {
		small = strings.TrimSuffix(strings.TrimRight(small, "0"), ".")
	}
	return flaw.New(fmt.Sprintf("write %s or %s", flaw.Quote(large), flaw.Quote(n.Sign+small+n.Rest)),
		"%s is ambiguous: the %s may separate thousands or decimals",
		flaw.Quote(n.Sign+n.Body+n.Rest), name)
}

// PlainNumber normalizes the spelling of a number outside a table. An ambiguous point is taken as a
// decimal point, as everywhere in YAML.
func PlainNumber(text string) (string, *flaw.Flaw) {
	n := NewNumeral(text)
	return n.Plain(n.AsDecimal() & DecimalPoint)
}
