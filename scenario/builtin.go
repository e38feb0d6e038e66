package scenario

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/filetype"
	"github.com/simnode/simnode/scenarios"
)

// Locate returns the path to pass to Load or Pack for a name on the command line. The name of an
// example resolves to the user's own copy if there is one: NAME, NAME.yaml, NAME.yml or
// NAME/NAME.yaml.
func Locate(name string) string {
	if _, ok := scenarios.Find(name); !ok {
		if inside := filepath.Join(name, filepath.Base(name)+".yaml"); !isFile(name) && isFile(inside) {
			return inside // NAME/, as a shell completes it
		}
		if inside := filepath.Join(name, asrun.Scenario); !isFile(name) && isFile(inside) {
			return inside // an output directory
		}
		return name
	}
	paths := []string{name}
	for _, extension := range filetype.YAML.Extensions() {
		paths = append(paths, name+extension)
	}
	for _, path := range append(paths, filepath.Join(name, name+".yaml")) {
		if isFile(path) {
			return path
		}
	}
	return name
}

// isFile reports whether something other than a directory exists at path. A path that cannot be
// examined counts as a file, so that opening it reports the error.
func isFile(path string) bool {
	info, err := os.Stat(path)
	return (err == nil && !info.IsDir()) || (err != nil && !errors.Is(err, fs.ErrNotExist))
}

// scenarioFile is a scenario that has been read but not parsed.
type scenarioFile struct {
	path  string
	text  []byte
	files source
}

// find returns the scenario or packed scenario at path, or the example of that name.
func find(path string, o Options) (*scenarioFile, error) {
	if o.Packed != nil {
		return openPacked(path, o.Packed, o.Tables)
	}
	files := builtinSource{diskSource: diskSource{path}, allowed: map[string]bool{}}
	if o.request != nil {
		files.opening = o.request.Opening
		if o.request.Text != nil {
			return openAsRun(&scenarioFile{path, o.request.Text, files}, overriddenInputs(o.Set))
		}
	}
	example, ok := scenarios.Find(path)
	if !ok || isFile(path) {
		data, err := readScenario(path)
		if isPacked(data) {
			if o.Tables == nil {
				o.Tables = TablesIn(filepath.Join(filepath.Dir(path), "tables"))
			}
			return openPacked(path, data, o.Tables)
		}
		if err != nil {
			return nil, err
		}
		return openAsRun(&scenarioFile{path, data, files}, overriddenInputs(o.Set))
	}
	for _, name := range example.Data {
		files.allowBuiltin(name)
	}
	data, err := fs.ReadFile(scenarios.Files(), path+".yaml")
	return &scenarioFile{path, data, files}, err
}

// builtinSource is a diskSource that falls back to embedded copies for an example's data files and
// a model's default files. A missing file that the user named remains an error; otherwise the run
// would silently use the wrong data.
type builtinSource struct {
	diskSource
	allowed map[string]bool
	// opening is analysis.Request.Opening, or nil.
	opening func(path string)
}

func (w builtinSource) allowBuiltin(name string) { w.allowed[name] = true }

func (w builtinSource) open(name string) (io.ReadCloser, *fault) {
	if w.opening != nil {
		w.opening(w.shown(name))
	}
	if w.allowed[name] && !isFile(w.shown(name)) {
		if file, err := scenarios.Files().Open(name); err == nil {
			return file, nil
		}
	}
	file, f := w.diskSource.open(name)
	if parts, isDirectory := file.(directoryFile); isDirectory && w.opening != nil {
		for _, path := range parts.paths {
			w.opening(path)
		}
	}
	return file, f
}

// exampleHelp suggests the example whose name resembles the path of a missing scenario, if any.
func exampleHelp(path string) string {
	var names []string
	for _, e := range scenarios.All() {
		names = append(names, e.Name, e.Model)
	}
	near := Nearest(strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)), names)
	for _, e := range scenarios.All() {
		if (near == e.Name || near == e.Model) && !isFile(path) {
			return fmt.Sprintf(" (the built-in example is named %q)", e.Name)
		}
	}
	return ""
}

// scenarioHelp suggests the scenario that has the name path with another extension, or else the
// first one in the directory path. It returns "" if there is none.
func scenarioHelp(path string) string {
	if isFile(path) {
		return ""
	}
	extensions := filetype.YAML.Extensions()
	for _, extension := range extensions {
		if other := strings.TrimSuffix(path, filepath.Ext(path)) + extension; isFile(other) {
			return fmt.Sprintf("did you mean %q?", other)
		}
	}
	entries, _ := os.ReadDir(path)
	for _, entry := range entries {
		name := entry.Name()
		if slices.Contains(extensions, filepath.Ext(name)) && !strings.HasPrefix(name, ".") {
			return fmt.Sprintf("specify a file in it, such as %q", filepath.Join(path, name))
		}
	}
	return ""
}
