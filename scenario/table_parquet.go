package scenario

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"

	"github.com/simnode/simnode/internal/base/bytesize"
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
	errParquetPages    = errors.New("pages too large")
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

// isParquet reports whether a file is a Parquet file, whole or not. A table of text may start with
// the magic letters too, but has no control characters beside them.
func isParquet(file *io.SectionReader) bool {
	var head, tail [len(parquetMagic) + 1]byte
	if _, err := file.ReadAt(head[:], 0); err != nil {
		return false
	}
	_, _ = file.ReadAt(tail[:], file.Size()-int64(len(tail))) // An error recurs when it is read.
	magic := string(head[:len(parquetMagic)])
	return magic == parquetMagic && head[len(magic)] == 0x15 ||
		(magic == parquetMagic || magic == "PARE") && string(tail[:]) == "\x00"+magic
}

// parquetTable is a Parquet file whose metadata has been checked.
type parquetTable struct {
	file    *io.SectionReader
	groups  []parquetGroup
	columns []parquetColumn
	// limit is the number of bytes that the table may have as text.
	limit int64
}

func openParquet(file *io.SectionReader, limit int64) (*parquetTable, *fault) {
	footer, fault := readParquetFooter(file)
	if fault != nil {
		return nil, fault
	}
	columns, err := footer.columns()
	if err != nil {
		return nil, damagedParquet(err)
	}
	if footer.Rows > limit/int64(len(columns)) { // A cell takes a byte or more.
		return nil, tableBeyond(limit)
	}
	return &parquetTable{file, footer.Groups, columns, limit}, nil
}

// parquetText returns a Parquet file as CSV text, and its columns.
func parquetText(file *io.SectionReader) (string, []parquetColumn, *fault) {
	table, fault := openParquet(file, maxTable)
	if fault != nil {
		return "", nil, fault
	}
	var text strings.Builder
	for next, more := table.pieces(), true; more; {
		var piece []byte
		piece, more, fault = next()
		text.Grow(len(piece)) // Grow doubles the capacity, which copies less than Write alone.
		text.Write(piece)
	}
	return text.String(), table.columns, fault
}

func damagedParquet(err error) *fault {
	return faultf("copy or export it again", "the Parquet file is damaged: %v", err)
}

func readParquetFooter(file *io.SectionReader) (*parquetFooter, *fault) {
	var head [len(parquetMagic)]byte
	var tail [4 + len(parquetMagic)]byte
	end := file.Size() - int64(len(tail))
	_, _ = file.ReadAt(head[:], 0)
	_, _ = file.ReadAt(tail[:], end)
	switch {
	case string(head[:]) != parquetMagic:
		return nil, faultf("export it without encryption", "the Parquet file is encrypted")
	case end < int64(len(head)) || !bytes.HasSuffix(tail[:], head[:]):
		return nil, faultf("copy or export it again, or wait until it is written", "the Parquet file is cut short")
	}
	size := int64(binary.LittleEndian.Uint32(tail[:]))
	if size > end {
		return nil, damagedParquet(errParquetMetadata)
	}
	footer, err := new(parquetFooter), errParquetTooLarge
	if size <= maxParquetFooter {
		data := make([]byte, size)
		if _, err = file.ReadAt(data, end-size); err == nil {
			_, err = decodeThrift(data, footer)
		}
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

// parquetPass is one reading of a table. It holds one page of each column at a time.
type parquetPass struct {
	parquetTable
	// readers read the current row group, of which left rows remain. An unreadable column has none.
	readers []*chunkReader
	left    int64
	// rows counts the rows so far, with the header, and size their bytes.
	rows int
	size int64
	// room is the number of bytes that the pages to come may unpack to.
	room int64
	// held is the number of bytes in the pages that readers hold.
	held int
	unpacker
}

// pieces begins a reading of the table as CSV text.
func (t *parquetTable) pieces() nextPiece {
	const pieceSize = 1 << 20
	p := &parquetPass{parquetTable: *t, room: t.limit}
	var text []byte
	return func() (_ []byte, more bool, f *fault) {
		for text = text[:0]; f == nil && len(text) < pieceSize; {
			if p.rows > 0 && p.left == 0 && !p.nextGroup() {
				return text, false, nil
			}
			text, f = p.appendRow(text)
		}
		return text, f == nil, f
	}
}

// nextGroup begins the next row group that has rows, and reports whether there is one.
func (p *parquetPass) nextGroup() bool {
	for len(p.groups) > 0 && p.groups[0].Rows == 0 {
		p.groups = p.groups[1:]
	}
	if len(p.groups) == 0 {
		return false
	}
	g := p.groups[0]
	p.groups, p.left, p.held = p.groups[1:], g.Rows, 0
	p.readers = make([]*chunkReader, len(p.columns))
	for i := range p.columns {
		if c := &p.columns[i]; c.unreadable == "" {
			p.readers[i] = newChunkReader(p, c, &g.Chunks[c.chunk])
		}
	}
	return true
}

// appendRow appends the header or the next row.
func (p *parquetPass) appendRow(text []byte) (_ []byte, f *fault) {
	start := len(text)
	for i := range p.columns {
		if p.rows == 0 {
			text = appendQuoted(text, []byte(p.columns[i].Name))
		} else if text, f = p.appendCell(text, p.readers[i]); f != nil {
			return text[:start], f
		}
		if text = append(text, ','); len(text)-start > maxRow {
			return text[:start], faultf("remove the columns that are not used", "row %d is longer than %s", p.rows, bytesize.MiB(maxRow))
		}
	}
	text[len(text)-1] = '\n'
	if p.size += int64(len(text) - start); p.size > p.limit {
		return text[:start], tableBeyond(p.limit)
	}
	p.rows, p.left = p.rows+1, max(p.left-1, 0)
	return text, nil
}

func (p *parquetPass) appendCell(text []byte, r *chunkReader) ([]byte, *fault) {
	if r == nil {
		return text, nil
	}
	value, given, err := r.next()
	if err == nil && p.left == 1 && r.left > 0 {
		err = errors.New("it has more values than its row group has rows")
	}
	switch {
	case err == nil && given:
		return r.column.write(text, value), nil
	case err == nil:
		return text, nil
	case errors.Is(err, errParquetTooLarge):
		return text, tableBeyond(p.limit)
	case errors.Is(err, errParquetPages):
		return text, faultf("export it with smaller pages or row groups",
			"the pages that hold row %d are larger than %s together", p.rows, bytesize.MiB(maxTable))
	}
	return text, damagedParquet(fmt.Errorf("column %s cannot be read from row %d on: %w", quote(r.column.Name), p.rows, err))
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
