package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// This file refuses an unused column of numbers that may well be a column which the table lacks,
// since the run would use a default in their place.

// blankColumn stands in a remedy for the column that the user has to choose.
const blankColumn = "COLUMN"

// lostColumn is such a refusal that holds only if the run uses one of the columns in Suits. The
// fields are exported for ParsedTables.
type lostColumn struct {
	Heading headingCell
	Suits   []string
	Refusal Problem
}

// refuseLostNumbers returns the unused columns that it has not refused. If only some runs use the
// missing column, the refusal is kept for the caller, since the table may be cached for other runs.
func (r *unusedReview) refuseLostNumbers(unused []int) []int {
	if r.header.purpose == ofRecording {
		return r.refuseLostAltitude(unused) // A receiver writes many numbers that no model needs.
	}
	missing := slices.DeleteFunc(slices.Clone(r.header.columns), func(c *column) bool {
		isSeldom := c.tag.Get("standard") == "yes" || c.tag.Get("rare") == "yes"
		return c.at >= 0 || !c.numeric() || isSeldom
	})
	if len(missing) == 0 || len(unused) == 0 {
		return unused
	}
	samples := r.body.samples(unused)
	return slices.DeleteFunc(unused, func(i int) bool {
		var suits []string
		isAlwaysUsed := false
		for _, c := range missing {
			if !slices.Contains(suits, c.name) && c.mayBe(r.header.cells[i].Text, &samples[i]) {
				suits = append(suits, c.name)
				isAlwaysUsed = isAlwaysUsed || c.isAlwaysUsed()
			}
		}
		if isAlwaysUsed {
			r.doubt(warning.Refused, i, r.lostFault(i, suits))
		} else if suits != nil {
			refusal := newProblem(place{}, "", r.lostFault(i, suits))
			r.use.Lost = append(r.use.Lost, lostColumn{r.header.headingCell(i), suits, refusal})
		}
		return isAlwaysUsed
	})
}

func (r *unusedReview) lostFault(i int, suits []string) *fault {
	heading := r.header.cells[i].Text
	meant := blankColumn
	if len(suits) == 1 {
		meant = suits[0]
	}
	pair := fmt.Sprintf("{%s: %s}", yamltree.Quote(heading), meant)
	return faultf("to read it, rename it or "+r.header.mapping.addHelp(headingsKey, pair)+"; "+r.header.notesHelp(i),
		"the column %s is not used, but has numbers that would suit a column which is missing: %s",
		quote(heading), strings.Join(suits, ", "))
}

// refuseBlankColumns refuses a remedy that has been pasted without choosing the column.
func (r *unusedReview) refuseBlankColumns() {
	for i, mapped := range r.header.renamings {
		if mapped.entry != nil && mapped.entry.Value.Text == blankColumn && r.header.columnAt(i) == nil {
			r.log.warn(warning.Refused, r.header.cells[i], "",
				faultf("replace it by one of "+strings.Join(r.header.columnNames(), ", "),
					"the mapping of %s still has the blank %s", quote(r.header.cells[i].Text), blankColumn))
		}
	}
}

func (f *field) isAlwaysUsed() bool {
	return len(f.needs) == 0 && len(f.unless) == 0 && f.tag.Get("sometimes_used") != "yes"
}

// mayBe reports whether a column with a heading and some values may well be f.
func (f *field) mayBe(heading string, values *evidence.Column) bool {
	if heading == "" {
		return false
	}
	names := words(strings.Join(slices.Concat([]string{f.name, f.defaultText}, f.also), " "))
	if evidence.HoldsLabels(values, append(words(heading), termsOf(heading)...), names) {
		return false
	}
	suits := func(text string) bool { return f.takesUnder(heading, text) }
	return 2*values.Count(suits) > values.Count(func(string) bool { return true })
}

// takesUnder reports whether a cell under a heading is a likely number of f's dimension.
func (f *field) takesUnder(heading, text string) bool {
	n := cellNumeral(text)
	if n.Body == "" {
		return false
	}
	if unit, _ := f.unitIn(heading); unit != "" {
		return (&column{field: f}).takeUnit(unit) && n.Rest == ""
	}
	if list := words(heading); len(list) > 1 && n.Rest == "" {
		if _, isUnit := quantity.SpelledUnit(list[len(list)-1]); isUnit {
			return false // It is of another dimension.
		}
	}
	v, fault := f.parse(text, false)
	if fault != nil || (n.Rest == "" && f.measure.Name != "") {
		return false
	}
	most, isBounded := plainNumberIn(f.tag.Get("usual_max"))
	return !isBounded || magnitude(v) <= most
}

// UseAllColumns says that the run also uses the columns with the tag sometimes_used. If the table
// lacks one, and has an unused column that may well be it, the table is refused. It is for simnode
// itself.
func (t Table) UseAllColumns() {
	for _, lost := range t.file.use.Lost {
		t.by.doc.warn(warning.Refused, lost.Heading.in(t.file), t.by.path, lost.Refusal.fault())
	}
}

// lostColumns is UseAllColumns for the tables of parameters, whose conditions say what is used.
func (b *binder) lostColumns() (refusals []placedWarning) {
	for _, f := range b.fields {
		t := b.tables[f.name]
		if t == nil {
			continue
		}
		for _, lost := range t.use.Lost {
			isUsed := func(c *field) bool { return slices.Contains(lost.Suits, c.name) && b.whyUnused(c) == "" }
			if slices.ContainsFunc(f.columns, isUsed) {
				refusals = append(refusals,
					newWarning(warning.Refused, lost.Heading.in(t), join("params", f.name), lost.Refusal.fault()))
			}
		}
	}
	return refusals
}
