package streets

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/textfile"
)

// ReadSquareDemand reads a table with a row for each origin and a column for each destination. It
// returns nil if the name of the first origin is not among the headings in any letter case, since
// data is then not a square table. Names keep their spelling.
func ReadSquareDemand(data []byte) ([]Flow, error) {
	// Errors are ignored here: the reader of ordinary tables reports data that is not text.
	data, _ = textfile.Gunzip(data, csvtext.MaxTable)
	data, _ = textfile.Decode(data)
	text := string(data)
	for _, separator := range []byte(csvtext.Separators) {
		s := csvtext.NewScanner(text, separator, csvtext.Spreadsheet)
		for range titleRows {
			header, _ := s.Next(nil)
			ahead := *s
			first, _ := ahead.Next(nil)
			if len(first) == 0 {
				break
			}
			if isSquare(header, first) {
				return readSquare(s, header)
			}
			if csvtext.Filled(header) > 1 { // A title has only one cell.
				break
			}
		}
	}
	return nil, nil
}

// titleRows is the most rows above a square table.
const titleRows = 20

// isSquare reports whether a header and the row below it are those of a square table.
func isSquare(header, first []csvtext.Cell) bool {
	origin := first[0].Text
	if len(header) < 2 || origin == "" || !isCorner(header[0].Text, origin) {
		return false
	}
	// In a list of pairs, a zone such as D may look like a heading. The destination follows it.
	mayBeList := header[0].Text != "" && len(first) > 1 &&
		strings.ContainsFunc(first[1].Text, unicode.IsLetter) &&
		quantity.NewNumeral(first[1].Text).Body == ""
	return slices.ContainsFunc(header[1:], func(heading csvtext.Cell) bool {
		if mayBeList {
			return heading.Text == origin && !strings.EqualFold(header[0].Text, "o")
		}
		return spelling.CaselessKey(heading.Text) == spelling.CaselessKey(origin)
	})
}

// isCorner reports whether a text can be the top left cell of a square table, above the first
// origin. A number or the same origin in that cell points to a list without a header.
func isCorner(text, origin string) bool {
	return text == "" || (text != origin && quantity.Digits(text) < len(text))
}

func isTotal(name string) bool {
	return slices.Contains([]string{"total", "totals", "sum", "grand total"}, strings.ToLower(name))
}

func readSquare(s *csvtext.Scanner, header []csvtext.Cell) ([]Flow, error) {
	var marks quantity.Marks
	for ahead := *s; ; {
		row, _ := ahead.Next(nil)
		if row == nil {
			break
		}
		for _, cell := range row[1:] {
			if m := quantity.NewNumeral(cell.Text).ValidMarks(); m != quantity.EitherMark {
				marks |= m
			}
		}
	}
	flows := []Flow{}
	for {
		row, broken := s.Next(nil)
		switch {
		case broken != nil:
			return nil, &geodata.Problem{Line: broken.Line, Text: broken.Flaw.Text, Help: broken.Flaw.Help}
		case row == nil:
			return flows, nil
		case len(row) != len(header):
			return nil, &geodata.Problem{
				Line: row[0].Line,
				Text: fmt.Sprintf("the row has %d cells, but the header has %d", len(row), len(header)),
				Help: "give each row the name of its origin, and a cell for each destination",
			}
		}
		for i, cell := range row[1:] {
			if isTotal(row[0].Text) || isTotal(header[i+1].Text) {
				continue
			}
			trips, problem := tripsIn(cell.Text, s.Separator, marks)
			if problem != nil {
				return nil, &csvtext.CellError{Line: cell.Line, Index: i + 1, Flaw: problem}
			}
			if trips > 0 {
				flows = append(flows, Flow{From: row[0].Text, To: header[i+1].Text, Trips: trips})
			}
		}
	}
}

// tripsIn reads a cell. mark holds the decimal marks that the table is known to use.
func tripsIn(cell string, separator byte, mark quantity.Marks) (float64, *flaw.Flaw) {
	if cell == "" || cell == "-" {
		return 0, nil
	}
	// The point in 1.234 may group thousands, unless commas separate the table's cells.
	n := quantity.NewNumeral(cell)
	if mark == 0 && separator == ',' {
		mark = n.AsDecimal() & quantity.DecimalPoint
	}
	plain, problem := n.Plain(mark)
	if problem != nil {
		return 0, problem
	}
	trips, err := strconv.ParseFloat(plain, 64)
	if err != nil || !(trips >= 0) || math.IsInf(trips, 0) {
		return 0, flaw.New("expected a non-negative number, or an empty cell",
			"%s is not a valid number of trips", flaw.Quote(cell))
	}
	return trips, nil
}
