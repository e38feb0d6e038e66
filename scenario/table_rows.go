package scenario

import (
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// This file has the reader's one pass over the rows.

// rowFindings is what the rows so far have shown. tableReader.adopt joins those of two blocks.
type rowFindings struct {
	// count is the number of data rows, good or bad.
	count int
	lines rowLines
	// oddRows counts the rows of a recording that cannot be read.
	oddRows oddCells
	// onGround lists the rows of a recording that are on the ground.
	onGround []int
	// gaps counts the empty rows above data rows.
	gaps warnedCells
}

// readRows consumes the rows up to an offset. It passes each row that has no problem to take, in a
// value that the next row replaces.
func (t *tableReader) readRows(typ reflect.Type, end int64, take func(reflect.Value)) {
	value := reflect.New(typ).Elem()
	recording := recordingReader{t.header, t.cells, &t.rowFindings, t.countRow, t.parseCell}
	t.eachRowUntil(end, func(row []cell) (ok bool) {
		if t.purpose == ofRecording {
			ok = recording.readRow(row, value)
		} else {
			ok = !t.isSummary(row) && t.readRow(row, value)
		}
		if ok {
			take(value)
		}
		return ok
	})
}

// eachRow consumes the rows below the header. read reports whether it has taken a row as data.
func (t *tableReader) eachRow(read func([]cell) bool) {
	t.eachRowUntil(endOfTable, read)
	t.log.reportUnlisted()
}

func (t *tableReader) eachRowUntil(end int64, read func([]cell) bool) {
	buffer := make([]cell, 0, len(t.header.cells)+1)
	for t.scanner.Offset() < end {
		t.nextLine = t.scanner.Line
		row, err := t.body.nextRow(&t.scanner, buffer)
		// A misplaced quote that takes further lines with it is more than one odd row.
		if err != nil && t.purpose == ofRecording && t.scanner.Line == err.Line && *err.Flaw == *csvtext.MisplacedQuote() {
			t.count++
			t.oddRows.note(cell{Line: err.Line, Column: err.Column}, err.Flaw)
			continue
		} else if err != nil {
			t.log.problem(err.Line, err.Column, "", err.Flaw)
			continue
		}
		if row == nil {
			break
		}
		if row[0].Line > t.nextLine {
			t.gaps.note(cell{Line: t.nextLine})
		}
		if !t.body.isDecoration(row) && read(t.body.translate(row)) {
			t.lines.add(row[0].Line)
		}
	}
}

// isSummary reports whether the row that has just been scanned holds totals or a note.
func (t *tableReader) isSummary(row []cell) bool {
	return t.totals.isSummary(row, rowPosition{above: t.count, isLast: t.scanner.AtEnd(), nextLine: t.nextLine})
}

// readRow reads the cells of one row into to.
func (t *tableReader) readRow(row []cell, to reflect.Value) bool {
	if !t.accepts(row) {
		return false
	}
	to.SetZero()
	before := t.log.count
	for _, c := range t.header.columns {
		if v := t.readCell(c, row); v.IsValid() {
			to.FieldByIndex(c.path).Set(v)
		}
		c.setPresence(to, c.in(row).Text)
		t.noteIfMissing(c, row)
	}
	return t.log.count == before
}

// accepts counts a data row, and reports whether its cells line up with their headings.
func (t *tableReader) accepts(row []cell) bool {
	fault := t.countRow(row)
	if fault != nil {
		t.log.problem(row[0].Line, 1, "", fault)
	}
	return fault == nil
}

// countRow is accepts, but leaves the fault to its caller.
func (t *tableReader) countRow(row []cell) *fault {
	t.count++
	if fault := t.checkWidth(row); fault != nil {
		return fault
	}
	for i, has := range t.header.hasValues[:min(len(row), len(t.header.hasValues))] {
		if !has {
			t.header.hasValues[i] = row[i].Text != ""
		}
	}
	return nil
}

// checkWidth returns a fault if the cells of a row may not line up with their headings.
func (t *tableReader) checkWidth(row []cell) *fault {
	if t.width == 0 {
		t.width = len(row)
	}
	if len(t.header.cells) > 1 && !row[0].Quoted && strings.HasPrefix(row[0].Text, "# ") {
		return faultf("remove the row or, if it is data, quote its first cell", "the row starts like a comment but has as many cells as the header")
	}
	spills := func(c *column) bool {
		return c.at+1 < len(t.header.cells) && t.header.cells[c.at+1].Text == "" && t.body.splits(c, row)
	}
	if slices.ContainsFunc(t.header.columns, spills) {
		return faultf("quote numbers with decimal or thousands commas, or give the column a heading", "a number is followed by digits in a column without a heading")
	}
	help := "quote text that contains commas"
	switch n := len(t.header.cells); {
	case len(row) <= n && csvtext.Filled(t.header.cells[len(row):]) == 0:
		return nil
	case len(row) == 1:
		help = "use the header's separator in every row, and begin a note with #"
	case len(row) < n:
		help = "keep the separators of empty cells"
	case len(row) == t.width && csvtext.Filled(row[n:]) == 0 && (t.count > 1 || !t.body.splitsNumber(row)):
		return nil // Every row ends with a separator.
	case t.body.splitsNumber(row):
		help = "quote text with commas and numbers with decimal or thousands commas; if all rows end with a comma, end the header with one too"
	case t.scanner.Separator != ',':
		help = "give every column a heading, and quote text that contains the separator"
	}
	return faultf(help, "the row has %d cells but the header has %d", len(row), len(t.header.cells))
}

// readCell returns the value of a column in a row. It is invalid if the cell has a problem, or
// leaves the column its zero value.
func (t *tableReader) readCell(c *column, row []cell) reflect.Value {
	if c.at < 0 && !c.key && c.parsedDefault.IsValid() {
		return c.parsedDefault // a table often lacks most of its columns
	}
	v, at, fault := t.parseCell(c, row)
	switch {
	case fault == nil:
	case at != c.in(row):
		t.log.problem(at.Line, at.Column, "", fault)
	case c.osmSpeed:
		c.odd.note(at, faultf(`expected km/h as in 50, or "30 mph"`, "%s is not a single speed limit", quote(at.Text)))
	default:
		t.cellProblem(c, row, fault)
	}
	return v
}

// parseCell is readCell, but leaves the fault to its caller. at is the cell, or the place of a
// misplaced quote in it.
func (t *tableReader) parseCell(c *column, row []cell) (_ reflect.Value, at cell, _ *fault) {
	at = c.in(row)
	if fault := c.sheetFault(at); fault != nil {
		return reflect.Value{}, at, fault
	}
	// Tab-separated files commonly have no quoting at all, and in an angle a quote marks seconds.
	if i := strings.IndexByte(at.Text, '"'); i >= 0 && !at.Quoted && t.scanner.Separator != '\t' && c.measure.Dimension != quantity.Angle {
		return reflect.Value{}, cell{Line: at.Line, Column: at.Column + i}, csvtext.MisplacedQuote()
	}
	v, fault := t.cells.cachedValue(c, at.Text)
	if fault == nil {
		fault = t.unique(c, v, at, row[0].Line)
	}
	if fault != nil {
		return reflect.Value{}, at, fault
	}
	c.notePresence(at, v)
	if v.IsValid() && !c.isMissing(at.Text) {
		if t.isDraft && c.numeric() {
			c.addends = append(c.addends, magnitude(v))
		}
		if c.numeric() {
			c.addToSums(magnitude(v))
		}
		t.cells.noteAssumptions(c, at, v)
	}
	return v, at, nil
}

// unique returns a fault if an earlier row has the same value in a key column.
func (t *tableReader) unique(c *column, v reflect.Value, at cell, line int) *fault {
	if !c.key || !v.IsValid() || (c.suspects != nil && !c.suspects[keyHash(v)]) {
		return nil
	}
	key := v.Interface()
	first, isRepeated := c.seen[key]
	if !isRepeated {
		c.noteKey(key, line)
		return nil
	}
	if file := t.header.source.facts(); file.parts != nil {
		return faultf("keep one", "duplicate %s: %s", quote(at.Text), file.rowsInParts(first, line))
	}
	return faultf("keep one", "duplicate %s: %ss %d and %d", quote(at.Text), t.body.lineWord(), first, line)
}

// noteIfMissing remembers that the current row has no value in a column, for Table.Missing.
func (t *tableReader) noteIfMissing(c *column, row []cell) {
	if t.listsMissing && c.at >= 0 && c.presenceOf(c.in(row).Text) != sim.CellGiven {
		c.missing = append(c.missing, t.lines.count)
	}
}

// cellProblem reports a bad cell along with its likely cause.
func (t *tableReader) cellProblem(c *column, row []cell, f *fault) {
	at := row[max(c.at, 0)]
	if !t.log.isFull() && c.sheetFault(c.in(row)) == nil {
		if c.order == "" && t.calendar.dateDoubt(at.Text) == nil {
			f = c.withNumberHelp(at.Text, f)
		}
		switch merged := t.header.mergedHeaderHelp(row); {
		case merged != "":
			f.Help = merged
		case csvtext.Filled(row) == 1 && len(row) > 2:
			f.Help += "; if this row is a note or a subheading, remove it"
		case t.count == 1 && c.numeric() && at.Text != "" && numberHelp(at.Text) == "" && !slices.ContainsFunc(row, func(x cell) bool { return c.looksValid(x.Text) }):
			f.Help += "; if this is a row of units or a second header row, remove it"
		}
	}
	if !t.log.isFull() {
		f = t.proposals.withValuesProposal(c, row, f)
	}
	t.log.problem(at.Line, at.Column, c.name, f)
}
