package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// unusedReview reports the columns of a table and the parts of its mapping that have no effect.
type unusedReview struct {
	header    *tableHeader
	body      *tableBody
	times     *tableTimes
	proposals *proposer
	log       *tableLog
	// use collects what has been reported.
	use columnUse
}

// review refuses the unused columns whose values would be lost, and warns of the others.
func (r *unusedReview) review(unused []int) columnUse {
	r.warnOfColumns(r.refuseLostNumbers(r.times.refuseSplitTimes(unused)))
	return r.use
}

// doubt reports that the unused column i may be one which the table lacks.
func (r *unusedReview) doubt(code string, i int, f *fault) {
	r.log.warn(code, r.header.cells[i], "", f)
	r.use.Doubts = append(r.use.Doubts, doubtedColumn{r.header.headingCell(i), *r.log.lastWarning()})
}

// warnOfMapping warns of the parts of the mapping that have had no effect. The warnings are at
// places in the table, since they are cached with it.
func (r *unusedReview) warnOfMapping() {
	for i, mapped := range r.header.renamings {
		if mapped.entry != nil && r.header.columnAt(i) == nil && !r.header.isRecorded(i) && !r.times.refuseSplitTime(i) {
			r.log.warn(warning.UnknownName, r.header.cells[i], "",
				faultf(choiceHelp(mapped.entry.Value.Text, "columns", r.header.columnNames()),
					"the column %s is not used, because it is mapped to the unknown column %s",
					quote(r.header.cells[i].Text), quote(mapped.entry.Value.Text)))
		}
	}
	for _, n := range r.header.mapping.ignored() {
		if !slices.Contains(r.header.renamings, renaming{ignoredBy: n}) && r.header.index(n.Text) < 0 {
			r.log.warn(warning.UnknownName, r.header.cells[0], "", faultf(r.header.nearHeading(n.Text)+r.header.help(),
				"%s lists %s, which is not a heading", r.header.mapping.path(ignoreKey), quote(n.Text)))
		}
	}
	for _, e := range r.header.mapping.entries(valuesKey) {
		if r.header.translatedColumn(e.Key) == nil {
			r.log.warn(warning.UnknownName, r.header.cells[0], "",
				faultf(choiceHelp(e.Key, "columns", r.header.namesOfFound()),
					"%s lists %s, but no such column is read", r.header.mapping.path(valuesKey), quote(e.Key)))
		}
	}
}

// refuseLostNumbers refuses each unused column of numbers that could be a column which the table
// lacks, since the model would use a default in their place. It returns the other unused columns.
func (r *unusedReview) refuseLostNumbers(unused []int) []int {
	if r.header.purpose == ofRecording {
		return r.refuseLostAltitude(unused) // A receiver writes many numbers that no model needs.
	}
	if !slices.ContainsFunc(r.header.columns, func(c *column) bool { return c.at < 0 }) {
		return unused
	}
	firsts := r.body.firstTexts(unused)
	return slices.DeleteFunc(unused, func(i int) bool {
		h := r.header.cells[i]
		if h.Text == "" || hasWord(h.Text, "id", "index") {
			return false
		}
		var fitting []string
		for _, c := range r.header.columns {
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
		help := "to read it, rename it or " + r.header.mapping.addHelp(headingsKey, pair) + "; " + r.header.notesHelp(i)
		r.doubt(warning.Refused, i, faultf(help,
			"the column %s is not used, but has numbers that would suit a column which is missing: %s",
			quote(h.Text), strings.Join(fitting, ", ")))
		return true
	})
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

// warnOfColumns warns of unused columns. Each one that resembles a missing column gets its own
// warning, and the rest share one.
func (r *unusedReview) warnOfColumns(unused []int) {
	if len(unused) == 0 {
		return
	}
	var missing []string
	meant := r.header.meantColumns()
	for _, c := range r.header.columns {
		if c.at >= 0 || r.header.purpose == ofPoints {
			continue
		}
		k := slices.IndexFunc(unused, func(i int) bool { return meant[i] == c })
		if k < 0 {
			k = slices.IndexFunc(unused, func(i int) bool {
				return meant[i] == nil && c.resembles(r.header.cells[i].Text)
			})
		}
		if k < 0 {
			if r.header.purpose != ofRecording || !c.isAltitude() { // Ships and cars have none.
				missing = append(missing, c.name)
			}
			continue
		}
		h := r.header.cells[unused[k]]
		f := faultf(fmt.Sprintf("did you mean %q? without that column, its default is used", c.name),
			"the column %s is not used", quote(h.Text))
		if meant[unused[k]] != nil {
			f = r.proposals.withProposal(f)
		}
		r.doubt(warning.UnknownName, unused[k], f)
		unused = slices.Delete(unused, k, k+1)
	}
	if len(unused) == 0 {
		return
	}
	var columns []unusedColumn
	for _, i := range unused {
		name := quote(r.header.cells[i].Text)
		if r.header.cells[i].Text == "" {
			name = r.header.source.stored(i).label + " (no heading)"
		}
		columns = append(columns, unusedColumn{r.header.headingCell(i), name})
	}
	help := "begin a heading with " + notesPrefix + " to keep its column as notes"
	if r.header.mapping.written != nil {
		help += ", or list it under " + r.header.mapping.path(ignoreKey)
	}
	if r.header.purpose == ofPoints {
		help = choiceHelp(r.header.cells[unused[0]].Text, "headings", fieldNames(r.header.fields)) + "; " + help
	} else if len(missing) > 0 {
		help = "optional columns that are missing and use their defaults: " + strings.Join(missing, ", ") + "; " + help
	}
	f := faultf(help, "%s", unusedText(columns))
	if r.header.purpose == ofPoints {
		f = r.proposals.withProposal(f)
	}
	code := warning.UnusedInput
	mayBeMeant := func(c *column) bool {
		return slices.ContainsFunc(unused, func(i int) bool { return r.header.isForeign(i) && c.isMeantBy(r.header.cells[i].Text) })
	}
	if slices.ContainsFunc(r.header.missingColumns(), mayBeMeant) {
		code = warning.UnknownName // It fits several missing columns, so none was proposed.
	}
	r.log.warn(code, r.header.cells[unused[0]], "", f)
	r.use.Warning, r.use.Unused = *r.log.lastWarning(), columns
}
