package saved

import (
	"cmp"
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/filelock"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/filetype"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// outputLock is the file that is locked while a run writes to an output directory. It contains the
// path of the run directory. It is never removed, because that could take the lock away from a run
// that has just started.
const outputLock = written.Lock

// ErrOutputLocked is wrapped by LockOutput's error if another process holds the lock.
var ErrOutputLocked = errors.New("another run is writing")

// LockOutput creates an output directory and locks out other writers. It refuses a directory in
// which the run's copy of the scenario would replace a user's file.
func LockOutput(dir string) (io.Closer, error) {
	if archive.IsObjectStore(dir) {
		return nil, usage.Errorf("%s is in an object store, and this command writes only to a directory: choose one with --out", archive.Shown(dir))
	}
	if err := cmp.Or(written.CheckChoice(dir), asrun.Check(dir)); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return nil, &record.DirError{Dir: dir, Err: err}
	}
	lock := filelock.New(filepath.Join(dir, outputLock))
	switch mine, err := lock.TryLock(); {
	case err != nil:
		return nil, &record.DirError{Dir: dir, Err: err}
	case !mine:
		return nil, usage.Errorf("%w to %s: %w", ErrOutputLocked, dir, diagnosis.OtherOut())
	}
	return lock, nil
}

// HasResults reports whether a run has finished in an output directory.
func HasResults(dir string) bool { return isFile(filepath.Join(dir, summary.File)) }

// IsResult reports whether a file name has an extension that results can have.
func IsResult(name string) bool { return filetype.Result.Has(name) }

// OutputOwner returns the run directory whose output is in dir, or "" if there is none.
func OutputOwner(dir string) string {
	d := findWriter(dir, ownerOf(dir))
	if d == nil {
		return ""
	}
	if !HasResults(dir) || (!d.Finished() && written.Work(dir) != dir) {
		return d.Path
	}
	if s, err := d.Summary(); err != nil || !d.HasOutput(s) {
		return "" // the results are those of another run
	}
	return d.Path
}

// OutputInUse reports whether a run is writing to an output directory.
func OutputInUse(dir string) bool {
	lock := filelock.Existing(filepath.Join(dir, outputLock))
	defer lock.Close()
	free, err := lock.TryRLock()
	return err == nil && !free
}
