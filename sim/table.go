package sim

import (
	"fmt"
	"iter"
	"reflect"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/numeral"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim/internal/codec"
	"github.com/simnode/simnode/sim/internal/tagcheck"
)

// Table records rows of type R, a struct of numbers, booleans, times, ids, strings and byte arrays,
// whose fields carry col:"name" and unit:"m". A string has at most 64 bytes, or as many as its tag
// size:"200" says. All rows go to the table's files, but results can read only the first 100,000;
// see FullTable.
type Table[R any] struct {
	id    uint16
	codec *codec.Codec
	// text is nil unless R has strings.
	text *textRow
}

// FullTable is a Table of which results can read all rows. Those beyond the first 100,000 wait in a
// temporary file.
type FullTable[R any] struct{ Table[R] }

// Row is one row of a table with the time and entity that wrote it.
type Row[R any] struct {
	Time   Time
	Entity EntityID
	Row    R
}

// DefineTable declares a table of records.
func DefineTable[R any](b *Builder, name, doc string) Table[R] {
	row := reflect.TypeFor[R]()
	b.prog.Warnings = append(b.prog.Warnings, tagcheck.Fields(row)...)
	text, err := newTextRow(name, row)
	switch {
	case err != nil:
		b.faultf("table %s: %w", name, err)
		return Table[R]{}
	case text != nil:
		row = text.stored
	default:
		b.mustBePlain("table "+name, *new(R))
	}
	id, c := b.defineTable(name, doc, row)
	return Table[R]{id, c, text}
}

// DefineFullTable declares a table from which the model computes results.
func DefineFullTable[R any](b *Builder, name, doc string) FullTable[R] {
	t := DefineTable[R](b, name, doc)
	if t.codec != nil {
		b.prog.Series[t.id].Full = true
	}
	return FullTable[R]{t}
}

func (b *Builder) defineTable(name, doc string, row reflect.Type) (uint16, *codec.Codec) {
	columns, err := tableColumns(row)
	if err != nil {
		b.faultf("table %s: %w", name, err)
	}
	c, _ := codec.New(row)
	return b.series(SeriesInfo{Name: name, Doc: doc, Kind: TableSeries, Columns: columns, codec: c}), c
}

// Write adds one row.
func (t Table[R]) Write(c *Context, row R) {
	if t.text != nil {
		t.text.check(unsafe.Pointer(&row))
		t.text.put(c.eng.ObserveRow(t.id, t.codec.FixedSize), unsafe.Pointer(&row))
		return
	}
	buf := c.eng.ObserveRow(t.id, t.codec.FixedSize)
	t.codec.Put(buf, unsafe.Pointer(&row))
}

// put encodes a row into data.
func (t Table[R]) put(data []byte, row *R) {
	if t.text == nil {
		t.codec.Put(data, unsafe.Pointer(row))
		return
	}
	t.text.check(unsafe.Pointer(row))
	t.text.put(data, unsafe.Pointer(row))
}

// Count returns how many rows were written since the warm-up.
func (t Table[R]) Count(f *Final) int64 { return f.Measured.Stats(int(t.id)).Count }

// Rows returns the kept rows since the warm-up, in order. The run fails if those are not all.
func (t Table[R]) Rows(f *Final) []Row[R] { return slices.Collect(t.all(f)) }

// First returns up to n of the first rows of Rows, however many others there are.
func (t Table[R]) First(f *Final, n int) (rows []Row[R]) {
	for row := range t.kept(f) {
		if len(rows) >= n {
			break
		}
		rows = append(rows, row)
	}
	return rows
}

// All iterates over all rows since the warm-up, in order and in bounded memory.
func (t FullTable[R]) All(f *Final) iter.Seq[Row[R]] { return t.all(f) }

// all is kept, with a refusal if the rows end before the table does.
func (t Table[R]) all(f *Final) iter.Seq[Row[R]] {
	return func(yield func(Row[R]) bool) {
		var read int64
		for row := range t.kept(f) {
			if !yield(row) {
				return
			}
			read++
		}
		if f.Program != nil && read < t.Count(f) {
			f.refuseRows(f.Program.Series[t.id], read, t.Count(f))
		}
	}
}

func (f *Final) refuseRows(table *SeriesInfo, read, written int64) {
	remedy := "declare it with sim.DefineFullTable and iterate over All, or call First if a part will do"
	if table.Full {
		remedy = "the others were written before it was a FullTable, so start a new run"
	}
	f.Warn(warning.Refused, table.Name,
		"the model has read only %s of the %s rows of table %q, so what it computes from them "+
			"is incomplete: %s", numeral.Group(fmt.Sprint(read)), numeral.Group(fmt.Sprint(written)),
		table.Name, remedy)
}

func (t Table[R]) kept(f *Final) iter.Seq[Row[R]] {
	return func(yield func(Row[R]) bool) {
		f.Measured.Rows(int(t.id), func(at Time, e EntityID, data []byte) bool {
			if at < f.WarmUp() {
				return true
			}
			r := Row[R]{Time: at, Entity: e}
			if t.text != nil {
				t.text.get(unsafe.Pointer(&r.Row), data)
			} else {
				t.codec.Get(unsafe.Pointer(&r.Row), data)
			}
			return yield(r)
		})
	}
}

// tableColumns lists the columns of a row type.
func tableColumns(t reflect.Type) ([]Column, error) {
	if t.Kind() != reflect.Struct || t.NumField() == 0 {
		return nil, fmt.Errorf("a row must be a struct with at least one field, not %v", t)
	}
	var columns []Column
	offset, seen := 0, map[string]bool{}
	for i := range t.NumField() {
		f := t.Field(i)
		name := f.Tag.Get("col")
		if name == "" {
			return nil, fmt.Errorf("field %s has no col tag", f.Name)
		}
		if f.Name == "_" || seen[name] {
			return nil, fmt.Errorf("column %s: each column needs a named field with a unique tag", name)
		}
		seen[name] = true
		switch k := f.Type.Kind(); {
		case k == reflect.Array && f.Type.Elem().Kind() == reflect.Uint8:
		case k >= reflect.Bool && k <= reflect.Float64 && k != reflect.Uintptr:
		default:
			return nil, fmt.Errorf("column %s: type %v: use booleans, numbers, times, ids, strings and byte arrays", name, f.Type)
		}
		columns = append(columns, Column{Name: name, Unit: f.Tag.Get("unit"), Type: f.Type, Offset: offset})
		offset += int(f.Type.Size())
	}
	return columns, nil
}
