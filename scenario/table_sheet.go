package scenario

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/formats/filetype"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/workbook"
)

// This file makes a sheet of a workbook serve as a table. A source knows only whole files, so a
// bundle holds a workbook once, however many of its sheets are read.

// fileOf returns a name without its choice of a sheet, unless a file has the whole name.
func fileOf(files source, name string) string {
	file, _ := filetype.CutSheet(name)
	if file == name {
		return name
	}
	if whole, missing := withoutKeeping(files).open(name); missing == nil {
		_ = whole.Close() // Nothing was written.
		return name
	}
	return file
}

// openChosen opens the file of a name that may choose a sheet.
func openChosen(files source, name string) (io.ReadCloser, *fault) {
	file := fileOf(files, name)
	noteChoice(files, file, strings.TrimPrefix(name[len(file):], "#"))
	return files.open(file)
}

// shownName is source.shown for a name that may choose a sheet.
func shownName(files source, name string) string {
	file := fileOf(files, name)
	return files.shown(file) + name[len(file):]
}

func (f *documentFiles) shownName(name string) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return shownName(f.source, name)
}

// sheetOf returns what a name chooses in a workbook, or "".
func sheetOf(name string) string {
	_, choice := filetype.CutSheet(name)
	return choice
}

// onSheetOf returns the name of a file with the sheet that another name has, if any.
func onSheetOf(name, other string) string {
	if sheet := sheetOf(other); sheet != "" {
		file, _ := filetype.CutSheet(name)
		return file + "#" + sheet
	}
	return name
}

// sumOf returns the hash of what a name chooses in the data of its file.
func sumOf(name string, data []byte) [32]byte {
	sum := workbook.Sum(data)
	if choice := sheetOf(name); choice != "" && workbook.Is(name, inMemory(data)) {
		return sha256.Sum256(append(sum[:], choice...))
	}
	return sum
}

// parseSheet passes a sheet of a workbook as CSV to a reader that is no tableReader.
// Its warnings about the key at path go to a list.
func parseSheet[T any](shown string, data []byte, parse func([]byte) (T, error), path string, to *problemList) (T, *fault) {
	var value T
	sheet, f := workbook.Read(shown, inMemory(data))
	if f != nil {
		return value, faultf(f.Help, "%s: %s", shown, f.Text)
	}
	value, err := parse(sheet.CSV())
	if cell, ok := errors.AsType[*csvtext.CellError](err); ok {
		at := workbook.Position(sheet.Name, cell.Line, sheet.Column(cell.Index))
		return value, faultf(cell.Flaw.Help, "%s: %s", at, cell.Flaw.Text)
	} else if err != nil {
		return value, faultf("", "%s: %s", sheet.Name, shorten(err.Error()))
	}
	warnOfWholeSheet(sheet, path, to)
	return value, nil
}

// fileData returns the data of a file parameter, which is CSV if its name chooses a sheet.
func (b *binder) fileData(path, name string, data []byte) ([]byte, *fault) {
	if sheetOf(name) == "" || !workbook.Is(name, inMemory(data)) {
		noteChoice(b.files, name, wholeWorkbook)
		return data, nil
	}
	asItIs := func(csv []byte) ([]byte, error) { return csv, nil }
	return parseSheet(shownName(b.files, name), data, asItIs, path, &b.problemList)
}

// tableSheet is the sheet that a tableReader reads.
type tableSheet struct {
	*workbook.Sheet
	// merged holds the merged ranges below the header, by the index of a used column.
	merged map[int][]workbook.Range
	// hasDecimalCommas is set if a number that is stored as text has a decimal comma.
	hasDecimalCommas bool
}

func newTableSheet(sheet *workbook.Sheet) *tableSheet {
	return &tableSheet{Sheet: sheet, merged: map[int][]workbook.Range{}}
}

// openSheet returns the text of the table in a workbook. Messages name its sheet from then on.
func (t *tableReader) openSheet(file *io.SectionReader) (string, *fault) {
	t.scanner.ByRow = true
	sheet, f := workbook.Read(t.file, file)
	if f != nil {
		return "", f
	}
	t.sheet = newTableSheet(sheet)
	t.file = sheet.Name
	return sheet.Text(), nil
}

// openSheetStream is openStream for a workbook, which is held in memory even for a streamed table.
func (t *tableReader) openSheetStream(file *io.SectionReader) *fault {
	text, f := t.openSheet(file)
	whole := func() ([]byte, bool, *fault) { return []byte(text), false, nil }
	t.stream = &textStream{file: file, begin: func() nextPiece { return whole }}
	return f
}

// starts returns a scanner at the start of the text for each separator that it may have.
func (t *tableReader) starts(start csvtext.Scanner) (scanners []csvtext.Scanner) {
	if t.sheet != nil {
		start.Separator = workbook.Separator
		start.Line = t.sheet.FirstRow()
		start.ByRow = true
		return []csvtext.Scanner{start}
	}
	for _, separator := range []byte(separators(start.Text)) {
		start.Separator, start.Line = separator, 1
		scanners = append(scanners, start)
	}
	return scanners
}

// surveySheet prepares for the rows of a sheet, once the columns are known.
func (t *tableReader) surveySheet() {
	s, header := t.sheet, t.header.cells[0].Line
	for _, c := range t.columns {
		c.proven = quantity.DecimalPoint // sheetFault refuses the texts for which that is a guess.
		if c.at >= 0 {
			s.merged[c.at] = s.MergedInto(s.Column(c.at), header)
		}
	}
	t.surveyed = true
	for row := range t.rows {
		s.hasDecimalCommas = s.hasDecimalCommas || slices.ContainsFunc(t.columns, func(c *column) bool {
			in := c.in(row)
			return in.Quoted && c.numeric() && cellNumeral(in.Text).ValidMarks() == quantity.DecimalComma
		})
	}
	for _, c := range t.columns {
		t.warnOfLostPercents(c)
	}
	hidden := s.Hidden[sort.SearchInts(s.Hidden, header+1):]
	if len(hidden) > 0 && t.mapping.choice(hiddenKey) == "" {
		help := fmt.Sprintf("to read such rows, %s; to leave them out, write %s in place of %s",
			t.mapping.addHelp(hiddenKey, readHidden), skipHidden, readHidden)
		t.warnOf(warning.Refused, warnedCells{cell{Line: hidden[0]}, len(hidden)}, "",
			faultf(help, "this row is hidden or filtered out, and may or may not be data"))
	}
}

// skipsAsHidden reports whether a row is hidden in its sheet, and the mapping leaves such rows out.
func (t *tableReader) skipsAsHidden(row []cell) bool {
	if t.sheet == nil {
		return false
	}
	_, isHidden := slices.BinarySearch(t.sheet.Hidden, row[0].Line)
	return isHidden && t.mapping.choice(hiddenKey) == skipHidden
}

// warnOfLostPercents refuses a fraction among percentages, under a heading with (%). A spreadsheet
// stores 80% as 0.8, and shows that once the cell has lost its format.
func (t *tableReader) warnOfLostPercents(c *column) {
	if c.at < 0 || (c.unit != "%" && c.measure.Percent != quantity.AsPercent) {
		return
	}
	var percents, fractions warnedCells
	for row := range t.rows {
		at := c.in(row)
		x, err := strconv.ParseFloat(at.Text, 64)
		switch {
		case strings.HasSuffix(at.Text, "%"):
			percents.note(at)
		case err == nil && x != 0 && math.Abs(x) <= 1:
			fractions.note(at)
		}
	}
	if percents.count > 0 && fractions.count > 0 {
		t.warnOf(warning.Refused, fractions, c.name, faultf("format all cells as percentages, or none",
			"%s is no percentage, unlike %s, and is read as %[1]s%%", fractions.first.Text, percents.first.Text))
	}
}

// sheetFault refuses a cell of a sheet whose text is not all that there is to know about it.
func (t *tableReader) sheetFault(c *column, at cell) *fault {
	if t.sheet == nil || at.Line == 0 {
		return nil
	}
	s, column := t.sheet, t.sheet.Column(c.at)
	merged := s.merged[c.at]
	i := sort.Search(len(merged), func(i int) bool { return merged[i].Bottom >= at.Line })
	if i < len(merged) && merged[i].Top <= at.Line && (merged[i].Top < at.Line || merged[i].Left < column) {
		return faultf("unmerge the cells, and give each its own value",
			"the cell is merged with others, in %v", merged[i])
	}
	stored := s.At(at.Line, column)
	switch kind := stored.Kind; {
	case stored.Text != at.Text && kind != workbook.Text: // A mapping says what it stands for.
	case kind == workbook.Error:
		return faultf("correct the cell, or clear it", "the cell has the error value %s", at.Text)
	case kind == workbook.Uncalculated:
		return faultf("open the workbook in a spreadsheet, recalculate it and save it, or write the value instead",
			"the formula has no stored value")
	case kind == workbook.ShortClock && c.clockUnit == "min" && at.Text != "00:00:00":
		return faultf("write a number of minutes, or give the cell a format with seconds",
			"the heading says minutes, but the cell holds hours and minutes, %s", at.Text)
	case kind == workbook.Text && c.numeric():
		n := cellNumeral(at.Text)
		if n.ValidMarks() == quantity.EitherMark && (s.hasDecimalCommas || n.AsDecimal() == quantity.DecimalComma) {
			f := n.Ambiguity()
			return faultf("store it as a number, not as text, or "+f.Help, "%s", f.Text)
		}
	}
	return nil
}

// rowPlace returns the place of a line of the table. In a sheet, that is its cell in the named
// column or else in the first column that is read.
func (t *tableFile) rowPlace(line int, column string) place {
	at := t.placeIn(t.path, line, 1)
	if sheetOf(t.path) == "" {
		return at
	}
	var columns []int
	for name, heading := range t.headings {
		if name == column {
			at.Column = heading.Column
			return at
		}
		columns = append(columns, heading.Column)
	}
	if len(columns) > 0 {
		at.Column = slices.Min(columns)
	}
	return at
}
