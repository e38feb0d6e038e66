package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/record"
)

// archiveLook is how long an archive may take to answer what moves little.
const archiveLook = 2 * time.Minute

// isArchive tells whether something that a user names is the archive of a run: a URL, or a folder with what begins one.
func isArchive(where string) bool {
	if archive.IsURL(where) {
		return true
	}
	return isFile(filepath.Join(where, "run")) && !isFile(filepath.Join(where, settingsFile))
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// archivePlace is the place of an archive for whoever has another working folder; empty stays empty.
func archivePlace(where string) (string, error) {
	if where == "" || archive.IsURL(where) {
		return where, nil
	}
	return filepath.Abs(where)
}

// archiveOutside is archivePlace for the archive of a run with its folder in data. A place within that folder is refused: it
// would be lost with it, and the folder be none of a run.
func archiveOutside(where, data string) (string, error) {
	place, err := archivePlace(where)
	if err != nil || place == "" {
		return place, err
	}
	path := place
	if archive.IsURL(place) {
		u, err := url.Parse(place)
		if err != nil || u.Scheme != "file" {
			return place, nil // whoever opens it says what is wrong
		}
		path = filepath.FromSlash(u.Path)
	}
	switch in, err := isInside(path, data); {
	case err != nil:
		return "", err
	case in:
		return "", usagef("--archive %s is inside the run directory %s and would be lost with it: choose a location outside it", where, data)
	}
	return place, nil
}

// isInside reports whether a path is a folder or leads into it, be it by another name. Neither has to be there.
func isInside(path, folder string) (bool, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return false, err
	}
	if folder, err = filepath.Abs(folder); err != nil {
		return false, err
	}
	there, _ := os.Stat(folder) // nil if it is not there yet
	for at := path; ; at = filepath.Dir(at) {
		info, err := os.Stat(at)
		if at == folder || err == nil && there != nil && os.SameFile(info, there) {
			return true, nil
		}
		if at == filepath.Dir(at) {
			return false, nil
		}
	}
}

// openArchive opens the archive of a run that is there.
func openArchive(ctx context.Context, where string) (*archive.Archive, *archive.Run, error) {
	if !archive.IsURL(where) {
		if _, err := os.Stat(where); err != nil { // opening would make it
			return nil, nil, usageError{err}
		}
	}
	a, err := archive.Open(ctx, where)
	if err != nil {
		return nil, nil, usageError{err}
	}
	look, cancel := context.WithTimeout(ctx, archiveLook)
	defer cancel()
	run, err := a.Run(look)
	if errors.Is(err, archive.ErrNone) {
		err = fmt.Errorf("%w%s", err, runsBeneath(look, a))
	}
	if err != nil {
		return nil, nil, errors.Join(usageError{err}, a.Close())
	}
	return a, run, nil
}

// runsBeneath names the runs beneath a place that has none itself.
func runsBeneath(ctx context.Context, a *archive.Archive) string {
	names, err := a.Names(ctx)
	if err != nil || len(names) == 0 {
		return ""
	}
	return fmt.Sprintf(", but its subdirectories hold %s: specify one of them", strings.Join(names, ", "))
}

// archivedSettings are the settings of a run as an archive, or an exported checkpoint, has them.
func archivedSettings(s settings) settings {
	s.Out, s.Saving.Archive, s.Dropped, s.Pending = resultsName, "", nil, ""
	return s
}

// readArchived reads the settings of an archived run. Those of a cluster are laid out as those of one process.
func readArchived(a *archive.Archive, run *archive.Run) (s settings, err error) {
	if err := json.Unmarshal(run.Settings, &s); err != nil {
		return s, usagef("archive %s: its settings cannot be read: %w", a, err)
	}
	if s.Format != settingsFormat {
		return s, usagef("archive %s: its settings have format %d, but this version of simnode reads format %d: use the version that wrote it", a, s.Format, settingsFormat)
	}
	if s.Bundle != run.Bundle {
		return s, usagef("archive %s: its settings do not match its scenario", a)
	}
	return s, nil
}

// archiveToFolder makes a run folder, which must not exist or be empty, of a checkpoint in an archive (0: the newest).
// Its results are in its own folder results. When something is wrong nothing is left in it.
func archiveToFolder(ctx context.Context, where string, number uint64, dir string) (*checkpoint.Manifest, error) {
	return fetchRun(ctx, where, number, dir, func(*runDir) error { return nil })
}

// fetchRun is archiveToFolder; check sees the folder with its settings and the scenario, before more is fetched, and
// may refuse it or change the settings.
func fetchRun(ctx context.Context, where string, number uint64, dir string, check func(d *runDir) error) (m *checkpoint.Manifest, err error) {
	a, run, err := openArchive(ctx, where)
	if err != nil {
		return nil, err
	}
	defer func() { err = joined(err, a.Close()) }()
	_, missing := os.Stat(dir)
	d, err := newRunDir(dir, false, func() error { return nil })
	if err != nil {
		return nil, err
	}
	f := &fetching{ctx: ctx, archive: a, run: run, dir: d}
	m, err = f.whole(number, check)
	if err != nil {
		err = joined(early(ctx, err), f.remove(errors.Is(missing, fs.ErrNotExist)))
	}
	return m, joined(err, d.release())
}

// fetching makes a run folder of an archive.
type fetching struct {
	ctx     context.Context
	archive *archive.Archive
	run     *archive.Run
	dir     *runDir
}

// whole fetches everything; the settings, which make the folder that of a run, come last.
func (f *fetching) whole(number uint64, check func(*runDir) error) (*checkpoint.Manifest, error) {
	d := f.dir
	var err error
	if d.settings, err = readArchived(f.archive, f.run); err != nil {
		return nil, err
	}
	d.settings.Out, d.savedOut = resultsName, d.path(resultsName)
	bundle, err := f.archive.Bundle(f.ctx)
	if err != nil {
		return nil, usageError{err}
	}
	if err := writeDurably(d.dir, scenarioFile, bundle); err != nil {
		return nil, err
	}
	next, err := f.archive.Next(f.ctx)
	if err != nil {
		return nil, usageError{err}
	}
	d.settings.After = next - 1
	if err := check(d); err != nil {
		return nil, err
	}
	if number, err = f.pick(number); err != nil {
		return nil, err
	}
	m, err := f.checkpoint(number)
	if err != nil {
		return nil, f.refuseDamage(number, err)
	}
	return m, d.write(settingsFile, &d.settings)
}

// pick returns the number of the checkpoint to fetch.
func (f *fetching) pick(number uint64) (uint64, error) {
	numbers, err := f.archive.Numbers(f.ctx)
	switch {
	case err != nil:
		return 0, usageError{err}
	case len(numbers) == 0:
		return 0, usagef("archive %s has no checkpoint yet", f.archive)
	case number == 0:
		return numbers[len(numbers)-1], nil
	case slices.Contains(numbers, number):
		return number, nil
	}
	var kept []string
	for _, n := range numbers {
		kept = append(kept, strconv.FormatUint(n, 10))
	}
	return 0, usagef("archive %s has no checkpoint %d (it may have been pruned); available: %s", f.archive, number, strings.Join(kept, ", "))
}

// checkpoint fetches a checkpoint and its recorded files, and sees that these are those of its recording.
func (f *fetching) checkpoint(number uint64) (*checkpoint.Manifest, error) {
	d := f.dir
	s, err := f.archive.Fetch(f.ctx, number, nil, d.storeOptions(false))
	if err != nil {
		return nil, err
	}
	m := s.Latest()
	state, err := readRecording(s, m)
	if err := errors.Join(err, s.Close()); err != nil {
		return nil, err
	}
	if err := f.archive.FetchFiles(f.ctx, number, d.path(resultsName)); err != nil {
		return nil, err
	}
	level, err := record.ParseLevel(levelOf(m, &d.settings))
	if err != nil || level < record.Summary {
		return m, err
	}
	return m, checkRecording(d.path(resultsName), state)
}

// levelOf is the level of the recording of a checkpoint.
func levelOf(m *checkpoint.Manifest, s *settings) string {
	if meta, err := metaOf(m); err == nil && meta.Level != "" {
		return meta.Level
	}
	return s.Record
}

// refuseDamage names, for a checkpoint that cannot be used, the newest older one that is intact.
func (f *fetching) refuseDamage(number uint64, err error) error {
	if !isDamage(err) {
		return usageError{err}
	}
	return refuseArchived(number, err, intactBefore(f.ctx, f.archive, number))
}

// intactBefore is the newest checkpoint of an archive before one that is damaged that is intact, 0 if there is none.
func intactBefore(ctx context.Context, a *archive.Archive, number uint64) uint64 {
	numbers, err := a.Numbers(ctx)
	if err != nil {
		return 0
	}
	for _, n := range slices.Backward(numbers) {
		if n < number && a.Check(ctx, n) == nil {
			return n
		}
	}
	return 0
}

func refuseArchived(number uint64, err error, intact uint64) error {
	if intact == 0 {
		return usagef("checkpoint %d cannot be used: %w; no older checkpoint is intact", number, err)
	}
	return usagef("checkpoint %d cannot be used: %w; the newest intact checkpoint is %d: select it with --at %d", number, err, intact, intact)
}

// remove removes what was made.
func (f *fetching) remove(all bool) error {
	if all {
		return os.RemoveAll(f.dir.dir)
	}
	for _, name := range append(runDirFiles(), resultsName) {
		if err := os.RemoveAll(f.dir.path(name)); err != nil {
			return err
		}
	}
	return nil
}

// toGoOnFrom returns the checkpoint that a user names, if a run can go on from it.
func (r *reading) toGoOnFrom(at string) (*checkpoint.Manifest, error) {
	m, err := r.one(at)
	switch {
	case err != nil:
		return nil, err
	case r.hasEnded():
		return nil, folderf(r.dir, "the run has finished and its recording state was removed: there is nothing to resume")
	case r.settings.isDropped(m.Number):
		return nil, folderf(r.dir, "checkpoint %d was abandoned when the run resumed from an older one: its recording is gone", m.Number)
	}
	return m, nil
}
