package streets

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/reading/evidence"
)

// Translation is what a scenario's mapping says about a table in a known format.
type Translation struct {
	// Headings holds the format's heading, perhaps with a unit, by the table's own. It is "" for a
	// column to ignore.
	Headings map[string]string
	// Values holds the texts that replace cells, by heading.
	Values map[string]map[string]string
}

// sheet is a table that a program has written, and so needs none of the care that package scenario
// takes over what people write.
type sheet struct {
	// name begins the messages about a table other than that of the links.
	name string
	// written holds the headings as the file has them.
	written []string
	// headings holds them translated, in lower case, and without their units.
	headings, units []string
	// isMapped is set for the columns that the translation renames or ignores.
	isMapped []bool
	rows     [][]string
	lines    []int
	// err is the first problem.
	err error
}

// splitHeading returns a heading such as "Length (ft)" as a name in lower case, and a unit.
func splitHeading(heading string) (name, unit string) {
	name, unit, _ = strings.Cut(strings.NewReplacer("[", "(", "]", ")").Replace(heading), "(")
	return strings.ToLower(strings.TrimSpace(name)), strings.Trim(unit, ") ")
}

// openSheet reads the header, and returns a scanner at the first row.
func openSheet(text string, t Translation) (*sheet, *csvtext.Scanner) {
	header, _, _ := strings.Cut(text, "\n")
	separator := slices.MaxFunc([]string{",", ";", "\t"}, func(a, b string) int {
		return strings.Count(header, a) - strings.Count(header, b)
	})
	scanner := csvtext.NewScanner(text, separator[0], csvtext.Spreadsheet)
	cells, _ := scanner.Next(nil) // A broken header has none of the headings that are needed.
	s := &sheet{}
	for _, c := range cells {
		name, unit := splitHeading(c.Text)
		isMapped := false
		for _, own := range slices.Sorted(maps.Keys(t.Headings)) {
			if ownName, _ := splitHeading(own); ownName == name {
				var given string
				name, given = splitHeading(t.Headings[own])
				unit, isMapped = cmp.Or(given, unit), true
				break
			}
		}
		s.written = append(s.written, c.Text)
		s.headings = append(s.headings, name)
		s.units = append(s.units, unit)
		s.isMapped = append(s.isMapped, isMapped)
	}
	// A column that is mapped to a heading takes the place of the one that has it.
	isTaken := map[string]bool{}
	for i, heading := range s.headings {
		isTaken[heading] = isTaken[heading] || s.isMapped[i]
	}
	for i, heading := range s.headings {
		if isTaken[heading] && !s.isMapped[i] {
			s.headings[i] = ""
		}
	}
	return s, scanner
}

// readSheet reads a table, which is empty if data is nil.
func readSheet(name string, data []byte, t Translation) *sheet {
	text, err := decode(data)
	s, scanner := openSheet(text, t)
	s.name = name
	if p, ok := err.(*geodata.Problem); ok && data != nil {
		s.fail(0, p.Help, "%s", p.Text)
	}
	values := s.translate(t)
	var cells []csvtext.Cell
	for s.err == nil {
		var broken *csvtext.Error
		cells, broken = scanner.Next(cells)
		switch {
		case broken != nil:
			s.fail(broken.Line, broken.Flaw.Help, "%s", broken.Flaw.Text)
		case cells == nil:
			return s
		case csvtext.Filled(cells[min(len(cells), len(s.headings)):]) > 0:
			s.fail(cells[0].Line, "export the table again",
				"the row has %d cells, but the header has %d", len(cells), len(s.headings))
		case csvtext.Filled(cells) > 0:
			s.add(cells[:min(len(cells), len(s.headings))], values)
		}
	}
	return s
}

// translate checks the headings of a translation, and returns its values for each column.
func (s *sheet) translate(t Translation) []map[string]string {
	values := make([]map[string]string, len(s.headings))
	for _, key := range slices.Concat(slices.Sorted(maps.Keys(t.Headings)), slices.Sorted(maps.Keys(t.Values))) {
		name, _ := splitHeading(key)
		i := slices.IndexFunc(s.written, func(heading string) bool {
			own, _ := splitHeading(heading)
			return own == name
		})
		if i < 0 {
			i = slices.Index(s.headings, name)
		}
		if i < 0 {
			s.fail(0, "correct or remove it", "the mapping names %s, which is not a heading", flaw.Quote(key))
		} else if t.Values[key] != nil {
			values[i] = t.Values[key]
		}
	}
	return values
}

func (s *sheet) add(cells []csvtext.Cell, values []map[string]string) {
	row := make([]string, len(cells))
	for i, c := range cells {
		text := strings.TrimSpace(c.Text)
		if replacement, isListed := values[i][text]; isListed {
			text = replacement
		}
		switch text {
		case "NULL", "null", "NA", "NaN", "nan", "None":
		default:
			row[i] = text
		}
	}
	s.rows = append(s.rows, row)
	s.lines = append(s.lines, cells[0].Line)
}

func (s *sheet) fail(line int, help, format string, args ...any) {
	if s.err != nil {
		return
	}
	p := problemf(line, help, format, args...)
	if s.name != "" && line > 0 {
		p = problemf(0, help, "in line %d of %s, %s", line, s.name, p.Text)
	} else if s.name != "" {
		p = problemf(0, help, "in %s, %s", s.name, p.Text)
	}
	s.err = p
}

// column is a column of a sheet. One that the sheet lacks has only empty cells.
type column struct {
	*sheet
	at int
}

// find returns the first column that has one of a list of headings, and any values.
func (s *sheet) find(headings string) column {
	for heading := range strings.FieldsSeq(headings) {
		c := column{s, slices.Index(s.headings, heading)}
		for row := 0; c.exists() && row < len(s.rows); row++ {
			if c.text(row) != "" {
				return c
			}
		}
	}
	return column{s, -1}
}

// unmapped returns the values of the columns about which the translation says nothing.
func (s *sheet) unmapped() (columns []*evidence.Column) {
	for i, heading := range s.written {
		if s.isMapped[i] || s.headings[i] == "" || strings.HasPrefix(heading, "_") {
			continue
		}
		c := &evidence.Column{Name: heading}
		for row := range s.rows {
			c.Add(column{s, i}.text(row))
		}
		columns = append(columns, c)
	}
	return columns
}

// findBoth returns the columns for the way along a row (0), and for the way back (1).
func (s *sheet) findBoth(headings string) (both [2]column) {
	for side, suffix := range []string{"_ab", "_ba"} {
		both[side] = s.find(strings.ReplaceAll(headings+" ", " ", suffix+" ") + headings)
	}
	return both
}

func (c column) exists() bool { return c.at >= 0 }

func (c column) text(row int) string {
	if c.at < 0 || c.at >= len(c.rows[row]) {
		return ""
	}
	return c.rows[row][c.at]
}

// id is text without the ".0" that pandas adds to whole numbers in a column with gaps.
func (c column) id(row int) string { return strings.TrimSuffix(c.text(row), ".0") }

// number returns NaN for an empty cell.
func (c column) number(row int) float64 {
	if c.text(row) == "" {
		return math.NaN()
	}
	x, err := strconv.ParseFloat(c.text(row), 64)
	if err != nil || !(math.Abs(x) <= 1e9) {
		c.fail(c.lines[row], "expected a plain number of up to 1e9, with a decimal point",
			"%s is %s", c.written[c.at], flaw.Quote(c.text(row)))
		return math.NaN()
	}
	return x
}

// amounts returns the numbers of a column that cannot be negative. They are NaN where they are
// unknown, for which programs also write -1, or 0 in every row.
func (c column) amounts() []float64 {
	list := make([]float64, len(c.rows))
	for row := range list {
		if list[row] = c.number(row); list[row] < 0 {
			list[row] = math.NaN()
		}
	}
	if !slices.ContainsFunc(list, func(x float64) bool { return x > 0 }) {
		return slices.Repeat([]float64{math.NaN()}, len(list))
	}
	return list
}

// known returns x, or another value if x is NaN.
func known(x, otherwise float64) float64 {
	if math.IsNaN(x) {
		return otherwise
	}
	return x
}
