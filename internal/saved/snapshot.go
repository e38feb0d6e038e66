package saved

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/fileurl"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/usage"
)

// This file reads the latest checkpoint of a run directory, of an archived run or of the archive of
// ranks. The run may be going on, or may resume at any moment, so nothing there is changed or held.

// ranksName is the folder that only the archive of ranks has.
const ranksName = "ranks"

// HoldsWork reports whether where is a URL, or a directory from which a run can resume.
func HoldsWork(where string) bool {
	return HoldsRun(where) || IsArchive(where) || len(ArchivesIn(where)) > 0 || isRanksDir(where)
}

func isRanksDir(where string) bool {
	info, err := os.Stat(filepath.Join(where, ranksName))
	return err == nil && info.IsDir()
}

// HasFinished reports whether where is the directory of a run that has reached its end.
func HasFinished(where string) bool { return HoldsRun(where) && (&Dir{Path: where}).Finished() }

// Snapshot is a copy of the latest checkpoint of a run, with its recorded files.
type Snapshot struct {
	// Dir is only for reading.
	Dir   *Dir
	Point Point
	// Out is a temporary directory with the recorded files as they were at Point.
	Out string

	temp string
}

// TakeSnapshot copies the latest checkpoint in where to a temporary directory, which Close removes.
func TakeSnapshot(ctx context.Context, where string) (_ *Snapshot, err error) {
	s := new(Snapshot)
	if s.temp, err = os.MkdirTemp("", "simnode-snapshot-"); err != nil {
		return nil, err
	}
	s.Out = filepath.Join(s.temp, "run", resultsName)
	if HoldsRun(where) {
		err = s.copyRun(ctx, where)
	} else {
		err = s.fetchRun(ctx, where)
	}
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

func (s *Snapshot) copyRun(ctx context.Context, path string) (err error) {
	if s.Dir, err = readCopy(ctx, path); err != nil {
		return err
	}
	if err := cmp.Or(s.findPoint(path), os.MkdirAll(s.Out, 0o700)); err != nil {
		return err
	}
	if err := s.Dir.CopyRecorded(s.Point, s.Out); err != nil {
		return s.Dir.Errorf("the files of checkpoint %d cannot be copied from %s to TMPDIR: %w",
			s.Point.Manifest.Number, s.Dir.Out(), err)
	}
	return nil
}

// fetchRun begins again if the run has pruned the checkpoint meanwhile.
func (s *Snapshot) fetchRun(ctx context.Context, where string) error {
	const tries = 5
	path := filepath.Dir(s.Out)
	var tried uint64
	var failure error
	for range tries {
		run, m, err := latestArchived(ctx, where)
		switch {
		case err != nil:
			return err
		case m == nil:
			return noCheckpointIn(where)
		case m.Number == tried:
			return failure
		}
		tried = m.Number
		if _, failure = Restore(ctx, run, tried, path, func(*Dir) error { return nil }); failure != nil {
			continue
		}
		if s.Dir, err = Inspect(ctx, path, false, func(string) {}); err != nil {
			return err
		}
		s.Dir.copyOf = archive.Shown(where)
		return s.findPoint(where)
	}
	return usage.Errorf("%w; if the run prunes its checkpoints faster than one can be fetched, "+
		"give it a larger --keep", failure)
}

func (s *Snapshot) findPoint(where string) (err error) {
	m, _ := s.Dir.pick(Latest) // Latest is never refused.
	if m == nil {
		return noCheckpointIn(where)
	}
	s.Point = PointOf(m)
	s.Point.Recording, err = recordingOf(s.Dir.store, m)
	return err
}

func noCheckpointIn(where string) error {
	return lacksCheckpoint("%s has no checkpoint yet, and so no results: try again after the run's "+
		"first checkpoint", archive.Shown(where))
}

// IsArchived reports whether the snapshot comes from an archive, whose settings are those with
// which the run began.
func (s *Snapshot) IsArchived() bool { return s.Dir.copyOf != "" }

// Gate is Dir.Gate with only the inputs that the checkpoint holds.
func (s *Snapshot) Gate() (*gate.State, error) {
	return s.Point.Recording.gate(s.Dir.Settings.Participants, s.Point.At)
}

// Close removes the copy.
func (s *Snapshot) Close() (err error) {
	if s.Dir != nil {
		err = s.Dir.Close()
	}
	return cmp.Or(err, os.RemoveAll(s.temp))
}

// latestArchived returns the latest checkpoint of an archived run or of ranks, and the location of
// its run. The checkpoint is nil if there is none yet.
func latestArchived(ctx context.Context, where string) (string, *checkpoint.Manifest, error) {
	runs, err := runsOfRanks(ctx, where)
	if err != nil {
		return "", nil, err
	}
	list, runOf, err := archivedCheckpoints(ctx, where, runs, false)
	if errors.Is(err, archive.ErrNone) && holdsRanks(ctx, where) {
		err = nil // Ranks archive their run with its first checkpoint.
	}
	if err != nil || len(list) == 0 {
		return "", nil, err
	}
	m := slices.MaxFunc(list, func(a, b *checkpoint.Manifest) int { return cmp.Compare(a.Number, b.Number) })
	return runOf[m], m, nil
}

func holdsRanks(ctx context.Context, where string) bool {
	a, err := archive.Open(ctx, where)
	if err != nil {
		return false
	}
	defer a.Close()
	dirs, _ := a.Dirs(ctx, "") // The caller has an error to report.
	return slices.Contains(dirs, ranksName)
}

// CheckOutBeside refuses to write the results of a snapshot of where into where itself, or into the
// output directory of its run.
func CheckOutBeside(where, out string) error {
	isWithin := func(place string) bool {
		dir, path := localPath(place), localPath(out)
		if dir != "" && path != "" {
			return isInside(path, dir)
		}
		return strings.HasPrefix(archive.Shown(out)+"/", strings.TrimSuffix(archive.Shown(place), "/")+"/")
	}
	if isWithin(where) {
		return usage.Errorf("%s is inside %s, which is only read: %w",
			archive.Shown(out), archive.Shown(where), diagnosis.OtherOut())
	}
	if !HoldsRun(where) {
		return CheckClaim(out, Claimant{})
	}
	d, err := Open(where, false)
	if err != nil {
		return err
	}
	defer d.Close()
	if isWithin(d.Out()) {
		return d.Errorf("%s belongs to the run's own output: %w", out, diagnosis.OtherOut())
	}
	return CheckClaim(out, Claimant{})
}

// localPath returns the path of a location on this machine, or "" if it has none.
func localPath(where string) string {
	if !archive.IsURL(where) {
		return where
	}
	path, _ := fileurl.Path(where) // any other URL has no path
	return path
}

// Finished is the state of a run that has reached its end.
const Finished = "finished"

// Standing says how far a run has come.
type Standing struct {
	// State is "running", "stopped" or Finished. An archive does not tell the first two apart, and
	// has "archived".
	State string
	// Checkpoint is the latest one, or nil if there is none yet or the run has finished.
	Checkpoint *Entry
}

// ReadStanding describes the run in where. It needs no model.
func ReadStanding(ctx context.Context, where string) (s Standing, err error) {
	if !HoldsRun(where) {
		s.State = "archived"
		_, m, err := latestArchived(ctx, where)
		if m == nil {
			return s, err
		}
		if m.Closing {
			return Standing{State: Finished}, nil
		}
		latest, err := newEntry(m, 0, 0)
		return Standing{State: s.State, Checkpoint: &latest}, err
	}
	if HasFinished(where) {
		return Standing{State: Finished}, nil
	}
	s.State = "stopped"
	if isRunning(where) {
		s.State = "running"
	}
	list, isListed := ListRunning(where)
	if !isListed {
		d, err := readCopy(ctx, where)
		if err != nil {
			return s, err
		}
		defer d.Close()
		if list, err = d.List(); err != nil {
			return s, err
		}
	}
	for _, e := range list {
		if !e.GivenUp {
			s.Checkpoint = &e
		}
	}
	return s, nil
}
