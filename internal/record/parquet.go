package record

import (
	"encoding/binary"
	"errors"
	"math"
	"slices"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/encoding/thrift"

	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/base/parallel"
)

const (
	// batchRows is the number of values of a column that are passed to the Parquet library at once.
	// A page can end only after a batch, so the bytes of a file depend on this number.
	batchRows = 64
	// groupRows is the number of rows in a row group, which the library holds in memory until it is
	// written.
	groupRows = 1 << 16
)

// parquetWriter writes rows as Parquet, compressed with Snappy. The output depends only on the
// rows: batches have a fixed number of rows, and the file contains no timestamp or library version.
type parquetWriter struct {
	out     *parquet.GenericWriter[any]
	file    *parquetFile
	columns []column
	// values holds, by column, the pending rows: those that the library has not received yet.
	values  [][]parquet.Value
	pending int
	// grouped is the number of rows that the library has in its current row group.
	grouped int
	tasks   []parquetTask
}

// parquetTask is the memory in which one task converts its rows.
type parquetTask struct {
	// texts holds copies of the rows' text. Pending values point into it, so it is never overwritten.
	texts []byte
	row   rowBuffer
}

func (t *parquetTask) keep(text []byte) []byte {
	if cap(t.texts)-len(t.texts) < len(text) {
		t.texts = make([]byte, 0, max(len(text), 4096))
	}
	t.texts = append(t.texts, text...)
	return t.texts[len(t.texts)-len(text):]
}

// parquetFile hides write errors from the library. After an error, the library would not return the
// metadata of the row groups already written, which salvage needs.
type parquetFile struct {
	to     *appender
	length int64
	err    error
}

func (f *parquetFile) Write(p []byte) (int, error) {
	if f.err == nil {
		// Bypass the appender's buffer, because the library has its own.
		n, err := f.to.file.Write(p)
		f.to.addToHash(p[:n])
		f.length, f.err = f.length+int64(n), err
	}
	return len(p), nil
}

// newParquet starts a Parquet file. Integers are not delta-encoded unless delta is set, because
// fastparquet misreads differences of more than 32 bits.
func newParquet(to *appender, columns []column, delta bool) *parquetWriter {
	w := &parquetFile{to: to}
	schema := parquet.NewSchema("row", newRoot(columns, delta))
	out := parquet.NewGenericWriter[any](w, schema, parquet.Compression(&parquet.Snappy),
		parquet.MaxRowsPerRowGroup(groupRows), parquet.CreatedBy("simnode", "1", ""))
	values := make([][]parquet.Value, len(columns))
	return &parquetWriter{out: out, file: w, columns: columns, values: values}
}

// root is a group whose fields stay in the order of the columns; parquet.Group sorts them by name.
type root struct {
	parquet.Group
	order []parquet.Field
}

// Fields returns the columns in their order.
func (r root) Fields() []parquet.Field { return r.order }

func newRoot(columns []column, delta bool) root {
	r := root{Group: parquet.Group{}}
	for _, c := range columns {
		r.Group[c.name] = parquetNode(c, delta)
	}
	byName := make(map[string]parquet.Field, len(columns))
	for _, f := range r.Group.Fields() {
		byName[f.Name()] = f
	}
	for _, c := range columns {
		r.order = append(r.order, byName[c.name])
	}
	return r
}

// parquetNode returns a column's part of the schema. As a method, it would make each importer
// compile the library's generic types again.
func parquetNode(c column, delta bool) (n parquet.Node) {
	whole := func(n parquet.Node) parquet.Node {
		if delta {
			return parquet.Encoded(n, &parquet.DeltaBinaryPacked)
		}
		return parquet.Encoded(n, &parquet.Plain)
	}
	switch c.typ {
	case boolean:
		n = parquet.Leaf(parquet.BooleanType)
	case integer:
		n = whole(parquet.Int(64))
	case unsigned:
		n = whole(parquet.Uint(64))
	case float32s:
		n = parquet.Leaf(parquet.FloatType)
	case float64s:
		n = parquet.Leaf(parquet.DoubleType)
	case text:
		n = parquet.Encoded(parquet.Leaf(textType{parquet.String().Type()}), &parquet.RLEDictionary)
	}
	if c.optional {
		return parquet.Optional(n)
	}
	return n
}

func (p *parquetWriter) write(team parallel.Team, rows rowSource, n int) error {
	for k, values := range p.values {
		p.values[k] = slices.Grow(values, n)[:p.pending+n]
	}
	p.tasks = tasksFor(p.tasks, n)
	formatAll(team, p, rows, n)
	p.pending += n
	for p.pending >= batchRows {
		whole := p.pending - p.pending%batchRows
		if err := p.encode(team, min(whole, groupRows-p.grouped)); err != nil {
			return err
		}
	}
	return nil
}

func (p *parquetWriter) format(rows rowSource, from, to int) {
	task := &p.tasks[from/taskRows]
	for i := from; i < to; i++ {
		for k, v := range rows.row(i, &task.row) {
			if len(v.text) > 0 {
				v.text = task.keep(v.text)
			}
			p.values[k][p.pending+i] = p.value(v, k)
		}
	}
}

func (p *parquetWriter) value(v cell, i int) parquet.Value {
	c := p.columns[i]
	defined := 0
	if c.optional && !v.null {
		defined = 1
	}
	return p.plain(v, c).Level(0, defined, i)
}

func (p *parquetWriter) plain(v cell, c column) parquet.Value {
	if v.null {
		return parquet.NullValue()
	}
	switch c.typ {
	case boolean:
		return parquet.BooleanValue(v.bits != 0)
	case integer, unsigned:
		return parquet.Int64Value(int64(v.bits))
	case float32s:
		return parquet.FloatValue(math.Float32frombits(uint32(v.bits)))
	case float64s:
		return parquet.DoubleValue(math.Float64frombits(v.bits))
	}
	return parquet.ByteArrayValue(v.text)
}

// encode passes n pending rows, which must fit into the row group, to the library. Each column is
// encoded and compressed by a task of its own.
func (p *parquetWriter) encode(team parallel.Team, n int) error {
	p.pending -= n
	p.grouped += n
	errs := make([]error, len(p.columns))
	team.Each(len(p.columns), func(k int) {
		errs[k] = p.encodeColumn(p.out.ColumnWriters()[k], p.values[k][:n])
		p.values[k] = slices.Delete(p.values[k], 0, n)
	})
	if p.grouped == groupRows {
		p.grouped = 0
		errs = append(errs, p.out.Flush())
	}
	return errors.Join(append(errs, p.file.err)...)
}

func (p *parquetWriter) encodeColumn(w *parquet.ColumnWriter, values []parquet.Value) error {
	for batch := range slices.Chunk(values, batchRows) {
		if _, err := w.WriteRowValues(batch); err != nil {
			return err
		}
	}
	if p.grouped == groupRows {
		return w.Flush()
	}
	return nil
}

func (p *parquetWriter) close() error {
	err := errors.Join(p.encode(parallel.Team{}, p.pending), p.out.Close())
	if p.file.err != nil {
		return errors.Join(p.file.err, p.salvage())
	}
	return err
}

// salvage makes a file readable after a failed write. It keeps as many row groups as leave room for
// a footer; a file without any is emptied.
func (p *parquetWriter) salvage() error {
	if p.file.length == 0 {
		return nil
	}
	f, meta := p.file.to.file, *p.out.File().Metadata()
	for _, group := range meta.RowGroups {
		for i := range group.Columns {
			c := &group.Columns[i] // the page indexes follow the last group and are lost
			c.ColumnIndexOffset = 0
			c.ColumnIndexLength = 0
			c.OffsetIndexOffset = 0
			c.OffsetIndexLength = 0
		}
	}
	for i, last := range slices.Backward(meta.RowGroups) {
		if end := last.FileOffset + last.TotalCompressedSize; end <= p.file.length {
			footer, err := thrift.Marshal(new(thrift.CompactProtocol), &meta)
			if err != nil {
				return err
			}
			footer = append(binary.LittleEndian.AppendUint32(footer, uint32(len(footer))), "PAR1"...)
			// Write the footer before truncating, or another writer could take the freed space.
			if _, err = f.WriteAt(footer, end); err == nil {
				return f.Truncate(end + int64(len(footer)))
			}
			if !DiskFull(err) && !oserror.IsFileTooLarge(err) {
				return err
			}
		}
		meta.RowGroups, meta.NumRows = meta.RowGroups[:i], meta.NumRows-last.NumRows
	}
	return f.Truncate(0)
}
