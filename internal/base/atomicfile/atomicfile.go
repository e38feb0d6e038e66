// Package atomicfile writes a file or directory under a temporary name and renames it when it is
// complete, so that no reader sees a fragment.
//
// It does not sync the parent directory. A caller that needs the new name to survive a power
// failure calls stored.SyncDir afterwards, or uses stored.WriteFile.
package atomicfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// Options describe the temporary file.
type Options struct {
	// Suffix is appended to the path to name the file, and must not be empty. The name is fixed, so
	// that a write replaces the fragment that a crash left. Writes to one path must not overlap.
	Suffix string
	// Mode is the permission of a new file, before the umask.
	Mode fs.FileMode
	// Sync is called before the rename. If it is nil, a power failure may leave a fragment under
	// the final name.
	Sync func(*os.File) error
}

// File is a file that has its temporary name until Commit.
type File struct {
	*os.File
	path      string
	sync      func(*os.File) error
	committed bool
}

// Create opens an empty temporary file for writing. The caller must defer Discard.
func Create(path string, o Options) (*File, error) {
	f, err := os.OpenFile(path+o.Suffix, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, o.Mode)
	if err != nil {
		return nil, err
	}
	return &File{File: f, path: path, sync: o.Sync}, nil
}

// Commit closes the file and gives it its final name, replacing any file there.
func (f *File) Commit() (err error) {
	if f.sync != nil {
		err = f.sync(f.File)
	}
	if err = errors.Join(err, f.Close()); err == nil {
		err = os.Rename(f.Name(), f.path)
	}
	f.committed = err == nil
	return err
}

// Discard closes and removes the file, unless Commit has succeeded. It ignores errors, since the
// caller has a better one to report and the next write replaces the fragment.
func (f *File) Discard() {
	if !f.committed {
		_ = f.Close()
		_ = os.Remove(f.Name())
	}
}

// Write replaces the file at path with what fill writes. After an error, that file is unchanged.
func Write(path string, o Options, fill func(*os.File) error) error {
	f, err := Create(path, o)
	if err != nil {
		return err
	}
	defer f.Discard()
	if err := fill(f.File); err != nil {
		return err
	}
	return f.Commit()
}

// WriteBytes is like Write, for content that is in memory.
func WriteBytes(path string, o Options, data []byte) error {
	return Write(path, o, func(f *os.File) error {
		_, err := f.Write(data)
		return err
	})
}

// CreateDir makes dir, which must be empty or not exist, with the files that fill puts into temp.
// The name of temp is that of dir, then suffix and a random number. Only the owner can read dir and
// any parents that it lacked.
func CreateDir(dir, suffix string, fill func(temp string) error) error {
	if dir == "" {
		return errors.New("no directory was specified")
	}
	switch entries, err := os.ReadDir(dir); {
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return err
	case len(entries) > 0:
		return fmt.Errorf("directory %s is not empty: choose a new directory", dir)
	}
	dir = filepath.Clean(dir)
	if err := os.MkdirAll(filepath.Dir(dir), 0o700); err != nil {
		return err
	}
	temp, err := os.MkdirTemp(filepath.Dir(dir), filepath.Base(dir)+suffix)
	if err != nil {
		return err
	}
	defer os.RemoveAll(temp)
	if err := fill(temp); err != nil {
		return err
	}
	if err := os.Remove(dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return os.Rename(temp, dir)
}
