package scenario

import (
	"cmp"
	"fmt"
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

// setMappedUnit sets the unit of a column from its heading h and from the unit that the mapping
// gives, if any. The mapping overrules only brackets that hold no known unit.
func (t *tableReader) setMappedUnit(c *column, h cell, given string) {
	if !c.numeric() {
		return
	}
	unit, isSure := c.unitIn(h.Text)
	given = c.rateUnit(given)
	own, known := c.headingUnit(unit)
	other, _ := c.headingUnit(given)
	e := t.header.renamings[c.at].entry
	switch {
	case given != "" && known && isSure && own != other && !c.isNamedRate(unit):
		t.mappingProblem(e.Value.At, headingsKey,
			faultf("leave the unit out here, since the values are converted",
				"the heading %s has the unit %s, not %s", quote(h.Text), own.Name, given))
	case given == noUnit && c.measure.Name == "":
	case given != "":
		if !c.takeUnit(given) {
			t.mappingProblem(e.Value.At, headingsKey,
				faultf(c.cellHelp(), "%s cannot be converted to the unit of %q", quote(given), c.name))
		}
	case !c.takeUnit(unit):
		help := c.cellHelp()
		if !known || c.namedPeriods() != nil {
			help = t.unknownUnitHelp(c, unit)
		}
		t.mappingProblem(e.Value.At, headingsKey, faultf(help,
			"the heading %s specifies the unit %s, which cannot be converted to the unit of %q",
			quote(h.Text), quote(unit), c.name))
	}
}

// unknownUnitHelp shows no unit to copy, since that would relabel the numbers and not convert them.
func (t *tableReader) unknownUnitHelp(c *column, unit string) string {
	for _, other := range t.columns {
		if other.isNamedRate(unit) {
			return fmt.Sprintf("did you mean the column %q?", other.name)
		}
	}
	target := cmp.Or(c.measure.Name, "plain numbers")
	if periods := c.namedPeriods(); periods != nil {
		target = "1/" + strings.Join(periods, "/")
	}
	return fmt.Sprintf("convert its numbers to %s in the table; if the brackets hold no unit, write "+
		"the unit of the numbers here, as \"%s (UNIT)\"", target, c.name)
}
