package parquettext

import (
	"archive/tar"
	"cmp"
	"errors"
	"io"
	"net/url"
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/formats/flaw"
)

// partsMarker is the name of the empty entry that begins the archive of a Directory.
const partsMarker = "_parquet_parts"

// IsDirectory reports whether file is the content of a Directory.
func IsDirectory(file io.ReaderAt) bool {
	var head [len(partsMarker) + 1]byte
	_, _ = file.ReadAt(head[:], 0)
	return string(head[:]) == partsMarker+"\x00"
}

// Part is a file of a directory that has rows.
type Part struct {
	// Name is its path in the directory, with slashes.
	Name string
	// Before is the number of rows in earlier parts.
	Before int
}

// Parts lists the parts of a table in order. It is empty if the table is one file.
type Parts []Part

// Locate returns the part that has a row of the table, and the row in that part. Rows count from 1.
func (p Parts) Locate(row int) (name string, _ int) {
	after := sort.Search(len(p), func(i int) bool { return p[i].Before >= row })
	if after == 0 {
		return "", row
	}
	return p[after-1].Name, row - p[after-1].Before
}

// storedPart is a part that has not been opened.
type storedPart struct {
	// path begins with the partitions that the directory itself is in, and then has "/./".
	path string
	data *io.SectionReader
}

// ownPartitionsEnd separates the partitions in the path of a directory from the name of a part.
const ownPartitionsEnd = "/./"

func (p storedPart) name() string {
	if _, name, found := strings.Cut(p.path, ownPartitionsEnd); found {
		return name
	}
	return p.path
}

func (p storedPart) explain(f *flaw.Flaw) *flaw.Flaw {
	return flaw.New(f.Help, "in the part %s, %s", quotePath(p.name()), f.Text)
}

func quotePath(path string) string { return strconv.Quote(flaw.Shorten(path)) }

// listParts returns the entries of the archive of a Directory.
func listParts(archive *io.SectionReader) (parts []storedPart, _ error) {
	position := io.NewSectionReader(archive, 0, archive.Size())
	entries := tar.NewReader(position)
	_, err := entries.Next() // the marker
	for end := int64(0); err == nil; {
		var h *tar.Header
		if h, err = entries.Next(); err == io.EOF && len(parts) > 0 {
			return parts, nil
		} else if err != nil {
			break
		}
		start, _ := position.Seek(0, io.SeekCurrent)
		if start < end || h.Size < 0 || h.Size > archive.Size()-start || len(parts) == maxFiles {
			break
		}
		end = start + h.Size
		parts = append(parts, storedPart{h.Name, io.NewSectionReader(archive, start, h.Size)})
	}
	return nil, errors.New("a part is incomplete")
}

// openParts checks every part, but keeps none open: a pass opens them again, one at a time.
func (t *Table) openParts(archive *io.SectionReader) *flaw.Flaw {
	parts, err := listParts(archive)
	if err != nil {
		return damaged(err)
	}
	doubted := map[Doubt]bool{}
	for _, part := range parts {
		file, f := t.openPart(part)
		if f != nil {
			return f
		}
		if len(t.stored) == 0 { // The columns of parts without rows count only if all are such.
			t.Columns = slices.Clone(file.columns)
		}
		if file.rows == 0 {
			continue
		}
		if f := t.mergeColumns(file.columns, part); f != nil {
			return f
		}
		t.stored = append(t.stored, part)
		t.Parts = append(t.Parts, Part{part.name(), int(t.rows)})
		if f := t.addRows(file.rows); f != nil {
			return f
		}
		for _, d := range file.doubts {
			if !doubted[d] {
				doubted[d] = true
				t.Doubts = append(t.Doubts, d)
			}
		}
	}
	return nil
}

// openPart returns a part with its partitions as columns, in the order of the table's columns.
func (t *Table) openPart(part storedPart) (*file, *flaw.Flaw) {
	file, f := openFile(part.data)
	if f != nil {
		return nil, part.explain(f)
	}
	file.describe()
	// pandas stores the numbers of rows only in those parts in which they are no range.
	hasOthers := len(file.columns) > 1
	file.columns = slices.DeleteFunc(file.columns, func(c Column) bool {
		return hasOthers && c.Name == rowNumbersPrefix+"0__" && c.Kind == Int
	})
	if len(file.columns) == 0 || strings.Count(part.path, "/") > maxDepth+1 {
		return nil, part.explain(damaged(errMetadata))
	}
	directories := strings.Split(part.path, "/")
	for _, name := range directories[:len(directories)-1] {
		if key, value, isPartition := cutPartition(name); isPartition {
			file.addPartition(key, value)
		}
	}
	if len(t.stored) == 0 || file.rows == 0 {
		return file, nil
	}
	return file, t.arrange(file, part)
}

// cutPartition splits the name of a directory such as region=north, and undoes Hive's escapes.
func cutPartition(name string) (key, value string, isPartition bool) {
	unescape := func(text string) string {
		if plain, err := url.PathUnescape(text); err == nil {
			return plain
		}
		return text
	}
	key, value, isPartition = strings.Cut(name, "=")
	return unescape(key), unescape(value), isPartition && key != ""
}

// addPartition adds a column with one value, unless the file has stored that column too.
func (f *file) addPartition(key, value string) {
	if slices.ContainsFunc(f.columns, func(c Column) bool { return strings.EqualFold(c.Name, key) }) {
		return
	}
	c := Column{Name: key, IsText: true, write: appendQuoted, Tick: f.ofPandas[key].tick}
	c.isNull = value == "__HIVE_DEFAULT_PARTITION__"
	if count, err := strconv.ParseInt(value, 10, 64); err == nil && c.Tick != 0 {
		value = string(appendDuration(nil, count, c.Tick))
	}
	c.made = func(buffer []byte, _ int64) []byte { return append(buffer, value...) }
	f.columns = append(f.columns, c)
}

const sameColumnsHelp = "give all parts the same columns, or move the other files out of the directory"

// arrange puts the columns of a part into the order of the table's.
func (t *Table) arrange(f *file, part storedPart) *flaw.Flaw {
	lacks := func(one storedPart, column string, other storedPart) *flaw.Flaw {
		return flaw.New(sameColumnsHelp, "the part %s lacks the column %s, which %s has",
			quotePath(one.name()), flaw.Quote(column), quotePath(other.name()))
	}
	unplaced := map[string][]Column{}
	for _, c := range f.columns {
		unplaced[c.Name] = append(unplaced[c.Name], c)
	}
	var arranged []Column
	for _, c := range t.Columns {
		found := unplaced[c.Name]
		if len(found) == 0 {
			return lacks(part, c.Name, t.stored[0])
		}
		arranged = append(arranged, found[0])
		unplaced[c.Name] = found[1:]
	}
	for _, c := range f.columns {
		if len(unplaced[c.Name]) > 0 {
			return lacks(t.stored[0], c.Name, part)
		}
	}
	f.columns = arranged
	return nil
}

// mergeColumns makes the table's columns describe those of one more part. Types may differ, since
// each part writes its own values.
func (t *Table) mergeColumns(columns []Column, part storedPart) *flaw.Flaw {
	for i, c := range columns {
		merged := &t.Columns[i]
		if merged.isNull {
			merged.Kind = c.Kind
			merged.isNull = c.isNull
		}
		isNumber := !c.isNull && c.Kind != Other
		if (isNumber && merged.Tick != 0) || (c.Tick != 0 && merged.Kind != Other) {
			return flaw.New(sameColumnsHelp,
				"the column %s has durations in some parts and plain numbers in others, as %s shows",
				flaw.Quote(c.Name), quotePath(part.name()))
		}
		merged.IsText = merged.IsText || c.IsText
		merged.Tick = cmp.Or(merged.Tick, c.Tick)
		merged.Unreadable = cmp.Or(merged.Unreadable, c.Unreadable)
	}
	return nil
}
