package saved

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// openArchive opens an archive that holds a run.
func openArchive(ctx context.Context, where string) (*archive.Archive, *archive.Run, error) {
	if !archive.IsURL(where) {
		if _, err := os.Stat(where); err != nil { // archive.Open would create it
			return nil, nil, usage.Wrap(err)
		}
	}
	a, err := archive.Open(ctx, where)
	if err != nil {
		return nil, nil, usage.Wrap(err)
	}
	ctx, cancel := context.WithTimeout(ctx, archiveTimeout)
	defer cancel()
	run, err := a.Run(ctx)
	if errors.Is(err, archive.ErrNone) {
		if names, _ := a.Names(ctx); len(names) > 0 {
			err = fmt.Errorf("%w, but its subdirectories contain %s: specify one of them", err, strings.Join(names, ", "))
		}
	}
	if err != nil {
		return nil, nil, errors.Join(usage.Wrap(err), a.Close())
	}
	return a, run, nil
}

// ArchivedSettings reads the settings of an archived run.
func ArchivedSettings(a *archive.Archive, run *archive.Run) (Settings, error) {
	s, err := new(oldRun).upgrade(runFormat(), "the run in archive "+a.String(), run.Settings)
	if err == nil && s.Bundle != run.Bundle {
		err = fmt.Errorf("archive %s: its settings do not match its scenario", a)
	}
	return s, err
}

// ArchivedBundle reads the packed scenario of the run in an archive.
func ArchivedBundle(ctx context.Context, where string) ([]byte, error) {
	a, _, err := openArchive(ctx, where)
	if err != nil {
		return nil, err
	}
	bundle, err := a.Bundle(ctx)
	return bundle, usage.Wrap(cmp.Or(err, a.Close()))
}

// PlannedEnd returns the end that the run had when a checkpoint was taken, or 0 if it is unknown.
func PlannedEnd(m *checkpoint.Manifest) sim.Time {
	about, _ := metaOf(m) // a restore reports unreadable metadata
	return about.End
}

// Restore creates a run directory from a checkpoint in an archive. Before the checkpoint is
// fetched, check can refuse the run or change its settings. A failed restore removes what it has
// fetched, and the directory too if Restore created it. If the run's journal has rolled over, the
// directory also gets the inputs that the archive has for later times.
func Restore(ctx context.Context, where string, number uint64, path string, check func(*Dir) error) (m *checkpoint.Manifest, err error) {
	prepare := func(d *Dir, a *archive.Archive) error {
		if err := d.fetchTables(ctx, a); err != nil {
			return err
		}
		return check(d)
	}
	return restore(ctx, where, number, path, true, prepare)
}

// restore is Restore without the large tables, and perhaps the files of agents. It calls prepare
// once the scenario has arrived.
func restore(
	ctx context.Context, where string, number uint64, path string, withAgents bool,
	prepare func(*Dir, *archive.Archive) error,
) (m *checkpoint.Manifest, err error) {
	a, run, err := openArchive(ctx, where)
	if err != nil {
		return nil, err
	}
	defer func() { err = cmp.Or(err, a.Close()) }()
	_, missing := os.Stat(path)
	_, noResults := os.Stat(filepath.Join(path, resultsName))
	d, err := Create(path, false, func() error { return nil })
	if err != nil {
		return nil, err
	}
	if err = d.fetchScenario(ctx, a, run, number); err == nil {
		err = prepare(d, a)
	}
	if err == nil {
		m, err = d.fetchCheckpoint(ctx, a, number)
	}
	if err == nil && withAgents {
		err = d.fetchAgents(ctx, a)
	}
	if err == nil {
		err = d.fetchJournal(ctx, a, m)
	}
	if err = cmp.Or(err, d.closeStore()); err == nil {
		err = d.SaveSettings()
	}
	if err != nil {
		err = errors.Join(usage.Wrap(err), d.discard(oserror.IsAbsent(missing), !oserror.IsAbsent(noResults)))
	}
	return m, cmp.Or(err, d.Close())
}

func (d *Dir) fetchScenario(
	ctx context.Context, a *archive.Archive, run *archive.Run, number uint64,
) (err error) {
	if d.Settings, err = ArchivedSettings(a, run); err != nil {
		return err
	}
	bundle, err := a.Bundle(ctx)
	if err != nil {
		return err
	}
	next, err := a.Next(ctx)
	if err != nil {
		return err
	}
	d.Settings = d.Settings.portable()
	d.Settings.After = next - 1
	if d.arriving, err = archivedSample(ctx, a, number); err != nil {
		return err
	}
	d.Settings.Rules = cmp.Or(d.Settings.Rules, d.arriving.RuleVersion())
	return stored.WriteFile(d.file(scenarioFile), bundle)
}

func (d *Dir) fetchTables(ctx context.Context, a *archive.Archive) error {
	bundle, err := d.Bundle()
	if err != nil {
		return err
	}
	if numbers, err := a.Numbers(ctx); err == nil && len(numbers) == 0 && len(scenario.LargeTables(bundle)) > 0 {
		return noCheckpoint(a) // The tables come with the first one.
	}
	return d.writeTables(bundle, func(t scenario.LargeTable, w io.Writer) error {
		return a.GetTable(ctx, t.SHA256, cancellableWriter{ctx, w})
	})
}

func noCheckpoint(a *archive.Archive) error {
	return fmt.Errorf("archive %s has no checkpoint yet", a)
}

func (d *Dir) fetchCheckpoint(ctx context.Context, a *archive.Archive, number uint64) (*checkpoint.Manifest, error) {
	numbers, err := a.Numbers(ctx)
	switch {
	case err != nil:
		return nil, err
	case len(numbers) == 0:
		return nil, noCheckpoint(a)
	case number == Latest:
		number = numbers[len(numbers)-1]
	case !slices.Contains(numbers, number):
		return nil, fmt.Errorf("archive %s has no checkpoint %d (it may have been pruned); %s", a, number, available(numbers))
	}
	if d.store, err = a.Fetch(ctx, number, nil, d.storeOptions(false)); err == nil {
		err = d.createRecorded(func(f record.FileState, w io.Writer) error { return a.ReadFile(ctx, number, f.Name, 0, w) })
	}
	if IsDamage(err) {
		err = refuseDamaged(ctx, a, number, err, 0)
	}
	if err != nil {
		return nil, err
	}
	return d.store.Latest(), nil
}

// createRecorded creates and verifies the recorded files of the only checkpoint in a new run
// directory.
func (d *Dir) createRecorded(fill func(record.FileState, io.Writer) error) error {
	r, err := recordingOf(d.store, d.store.Latest())
	if err != nil || len(r.Files) == 0 {
		return err
	}
	if err := os.MkdirAll(d.Out(), 0o777); err != nil {
		return err
	}
	if err := r.create(d.RecordingDir(), fill); err != nil {
		return err
	}
	return d.verifyIn(d.Out(), r)
}

// isLost reports whether an archived checkpoint is damaged or pruned. Any other error says nothing
// about the checkpoint.
func isLost(err error) bool { return IsDamage(err) || errors.Is(err, archive.ErrUnknown) }

// intactBefore returns the archive's newest intact checkpoint older than number, or 0.
func intactBefore(ctx context.Context, a *archive.Archive, number uint64) (uint64, error) {
	numbers, err := a.Numbers(ctx)
	for _, n := range slices.Backward(numbers) {
		if n >= number {
			continue
		}
		if err := a.Check(ctx, n); !isLost(err) {
			return n, err
		}
	}
	return 0, err
}

// refuseDamaged explains the damage err of an archived checkpoint. own is an intact checkpoint
// outside the archive, or 0.
func refuseDamaged(ctx context.Context, a *archive.Archive, number uint64, err error, own uint64) error {
	intact, unknown := intactBefore(ctx, a, number)
	if unknown != nil {
		return fmt.Errorf("checkpoint %d cannot be used: %w; the older ones cannot be read: %w", number, err, unknown)
	}
	if intact = cmp.Or(intact, own); intact == 0 {
		return usage.Errorf("checkpoint %d cannot be used: %w; no older checkpoint is intact", number, err)
	}
	at := fmt.Sprint(intact)
	return usage.Errorf("checkpoint %d cannot be used: %w; the newest intact checkpoint is %s: %w",
		number, err, at, diagnosis.OtherCheckpoint.As("select it with --at "+at).With(at))
}
