package scenario

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/textfile"
)

// source provides the files that a scenario names, from the disk or from a bundle.
type source interface {
	// shown returns the name of a file for use in messages.
	shown(name string) string
	// open opens a file by the name that the scenario uses.
	open(name string) (io.ReadCloser, *fault)
	// openLarge opens a file of more than largeTable bytes for streaming. It returns nil, nil for a
	// file that is to be read whole with open.
	openLarge(name string) (*pinnedFile, *fault)
	// allowBuiltin allows the embedded copy of a file to be used if the file is missing.
	allowBuiltin(name string)
}

// diskSource is the source of a scenario file on disk. Names are relative to the scenario's
// directory.
type diskSource struct{ scenario string }

func (d diskSource) shown(name string) string {
	// If there is no home directory, the file is reported as missing.
	name, _ = textfile.ExpandHome(name)
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(filepath.Dir(d.scenario), name)
}

func (diskSource) allowBuiltin(string) {}

func (d diskSource) open(name string) (io.ReadCloser, *fault) {
	if isDirectory(d.shown(name)) {
		return openDirectory(d.shown(name))
	}
	file, f := openFile(d.shown(name))
	if f != nil {
		return nil, f
	}
	return file, nil
}

func (d diskSource) openLarge(name string) (*pinnedFile, *fault) {
	path := d.shown(name)
	if isDirectory(path) {
		parts, f := openDirectory(path)
		if f != nil || parts.Size() <= largeTable {
			return nil, nil // open reports the fault.
		}
		return pin(parts.SectionReader, "")
	}
	info, err := os.Stat(path)
	if err != nil || info.Size() <= largeTable {
		return nil, nil // open reports the error.
	}
	return pin(io.NewSectionReader(fileAt(path), 0, info.Size()), "")
}

// keepingSource is a source that keeps a copy of every file opened through it, and the hash of
// every large table.
type keepingSource struct {
	source
	// left is the number of bytes that the source may still keep.
	left int64
	kept map[string][]byte
	// large may be nil.
	large map[string]*pinnedFile
	// sheets becomes contents.Sheets.
	sheets sheetChoices
	// corrections becomes contents.Corrections.
	corrections []string
	// origin is the index of Options.Continues, or nil.
	origin *contents
	// originZone is the result of zoneFiles for Options.Continues.
	originZone map[string]string
	// originTables has the large tables of origin. It may be nil.
	originTables TableStore
	// defaults becomes contents.Defaults.
	defaults *defaults
}

func (k *keepingSource) openLarge(name string) (*pinnedFile, *fault) {
	if file := k.large[name]; file != nil {
		return file, nil
	}
	file, f := k.source.openLarge(name)
	if file == nil && f == nil {
		file, f = k.openOriginTable(name)
	}
	if file != nil {
		k.addLarge(name, file)
		noteChoice(k, name, "")
	}
	return file, f
}

// leaveOutTables turns the kept tables of more than largeTable bytes into large tables, and reports
// whether there were any. A table stays if its file cannot give the kept bytes again, as when it is
// a workbook that has been trimmed.
func (k *keepingSource) leaveOutTables() bool {
	before := len(k.kept)
	for name, data := range k.kept {
		if len(data) <= largeTable || !hasTableExtension(name) {
			continue
		}
		if file, _ := k.source.openLarge(name); file != nil && file.sha256 == stored.Hash(data) {
			k.addLarge(name, file)
			delete(k.kept, name)
		}
	}
	return len(k.kept) < before
}

func (k *keepingSource) addLarge(name string, file *pinnedFile) {
	if k.large == nil {
		k.large = map[string]*pinnedFile{}
	}
	k.large[name] = file
}

// openOriginTable opens the copy that a forked run has of a large table whose file is gone. It
// returns nil, nil for any other file.
func (k *keepingSource) openOriginTable(name string) (*pinnedFile, *fault) {
	_, onDisk := k.source.(builtinSource)
	if !onDisk || k.originTables == nil || isFile(k.shown(name)) || isDirectory(k.shown(name)) {
		return nil, nil
	}
	run := bundleSource{large: k.origin.Large, store: k.originTables}
	return run.openLarge(name)
}

// largeTables lists the large tables that have been opened, sorted by name.
func (k *keepingSource) largeTables() (list []LargeTable) {
	for _, name := range slices.Sorted(maps.Keys(k.large)) {
		file := k.large[name]
		list = append(list, LargeTable{name, strings.ToValidUTF8(k.shown(name), "?"), file.size, file.sha256})
	}
	return list
}

// withoutKeeping returns the source from which s reads, so that a file can be examined before it is
// kept.
func withoutKeeping(s source) source {
	if k, ok := s.(*keepingSource); ok {
		return withoutKeeping(k.source)
	}
	return s
}

// givesSameBytes reports whether a file that is opened again is sure to have the same content.
func givesSameBytes(s source) bool {
	switch s.(type) {
	case *keepingSource, *bundleSource, packedScenario:
		return true
	}
	return false
}

// sizeOf returns the size of a file on disk or in memory, and 0 for any other reader.
func sizeOf(r io.Reader) int64 {
	if file, ok := r.(interface{ Size() int64 }); ok {
		return file.Size()
	}
	if file, ok := r.(fs.File); ok {
		if info, err := file.Stat(); err == nil {
			return info.Size()
		}
	}
	return 0
}

// readWhole reads all of r, or returns tooLarge if r has more than limit bytes.
func readWhole(r io.Reader, limit int64, tooLarge *fault) ([]byte, *fault) {
	size := sizeOf(r)
	if size > limit {
		return nil, tooLarge
	}
	data := bytes.NewBuffer(make([]byte, 0, size+bytes.MinRead))
	if n, err := data.ReadFrom(io.LimitReader(r, limit+1)); err != nil {
		return nil, fileFault(err)
	} else if n > limit {
		return nil, tooLarge
	}
	return data.Bytes(), nil
}

func (k *keepingSource) open(name string) (io.ReadCloser, *fault) {
	if file := k.large[name]; file != nil {
		return file.whole(), nil
	}
	data, is := k.kept[name]
	if !is {
		var f *fault
		if data, f = k.keep(name); f != nil {
			return nil, f
		}
	}
	return memoryFile{bytes.NewReader(data)}, nil
}

// keep reads a file for the first time.
func (k *keepingSource) keep(name string) ([]byte, *fault) {
	file, f := k.source.open(name)
	if f != nil {
		return nil, f
	}
	defer file.Close()
	tooLarge := faultf("remove unused columns and files", "the scenario and its files are larger than %s", bytesize.MiB(maxUnpacked))
	data, f := readWhole(file, k.left, tooLarge)
	if f != nil {
		return nil, f
	}
	k.left -= int64(len(data))
	k.kept[name] = data
	return data, nil
}

// readFile reads an entire file. A file of more than most bytes is a fault.
func readFile(s source, name string, most int64) ([]byte, *fault) {
	file, f := openChosen(s, name)
	if f != nil {
		return nil, f
	}
	defer file.Close()
	return readWhole(file, most, tooLargeFile(name, most))
}

// tooLargeFile returns the fault of a file above its limit, with advice for its kind.
func tooLargeFile(name string, limit int64) *fault {
	help := "remove what the scenario does not need"
	switch {
	case hasTableExtension(name):
		help = "remove unused columns and rows"
	case isYAML(name):
		help = "put large data into a CSV table"
	}
	return faultf(help, "the file is larger than %s", bytesize.MiB(limit))
}

func hasTableExtension(name string) bool {
	extension := filepath.Ext(strings.TrimSuffix(strings.ToLower(name), ".gz"))
	return slices.Contains([]string{".csv", ".tsv", ".parquet", ".xlsx", ".xlsm"}, extension)
}

// readScenario reads the scenario file itself, packed or not.
func readScenario(path string) ([]byte, error) {
	file, f := openFile(path)
	var data []byte
	if f == nil {
		defer file.Close()
		r, most := bufio.NewReader(file), int64(yamltree.MaxBytes)
		// An error from Peek recurs in readWhole.
		if head, _ := r.Peek(len(zstdMagic)); isPacked(head) {
			most = MaxPacked
		}
		tooLarge := tooLargeFile(path, most)
		if hasTableExtension(path) {
			tooLarge.Help = "it is a table: give the YAML scenario that names it"
		}
		data, f = readWhole(r, most, tooLarge)
	}
	if f != nil {
		f.Help = cmp.Or(scenarioHelp(path), f.Help+exampleHelp(path))
		return nil, Problems{{File: path, Text: f.Text, Help: f.Help}}
	}
	return data, nil
}

// openFile opens a regular file. It rejects anything else, such as a pipe, which could block
// forever.
func openFile(path string) (*os.File, *fault) {
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, faultf(missingHelp(path), "there is no file %s", quote(path))
	case err != nil:
		return nil, fileFault(err)
	case info.IsDir():
		return nil, faultf("specify a file in it", "%s is a directory", quote(path))
	case !info.Mode().IsRegular():
		return nil, faultf("specify a regular file", "%s is not a regular file", quote(path))
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, fileFault(err)
	}
	return file, nil
}

// missingHelp suggests the file in the same directory whose name is closest to that of path.
func missingHelp(path string) string {
	dir, err := os.Open(filepath.Dir(path))
	if err != nil {
		return fmt.Sprintf("there is no directory %s either", quote(filepath.Dir(path)))
	}
	defer dir.Close()
	names, _ := dir.Readdirnames(1000)
	slices.Sort(names)
	for _, name := range names {
		if strings.TrimSuffix(name, filepath.Ext(name)) == filepath.Base(path) {
			return fmt.Sprintf("did you mean %q?", name) // The extension was left out.
		}
	}
	if near := Nearest(filepath.Base(path), names); near != "" {
		return fmt.Sprintf("did you mean %q?", near)
	}
	return "check the path"
}

// reason strips the path from an error of package os.
func reason(err error) string {
	if p, ok := errors.AsType[*fs.PathError](err); ok {
		return p.Err.Error()
	}
	return shorten(err.Error())
}
