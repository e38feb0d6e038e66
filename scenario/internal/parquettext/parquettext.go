// Package parquettext turns a Parquet table into the CSV text of the same table, so that one reader
// interprets both formats. Rows gives the stored values, for cells that need no interpretation.
// A Directory joins the parts of a table into one file, so that they travel as any other file does.
//
// The Parquet library is used only to decode the metadata. The library's page reader allocates as
// much memory as a damaged length or count asks for, and never stops allocating on a damaged LZ4
// page.
package parquettext

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/formats/flaw"
)

const (
	magic = "PAR1"
	// maxFooter limits the size of the metadata, in bytes.
	maxFooter = 16 << 20
	// maxParts limits the row groups and columns together.
	maxParts = 100_000
)

var (
	errTooLarge = errors.New("too large")
	errPages    = errors.New("pages too large")
	errMetadata = errors.New("its metadata cannot be read")
)

// fileFooter is the part of format.FileMetaData that this package needs. It takes far less memory
// than the full struct.
type fileFooter struct {
	Schema   []format.SchemaElement `thrift:"2,required"`
	Rows     int64                  `thrift:"3,required"`
	Groups   []rowGroup             `thrift:"4,required"`
	Metadata []keyValue             `thrift:"5,optional"`
}

type keyValue struct {
	Key   string `thrift:"1,optional"`
	Value string `thrift:"2,optional"`
}

type rowGroup struct {
	Chunks []columnChunk `thrift:"1,required"`
	Rows   int64         `thrift:"3,required"`
}

// columnChunk locates the pages of one column in one row group.
type columnChunk struct {
	Pages struct {
		Codec      format.CompressionCodec `thrift:"4,required"`
		Size       int64                   `thrift:"7,required"`
		Data       int64                   `thrift:"9,required"`
		Dictionary int64                   `thrift:"11,optional"`
	} `thrift:"3,optional"`
	Encrypted []byte `thrift:"9,optional"`
}

// Column is a top-level column of a Parquet file. No field or method of a Column or a chunkReader
// names a struct with the library's generic types, or each importer would compile those again.
type Column struct {
	Name   string
	stored format.Type
	// width is the size of a stored value in bytes, or 0 if values differ in size.
	width int
	// optional is set if the column can have nulls.
	optional bool
	// chunk is the index of the column's chunk in a row group.
	chunk int
	// write takes a value in its stored form, and appends it to CSV text.
	write func(text, value []byte) []byte
	// made, unless nil, appends the value of a row to a buffer. Such a column has no chunks.
	made func(buffer []byte, row int64) []byte
	// isNull is set if the column is known to have only nulls.
	isNull bool
	// instant, unless nil, returns the time of a stored timestamp.
	instant func(value []byte) time.Time
	// isUTC is set if Parquet says that the timestamps are in UTC, and not local times.
	isUTC bool
	// clockTick is the unit of a time of day, or 0.
	clockTick time.Duration
	// Tick is the unit of a duration, or 0.
	Tick time.Duration
	Kind Kind
	// IsText is set if the values are strings, which may hold numbers in any notation.
	IsText bool
	// Unreadable, unless empty, says why the column's cells are left empty.
	Unreadable string
}

// IsParquet reports whether file is a Directory or a Parquet file, possibly an incomplete one.
func IsParquet(file *io.SectionReader) bool { return IsParquetFile(file) || IsDirectory(file) }

// IsParquetFile is IsParquet without directories. A text table may also start with the magic
// letters, but it has no control character next to them.
func IsParquetFile(file *io.SectionReader) bool {
	var head, tail [len(magic) + 1]byte
	if _, err := file.ReadAt(head[:], 0); err != nil {
		return false
	}
	_, _ = file.ReadAt(tail[:], file.Size()-int64(len(tail))) // Open meets the same error.
	start := string(head[:len(magic)])
	return (start == magic && head[len(start)] == 0x15) ||
		((start == magic || start == "PARE") && string(tail[:]) == "\x00"+start)
}

// Table is a Parquet file, or a directory of them, whose metadata has been checked.
type Table struct {
	Columns []Column
	Parts   Parts
	Doubts  []Doubt

	// only is nil for a directory, and stored then has an element for each of Parts.
	only   *file
	stored []storedPart
	rows   int64
	// limit is the number of bytes that the table may have as text.
	limit int64
}

// file is one Parquet file whose metadata has been checked.
type file struct {
	data     *io.SectionReader
	rows     int64
	groups   []rowGroup
	columns  []Column
	metadata []keyValue

	// The rest is set by describe.
	ofPandas map[string]meaning
	// index names the only index of a frame, or is empty.
	index  string
	doubts []Doubt
}

// Open reads and checks the metadata. limit is the number of bytes that the text may have.
func Open(data *io.SectionReader, limit int64) (*Table, *flaw.Flaw) {
	t := &Table{limit: limit}
	if IsDirectory(data) {
		return t, t.openParts(data)
	}
	only, f := openFile(data)
	if f != nil {
		return nil, f
	}
	t.only = only
	t.only.describe()
	t.Columns = t.only.columns
	t.Doubts = t.only.doubts
	return t, t.addRows(t.only.rows)
}

func openFile(data *io.SectionReader) (*file, *flaw.Flaw) {
	footer, f := readFooter(data)
	if f != nil {
		return nil, f
	}
	columns, err := footer.columns()
	if err != nil {
		return nil, damaged(err)
	}
	return &file{data: data, rows: footer.Rows, groups: footer.Groups, columns: columns, metadata: footer.Metadata}, nil
}

func (t *Table) addRows(rows int64) *flaw.Flaw {
	if rows > t.limit/int64(len(t.Columns))-t.rows { // A cell takes a byte or more.
		return csvtext.TooLarge(t.limit)
	}
	t.rows += rows
	return nil
}

// Text returns the whole table as CSV.
func (t *Table) Text() (_ string, f *flaw.Flaw) {
	var text strings.Builder
	for next, more := t.Pieces(), true; more; {
		var piece []byte
		piece, more, f = next()
		text.Grow(len(piece)) // Grow doubles the capacity, which copies less than Write alone.
		text.Write(piece)
	}
	return text.String(), f
}

func damaged(err error) *flaw.Flaw {
	return flaw.New("copy or export it again", "the Parquet file is damaged: %v", err)
}

func readFooter(file *io.SectionReader) (*fileFooter, *flaw.Flaw) {
	var head [len(magic)]byte
	var tail [4 + len(magic)]byte
	end := file.Size() - int64(len(tail))
	_, _ = file.ReadAt(head[:], 0)
	_, _ = file.ReadAt(tail[:], end)
	switch {
	case string(head[:]) != magic:
		return nil, flaw.New("export it without encryption", "the Parquet file is encrypted")
	case end < int64(len(head)) || !bytes.HasSuffix(tail[:], head[:]):
		return nil, flaw.New("copy or export it again, or wait until it is written", "the Parquet file is truncated")
	}
	size := int64(binary.LittleEndian.Uint32(tail[:]))
	if size > end {
		return nil, damaged(errMetadata)
	}
	footer := new(fileFooter)
	err := errTooLarge
	if size <= maxFooter {
		data := make([]byte, size)
		if _, err = file.ReadAt(data, end-size); err == nil {
			_, err = decodeThrift(data, footer)
		}
	}
	if errors.Is(err, errTooLarge) {
		return nil, flaw.New("export it again, with fewer columns or larger row groups",
			"the Parquet file declares more than %d row groups and columns, or more than %s of metadata",
			maxParts, bytesize.MiB(maxFooter))
	} else if err != nil {
		return nil, damaged(errMetadata)
	}
	return footer, nil
}

// columns returns the top-level columns, once it has checked that the row groups fit them.
func (f *fileFooter) columns() (columns []Column, _ error) {
	// The schema is a tree in preorder. inside counts the remaining elements of a nested column.
	chunks, inside := 0, 0
	for i := 1; i < len(f.Schema); i++ {
		e := &f.Schema[i]
		if inside == 0 {
			columns = append(columns, newColumn(e, chunks))
		} else {
			inside--
		}
		if e.NumChildren.V > 0 {
			inside += int(e.NumChildren.V)
		} else if e.Type.Valid {
			chunks++
		}
	}
	if len(columns) == 0 || inside > 0 || len(columns) != int(f.Schema[0].NumChildren.V) {
		return nil, errors.New("its list of columns is incomplete")
	}
	left := f.Rows
	for i, g := range f.Groups {
		if len(g.Chunks) != chunks || g.Rows < 0 || g.Rows > left {
			return nil, fmt.Errorf("row group %d is inconsistent with the table", i+1)
		}
		left -= g.Rows
		for k := range columns {
			if c := &columns[k]; c.Unreadable == "" {
				c.Unreadable = g.Chunks[c.chunk].whyUnreadable()
			}
		}
	}
	if left != 0 {
		return nil, errors.New("row groups are missing")
	}
	return columns, nil
}

func (c *columnChunk) whyUnreadable() string {
	switch c.Pages.Codec {
	case format.Uncompressed, format.Snappy, format.Gzip, format.Brotli, format.Zstd, format.Lz4Raw:
		if len(c.Encrypted) > 0 {
			return "is encrypted"
		}
		return ""
	}
	return "is compressed with something other than Snappy, gzip, Brotli, Zstandard or LZ4_RAW"
}

// decodeThrift decodes the struct at the start of data, and returns its length.
func decodeThrift(data []byte, to any) (n int, err error) {
	defer func() {
		if recover() != nil {
			err = errMetadata
		}
	}()
	r := &boundedThrift{thriftReader: new(thrift.CompactProtocol).NewReaderFromBytes(data).(thriftReader), size: len(data)}
	err = thrift.NewDecoder(r).Decode(to)
	return r.BytesRead(), err
}

// thriftReader has Discard, without which the decoder loses its place when it skips a string.
type thriftReader interface {
	thrift.Reader
	Discard(n int) (int, error)
}

// boundedThrift limits the allocation and recursion that a damaged file can cause in the decoder.
type boundedThrift struct {
	thriftReader
	size int
	// open counts the structs that have been announced and have not ended.
	open int
}

func (r *boundedThrift) ReadField() (thrift.Field, error) {
	f, err := r.thriftReader.ReadField()
	if err != nil {
		return f, err
	}
	if f.Type == thrift.STOP {
		r.open--
	}
	return f, r.announce(f.Type, 1)
}

func (r *boundedThrift) ReadList() (thrift.List, error) {
	l, err := r.thriftReader.ReadList()
	if err != nil || l.Type == thrift.LIST || int(l.Size) > r.size-r.BytesRead() {
		return l, errMetadata
	}
	return l, r.announce(l.Type, int(l.Size))
}

func (r *boundedThrift) announce(t thrift.Type, n int) error {
	switch t {
	case thrift.MAP, thrift.SET: // Parquet has neither.
		return errMetadata
	case thrift.STRUCT:
		r.open += n
		if r.open > maxParts {
			return errTooLarge
		}
	}
	return nil
}
