package dataset

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
)

const (
	// Suffix ends the names of the files in a Store. It is not .parquet, so that a search for
	// Parquet files finds no run twice.
	Suffix = ".table"

	scratchPrefix = "writing-"
)

// ErrDamaged reports that a file does not have the hash that names it.
var ErrDamaged = errors.New("the file is damaged")

// File identifies the Parquet file of one table in one run.
type File struct {
	Table string `json:"table"`
	// Hash is the first half of the SHA-256 of the content.
	Hash string `json:"hash"`
	Size int64  `json:"size"`
}

// Name returns the name of the file in a Store.
func (f File) Name() string { return filepath.Base(f.Hash + Suffix) }

// Store is a directory of complete files, which are named by their content. So a run that is done
// twice is stored once, and processes can share a store without locks.
type Store string

// Path returns where the store has a file, if it does.
func (s Store) Path(f File) string { return filepath.Join(string(s), f.Name()) }

// Has reports whether the store has a file, without reading it.
func (s Store) Has(f File) bool {
	info, err := os.Stat(s.Path(f))
	return err == nil && info.Size() == f.Size
}

// NewScratch creates a directory for unfinished files, which the caller must remove.
func (s Store) NewScratch() (string, error) {
	if err := os.MkdirAll(string(s), 0o777); err != nil {
		return "", err
	}
	return os.MkdirTemp(string(s), scratchPrefix)
}

// RemoveScratch removes the unfinished files of killed processes. No process may be using the
// store. Such files are never read, so errors are ignored.
func (s Store) RemoveScratch() {
	entries, _ := os.ReadDir(string(s))
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), scratchPrefix) {
			_ = os.RemoveAll(filepath.Join(string(s), e.Name()))
		}
	}
}

// Add moves a finished file from a scratch directory into the store. After a power failure, the
// file is either complete or missing.
func (s Store) Add(table, path string) (File, error) {
	content, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return File{}, err
	}
	f, err := identify(table, content)
	if err := errors.Join(err, content.Sync(), content.Close()); err != nil {
		return File{}, err
	}
	return f, os.Rename(path, s.Path(f))
}

// Receive adds the file that fill writes, and returns ErrDamaged if that is not f.
func (s Store) Receive(f File, fill func(io.Writer) error) error {
	scratch, err := s.NewScratch()
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	content, err := os.Create(filepath.Join(scratch, "received"))
	if err != nil {
		return err
	}
	if err := errors.Join(fill(content), content.Close()); err != nil {
		return err
	}
	got, err := s.Add(f.Table, content.Name())
	if err == nil && got != f {
		return ErrDamaged
	}
	return err
}

// Copy writes a file to w, and returns ErrDamaged if the file has changed.
func (s Store) Copy(w io.Writer, f File) error {
	content, err := os.Open(s.Path(f))
	if err != nil {
		return err
	}
	defer content.Close()
	got, err := identify(f.Table, io.TeeReader(content, w))
	if err == nil && got != f {
		return ErrDamaged
	}
	return err
}

// Export is like Copy, but creates the file with a key in out. That takes no space if the file
// system has hard links.
func (s Store) Export(f File, out, key string) error {
	path, err := Prepare(out, key)
	if err != nil {
		return err
	}
	if os.Link(s.Path(f), path) == nil {
		return s.Copy(io.Discard, f)
	}
	to, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return err
	}
	return errors.Join(s.Copy(to, f), to.Sync(), to.Close())
}

func identify(table string, content io.Reader) (File, error) {
	sum := sha256.New()
	size, err := io.Copy(sum, content)
	return File{table, hex.EncodeToString(sum.Sum(nil)[:sha256.Size/2]), size}, err
}
