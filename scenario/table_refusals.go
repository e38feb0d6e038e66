package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// This file refuses tables whose numbers could be read only under an assumption.

func (t *tableReader) refuseEmpty() {
	t.warn(warning.Refused, t.header.cells[0], "",
		faultf("add the rows or, if there are none, leave the table out; was it exported with a filter on?",
			"the table has a header but no rows"))
}

// refuseBare refuses the numbers of a column for which nothing gives a unit.
func (t *tableReader) refuseBare(c *column) {
	unit := cmp.Or(c.tag.Get("likely"), c.measure.Name)
	heading := t.header.cells[c.at].Text
	help := fmt.Sprintf("write the unit of the numbers in the cells or in the heading, as in %q", c.name+" ("+unit+")")
	if t.mapping.key != "" && t.header.renamings[c.at].entry == nil {
		pair := fmt.Sprintf("{%s: %s (%s)}", yamltree.Quote(heading), c.name, unit)
		help += "; to leave the file as it is, " + t.mapping.addHelp(headingsKey, pair)
	} else if t.mapping.key != "" {
		help = fmt.Sprintf("write the unit of the numbers under %s, as in `%s: %s (%s)`",
			t.mapping.path(headingsKey), yamltree.Quote(heading), c.name, unit)
	}
	if c.isPointInTime() && isSerialDate(c.bare.first.Text) {
		help = "if these are a spreadsheet's dates, give the cells the format of a date; otherwise " + help
	}
	if t.ofParam && c.isPlaneAxis() { // A Go model's space is in metres, and so are projected maps.
		t.warnOf(warning.AssumedUnit, c.bare, c.name,
			faultf(help, "%s has no unit and is read in m", quote(c.bare.first.Text)))
		return
	}
	t.warnOf(warning.Refused, c.bare, c.name,
		faultf(help, "%s has no unit, and would be read in %s", quote(c.bare.first.Text), c.measure.Name))
}

// isSerialDate reports whether a number is how spreadsheets store a date from 1982 to 2064.
func isSerialDate(text string) bool {
	days, err := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64)
	return err == nil && days >= 30_000 && days < 60_000
}

// warnOfAssumedCells reports what was assumed about the cells of a column. It refuses a duration
// such as 1:30, which has two meanings.
func (t *tableReader) warnOfAssumedCells(c *column) {
	text := strings.TrimSpace(c.assumed.first.Text)
	assumed := t.assumption(c, text)
	code := c.assumptionCode(text, assumed)
	if assumed.Refuses {
		assumed.Help += "; " + cmp.Or(c.tag.Get("clock_help"), "under a heading with the unit (s), all times count from the start")
	}
	if c.measure.Dimension == quantity.Duration && c.time == "" && quantity.IsShortClock(text) {
		code = warning.Refused
	}
	t.warnOf(code, c.assumed, c.name, assumed)
}

// refuseLostNumbers refuses each unused column of numbers that could be a column which the table
// lacks, since the model would use a default in their place. It returns the other unused columns.
func (t *tableReader) refuseLostNumbers(unused []int) []int {
	if t.recorded {
		return unused // A receiver writes many numbers, whatever the model needs.
	}
	if !slices.ContainsFunc(t.columns, func(c *column) bool { return c.at < 0 }) {
		return unused
	}
	firsts := t.firstTexts(unused)
	return slices.DeleteFunc(unused, func(i int) bool {
		h := t.header.cells[i]
		if h.Text == "" || hasWord(h.Text, "id", "index") {
			return false
		}
		var fitting []string
		for _, c := range t.columns {
			if c.at < 0 && c.couldBe(h.Text, firsts[i]) && !slices.Contains(fitting, c.name) {
				fitting = append(fitting, c.name)
			}
		}
		if fitting == nil {
			return false
		}
		meant := "COLUMN"
		if len(fitting) == 1 {
			meant = fitting[0]
		}
		pair := fmt.Sprintf("{%s: %s}", yamltree.Quote(h.Text), meant)
		help := "to read it, rename it or " + t.mapping.addHelp(headingsKey, pair) + "; " + t.header.notesHelp(i)
		t.warn(warning.Refused, h, "", faultf(help,
			"the column %s is not used, but has numbers that would suit a column which is missing: %s",
			quote(h.Text), strings.Join(fitting, ", ")))
		return true
	})
}

// firstTexts is firstText for several columns, in one pass. The result is indexed like the header.
func (t *tableReader) firstTexts(columns []int) []string {
	texts := make([]string, len(t.header.cells))
	if len(columns) == 0 {
		return texts
	}
	open := slices.Clone(columns)
	for row := range t.rows {
		for _, i := range open {
			texts[i] = strings.Clone((&column{at: i}).in(row).Text)
		}
		open = slices.DeleteFunc(open, func(i int) bool { return texts[i] != "" })
		if len(open) == 0 {
			break
		}
	}
	return texts
}

// couldBe reports whether a column with a heading and a first cell has numbers of f's dimension.
func (f *field) couldBe(heading, first string) bool {
	isSeldom := f.tag.Get("standard") == "yes" || f.tag.Get("rare") == "yes"
	n := cellNumeral(first)
	if !f.numeric() || isSeldom || n.Body == "" {
		return false
	}
	unit, _ := f.unitIn(heading)
	if unit != "" {
		return (&column{field: f}).takeUnit(unit) && n.Rest == ""
	}
	if list := words(heading); len(list) > 1 && n.Rest == "" {
		if _, isUnit := quantity.SpelledUnit(list[len(list)-1]); isUnit {
			return false // It is of another dimension.
		}
	}
	_, fault := f.parse(first, false)
	return fault == nil && (n.Rest != "" || f.measure.Name == "")
}
