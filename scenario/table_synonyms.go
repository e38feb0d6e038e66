package scenario

import (
	"slices"
	"strings"
	"unicode"
)

// This file pairs a table's own headings and values with the model's, where they are equal or
// listed as synonyms. A pair is only ever proposed.

// synonyms holds groups of words that tables use for the same thing. The words are in lower case,
// with spaces between them.
type synonyms []string

// commonSynonyms returns the groups that hold in a table of any subject.
func commonSynonyms() synonyms {
	return synonyms{
		"name id identifier",
		"from origin source",
		"to destination dest target",
		"time timestamp datetime date when hour",
		"length len distance",
		"load demand",
		"range reach radius",
		"lat latitude", "lon lng long longitude", "alt altitude",
		"x easting", "y northing",
		"customer consumer client",
		"count number quantity qty",
		"entity receiver recipient",
		"year yr annual",
	}
}

// declaredSynonyms returns the groups in the tags of a table's columns.
func declaredSynonyms(columns []*field) (groups synonyms) {
	for _, c := range columns {
		if own := c.tag.Get("synonyms"); own != "" {
			groups = append(groups, strings.Split(strings.ToLower(own), ",")...)
		}
	}
	return groups
}

// match reports whether two words are in one group.
func (s synonyms) match(a, b string) bool {
	has := func(group, word string) bool {
		return strings.Contains(group, word) && slices.Contains(strings.Fields(group), word)
	}
	return slices.ContainsFunc(s, func(group string) bool { return has(group, a) && has(group, b) })
}

// termsOf splits a name into words in the singular, also where a capital begins one.
func termsOf(name string) []string {
	var spaced strings.Builder
	last := ' '
	for _, r := range name {
		if unicode.IsLower(last) && unicode.IsUpper(r) {
			spaced.WriteByte(' ')
		}
		spaced.WriteRune(r)
		last = r
	}
	var terms []string
	for _, word := range words(spaced.String()) {
		if len(word) > 3 {
			word = strings.TrimSuffix(word, "s")
		}
		if !slices.Contains([]string{"per", "of", "in", "the"}, word) {
			terms = append(terms, word)
		}
	}
	return terms
}

// same reports whether two names are equal word by word, except for synonyms.
func (s synonyms) same(a, b string) bool {
	groups := slices.Concat(s, commonSynonyms())
	if fold(a) == fold(b) || groups.match(fold(a), fold(b)) {
		return fold(a) != ""
	}
	return slices.EqualFunc(termsOf(a), termsOf(b), func(x, y string) bool { return x == y || groups.match(x, y) })
}

// isMeantBy reports whether a heading, apart from its unit, is the column's name or a synonym.
func (f *field) isMeantBy(heading string) bool {
	name, _ := cutBrackets(heading)
	return len(heading) <= maxHeading && f.synonyms.same(f.name, name)
}

// isRequired reports whether a table must have the column.
func (f *field) isRequired() bool { return !f.optional || f.required }

// toFillIn stands in a proposal for a value that the user has to fill in.
const toFillIn = "?"

// meansNothing reports whether a cell is one of the usual ways to show that it has no value.
func meansNothing(text string) bool {
	return strings.Trim(text, "-–—") == "" || isMissingMarker(text)
}

// choices returns the values that a column allows, or nil if it is not limited to a few.
func (f *field) choices() []string {
	switch {
	case f.kind == boolField:
		return []string{"true", "false"}
	case len(f.enum) > 0:
		return f.enum
	}
	return f.checkedChoices
}

// meantValue returns the choice of which a text is a synonym, "" for an empty cell, or toFillIn.
func (f *field) meantValue(text string) string {
	if f.optional && meansNothing(text) {
		return ""
	}
	if f.kind == boolField {
		return meantTruth(f, text)
	}
	fitting := slices.DeleteFunc(slices.Clone(f.choices()), func(choice string) bool {
		return !f.synonyms.same(choice, text) && !f.synonyms.match(choice, strings.ToLower(text))
	})
	if len(fitting) != 1 {
		return toFillIn
	}
	return fitting[0]
}

func meantTruth(f *field, text string) string {
	if v, problem := f.parseBool(text); problem == nil && v.Bool() {
		return "true"
	} else if problem == nil {
		return "false"
	}
	switch strings.ToLower(text) {
	case "x", "✓", "✔", "ja", "j", "oui", "si", "sí":
		return "true"
	case "-", "nein", "non", "none":
		return "false"
	}
	return toFillIn
}
