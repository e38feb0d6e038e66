package streets

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/reading/csvtext"
	"github.com/simnode/simnode/internal/reading/flaw"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/textfile"
)

// ReadSquareDemand reads a table with a row for each origin and a column for each destination. It
// returns nil if data is no such table: if the name of the first origin is not among the headings.
// The error is a *geodata.Problem.
func ReadSquareDemand(data []byte) ([]Flow, error) {
	// The reader of ordinary tables reports what is not text.
	data, _ = textfile.Gunzip(data, csvtext.MaxTable)
	data, _ = textfile.Decode(data)
	text := string(data)
	for _, separator := range []byte(csvtext.Separators) {
		s := csvtext.NewScanner(text, separator, csvtext.Spreadsheet)
		header, _ := s.Next(nil)
		ahead := *s
		first, _ := ahead.Next(nil)
		for i := 1; i < len(header) && len(first) > 0; i++ {
			if header[i].Text == first[0].Text && !strings.EqualFold(header[0].Text, first[0].Text) {
				return readSquare(s, header)
			}
		}
	}
	return nil, nil
}

func readSquare(s *csvtext.Scanner, header []csvtext.Cell) ([]Flow, error) {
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
				Line: row[0].Line, Text: fmt.Sprintf("the row has %d cells, and the header %d", len(row), len(header)),
				Help: "give each row the name of its origin, and a cell for each destination",
			}
		}
		for i, cell := range row[1:] {
			trips, problem := tripsIn(cell.Text, s.Separator)
			if problem != nil {
				return nil, &geodata.Problem{Line: cell.Line, Text: problem.Text, Help: problem.Help}
			}
			if trips > 0 {
				flows = append(flows, Flow{From: row[0].Text, To: header[i+1].Text, Trips: trips})
			}
		}
	}
}

func tripsIn(cell string, separator byte) (float64, *flaw.Flaw) {
	if cmp.Or(cell, "-") == "-" {
		return 0, nil
	}
	// Only between commas is the point of 1.234 sure to be a decimal point.
	n, mark := quantity.NewNumeral(cell), quantity.Marks(0)
	if separator == ',' {
		mark = n.AsDecimal() & quantity.DecimalPoint
	}
	plain, problem := n.Plain(mark)
	if problem != nil {
		return 0, problem
	}
	trips, err := strconv.ParseFloat(plain, 64)
	if err != nil || !(trips >= 0) || math.IsInf(trips, 0) {
		return 0, flaw.New("expected a number from 0 on, or an empty cell", "%s is not a number of trips", flaw.Quote(cell))
	}
	return trips, nil
}
