// Package inputs keeps a run or sweep from replacing or removing the files that it was loaded from.
package inputs

import (
	"crypto/sha256"
	"encoding/hex"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/usage"
)

// Set is a scenario and its input files.
type Set struct {
	// Paths may name files that do not exist.
	Paths []string
	// Contents identifies the files of a stored scenario, whose paths may be relative to another
	// working directory.
	Contents []Content
}

// Content identifies what a file holds. The hash is in hexadecimal.
type Content struct {
	Bytes  int64
	SHA256 string
}

// Check returns a usage error if one of the named files in the output directory dir is in the set.
// It also checks their temporary names, and as-run.inputs.zip unless the as-run.yaml that it
// belongs to is being run, in which case the two are replaced together.
func (s Set) Check(dir string, names []string) error {
	if !s.HasPath(filepath.Join(dir, asrun.Scenario)) {
		names = append(slices.Clone(names), asrun.Inputs)
	}
	for _, name := range names {
		for _, suffix := range []string{"", ".partial"} {
			if path := filepath.Join(dir, name+suffix); s.HasPath(path) || s.hasContent(path) {
				return usage.Errorf("%s is the scenario or one of its input files, and the output "+
					"would replace or remove it: %w", path, diagnosis.OtherOut())
			}
		}
	}
	return nil
}

// HasPath reports whether the file at path is one of Paths, under any name.
func (s Set) HasPath(path string) bool {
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
	if err != nil || file.Size() == 0 || !slices.ContainsFunc(s.Contents, func(c Content) bool { return c.Bytes == file.Size() }) {
		return false
	}
	r, err := os.Open(path)
	if err != nil {
		return false
	}
	defer r.Close()
	sum := sha256.New()
	n, err := io.Copy(sum, r)
	return err == nil && slices.Contains(s.Contents, Content{n, hex.EncodeToString(sum.Sum(nil))})
}
