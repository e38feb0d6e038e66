package scenario

import (
	"hash/fnv"
	"io"
	"iter"
	"math"
	"math/bits"
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/sim"
)

// streamedParam is a pointer to a sim.Rows.
type streamedParam interface {
	RowType() reflect.Type
	SetSource(sim.RowSource)
}

// rowType returns the type of a table's rows.
func (f *field) rowType() reflect.Type {
	if f.streamed {
		return reflect.New(f.typ).Interface().(streamedParam).RowType()
	}
	return f.typ.Elem()
}

// streamedValue is a sim.Rows.
type streamedValue interface {
	Len() int
	Source() sim.RowSource
}

// streamedTable is the sim.RowSource of a file. Loading reads the file as it reads any table, and
// puts the rows into a spool. If that fails, Each parses the rows again.
type streamedTable struct {
	// reader has read the whole table without problems. It is never changed.
	reader *tableReader
	// calendar is the one with which it has read the rows.
	calendar calendar
	spool    spool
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

// streamBuilder makes a streamedTable from the rows of its reader.
type streamBuilder struct {
	table  *streamedTable
	hasher *hasher
	// cells holds the columns of the value in which the reader passes its rows.
	cells []reflect.Value
}

func newStreamBuilder(t *tableReader) *streamBuilder {
	b := &streamBuilder{table: &streamedTable{reader: t, row: t.field.rowType()}, hasher: newHasher()}
	for _, c := range t.field.columns {
		b.hasher.text(c.name)
	}
	return b
}

// cellsOf returns the fields of a row in the order of the table's columns, and then each
// sim.Presence in the same order.
func (f *field) cellsOf(row reflect.Value) (cells []reflect.Value) {
	for _, c := range f.columns {
		cells = append(cells, row.FieldByIndex(c.path))
	}
	for _, c := range f.columns {
		if c.presence != nil {
			cells = append(cells, row.FieldByIndex(c.presence.path))
		}
	}
	return cells
}

func (b *streamBuilder) add(row reflect.Value) {
	s := b.table
	if b.cells == nil {
		b.cells = s.reader.field.cellsOf(row)
		s.calendar = *s.reader.calendar
	}
	for i, c := range s.reader.field.columns {
		switch v := b.cells[i]; c.kind {
		case intField, durationField:
			n := v.Int()
			b.hasher.number(uint64(n))
			s.spool.addInt(n)
			if c.time == pointInTime {
				s.latest = max(s.latest, sim.Duration(n))
			}
		case floatField:
			x := v.Float()
			b.hasher.number(math.Float64bits(x))
			s.spool.addFloat(x)
		default:
			b.hasher.value(v)
			s.spool.addOther(v)
		}
	}
	b.addPresences()
	s.spool.endRow()
}

func (b *streamBuilder) addPresences() {
	columns := b.table.reader.field.columns
	presences := b.cells[len(columns):]
	for i := 0; len(presences) > 0; i++ {
		c := columns[i]
		if c.presence == nil {
			continue
		}
		if c.presence.hashed && addsToValue(presences[0], b.cells[i]) {
			b.hasher.text(c.name)
			b.hasher.value(presences[0])
		}
		b.table.spool.addOther(presences[0])
		presences = presences[1:]
	}
}

// finish returns the sim.Rows.
func (b *streamBuilder) finish() reflect.Value {
	s := b.table
	s.spool.flush()
	s.sum = b.hasher.sum()
	s.reader.scanner.Text = ""
	s.reader.scanner.More = nil
	rows := reflect.New(s.reader.field.typ)
	rows.Interface().(streamedParam).SetSource(s)
	return rows.Elem()
}

// check is read for a streamed table. The error is one that keeps the text from being read.
func (t *tableReader) check(file *io.SectionReader, to *streamBuilder) *csvtext.Error {
	text, err := t.openStream(file)
	if err != nil {
		return err
	}
	if t.readHeader(text, csvtext.Scanner{More: text.stream.from(0)}) {
		t.settleDates()
		t.findSuspects()
		t.readRows(to.table.row, endOfTable, to.add)
		t.finish()
	}
	switch failure := text.stream.failure; {
	case failure == nil:
		return nil
	case text.source.facts().byRow:
		return &csvtext.Error{Flaw: failure}
	default:
		return atFirstLine(failure)
	}
}

// findSuspects finds the values of key columns that may occur twice, so that unique has to remember
// only those.
func (t *tableReader) findSuspects() {
	for _, c := range t.header.columns {
		if !c.key {
			continue
		}
		var hashes keyHashes
		for row := range t.body.rows {
			if v, f := t.cells.value(c, c.in(row).Text); f == nil && v.IsValid() {
				hashes.add(v)
			}
		}
		c.suspects = hashes.repeated()
	}
}

// keyHashes holds 8 bytes for each value of a key column. It has many lists, because a single one
// would need several times its size to grow.
type keyHashes [256][]uint64

func (k *keyHashes) add(v reflect.Value) {
	x := keyHash(v)
	k[byte(x>>32)] = append(k[byte(x>>32)], x)
}

// repeated returns hashes that have been added more than once.
func (k *keyHashes) repeated() map[uint64]bool {
	// So many are not all collisions of hashes: the table is refused anyway.
	const enough = 1 << 16
	found := map[uint64]bool{}
	for _, hashes := range k {
		slices.Sort(hashes)
		for i := 1; i < len(hashes) && len(found) < enough; i++ {
			if hashes[i] == hashes[i-1] {
				found[hashes[i]] = true
			}
		}
	}
	return found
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

// Sum returns a hash of the rows, by which a fork compares tables.
func (s *streamedTable) Sum() [32]byte { return s.sum }

// Each implements sim.RowSource.
func (s *streamedTable) Each(to any, yield func() bool) error {
	row := reflect.ValueOf(to).Elem()
	if s.spool.discarded {
		return s.parseAgain(row, yield)
	}
	row.SetZero()
	if err := s.spool.each(s.reader.field.cellsOf(row), yield); err != nil {
		return &streamError{s.reader.log.file(), s.reader.log.path, ofMachine(faultf("set TMPDIR to a local directory",
			"the temporary copy of its rows cannot be read: %s", reason(err)))}
	}
	return nil
}

// parseAgain is Each without a spool.
func (s *streamedTable) parseAgain(value reflect.Value, yield func() bool) error {
	t := s.reader
	body := t.body.under(t.header)
	body.stream = &textStream{file: t.body.stream.file, begin: t.body.stream.begin}
	cells := t.cells.copyFor(body)
	cells.calendar = new(s.calendar)
	for row := range body.dataRows(&t.lines) {
		if body.stream.failure != nil {
			break
		}
		value.SetZero()
		for _, c := range t.header.columns {
			// These very bytes have been read without a fault.
			if v, _ := cells.value(c, c.in(row).Text); v.IsValid() {
				value.FieldByIndex(c.path).Set(v)
			}
			c.setPresence(value, c.in(row).Text)
		}
		if !yield() {
			return nil
		}
	}
	if body.stream.failure != nil {
		return &streamError{t.log.file(), t.log.path, body.stream.failure}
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

func (e *streamError) Is(target error) bool { return wraps(e.fault, target) }
