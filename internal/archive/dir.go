package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/simnode/simnode/internal/base/filelock"
	"github.com/simnode/simnode/internal/base/stored"
)

const (
	// The modes of directories, before the umask.
	privateMode = 0o700
	resultsMode = 0o777
	// lockFile is the file that writers to a directory lock if they cannot use hard links. It is
	// not an object, and stays, since another writer may be about to lock it.
	lockFile = ".simnode-lock"
)

var errNotExclusive = errors.New("cannot create a hard link or a lock")

// dirBucket is a bucket in a directory, with one file per object.
type dirBucket struct {
	// dir is an absolute path.
	dir string
	// mode is the mode of new directories and, without the right to execute, of new files.
	mode fs.FileMode
	// link is os.Link, except in tests.
	link   func(from, to string) error
	closed atomic.Bool
}

// file returns the path of an object. It refuses a key that would lead out of the directory.
func (b *dirBucket) file(key string) (string, error) {
	if b.closed.Load() {
		return "", fs.ErrClosed
	}
	name, err := filepath.Localize(key)
	if err != nil || name == "." {
		return "", fmt.Errorf("%q is not a valid object name", key)
	}
	return filepath.Join(b.dir, name), nil
}

func (b *dirBucket) exists(_ context.Context, key string) (bool, error) {
	name, err := b.file(key)
	if err != nil {
		return false, err
	}
	info, err := os.Stat(name)
	return err == nil && !info.IsDir(), ignoreGone(err)
}

// put syncs the object and its name before it returns.
func (b *dirBucket) put(ctx context.Context, key string, _ int64, replace bool, f func(io.Writer) error) (exists bool, err error) {
	name, err := b.file(key)
	if err != nil {
		return false, err
	}
	if err := os.MkdirAll(filepath.Dir(name), b.mode); err != nil {
		return false, err
	}
	// Each writer has its own temporary file, named so that finishedKey recognizes it.
	tempName := fmt.Sprintf("%s.%d.tmp", name, rand.Uint64())
	temp, err := os.OpenFile(tempName, os.O_CREATE|os.O_EXCL|os.O_WRONLY, b.mode&0o666)
	if err != nil {
		return false, err
	}
	defer os.Remove(temp.Name())
	if err = f(temp); err == nil {
		err = temp.Sync()
	}
	if err := cmp.Or(err, temp.Close(), ctx.Err()); err != nil {
		return false, err
	}
	if replace {
		err = os.Rename(temp.Name(), name)
	} else {
		exists, err = b.moveIfAbsent(ctx, temp.Name(), name)
	}
	if err != nil {
		return false, err
	}
	return exists, b.syncNames(key)
}

// moveIfAbsent moves a file unless its destination exists. Only one of several concurrent writers
// succeeds: by a hard link or, on a file system without them, under a lock, which a killed writer
// does not leave behind.
func (b *dirBucket) moveIfAbsent(ctx context.Context, from, to string) (exists bool, err error) {
	switch err := b.link(from, to); {
	case err == nil:
		return false, ignoreGone(os.Remove(from))
	case errors.Is(err, fs.ErrExist):
		return true, nil
	}
	lock := filelock.New(filepath.Join(filepath.Dir(to), lockFile))
	defer lock.Close()
	err = lock.Await(ctx)
	if lock.IsLocal() {
		err = errors.New("the file system has no locks")
	}
	if err != nil {
		return false, cmp.Or(ctx.Err(), fmt.Errorf("%w, so two runs could overwrite each other's checkpoints: "+
			"use another file system, or an object store by its URL: %w", errNotExclusive, err))
	}
	if _, err := os.Lstat(to); !errors.Is(err, fs.ErrNotExist) {
		return err == nil, err
	}
	return false, os.Rename(from, to)
}

// syncNames syncs each directory on the path to an object, where the system supports it.
func (b *dirBucket) syncNames(key string) error {
	for at := path.Dir(key); ; at = path.Dir(at) {
		if err := stored.SyncDir(filepath.Join(b.dir, filepath.FromSlash(at))); err != nil || at == "." {
			return err
		}
	}
}

func (b *dirBucket) open(ctx context.Context, key string) (io.ReadCloser, int64, error) {
	if there, err := b.exists(ctx, key); !there {
		return nil, 0, cmp.Or(err, errMissing)
	}
	f, err := os.Open(filepath.Join(b.dir, filepath.FromSlash(key)))
	if err != nil {
		return nil, 0, cmp.Or(ignoreGone(err), errMissing)
	}
	info, err := f.Stat()
	if err != nil {
		return nil, 0, errors.Join(err, f.Close())
	}
	return f, info.Size(), nil
}

func (b *dirBucket) remove(_ context.Context, key string) error {
	name, err := b.file(key)
	if err != nil {
		return err
	}
	return ignoreGone(os.Remove(name))
}

// removeEmptyDirs ignores errors: os.Remove is meant to fail for a directory that has files.
func (b *dirBucket) removeEmptyDirs(_ context.Context, prefix string, subdirs []string) {
	top := filepath.Join(b.dir, filepath.FromSlash(prefix))
	all := []string{top}
	for _, dir := range subdirs {
		_ = filepath.WalkDir(filepath.Join(top, dir), func(name string, e fs.DirEntry, err error) error {
			if err == nil && e.IsDir() {
				all = append(all, name)
			}
			return nil
		})
	}
	for _, dir := range slices.Backward(all) {
		if info, err := os.Lstat(dir); err == nil && info.IsDir() {
			_ = os.Remove(dir)
		}
	}
}

// list includes temporary files.
func (b *dirBucket) list(_ context.Context, prefix string) (all []object, err error) {
	err = filepath.WalkDir(filepath.Join(b.dir, filepath.FromSlash(prefix)), func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || e.Name() == lockFile {
			return ignoreGone(err)
		}
		info, err := e.Info()
		if err != nil {
			return ignoreGone(err)
		}
		key, err := filepath.Rel(b.dir, name)
		if err == nil {
			all = append(all, object{filepath.ToSlash(key), info.Size()})
		}
		return err
	})
	return all, err
}

func (b *dirBucket) subdirs(_ context.Context, prefix string) (names []string, err error) {
	entries, err := os.ReadDir(filepath.Join(b.dir, filepath.FromSlash(prefix)))
	for _, e := range entries {
		if e.IsDir() {
			names = append(names, e.Name())
		}
	}
	return names, err
}

// check has nothing to do, since Open creates the directory.
func (b *dirBucket) check(context.Context, string) error { return nil }

func (b *dirBucket) close() error {
	if b.closed.Swap(true) {
		return fs.ErrClosed
	}
	return nil
}

// ignoreGone returns err, or nil if err says that a file is missing: another process may have
// removed or renamed the file, or its directory may not exist yet.
func ignoreGone(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
