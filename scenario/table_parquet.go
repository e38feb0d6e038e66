package scenario

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"

	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"

	"github.com/simnode/simnode/internal/bytesize"
)

// A Parquet table is turned into the CSV text of the same table, so that one reader gives both
// their meaning. The Parquet library decodes the metadata. Its reader of pages is not used: it
// allocates whatever a damaged length or count says, and without end for a damaged LZ4 page.

const (
	parquetMagic = "PAR1"
	// maxParquetFooter limits the size of the metadata, in bytes.
	maxParquetFooter = 16 << 20
	// maxParquetParts limits the row groups and columns together.
	maxParquetParts = 100_000
)

var (
	errParquetTooLarge = errors.New("too large")
	errParquetMetadata = errors.New("its metadata cannot be read")
)

// parquetFooter is the part of format.FileMetaData that is needed, and a fraction of its size.
type parquetFooter struct {
	Schema []format.SchemaElement `thrift:"2,required"`
	Rows   int64                  `thrift:"3,required"`
	Groups []parquetGroup         `thrift:"4,required"`
}

type parquetGroup struct {
	Chunks []parquetChunk `thrift:"1,required"`
	Rows   int64          `thrift:"3,required"`
}

// parquetChunk locates the pages of one column in one row group.
type parquetChunk struct {
	Pages struct {
		Codec      format.CompressionCodec `thrift:"4,required"`
		Size       int64                   `thrift:"7,required"`
		Data       int64                   `thrift:"9,required"`
		Dictionary int64                   `thrift:"11,optional"`
	} `thrift:"3,optional"`
	Encrypted []byte `thrift:"9,optional"`
}

// parquetColumn is a top-level column of a Parquet file.
type parquetColumn struct {
	*format.SchemaElement
	// chunk is the index of the column's chunk in a row group.
	chunk int
	// write appends a value, as it is stored, to CSV text.
	write func(text, value []byte) []byte
	// isText is set if the values are strings, which may hold numbers in any notation.
	isText bool
	// unreadable, unless empty, says why the column's cells are left empty.
	unreadable string
}

// isParquet reports whether data is a Parquet file, whole or not. A table of text may start with
// the magic letters too, but has no control characters beside them.
func isParquet(data []byte) bool {
	if len(data) <= len(parquetMagic) {
		return false
	}
	magic := string(data[:len(parquetMagic)])
	return magic == parquetMagic && data[len(magic)] == 0x15 ||
		(magic == parquetMagic || magic == "PARE") && bytes.HasSuffix(data, []byte("\x00"+magic))
}

// parquetText returns a Parquet file as CSV text, and its columns.
func parquetText(data []byte) (string, []parquetColumn, *fault) {
	footer, fault := readParquetFooter(data)
	if fault != nil {
		return "", nil, fault
	}
	columns, err := footer.columns()
	if err != nil {
		return "", nil, damagedParquet(err)
	}
	if footer.Rows > int64(maxTable/len(columns)) { // A cell takes a byte or more.
		return "", nil, tooLargeTable()
	}
	f := &parquetFile{data: data, columns: columns, room: maxTable}
	defer f.close()
	var header []byte
	for _, c := range columns {
		header = append(appendQuoted(header, []byte(c.Name)), ',')
	}
	header[len(header)-1] = '\n'
	fault = f.addRow(header)
	for i := 0; i < len(footer.Groups) && fault == nil; i++ {
		fault = f.addGroup(footer.Groups[i])
	}
	return f.text.String(), columns, fault
}

func damagedParquet(err error) *fault {
	return faultf("copy or export it again", "the Parquet file is damaged: %v", err)
}

func readParquetFooter(data []byte) (*parquetFooter, *fault) {
	end := len(data) - 4 - len(parquetMagic)
	switch {
	case !bytes.HasPrefix(data, []byte(parquetMagic)):
		return nil, faultf("export it without encryption", "the Parquet file is encrypted")
	case end < len(parquetMagic) || !bytes.HasSuffix(data, []byte(parquetMagic)):
		return nil, faultf("copy or export it again, or wait until it is written", "the Parquet file is cut short")
	}
	size := int64(binary.LittleEndian.Uint32(data[end:]))
	if size > int64(end) {
		return nil, damagedParquet(errParquetMetadata)
	}
	footer, err := new(parquetFooter), errParquetTooLarge
	if size <= maxParquetFooter {
		_, err = decodeThrift(data[end-int(size):end], footer)
	}
	if errors.Is(err, errParquetTooLarge) {
		return nil, faultf("export it again, with fewer columns or larger row groups",
			"the Parquet file declares more than %d row groups and columns, or more than %s of metadata",
			maxParquetParts, bytesize.MiB(maxParquetFooter))
	} else if err != nil {
		return nil, damagedParquet(errParquetMetadata)
	}
	return footer, nil
}

// columns returns the top-level columns, once it has checked that the row groups fit them.
func (f *parquetFooter) columns() (columns []parquetColumn, _ error) {
	// The schema is a tree in preorder. inside counts the elements to come of a nested column.
	chunks, inside := 0, 0
	for i := 1; i < len(f.Schema); i++ {
		e := &f.Schema[i]
		if inside == 0 {
			columns = append(columns, newParquetColumn(e, chunks))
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
			return nil, fmt.Errorf("row group %d does not fit the table", i+1)
		}
		left -= g.Rows
		for k := range columns {
			if c := &columns[k]; c.unreadable == "" {
				c.unreadable = g.Chunks[c.chunk].unreadable()
			}
		}
	}
	if left != 0 {
		return nil, errors.New("row groups are missing")
	}
	return columns, nil
}

func (c *parquetChunk) unreadable() string {
	switch c.Pages.Codec {
	case format.Uncompressed, format.Snappy, format.Gzip, format.Brotli, format.Zstd, format.Lz4Raw:
		if len(c.Encrypted) > 0 {
			return "is encrypted"
		}
		return ""
	}
	return "is compressed with something other than Snappy, gzip, Brotli, Zstandard or LZ4_RAW"
}

// parquetFile collects the text of a file's row groups.
type parquetFile struct {
	data    []byte
	columns []parquetColumn
	text    strings.Builder
	// rows counts the rows in text, with the header.
	rows int
	// room is the number of bytes that the pages to come may unpack to.
	room int
	unpacker
}

// addGroup adds the rows of a row group. It holds one page of each column at a time.
func (f *parquetFile) addGroup(g parquetGroup) *fault {
	readers := make([]*chunkReader, len(f.columns))
	for i := range f.columns {
		if c := &f.columns[i]; c.unreadable == "" {
			readers[i] = newChunkReader(f, c, &g.Chunks[c.chunk])
		}
	}
	var row []byte
	for range g.Rows {
		row = row[:0]
		for _, r := range readers {
			if r != nil && len(row) <= maxRow {
				value, given, err := r.next()
				if errors.Is(err, errParquetTooLarge) {
					return tooLargeTable()
				} else if err != nil {
					return damagedParquet(fmt.Errorf("column %s cannot be read from row %d on: %w", quote(r.column.Name), f.rows, err))
				}
				if given {
					row = r.column.write(row, value)
				}
			}
			row = append(row, ',')
		}
		row[len(row)-1] = '\n'
		if fault := f.addRow(row); fault != nil {
			return fault
		}
	}
	return nil
}

func (f *parquetFile) addRow(row []byte) *fault {
	if len(row) > maxRow {
		return faultf("remove the columns that are not used", "row %d is longer than %s", f.rows, bytesize.MiB(maxRow))
	}
	if f.text.Len()+len(row) > maxTable {
		return tooLargeTable()
	}
	f.text.Grow(len(row)) // Grow doubles the capacity, which copies less than Write alone.
	f.text.Write(row)
	f.rows++
	return nil
}

// decodeThrift decodes the struct at the start of data, and returns its length.
func decodeThrift(data []byte, to any) (n int, err error) {
	defer func() {
		if recover() != nil {
			err = errParquetMetadata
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

// boundedThrift keeps the decoder from allocating and recursing as far as a damaged file says.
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
		return l, errParquetMetadata
	}
	return l, r.announce(l.Type, int(l.Size))
}

func (r *boundedThrift) announce(t thrift.Type, n int) error {
	switch t {
	case thrift.MAP, thrift.SET: // Parquet has neither.
		return errParquetMetadata
	case thrift.STRUCT:
		if r.open += n; r.open > maxParquetParts {
			return errParquetTooLarge
		}
	}
	return nil
}

// refuseUnreadable reports a column that is used but whose values cannot be read.
func (t *tableReader) refuseUnreadable(c *column) {
	if t.parquet == nil || c.at < 0 || t.parquet[c.at].unreadable == "" {
		return
	}
	h := t.header[c.at]
	t.problem(h.line, h.column, c.name, faultf("export it as a plain column of numbers, text, booleans, dates or times",
		"the column %s %s", quote(h.text), t.parquet[c.at].unreadable))
}

// isTyped reports whether the file stores a column's values as something other than text.
func (t *tableReader) isTyped(c *column) bool {
	return t.parquet != nil && c.at >= 0 && !t.parquet[c.at].isText
}
