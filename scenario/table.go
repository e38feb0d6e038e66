package scenario

import (
	"io"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/textfile"
)

// Limits on a table. Sizes are in bytes.
const (
	maxTable = 256 << 20
	// maxStreamed limits a streamed table, as a file and as text.
	maxStreamed = 64 << 30
	// maxRow limits the size of a row, which an unclosed quote can make as long as the file.
	maxRow = 1 << 20
	// maxTableProblems bounds how many problems of one table are listed.
	maxTableProblems = 20
)

// tableFile records the positions of a table's rows and headings, for messages.
type tableFile struct {
	path string
	// lines holds the line number of each data row.
	lines rowLines
	// headings holds the place of each declared column that has values.
	headings map[string]place
}

// bindTable reads the table that n names.
func (l *loader) bindTable(f *field, path string, n *node, to reflect.Value) {
	if n.text == "" && f.hasDefault && f.defaultText == "" {
		return // The empty default means that there is no table.
	}
	if f.streamed {
		l.bindStream(f, path, n, to)
		return
	}
	if !l.openable(path, n, maxTable, tooLargeTable()) {
		return
	}
	file, fault := l.files.open(n.text)
	if fault != nil {
		l.add(n.at, path, fault)
		return
	}
	defer file.Close()
	name := l.files.shown(n.text)
	r := newTableReader(f, path, name, file, &l.problemList)
	r.spellings, r.calendar = l.spellings, &l.calendar
	if slices.ContainsFunc(l.fields, func(f *field) bool { return f.streamed }) {
		r.spellings = nil // Its names have to match those of the streamed table.
	}
	if l.verbatim() {
		to.Set(r.readVerbatim())
	} else {
		to.Set(r.read())
	}
	l.tables[f.name] = r.tableFile()
}

// tableFile returns the positions of what has been read.
func (t *tableReader) tableFile() *tableFile {
	table := &tableFile{t.file, t.lines, map[string]place{}}
	for _, c := range t.columns {
		if c.at >= 0 && t.hasValues[c.at] {
			table.headings[c.name] = t.place(t.header[c.at].line, t.header[c.at].column)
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
	// stream is the text of a streamed table, which is read in place of input.
	stream *textStream
	// problemCount counts the table's problems, listed or not.
	problemCount int
	// last is the place of the last problem listed.
	last place

	// parquet holds the columns of a Parquet file, in the order of the header.
	parquet []parquetColumn

	header  []cell
	columns []*column
	// scanner is at the next row.
	scanner scanner
	// body stays at the first row below the header.
	body scanner
	// width is the number of cells in the first row.
	width int
	// count is the number of data rows so far, good or bad.
	count int
	// nextLine is the line after the previous row.
	nextLine int
	lines    rowLines
	// proven holds the decimal marks that the table's numbers prove. It is valid once surveyed is
	// set.
	proven   quantity.Marks
	surveyed bool
	// hasValues records, for each column of the header, whether any row has a value in it.
	hasValues []bool
	// gaps counts the empty rows above data rows.
	gaps warnedCells
}

func newTableReader(f *field, path, file string, r io.Reader, to *problemList) *tableReader {
	return &tableReader{field: f, path: path, file: file, input: r, problems: to, spellings: spellings{}, calendar: &calendar{}}
}

func tooLargeTable() *fault { return tableBeyond(maxTable) }

func tableBeyond(limit int64) *fault {
	return faultf("remove unused columns and rows", "the table is larger than %s", bytesize.MiB(limit))
}

// readText reads, unpacks and decodes the whole table.
func (t *tableReader) readText() (string, *fault) {
	data, f := readAtMost(t.input, maxTable)
	if f != nil {
		return "", f
	}
	if len(data) > maxTable {
		return "", tooLargeTable()
	}
	data, err := textfile.Gunzip(data, maxTable)
	if err != nil {
		return "", faultf("", "%v", err)
	}
	file := inMemory(data)
	if t.scanner.byRow = isParquet(file); t.scanner.byRow {
		text, columns, f := parquetText(file)
		t.parquet = columns
		return text, f
	}
	text, err := textfile.Decode(data)
	if err != nil {
		return "", faultf("", "%v", err)
	}
	return string(text), nil
}

// read returns the rows as a slice. Rows with problems are left out.
func (t *tableReader) read() reflect.Value {
	rows := reflect.MakeSlice(t.field.typ, 0, 0)
	if !t.begin() {
		return rows
	}
	t.findDates()
	t.readRows(t.field.typ.Elem(), func(row reflect.Value) { rows = reflect.Append(rows, row) })
	return rows
}

// readRows passes each row that has no problem to take, in a value that the next row replaces.
func (t *tableReader) readRows(typ reflect.Type, take func(reflect.Value)) {
	value := reflect.New(typ).Elem()
	t.eachRow(func(row []cell) bool {
		ok := !t.isSummary(row) && t.readRow(row, value)
		if ok {
			take(value)
		}
		return ok
	})
	if t.problemCount == 0 {
		t.warnOfTable()
	}
}

// begin reads the file and its header, and reports whether the rows can be read.
func (t *tableReader) begin() bool {
	text, fault := t.readText()
	if fault != nil {
		t.problem(t.scanner.firstLine(), 1, "", fault)
		return false
	}
	return t.readHeader(scanner{text: text})
}

// eachRow consumes the rows below the header. read reports whether it has taken a row as data.
func (t *tableReader) eachRow(read func([]cell) bool) {
	buffer := make([]cell, 0, len(t.header)+1)
	for {
		t.nextLine = t.scanner.line
		row, err := t.scanner.next(buffer)
		if err != nil {
			t.problem(err.line, err.column, "", err.fault)
			continue
		}
		if row == nil {
			break
		}
		if row[0].line > t.nextLine {
			t.gaps.note(cell{line: t.nextLine})
		}
		if !t.isDecoration(row) && read(row) {
			t.lines.add(row[0].line)
		}
	}
	if more := t.problemCount - maxTableProblems; more > 0 {
		t.problems.add(t.last, t.path, faultf("fix these first", "and %d more problems in this table", more))
	}
}

// rows iterates over the well-formed rows below the header without consuming them.
func (t *tableReader) rows(yield func([]cell) bool) {
	buffer := make([]cell, 0, len(t.header)+1)
	s := t.body
	if t.stream != nil {
		s.more = t.stream.from(s.passed + int64(len(s.text)))
	}
	for s.fill() {
		if row, _ := s.next(buffer); row != nil && !t.isDecoration(row) && !yield(row) {
			return
		}
	}
}

// place returns a position in the table. The header of a Parquet file has none.
func (t *tableReader) place(line, column int) place {
	if line == 0 {
		column = 0
	}
	return place{t.file, line, column}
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
	}
	return t.problemCount == before
}

// accepts counts a data row, and reports whether its cells line up with their headings.
func (t *tableReader) accepts(row []cell) bool {
	t.count++
	if fault := t.checkWidth(row); fault != nil {
		t.problem(row[0].line, 1, "", fault)
		return false
	}
	for i, c := range row[:min(len(row), len(t.header))] {
		t.hasValues[i] = t.hasValues[i] || c.text != ""
	}
	return true
}

// readCell returns the value of a column in a row. It is invalid if the cell has a problem, or
// leaves the column its zero value.
func (t *tableReader) readCell(c *column, row []cell) reflect.Value {
	at := c.in(row)
	// Tab-separated files commonly have no quoting at all, and in an angle a quote marks seconds.
	if i := strings.IndexByte(at.text, '"'); i >= 0 && !at.quoted && t.scanner.separator != '\t' && c.measure.Dimension != quantity.Angle {
		t.problem(at.line, at.column+i, "", misplacedQuote())
		return reflect.Value{}
	}
	v, fault := t.value(c, at.text)
	if fault == nil {
		fault = c.unique(v, at, row[0].line, t.scanner.lineWord())
	}
	if fault != nil {
		t.cellProblem(c, row, fault)
		return reflect.Value{}
	}
	if v.IsValid() && !c.isMissing(at.text) {
		c.total += magnitude(v)
		c.subtotal += magnitude(v)
		t.noteAssumptions(c, at, v)
	}
	return v
}

// cellProblem reports a bad cell along with its likely cause.
func (t *tableReader) cellProblem(c *column, row []cell, f *fault) {
	at := row[max(c.at, 0)]
	if t.problemCount < maxTableProblems {
		f = c.withNumberHelp(at.text, f)
		switch {
		case filled(row) == 1 && len(row) > 2:
			f.Help += "; if this row is a note or a subheading, remove it"
		case t.count == 1 && c.numeric() && at.text != "" && numberHelp(at.text) == "" && !slices.ContainsFunc(row, func(x cell) bool { return c.looksValid(x.text) }):
			f.Help += "; if this is a row of units or a second header row, remove it"
		}
	}
	t.problem(at.line, at.column, c.name, f)
}
