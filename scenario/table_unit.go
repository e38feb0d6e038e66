package scenario

import (
	"cmp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/reading/quantity"
)

// This file finds the unit in a heading that does not begin with the name of its column.

// noUnit is the unit of a plain number.
const noUnit = "1"

// cutBrackets splits a heading into its words and the brackets at its end, without the brackets.
func cutBrackets(heading string) (name, inside string) {
	heading = strings.TrimRight(heading, " \n*")
	depth := 0
	for i := len(heading) - 1; i > 0; i-- {
		switch heading[i] {
		case ')', ']':
			depth++
		case '(', '[':
			if depth--; depth == 0 {
				return strings.TrimSpace(heading[:i]), strings.TrimSpace(heading[i+1 : len(heading)-1])
			}
		}
		if depth <= 0 {
			break
		}
	}
	return heading, ""
}

// unitIn returns the unit in a heading of any wording, or "". isSure is false for a unit that is
// merely among the words, as in "Repair hours".
func (f *field) unitIn(heading string) (unit string, isSure bool) {
	heading, inside := cutBrackets(heading)
	inside = strings.TrimPrefix(inside, "in ")
	list := strings.FieldsFunc(heading, func(r rune) bool { return strings.ContainsRune(" \n_,", r) })
	_, periods := ratePeriods(heading)
	switch scale := slices.IndexFunc(list, isScale); {
	case scale >= 0:
		return list[scale], true
	case periods != nil && f.namedPeriods() != nil:
		return cmp.Or(inside, noUnit) + "/" + strings.Join(periods, "/"), true
	case inside != "":
		return f.rateUnit(inside), true
	case strings.Contains(heading, "%"):
		return "%", true
	}
	for i := range list {
		ending := strings.Join(list[i:], " ")
		for _, unit := range []string{ending, strings.ToLower(ending), f.rateUnit(ending)} {
			if u, known := f.headingUnit(unit); known && u.Dimension == f.measure.Dimension {
				return unit, false
			}
		}
	}
	for _, word := range list { // as in "Hours to repair"
		u, known := quantity.SpelledUnit(word)
		if known && len(word) > 3 && u.Dimension == f.measure.Dimension {
			return word, false
		}
	}
	return "", false
}

// ratePeriods returns what a unit or a name divides a count by: km and year for "f/km.yr" and for
// faults_per_km_year. count holds the words before them.
func ratePeriods(text string) (count, periods []string) {
	list := words(strings.ReplaceAll(text, "/", " per "))
	i := slices.Index(list, "per")
	if i < 0 {
		return list, nil
	}
	for _, word := range list[i+1:] {
		u, _ := quantity.SpelledUnit(word)
		switch {
		case word == "per" || word == "and":
		case slices.Contains([]string{"a", "y", "yr", "yrs", "year", "years", "annum"}, word):
			periods = append(periods, "year")
		default:
			periods = append(periods, cmp.Or(u.Name, word))
		}
	}
	slices.Sort(periods)
	return list[:i], slices.Compact(periods)
}

// periodsOfRate is ratePeriods for a unit that counts things, and returns nil for any other.
func (f *field) periodsOfRate(unit string) []string {
	const events = "1 f fault faults failure failures occ events outages interruptions calls"
	count, periods := ratePeriods(unit)
	for _, word := range count {
		if !isCounted(word) && !hasWord(events, word) && !hasWord(f.name, word) {
			return nil
		}
	}
	if strings.Contains(unit, "%") {
		return nil
	}
	return periods
}

// rateUnit returns a known unit for one such as "failures/yr", and any other unit as it is.
func (f *field) rateUnit(unit string) string {
	periods := f.periodsOfRate(unit)
	if _, known := f.headingUnit(unit); known || len(periods) != 1 {
		return unit
	}
	for _, name := range []string{"1/" + periods[0], "per " + periods[0]} {
		if u, known := f.headingUnit(name); known && u.Dimension == f.measure.Dimension {
			return u.Name
		}
	}
	return unit
}

// isNamedRate reports whether a unit repeats what the name of a column of plain numbers says, as
// 1/yr does for faults_per_year.
func (f *field) isNamedRate(unit string) bool {
	periods := f.namedPeriods()
	return periods != nil && slices.Equal(periods, f.periodsOfRate(unit))
}

// namedPeriods returns the ratePeriods in the name of a column of plain numbers.
func (f *field) namedPeriods() (periods []string) {
	if f.measure.Name == "" {
		_, periods = ratePeriods(f.name)
	}
	return periods
}
