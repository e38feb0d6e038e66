package saved

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/simnode/simnode/internal/record"
)

// partialSuffix is appended to the name of a recorded file until the file is complete.
const partialSuffix = ".partial"

// openRecorded opens a recorded file by its partial name or, if it has been completed, its final
// name.
func openRecorded(dir, name string) (*os.File, error) {
	f, err := os.Open(filepath.Join(dir, name))
	if errors.Is(err, fs.ErrNotExist) {
		if done, e := os.Open(filepath.Join(dir, strings.TrimSuffix(name, partialSuffix))); e == nil {
			return done, nil
		}
	}
	return f, err
}

// readRecorded copies the first was.Length bytes of a recorded file to w. It returns a
// *record.DamageError if they are missing or have changed.
func readRecorded(dir string, was record.FileState, w io.Writer) error {
	f, err := openRecorded(dir, was.Name)
	if err != nil {
		return &record.DamageError{File: was.Name, Err: err}
	}
	defer f.Close()
	hash := xxhash.New()
	n, err := io.Copy(io.MultiWriter(w, hash), io.LimitReader(f, was.Length))
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", filepath.Join(dir, was.Name), err)
	case n < was.Length:
		return &record.DamageError{File: was.Name, Err: fmt.Errorf("it has %d bytes in %s, but %d were saved", n, dir, was.Length)}
	case hash.Sum64() != was.Sum:
		return &record.DamageError{File: was.Name, Err: fmt.Errorf("its first %d bytes in %s have changed", was.Length, dir)}
	}
	return nil
}

// In reports whether dir has each of r.Files with at least its saved length, also under the name
// that a finished or failed run gives it. It does not read the files.
func (r Recording) In(dir string) bool {
	return !slices.ContainsFunc(r.Files, func(f record.FileState) bool {
		info, err := os.Stat(filepath.Join(dir, f.Name))
		if err != nil {
			info, err = os.Stat(filepath.Join(dir, strings.TrimSuffix(f.Name, partialSuffix)))
		}
		return err != nil || info.Size() < f.Length
	})
}

// verifyIn checks the content of the recorded files, with out as the output directory.
func (d *Dir) verifyIn(out string, r Recording) error {
	for _, f := range r.Files {
		if err := readRecorded(d.dirOf(f, out), f, io.Discard); err != nil {
			return err
		}
	}
	return nil
}

// create writes the files to dir, each with the content that fill gives it.
func (r Recording) create(dir string, fill func(record.FileState, io.Writer) error) error {
	for _, was := range r.Files {
		f, err := os.Create(filepath.Join(dir, was.Name))
		if err != nil {
			return &record.DirError{Dir: dir, Err: err}
		}
		if err := errors.Join(fill(was, f), f.Sync(), f.Close()); err != nil {
			return err
		}
	}
	return nil
}

// lengths returns the saved length of each file.
func (r Recording) lengths() map[string]int64 {
	all := map[string]int64{}
	for _, f := range r.Files {
		all[f.Name] = f.Length
	}
	return all
}

// verifyRecording checks the files that a checkpoint needs in the output directory.
func (d *Dir) verifyRecording(r Recording) error {
	err := d.verifyIn(d.Out(), r)
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%w; looked in %s: if the output directory has moved, pass it to resume with --out", err, d.Out())
	}
	return err
}

// relocate makes out the output directory if the recorded files are already there and intact, as
// after a user has copied both the run and the output directory. If a file in out is damaged, it
// does so only if a file is missing from the old output directory.
func (d *Dir) relocate(out string, r Recording) {
	err := d.verifyIn(out, r)
	if err == nil || (!errors.Is(err, fs.ErrNotExist) && errors.Is(d.verifyIn(d.Out(), r), fs.ErrNotExist)) {
		d.Settings.Out = out
	}
}

// ReplaceDir renames the directory by to dir, removing any existing dir first.
func ReplaceDir(dir, by string) error {
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(filepath.Dir(dir), 0o700)); err != nil {
		return err
	}
	return os.Rename(by, dir)
}
