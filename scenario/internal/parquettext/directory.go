package parquettext

import (
	"archive/tar"
	"bytes"
	"cmp"
	"io"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"sort"
	"strings"

	"github.com/simnode/simnode/internal/formats/flaw"
)

const (
	// maxFiles limits the parts of a directory, and its subdirectories.
	maxFiles = 100_000
	// maxDepth limits the partitions of a part.
	maxDepth = 32
	// tarBlock is the number of bytes to which a tar archive pads its entries.
	tarBlock = 512
)

// Directory is a directory of parts as one file: a tar archive of the parts in their order, which is
// read from the parts on demand. Equal names and parts give equal bytes. Stored runs name tables by
// the hash of those bytes, so they must not change.
type Directory struct {
	// Paths lists the parts.
	Paths []string
	spans []span
	size  int64
	// directories counts the subdirectories.
	directories int
}

// span is a piece of a Directory: fixed bytes, or else the file at path.
type span struct {
	start, size int64
	fixed       []byte
	path        string
}

// OpenDirectory lists the parts of a directory.
func OpenDirectory(dir string) (*Directory, *flaw.Flaw) {
	d := new(Directory)
	d.addHeader(partsMarker, 0)
	if f := d.addParts(dir, ownPartitions(dir)); f != nil {
		return nil, flaw.New(f.Help, "%s is a directory, but %s", quotePath(dir), f.Text)
	}
	if len(d.Paths) == 0 {
		return nil, flaw.New(onlyParquetHelp, "%s is a directory without Parquet files", quotePath(dir))
	}
	d.addFixed(make([]byte, d.padding()+2*tarBlock))
	return d, nil
}

const onlyParquetHelp = "specify a file, or a directory that holds only the Parquet parts of one table; " +
	"parts in other formats must be joined into one file"

// ownPartitions returns the start of storedPart.path for a directory such as vans/region=north.
func ownPartitions(dir string) string {
	dir, _ = filepath.Abs(dir)
	names := strings.Split(filepath.ToSlash(dir), "/")
	first := len(names)
	for first > 0 && isPartition(names[first-1]) {
		first--
	}
	if first == len(names) {
		return ""
	}
	return strings.Join(names[first:], "/") + ownPartitionsEnd
}

func isPartition(name string) bool {
	_, _, is := cutPartition(name)
	return is
}

// addParts adds the parts in and below dir. prefix begins their names in the archive.
func (d *Directory) addParts(dir, prefix string) *flaw.Flaw {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return flaw.New("", "cannot be read: %v", err)
	}
	if f := checkWriter(entries); f != nil {
		return f
	}
	slices.SortStableFunc(entries, func(a, b os.DirEntry) int { return compareNaturally(a.Name(), b.Name()) })
	for _, entry := range entries {
		if isBookkeeping(entry) {
			continue
		}
		if len(d.Paths) == maxFiles || d.directories > maxFiles || strings.Count(prefix, "/") > maxDepth {
			return flaw.New("write fewer and larger parts",
				"has more than %d parts or partitions, or more than %d levels", maxFiles, maxDepth)
		}
		if f := d.addEntry(filepath.Join(dir, entry.Name()), prefix+entry.Name()); f != nil {
			return f
		}
	}
	return nil
}

func (d *Directory) addEntry(file, name string) *flaw.Flaw {
	info, err := os.Stat(file)
	shown := quotePath(storedPart{path: name}.name())
	switch {
	case err != nil:
		return flaw.New("", "cannot be read: %v", err)
	case info.IsDir() && isPartition(path.Base(name)):
		d.directories++
		return d.addParts(file, name+"/")
	case info.IsDir():
		return flaw.New(onlyParquetHelp, "its subdirectory %s is no partition such as region=north", shown)
	case !info.Mode().IsRegular():
		return flaw.New(onlyParquetHelp, "%s in it is not a regular file", shown)
	}
	content, err := os.Open(file)
	if err != nil {
		return flaw.New("", "cannot be read: %v", err)
	}
	defer content.Close()
	if !IsParquetFile(io.NewSectionReader(content, 0, info.Size())) {
		return flaw.New(onlyParquetHelp, "%s in it is not a Parquet file", shown)
	}
	d.addHeader(name, info.Size())
	d.spans = append(d.spans, span{start: d.size, size: info.Size(), path: file})
	d.size += info.Size()
	d.Paths = append(d.Paths, file)
	return nil
}

// isBookkeeping reports whether an entry is one such as _SUCCESS, _metadata or a checksum.
func isBookkeeping(entry os.DirEntry) bool {
	name := entry.Name()
	if strings.HasPrefix(name, "_") {
		return !entry.IsDir() || !isPartition(name)
	}
	return strings.HasPrefix(name, ".") || strings.HasSuffix(name, ".crc") ||
		strings.HasSuffix(name, "_$folder$") || name == "Thumbs.db" || name == "desktop.ini"
}

// checkWriter refuses a directory whose files are not all, or not only, the rows of its table.
func checkWriter(entries []os.DirEntry) *flaw.Flaw {
	has := func(name string) bool {
		return slices.ContainsFunc(entries, func(e os.DirEntry) bool { return e.Name() == name })
	}
	switch {
	case has("_delta_log"), has(".hoodie"):
		return flaw.New("export the table as plain Parquet",
			"is a table of Delta Lake or Hudi, whose files may also hold deleted rows")
	case has("_temporary") && !has("_SUCCESS"):
		return flaw.New("wait until it is written or, if it is complete, remove _temporary",
			"its writer has not finished")
	}
	return nil
}

// compareNaturally orders names so that part-2 comes before part-10.
func compareNaturally(a, b string) int {
	for a != "" && b != "" {
		restA := strings.TrimLeft(a, "0123456789")
		restB := strings.TrimLeft(b, "0123456789")
		order := cmp.Compare(a[0], b[0])
		if restA != a && restB != b {
			x := strings.TrimLeft(a[:len(a)-len(restA)], "0")
			y := strings.TrimLeft(b[:len(b)-len(restB)], "0")
			order = cmp.Or(cmp.Compare(len(x), len(y)), cmp.Compare(x, y))
			a, b = restA, restB
		} else {
			a, b = a[1:], b[1:]
		}
		if order != 0 {
			return order
		}
	}
	return cmp.Compare(a, b)
}

func (d *Directory) padding() int64 { return -d.size & (tarBlock - 1) }

func (d *Directory) addHeader(name string, size int64) {
	text := bytes.NewBuffer(make([]byte, d.padding()))
	h := &tar.Header{Typeflag: tar.TypeReg, Name: name, Size: size, Mode: 0o644, Format: tar.FormatGNU}
	_ = tar.NewWriter(text).WriteHeader(h) // This format takes the name and size of any file.
	d.addFixed(text.Bytes())
}

func (d *Directory) addFixed(data []byte) {
	d.spans = append(d.spans, span{start: d.size, size: int64(len(data)), fixed: data})
	d.size += int64(len(data))
}

// Size returns the number of bytes in the archive.
func (d *Directory) Size() int64 { return d.size }

// ReadAt implements io.ReaderAt. It returns io.EOF at a part that has become shorter.
func (d *Directory) ReadAt(to []byte, at int64) (n int, err error) {
	first := sort.Search(len(d.spans), func(i int) bool { return d.spans[i].start+d.spans[i].size > at })
	for _, s := range d.spans[first:] {
		offset := at + int64(n) - s.start
		read, err := s.readAt(to[n:][:min(int64(len(to)-n), s.size-offset)], offset)
		if n += read; err != nil || n == len(to) {
			return n, err
		}
	}
	return n, io.EOF
}

func (s span) readAt(to []byte, at int64) (int, error) {
	if s.fixed != nil {
		return copy(to, s.fixed[at:]), nil
	}
	file, err := os.Open(s.path)
	if err != nil {
		return 0, err
	}
	defer file.Close()
	return file.ReadAt(to, at)
}

// partName matches what Spark, pyarrow, Dask, pandas and DuckDB call their parts.
var partName = regexp.MustCompile(`^part-\d{5}|^(part[-.]\d+|[0-9a-f]{32}-\d+|data_0)\.parquet$`)

// TableOfPart returns the directory of the table, if the name of a Parquet file shows that it is a
// part. Only the name counts, because a packed scenario has nothing else.
func TableOfPart(name string) (dir string, isPart bool) {
	dir, base := path.Split(filepath.ToSlash(name))
	dir = path.Clean(dir)
	isPart = partName.MatchString(base) || path.Ext(dir) == ".parquet"
	for ; isPartition(path.Base(dir)); dir = path.Dir(dir) {
		isPart = true
	}
	return dir, isPart
}
