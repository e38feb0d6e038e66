package agentfiles

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/formats/dataset"
)

// A file has a name that begins with a dot until it is complete, so readers of Parquet ignore it.
const draftPrefix, draftSuffix = ".step-", ".partial"

// Draft is a file that is being written.
type Draft struct {
	file *os.File
	hash *xxhash.Digest
	size int64
}

// NewDraft creates a file in dir, and dir if need be. The caller must defer Discard.
func NewDraft(dir string) (*Draft, error) {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return nil, err
	}
	name := fmt.Sprintf("%s%016x%s", draftPrefix, rand.Uint64(), draftSuffix)
	file, err := os.OpenFile(filepath.Join(dir, name), os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return nil, err
	}
	return &Draft{file: file, hash: xxhash.New()}, nil
}

// Write implements io.Writer.
func (d *Draft) Write(p []byte) (int, error) {
	n, err := d.file.Write(p)
	_, _ = d.hash.Write(p[:n]) // never fails
	d.size += int64(n)
	return n, err
}

// ReadAt implements io.ReaderAt.
func (d *Draft) ReadAt(p []byte, at int64) (int, error) { return d.file.ReadAt(p, at) }

// Hash returns the hash of what has been written, for Key.
func (d *Draft) Hash() uint64 { return d.hash.Sum64() }

// Size returns the bytes that have been written.
func (d *Draft) Size() int64 { return d.size }

// Commit gives the file its key in the output directory out. If durable is set, the file then
// survives a power failure.
func (d *Draft) Commit(out, key string, durable bool) (err error) {
	if durable {
		err = d.file.Sync()
	}
	to := filepath.Join(out, key)
	if err = errors.Join(err, d.file.Close()); err == nil {
		err = os.Rename(d.file.Name(), to)
	}
	if err != nil || !durable {
		return err
	}
	return errors.Join(stored.SyncDir(filepath.Dir(to)), stored.SyncDir(filepath.Join(out, Root)),
		stored.SyncDir(out))
}

// Discard removes the file, unless Commit has succeeded.
func (d *Draft) Discard() {
	_ = d.file.Close()           // Commit may have closed it
	_ = os.Remove(d.file.Name()) // Prune removes what is left
}

// Verified passes what fill writes on to w, and fails unless that is the content of a key.
func Verified(key string, w io.Writer, fill func(io.Writer) error) error {
	hash := xxhash.New()
	if err := fill(io.MultiWriter(w, hash)); err != nil {
		return err
	}
	if !strings.HasSuffix(key, suffixOf(hash.Sum64())) {
		return fmt.Errorf("%s has changed since the run wrote it: restore it from a backup, or remove it", key)
	}
	return nil
}

// In returns the files that an output directory has.
func In(out string) Sizes {
	sizes := Sizes{}
	for _, name := range namesIn(out) {
		if info, err := os.Stat(filepath.Join(out, name)); err == nil && IsKey(name) {
			sizes[name] = info.Size()
		}
	}
	return sizes
}

func namesIn(out string) []string {
	names, _ := fs.Glob(os.DirFS(out), Root+"/*/*") // a valid pattern
	return names
}

// Prune removes the files that are not among keep from an output directory, and unfinished ones.
func Prune(out string, keep []File) error {
	stale := In(out).unlisted(keep)
	for _, name := range namesIn(out) {
		base := filepath.Base(name)
		if strings.HasPrefix(base, draftPrefix) && strings.HasSuffix(base, draftSuffix) {
			stale = append(stale, name)
		}
	}
	for _, name := range stale {
		if err := dataset.Remove(out, name); err != nil {
			return err
		}
	}
	return nil
}

// Move moves all files of agents to another output directory on the same disk.
func Move(from, out string) error {
	for key := range In(from) {
		to, err := dataset.Prepare(out, key)
		if err != nil {
			return err
		}
		if err := os.Rename(filepath.Join(from, key), to); err != nil {
			return err
		}
	}
	return nil
}

// Share gives out those of the files that the output directory from has, as links if it can.
func Share(from, out string, files []File) error {
	there, here := In(from), In(out)
	for _, f := range files {
		if here.Has(f) || !there.Has(f) {
			continue
		}
		to, err := dataset.Prepare(out, f.Key)
		if err == nil && os.Link(filepath.Join(from, f.Key), to) != nil {
			err = Save(out, f, func(w io.Writer) error { return CopyTo(w, from, f.Key) })
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// CopyTo copies a file of an output directory to w.
func CopyTo(w io.Writer, out, key string) error {
	file, err := os.Open(filepath.Join(out, key))
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = io.Copy(w, file)
	return err
}

// Save creates a file in an output directory with what fill writes.
func Save(out string, f File, fill func(io.Writer) error) error {
	d, err := NewDraft(filepath.Join(out, f.Dir()))
	if err != nil {
		return err
	}
	defer d.Discard()
	if err := Verified(f.Key, d, fill); err != nil {
		return err
	}
	return d.Commit(out, f.Key, true)
}
