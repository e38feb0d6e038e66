package sim

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/formats/filetype"
)

// File adds a file, such as "links.geojson", to the output directory. write is called at the end of
// a run whose recording level writes tables, with a buffered writer. If write fails, the run fails
// and leaves no such file. A name consists of a-z, 0-9, dashes and underscores, and ends in .csv,
// .json, .geojson, .kml, .czml or .parquet.
func (b *Builder) File(name string, write func(f *Final, w io.Writer) error) {
	const (
		letters  = "abcdefghijklmnopqrstuvwxyz0123456789-_"
		longest  = 100
		reserved = "summary inputs series timeline events tracks"
	)
	b.mustBeInSetup("File")
	extensions := filetype.ModelResult.Extensions()
	stem, extension, _ := strings.Cut(name, ".")
	validStem := stem != "" && len(stem) <= longest && strings.Trim(stem, letters) == ""
	switch {
	case write == nil:
		b.faultf("file %q has no function to write it", name)
	case !validStem || !slices.Contains(extensions, "."+extension):
		b.faultf("file %q: use up to %d of a-z, 0-9, dashes and underscores, and then one of: %s",
			name, longest, strings.Join(extensions, " "))
	case slices.Contains(strings.Fields(reserved), stem):
		b.faultf("file %q: the name %s is reserved for the run's own files: choose another name", name, stem)
	case slices.ContainsFunc(b.prog.outputFiles, func(f OutputFile) bool { return f.Name == name }):
		b.faultf("file %q is declared twice", name)
	default:
		checked := func(f *Final, w io.Writer) error { return cmp.Or(write(f, w), f.Program.refusal(f)) }
		b.prog.outputFiles = append(b.prog.outputFiles, OutputFile{Name: name, Write: checked})
	}
}

// OutputFile is a file that Builder.File has declared. It is for engines.
type OutputFile struct {
	Name  string
	Write func(*Final, io.Writer) error
}

// OutputFiles returns the model's own files, in the order in which they were declared.
func (p *Program) OutputFiles() []OutputFile { return p.outputFiles }
