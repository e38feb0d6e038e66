package scenario

import (
	"fmt"
	"io"
	"math/big"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/parquettext"
)

// parquetFindings is what remains of interest once a Parquet table has been read.
type parquetFindings struct {
	parts parquettext.Parts
}

// openParquet reads the metadata of a Parquet table whose text may have limit bytes.
func (t *tableReader) openParquet(file *io.SectionReader, limit int64) (*parquettext.Table, *fault) {
	t.scanner.ByRow = true
	table, f := parquettext.Open(file, limit)
	if f != nil {
		return nil, f
	}
	t.parquet = table.Columns
	t.parts = table.Parts
	t.doubts = table.Doubts
	return table, nil
}

// placeIn returns the place of a cell in the table at path, which may have parts.
func (p *parquetFindings) placeIn(path string, line, column int) place {
	if name, row := p.parts.Locate(line); name != "" {
		return place{File: path + "/" + name, Line: row, Column: column}
	}
	return place{File: path, Line: line, Column: column}
}

// rowsInParts names two rows of a table that has parts.
func (p *parquetFindings) rowsInParts(first, second int) string {
	name := func(line int) string {
		part, row := p.parts.Locate(line)
		return fmt.Sprintf("row %d of %s", row, part)
	}
	return name(first) + " and " + name(second)
}

// countsDurations reports whether a column takes plain numbers, but the file has durations in it.
func (t *tableReader) countsDurations(c *column) bool {
	return t.parquet != nil && c.at >= 0 && t.parquet[c.at].Tick != 0 &&
		c.numeric() && c.measure.Dimension != quantity.Duration
}

// countedUnit returns the unit in which such a column counts, in seconds: the one that ends its
// heading, or else the file's.
func (t *tableReader) countedUnit(c *column) (_ *big.Rat, inHeading bool) {
	if list := words(t.header.cells[c.at].Text); len(list) > 0 {
		if u, ok := quantity.SpelledUnit(list[len(list)-1]); ok && u.Dimension == quantity.Duration {
			return u.Ratio(), true
		}
	}
	return big.NewRat(int64(t.parquet[c.at].Tick), int64(time.Second)), false
}

// counted rewrites a duration in such a column as a plain number.
func (t *tableReader) counted(c *column, text string) string {
	size, negative := strings.CutPrefix(text, "-")
	d, f := quantity.ParseDuration(size)
	if f != nil {
		return text
	}
	if negative {
		d = -d
	}
	unit, _ := t.countedUnit(c)
	count := big.NewRat(int64(d), int64(time.Second))
	if count.Quo(count, unit).IsInt() {
		return count.Num().String()
	}
	x, _ := count.Float64()
	return strconv.FormatFloat(x, 'f', -1, 64)
}

// warnOfParquet warns of what a Parquet file leaves in doubt about the columns that are used.
func (t *tableReader) warnOfParquet() {
	for _, d := range t.doubts {
		i := slices.IndexFunc(t.columns, func(c *column) bool { return c.at >= 0 && t.parquet[c.at].Name == d.Column })
		if d.Column == "" {
			t.warn(d.Code, cell{}, "", &d.Flaw)
		} else if i >= 0 {
			t.warn(d.Code, cell{}, t.columns[i].name, &d.Flaw)
		}
	}
	for _, c := range t.columns {
		if !t.countsDurations(c) {
			continue
		}
		if _, inHeading := t.countedUnit(c); !inHeading {
			t.warn(warning.Refused, cell{}, c.name, faultf("convert them to numbers in the unit that is meant",
				"the column has durations, but takes plain numbers, so they are counted in steps of %v", t.parquet[c.at].Tick))
		}
	}
}

// warnOfPart warns if n names one part of a Parquet table. content is at the start of the file.
func (b *binder) warnOfPart(path string, n *node, content io.Reader) {
	dir, isPart := parquettext.TableOfPart(n.Text)
	if !isPart {
		return
	}
	if head, _ := io.ReadAll(io.LimitReader(content, 16)); parquettext.IsParquetFile(inMemory(head)) {
		b.warn(warning.RowsLeftOut, n.At, path, faultf(fmt.Sprintf("for all rows, specify the directory %q", dir),
			"%q is named like one part of a table, and no other part is read", n.Text))
	}
}

// directoryFile is an open directory of Parquet parts.
type directoryFile struct {
	*io.SectionReader
	paths []string
}

func (directoryFile) Close() error { return nil }

func isDirectory(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

func openDirectory(path string) (directoryFile, *fault) {
	d, f := parquettext.OpenDirectory(path)
	if f != nil {
		return directoryFile{}, f
	}
	return directoryFile{io.NewSectionReader(d, 0, d.Size()), d.Paths}, nil
}

// refuseDirectory returns a fault if data, which is no table, has been read from a directory.
func refuseDirectory(name string, data []byte) *fault {
	if !parquettext.IsDirectory(inMemory(data)) {
		return nil
	}
	return faultf("specify a file; only a table may be a directory of parts", "%s is a directory", quote(name))
}
