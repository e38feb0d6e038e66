package logstore

import (
	"io"
	"os"

	"github.com/simnode/simnode/internal/base/stored"
)

// Disk is a directory. Tests implement it to make writes fail, hang, tear or get lost. File names
// contain no path separators.
type Disk interface {
	// Open opens a file for reading and writing, creating it if necessary.
	Open(name string) (File, error)
	Remove(name string) error
	// List returns the names of the regular files.
	List() ([]string, error)
	// Sync makes creations and removals durable.
	Sync() error
	// Path returns the path of a file, for messages.
	Path(name string) string
}

// File is a file of a Disk.
type File interface {
	io.ReaderAt
	io.WriterAt
	io.Closer
	Truncate(size int64) error
	Sync() error
	Size() (int64, error)
}

// Folder returns the directory at path as a Disk. If necessary it creates the directory, accessible
// only to its owner.
func Folder(path string) (Disk, error) {
	if err := os.MkdirAll(path, 0o700); err != nil {
		return nil, err
	}
	return osDir(path), nil
}

type osDir string

func (d osDir) Path(name string) string { return string(d) + string(os.PathSeparator) + name }

func (d osDir) Open(name string) (File, error) {
	f, err := os.OpenFile(d.Path(name), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	return osFile{f}, nil
}

func (d osDir) Remove(name string) error { return os.Remove(d.Path(name)) }

func (d osDir) List() ([]string, error) {
	entries, err := os.ReadDir(string(d))
	if err != nil {
		return nil, err
	}
	names := make([]string, 0, len(entries))
	for _, e := range entries {
		if e.Type().IsRegular() {
			names = append(names, e.Name())
		}
	}
	return names, nil
}

func (d osDir) Sync() error { return stored.SyncDir(string(d)) }

type osFile struct{ *os.File }

func (f osFile) Size() (int64, error) {
	info, err := f.Stat()
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}
