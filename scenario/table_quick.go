package scenario

import (
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/parquettext"
)

// quickReader reads a typical large table in one pass. It stores plain numbers and texts directly,
// and leaves every other cell or row to its tableReader. It assumes that the table has no problem,
// no key twice and, between commas, no decimal comma. If that turns out to be wrong it gives up,
// and a new tableReader starts again. So rows, problems and warnings are those of a tableReader.
type quickReader struct {
	*tableReader
	// targets has an element for each of tableHeader.columns.
	targets []*quickColumn
	row     reflect.Value
	take    func(reflect.Value)
	// assumesPoint is set if the decimal marks have not been surveyed.
	assumesPoint bool
	// allNamed is set if no heading is empty.
	allNamed bool
	// allHaveValues is set once no element of hasValues is false.
	allHaveValues bool
	gaveUp        bool
}

// canReadQuickly reports whether a quickReader can take the rows, once the header has been read.
// Only cells of text are translated.
func (t *tableReader) canReadQuickly() bool { return !t.body.changesCells() || !t.scanner.ByRow }

// quickRows is readQuickly for a table that is kept as a slice.
func (t *tableReader) quickRows() (rows reflect.Value, ok bool) {
	const rowsPerPart = 1024
	var parts []reflect.Value
	ok = t.readQuickly(t.field.typ.Elem(), func(row reflect.Value) {
		if t.lines.count%rowsPerPart == 0 {
			part := reflect.New(t.field.typ).Elem()
			part.Grow(rowsPerPart)
			parts = append(parts, part)
		}
		appendRow(parts[len(parts)-1], row)
	})
	if !ok {
		return rows, false
	}
	rows = t.noRows()
	t.appendParts(rows, parts)
	return rows, true
}

// readQuickly reads all that follows the header, and passes the rows to take as readRows does. If
// it returns false, t and the rows so far must be discarded.
func (t *tableReader) readQuickly(row reflect.Type, take func(reflect.Value)) bool {
	t.settleDates()
	q := &quickReader{tableReader: t, row: reflect.New(row).Elem(), take: take}
	q.allNamed = csvtext.Filled(t.header.cells) == len(t.header.cells)
	q.assumesPoint = t.scanner.Separator == ','
	if q.assumesPoint {
		t.cells.surveyed = true
	} else {
		t.cells.surveyMarks()
	}
	for _, c := range t.header.columns {
		c.suspects = map[uint64]bool{} // Keys are compared at the end.
		q.targets = append(q.targets, q.newColumn(c))
	}
	if t.body.stream != nil && t.body.stream.parquet != nil {
		q.readParquet(t.body.stream.parquet.Rows())
	} else {
		q.readCSV()
	}
	repeatsKey := func(c *quickColumn) bool { return len(c.hashes.repeated()) > 0 }
	if q.failed() || slices.ContainsFunc(q.targets, repeatsKey) {
		return false
	}
	t.finish()
	return !q.failed()
}

func (q *quickReader) failed() bool {
	return q.gaveUp || q.log.count > 0 || (q.body.stream != nil && q.body.stream.failure != nil)
}

func (q *quickReader) readCSV() {
	q.eachRowUntil(endOfTable, func(row []cell) bool {
		if q.failed() {
			q.scanner = csvtext.Scanner{} // It has no further rows.
			return false
		}
		return q.takeCells(row)
	})
}

// takeCells reads a row of text, and reports whether it is data.
func (q *quickReader) takeCells(row []cell) bool {
	if q.scanner.AtEnd() || namesTotal(label(row).Text) {
		for _, c := range q.header.columns {
			q.checkMark(c, row)
		}
		if q.isSummary(row) {
			return false
		}
	}
	if q.isRegular(row) {
		q.count++
	} else if !q.accepts(row) {
		return false
	}
	for _, c := range q.targets {
		if c.at < 0 || c.at >= len(row) || !c.setText(row[c.at].Text) {
			q.setByRules(c, row)
		}
	}
	q.take(q.row)
	return true
}

// isRegular reports whether tableReader.accepts would only count a row.
func (q *quickReader) isRegular(row []cell) bool {
	q.allHaveValues = q.allHaveValues || !slices.Contains(q.header.hasValues, false)
	return q.allNamed && q.allHaveValues && len(row) == len(q.header.cells) && !strings.HasPrefix(row[0].Text, "#")
}

// setByRules reads a cell that is not plain.
func (q *quickReader) setByRules(c *quickColumn, row []cell) {
	if c.isSettled {
		return
	}
	q.checkMark(c.column, row)
	if v := q.readCell(c.column, row); v.IsValid() {
		c.to.Set(v)
		c.noteGiven()
	} else {
		c.to.SetZero()
	}
	c.setPresence(q.row, c.in(row).Text)
	q.noteIfMissing(c.column, row)
	c.isSettled = c.at < 0 && !c.key
}

// checkMark gives up at a number for which the survey of decimal marks matters.
func (q *quickReader) checkMark(c *column, row []cell) {
	text := c.in(row).Text
	if !q.assumesPoint || text == "" || !c.numeric() || c.stored.isTyped {
		return
	}
	switch n := cellNumeral(text); n.ValidMarks() {
	case quantity.DecimalComma:
		q.gaveUp = true
	case quantity.EitherMark:
		q.gaveUp = q.gaveUp || c.whole() || n.AsDecimal() == quantity.DecimalComma
	}
}

func (q *quickReader) readParquet(rows *parquettext.Rows) {
	// Under other headings, a row of numbers may be a repeated header or hold a split number.
	_, notNumber := strconv.ParseFloat(q.header.cells[0].Text, 64)
	named := notNumber != nil && q.allNamed
	cells := make([]cell, len(q.header.cells))
	for line := 1; rows.Left > 0 && !q.failed(); line++ {
		switch {
		case !rows.Next():
			q.gaveUp = true
		case named && rows.Left > 0 && !rows.Escaped && q.isData(rows.Values):
			q.takeValues(rows.Values, line, cells)
		default:
			q.takeLine(rows, line, cells)
		}
	}
}

// isData reports whether the first value of a row shows that the row is no total or decoration.
func (q *quickReader) isData(values []parquettext.Value) bool {
	for i := range values {
		v := &values[i]
		if v.IsEmpty() {
			continue
		}
		if v.Column.Kind != parquettext.Other {
			return true
		}
		text := v.Text()
		return text != q.header.cells[i].Text && strings.Trim(text, ruleMarks) != "" && !namesTotal(text)
	}
	return false
}

// takeValues reads a data row of a Parquet file. cells is a buffer for the values that need text.
func (q *quickReader) takeValues(values []parquettext.Value, line int, cells []cell) {
	q.count++
	if !q.allHaveValues {
		for i, has := range q.header.hasValues {
			q.header.hasValues[i] = has || !values[i].IsEmpty()
		}
		q.allHaveValues = !slices.Contains(q.header.hasValues, false)
	}
	cells[0].Line = line
	for _, c := range q.targets {
		if c.at >= 0 {
			v := &values[c.at]
			if c.setValue(v) {
				continue
			}
			cells[c.at] = cell{Text: v.Text(), Line: line, Column: c.at + 1, Quoted: v.Column.IsText}
		}
		q.setByRules(c, cells)
	}
	q.take(q.row)
	q.lines.add(line)
}

// takeLine reads the current row of a Parquet file as text.
func (q *quickReader) takeLine(rows *parquettext.Rows, line int, buffer []cell) {
	text := rows.Line()
	if rows.Left > 0 {
		text += "more" // The scanner must not be at its end. An empty row would make that wrong.
	}
	q.scanner = csvtext.Scanner{Text: text, Separator: ',', Line: line, ByRow: true}
	q.nextLine = line
	row, err := q.scanner.Row(buffer[:0])
	if err != nil || csvtext.Filled(row) == 0 {
		q.gaveUp = true
	} else if !q.body.isDecoration(row) && q.takeCells(row) {
		q.lines.add(line)
	}
}
