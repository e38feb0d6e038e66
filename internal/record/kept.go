package record

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/sim"
)

// This file holds the rows that a model's results can read.

// rows holds the first keptRows rows of a table.
type rows struct {
	times    []sim.Time
	entities []sim.EntityID
	data     []byte
	// lacking is true if the rows from before a fork are missing.
	lacking bool
}

func (k *rows) add(o *sim.Observation) {
	if n := len(k.times); n == cap(k.times) { // append alone would grow them by a quarter
		room := min(max(32, 2*n), keptRows-n)
		k.times = slices.Grow(k.times, room)
		k.entities = slices.Grow(k.entities, room)
		k.data = slices.Grow(k.data, (cap(k.times)-n)*len(o.Row))
	}
	k.times = append(k.times, o.Time)
	k.entities = append(k.entities, o.Entity)
	k.data = append(k.data, o.Row...)
}

// furtherHead is the size of the time and the entity, which precede each row in series.further.
const furtherHead = 16

// keep adds a row to those that Rows yields, if the table has room for it.
func (r *Recorder) keep(s *series, o *sim.Observation) error {
	if len(s.kept.times) < keptRows {
		s.kept.add(o)
		return nil
	}
	if !s.info.Full && s.fileDir == "" {
		return nil
	}
	if err := r.keepFurther(s, o); err != nil {
		return fmt.Errorf("keeping the rows of table %s for the results: %w: make room there, or %w", s.info.Name, err,
			diagnosis.MoreOutputSpace.As("choose another place with --out or, in a run without files, with TMPDIR"))
	}
	return nil
}

func (r *Recorder) keepFurther(s *series, o *sim.Observation) error {
	if s.further == nil {
		f, err := r.temporaryFile(s)
		if err != nil {
			return err
		}
		s.further = &appender{file: f}
	}
	to := s.further
	to.buf = binary.LittleEndian.AppendUint64(to.buf, uint64(o.Time))
	to.buf = binary.LittleEndian.AppendUint64(to.buf, uint64(o.Entity))
	_, err := to.Write(o.Row)
	return err
}

// temporaryFile returns a file that lasts as long as the recorder, since results are computed after
// Finish. It has no name where the system allows that, so a killed run leaves nothing behind.
func (r *Recorder) temporaryFile(s *series) (*os.File, error) {
	dir := os.TempDir()
	if s.fileDir != "" {
		dir = s.fileDir
	}
	if r.options.Level > Off {
		dir = r.options.Dir
		if err := makeDir(dir); err != nil {
			return nil, err
		}
	}
	f, err := os.CreateTemp(dir, ".rows-*"+partial)
	if err != nil || os.Remove(f.Name()) == nil {
		return f, err
	}
	runtime.AddCleanup(r, func(f *os.File) {
		_ = f.Close()
		_ = os.Remove(f.Name())
	}, f)
	return f, nil
}

// furtherRows reads what keepFurther has written, without changing the series.
func (s *series) furtherRows() io.Reader {
	a := s.further
	return io.MultiReader(io.NewSectionReader(a.file, 0, a.length), bytes.NewReader(a.buf))
}

type rowYield = func(t sim.Time, entity sim.EntityID, data []byte) bool

// eachFurther calls yield for the rows of size bytes that keepFurther has written.
func eachFurther(from io.Reader, size int, yield rowYield) error {
	in := bufio.NewReaderSize(from, bufferSize)
	row := make([]byte, furtherHead+size)
	for {
		_, err := io.ReadFull(in, row)
		if err == io.EOF {
			return nil
		}
		at := sim.Time(binary.LittleEndian.Uint64(row))
		entity := sim.EntityID(binary.LittleEndian.Uint64(row[8:]))
		if err != nil || !yield(at, entity, row[furtherHead:]) {
			return err
		}
	}
}

// eachOwnRow calls yield for the rows that were kept since the start, or since the fork.
func (s *series) eachOwnRow(yield rowYield) {
	for i, t := range s.kept.times {
		if !yield(t, s.kept.entities[i], s.kept.data[i*s.size:(i+1)*s.size]) {
			return
		}
	}
	if s.further == nil {
		return
	}
	if err := eachFurther(s.furtherRows(), s.size, yield); err != nil {
		panic(fmt.Errorf("the rows of table %s cannot be read back: %w", s.info.Name, err))
	}
}

// Rows calls yield for the first 100,000 rows of a table in order, or for all rows of a
// sim.FullTable; see sim.Measured. It panics if the temporary file of such a table cannot be read.
func (r *Recorder) Rows(series int, yield func(t sim.Time, entity sim.EntityID, data []byte) bool) {
	if series < 0 || series >= len(r.series) {
		return
	}
	s := r.series[series]
	count := 0
	more := true
	limited := func(t sim.Time, entity sim.EntityID, data []byte) bool {
		count++
		more = yield(t, entity, data) && (s.info.Full || count < keptRows)
		return more
	}
	if s.past != nil {
		s.past.was.eachOwnRow(s.past.converting(limited))
	}
	if more {
		s.eachOwnRow(limited)
	}
}

// converting returns a function that passes saved rows to yield in their present form.
func (m *seriesMatch) converting(yield rowYield) rowYield {
	var row []byte
	return func(t sim.Time, entity sim.EntityID, saved []byte) bool {
		row = m.appendRow(row[:0], saved)
		return yield(t, entity, row)
	}
}

// encodeFurther returns the section tagFurtherRows, or nil if the state needs none.
func (r *Recorder) encodeFurther() (b []byte, _ error) {
	if r.spool != nil && !r.late {
		return nil, nil
	}
	for _, s := range r.series {
		if s.further == nil {
			continue
		}
		data, err := io.ReadAll(s.furtherRows())
		if err != nil {
			return nil, fmt.Errorf("the rows of table %s cannot be read back: %w", s.info.Name, err)
		}
		b = appendNamed(b, s.info.Name, data)
	}
	return b, nil
}

// restoreFurther keeps the further rows that a state holds.
func (r *Recorder) restoreFurther(from *saved) (failed error) {
	for i, s := range r.series {
		data := from.further[s.info.Name]
		if data == nil || from.lacks(i) {
			continue
		}
		keep := func(t sim.Time, entity sim.EntityID, row []byte) bool {
			failed = r.keep(s, &sim.Observation{Time: t, Entity: entity, Row: row})
			return failed == nil
		}
		m := from.model.matches[i]
		if eachFurther(bytes.NewReader(data), m.was.size, m.converting(keep)) != nil {
			return damagedState("the rows of table %s are truncated", s.info.Name)
		}
		if failed != nil {
			return failed
		}
	}
	return nil
}
