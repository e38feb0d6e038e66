package scenario

import (
	"io"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/parquettext"
	"github.com/simnode/simnode/scenario/internal/workbook"
	"github.com/simnode/simnode/textfile"
)

// Limits on a table. Sizes are in bytes.
const (
	maxTable = csvtext.MaxTable
	// maxStreamed limits a streamed table, as a file and as text.
	maxStreamed = 64 << 30
	// maxTableProblems bounds how many problems of one table are listed.
	maxTableProblems = 20
)

type cell = csvtext.Cell

// tableFile records the positions of a table's rows and headings, for messages.
type tableFile struct {
	path string
	// lines holds the line number of each data row.
	lines rowLines
	parquetFindings
	// headings holds the place of each declared column that has values.
	headings map[string]place
	// missing holds column.missing by the column's name.
	missing map[string][]int
	// units holds column.writtenUnit by the column's name.
	units map[string]string
	// export names the known export that the table is, or is empty.
	export string
	use    columnUse
	// features is tableReader.allFeatures.
	features []string
}

// openTable returns a reader of the table that n names and the file to close, or nil after a problem.
func (b *binder) openTable(f *field, path string, n *node) (*tableReader, io.Closer) {
	if !b.openable(path, n, maxTable, tooLargeTable()) {
		return nil, nil
	}
	file, fault := openChosen(b.files, n.Text)
	if fault != nil {
		b.add(n.At, path, fault)
		return nil, nil
	}
	r := newTableReader(f, path, shownName(b.files, n.Text), file, &b.problemList)
	r.calendar = &b.calendar
	r.team = b.options.Team
	r.isSpared = b.options.isSpared()
	r.mapping = b.mappings.use(path, n.Text)
	return r, file
}

// tableFile returns the positions of what has been read.
func (t *tableReader) tableFile() *tableFile {
	table := &tableFile{path: t.file, lines: t.lines, parquetFindings: t.parquetFindings,
		headings: map[string]place{}, missing: map[string][]int{}, units: map[string]string{}}
	if t.header.export != nil {
		table.export = t.header.export.name
	}
	table.features = t.allFeatures()
	table.use = t.use
	table.use.Read = t.readHeadings()
	for _, c := range t.columns {
		table.missing[c.name] = c.missing
		table.units[c.name] = c.writtenUnit
		if c.at >= 0 && t.hasValues[c.at] {
			table.headings[c.name] = t.place(t.header.cells[c.at].Line, t.header.cells[c.at].Column)
		}
	}
	return table
}

// tableReader reads one table in any of the formats that spreadsheets and people write. It returns
// the same rows as for the equivalent plain CSV or, if the table is ambiguous, reports a problem
// that names the cause.
type tableReader struct {
	field     *field
	path      string
	file      string
	input     io.Reader
	problems  *problemList
	spellings spellings
	calendar  *calendar
	// ofPoints is set for a sweep's table of points. A column that it lacks has no default, and one
	// that it has cannot be empty.
	ofPoints bool
	// ofParam is set for the table of a Go model's parameter.
	ofParam bool
	// recorded is set for a recording; see Node.Recording.
	recorded bool
	// isSpared is set if an earlier release has stored the work.
	isSpared bool
	// listsMissing is set if the table must answer Table.Missing.
	listsMissing bool
	// team reads blocks of about blockBytes in parallel.
	team       parallel.Team
	blockBytes int
	// isDraft is set in a reader of one block; see newDraft.
	isDraft bool
	// stream is the text of a streamed table, which is read in place of input.
	stream *textStream
	// shared, unless nil, is read in place of input.
	shared *sharedFile
	// split, unless nil, holds rows of shared that need not be scanned again.
	split splitRows
	// misencoded is nil unless the text has been refused for its encoding.
	misencoded *textfile.EncodingError
	// problemCount counts the table's problems, listed or not.
	problemCount int
	// last is the place of the last problem listed.
	last place

	// parquet holds the columns of a Parquet file, in the order of the header.
	parquet []parquettext.Column
	doubts  []parquettext.Doubt
	parquetFindings
	// sheet is set for a workbook.
	sheet *tableSheet
	// joined is set if two columns hold the days and the times of day of the rows.
	joined joinedTimes
	// features names what its rows have been found to have; see package feature.
	features []string
	// use lacks Read, which tableFile adds.
	use columnUse

	header  tableHeader
	columns []*column
	// scanner is at the next row.
	scanner csvtext.Scanner
	// body stays at the first row below the header.
	body csvtext.Scanner
	// width is the number of cells in the first row.
	width int
	// nextLine is the line after the previous row.
	nextLine int
	// proven holds the decimal marks that the table's numbers prove. It is valid once surveyed is
	// set.
	proven   quantity.Marks
	surveyed bool
	rowFindings
	mappedTable
}

// rowFindings is what the rows so far have shown. tableReader.adopt joins those of two blocks.
type rowFindings struct {
	// count is the number of data rows, good or bad.
	count int
	lines rowLines
	// oddRows counts the rows of a recording that cannot be read.
	oddRows oddCells
	// usedSums is set once a row has been compared with the sums of the rows above it.
	usedSums bool
	// endsWithMeanLabel is set if the last row has a label such as Average.
	endsWithMeanLabel bool
	// doubtedLine is the line of the last row, if isSummary has reported that it may be a total.
	doubtedLine int
	// hasValues records, for each column of the header, whether any row has a value in it.
	hasValues []bool
	// gaps counts the empty rows above data rows.
	gaps warnedCells
}

func newTableReader(f *field, path, file string, r io.Reader, to *problemList) *tableReader {
	return &tableReader{
		field: f, path: path, file: file, input: r, problems: to,
		spellings: spellings{}, calendar: &calendar{}, blockBytes: blockBytes,
	}
}

func tooLargeTable() *fault { return csvtext.TooLarge(maxTable) }

// readText reads, unpacks and decodes the whole table.
func (t *tableReader) readText() (string, *fault) {
	if t.shared != nil {
		return t.shared.textFor(t)
	}
	data, f := readWhole(t.input, maxTable, tooLargeTable())
	if f != nil {
		return "", f
	}
	return t.decode(data)
}

// decode returns the text of a table's file.
func (t *tableReader) decode(data []byte) (string, *fault) {
	if workbook.Is(t.file, inMemory(data)) {
		return t.openSheet(inMemory(data))
	}
	data, err := textfile.Gunzip(data, maxTable)
	if err != nil {
		return "", faultf("", "%v", err)
	}
	file := inMemory(data)
	if parquettext.IsParquet(file) {
		table, f := t.openParquet(file, maxTable)
		if f != nil {
			return "", f
		}
		return table.Text()
	}
	text, err := textfile.Decode(migrateText(data, t.isSpared))
	return string(text), t.decodingFault(err)
}

// read returns the rows as a slice. Rows with problems are left out.
func (t *tableReader) read() reflect.Value {
	if !t.begin() {
		return reflect.MakeSlice(t.field.typ, 0, 0)
	}
	t.findDates()
	rows := t.readBlocks()
	t.finish()
	return rows
}

// endOfTable is an offset after all rows.
const endOfTable = math.MaxInt64

// readRows consumes the rows up to an offset. It passes each row that has no problem to take, in a
// value that the next row replaces.
func (t *tableReader) readRows(typ reflect.Type, end int64, take func(reflect.Value)) {
	value := reflect.New(typ).Elem()
	t.eachRowUntil(end, func(row []cell) bool {
		ok := (t.recorded && t.readRecorded(row, value)) || (!t.recorded && !t.isSummary(row) && t.readRow(row, value))
		if ok {
			take(value)
		}
		return ok
	})
}

// finish reports what is known only after the last row.
func (t *tableReader) finish() {
	t.reportUnlisted()
	if t.reportOdd(); t.problemCount == 0 {
		t.warnOfTable()
	}
}

// begin reads the file and its header, and reports whether the rows can be read.
func (t *tableReader) begin() bool {
	text, fault := t.readText()
	if fault != nil {
		line, column := t.textPosition()
		t.problem(line, column, "", fault)
		return false
	}
	if !t.readHeader(csvtext.Scanner{Text: text}) {
		return false
	}
	if t.shared != nil {
		t.split = t.shared.splitFor(t)
	}
	return true
}

// eachRow consumes the rows below the header. read reports whether it has taken a row as data.
func (t *tableReader) eachRow(read func([]cell) bool) {
	t.eachRowUntil(endOfTable, read)
	t.reportUnlisted()
}

func (t *tableReader) eachRowUntil(end int64, read func([]cell) bool) {
	buffer := make([]cell, 0, len(t.header.cells)+1)
	for t.scanner.Offset() < end {
		t.nextLine = t.scanner.Line
		row, err := t.nextRow(&t.scanner, buffer)
		// A misplaced quote that takes further lines with it is more than one odd row.
		if err != nil && t.recorded && t.scanner.Line == err.Line && *err.Flaw == *csvtext.MisplacedQuote() {
			t.count++
			t.oddRows.note(cell{Line: err.Line, Column: err.Column}, err.Flaw)
			continue
		} else if err != nil {
			t.problem(err.Line, err.Column, "", err.Flaw)
			continue
		}
		if row == nil {
			break
		}
		if row[0].Line > t.nextLine {
			t.gaps.note(cell{Line: t.nextLine})
		}
		if !t.isDecoration(row) && read(t.translate(row)) {
			t.lines.add(row[0].Line)
		}
	}
}

// reportUnlisted reports the number of problems that were only counted.
func (t *tableReader) reportUnlisted() {
	if more := t.problemCount - maxTableProblems; more > 0 {
		t.problems.add(t.last, t.path, faultf("fix these first", "and %d more problems in this table", more))
	}
}

// rows iterates over the well-formed rows below the header without consuming them.
func (t *tableReader) rows(yield func([]cell) bool) {
	s := t.body
	if t.stream != nil {
		s.More = t.stream.from(s.Passed + int64(len(s.Text)))
	}
	t.scanRows(&s, endOfTable, yield)
}

// scanRows advances a scanner to an offset, and yields the well-formed rows on the way.
func (t *tableReader) scanRows(s *csvtext.Scanner, end int64, yield func([]cell) bool) {
	buffer := make([]cell, 0, len(t.header.cells)+1)
	for s.Offset() < end && s.Fill() {
		if row, _ := t.nextRow(s, buffer); row != nil && !t.isDecoration(row) && !yield(t.translate(row)) {
			return
		}
	}
}

// place returns a position in the table. The header of a Parquet file has none.
func (t *tableReader) place(line, column int) place {
	if line == 0 {
		column = 0
	} else if t.sheet != nil {
		column = t.sheet.Column(column - 1)
	}
	return t.placeIn(t.file, line, column)
}

// problem reports a fault in the table. Faults beyond maxTableProblems are only counted.
func (t *tableReader) problem(line, column int, name string, f *fault) {
	t.problemCount++
	if t.problemCount > maxTableProblems {
		return
	}
	path := t.path
	if name != "" {
		path = join(path, name)
	}
	t.last = t.place(line, column)
	t.problems.add(t.last, path, f)
}

// readRow reads the cells of one row into to.
func (t *tableReader) readRow(row []cell, to reflect.Value) bool {
	if !t.accepts(row) {
		return false
	}
	to.SetZero()
	before := t.problemCount
	for _, c := range t.columns {
		if v := t.readCell(c, row); v.IsValid() {
			to.FieldByIndex(c.path).Set(v)
		}
		c.setPresence(to, c.in(row).Text)
		t.noteIfMissing(c, row)
	}
	return t.problemCount == before
}

// accepts counts a data row, and reports whether its cells line up with their headings.
func (t *tableReader) accepts(row []cell) bool {
	fault := t.countRow(row)
	if fault != nil {
		t.problem(row[0].Line, 1, "", fault)
	}
	return fault == nil
}

// countRow is accepts, but leaves the fault to its caller.
func (t *tableReader) countRow(row []cell) *fault {
	t.count++
	if fault := t.checkWidth(row); fault != nil {
		return fault
	}
	for i, has := range t.hasValues[:min(len(row), len(t.hasValues))] {
		if !has {
			t.hasValues[i] = row[i].Text != ""
		}
	}
	return nil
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
		t.problem(at.Line, at.Column, "", fault)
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
	if fault := t.sheetFault(c, at); fault != nil {
		return reflect.Value{}, at, fault
	}
	// Tab-separated files commonly have no quoting at all, and in an angle a quote marks seconds.
	if i := strings.IndexByte(at.Text, '"'); i >= 0 && !at.Quoted && t.scanner.Separator != '\t' && c.measure.Dimension != quantity.Angle {
		return reflect.Value{}, cell{Line: at.Line, Column: at.Column + i}, csvtext.MisplacedQuote()
	}
	v, fault := t.cachedValue(c, at.Text)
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
		t.noteAssumptions(c, at, v)
	}
	return v, at, nil
}

// cellProblem reports a bad cell along with its likely cause.
func (t *tableReader) cellProblem(c *column, row []cell, f *fault) {
	at := row[max(c.at, 0)]
	if t.problemCount < maxTableProblems && t.sheetFault(c, c.in(row)) == nil {
		if c.order == "" && t.calendar.dateDoubt(at.Text) == nil {
			f = c.withNumberHelp(at.Text, f)
		}
		switch merged := t.mergedHeaderHelp(row); {
		case merged != "":
			f.Help = merged
		case csvtext.Filled(row) == 1 && len(row) > 2:
			f.Help += "; if this row is a note or a subheading, remove it"
		case t.count == 1 && c.numeric() && at.Text != "" && numberHelp(at.Text) == "" && !slices.ContainsFunc(row, func(x cell) bool { return c.looksValid(x.Text) }):
			f.Help += "; if this is a row of units or a second header row, remove it"
		}
	}
	t.problem(at.Line, at.Column, c.name, t.withValuesProposal(c, row, f))
}
