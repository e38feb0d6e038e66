package scenario

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/reading/quantity"
)

// This file guesses what a table's own headings and values mean. A guess is only ever proposed.

// maxGuessedHeadings bounds the headings of a table whose meaning is guessed.
const maxGuessedHeadings = 200

// synonyms holds groups of words that tables use for the same thing. The words are in lower case,
// with spaces between them.
type synonyms []string

// commonSynonyms returns the groups that hold in a table of any subject.
func commonSynonyms() synonyms {
	return synonyms{
		"name id identifier code label ref key tag",
		"from origin start source sending upstream",
		"to destination dest end target receiving downstream",
		"time timestamp date when hour",
		"length len distance",
		"load demand",
		"range reach radius",
		"lat latitude", "lon lng long longitude",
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

// Scores are in hundredths. A heading that has all words of a name, and no others, gets about 130.
const (
	fullScore = 100
	// leastScore is what an optional column needs.
	leastScore = 45
)

func (s synonyms) termScore(a, b string) int {
	short := min(len(a), len(b))
	switch {
	case a == b:
		return fullScore
	case short >= 3 && (strings.HasPrefix(a, b) || strings.HasPrefix(b, a)),
		short >= 4 && spelling.Distance([]rune(a), []rune(b)) <= min(short/4, 2):
		return 80
	case s.match(a, b), commonSynonyms().match(a, b):
		return 70
	}
	return 0
}

// coverage returns how well some terms occur among others, on average.
func (s synonyms) coverage(terms, among []string) int {
	sum := 0
	for _, a := range terms {
		best := 0
		for _, b := range among {
			best = max(best, s.termScore(a, b))
		}
		sum += best
	}
	return sum / max(len(terms), 1)
}

// wordScore rates a heading as the name of a column by its words, and those of a rate's unit.
func (f *field) wordScore(heading string) int {
	if len(heading) > maxHeading {
		return 0
	}
	stem, unit := cutBrackets(heading)
	name, terms := termsOf(f.name), termsOf(stem)
	_, periods := ratePeriods(unit)
	score := f.synonyms.coverage(name, slices.Concat(terms, periods))
	for _, other := range f.also {
		score = max(score, f.synonyms.coverage(termsOf(other), terms)*9/10)
	}
	if f.resembles(heading) {
		score = max(score, 80)
	}
	if score == 0 {
		return 0
	}
	return score + f.synonyms.coverage(terms, name)*3/10
}

// guess is a heading that may stand for a column.
type guess struct {
	column *column
	at     int
	score  int
}

// isRequired reports whether a table must have the column.
func (f *field) isRequired() bool { return !f.optional || f.required }

// guessHeadings pairs missing columns with spare headings, in the order of the header. It leaves
// out an optional column if another fits the heading just as well, or another heading fits it.
func (t *tableReader) guessHeadings() (chosen []guess) {
	all := t.candidates()
	slices.SortStableFunc(all, func(a, b guess) int { return cmp.Compare(b.score, a.score) })
	taken, named := map[int]bool{}, map[string]bool{}
	for _, g := range all {
		if taken[g.at] || named[g.column.name] {
			continue
		}
		rival := func(other guess) bool {
			name := other.column.name
			isOtherColumn := other.at == g.at && name != g.column.name && !named[name]
			isOtherHeading := other.at != g.at && name == g.column.name && !taken[other.at]
			return other.score == g.score && (isOtherColumn || isOtherHeading)
		}
		if g.column.isRequired() || !slices.ContainsFunc(all, rival) {
			chosen = append(chosen, g)
			taken[g.at], named[g.column.name] = true, true
		}
	}
	slices.SortFunc(chosen, func(a, b guess) int { return a.at - b.at })
	return chosen
}

// candidates rates every spare heading as every missing column.
func (t *tableReader) candidates() (all []guess) {
	const sampleRows = 30
	samples := make([][]string, min(len(t.header), maxGuessedHeadings))
	rows := 0
	for row := range t.rows {
		for i, at := range row[:min(len(row), len(samples))] {
			if at.Text != "" && !meansNothing(at.Text) {
				samples[i] = append(samples[i], at.Text)
			}
		}
		if rows++; rows == sampleRows {
			break
		}
	}
	for _, c := range t.columns {
		for i := 0; c.at < 0 && c.heading == "" && i < len(samples); i++ {
			h := t.header[i].Text
			if h == "" || strings.HasPrefix(h, notesPrefix) || !t.isSpare(i) {
				continue
			}
			score := t.rate(c, h, samples[i])
			if score >= leastScore || (score > 0 && c.isRequired()) {
				all = append(all, guess{c, i, score})
			}
		}
	}
	return all
}

// rate scores a heading and some of its values as a column. It returns 0 if they cannot be that
// column, and 1 if nothing speaks for or against it.
func (t *tableReader) rate(c *column, heading string, values []string) int {
	score := 1 + c.wordScore(heading)
	unit, isSure := c.unitIn(heading)
	u, known := c.headingUnit(unit)
	share := func(holds func(string) bool) int {
		others := slices.DeleteFunc(slices.Clone(values), holds)
		return fullScore * (len(values) - len(others)) / max(len(values), 1)
	}
	switch {
	case c.numeric() && t.speaksOfAnother(c, heading):
		return 0
	case c.key && len(slices.Compact(slices.Sorted(slices.Values(values)))) < len(values):
		return 0
	case !c.numeric() && known && isSure:
		return 0
	case t.choicesOf(c.field) != nil:
		fits := share(func(text string) bool { return t.guessValue(c.field, text) != noGuess })
		if c.kind == boolField { // Any column of yes and no would fit.
			return score * (fullScore + fits) / (2 * fullScore)
		}
		return score + fits/2
	case !c.numeric():
		return score + 1 - share(func(text string) bool { return cellNumeral(text).Body != "" })/fullScore
	case len(values) > 0 && share(func(text string) bool { return strings.ContainsAny(text, "0123456789") }) < 50,
		len(values) > 0 && c.measure.Dimension != quantity.Duration && share(c.looksValid) == 0:
		return 0
	case c.isNamedRate(unit), known && u.Dimension != quantity.Plain && u.Dimension == c.measure.Dimension:
		return score + leastScore
	case known && u.Dimension != c.measure.Dimension, c.measure.Name == "" && c.periodsOfRate(unit) != nil:
		return 0
	}
	return score
}

// speaksOfAnother reports whether a heading shares words with a column, but has a further word that
// changes their meaning. "Failure rate" is not the column device_failure, and "Customer ID" is not
// a number of customers.
func (t *tableReader) speaksOfAnother(c *column, heading string) bool {
	stem, _ := cutBrackets(heading)
	own := termsOf(c.name)
	return slices.ContainsFunc(termsOf(stem), func(term string) bool {
		if c.synonyms.coverage([]string{term}, own) > 0 {
			return false
		}
		if term == "rate" {
			return c.measure.Name == "" && c.namedPeriods() == nil && len(own) > 1
		}
		return term == "id" || t.namesShare(term)
	})
}

// namesShare reports whether a word stands for the whole name of a column of shares. Beside such a
// column "late", the heading "Late trips" is no number of trips.
func (t *tableReader) namesShare(term string) bool {
	return slices.ContainsFunc(t.columns, func(c *column) bool {
		isShare := c.max != nil && c.max.value == 1
		return isShare && len(words(c.name)) == 1 && c.synonyms.termScore(term, c.name) > 0
	})
}

// noGuess stands in a proposal for a value that the user has to fill in.
const noGuess = "?"

// meansNothing reports whether a cell is one of the usual ways to show that it has no value.
func meansNothing(text string) bool {
	return strings.Trim(text, "-–—") == "" || isMissingMarker(text)
}

// choicesOf returns the values that a column allows, or nil if it is not limited to a few.
func (t *tableReader) choicesOf(f *field) []string {
	switch {
	case f.kind == boolField:
		return []string{"true", "false"}
	case len(f.enum) > 0:
		return f.enum
	}
	return t.choices[f.name]
}

func (t *tableReader) addChoices(column string, choices ...string) {
	for _, choice := range choices {
		if !slices.Contains(t.choices[column], choice) {
			t.choices[column] = append(t.choices[column], choice)
		}
	}
}

// guessValue returns the choice that a text most likely means, "" for an empty cell, or noGuess.
func (t *tableReader) guessValue(f *field, text string) string {
	if f.optional && meansNothing(text) {
		return ""
	}
	if f.kind == boolField {
		return guessTruth(f, text)
	}
	best, bestScore := noGuess, 0
	for _, choice := range t.choicesOf(f) {
		switch score := f.synonyms.choiceScore(choice, text); {
		case score > bestScore:
			best, bestScore = choice, score
		case score == bestScore:
			best = noGuess
		}
	}
	return best
}

func guessTruth(f *field, text string) string {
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
	return noGuess
}

// choiceScore rates a text as another spelling or an abbreviation of a choice.
func (s synonyms) choiceScore(choice, text string) int {
	short, long := fold(text), fold(choice)
	switch {
	case len(text) > maxHeading || short == "" || long == "":
		return 0
	case short == long:
		return 2 * fullScore
	case s.match(short, long), s.match(strings.ToLower(text), long):
		return fullScore
	case strings.HasPrefix(long, short):
		return 90
	case len(short) > 1 && short[0] == long[0] && isSubsequence(short, long):
		return 60
	}
	if score := s.coverage(termsOf(choice), termsOf(text)); score >= leastScore {
		return score
	}
	return 0
}

func isSubsequence(short, long string) bool {
	for _, r := range short {
		_, rest, found := strings.Cut(long, string(r))
		if !found {
			return false
		}
		long = rest
	}
	return true
}
