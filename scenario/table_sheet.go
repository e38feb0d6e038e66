package scenario

import (
	"fmt"
	"io"
	"math"
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/workbook"
)

// sheetSource is a sheet of a workbook, or a range in it.
type sheetSource struct {
	csvSource
	sheet *workbook.Sheet
}

// openSheet returns the table in a workbook. Messages name its sheet from then on.
func openSheet(name string, file *io.SectionReader) (tableText, *csvtext.Error) {
	sheet, f := workbook.Read(name, file)
	if f != nil {
		return tableText{}, &csvtext.Error{Flaw: f}
	}
	s := &sheetSource{sheet: sheet}
	s.sourceFacts = sourceFacts{
		name: sheet.Name, byRow: true, hasSummaries: sheet.HasSummaries(), hidden: sheet.Hidden,
		hasPoint: true, // sheetFault refuses the texts for which that is a guess.
	}
	return tableText{source: s, whole: sheet.Text()}, nil
}

func (s *sheetSource) starts(text csvtext.Scanner) []csvtext.Scanner {
	text.Separator = workbook.Separator
	text.Line = s.sheet.FirstRow()
	text.ByRow = true
	return []csvtext.Scanner{text}
}

func (s *sheetSource) place(line, column int) place {
	return s.csvSource.place(line, s.sheet.Column(column-1))
}

func (s *sheetSource) stored(i int) storedColumn {
	return storedColumn{label: workbook.ColumnName(s.sheet.Column(i))}
}

func (s *sheetSource) mergedHeading(line int) (heading cell, over workbook.Range, ok bool) {
	if over, ok = s.sheet.MergedOverRows(line); ok {
		heading = cell{Text: s.sheet.At(over.Top, over.Left).Text, Line: over.Top, Column: s.sheet.Index(over.Left) + 1}
	}
	return heading, over, ok
}

func (s *sheetSource) headerHint(h *tableHeader) string {
	if h.score(h.cells) > 0 {
		return ""
	}
	return fmt.Sprintf("; expected a header in the first %d rows, or choose a range", maxTitleRows)
}

func (s *sheetSource) survey(body *tableBody, log *tableLog) {
	h := body.header
	headerLine := h.cells[0].Line
	hasDecimalCommas := false
	for row := range body.rows {
		hasDecimalCommas = hasDecimalCommas || slices.ContainsFunc(h.columns, func(c *column) bool {
			in := c.in(row)
			return in.Quoted && c.numeric() && cellNumeral(in.Text).ValidMarks() == quantity.DecimalComma
		})
	}
	for _, c := range h.columns {
		if c.at >= 0 {
			number := s.sheet.Column(c.at)
			c.sheet = &sheetColumn{s.sheet, number, s.sheet.MergedInto(number, headerLine), hasDecimalCommas}
			refuseLostPercents(c, body, log)
		}
	}
	hidden := s.hidden[sort.SearchInts(s.hidden, headerLine+1):]
	if len(hidden) > 0 && h.mapping.choice(hiddenKey) == "" {
		help := fmt.Sprintf("to read such rows, %s; to leave them out, write %s in place of %s",
			h.mapping.addHelp(hiddenKey, readHidden), skipHidden, readHidden)
		log.warnOf(warning.Refused, warnedCells{cell{Line: hidden[0]}, len(hidden)}, "",
			faultf(help, "this row is hidden or filtered out, and may or may not be data"))
	}
}

// refuseLostPercents refuses a fraction among percentages, under a heading with (%). A spreadsheet
// stores 80% as 0.8, and shows that once the cell has lost its format.
func refuseLostPercents(c *column, body *tableBody, log *tableLog) {
	if c.unit != "%" && c.measure.Percent != quantity.AsPercent {
		return
	}
	var percents, fractions warnedCells
	for row := range body.rows {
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
		log.warnOf(warning.Refused, fractions, c.name, faultf("format all cells as percentages, or none",
			"%s is no percentage, unlike %s, and is read as %[1]s%%", fractions.first.Text, percents.first.Text))
	}
}

// sheetColumn is the column of a sheet that a column of the table is read from. It never changes.
type sheetColumn struct {
	*workbook.Sheet
	number int
	// merged holds its merged ranges below the header.
	merged []workbook.Range
	// hasDecimalCommas is set if a number that is stored as text has a decimal comma, in any column
	// that is read.
	hasDecimalCommas bool
}

// origin returns how a cell of the column got its value.
func (c *column) origin(at cell) workbook.Origin {
	if c.sheet == nil {
		return workbook.Typed
	}
	return c.sheet.At(at.Line, c.sheet.number).Origin
}

// sheetFault refuses a cell of a sheet whose text is not all that there is to know about it.
func (c *column) sheetFault(at cell) *fault {
	if c.sheet == nil || at.Line == 0 {
		return nil
	}
	return c.sheet.fault(c, at)
}

func (s *sheetColumn) fault(c *column, at cell) *fault {
	merged := s.merged
	i := sort.Search(len(merged), func(i int) bool { return merged[i].Bottom >= at.Line })
	if i < len(merged) && merged[i].Top <= at.Line && (merged[i].Top < at.Line || merged[i].Left < s.number) {
		return faultf("unmerge the cells, and give each its own value",
			"the cell is merged with others, in %v", merged[i])
	}
	saved := s.At(at.Line, s.number)
	switch kind := saved.Kind; {
	case saved.Text != at.Text && kind != workbook.Text: // A mapping says what it stands for.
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
