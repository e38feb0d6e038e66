package streets

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/textfile"
)

// MatrixHead is the top of a table of demand. It tells a square table, which has a column for each
// zone, from a table with a row for each pair.
type MatrixHead struct {
	// Headings starts with the corner. First is the row below, and is empty if there is none.
	Headings, First []string
	Labels          evidence.Labels
}

// Square is a table with a row and a column for each zone. The two lists of names may differ.
type Square struct {
	Rows, Columns []string
	// Trips holds the cells, row by row.
	Trips [][]float64
}

// titleRows is the most rows above the headings.
const titleRows = 20

// matrixLayout is where the headings of a table are, given one separator.
type matrixLayout struct {
	above, header, first []csvtext.Cell
	// body is at first.
	body csvtext.Scanner
	// margin is 1 if the first column holds only a caption, which is then beside.
	margin int
	beside string
}

// ReadMatrixHead returns the top of a table. It is empty if data is no table, which the reader of
// ordinary tables then reports.
func ReadMatrixHead(data []byte) (*MatrixHead, error) {
	l := findLayout(data)
	if l.header == nil {
		return &MatrixHead{}, nil
	}
	head := &MatrixHead{Headings: textsOf(l.header[l.margin:]), First: textsOf(l.first[min(l.margin, len(l.first)):])}
	head.Labels = evidence.Labels{Corner: head.Headings[0], BesideRows: strings.Clone(l.beside)}
	if csvtext.Filled(l.first) == 1 && l.margin == 0 && evidence.NamesSide(head.First[0]) {
		head.Labels.BesideRows = head.First[0]
	}
	if above := textsOf(l.above); len(above) > l.margin {
		head.Labels.OverCorner = above[l.margin]
		if i := slices.IndexFunc(above[l.margin+1:], evidence.NamesSide); i >= 0 {
			head.Labels.OverColumns = above[l.margin+1+i]
		}
	}
	return head, nil
}

func textsOf(row []csvtext.Cell) (texts []string) {
	for _, cell := range row {
		texts = append(texts, strings.Clone(cell.Text))
	}
	return texts
}

// findLayout chooses the separator whose headings fit the row below them and come first.
func findLayout(data []byte) (best matrixLayout) {
	data, _ = textfile.Gunzip(data, csvtext.MaxTable)
	data, _ = textfile.Decode(data)
	text := string(data)
	misfit := func(l matrixLayout) int { return min(max(len(l.header)-len(l.first), len(l.first)-len(l.header)), 1) }
	for _, separator := range []byte(csvtext.Separators) {
		l := layoutOf(csvtext.NewScanner(text, separator, csvtext.Spreadsheet))
		if l.header == nil {
			continue
		}
		if best.header == nil || cmp.Or(misfit(l)-misfit(best), l.header[0].Line-best.header[0].Line, len(best.header)-len(l.header)) < 0 {
			best = l
		}
	}
	return best
}

// layoutOf takes for the header the first row that is at least half filled, and holds more than
// one caption.
func layoutOf(s *csvtext.Scanner) (l matrixLayout) {
	var rows [][]csvtext.Cell
	var after []csvtext.Scanner
	width := 0
	for range titleRows + 2 {
		row, _ := s.Next(nil)
		if row == nil {
			break
		}
		rows, after = append(rows, row), append(after, *s)
		for i := width; i < len(row); i++ {
			if row[i].Text != "" {
				width = i + 1
			}
		}
	}
	for i, row := range rows {
		filled := csvtext.Filled(row[1:])
		if filled == 0 || 2*filled < width-1 || (filled == 1 && width > 2) {
			continue
		}
		l = matrixLayout{header: row, body: after[i]}
		if i > 0 {
			l.above = rows[i-1]
		}
		if i+1 < len(rows) {
			l.first = rows[i+1]
		}
		l.findMargin(rows[i+1:])
		break
	}
	return l
}

// findMargin looks for a caption in a column of its own, left of the names of the rows.
func (l *matrixLayout) findMargin(rows [][]csvtext.Cell) {
	var captions []string
	for _, row := range rows {
		if row[0].Text != "" {
			captions = append(captions, row[0].Text)
		}
	}
	switch {
	case len(l.header) < 3 || l.header[0].Text != "" || len(rows) < 2:
	case len(captions) == 0:
		l.margin = 1
	case len(captions) == 1 && evidence.NamesSide(captions[0]):
		l.margin, l.beside = 1, captions[0]
	}
}

// ReadSquare reads a square table, without the rows and columns named as totals. Names keep
// their spelling.
func ReadSquare(data []byte) (*Square, error) {
	l := findLayout(data)
	square := &Square{}
	if l.header == nil {
		return square, nil
	}
	var read []int
	for i := l.margin + 1; i < len(l.header); i++ {
		if name := l.header[i].Text; !evidence.NamesTotal(name) {
			read = append(read, i)
			square.Columns = append(square.Columns, strings.Clone(name))
		}
	}
	marks := marksIn(l.body, l.margin+1)
	for {
		row, broken := l.body.Next(nil)
		switch {
		case broken != nil:
			return nil, &geodata.Problem{Line: broken.Line, Text: broken.Flaw.Text, Help: broken.Flaw.Help}
		case row == nil:
			return square, nil
		case len(row) != len(l.header):
			return nil, &geodata.Problem{
				Line: row[0].Line,
				Text: fmt.Sprintf("the row has %d cells, but the header has %d", len(row), len(l.header)),
				Help: "give each row the name of its zone, and a cell for each heading",
			}
		case evidence.NamesTotal(row[l.margin].Text):
			continue
		}
		trips := make([]float64, len(read))
		for k, i := range read {
			var problem *flaw.Flaw
			if trips[k], problem = tripsIn(row[i].Text, l.body.Separator, marks); problem != nil {
				return nil, &csvtext.CellError{Line: row[i].Line, Index: i, Flaw: problem}
			}
		}
		square.Rows = append(square.Rows, strings.Clone(row[l.margin].Text))
		square.Trips = append(square.Trips, trips)
	}
}

// marksIn returns the decimal marks that the cells of some rows prove, from one column on.
func marksIn(s csvtext.Scanner, first int) (marks quantity.Marks) {
	for {
		row, _ := s.Next(nil)
		if row == nil {
			return marks
		}
		for _, cell := range row[min(first, len(row)):] {
			if m := quantity.NewNumeral(cell.Text).ValidMarks(); m != quantity.EitherMark {
				marks |= m
			}
		}
	}
}

// Transposed returns the table with its rows as columns.
func (s *Square) Transposed() *Square {
	t := &Square{Rows: s.Columns, Columns: s.Rows, Trips: make([][]float64, len(s.Columns))}
	for k := range t.Trips {
		t.Trips[k] = make([]float64, len(s.Rows))
		for i, row := range s.Trips {
			t.Trips[k][i] = row[k]
		}
	}
	return t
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
