package checkpoint

import (
	"errors"
	"io/fs"
	"math"
	"os"
	"path/filepath"
)

// Disk lets tests replace the store's calls for free space and durability. A nil function means the
// operating system's.
type Disk struct {
	// Free returns the bytes and inodes available to an unprivileged user on dir's file system.
	Free func(dir string) (bytes, inodes uint64, err error)
	// Sync makes what was written to a file durable.
	Sync func(f *os.File) error
}

const (
	// spareInodes is the number of inodes kept free for the database, which does not survive a
	// failure to create a file.
	spareInodes = 64
	ballastName = "ballast"
)

func (d *Disk) free(dir string) (bytes, inodes uint64, err error) {
	if d.Free != nil {
		return d.Free(dir)
	}
	return freeSpace(dir)
}

func (d *Disk) sync(f *os.File) error {
	if d.Sync != nil {
		return d.Sync(f)
	}
	return f.Sync()
}

// checkWritable returns an *AccessError if the directory or a database file is not writable.
// Without this check, the database would fail later with an error that would be reported as damage.
func (s *Store) checkWritable() error {
	names, err := dbFiles(s.dir)
	if err != nil {
		return &AccessError{s.dir, s.readOnly, err}
	}
	paths := []string{s.dir}
	if len(names) > 0 {
		paths = append(paths, filepath.Join(s.dir, dbName))
	}
	for _, name := range names {
		paths = append(paths, filepath.Join(s.dir, dbName, name))
	}
	for _, path := range paths {
		if err := mayWrite(path); err != nil {
			return &AccessError{s.dir, s.readOnly, err}
		}
	}
	return nil
}

// checkSpace returns a *FullError if the file system reports fewer than need bytes, or too few
// inodes, as free. It is called before the database is given more to write, and blocks while the
// disk hangs.
func (s *Store) checkSpace(need int64) error {
	_ = touch(s.dir) // any error recurs below or in the write that follows
	bytes, inodes, err := s.disk.free(s.dir)
	if err != nil {
		return err
	}
	if bytes < uint64(need) {
		return &FullError{Dir: s.dir, What: "bytes", Need: uint64(need), Free: bytes}
	}
	if inodes < spareInodes {
		return &FullError{Dir: s.dir, What: "inodes", Need: spareInodes, Free: inodes}
	}
	return nil
}

// ballastSize is the size in bytes of the ballast file, which reserves the disk space that the
// database may need to flush its memtables.
func (s *Store) ballastSize() int64 { return 4 * s.memtable }

// dropBallast deletes the ballast file, which frees its space for the database.
func (s *Store) dropBallast() {
	s.ballast.Lock()
	defer s.ballast.Unlock()
	_ = os.Remove(filepath.Join(s.dir, ballastName))
}

// GiveSpace frees the disk space that the store in dir has reserved in its ballast file. The store
// must not be open. It tries to reserve the space again when it is next opened for writing.
func GiveSpace(dir string) error { return os.Remove(filepath.Join(dir, ballastName)) }

// createBallast creates the ballast file, if the disk has enough free space. It ignores errors: the
// store also works without the file. The database must be at rest, as for a trial.
func (s *Store) createBallast() {
	s.ballast.Lock()
	defer s.ballast.Unlock()
	path := filepath.Join(s.dir, ballastName)
	if info, err := os.Stat(path); err == nil && info.Size() == s.ballastSize() {
		return
	} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return
	}
	free, _, err := s.disk.free(s.dir)
	if err != nil || free == math.MaxUint64 || free < uint64(s.reserve+s.ballastSize()) {
		return
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return
	}
	defer f.Close()
	// The ballast must not take most of what a quota has left.
	if allocate(f, 3*s.ballastSize()) != nil || f.Truncate(s.ballastSize()) != nil {
		_ = f.Truncate(0)
		_ = os.Remove(path)
	}
}
