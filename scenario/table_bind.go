package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/sim"
)

// headingBinder finds the header of a table, and binds the model's columns to its headings. It
// fills in an empty header and body, and is then finished, so nothing copies it.
type headingBinder struct {
	header    *tableHeader
	body      *tableBody
	log       *tableLog
	proposals *proposer
	team      parallel.Team
	// scanner ends at the first row of the body.
	scanner csvtext.Scanner
}

// bind reports whether the header has got its columns, which may still have problems. start is at
// the start of the text.
func (b *headingBinder) bind(start csvtext.Scanner) bool {
	start.Fill()
	above, ok := b.takeHeader(start)
	if !ok {
		return false
	}
	h := b.header
	if h.purpose == ofRecording {
		recordingBinder{b}.bindColumns()
	} else {
		for _, f := range h.fields {
			h.columns = append(h.columns, b.findColumn(f))
		}
	}
	before := b.log.count
	b.checkMapping()
	isMappingSound := b.log.count == before
	b.body.beginAt(b.scanner) // The row of units is translated, which needs the separator.
	b.readUnitRow()
	b.body.beginAt(b.scanner)
	if len(separators(start.Text)) > 1 && b.isColumnWithCommas() {
		b.scanner.Separator = '\t'
		b.body.beginAt(b.scanner)
	}
	for _, c := range h.columns {
		b.assumeUnit(c)
		if c.at >= 0 {
			b.takeStored(c)
		} else if isMappingSound && h.purpose != ofPoints && c.tag.Get("rare") != "yes" {
			b.checkAbsent(c)
		}
	}
	for _, row := range above {
		if b.log.count == 0 {
			b.checkTitle(row)
		}
	}
	return true
}

// takeHeader finds the cells of the header, applies the mapping, and returns the rows above.
func (b *headingBinder) takeHeader(start csvtext.Scanner) (above [][]cell, ok bool) {
	if isJSON(start.Text) {
		b.log.problem(1, 1, "", faultf("export it as CSV", "the file is JSON, which cannot be read as a table"))
		return nil, false
	}
	above, err := b.findHeader(start)
	if err != nil {
		b.log.problem(err.Line, err.Column, "", err.Flaw)
		return nil, false
	}
	h := b.header
	if h.cells == nil {
		b.log.problem(1, 1, "", faultf("begin with a header: "+strings.Join(fieldNames(h.fields), ","), "the table is empty"))
		return nil, false
	}
	h.hasValues = make([]bool, len(h.cells))
	if b.isJournalHeader(h.cells) && !h.mapping.byName {
		h.mapping = tableMapping{}
	}
	h.renamings = h.mapping.renamings(h.cells)
	if h.mapping.choice(hiddenKey) == skipHidden {
		b.body.skipped = h.source.facts().hidden
	}
	return above, !b.refuseSplitHeader(above)
}

// assumeUnit settles the unit of a column's bare numbers, if the header has given none.
func (b *headingBinder) assumeUnit(c *column) {
	c.osmSpeed = c.at >= 0 && b.header.cells[c.at].Text == "maxspeed" && slices.Contains(c.also, "maxspeed")
	if c.osmSpeed && c.unit == "" {
		c.unit = "km/h"
	}
	c.unitAssumed = c.unit == "" && c.tag.Get("declared") != "yes" && !c.impliesUnit() && !b.header.isOSMnxLength(c)
}

// takeStored gives a column what its file says about it, and refuses one that cannot be read.
func (b *headingBinder) takeStored(c *column) {
	c.stored = b.header.source.stored(c.at)
	if c.stored.unreadable != "" {
		h := b.header.cells[c.at]
		b.log.problem(h.Line, h.Column, c.name, faultf("export it as a plain column of numbers, text, booleans, dates or times",
			"the column %s %s", quote(h.Text), c.stored.unreadable))
	}
}

// isColumnWithCommas reports whether the table is one column of numbers with commas in them. Such a
// file has no separator, so spreadsheets do not quote its cells.
func (b *headingBinder) isColumnWithCommas() bool {
	if len(b.header.cells) > 1 {
		return false
	}
	for row := range b.body.rows {
		if b.body.splitsNumber(row) {
			return true
		}
	}
	return false
}

// isJournalHeader reports whether the header is that of a table of inputs which a run has written.
func (b *headingBinder) isJournalHeader(row []cell) bool {
	names := sim.InputColumns()
	return b.log.path == inputsKey && len(row) >= len(names) &&
		slices.EqualFunc(row[:len(names)], names, func(h cell, name string) bool { return h.Text == name })
}

func (b *headingBinder) findColumn(f *field) *column {
	c := &column{field: f, at: -1}
	found, as := b.header.mappedHeadings(f)
	if len(found) == 0 {
		return c
	}
	h := b.header.cells[found[0]]
	c.at, c.utc = found[0], utcHeading.MatchString(fold(h.Text))
	if len(found) > 1 && b.header.renamings[found[1]].entry != nil {
		b.refuseTwoHeadings(c, found[1])
	} else if len(found) > 1 {
		second := b.header.cells[found[1]]
		b.log.problem(second.Line, second.Column, f.name, faultf("keep one", "two columns have this name: %s and %s", quote(h.Text), quote(second.Text)))
	}
	if e := b.header.renamings[c.at].entry; e != nil {
		_, unit := as.namedBy(e.Value.Text)
		b.setMappedUnit(c, h, unit)
		return c
	}
	_, unit := as.namedBy(h.Text)
	b.setUnit(c, h, unit)
	_, unit = f.cutHeading()
	b.setUnit(c, h, unit)
	return c
}

// checkAbsent reports a missing column. An optional one is reported only if an unused column
// resembles it in name and content, since those values would otherwise be silently lost.
func (b *headingBinder) checkAbsent(c *column) {
	if c.heading != "" {
		b.log.problem(b.header.cells[0].Line, 1, c.name, faultf(b.header.help(), "the table has no column %q", c.heading))
		return
	}
	rename, required := "", c.isRequired()
	for i, h := range b.header.cells {
		if required || !b.header.isSpare(i) || h.Text == "" || !c.resembles(h.Text) {
			continue
		}
		terms := termsOf(h.Text)
		isOfAnother := c.kind == textField && c.choices() == nil && slices.Index(terms, c.name) > 0 // route_name
		if !isOfAnother && b.body.couldHold(&column{field: c.field, at: i}) {
			help := fmt.Sprintf("if it is something else, list it under %s in the table's mapping, or add an empty column %q",
				ignoreKey, c.name)
			b.log.problem(h.Line, h.Column, c.name, b.proposals.withProposal(faultf(help,
				"the heading %s may refer to the optional column %q", quote(h.Text), c.name), c))
			return
		}
	}
	if len(c.also) > 0 {
		rename += "it may also be called " + strings.Join(c.also, ", ") + "; "
	}
	if c.isPlaneAxis() && slices.ContainsFunc(b.header.cells, func(h cell) bool { return hasWord(h.Text, "lat", "latitude") }) {
		rename = "the table has degrees, but these positions are in metres: " + degreesHelp + "; "
	}
	if required {
		b.log.problem(b.header.cells[0].Line, 1, c.name,
			b.proposals.withProposal(faultf(rename+b.header.help(), "the table has no column %q", c.name)))
	}
}

// isJSON reports whether a text begins as a JSON object or a list of them does. No CSV table can,
// since the quote would be misplaced.
func isJSON(text string) bool {
	const blanks = " \t\r\n"
	members, isObject := strings.CutPrefix(strings.TrimLeft(text, "["+blanks), "{")
	return isObject && strings.HasPrefix(strings.TrimLeft(members, blanks), `"`)
}
