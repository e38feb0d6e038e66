package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/parquettext"
	"github.com/simnode/simnode/scenario/internal/workbook"
	"github.com/simnode/simnode/textfile"
)

// tableSource is the sort of file that a table is in: CSV, a sheet of a workbook, or Parquet. Each
// is turned into the text of CSV, and the source answers what that text does not tell. It never
// changes, so all readers of a file and their copies share it. No loop over cells calls it: what a
// cell needs is in its column.
type tableSource interface {
	facts() *sourceFacts
	// starts returns a scanner at the start of the text for each separator that it may have.
	starts(text csvtext.Scanner) []csvtext.Scanner
	// place returns the position in the file of a line and a column of the text.
	place(line, column int) place
	// stored returns what the file says about column i of the text.
	stored(i int) storedColumn
	// mergedHeading returns a heading in a line that is merged with cells of other rows.
	mergedHeading(line int) (_ cell, over workbook.Range, ok bool)
	// headerHint ends the list of a header's cells, if the row may not be the header at all.
	headerHint(h *tableHeader) string
	// survey prepares the bound columns for their cells.
	survey(body *tableBody, log *tableLog)
	// review reports what the file leaves in doubt about the rows that have been read as data.
	review(h *tableHeader, data *rowLines, log *tableLog)
}

// sourceFacts describes a source. Its zero values are those of CSV.
type sourceFacts struct {
	// name is that of the table in messages.
	name string
	tableParts
	// features names what any table in such a file has; see package feature.
	features []string
	// byRow is csvtext.Scanner.ByRow.
	byRow bool
	// hasSchema is set if the first row is known to be the whole header.
	hasSchema bool
	// hasPoint is set if the numbers of all columns are known to have a decimal point.
	hasPoint bool
	// hasSummaries is set if a formula sums up its column.
	hasSummaries bool
	// hidden lists the lines that the file hides, in order.
	hidden []int
}

// storedColumn is what a file says about a column, apart from the text of its cells.
type storedColumn struct {
	// label names the column if it has no heading.
	label string
	// isTyped is set if its values are stored as something other than text.
	isTyped bool
	// tick is the unit in which its durations are stored, or 0.
	tick time.Duration
	// unreadable says why its values cannot be read, or is empty.
	unreadable string
}

// tableText is the file of a table as the text of CSV.
type tableText struct {
	source tableSource
	whole  string
	// stream, unless nil, gives the text in pieces, and whole is then empty.
	stream *textStream
}

// decodeTable chooses the source of a file, and returns its whole text. isSpared is set if an
// earlier release has stored the work.
func decodeTable(name string, data []byte, isSpared bool) (tableText, *csvtext.Error) {
	if workbook.Is(name, inMemory(data)) {
		return openSheet(name, inMemory(data))
	}
	data, err := textfile.Gunzip(data, maxTable)
	if err != nil {
		return tableText{}, atFirstLine(faultf("", "%v", err))
	}
	if file := inMemory(data); parquettext.IsParquet(file) {
		return decodeParquet(name, file)
	}
	text, err := textfile.Decode(migrateText(data, isSpared))
	return tableText{source: newCSVSource(name), whole: string(text)}, decodingError(err)
}

// atFirstLine places a fault that keeps a file of text from being read.
func atFirstLine(f *fault) *csvtext.Error { return &csvtext.Error{Line: 1, Column: 1, Flaw: f} }

// decodingError is textFault for the first reading of the text. It tells where bytes are not UTF-8.
func decodingError(err error) *csvtext.Error {
	if e, isMisencoded := errors.AsType[*textfile.EncodingError](err); isMisencoded {
		help := `in a spreadsheet, choose "CSV UTF-8", or name the workbook itself`
		f := &fault{Text: e.Problem(), Help: e.Remedy() + "; " + help, SparesStored: true}
		return &csvtext.Error{Line: e.Line, Column: e.Column, Flaw: f}
	}
	if f := textFault(err); f != nil {
		return atFirstLine(f)
	}
	return nil
}

// csvSource is a file that is nothing but its text. The other sources embed it, and replace what
// they know better.
type csvSource struct{ sourceFacts }

func newCSVSource(name string) *csvSource { return &csvSource{sourceFacts{name: name}} }

func (s *csvSource) facts() *sourceFacts { return &s.sourceFacts }

func (s *csvSource) starts(text csvtext.Scanner) (scanners []csvtext.Scanner) {
	for _, separator := range []byte(separators(text.Text)) {
		text.Separator, text.Line = separator, 1
		scanners = append(scanners, text)
	}
	return scanners
}

func (s *csvSource) place(line, column int) place {
	if line == 0 { // It means the whole file, or the header of a Parquet file.
		column = 0
	}
	return s.placeIn(s.name, line, column)
}

func (s *csvSource) stored(i int) storedColumn { return storedColumn{label: strconv.Itoa(i + 1)} }

func (s *csvSource) mergedHeading(int) (cell, workbook.Range, bool) {
	return cell{}, workbook.Range{}, false
}

func (s *csvSource) headerHint(h *tableHeader) string {
	isValue := func(c cell) bool { return c.Text == "" || quantity.Digits(c.Text) > 0 }
	if len(h.cells) > 1 && (!slices.ContainsFunc(h.cells, isValue) || h.score(h.cells) > 0) {
		return "" // It is a header, perhaps in the table's own words.
	}
	return fmt.Sprintf("; expected a header row in the first %d rows, with a comma, semicolon, tab or | as the separator", maxTitleRows)
}

func (s *csvSource) survey(*tableBody, *tableLog) {}

func (s *csvSource) review(*tableHeader, *rowLines, *tableLog) {}

// separators returns the separator that a first line such as "sep=;" declares, or else all
// candidate separators.
func separators(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	if line = strings.Trim(line, `"`); len(line) == len("sep=;") && strings.EqualFold(line[:4], "sep=") {
		return line[4:]
	}
	return csvtext.Separators
}
