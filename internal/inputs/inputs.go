// Package inputs keeps a run or sweep from replacing or removing the files that it was loaded from.
package inputs

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/internal/asrun"
	"github.com/simnode/simnode/usage"
)

// Set is a scenario and its input files.
type Set struct {
	// Paths may name files that do not exist.
	Paths []string
	// Contents identifies the files of a stored scenario, whose paths may be relative to another
	// working directory.
	Contents [][]byte
}

// Check returns a usage error if one of the named files in the output directory dir is in the set.
// It also checks their temporary names, and as-run.inputs.zip unless the as-run.yaml that it
// belongs to is being run, in which case the two are replaced together.
func (s Set) Check(dir string, names []string) error {
	if !s.hasPath(filepath.Join(dir, asrun.Scenario)) {
		names = append(slices.Clone(names), asrun.Inputs)
	}
	for _, name := range names {
		for _, suffix := range []string{"", ".partial"} {
			if path := filepath.Join(dir, name+suffix); s.hasPath(path) || s.hasContent(path) {
				return usage.Errorf("%s is the scenario or one of its input files, and the output "+
					"would replace or remove it: choose another directory with --out", path)
			}
		}
	}
	return nil
}

func (s Set) hasPath(path string) bool {
	file, err := os.Stat(path)
	return err == nil && slices.ContainsFunc(s.Paths, func(input string) bool {
		if zip := filepath.Dir(input); filepath.Base(zip) == asrun.Inputs {
			input = zip // the path is that of an entry
		}
		info, err := os.Stat(input)
		return err == nil && os.SameFile(file, info)
	})
}

func (s Set) hasContent(path string) bool {
	file, err := os.Stat(path)
	return err == nil && slices.ContainsFunc(s.Contents, func(input []byte) bool {
		if len(input) == 0 || int64(len(input)) != file.Size() {
			return false
		}
		data, err := os.ReadFile(path)
		return err == nil && bytes.Equal(data, input)
	})
}
