package scenario

import (
	"archive/tar"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/klauspost/compress/zstd"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// Size limits of a bundle.
const (
	// MaxPacked is the maximum size of a compressed bundle, in bytes.
	MaxPacked = 64 << 20
	// maxUnpacked is the maximum total size of a bundle's files, in bytes.
	maxUnpacked = 512 << 20
	// maxContents is the maximum size of contents.json in bytes; maxNames limits its file count.
	maxContents = 4 << 20
	maxNames    = 4096
	// maxWindow is the maximum size of the zstd decoder's window, in bytes.
	maxWindow = 8 << 20
)

// bundleFormat is the version of the layout; see Bundle. A bundle that names large tables has
// largeFormat, so that a program that would overlook them refuses it. Likewise, a bundle that lists
// corrections has correctedFormat.
const (
	bundleFormat    = 1
	largeFormat     = 2
	correctedFormat = 3
)

// Bundle is a scenario packed with all its input files, so that another machine can load it without
// opening a file. A bundle written to a file is a packed scenario, which Load and Pack accept like
// the original. Streamed tables of more than 4 MiB are the exception: a bundle holds only their
// hashes, and needs a TableStore that has them. So are all tables of that size if the bundle would
// otherwise be larger than MaxPacked.
//
// Data is a tar archive compressed with zstd (RFC 8878). It holds contents.json, scenario.yaml and
// files/0, files/1 and so on. The file names that the scenario uses appear only in contents.json,
// never as archive paths, so unpacking a bundle by hand is as safe as loading it. Equal scenarios,
// files and overrides give equal bytes with one program.
type Bundle struct {
	Data []byte
	// Hash is the SHA-256 of Data, in hexadecimal.
	Hash string
	// Scenario is the scenario that Pack loaded to find the input files.
	Scenario *Scenario
}

// contents is the index of a bundle, stored as contents.json.
type contents struct {
	Format int `json:"format"`
	// Scenario is the path of the scenario as it was given, for messages.
	Scenario string `json:"scenario"`
	// Files lists the input files, sorted by name. File i is stored as files/i.
	Files []packedFile `json:"files"`
	// Tolerant is set if tables were read in the formats that spreadsheets save, rather than as
	// plain CSV. See binder.verbatim.
	Tolerant bool `json:"tolerant,omitempty"`
	// Large lists the large tables, sorted by name.
	Large []LargeTable `json:"large,omitempty"`
	// Corrections lists, sorted, the entries for which Document.Corrected has returned true.
	Corrections []string `json:"corrections,omitempty"`
	// Sheets is nil without workbooks, and in the bundles of earlier releases.
	Sheets sheetChoices `json:"sheets,omitempty"`
	// Defaults is nil in the bundles of earlier releases, which also overlook it.
	Defaults *defaults `json:"defaults,omitempty"`
	// Listed is empty unless the scenario is an as-run.yaml. Unlike Defaults, it also holds for a new
	// run of the packed scenario.
	Listed listedDefaults `json:"listed_defaults,omitempty"`
}

// format returns the oldest format that can hold the contents.
func (c *contents) format() int {
	switch {
	case len(c.Corrections) > 0:
		return correctedFormat
	case len(c.Large) > 0:
		return largeFormat
	}
	return bundleFormat
}

type packedFile struct {
	// Name is the file's name in the scenario.
	Name string `json:"name"`
	// Shown is the file's name in messages.
	Shown string `json:"shown"`
}

// Pack loads the scenario at path as Load does, and packs it with all the files that it reads,
// including those named by o.Set. LoadBundle must be given the same Set. The error is that of Load,
// or Problems if the bundle is too large.
func Pack(path string, o Options) (*Bundle, error) {
	var s *Scenario
	packed, err := packRead(path, o, func(f *scenarioFile) (err error) {
		s, err = loadFrom(f.files, f.path, f.text, o)
		return err
	})
	if err != nil {
		return nil, err
	}
	return &Bundle{Data: packed, Hash: stored.Hash(packed), Scenario: s}, nil
}

// packRead packs the scenario at path with the files that read opens.
func packRead(path string, o Options, read func(*scenarioFile) error) ([]byte, error) {
	f, err := find(path, o)
	if err != nil {
		return nil, err
	}
	files := &keepingSource{source: f.files, left: maxUnpacked - int64(len(f.text)), kept: map[string][]byte{}}
	if o.Continues != nil {
		files.originTables = o.Tables
		if files.origin, err = contentsOf(o.Continues); err != nil {
			return nil, bundleProblem(err)
		}
		if err := files.continueZone(o.Continues); err != nil {
			return nil, bundleProblem(err)
		}
	}
	if err := read(&scenarioFile{f.path, f.text, files}); err != nil {
		return nil, err
	}
	packed, err := pack(f.path, f.text, files)
	if errors.Is(err, errTooLargePacked) && files.leaveOutTables() {
		packed, err = pack(f.path, f.text, files)
	}
	if err != nil {
		return nil, Problems{{File: path, Text: err.Error(), Help: "remove unused columns and files"}}
	}
	return packed, nil
}

// pack returns the compressed archive of a scenario and the files that it read.
func pack(path string, scenario []byte, files *keepingSource) ([]byte, error) {
	names := slices.Sorted(maps.Keys(files.kept))
	if n := len(names) + len(files.large); n > maxNames {
		return nil, fmt.Errorf("the scenario references %d files, but a bundle holds at most %d", n, maxNames)
	}
	c := contents{Scenario: strings.ToValidUTF8(path, "?"), Files: []packedFile{}, Tolerant: !isVerbatim(files)}
	for _, name := range names {
		c.Files = append(c.Files, packedFile{name, strings.ToValidUTF8(files.shown(name), "?")})
	}
	c.Large = files.largeTables()
	c.Corrections = files.corrections
	c.Sheets = files.sheets
	c.Defaults = files.defaults
	c.Listed = listedIn(files)
	return c.pack(scenario, files.kept)
}

// pack packs a bundle again after it has been changed.
func (u *bundleSource) pack() ([]byte, error) {
	c := *u.index
	c.Files = []packedFile{}
	for _, name := range slices.Sorted(maps.Keys(u.files)) {
		c.Files = append(c.Files, packedFile{name, u.shown(name)})
	}
	return c.pack(u.scenario, u.files)
}

// pack returns the compressed archive with this index.
func (c contents) pack(scenario []byte, files map[string][]byte) ([]byte, error) {
	c.Format = c.format()
	list, err := json.Marshal(c)
	if err != nil {
		return nil, err
	}
	var out packedBuffer
	z, err := zstd.NewWriter(&out, zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(maxWindow/2))
	if err != nil {
		return nil, err
	}
	t := tar.NewWriter(z)
	errs := []error{put(t, contentsEntry, list), put(t, scenarioEntry, scenario)}
	for i, file := range c.Files {
		errs = append(errs, put(t, fileEntry(i), files[file.Name]))
	}
	if err := cmp.Or(append(errs, t.Close(), z.Close())...); err != nil {
		return nil, err
	}
	return out, nil
}

var errTooLargePacked = fmt.Errorf("the scenario and its files are more than %s when packed", bytesize.MiB(MaxPacked))

// packedBuffer is a writer that takes at most MaxPacked bytes.
type packedBuffer []byte

func (b *packedBuffer) Write(data []byte) (int, error) {
	if len(*b)+len(data) > MaxPacked {
		return 0, errTooLargePacked
	}
	*b = append(*b, data...)
	return len(data), nil
}

const (
	contentsEntry = "contents.json"
	scenarioEntry = "scenario.yaml"
)

func fileEntry(i int) string { return fmt.Sprintf("files/%d", i) }

// put adds an entry to an archive. Its header does not depend on the time or the machine.
func put(t *tar.Writer, name string, data []byte) error {
	h := &tar.Header{Typeflag: tar.TypeReg, Name: name, Size: int64(len(data)), Mode: 0o644, Format: tar.FormatUSTAR}
	if err := t.WriteHeader(h); err != nil {
		return err
	}
	_, err := t.Write(data)
	return err
}

// LoadBundle loads a bundle made by Pack, without opening any file but through o.Tables. It returns
// the same scenario with the same hash or, if the models or options differ, the problems that Load
// would report. The error is of type Problems.
func LoadBundle(data []byte, o Options) (*Scenario, error) {
	b, err := unpack(data, true)
	if err != nil {
		return nil, bundleProblem(err)
	}
	b.store = o.Tables
	return loadFrom(b, b.path, b.scenario, o)
}

// CheckBundle verifies that data is a complete bundle, without loading the scenario. It returns the
// path that was given to Pack, for use in messages. The error is of type Problems.
func CheckBundle(data []byte) (path string, err error) {
	b, err := unpack(data, false)
	if err != nil {
		return "", bundleProblem(err)
	}
	return b.path, nil
}

func bundleProblem(err error) Problems {
	return Problems{{File: "bundle", Text: oneLine(err.Error()), Help: "resubmit the scenario with this version of the program"}}
}

// memoryFile is an open file that is in memory. Its size is known, so reading it needs one buffer.
type memoryFile struct{ *bytes.Reader }

func (memoryFile) Close() error { return nil }

// bundleSource is the source of a scenario in a bundle.
type bundleSource struct {
	path     string
	scenario []byte
	files    map[string][]byte
	show     map[string]string
	tolerant bool
	large    []LargeTable
	store    TableStore
	// index is nil for a scenario that was never packed.
	index *contents
}

func (u *bundleSource) openLarge(name string) (*pinnedFile, *fault) {
	if t, isNamed := u.largeTable(name); isNamed {
		return t.pin(u.store)
	}
	return nil, nil
}

func (u *bundleSource) largeTable(name string) (LargeTable, bool) {
	for _, t := range u.large {
		if t.Name == name {
			return t, true
		}
	}
	return LargeTable{}, false
}

func (u *bundleSource) shown(name string) string {
	if s, is := u.show[name]; is {
		return s
	}
	return name
}

func (*bundleSource) allowBuiltin(string) {}

func (u *bundleSource) open(name string) (io.ReadCloser, *fault) {
	if data, isHeld := u.files[name]; isHeld {
		return memoryFile{bytes.NewReader(data)}, nil
	}
	t, isNamed := u.largeTable(name)
	if !isNamed {
		return nil, faultf("resubmit the scenario with the same --set", "there is no file %s in the bundle", quote(name))
	}
	file, f := t.pin(u.store)
	if f != nil {
		return nil, f
	}
	return file.whole(), nil
}

// unpack reads an entire bundle. It discards the contents of the input files unless keep is set.
func unpack(data []byte, keep bool) (*bundleSource, error) {
	z, err := decompress(data)
	if err != nil {
		return nil, err
	}
	defer z.Close()
	r := &bundleReader{tar: tar.NewReader(z), left: maxUnpacked}
	u, err := r.read(keep)
	if err != nil {
		return nil, err
	}
	if n, err := z.Read(make([]byte, 1)); n > 0 || !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("it has trailing data")
	}
	return u, nil
}

func decompress(data []byte) (*zstd.Decoder, error) {
	if len(data) > MaxPacked {
		return nil, fmt.Errorf("it has %d bytes, more than %s", len(data), bytesize.MiB(MaxPacked))
	}
	return zstd.NewReader(bytes.NewReader(data), zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true),
		zstd.WithDecoderMaxWindow(maxWindow), zstd.WithDecoderMaxMemory(maxUnpacked))
}

// LargeTables lists the tables that a bundle names but does not hold. It lists none for data that
// CheckBundle refuses for its index.
func LargeTables(bundle []byte) []LargeTable {
	c, err := contentsOf(bundle)
	if err != nil {
		return nil
	}
	return c.Large
}

// contentsOf reads only the index of a bundle.
func contentsOf(bundle []byte) (*contents, error) {
	z, err := decompress(bundle)
	if err != nil {
		return nil, err
	}
	defer z.Close()
	return (&bundleReader{tar: tar.NewReader(z), left: maxUnpacked}).contents()
}

// bundleReader reads the entries of a bundle in their order.
type bundleReader struct {
	tar *tar.Reader
	// left is the number of bytes that the remaining entries may hold.
	left int64
}

func (a *bundleReader) read(keep bool) (*bundleSource, error) {
	c, err := a.contents()
	if err != nil {
		return nil, err
	}
	u := &bundleSource{path: c.Scenario, tolerant: c.Tolerant, files: map[string][]byte{}, show: map[string]string{}, large: c.Large}
	u.index = c
	for _, t := range c.Large {
		u.show[t.Name] = t.Shown
	}
	if u.scenario, err = a.entry(scenarioEntry, yamltree.MaxBytes, true); err != nil {
		return nil, err
	}
	for i, f := range c.Files {
		if u.files[f.Name], err = a.entry(fileEntry(i), a.left, keep); err != nil {
			return nil, err
		}
		u.show[f.Name] = f.Shown
	}
	if h, err := a.tar.Next(); err == nil {
		return nil, fmt.Errorf("it contains %s, which is not listed in its index", quote(h.Name))
	} else if !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("it is damaged: %s", shorten(err.Error()))
	}
	return u, nil
}

// contents reads and checks the list of files.
func (a *bundleReader) contents() (*contents, error) {
	data, err := a.entry(contentsEntry, maxContents, true)
	if err != nil {
		return nil, err
	}
	c := &contents{}
	if err := json.Unmarshal(data, c); err != nil {
		return nil, fmt.Errorf("its %s cannot be read: %s", contentsEntry, shorten(err.Error()))
	}
	if c.Format != bundleFormat && c.Format != c.format() {
		return nil, fmt.Errorf("it has format %d, but this program reads format %d", c.Format, bundleFormat)
	}
	if c.Scenario == "" || len(c.Scenario) > maxShownName {
		return nil, fmt.Errorf("its scenario name has %d bytes; expected 1 to %d", len(c.Scenario), maxShownName)
	}
	if n := len(c.Files) + len(c.Large); n > maxNames {
		return nil, fmt.Errorf("it lists %d files; the limit is %d", n, maxNames)
	}
	for i, t := range c.Large {
		if t.Name == "" || len(t.Shown) > maxShownName || t.Bytes <= 0 || t.Bytes > maxStreamed || !IsTableHash(t.SHA256) {
			return nil, fmt.Errorf("large table %d has an invalid name, size or hash", i)
		}
	}
	for i, f := range c.Files {
		if f.Name == "" || len(f.Shown) > maxShownName {
			return nil, fmt.Errorf("file %d has no name, or a name longer than %d bytes", i, maxShownName)
		}
		if i > 0 && c.Files[i-1].Name >= f.Name {
			return nil, fmt.Errorf("file %s is out of order", quote(f.Name))
		}
	}
	return c, nil
}

// maxShownName is the maximum length, in bytes, of a file name that is used in messages.
const maxShownName = 8192

// next advances to the next entry, which must be a regular file with the given name and no more
// than most bytes.
func (a *bundleReader) next(name string, most int64) (*tar.Header, error) {
	h, err := a.tar.Next()
	switch {
	case errors.Is(err, io.EOF):
		return nil, fmt.Errorf("it ends before %s", name)
	case err != nil:
		return nil, fmt.Errorf("it is damaged before %s: %s", name, shorten(err.Error()))
	case h.Name != name, h.Typeflag != tar.TypeReg, len(h.PAXRecords) > 0:
		return nil, fmt.Errorf("it contains %s where the regular file %s is expected", quote(h.Name), name)
	case h.Size > most || h.Size > a.left:
		return nil, fmt.Errorf("its %s has %d bytes; the limit is %d", name, h.Size, min(most, a.left))
	}
	a.left -= h.Size
	return h, nil
}

// entry reads the next entry, and discards the content unless keep is set. It allocates for the
// data actually present, not for the size that the header claims.
func (a *bundleReader) entry(name string, most int64, keep bool) (data []byte, err error) {
	if _, err := a.next(name, most); err != nil {
		return nil, err
	}
	if keep {
		data, err = io.ReadAll(a.tar)
	} else {
		_, err = io.Copy(io.Discard, a.tar)
	}
	if err != nil {
		return nil, fmt.Errorf("its %s is damaged: %s", name, shorten(err.Error()))
	}
	return data, nil
}
