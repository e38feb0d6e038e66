package server

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/stored"
)

// A job may end more than once, and an attempt may write results with which it never ends. A node
// therefore keeps its copy of another node's results in a directory of their own,
// DIR/jobs/JOB/copy-ID, which is laid out like that of the job. No copy can thus replace another,
// or the files that the node has recorded itself.

// copyPrefix precedes the resultID in the name of such a directory.
const copyPrefix = "copy-"

// resultID tells the results of a job's attempts apart.
type resultID string

// resultIDLength is the number of hexadecimal digits in a resultID.
const resultIDLength = 16

func (id resultID) check() error {
	if len(id) != resultIDLength || strings.Trim(string(id), "0123456789abcdef") != "" {
		return fmt.Errorf("%.80q is not the ID of a result", id)
	}
	return nil
}

// resultRef names the results of one attempt of a job.
type resultRef struct {
	Job    string
	Result resultID
}

func (r *result) id() resultID {
	hash := stored.Hash(fmt.Appendf(nil, "%s %d", r.Recorder, int64(r.Wall)))
	return resultID(hash[:resultIDLength])
}

// is reports whether r is the result in the Raft log, and not the result of an attempt that was
// never logged.
func (r *result) is(logged *result) bool {
	return r != nil && logged != nil && r.id() == logged.id()
}

// hasFiles reports whether a node has stored the result, which may be nil.
func (r *result) hasFiles() bool { return r != nil && r.Recorder != "" }

// copyOf returns the store that holds this node's copy of a result.
func (s store) copyOf(id resultID) store { return store{dir: s.dir, copyID: id} }

// find returns a result and the store that has all its files: s, or that of a copy. The result is
// nil if this node does not have it whole.
func (s store) find(ref resultRef) (store, *result, error) {
	var first error
	for _, holder := range []store{s, s.copyOf(ref.Result)} {
		r, err := holder.load(ref.Job)
		if r != nil && r.id() == ref.Result && holder.hasFilesOf(ref.Job, r) {
			return holder, r, nil
		}
		first = cmp.Or(first, err)
	}
	return s, nil, first
}

// has reports whether this node can be relied on for a result.
func (s store) has(ref resultRef) bool {
	_, r, _ := s.find(ref) // a result that cannot be read is as good as none
	return r != nil
}

// hasFilesOf reports whether the files of a job's result are there, with their sizes.
func (s store) hasFilesOf(job string, r *result) bool {
	dir, _ := s.job(job) // the caller has loaded r from there
	for _, f := range r.Files {
		info, err := os.Stat(filepath.Join(filesOf(dir), f.Name))
		if err != nil || info.Size() != f.Size {
			return false
		}
	}
	return true
}

// copies lists the results of a job of which this node has a copy, complete or not.
func (s store) copies(job string) (ids []resultID, _ error) {
	dir, err := s.job(job)
	if err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if id, ok := strings.CutPrefix(e.Name(), copyPrefix); ok && resultID(id).check() == nil {
			ids = append(ids, resultID(id))
		}
	}
	return ids, err
}

// newest returns the result of a job that this node has stored last, or nil, and its store.
func (s store) newest(job string) (store, *result, error) {
	ids, err := s.copies(job)
	if err != nil {
		return s, nil, err
	}
	holders := []store{s}
	for _, id := range ids {
		holders = append(holders, s.copyOf(id))
	}
	newest := s
	var written time.Time
	for _, holder := range holders {
		dir, _ := holder.job(job) // copies has checked both IDs
		info, err := os.Stat(filepath.Join(dir, resultFile))
		switch {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return s, nil, err
		case info.ModTime().After(written):
			newest = holder
			written = info.ModTime()
		}
	}
	r, err := newest.load(job)
	return newest, r, err
}

// removeOwn removes what this node has written for a job itself, and leaves the copies.
func (s store) removeOwn(job string) error {
	dir, err := s.job(job)
	if err != nil {
		return err
	}
	return errors.Join(os.RemoveAll(filepath.Join(dir, resultFile)), os.RemoveAll(filesOf(dir)))
}
