package scenario

import (
	"sync"

	"github.com/simnode/simnode/internal/formats/csvtext"
)

// Many tables may each take a few columns of one wide file. They share the work that does not
// depend on their columns: reading the file, decoding it, and splitting its rows. Each still has a
// reader of its own, so its rows, problems and warnings do not depend on the other tables.

// A split row takes several times the memory of its text, so only wide files that are read often
// are split ahead, and only their first cells.
const (
	readingsBeforeSplit = 3
	leastSplitColumns   = 8
	mostSplitCells      = 1 << 23
)

// ShareFiles calls read. Until that returns, the document's tables that name the same file share
// its text, which stays in memory. It is for simnode itself, and affects only speed.
func ShareFiles(d *Document, read func()) {
	d.setSharedFiles(map[string]*sharedFile{})
	defer d.setSharedFiles(nil)
	read()
}

func (d *Document) setSharedFiles(files map[string]*sharedFile) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.shared = files
}

// sharedFile returns the file that shareFile has kept under a name, or nil.
func (d *Document) sharedFile(name string) *sharedFile {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.shared[name]
}

// shareFile keeps the content of a file, if it is called within ShareFiles.
func (d *Document) shareFile(name string, data []byte, sum [32]byte) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.shared != nil {
		d.shared[name] = &sharedFile{data: data, sum: sum}
	}
}

// sharedFile is what the readers of one file have in common.
type sharedFile struct {
	data []byte
	sum  [32]byte

	// mu guards the rest.
	mu sync.Mutex
	// decoded is nil until a reader has decoded the file without a fault.
	decoded *tableText
	// readings counts the readers that have found their header.
	readings int
	split    splitRows
}

// decode is decodeTable, which only the first reader has to wait for.
func (f *sharedFile) decode(name string, isSpared bool) (tableText, *csvtext.Error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.decoded == nil {
		text, err := decodeTable(name, f.data, isSpared)
		if err != nil {
			return tableText{}, err
		}
		f.decoded = &text
	}
	return *f.decoded, nil
}

// splitFor returns the split rows of the file, or nil. body is that of one of its tables.
func (f *sharedFile) splitFor(body *tableBody) splitRows {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.readings++
	if f.split == nil && f.readings > readingsBeforeSplit && len(body.header.cells) >= leastSplitColumns {
		f.split = splitFrom(body.start)
	}
	return f.split
}

// splitRows holds the results of csvtext.Scanner.Next in one text. It must not be changed.
type splitRows map[rowStart]*splitRow

// rowStart includes the separator, since two readers may choose different ones.
type rowStart struct {
	offset    int64
	separator int64
}

func startOfRow(s *csvtext.Scanner) rowStart { return rowStart{s.Offset(), int64(s.Separator)} }

type splitRow struct {
	cells []cell
	after csvtext.Scanner
}

// splitFrom returns the well-formed rows that a scanner has left.
func splitFrom(s csvtext.Scanner) splitRows {
	rows := splitRows{}
	var row []cell
	for cells := 0; cells < mostSplitCells && s.Fill(); cells += len(row) {
		start := startOfRow(&s)
		if row, _ = s.Next(make([]cell, 0, len(row))); row != nil {
			rows[start] = &splitRow{row, s}
		}
	}
	return rows
}
