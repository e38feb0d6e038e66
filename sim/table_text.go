package sim

import (
	"bytes"
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unsafe"
)

// maxTextSize is the largest value of the tag size, in bytes.
const maxTextSize = 4096

// textRow encodes the rows of a table that has strings. Each string is padded with zero bytes, so
// that all rows have one size, which recorders, participants and gateways rely on.
type textRow struct {
	table string
	// stored is the type of a row with a byte array in place of each string.
	stored  reflect.Type
	columns []textColumn
}

type textColumn struct {
	name string
	// offset is that of the field in the model's row.
	offset uintptr
	// size is that of the encoded cell, in bytes.
	size     int
	isString bool
}

// newTextRow returns nil if the row has no strings.
func newTextRow(table string, row reflect.Type) (*textRow, error) {
	if row.Kind() != reflect.Struct {
		return nil, nil
	}
	fields := slices.Collect(row.Fields())
	if !slices.ContainsFunc(fields, isString) {
		return nil, nil
	}
	t := &textRow{table: table}
	for i, f := range fields {
		name := f.Tag.Get("col")
		if name == "" {
			return nil, fmt.Errorf("field %s has no col tag", f.Name)
		}
		stored, err := storedType(f)
		if err != nil {
			return nil, fmt.Errorf("column %s: %w", name, err)
		}
		t.columns = append(t.columns, textColumn{name, f.Offset, int(stored.Size()), isString(f)})
		fields[i] = reflect.StructField{Name: f.Name, PkgPath: f.PkgPath, Type: stored, Tag: f.Tag}
	}
	t.stored = reflect.StructOf(fields)
	return t, nil
}

func isString(f reflect.StructField) bool { return f.Type.Kind() == reflect.String }

func storedType(f reflect.StructField) (reflect.Type, error) {
	if !isString(f) {
		return f.Type, nil
	}
	text := cmp.Or(f.Tag.Get("size"), "64")
	size, err := strconv.Atoi(text)
	if err != nil || size < 1 || size > maxTextSize {
		return nil, fmt.Errorf("size %q: use a number of bytes from 1 to %d", text, maxTextSize)
	}
	return reflect.ArrayOf(size, reflect.TypeFor[byte]()), nil
}

func (c *textColumn) text(row unsafe.Pointer) *string { return (*string)(unsafe.Add(row, c.offset)) }

func (c *textColumn) bytes(row unsafe.Pointer) []byte {
	return unsafe.Slice((*byte)(unsafe.Add(row, c.offset)), c.size)
}

// check fails the run if a string of the row would be cut short.
func (t *textRow) check(row unsafe.Pointer) {
	for i := range t.columns {
		c := &t.columns[i]
		if !c.isString {
			continue
		}
		switch text := *c.text(row); {
		case len(text) > c.size:
			panic(breach("table %s: column %s holds %d bytes, but %.40q has %d: give its field a "+
				"larger tag size, up to size:\"%d\"", t.table, c.name, c.size, text, len(text), maxTextSize))
		case strings.IndexByte(text, 0) >= 0:
			panic(breach("table %s: column %s: %.40q contains a zero byte: remove it", t.table, c.name, text))
		}
	}
}

func (t *textRow) put(data []byte, row unsafe.Pointer) {
	clear(data)
	for i := range t.columns {
		c := &t.columns[i]
		if c.isString {
			copy(data, *c.text(row))
		} else {
			copy(data, c.bytes(row))
		}
		data = data[c.size:]
	}
}

func (t *textRow) get(row unsafe.Pointer, data []byte) {
	for i := range t.columns {
		c := &t.columns[i]
		if c.isString {
			text, _, _ := bytes.Cut(data[:c.size], []byte{0})
			*c.text(row) = string(text)
		} else {
			copy(c.bytes(row), data)
		}
		data = data[c.size:]
	}
}
