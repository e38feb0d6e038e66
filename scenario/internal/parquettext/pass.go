package parquettext

import (
	"errors"
	"fmt"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/formats/flaw"
)

// tablePass is one reading of a table. It holds one page of each column at a time.
type tablePass struct {
	*Table
	// file is the one that is being read, and groups holds its remaining row groups.
	file   *file
	groups []rowGroup
	// opened counts the parts so far.
	opened int
	// before is the number of rows in the file's row groups that have been begun.
	before int64
	// readers read the current row group. The reader of an unreadable column is nil.
	readers []*chunkReader
	// left is the number of rows that remain in the current row group.
	left int64
	// pastHeader is set once the header has been written.
	pastHeader bool
	// size counts the bytes of the rows so far.
	size int64
	// room is the limit, in bytes, on the unpacked size of the remaining pages.
	room int64
	// held is the number of bytes in the pages that readers hold.
	held int
	unpacker
}

func (t *Table) newPass() *tablePass {
	p := &tablePass{Table: t, room: t.limit, file: t.only}
	if t.only != nil {
		p.groups = t.only.groups
	}
	return p
}

// row returns the number of the current row in its file, which is 0 for the header.
func (p *tablePass) row() int64 {
	if !p.pastHeader {
		return 0
	}
	return p.before - p.left + 1
}

// inPart adds the current part to a flaw, if the table has parts.
func (p *tablePass) inPart(f *flaw.Flaw) *flaw.Flaw {
	if p.opened == 0 {
		return f
	}
	return p.stored[p.opened-1].explain(f)
}

// Pieces starts reading the table as CSV text. Each call of the returned function yields the next
// piece of whole rows, which is valid until the next call. more is false after the last piece and
// after a flaw.
func (t *Table) Pieces() func() (piece []byte, more bool, _ *flaw.Flaw) {
	const pieceSize = 32 << 10
	p := t.newPass()
	var text []byte
	return func() (_ []byte, more bool, f *flaw.Flaw) {
		for text = text[:0]; f == nil && len(text) < pieceSize; {
			if p.pastHeader && p.left == 0 {
				if more, f = p.nextGroup(); !more {
					return text, false, f
				}
			}
			text, f = p.appendRow(text)
		}
		return text, f == nil, f
	}
}

// nextGroup begins the next row group that has rows, and reports whether there is one.
func (p *tablePass) nextGroup() (found bool, f *flaw.Flaw) {
	for len(p.groups) > 0 && p.groups[0].Rows == 0 {
		p.groups = p.groups[1:]
	}
	if len(p.groups) == 0 && p.opened == len(p.stored) {
		return false, nil
	}
	if len(p.groups) == 0 {
		if p.file, f = p.openPart(p.stored[p.opened]); f != nil {
			return false, f
		}
		p.opened++
		p.groups = p.file.groups
		p.before = 0
		return p.nextGroup()
	}
	g := p.groups[0]
	p.groups = p.groups[1:]
	p.left = g.Rows
	p.held = 0
	p.readers = make([]*chunkReader, len(p.Columns))
	for i := range p.Columns {
		switch c := &p.file.columns[i]; {
		case p.Columns[i].Unreadable != "":
		case c.made != nil:
			p.readers[i] = newMadeReader(c, p.before, g.Rows)
		default:
			p.readers[i] = newChunkReader(p, c, &g.Chunks[c.chunk])
		}
	}
	p.before += g.Rows
	return true, nil
}

// newMadeReader returns the reader of some rows of a column that has no chunks.
func newMadeReader(c *Column, row, count int64) *chunkReader {
	r := &chunkReader{column: c, left: int(count)}
	if c.isNull {
		r.defined = func() uint64 { return 0 }
	}
	var value []byte
	r.value = func() []byte {
		value = c.made(value[:0], row)
		row++
		return value
	}
	return r
}

// appendRow appends the header or the next row.
func (p *tablePass) appendRow(text []byte) (_ []byte, f *flaw.Flaw) {
	start := len(text)
	for i := range p.Columns {
		if !p.pastHeader {
			text = appendQuoted(text, []byte(p.Columns[i].Name))
		} else if text, f = p.appendCell(text, p.readers[i]); f != nil {
			return text[:start], f
		}
		text = append(text, ',')
		if len(text)-start > csvtext.MaxRow {
			return text[:start], p.inPart(flaw.New("remove the columns that are not used",
				"row %d is longer than %s", p.row(), bytesize.MiB(csvtext.MaxRow)))
		}
	}
	text[len(text)-1] = '\n'
	p.size += int64(len(text) - start)
	if p.size > p.limit {
		return text[:start], csvtext.TooLarge(p.limit)
	}
	p.pastHeader = true
	p.left = max(p.left-1, 0)
	return text, nil
}

func (p *tablePass) appendCell(text []byte, r *chunkReader) ([]byte, *flaw.Flaw) {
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
	case errors.Is(err, errTooLarge):
		return text, csvtext.TooLarge(p.limit)
	case errors.Is(err, errPages):
		return text, p.inPart(flaw.New("export it with smaller pages or row groups",
			"the pages that contain row %d are larger than %s in total", p.row(), bytesize.MiB(csvtext.MaxTable)))
	}
	err = fmt.Errorf("column %s cannot be read from row %d on: %w", flaw.Quote(r.column.Name), p.row(), err)
	return text, p.inPart(damaged(err))
}
