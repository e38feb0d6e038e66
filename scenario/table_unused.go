package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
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
	r.refuseBlankColumns()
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
