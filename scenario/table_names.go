package scenario

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/reading/quantity"
)

// maxHeading is the maximum length, in bytes, of a heading that is matched inexactly.
const maxHeading = 100

// likeness says how well a heading names a column.
type likeness uint8

const (
	unlike    likeness = iota
	inflected          // plural or singular, or followed by a unit
	respelled          // equal except for case, spaces and punctuation
	identical
)

func isPunctuation(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }

// words splits a name at punctuation and puts it in lower case.
func words(s string) []string { return strings.FieldsFunc(strings.ToLower(s), isPunctuation) }

func hasWord(text string, wanted ...string) bool {
	return slices.ContainsFunc(words(text), func(w string) bool { return slices.Contains(wanted, w) })
}

func fold(s string) string { return strings.Join(words(s), "") }

// namedBy compares a heading with the column's name. unit is what follows the name, known or not.
func (f *field) namedBy(heading string) (_ likeness, unit string) {
	if heading = strings.TrimSpace(heading); heading == f.name {
		return identical, ""
	}
	name := fold(f.name)
	if heading == "" || name == "" || len(heading) > maxHeading {
		return unlike, ""
	}
	heading = strings.TrimLeft(norm.NFKC.String(heading), "#*' ")
	for _, form := range inflections(name) {
		rest, ok := cutName(heading, form)
		if !ok {
			continue
		}
		unit = bareUnit(rest)
		_, known := f.headingUnit(unit)
		bracketed := strings.IndexAny(strings.TrimSpace(rest), "([") == 0 && strings.IndexAny(rest, ")]") == len(rest)-1
		switch {
		case unit == "" && form == name:
			return respelled, ""
		case unit == "", f.numeric() && (known || bracketed || unit == f.measure.Name):
			return inflected, unit
		case !f.numeric() && (bracketed || (!f.optional && strings.EqualFold(unit, "code"))):
			return inflected, ""
		}
	}
	return unlike, ""
}

// inflections returns a name with its possible plurals and singulars.
func inflections(name string) []string {
	forms := []string{name}
	for _, e := range [][2]string{{"", "s"}, {"", "es"}, {"y", "ies"}, {"s", ""}, {"ies", "y"}} {
		if stem, ok := strings.CutSuffix(name, e[0]); ok && len(stem) > 1 {
			forms = append(forms, stem+e[1])
		}
	}
	return forms
}

// cutName removes a folded name from the start of a heading, if a word ends there.
func cutName(heading, name string) (rest string, ok bool) {
	var last rune
	for _, want := range name {
		heading = strings.TrimLeft(heading, " \n_-.")
		r, n := utf8.DecodeRuneInString(heading)
		if unicode.ToLower(r) != want {
			return "", false
		}
		heading, last = heading[n:], r
	}
	next, _ := utf8.DecodeRuneInString(heading)
	return heading, isPunctuation(next) || (unicode.IsLower(last) && unicode.IsUpper(next))
}

// bareUnit strips what surrounds a unit in "(km)", "_km", " in km" and R's "..km.".
func bareUnit(s string) string {
	s = strings.ReplaceAll(strings.ReplaceAll(s, "(/", "(1/"), "[/", "[1/")
	s = strings.Trim(s, " \n_-.,:/*?'()[]")
	return strings.TrimPrefix(strings.TrimPrefix(s, "in "), "in_")
}

// headingUnit is quantity.SpelledUnit for the heading of a column, which may also be in capitals or
// in percent.
func (f *field) headingUnit(s string) (quantity.Unit, bool) {
	spelled, isSpelled := quantity.SpelledUnit(s)
	if u, ok := f.measure.Unit(cmp.Or(spelled.Name, units.SymbolInHeading(s))); ok {
		return u, true
	}
	if isSpelled || s == "" {
		return spelled, isSpelled
	}
	if f.measure.Percent != quantity.NoPercent && slices.Contains([]string{"%", "pct", "percent"}, strings.ToLower(s)) {
		return quantity.Unit{Name: "%"}, true
	}
	for u := range quantity.AllUnits {
		if u.Dimension == f.measure.Dimension && strings.ToUpper(u.Name) == s {
			return u, true
		}
	}
	return quantity.Unit{}, false
}

// clockFormatUnit returns the unit of the first part of a format such as hh:mm, or "".
func clockFormatUnit(format string) string {
	switch strings.ToLower(format) {
	case "h:mm", "hh:mm", "h:mm:ss", "hh:mm:ss":
		return "h"
	case "m:ss", "mm:ss":
		return "min"
	}
	return ""
}

// resembles reports whether a heading may be the column's name mistyped, shortened or with more
// words.
func (f *field) resembles(heading string) bool {
	if len(heading) > maxHeading {
		return false
	}
	name := fold(f.name)
	if _, ok := cutName(heading, name); ok || slices.Contains(words(heading), name) || (len(name) > 3 && strings.HasSuffix(fold(heading), name)) {
		return true
	}
	if i := strings.IndexAny(heading, "(["); i > 0 {
		heading = heading[:i]
	}
	got := fold(heading)
	if rest, ok := strings.CutPrefix(got, name); ok && f.numeric() && len(name) > 2 {
		if _, known := quantity.SpelledUnit(rest); known || len(rest) <= 3 { // rangekm
			return true
		}
	}
	if (got == "height" && name == "weight") || (got == "weight" && name == "height") {
		return false
	}
	return (len(got) >= 3 && strings.HasPrefix(name, got)) || spelling.Distance([]rune(got), []rune(name)) <= min(len(name)/4, 2)
}
