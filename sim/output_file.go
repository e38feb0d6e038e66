package sim

import (
	"io"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/annex"
)

// File adds a file, such as "links.geojson", to the output directory. write is called at the end of
// a run whose recording level writes tables, with a buffered writer. If write fails, the run fails
// and leaves no such file. A name consists of a-z, 0-9, dashes and underscores, and ends in .csv,
// .json, .geojson, .kml, .czml or .parquet.
func (b *Builder) File(name string, write func(f *Final, w io.Writer) error) {
	const (
		letters    = "abcdefghijklmnopqrstuvwxyz0123456789-_"
		longest    = 100
		extensions = "csv json geojson kml czml parquet"
		reserved   = "summary inputs series timeline events tracks"
	)
	b.mustBeInSetup("File")
	a := annex.Of(b.prog)
	switch stem, extension, _ := strings.Cut(name, "."); {
	case write == nil:
		b.faultf("file %q has no function to write it", name)
	case stem == "" || len(stem) > longest || strings.Trim(stem, letters) != "" || !slices.Contains(strings.Fields(extensions), extension):
		b.faultf("file %q: use up to %d of a-z, 0-9, dashes and underscores, a dot, and one of: %s", name, longest, extensions)
	case slices.Contains(strings.Fields(reserved), stem):
		b.faultf("file %q: a run writes files named %s itself: choose another name", name, stem)
	case slices.ContainsFunc(a.Files, func(f annex.File[Final]) bool { return f.Name == name }):
		b.faultf("file %q is declared twice", name)
	default:
		a.Files = append(a.Files, annex.File[Final]{Name: name, Write: write})
	}
}
