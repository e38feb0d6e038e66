package agentwriter

import (
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"

	"github.com/parquet-go/parquet-go"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/record"
)

const (
	// batchRows is the number of agents that are passed to the library at once, column by column.
	// Their memory stays in the cache meanwhile.
	batchRows = 512
	// groupValues limits the values of a row group, which the library holds until it is written.
	groupValues = 1 << 20
	// timeColumns is the number of columns before those of the table.
	timeColumns = 2
)

// encoder writes the agents of one time as Parquet.
type encoder struct {
	out     rowGroups
	columns []*parquet.ColumnWriter
	table   *agents.Table
	// times holds batchRows values for each of the columns of time, and kinds one for each kind.
	times [timeColumns][]parquet.Value
	kinds []parquet.Value
	// grouped counts the rows of the current row group.
	grouped int

	// The rest is memory for reuse.
	values  []parquet.Value
	wholes  []int64
	singles []float32
	doubles []float64
}

// rowGroups hides the library's generic writer, which importers would compile again.
type rowGroups interface {
	Flush() error
	Close() error
}

// newEncoder starts a file for a time in nanoseconds.
func newEncoder(to io.Writer, table *agents.Table, at int64) *encoder {
	columns := timeColumns + len(table.Columns()) - firstColumn(table)
	out := parquet.NewGenericWriter[any](to, schemaOf(table), parquet.Compression(&parquet.Snappy),
		parquet.PageBufferSize(min(groupValues/columns, 64<<10)), parquet.CreatedBy("simnode", "1", ""))
	e := &encoder{out: out, columns: out.ColumnWriters(), table: table}
	for i, v := range []parquet.Value{parquet.DoubleValue(float64(at) / 1e9), parquet.Int64Value(at)} {
		e.times[i] = slices.Repeat([]parquet.Value{v}, batchRows)
	}
	for _, name := range table.Kinds {
		e.kinds = append(e.kinds, parquet.ByteArrayValue([]byte(strings.ToValidUTF8(name, "?"))))
	}
	return e
}

// firstColumn returns the index of the first of a table's columns that its files have.
func firstColumn(table *agents.Table) int {
	if table.Form == agents.FieldCells {
		return agents.X
	}
	return agents.ID
}

// root is a group whose fields keep their order; parquet.Group sorts them by name.
type root struct {
	parquet.Group
	order []parquet.Field
}

// Fields returns the columns in their order.
func (r root) Fields() []parquet.Field { return r.order }

// schemaOf names the columns as those of a run's tables: with their units, and a number if need be.
func schemaOf(table *agents.Table) *parquet.Schema {
	r, taken := root{Group: parquet.Group{}}, map[string]bool{}
	add := func(base string, node parquet.Node) {
		name := base
		for n := 2; taken[strings.ToLower(name)]; n++ {
			name = fmt.Sprintf("%s_%d", base, n)
		}
		taken[strings.ToLower(name)] = true
		r.Group[name] = node
		r.order = append(r.order, parquet.Group{name: node}.Fields()...)
	}
	add("time_s", parquet.Leaf(parquet.DoubleType))
	add("time_ns", parquet.Encoded(parquet.Int(64), &parquet.Plain))
	for i := firstColumn(table); i < len(table.Columns()); i++ {
		c := table.Columns()[i]
		if i == agents.Kind {
			add(c.Name, parquet.Encoded(parquet.String(), &parquet.RLEDictionary))
		} else {
			add(record.Heading(c.Name, c.Unit), nodeOf(&c))
		}
	}
	return parquet.NewSchema("agent", r)
}

func nodeOf(c *agents.Column) parquet.Node {
	switch c.Type {
	case reflect.Bool:
		return parquet.Leaf(parquet.BooleanType)
	case reflect.Float32:
		return parquet.Leaf(parquet.FloatType)
	case reflect.Float64:
		return parquet.Leaf(parquet.DoubleType)
	case reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return parquet.Encoded(parquet.Int(8*c.Size()), &parquet.Plain)
	}
	return parquet.Encoded(parquet.Uint(8*c.Size()), &parquet.Plain)
}

// add adds the rows of a batch.
func (e *encoder) add(b *agents.Batch) error {
	for from := 0; from < b.Len(); from += batchRows {
		part := b.Part(from, min(from+batchRows, b.Len()))
		for i, column := range e.columns {
			if _, err := column.WriteRowValues(e.valuesOf(&part, i)); err != nil {
				return err
			}
		}
		if e.grouped += part.Len(); e.grouped*len(e.columns) >= groupValues {
			e.grouped = 0
			if err := e.out.Flush(); err != nil {
				return err
			}
		}
	}
	return nil
}

// valuesOf returns a column of the file for some agents. The list is valid until the next call.
func (e *encoder) valuesOf(b *agents.Batch, column int) []parquet.Value {
	if column < timeColumns {
		return e.times[column][:b.Len()]
	}
	column += firstColumn(e.table) - timeColumns
	e.values = slices.Grow(e.values[:0], b.Len())[:b.Len()]
	switch c := &e.table.Columns()[column]; {
	case column == agents.Kind:
		for i, kind := range b.Kinds {
			e.values[i] = e.kinds[kind]
		}
	case c.Type == reflect.Float64:
		e.doubles = agents.Append(e.doubles[:0], b, column)
		for i, v := range e.doubles {
			e.values[i] = parquet.DoubleValue(v)
		}
	case c.Type == reflect.Float32:
		e.singles = agents.Append(e.singles[:0], b, column)
		for i, v := range e.singles {
			e.values[i] = parquet.FloatValue(v)
		}
	default:
		e.wholes = agents.Append(e.wholes[:0], b, column)
		e.convertWholes(c)
	}
	return e.values
}

// convertWholes fills values from wholes. Parquet stores an unsigned number as its bits.
func (e *encoder) convertWholes(c *agents.Column) {
	isBool, isLong := c.Type == reflect.Bool, c.Size() == 8
	for i, v := range e.wholes {
		switch {
		case isLong:
			e.values[i] = parquet.Int64Value(v)
		case isBool:
			e.values[i] = parquet.BooleanValue(v != 0)
		default:
			e.values[i] = parquet.Int32Value(int32(v))
		}
	}
}

func (e *encoder) close() error { return e.out.Close() }
