package moduletest

import (
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// modelLibraries lists the internal packages that built-in models and parts may import. Each holds
// algorithms or readers that a user could write too, and gives no access to the engine.
const modelLibraries = `
internal/base/boxindex internal/base/spelling internal/geo/streets internal/geo/worldmap internal/geo/orbit internal/geo/voids
internal/formats/filetype internal/rules/script internal/program/compat internal/base/feature
internal/reading/quantity internal/reading/timetable internal/reading/wallclock internal/results/timeshares internal/base/warning internal/base/wording
internal/base/gaplist internal/base/rounding internal/base/timeheap internal/reading/evidence
`

// libraryHelpers lists what those libraries may import besides: more code of the same sort.
const libraryHelpers = `
internal/base/diagnosis internal/base/ruleset
internal/base/bytesize internal/base/numeral internal/base/resultpath internal/base/stray internal/base/units
internal/formats/crs internal/geo/geodata internal/geo/netdraw internal/geo/osm internal/formats/raster
internal/formats/sidefiles
internal/formats/asciigrid internal/formats/codepage internal/formats/csvtext internal/formats/flaw internal/formats/raster/internal/geotiff
internal/rules/analysis
`

// helpers lists the packages that both may import, and that do not touch a run: hints about memory,
// estimators, the escaping of CSV, charts, and the page's files with the coasts.
const helpers = `
internal/base/hugepages internal/base/prefetch internal/base/stats internal/record internal/record/report web
`

func TestBuiltInModelsReachTheEngineOnlyAsUsersCan(t *testing.T) {
	err := filepath.WalkDir("models", func(dir string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && entry.Name() != "modeltest" { // only tests use that
			checkImports(t, dir, strings.Fields(modelLibraries))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	libraries := strings.Fields(modelLibraries + libraryHelpers)
	for _, dir := range libraries {
		checkImports(t, dir, libraries)
	}
}

// checkImports reports each package of this module that the code in dir imports, unless the package
// is for users or is allowed.
func checkImports(t *testing.T, dir string, allowed []string) {
	t.Helper()
	allowed = slices.Concat(allowed, strings.Fields(helpers))
	files, _ := filepath.Glob(filepath.Join(dir, "*.go"))
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		f, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ImportsOnly)
		if err != nil {
			t.Fatal(err)
		}
		for _, spec := range f.Imports {
			path, ours := strings.CutPrefix(strings.Trim(spec.Path.Value, `"`), module)
			if ours && !isForUsers(path) && !slices.Contains(allowed, path) {
				t.Errorf("%s imports %s, want only packages for users and plain libraries: "+
					"offer what it needs in sim or platform, or list a library in models_test.go",
					name, path)
			}
		}
	}
}
