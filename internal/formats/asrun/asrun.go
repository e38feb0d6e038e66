// Package asrun handles the two files by which an output directory holds its scenario. Package
// scenario makes and reads their content.
//
// Both files carry a mark of their origin, so that a user's file of the same name, or one that a
// user has edited, is never replaced or removed.
package asrun

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/formats/secret"
	"github.com/simnode/simnode/usage"
)

const (
	// Scenario is the scenario with its overrides applied.
	Scenario = "as-run.yaml"
	// Inputs holds the tables and files that it names. A scenario that names none has no Inputs.
	Inputs = "as-run.inputs.zip"
	// InputsComment is the comment of that zip file.
	InputsComment = "The input files of " + Scenario + ", written by simnode."

	checksumKey = "  checksum: sha256-"
	// maxScenario bounds how much of a file is read to verify its checksum.
	maxScenario = 16 << 20
)

// Is reports whether name is one of the two files.
func Is(name string) bool { return name == Scenario || name == Inputs }

// ModeOfFetched returns the mode, before the umask, for a file of results that comes from a node or a
// store. A copy of the user's input is private, since the mode of its source is not known there.
func ModeOfFetched(name string) fs.FileMode {
	if Is(name) || name == Journal || name == otherJournal {
		return secret.Private
	}
	return 0o666
}

// Names lists those of the two files that dir has.
func Names(dir string) (names []string) {
	for _, name := range []string{Inputs, Scenario} {
		if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
			names = append(names, name)
		}
	}
	return names
}

// Seal appends to the text of Scenario a last line with its checksum.
func Seal(text []byte) []byte {
	return fmt.Appendf(text[:len(text):len(text)], "%s%.16s\n", checksumKey, stored.Hash(text))
}

// IsSealed reports whether the file at path is a Scenario that has not been edited.
func IsSealed(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxScenario))
	i := bytes.LastIndex(data, []byte(checksumKey))
	return err == nil && i >= 0 && bytes.Equal(Seal(data[:i]), data)
}

// IsInputs reports whether the file at path has the mark of an Inputs.
func IsInputs(path string) bool {
	z, err := zip.OpenReader(path)
	if err != nil {
		return false
	}
	defer z.Close()
	return z.Comment == InputsComment
}

// Check returns an error if dir has a user's file in the place of one of the two.
func Check(dir string) error {
	for _, name := range []string{Scenario, Inputs} {
		path := filepath.Join(dir, name)
		info, err := os.Lstat(path)
		if oserror.IsAbsent(err) {
			continue
		}
		if err != nil {
			return usage.Errorf("%w: %w", err, diagnosis.OtherOut())
		}
		if info.Mode().IsRegular() && (IsSealed(path) || IsInputs(path)) {
			continue
		}
		return usage.Errorf("%s was edited or is not from a run, and would be replaced: "+
			"rename it, or %w", path, diagnosis.OtherOut())
	}
	return nil
}

// Remove removes both files from dir.
func Remove(dir string) error {
	if err := Check(dir); err != nil {
		return err
	}
	for _, name := range Names(dir) {
		if err := os.Remove(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}

// Modes holds the modes of the two files, before the umask.
type Modes struct{ Scenario, Inputs fs.FileMode }

// Write replaces the files in dir. scenario is sealed, and inputs, which may be nil, writes the
// content of Inputs.
func Write(dir string, scenario []byte, inputs func(io.Writer) error, modes Modes) error {
	err := Check(dir)
	if err != nil {
		return err
	}
	path := filepath.Join(dir, Inputs)
	if inputs != nil {
		err = replace(path, modes.Inputs, inputs)
	} else if err = os.Remove(path); errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	if err != nil {
		return err
	}
	return replace(filepath.Join(dir, Scenario), modes.Scenario, func(w io.Writer) error {
		_, err := w.Write(scenario)
		return err
	})
}

// replace syncs the file before it renames it: one torn by a crash would be taken for a user's.
// The temporary directory of a call from Python is never used again, and is spared that wait.
func replace(path string, mode fs.FileMode, write func(io.Writer) error) error {
	o := atomicfile.Options{Suffix: ".partial", Mode: mode, Sync: (*os.File).Sync}
	if strings.HasPrefix(path, filepath.Join(os.TempDir(), "simnode-")) {
		o.Sync = nil
	}
	if err := atomicfile.Write(path, o, func(f *os.File) error { return write(f) }); err != nil {
		return fmt.Errorf("writing %s: %w", path, err)
	}
	return nil
}
