package driving

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario"
)

// readMatrix reads a TNTP file, a square table, or a table with a row for each pair.
func (r *demandReader) readMatrix() {
	if holdsStreets(r.Matrix) {
		flows, ok := scenario.ReadGeographic(r.Matrix, streets.ReadTNTPDemand)
		r.failed = r.failed || !ok
		for _, f := range flows {
			r.addFlow(f.From, f.To, f.Trips)
		}
		return
	}
	head, ok := scenario.ReadAsCSV(r.Matrix, streets.ReadMatrixHead)
	if !ok {
		r.failed = true
		return
	}
	m := newMatrixMapping(r.Matrix)
	square := squareReader{r, head, m, r.matcher(spelling.CaselessKey)}
	if square.isSquare() {
		square.read()
	} else {
		r.readPairs(pairColumnsOf(head.Headings, m))
	}
}

// addFlow adds trips that follow the profile, between two names.
func (r *demandReader) addFlow(from, to string, trips float64) {
	at := func() scenario.Node { return r.Matrix }
	if trips > 0 {
		r.add(r.Matrix, r.named(from, at), r.named(to, at), trips, byProfile())
	}
}

// matrixMapping is the entry of the section mappings for a matrix.
type matrixMapping struct {
	entry scenario.Node
	// meant holds the column that a heading stands for, or "" if it is ignored, by headingKey.
	meant map[string]string
}

func newMatrixMapping(file scenario.Node) matrixMapping {
	m := matrixMapping{meant: map[string]string{}}
	m.entry, _ = file.Mapping()
	for _, e := range m.entry.Get("headings").Entries() {
		m.meant[headingKey(e.Key)] = e.Value.Text()
	}
	for _, heading := range m.entry.Get("ignore").Words() {
		m.meant[headingKey(heading)] = ""
	}
	return m
}

// headingKey is the same for the headings that a mapping does not tell apart.
func headingKey(heading string) string {
	return spelling.CaselessKey(strings.Join(strings.Fields(strings.ReplaceAll(heading, "_", " ")), ""))
}

// meaning returns what the mapping makes of a heading, which it may name without its unit.
func (m matrixMapping) meaning(heading string) (column string, isMapped bool) {
	if column, isMapped = m.meant[headingKey(heading)]; isMapped {
		return column, true
	}
	if i := strings.IndexAny(heading, "(["); i > 0 {
		column, isMapped = m.meant[headingKey(heading[:i])]
	}
	return column, isMapped
}

// squareReader reads a matrix whose rows and columns are zones or junctions.
type squareReader struct {
	*demandReader
	head    *streets.MatrixHead
	mapping matrixMapping
	// recase returns a heading as ends has it.
	recase func(name string) string
}

func (s squareReader) isKnown(name string) bool { return s.ends[s.recase(name)] != nil }

func (s squareReader) isIgnored(name string) bool {
	column, isMapped := s.mapping.meant[headingKey(name)]
	return isMapped && column == ""
}

// isSquare reports whether the headings name zones, rather than the columns of a list of pairs.
func (s squareReader) isSquare() bool {
	headings, first := s.head.Headings, s.head.First
	if len(first) < 2 {
		return false
	}
	// A number or the first origin in the corner points to a list without a header.
	corner := headings[0]
	if corner != "" && (corner == first[0] || quantity.Digits(corner) == len(corner)) {
		return false
	}
	zones := slices.DeleteFunc(slices.Clone(headings[1:]), func(name string) bool {
		return name == "" || evidence.NamesTotal(name) || s.isIgnored(name)
	})
	isUnknown := func(name string) bool { return !s.isKnown(name) }
	if len(zones) > 0 && !slices.ContainsFunc(zones, isUnknown) {
		return true
	}
	// In a list, a zone such as D or 7 may look like a heading.
	usual := evidence.UsualColumns(headings)
	namesEnds := usual.From != "" && usual.To != "" && (usual.Trips != "" || !s.isKnown(usual.To))
	isRenamed := func(name string) bool { return s.mapping.meant[headingKey(name)] != "" }
	hasSecondName := strings.ContainsFunc(first[1], unicode.IsLetter) && quantity.NewNumeral(first[1]).Body == ""
	if namesEnds || slices.ContainsFunc(zones, isRenamed) || (corner != "" && hasSecondName) {
		return false
	}
	return slices.ContainsFunc(zones, func(name string) bool {
		return s.isKnown(name) || spelling.CaselessKey(name) == spelling.CaselessKey(first[0])
	})
}

func (s squareReader) read() {
	square, ok := scenario.ReadAsCSV(s.Matrix, streets.ReadSquare)
	if !ok {
		s.failed = true
		return
	}
	s.warnOfMapping()
	s.refuseBlocks(square)
	// The columns go first, since the sums of the rows would otherwise include their total.
	byColumn := s.withoutOtherRows(square.Transposed())
	square = s.withoutOtherRows(byColumn.Transposed())
	rows, columns := square.Rows, slices.Clone(square.Columns)
	for k, heading := range columns {
		columns[k] = s.recase(heading)
	}
	if s.rowsAreDestinations() {
		s.slot.Builder().Uses(feature.MatrixLayout)
		s.slot.Note("the rows of the matrix are destinations, and its columns origins")
		square = square.Transposed()
		rows, columns = columns, rows
	}
	for i, from := range rows {
		for k, to := range columns {
			s.addFlow(from, to, square.Trips[i][k])
		}
	}
}

// withoutOtherRows leaves out the rows that the mapping ignores, and a first or last row that is no
// zone but the total of the others.
func (s squareReader) withoutOtherRows(square *streets.Square) *streets.Square {
	kept := &streets.Square{Columns: square.Columns}
	for i, name := range square.Rows {
		isOuter := i == 0 || i == len(square.Rows)-1
		switch {
		case s.isIgnored(name):
			s.slot.Builder().Uses(feature.MatrixLayout)
		case isOuter && !s.isKnown(name) && isTotalRow(square, i):
			s.slot.Note("%q is a total of the matrix, and is skipped", name)
		default:
			kept.Rows, kept.Trips = append(kept.Rows, name), append(kept.Trips, square.Trips[i])
		}
	}
	return kept
}

func isTotalRow(square *streets.Square, row int) bool {
	sums := make([]float64, len(square.Columns))
	for i, trips := range square.Trips {
		for k := 0; k < len(trips) && i != row; k++ {
			sums[k] += trips[k]
		}
	}
	return evidence.IsTotal(square.Rows[row], square.Trips[row], sums, len(square.Rows)-1)
}

// rowsAreDestinations asks the mapping, and else the labels around the names.
func (s squareReader) rowsAreDestinations() bool {
	labels := s.head.Labels
	if column, _ := s.mapping.meaning(labels.Corner); column == "from" || column == "to" {
		return column == "to"
	}
	if s.isKnown(labels.BesideRows) {
		labels.BesideRows = "" // It is a zone without trips.
	}
	rows := labels.Rows()
	if rows == evidence.Unclear {
		help := `remove the labels above the headings, and write from\to into the top left cell if the rows are origins, or to\from`
		if labels.Corner != "" {
			_, key := s.Matrix.Mapping()
			help = fmt.Sprintf("replace <from or to> by what the rows are, and add `%s{headings: {%q: <from or to>}}` "+
				`to the section "mappings"`, key, strings.Join(strings.Fields(labels.Corner), " "))
		}
		s.Matrix.Warn(warning.Refused, help, "the labels of the matrix leave it open whether its rows are origins or destinations")
	}
	return rows == evidence.Destinations
}

// refuseBlocks refuses matrices that stand below each other, each under a name such as PM.
func (s squareReader) refuseBlocks(square *streets.Square) {
	seen := map[string]bool{}
	subheading := ""
	for i, name := range square.Rows {
		isEmpty := !slices.ContainsFunc(square.Trips[i], func(trips float64) bool { return trips > 0 })
		switch {
		case s.isIgnored(name):
		case isEmpty && !s.isKnown(name):
			subheading = name
		case seen[name] && subheading != "":
			s.Matrix.Warn(warning.Refused,
				"keep one of them, or write a table with from, to, period and trips; to add them up, remove that row",
				"a second matrix begins at the row %q, and would be added to the first", subheading)
			return
		default:
			seen[name] = true
		}
	}
}

// warnOfMapping warns of the keys of the mapping that a square table does not follow.
func (s squareReader) warnOfMapping() {
	const help = "a square table takes only ignore, and from or to for the heading in its corner"
	for _, e := range s.mapping.entry.Entries() {
		if e.Key != "headings" && e.Key != "ignore" {
			e.Value.Key().Warn(warning.UnknownName, help, "not used")
		}
	}
	for _, e := range s.mapping.entry.Get("headings").Entries() {
		if to := e.Value.Text(); headingKey(e.Key) != headingKey(s.head.Labels.Corner) || (to != "from" && to != "to") {
			e.Value.Key().Warn(warning.UnknownName, help, "not used")
		}
	}
}
