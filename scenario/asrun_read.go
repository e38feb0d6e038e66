package scenario

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/simnode/simnode/internal/base/sharing"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/filetype"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/formats/yamltext"
	"github.com/simnode/simnode/textfile"
)

// asRunKey is the section of as-run.yaml that describes the run and is no part of the scenario.
const asRunKey = "as_run"

// asRunSection matches that section up to the next line that is not indented.
var asRunSection = regexp.MustCompile(`(?m)^` + asRunKey + `:.*(\n([ \t#].*|\r?$))*`)

// asRunSource reads the files that an as_run section lists from their copies, and others from disk.
type asRunSource struct {
	source
	inputs   []asRunInput
	verbatim bool
	// from is AsRun.From.
	from string
	// listed is never nil.
	listed listedDefaults
}

// ForkedFrom returns the checkpoint that the as-run.yaml of a sweep names, and "" for any other path.
func ForkedFrom(path string) string {
	if filepath.Base(path) != asrun.Scenario || !isFile(path) {
		return ""
	}
	f, err := find(path, Options{})
	if err != nil {
		return ""
	}
	described, _ := f.files.(asRunSource)
	return described.from
}

// openAsRun removes the as_run section from a scenario, if it has one, and redirects the input
// files that the section lists to their copies. The file named fresh, if any, stays the one on
// disk.
func openAsRun(f *scenarioFile, fresh string) (*scenarioFile, error) {
	text, err := textfile.DecodeYAML(f.text)
	at := asRunSection.FindIndex(text)
	if err != nil || at == nil {
		return f, nil // The loader reports an encoding that it cannot read.
	}
	// Blank lines replace the omitted text, so that problems have the right line numbers.
	blank := func(b []byte) []byte { return bytes.Repeat([]byte("\n"), bytes.Count(b, []byte("\n"))) }
	before := text[:at[0]]
	section := text[at[0]:at[1]]
	after := text[at[1]:]
	var r problemList
	var parsed map[string]struct {
		Inputs   []asRunInput `yaml:"inputs"`
		Verbatim bool         `yaml:"verbatim"`
		From     string       `yaml:"from"`
	}
	root := parseYAML(f.path, slices.Concat(blank(before), section), &r)
	listed := readListedDefaults(root.Present(asRunKey), before, &r)
	if root == nil || r.count > 0 {
		return nil, r.err()
	}
	if err := yamltext.Unmarshal(slices.Concat(blank(before), section), &parsed); err != nil {
		r.add(place{File: f.path, Line: len(blank(before)) + 1, Column: 1}, asRunKey, faultf(
			"restore the section, or remove it to read the input files from disk",
			"cannot be read: %s", flaw.Clip(err.Error(), 200)))
		return nil, r.err()
	}
	workbook, _ := filetype.CutSheet(fresh)
	copies := slices.DeleteFunc(parsed[asRunKey].Inputs, func(in asRunInput) bool {
		return in.Name == fresh || in.Name == workbook
	})
	files := asRunSource{f.files, copies, parsed[asRunKey].Verbatim, parsed[asRunKey].From, listed}
	return &scenarioFile{f.path, slices.Concat(before, blank(section), after), files}, nil
}

func (s asRunSource) input(name string) (asRunInput, bool) {
	i := slices.IndexFunc(s.inputs, func(in asRunInput) bool { return in.Name == name })
	if i < 0 {
		return asRunInput{}, false
	}
	return s.inputs[i], true
}

func (s asRunSource) shown(name string) string {
	if in, ok := s.input(name); ok {
		return filepath.Join(s.source.shown(asrun.Inputs), in.Copy)
	}
	return s.source.shown(name)
}

func (s asRunSource) open(name string) (io.ReadCloser, *fault) {
	in, ok := s.input(name)
	if !ok {
		return s.source.open(name)
	}
	data, err := readCopy(s.source.shown(asrun.Inputs), in)
	if err != nil {
		return nil, in.unreadable(err)
	}
	return memoryFile{bytes.NewReader(data)}, nil
}

func (s asRunSource) openLarge(name string) (*pinnedFile, *fault) {
	in, ok := s.input(name)
	if !ok {
		return s.source.openLarge(name)
	}
	content, err := uncompressedCopy(s.source.shown(asrun.Inputs), in.Copy)
	if err != nil || content.Size() <= largeTable {
		return nil, nil // open reads a compressed copy, and reports any other error.
	}
	file, f := pin(content, in.SHA256)
	if f != nil {
		return nil, in.unreadable(errors.New(f.Text))
	}
	return file, nil
}

func (in asRunInput) unreadable(err error) *fault {
	help := fmt.Sprintf("keep it beside the scenario as the run wrote it, or remove %s "+
		"from %s.inputs to read that file instead", quote(in.Name), asRunKey)
	if errors.Is(err, fs.ErrPermission) {
		help = "it is as private as the input files were: ask its owner to run chmod on it"
	}
	return faultf(help, "its copy in %s cannot be read: %s", asrun.Inputs, reason(err))
}

// findCopy returns an entry of the zip file at path.
func findCopy(path, entry string) (*zip.File, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular(): // a pipe could block forever
		return nil, errors.New("it is not a regular file")
	}
	z, err := zip.NewReader(fileAt(path), info.Size())
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(z.File, func(f *zip.File) bool { return f.Name == entry })
	if i < 0 {
		return nil, fmt.Errorf("there is no entry %s", quote(entry))
	}
	return z.File[i], nil
}

// uncompressedCopy returns the content of an entry that can be read in place.
func uncompressedCopy(path, entry string) (*io.SectionReader, error) {
	file, err := findCopy(path, entry)
	if err != nil {
		return nil, err
	}
	if t, ok := asrun.Gap(file); ok {
		return sharedCopy(path, t)
	}
	if file.Method != zip.Store {
		return nil, fmt.Errorf("entry %s is compressed", quote(entry))
	}
	at, err := file.DataOffset()
	return io.NewSectionReader(fileAt(path), at, int64(min(file.UncompressedSize64, maxStreamed+1))), err
}

var errLeftOut = errors.New("the table was left in the shared place of a store on Kubernetes, " +
	"from which k8s results fetches it")

// sharedCopy returns a table that the zip file at path has a gap for, if that is still in its store.
func sharedCopy(path string, t asrun.Table) (*io.SectionReader, error) {
	results, err := filepath.Abs(filepath.Dir(path))
	if err != nil || !IsTableHash(t.SHA256) {
		return nil, errLeftOut
	}
	shared := sharing.OnDisk(sharing.PlaceOf(filepath.ToSlash(results)), t.SHA256)
	if shared == "" {
		return nil, errLeftOut
	}
	return io.NewSectionReader(fileAt(filepath.Join(shared, "tables", t.SHA256)), 0, t.Bytes), nil
}

// readCopy reads and verifies an input file in the zip file at path.
func readCopy(path string, in asRunInput) ([]byte, error) {
	file, err := findCopy(path, in.Copy)
	if err != nil {
		return nil, err
	}
	if _, ok := asrun.Gap(file); ok {
		return nil, errLeftOut
	}
	r, err := file.Open()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	data, err := io.ReadAll(io.LimitReader(r, min(in.Bytes, maxUnpacked)+1))
	if err == nil && stored.Hash(data) != in.SHA256 {
		err = fmt.Errorf("entry %s does not match the hash in %s.inputs", quote(in.Copy), asRunKey)
	}
	return data, err
}

// isVerbatim reports whether the files of a source are read as binder.verbatim describes.
func isVerbatim(s source) bool {
	switch s := withoutKeeping(s).(type) {
	case *bundleSource:
		return !s.tolerant
	case asRunSource:
		return s.verbatim
	}
	return false
}
