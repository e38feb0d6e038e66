package scenario

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/reading/quantity"
)

// This file finds the row of the header, and checks the rows around it. A header is one row.

// The search for the header covers this many rows and bytes at the start of a table.
const (
	maxTitleRows  = 100
	maxTitleBytes = 64 << 10
)

// headerRow is a row that may be the header.
type headerRow struct {
	row   []cell
	above [][]cell
	after csvtext.Scanner
	score int
}

// findHeader chooses the separator and the first row that name the most columns, and leaves the
// scanner after that row. It returns the rows above it.
func (b *headingBinder) findHeader(start csvtext.Scanner) (above [][]cell, _ *csvtext.Error) {
	if source := b.header.source; source.facts().hasSchema {
		b.scanner = source.starts(start)[0]
		header, err := b.scanner.Row(nil)
		b.header.cells = header
		return nil, err
	}
	candidates, broken := b.headerCandidates(start)
	b.team.Each(len(candidates), func(i int) { candidates[i].score = b.header.score(candidates[i].row) })
	if len(candidates) == 0 {
		return nil, broken
	}
	best := slices.MaxFunc(candidates, func(a, b headerRow) int { return a.score - b.score })
	if b.header.lacksRequired(best.row) {
		best = b.header.likeliest(best, candidates)
	}
	b.header.cells, b.scanner = best.row, best.after
	if best.score > 0 {
		return best.above, nil
	}
	return nil, broken
}

// headerCandidates returns the first rows with each separator, or only the very first row if that
// names all columns. broken is the error of the very first row.
func (b *headingBinder) headerCandidates(start csvtext.Scanner) (candidates []headerRow, broken *csvtext.Error) {
	perfect := len(b.header.fields) * scoreOf(identical)
	for i, s := range b.header.source.starts(start) {
		var rows [][]cell
		for len(rows) <= maxTitleRows && s.Offset() < maxTitleBytes && s.Fill() {
			row, err := s.Next(nil)
			if i == 0 && len(rows) == 0 {
				broken = err
			}
			if row != nil {
				candidates = append(candidates, headerRow{row: row, above: rows, after: s})
				if len(candidates) == 1 && b.header.score(row) == perfect {
					return candidates, broken
				}
			}
			rows = append(rows, row)
		}
	}
	return candidates, broken
}

// checkTitle refuses a row above the header that must not be skipped: data, or a statement of
// units.
func (b *headingBinder) checkTitle(row []cell) {
	misfit := func(c *column) bool {
		text := c.in(row).Text
		return !(c.optional && c.isMissing(text)) && !c.looksValid(text)
	}
	if len(row) == len(b.header.cells) && csvtext.Filled(row) > 1 && !slices.ContainsFunc(b.header.columns, misfit) {
		b.log.problem(row[0].Line, 1, "", faultf("move the header to the top, or remove the row if it is a title",
			"this row looks like data but is above the header in %s %d", b.body.lineWord(), b.header.cells[0].Line))
		return
	}
	for at, h := range row {
		b.checkTitleName(at, h)
		list := strings.Fields(h.Text)
		for i, word := range list {
			announced := i > 0 && slices.Contains([]string{"in", "unit", "units", "x", "×"}, strings.ToLower(strings.Trim(list[i-1], "([:")))
			inBrackets := word[0] == '(' || word[0] == '['
			isBareScale := isScale(word) && (i == 0 || quantity.Digits(list[i-1]) == 0)
			if len(list) == 1 || inBrackets || announced || isBareScale {
				b.checkTitleUnit(h, bareUnit(word))
			}
		}
	}
}

// checkTitleName refuses the name of a missing column above a heading that is empty or only a unit.
func (b *headingBinder) checkTitleName(at int, h cell) {
	if at >= len(b.header.cells) {
		return
	}
	below := b.header.cells[at].Text
	if _, unit := quantity.SpelledUnit(bareUnit(below)); !unit && below != "" && strings.IndexAny(below, "([") != 0 {
		return
	}
	for _, c := range b.header.columns {
		if like, _ := c.namedBy(h.Text); c.at < 0 && like != unlike {
			b.log.problem(h.Line, h.Column, c.name, faultf("put all headings in one row", "the heading %s is above the header in %s %d",
				quote(h.Text), b.body.lineWord(), b.header.cells[0].Line))
		}
	}
}

// isScale reports whether a word on its own says that numbers are in thousands or millions.
func isScale(word string) bool {
	const scales = "000 000s 1000s x1000 thousands millions billions tsd tausend mio millionen milliers millones migliaia milioni milhares duizend тыс млн"
	return slices.Contains(strings.Fields(scales), fold(strings.ReplaceAll(word, "×", "x")))
}

func (b *headingBinder) checkTitleUnit(h cell, word string) {
	u, known := quantity.SpelledUnit(word)
	scale := isScale(word) || (slices.Contains([]string{"thousand", "million", "1000"}, fold(word)) && h.Text != "1000")
	for _, c := range b.header.columns {
		other := known && u.Dimension == c.measure.Dimension && u.Ratio().Cmp(c.measure.Ratio) != 0
		if c.at >= 0 && c.numeric() && c.unit == "" && (scale || other) {
			b.log.problem(h.Line, h.Column, c.name, faultf("put the unit in the column's heading, or convert the values and remove this row",
				"the title above the header contains %s, which may be the unit of this column", quote(word)))
		}
	}
}

const oneRowHelp = "put all headings in one row, and remove the other row"

// refuseSplitHeader reports a header of several rows, if the row that was taken for the header
// lacks a heading that is needed or has one twice. above holds the rows above that row.
func (b *headingBinder) refuseSplitHeader(above [][]cell) (refused bool) {
	if b.header.source.facts().hasSchema || !b.header.isWrong() {
		return false
	}
	if h, over, ok := b.header.source.mergedHeading(b.header.cells[0].Line); ok {
		b.log.problem(h.Line, h.Column, "", faultf("unmerge the cells, "+oneRowHelp,
			"the header has more than one row: the heading %s is merged over %v", quote(h.Text), over))
		return true
	}
	ahead := b.scanner
	below, _ := ahead.Next(nil)
	for _, row := range append(slices.Clone(above[max(len(above)-1, 0):]), below) {
		const title = 1 // cell
		if h, ok := b.header.lackedHeadingIn(row); ok && csvtext.Filled(row) > title {
			b.log.problem(h.Line, h.Column, "", faultf(oneRowHelp,
				"the header has two rows: the heading %s is in %s %d, but others are in %[2]s %[4]d",
				quote(h.Text), b.scanner.LineWord(), h.Line, b.header.cells[0].Line))
			return true
		}
	}
	return false
}

// warnOfHeadingAmongUnits refuses the name of a missing column in the row of units.
func (b *headingBinder) warnOfHeadingAmongUnits(units []cell) {
	h, ok := b.header.lackedHeadingIn(units)
	if ok && b.header.columnAt(slices.Index(units, h)) == nil {
		b.log.warn(warning.Refused, h, "", faultf("move it up into the row of the other headings",
			"the heading %s is in the row of units, so its column is not used", quote(h.Text)))
	}
}

// warnOfHeadingInFirstRow warns of the name of a missing column in a first row without numbers. The
// lower row of a header has empty cells, where the upper one has the whole heading.
func (b *headingBinder) warnOfHeadingInFirstRow(row []cell) {
	h, ok := b.header.lackedHeadingIn(row)
	if ok && csvtext.Filled(row) < csvtext.Filled(b.header.cells) && b.header.columnAt(slices.Index(row, h)) == nil {
		b.log.warn(warning.UnknownName, h, "", faultf(oneRowHelp,
			"%s looks like a heading, but its row is read as data, and its column is not used", quote(h.Text)))
	}
}
