package scenario

import (
	"io"
	"reflect"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/formats/csvtext"
)

// A table is read in stages. Each is a type that lists what it needs, and none gets the reader.
//
//	tableSource    what the sort of file adds to its text   table_source.go
//	tableLog       the problems and warnings of all stages  table_log.go
//	headingBinder  finds the header, and binds the columns  table_bind.go
//	tableHeader    which heading is which column            table_header.go
//	tableBody      the rows, as often as they are needed    table_body.go
//	tableTimes     how dates and times are read             table_time.go
//	cellParser     the value of a cell                      table_cell.go
//	totalRows      which rows are no data                   table_totals.go
//	proposer       the mapping that would mend a problem    table_propose.go
//
// The tableReader makes them, passes once over the rows (table_rows.go), and then has the table
// reviewed (table_review.go).

// Limits on a table. Sizes are in bytes.
const (
	maxTable = csvtext.MaxTable
	// maxStreamed limits a streamed table, as a file and as text.
	maxStreamed = 64 << 30
	// maxTableProblems bounds how many problems of one table are listed.
	maxTableProblems = 20
)

type cell = csvtext.Cell

// tablePurpose says what a table is read for, where that changes the rules.
type tablePurpose uint8

const (
	ofScenario tablePurpose = iota
	// ofParam is the table of a Go model's parameter.
	ofParam
	// ofPoints is a sweep's table of points. A column that it lacks has no default, and one that it
	// has cannot be empty.
	ofPoints
	// ofRecording is a table of Node.Recording.
	ofRecording
)

// tableReader reads one table in any of the formats that spreadsheets and people write. It returns
// the same rows as for the equivalent plain CSV or, if the table is ambiguous, reports a problem
// that names the cause.
type tableReader struct {
	// The caller may set these until the reading begins.

	field     *field
	purpose   tablePurpose
	input     io.Reader
	mapping   tableMapping
	spellings spellings
	calendar  *calendar
	// shared, unless nil, is read in place of input.
	shared *sharedFile
	// isSpared is set if an earlier release has stored the work.
	isSpared bool
	// listsMissing is set if the table must answer Table.Missing.
	listsMissing bool
	// team reads blocks of about blockBytes in parallel.
	team       parallel.Team
	blockBytes int

	// readHeader makes these stages, apart from the log.

	log       *tableLog
	header    *tableHeader
	body      *tableBody
	cells     *cellParser
	totals    *totalRows
	proposals *proposer

	// scanner is at the next row.
	scanner csvtext.Scanner
	// width is the number of cells in the first row.
	width int
	// nextLine is the line after the previous row.
	nextLine int
	// isDraft is set in a reader of one block; see newDraft.
	isDraft bool
	rowFindings
	// use lacks Read, which tableFile adds.
	use columnUse
}

func newTableReader(f *field, path, file string, r io.Reader, to *problemList) *tableReader {
	return &tableReader{
		field: f, input: r, spellings: spellings{}, calendar: &calendar{}, blockBytes: blockBytes,
		log: &tableLog{path: path, source: newCSVSource(file), problems: to},
	}
}

// openTable returns a reader of the table that n names and the file to close, or nil after a
// problem.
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

func tooLargeTable() *fault { return csvtext.TooLarge(maxTable) }

// read returns the rows as a slice. Rows with problems are left out.
func (t *tableReader) read() reflect.Value {
	if !t.begin() {
		return reflect.MakeSlice(t.field.typ, 0, 0)
	}
	t.settleDates()
	if t.purpose == ofRecording && t.log.count == 0 {
		speedReview{header: t.header, body: t.body, cells: t.cells, log: t.log}.review()
	}
	rows := t.readBlocks()
	t.finish()
	return rows
}

// begin reads the file and its header, and reports whether the rows can be read.
func (t *tableReader) begin() bool {
	text, err := t.readText()
	if err != nil {
		t.log.problem(err.Line, err.Column, "", err.Flaw)
		return false
	}
	if !t.readHeader(text, csvtext.Scanner{Text: text.whole}) {
		return false
	}
	if t.shared != nil {
		t.body.split = t.shared.splitFor(t.body)
	}
	return true
}

// readText reads, unpacks and decodes the whole table.
func (t *tableReader) readText() (tableText, *csvtext.Error) {
	if t.shared != nil {
		return t.shared.decode(t.log.file(), t.isSpared)
	}
	data, f := readWhole(t.input, maxTable, tooLargeTable())
	if f != nil {
		return tableText{}, atFirstLine(f)
	}
	return decodeTable(t.log.file(), data, t.isSpared)
}

// readHeader binds the columns, makes the stages that read the rows, and reports whether the rows
// can be read. start is at the start of the text.
func (t *tableReader) readHeader(text tableText, start csvtext.Scanner) bool {
	t.log.source = text.source
	t.header = &tableHeader{source: text.source, purpose: t.purpose, fields: t.field.columns, mapping: t.mapping}
	t.body = &tableBody{header: t.header, stream: text.stream}
	t.proposals = &proposer{header: t.header, body: t.body}
	binder := headingBinder{header: t.header, body: t.body, log: t.log, proposals: t.proposals, team: t.team}
	isBound := binder.bind(start)
	t.scanner = binder.scanner
	t.cells = newCellParser(t.body, t.calendar, t.spellings)
	t.totals = newTotalRows(t.body, t.cells, t.log)
	if t.log.count == 0 {
		t.times().joinTimes()
	}
	if isBound {
		text.source.survey(t.body, t.log)
	}
	return t.log.count == 0
}

func (t *tableReader) times() *tableTimes {
	return &tableTimes{header: t.header, body: t.body, cells: t.cells, log: t.log}
}

// settleDates finds the columns of dates. If it refuses them, it skips the rows, of which each
// would repeat the problem.
func (t *tableReader) settleDates() {
	if !t.times().findDates() {
		t.scanner = csvtext.Scanner{}
	}
}

// finish reports what is known only after the last row.
func (t *tableReader) finish() {
	t.log.reportUnlisted()
	t.reportOdd()
	if t.log.count == 0 {
		t.review()
	}
}
