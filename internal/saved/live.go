package saved

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"time"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/base/filelock"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// This file reads a run directory whose run may be going on. The run's store is then left alone:
// its content is read from a copy, and its list from listingFile, which spares copying.

// Read opens a run directory and its checkpoints for reading. If the run is going on, the
// checkpoints stay those of this moment, whatever the run commits or prunes later.
func Read(ctx context.Context, path string, notify func(string)) (*Dir, error) {
	if !isRunning(path) {
		if d, err := Inspect(ctx, path, false, notify); !errors.Is(err, checkpoint.ErrInUse) {
			return d, err
		}
	}
	return readCopy(ctx, path)
}

// readCopy is Read from a copy of the store. It neither locks nor repairs the original.
func readCopy(ctx context.Context, path string) (*Dir, error) {
	d, err := Open(path, false)
	if err != nil {
		return nil, err
	}
	if d.store, err = checkpoint.OpenCopy(ctx, d.storeOptions(true)); err != nil {
		return nil, errors.Join(usage.Wrap(err), d.Close())
	}
	// A resume may have changed the settings before it took the newest checkpoint of the copy.
	if err := d.readSettings(runFormat(), false); err != nil {
		return nil, errors.Join(err, d.Close())
	}
	d.followMove()
	return d, nil
}

// isRunning reports whether a run may hold the directory. A run that resumes has its store open
// only for reading at first, and would fail if another reader kept it from writing.
func isRunning(path string) bool {
	d := Dir{Path: path}
	lock := filelock.Existing(d.file(lockFile))
	defer lock.Close()
	isFree, err := lock.TryRLock()
	// A local lock does not show a run on another machine, and a failed attempt shows nothing.
	if err != nil || lock.IsLocal() {
		return isFile(d.file(listingFile))
	}
	return !isFree
}

// listedEntry is an element of listingFile.
type listedEntry struct {
	Entry
	Exact sim.Time `json:"at"`
	// Earlier releases list neither Entry.End nor Entry.Wall.
	ListedEnd  sim.Time      `json:"end,omitempty"`
	ListedWall time.Duration `json:"wall,omitempty"`
}

// ListRunning describes the checkpoints of a run that is going on, oldest first. It returns false if
// there is no such run, or if the run has published no list.
func ListRunning(path string) (_ []Entry, ok bool) {
	if !isRunning(path) {
		return nil, false
	}
	d, err := Open(path, false)
	if err != nil {
		return nil, false
	}
	defer d.Close()
	var listed []listedEntry
	data, err := os.ReadFile(d.file(listingFile))
	if err != nil || json.Unmarshal(data, &listed) != nil {
		return nil, false
	}
	list := []Entry{}
	for _, e := range listed {
		e.Time = e.Exact
		e.End = e.ListedEnd
		e.Wall = e.ListedWall
		e.GivenUp = d.Settings.isAbandoned(e.Number)
		list = append(list, e.Entry)
	}
	return list, true
}

// publishList brings listingFile up to date with a store that is open for writing. If it cannot, it
// removes the file, and readers copy the store instead.
func (d *Dir) publishList(s *checkpoint.Store) {
	if d.writeListing(s) != nil {
		_ = os.Remove(d.file(listingFile))
	}
}

func (d *Dir) writeListing(s *checkpoint.Store) error {
	listed := map[uint64][]byte{}
	data := []byte("[")
	for i, m := range s.Manifests() {
		encoded := d.listed[m.Number]
		if encoded == nil {
			e, err := entryOf(s, m)
			if err != nil {
				return err
			}
			encoded, _ = json.Marshal(listedEntry{e, e.Time, e.End, e.Wall}) // cannot fail for these types
		}
		listed[m.Number] = encoded
		if i > 0 {
			data = append(data, ",\n"...)
		}
		data = append(data, encoded...)
	}
	d.listed = listed
	// The file needs no sync, since it means nothing once its process has ended.
	o := atomicfile.Options{Suffix: stored.TempSuffix, Mode: 0o600}
	return atomicfile.WriteBytes(d.file(listingFile), o, append(data, "]\n"...))
}

// withdrawList removes listingFile if this Dir has written it.
func (d *Dir) withdrawList() {
	if d.listed != nil {
		d.listed = nil
		_ = os.Remove(d.file(listingFile)) // A file that stays is ignored.
	}
}
