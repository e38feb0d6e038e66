package record

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"reflect"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/sim"
)

// cellType is the type of a column's cells.
type cellType uint8

const (
	boolean cellType = iota
	integer
	unsigned
	float32s
	float64s
	text
	// decimals are float64s that always have a point or an exponent. Only CSV has them.
	decimals
)

// column describes a column of an output file.
type column struct {
	name string
	typ  cellType
	// optional is true if cells may be null.
	optional bool
}

// cell is one value in a row. Its column's type determines how it is interpreted.
type cell struct {
	bits uint64
	text []byte
	null bool
}

func intCell(v int64) cell     { return cell{bits: uint64(v)} }
func uintCell(v uint64) cell   { return cell{bits: v} }
func floatCell(v float64) cell { return cell{bits: math.Float64bits(v)} }
func textCell(v []byte) cell   { return cell{text: v} }

// floatOrNull returns a cell for v, which is null if v is NaN.
func floatOrNull(v float64) cell {
	if math.IsNaN(v) {
		return cell{null: true}
	}
	return floatCell(v)
}

// header joins a name and its unit into a column name.
func header(name, unit string) string {
	if unit != "" && unit != "1" {
		name += "_" + unit
	}
	return resultpath.Column(name)
}

// distinct makes repeated column names unique by numbering them: a, a_2, a_3.
func distinct(columns []column) []column {
	seen := make(map[string]bool)
	for i := range columns {
		base := columns[i].name
		for n := 2; seen[columns[i].name]; n++ {
			columns[i].name = fmt.Sprintf("%s_%d", base, n)
		}
		seen[columns[i].name] = true
	}
	return columns
}

// field locates one column in the binary encoding of a table's row.
type field struct {
	name   string
	offset int
	size   int
	kind   reflect.Kind
	typ    cellType
}

// tableFields returns the fields that decode a table's rows.
func tableFields(info *sim.SeriesInfo) []field {
	fields := make([]field, len(info.Columns))
	for i, c := range info.Columns {
		fields[i] = field{name: c.Name, offset: c.Offset, size: int(c.Type.Size()), kind: c.Type.Kind()}
		fields[i].typ = cellTypeOf(c.Type.Kind())
	}
	return fields
}

// columns returns the columns of a table's file. Those of names come last.
func (s *series) columns() []column {
	columns := []column{{name: "time_s", typ: float64s}, {name: "time_ns", typ: integer}, {name: "entity", typ: unsigned}}
	for i, f := range s.fields {
		unit := s.info.Columns[i].Unit
		if t := s.info.Columns[i].Type; t == reflect.TypeFor[sim.Time]() || t == reflect.TypeFor[sim.Duration]() {
			unit = "ns"
		}
		columns = append(columns, column{name: header(f.name, unit), typ: f.typ, optional: s.unknowns && f.typ == float64s})
	}
	if s.name == nil {
		return distinct(columns)
	}
	columns = append(columns, column{name: "entity_name", typ: text})
	for _, c := range s.info.Columns {
		if holdsEntities(c) {
			columns = append(columns, column{name: header(c.Name, "name"), typ: text})
		}
	}
	return distinct(columns)
}

func holdsEntities(c sim.Column) bool { return c.Type == reflect.TypeFor[sim.EntityID]() }

// rowSize returns the size of an encoded row, in bytes.
func rowSize(fields []field) int {
	if len(fields) == 0 {
		return 0
	}
	last := fields[len(fields)-1]
	return last.offset + last.size
}

func cellTypeOf(kind reflect.Kind) cellType {
	switch kind {
	case reflect.Bool:
		return boolean
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return integer
	case reflect.Float32:
		return float32s
	case reflect.Float64:
		return float64s
	case reflect.Array:
		return text
	}
	return unsigned
}

// cell reads the field from a row.
func (f *field) cell(row []byte) cell {
	if f.typ == text {
		return textCell(f.text(row))
	}
	return cell{bits: f.bits(row)}
}

func (f *field) text(row []byte) []byte { return trimText(row[f.offset : f.offset+f.size]) }

// bits returns cell.bits for a field that is no text.
func (f *field) bits(row []byte) uint64 {
	v := littleEndian(row[f.offset : f.offset+f.size])
	if f.typ == integer {
		shift := 64 - 8*f.size
		return uint64(int64(v<<shift) >> shift)
	}
	return v
}

// trimText cuts text at its first zero byte.
func trimText(b []byte) []byte {
	if i := bytes.IndexByte(b, 0); i >= 0 {
		return b[:i]
	}
	return b
}

func littleEndian(b []byte) uint64 {
	switch len(b) {
	case 8:
		return binary.LittleEndian.Uint64(b)
	case 4:
		return uint64(binary.LittleEndian.Uint32(b))
	case 2:
		return uint64(binary.LittleEndian.Uint16(b))
	}
	return uint64(b[0])
}
