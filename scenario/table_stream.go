package scenario

import (
	"hash/fnv"
	"io"
	"iter"
	"math"
	"math/bits"
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/reading/csvtext"
	"github.com/simnode/simnode/sim"
)

// streamedParam is a pointer to a sim.Rows.
type streamedParam interface {
	RowType() reflect.Type
	SetSource(sim.RowSource)
}

// streamedValue is a sim.Rows.
type streamedValue interface {
	Len() int
	Source() sim.RowSource
}

// streamedTable is the sim.RowSource of a file. Loading reads the file as it reads any table, but
// keeps only what the reader has found out about it. Each parses the rows again with that.
type streamedTable struct {
	// reader has read the whole table without problems. It is never changed.
	reader *tableReader
	// calendar is the one with which it has read the rows.
	calendar calendar
	row      reflect.Type
	// sum is the hash of the values.
	sum [32]byte
	// latest is the latest point in time in any column, which saves a pass to look for late ones.
	latest sim.Duration
}

// streamOf returns the table of a parameter, or nil if it is no sim.Rows that was read from a file.
func streamOf(v reflect.Value) (s *streamedTable) {
	if rows, ok := v.Interface().(streamedValue); ok {
		s, _ = rows.Source().(*streamedTable)
	}
	return s
}

// rowsIn iterates over the rows of a table parameter, streamed or not. A row is valid until the
// next one. A file that has changed ends early here, and is reported by setup.
func rowsIn(v reflect.Value) iter.Seq2[int, reflect.Value] {
	return func(yield func(int, reflect.Value) bool) {
		if s := streamOf(v); s != nil {
			row, i := reflect.New(s.row), -1
			_ = s.Each(row.Interface(), func() bool { i++; return yield(i, row.Elem()) })
		}
		for i := 0; v.Kind() == reflect.Slice && i < v.Len() && yield(i, v.Index(i)); i++ {
		}
	}
}

// bindStream is bindTable for a sim.Rows.
func (b *binder) bindStream(f *field, path string, n *node, to reflect.Value) {
	file := b.openStreamed(path, n)
	if file == nil {
		return
	}
	rows := to.Addr().Interface().(streamedParam)
	var found problemList
	r := newTableReader(f, path, b.files.shown(n.Text), nil, &found)
	r.spellings, r.calendar = nil, &b.calendar
	table, failure := r.check(file, rows.RowType())
	if failure != nil { // Whatever else was found may come from text that is cut short.
		b.add(r.place(r.scanner.FirstLine(), 1), path, failure)
		return
	}
	for _, p := range found.list {
		b.add(p.place(), p.Field, p.fault())
	}
	b.warnings = append(b.warnings, found.warnings...)
	b.tables[f.name] = r.tableFile()
	if found.count == 0 {
		rows.SetSource(table)
	}
}

// openStreamed returns the file that n names, or nil if it has reported why not.
func (b *binder) openStreamed(path string, n *node) *io.SectionReader {
	file, f := b.files.openLarge(n.Text)
	if file != nil {
		return io.NewSectionReader(file, 0, file.size)
	}
	if f != nil {
		b.add(n.At, path, f)
	} else if data, ok := b.readNamed(path, n, maxTable, tooLargeTable()); ok {
		return inMemory(data)
	}
	return nil
}

// check is read for a streamed table. The fault is one that keeps the text from being read.
func (t *tableReader) check(file *io.SectionReader, row reflect.Type) (_ *streamedTable, f *fault) {
	t.stream, t.parquet, f = openText(file)
	if t.scanner.ByRow = t.parquet != nil; f != nil {
		return nil, f
	}
	if !t.readHeader(csvtext.Scanner{More: t.stream.from(0)}) {
		return nil, t.stream.failure
	}
	t.findDates()
	t.findSuspects()
	s, h := &streamedTable{reader: t, calendar: *t.calendar, row: row}, newHasher()
	for _, c := range t.columns {
		h.text(c.name)
	}
	t.readRows(row, endOfTable, func(v reflect.Value) {
		for _, c := range t.columns {
			cell := v.FieldByIndex(c.path)
			if h.value(cell); c.time == pointInTime {
				s.latest = max(s.latest, sim.Duration(cell.Int()))
			}
		}
	})
	t.finish()
	s.sum, t.scanner.Text = h.sum(), ""
	return s, t.stream.failure
}

// findSuspects finds the values of key columns that may occur twice, so that unique has to remember
// only those. It takes 8 bytes for each row and key column while it runs.
func (t *tableReader) findSuspects() {
	// So many are not all collisions of hashes: the table is refused anyway.
	const enough = 1 << 16
	for _, c := range t.columns {
		if !c.key {
			continue
		}
		var blocks [256][]uint64 // One list would need several times its size to grow.
		for row := range t.rows {
			if v, f := t.value(c, c.in(row).Text); f == nil && v.IsValid() {
				x := keyHash(v)
				blocks[byte(x>>32)] = append(blocks[byte(x>>32)], x)
			}
		}
		c.suspects = map[uint64]bool{}
		for _, hashes := range blocks {
			slices.Sort(hashes)
			for i := 1; i < len(hashes) && len(c.suspects) < enough; i++ {
				if hashes[i] == hashes[i-1] {
					c.suspects[hashes[i]] = true
				}
			}
		}
	}
}

// keyHash returns a hash that is the same for equal values of a column.
func keyHash(v reflect.Value) uint64 {
	const odd = 0x9e3779b97f4a7c15
	switch {
	case v.CanInt():
		return uint64(v.Int()) * odd
	case v.CanUint():
		return v.Uint() * odd
	case v.CanFloat():
		return bits.ReverseBytes64(math.Float64bits(v.Float()+0)) * odd // -0 + 0 is 0.
	}
	h := fnv.New64a()
	_, _ = h.Write([]byte(v.String())) // All booleans share one hash.
	return h.Sum64()
}

// Len implements sim.RowSource.
func (s *streamedTable) Len() int { return s.reader.lines.count }

// Each implements sim.RowSource.
func (s *streamedTable) Each(to any, yield func() bool) error {
	t := *s.reader
	calendar := s.calendar
	value := reflect.ValueOf(to).Elem()
	t.stream, t.calendar = &textStream{file: t.stream.file, begin: t.stream.begin}, &calendar
	n := 0
	for row := range t.rows {
		if t.stream.failure != nil {
			break
		}
		if !t.lines.is(n, row[0].Line) {
			continue // a totals row
		}
		value.SetZero()
		for _, c := range t.columns {
			// These very bytes have been read without a fault.
			if v, _ := t.value(c, c.in(row).Text); v.IsValid() {
				value.FieldByIndex(c.path).Set(v)
			}
		}
		if n++; !yield() {
			return nil
		}
	}
	if t.stream.failure != nil {
		return &streamError{t.file, t.path, t.stream.failure}
	}
	return nil
}

// streamError says that a table that has been checked cannot be read again.
type streamError struct {
	file, path string
	fault      *fault
}

func (e *streamError) Error() string {
	return newProblem(place{File: e.file}, e.path, e.fault).String()
}
