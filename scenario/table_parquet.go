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

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/parquettext"
)

// parquetSource is a Parquet file, or a directory of them.
type parquetSource struct {
	csvSource
	// columns is in the order of the header.
	columns []parquettext.Column
	doubts  []parquettext.Doubt
}

func newParquetSource(name string, table *parquettext.Table) *parquetSource {
	s := &parquetSource{columns: table.Columns, doubts: table.Doubts}
	s.sourceFacts = sourceFacts{
		name: name, tableParts: tableParts{table.Parts}, features: []string{feature.Parquet},
		byRow: true, hasSchema: true,
	}
	return s
}

func decodeParquet(name string, file *io.SectionReader) (tableText, *csvtext.Error) {
	table, f := parquettext.Open(file, maxTable)
	if f != nil {
		return tableText{}, &csvtext.Error{Flaw: f}
	}
	text, f := table.Text()
	if f != nil {
		return tableText{}, &csvtext.Error{Flaw: f}
	}
	return tableText{source: newParquetSource(name, table), whole: text}, nil
}

func (s *parquetSource) starts(text csvtext.Scanner) []csvtext.Scanner {
	text.Separator, text.ByRow = ',', true
	return []csvtext.Scanner{text}
}

func (s *parquetSource) stored(i int) storedColumn {
	stored := s.csvSource.stored(i)
	stored.isTyped = !s.columns[i].IsText
	stored.tick = s.columns[i].Tick
	stored.unreadable = s.columns[i].Unreadable
	return stored
}

func (s *parquetSource) headerHint(*tableHeader) string { return "" }

func (s *parquetSource) review(h *tableHeader, data *rowLines, log *tableLog) {
	if data.count == 0 {
		return
	}
	for _, d := range s.doubts {
		i := slices.IndexFunc(h.columns, func(c *column) bool { return c.at >= 0 && s.columns[c.at].Name == d.Column })
		if d.Column == "" {
			log.warn(d.Code, cell{}, "", &d.Flaw)
		} else if i >= 0 {
			log.warn(d.Code, cell{}, h.columns[i].name, &d.Flaw)
		}
	}
	for _, c := range h.columns {
		if !c.countsDurations() {
			continue
		}
		if _, inHeading := h.countedUnit(c); !inHeading {
			log.warn(warning.Refused, cell{}, c.name, faultf("convert them to numbers in the unit that is meant",
				"the column has durations, but takes plain numbers, so they are counted in steps of %v", c.stored.tick))
		}
	}
}

// countsDurations reports whether a column takes plain numbers, but the file has durations in it.
func (c *column) countsDurations() bool {
	return c.stored.tick != 0 && c.numeric() && c.measure.Dimension != quantity.Duration
}

// countedUnit returns the unit in which such a column counts, in seconds: the one that ends its
// heading, or else the file's.
func (h *tableHeader) countedUnit(c *column) (_ *big.Rat, inHeading bool) {
	if list := words(h.cells[c.at].Text); len(list) > 0 {
		if u, ok := quantity.SpelledUnit(list[len(list)-1]); ok && u.Dimension == quantity.Duration {
			return u.Ratio(), true
		}
	}
	return big.NewRat(int64(c.stored.tick), int64(time.Second)), false
}

// counted rewrites a duration in such a column as a plain number.
func (h *tableHeader) counted(c *column, text string) string {
	size, negative := strings.CutPrefix(text, "-")
	d, f := quantity.ParseDuration(size)
	if f != nil {
		return text
	}
	if negative {
		d = -d
	}
	unit, _ := h.countedUnit(c)
	count := big.NewRat(int64(d), int64(time.Second))
	if count.Quo(count, unit).IsInt() {
		return count.Num().String()
	}
	x, _ := count.Float64()
	return strconv.FormatFloat(x, 'f', -1, 64)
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
