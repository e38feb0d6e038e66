package saved

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/filelock"
	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/stray"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/usage"
)

// The entries of a run directory. The settings file is written last and removed first, because its
// presence is what marks a run.
const (
	settingsFile    = "settings"
	scenarioFile    = "scenario"
	endFile         = "end"
	journalFile     = "journal"
	segmentsName    = "segments"
	fetchedName     = "fetched"
	checkpointsName = "checkpoints"
	feedsName       = "feeds"
	tablesName      = "tables"
	resultsName     = "results"
	listingFile     = "listing"
	lockFile        = "lock"
)

func runEntries() []string {
	return []string{settingsFile, endFile, journalFile, segmentsName, fetchedName, scenarioFile, checkpointsName, feedsName, tablesName,
		spoolFile, listingFile}
}

// FeedFile returns the file in a run directory in which a feed notes how far it has come.
func FeedFile(dir, participant string) string { return filepath.Join(dir, feedsName, participant) }

// Dir is a run directory.
type Dir struct {
	// Path is the directory as the user gave it.
	Path     string
	Settings Settings
	// Disk replaces the machine's disk in tests.
	Disk checkpoint.Disk

	lock *filelock.Lock
	// store is the checkpoint store while it is open, and otherwise nil.
	store *checkpoint.Store
	// listed has the encoded elements of listingFile by their numbers, so that a commit describes
	// only its own checkpoint. It is nil unless the store is open for writing.
	listed map[uint64][]byte
	// sample is the program's spot-check sample. NewWriter sets it, and Finish writes it to
	// endFile.
	sample *spotcheck.Sample
	// closing is Run.Closing, and takes the same way.
	closing bool
	// arriving is the sample of the checkpoint that Restore is about to fetch, or nil.
	arriving *spotcheck.Sample
	// copyOf is the archive for which this directory stands in messages, or empty.
	copyOf string
}

// HoldsRun reports whether a directory is a run directory.
func HoldsRun(path string) bool { return isFile(filepath.Join(path, settingsFile)) }

// Create creates and locks a directory for a new run. An existing run is an error unless fresh is
// set, in which case it is removed. ready is called before anything is removed, and an error from
// it aborts the call.
func Create(path string, fresh bool, ready func() error) (*Dir, error) {
	if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) { // A refusal must not leave it behind.
		if err := ready(); err != nil {
			return nil, err
		}
		ready = func() error { return nil }
	}
	if err := os.MkdirAll(path, 0o777); err != nil {
		return nil, usage.Errorf("%w: %w: choose a writable directory", diagnosis.Flag("--data"), err)
	}
	d := &Dir{Path: path}
	// Check before locking, which would leave a lock file in an unrelated directory.
	if _, err := d.leftovers(); err != nil {
		return nil, err
	}
	if err := d.acquire(); err != nil {
		return nil, err
	}
	if err := d.clear(fresh, ready); err != nil {
		return nil, errors.Join(err, d.Close())
	}
	return d, nil
}

// hasOwnSettings reports whether the file with the name of the settings begins as they do.
func (d *Dir) hasOwnSettings() bool {
	if !HoldsRun(d.Path) {
		return false
	}
	data, _ := os.ReadFile(d.file(settingsFile))
	return bytes.HasPrefix(data, []byte(header(settingsFile)))
}

// Open opens the directory of an existing run. If lock is set, it locks out other runs.
func Open(path string, lock bool) (*Dir, error) { return openAs(runFormat(), path, lock) }

func openAs(f format, path string, lock bool) (*Dir, error) {
	d := &Dir{Path: path}
	if _, err := os.Stat(d.file(settingsFile)); errors.Is(err, fs.ErrNotExist) {
		if IsArchive(path) {
			return nil, usage.Errorf("%s is an archive: create a run directory from it with checkpoint import", path)
		}
		return nil, d.Errorf("it contains no run: specify the directory passed to %w, which has the file %s",
			diagnosis.UseFlag.As("run --data").With("--data"), settingsFile)
	}
	if err := d.readSettings(f, lock); err != nil {
		return nil, errors.Join(err, d.Close())
	}
	d.followMove()
	return d, nil
}

// readSettings reads the settings and migrates a directory in an older format. A migration takes
// the lock even if lock is false.
func (d *Dir) readSettings(f format, lock bool) (err error) {
	if lock {
		if err := d.acquire(); err != nil {
			return err
		}
	}
	var data json.RawMessage
	if err := d.read(settingsFile, &data); err != nil {
		return err
	}
	old := versionOf(data) < f.Version()
	if old && !lock {
		return d.readSettings(f, true)
	}
	if d.Settings, err = (&oldRun{dir: d.Path}).upgrade(f, "run directory "+d.Path, data); err != nil || !old {
		return usage.Wrap(err)
	}
	return d.SaveSettings()
}

// Errorf returns a usage error about the directory.
func (d *Dir) Errorf(format string, args ...any) error {
	if d.copyOf != "" {
		return usage.Errorf("archive %s: %w", d.copyOf, fmt.Errorf(format, args...))
	}
	return usage.Errorf("run directory %s: %w", d.Path, fmt.Errorf(format, args...))
}

// damaged is Errorf for an error for which IsDamage holds.
func (d *Dir) damaged(format string, args ...any) error {
	return damagedFile{d.Errorf(format, args...)}
}

// archiveHint returns advice to append to a message about lost data, or "" without an archive.
func (d *Dir) archiveHint() string {
	if where := d.Settings.Policy.Archive; where != "" {
		return fmt.Sprintf("; to restore the run from its archive, use resume %s --data with a new directory", usage.Quote(where))
	}
	return ""
}

func (d *Dir) file(name string) string { return filepath.Join(d.Path, name) }

// Out returns the output directory.
func (d *Dir) Out() string {
	if filepath.IsAbs(d.Settings.Out) {
		return d.Settings.Out
	}
	return d.file(d.Settings.Out)
}

// acquire locks the directory. The operating system releases the lock when the process ends, even
// in a crash.
func (d *Dir) acquire() error {
	const tries, pause = 10, 20 * time.Millisecond
	lock := filelock.New(d.file(lockFile))
	mine, err := lock.TryLock()
	// A reader holds the lock for a moment; see isRunning.
	for try := 0; err == nil && !mine && try < tries; try++ {
		time.Sleep(pause)
		mine, err = lock.TryLock()
	}
	switch {
	case err != nil:
		return usage.Errorf("run directory %s cannot be locked: %w", d.Path, err)
	case !mine:
		return d.Errorf("it is in use by another run: wait for it to finish, or stop it with Ctrl-C or SIGTERM")
	}
	d.lock = lock
	return nil
}

// Close closes the checkpoint store and unlocks the directory.
func (d *Dir) Close() error {
	err := d.closeStore()
	if d.lock != nil {
		err = cmp.Or(err, d.lock.Close())
	}
	return err
}

// leftovers lists the temporary entries that killed processes left in the directory. It fails on
// any entry that does not belong to a run.
func (d *Dir) leftovers() (names []string, err error) {
	entries, err := stray.ReadDirWithout(d.Path)
	if err != nil {
		return nil, usage.Errorf("%w: %w", diagnosis.Flag("--data"), err)
	}
	known := append(runEntries(), lockFile, resultsName)
	temporary := []string{pendingPrefix, newStore, oldStore, checkpointsName + ".fetch", checkpointsName + ".import"}
	// A run takes the lock before it writes anything, so without that file the names are a user's.
	if !isFile(d.file(lockFile)) && !d.hasOwnSettings() {
		known = []string{resultsName}
		temporary = nil
	}
	for _, e := range entries {
		name := e.Name()
		switch {
		case slices.ContainsFunc(temporary, func(prefix string) bool { return strings.HasPrefix(name, prefix) }):
			names = append(names, name)
		case strings.HasPrefix(name, compat.KeptFolder): // It outlasts even run --fresh.
		case !slices.Contains(known, strings.TrimSuffix(name, stored.TempSuffix)):
			return nil, d.Errorf("it contains %s, which is not part of a run: choose a new or empty directory", name)
		}
	}
	return names, nil
}

func (d *Dir) clear(fresh bool, ready func() error) error {
	leftovers, err := d.leftovers()
	if err != nil {
		return err
	}
	if _, err := os.Stat(d.file(settingsFile)); !oserror.IsAbsent(err) && !fresh {
		return d.occupiedError()
	}
	if err := ready(); err != nil {
		return err
	}
	if err := d.remove(append(runEntries(), leftovers...)); err != nil {
		return usage.Errorf("%w: %w", diagnosis.Flag("--data"), err)
	}
	return nil
}

func (d *Dir) remove(names []string) error {
	for _, name := range names {
		if err := errors.Join(os.RemoveAll(d.file(name)), os.RemoveAll(d.file(name+stored.TempSuffix))); err != nil {
			return err
		}
	}
	return nil
}

// discard undoes a failed import or restore. If created is set, the directory was made for the
// attempt and is removed whole. Otherwise only the run's entries are removed, and the results
// unless they were there before the attempt.
func (d *Dir) discard(created, hadResults bool) error {
	switch {
	case created:
		return os.RemoveAll(d.Path)
	case hadResults:
		return d.remove(runEntries())
	}
	return d.remove(append(runEntries(), resultsName))
}

// occupiedError returns an error that describes the run in the directory and the user's options.
func (d *Dir) occupiedError() error {
	what := "a run that cannot be read"
	if err := d.read(settingsFile, &d.Settings); err == nil {
		what = fmt.Sprintf("a run of %s (model %s)", d.Settings.Name, d.Settings.Model)
		if d.Finished() {
			what += " that has finished"
		}
	}
	return d.Errorf("it contains %s: continue it with \"resume %s\" or %w, %w, or choose another directory", what, usage.Quote(d.Path),
		diagnosis.UseFlag.As("run --resume").With("--resume"), diagnosis.StartOver.As("start over with run --fresh"))
}

// Begin stores the bundle and settings of a new run, and opens its checkpoint store.
func (d *Dir) Begin(s Settings, bundle []byte) error {
	d.Settings = s
	if err := stored.WriteFile(d.file(scenarioFile), bundle); err != nil {
		return err
	}
	if err := d.OpenStore(false); err != nil {
		return err
	}
	return d.SaveSettings()
}

// Bundle returns the run's bundle, after verifying its hash.
func (d *Dir) Bundle() ([]byte, error) {
	data, err := os.ReadFile(d.file(scenarioFile))
	if err != nil {
		return nil, d.damaged("the scenario cannot be read: %w", err)
	}
	if stored.Hash(data) != d.Settings.Bundle {
		return nil, d.damaged("file %s has been modified: restore it from a backup", scenarioFile)
	}
	return data, nil
}

func (d *Dir) storeOptions(readOnly bool) checkpoint.Options {
	return checkpoint.Options{
		Dir: d.file(checkpointsName), Job: d.Settings.ID, ReadOnly: readOnly,
		KeepLast: d.Settings.Policy.Keep, KeepEvery: d.Settings.Policy.KeepEvery, Disk: d.Disk,
	}
}

// OpenStore opens the checkpoint store, closing it first if it is open.
func (d *Dir) OpenStore(readOnly bool) (err error) {
	const tries, pause = 50, 100 * time.Millisecond
	if err := d.closeStore(); err != nil {
		return err
	}
	o := d.storeOptions(readOnly)
	if _, err := os.Stat(o.Dir); readOnly && errors.Is(err, fs.ErrNotExist) {
		return d.damaged("its checkpoints are missing from %s: restore them from a backup, or start over with run --fresh%s", checkpointsName, d.archiveHint())
	}
	d.store, err = checkpoint.Open(o)
	for try := 0; errors.Is(err, checkpoint.ErrInUse) && d.lock != nil && try < tries; try++ {
		// No other run holds the directory, but a killed run's repair process (see
		// checkpoint.Probe) may be about to exit.
		time.Sleep(pause)
		d.store, err = checkpoint.Open(o)
	}
	if err == nil && !readOnly {
		d.publishList(d.store)
	}
	return usage.Wrap(err)
}

// Store returns the checkpoint store that OpenStore opened, or nil.
func (d *Dir) Store() *checkpoint.Store { return d.store }

func (d *Dir) closeStore() error {
	s := d.store
	d.store = nil
	if s == nil {
		return nil
	}
	defer d.withdrawList()
	return s.Close()
}

// SaveSettings writes the settings if they have changed.
func (d *Dir) SaveSettings() error { return d.write(settingsFile, &d.Settings) }

// header returns the stored.Seal header for the named file.
func header(name string) string { return "simnode run, " + name + ", sha256 " }

func (d *Dir) write(name string, v any) error {
	data, err := stored.Seal(header(name), v)
	if old, _ := os.ReadFile(d.file(name)); err != nil || slices.Equal(old, data) {
		return err
	}
	return stored.WriteFile(d.file(name), data)
}

func (d *Dir) read(name string, v any) error {
	data, err := os.ReadFile(d.file(name))
	if err != nil {
		return usage.Errorf("run directory %s: %w", d.Path, err)
	}
	if err := stored.Unseal(header(name), data, v); err != nil {
		return d.damaged("file %s is damaged: %v: restore it from a backup", name, err)
	}
	return nil
}
