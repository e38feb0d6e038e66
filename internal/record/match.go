package record

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/sim"
)

// undeclared is the number of something that the present program does not declare.
const undeclared = -1

// matchNames returns, for each name in was, its index in now or undeclared. Equal names are matched in
// order.
func matchNames(was, now []string) []int {
	unused := make(map[string][]int, len(now))
	for i, name := range now {
		unused[name] = append(unused[name], i)
	}
	numbers := make([]int, len(was))
	for i, name := range was {
		numbers[i] = undeclared
		if left := unused[name]; len(left) > 0 {
			numbers[i] = left[0]
			unused[name] = left[1:]
		}
	}
	return numbers
}

func seriesNames(list []*series) (names []string) {
	for _, s := range list {
		names = append(names, s.info.Name)
	}
	return names
}

func (s *series) columnNames() (names []string) {
	for _, f := range s.fields {
		names = append(names, f.name)
	}
	return names
}

// orNewRun ends the remedies for an edited model.
const orNewRun = ", or start a new run"

func retyped(name declared.Name, what, was, now string) error {
	return &ChangeError{What: what, Saved: was, Asked: now,
		Remedy: fmt.Sprintf("its recorded values cannot be converted without loss: declare it as it "+
			"was, or give it another name and call b.Dropped(%q)", name) + orNewRun}
}

// signature describes what must stay the same in a series, apart from its labels and columns.
func (s *series) signature() string {
	switch {
	case isKeyed(s.info):
		return s.title() + " by key"
	case s.hasLabels():
		return s.title() + " by label"
	case s.name != nil:
		return s.title() + withNames
	}
	return s.title()
}

// seriesMatch relates a saved series to the present one that continues it.
type seriesMatch struct {
	was, now *series
	// labels and columns hold the present number of each saved label and column. That of a
	// dropped column is undeclared.
	labels, columns []int
}

// matchSeries refuses a series that cannot hold all that was recorded for it. columns holds the
// aliases of the saved columns.
func matchSeries(was, now *series, columns []string) (*seriesMatch, error) {
	if was.name == nil {
		now.name = nil // Files that were begun without names go on without them.
	}
	renamed := *was
	renamed.info = new(*was.info)
	renamed.info.Name = now.info.Name
	if renamed.signature() != now.signature() {
		return nil, retyped(renamed.declaredName(), "series", was.signature(), now.signature())
	}
	m := &seriesMatch{was: was, now: now}
	m.labels = matchNames(was.info.Labels, now.info.Labels)
	if i := slices.Index(m.labels, undeclared); i >= 0 {
		what := fmt.Sprintf("label %q of series %q", was.info.Labels[i], was.info.Name)
		return nil, &ChangeError{What: what, Saved: "declared", Asked: "missing",
			Remedy: "keep the label in its place, even if it is not used" + orNewRun}
	}
	m.columns = matchNames(columns, now.columnNames())
	for i, number := range m.columns {
		from := was.info.Columns[i]
		what := fmt.Sprintf("column %q of table %q", from.Name, was.info.Name)
		name := declared.Name{Sort: "column", Name: columns[i], Owner: now.declaredName().String()}
		if name.Name == "" {
			continue
		}
		if number == undeclared {
			return nil, missing(name, what, columnType(from))
		}
		to := now.info.Columns[number]
		isPlain := !hasMeaning(from.Type) && !hasMeaning(to.Type)
		fits := from.Type == to.Type || (isPlain && now.fields[number].canHold(was.fields[i]))
		if !fits || from.Unit != to.Unit {
			return nil, retyped(name, what, columnType(from), columnType(to))
		}
	}
	return m, nil
}

func columnType(c sim.Column) string {
	if c.Unit == "" {
		return typeName(c.Type)
	}
	return fmt.Sprintf("%s of unit %q", typeName(c.Type), c.Unit)
}

// canHold reports whether every value of another field is also a value of f.
func (f field) canHold(other field) bool {
	from, to := other.typ, f.typ
	switch {
	case from == to:
		return f.size >= other.size
	case from == boolean, from == text:
		return false
	case to == float32s, to == float64s, to == integer && from == unsigned:
		return f.size > other.size
	}
	return false
}

// put writes a cell of the given type into a row of zeros. f must be able to hold the value.
func (f field) put(row []byte, c cell, from cellType) {
	place := row[f.offset:][:f.size]
	switch to := f.typ; {
	case to == text:
		copy(place, c.text)
		return
	case to == from:
	case to == float32s:
		c.bits = uint64(math.Float32bits(float32(c.smallNumber(from))))
	case to == float64s:
		c.bits = math.Float64bits(c.smallNumber(from))
	}
	var word [8]byte
	binary.LittleEndian.PutUint64(word[:], c.bits)
	copy(place, word[:])
}

// smallNumber returns the value of a cell that holds a number of at most 32 bits.
func (v cell) smallNumber(t cellType) float64 {
	if t == float32s {
		return float64(math.Float32frombits(uint32(v.bits)))
	}
	return float64(int64(v.bits))
}

// hasSameRows reports whether each column of a table has kept its name, its type and its place.
func (m *seriesMatch) hasSameRows() bool {
	return slices.Equal(m.was.fields, m.now.fields) && m.keepsPlaces()
}

func (m *seriesMatch) keepsPlaces() bool {
	return slices.IsSorted(m.columns) && !slices.Contains(m.columns, undeclared)
}

// appendRow appends the present form of a saved row of a table, or of a series with labels.
func (m *seriesMatch) appendRow(b, saved []byte) []byte {
	if len(m.labels) > 0 {
		label := m.labels[binary.LittleEndian.Uint32(saved)]
		return append(binary.LittleEndian.AppendUint32(b, uint32(label)), saved[4:]...)
	}
	if m.hasSameRows() {
		return append(b, saved...)
	}
	b = append(b, make([]byte, m.now.size)...)
	row := b[len(b)-m.now.size:]
	for i, from := range m.was.fields {
		if m.columns[i] != undeclared {
			m.now.fields[m.columns[i]].put(row, from.cell(saved), from.typ)
		}
	}
	return b
}

// convertRows returns the present form of n saved rows of a table.
func (m *seriesMatch) convertRows(saved []byte, n int) (data []byte) {
	if m.hasSameRows() {
		return saved
	}
	for i := range n {
		data = m.appendRow(data, saved[i*m.was.size:][:m.was.size])
	}
	return data
}

// convert puts a saved series into the present order of its labels and columns.
func (m *seriesMatch) convert(s *savedSeries, g grid, warmUp sim.Time) {
	s.rows.data = m.convertRows(s.rows.data, len(s.rows.times))
	s.recent.Data = m.convertRows(s.recent.Data, len(s.recent.Times))
	if slices.Equal(m.was.info.Labels, m.now.info.Labels) {
		return
	}
	saved := s.meter.(*labeled)
	each := withSums(newMeter(m.now.info, g, warmUp), saved.exact).(*labeled).each
	for i, number := range m.labels {
		each[number] = saved.each[i]
	}
	saved.each = each
}
