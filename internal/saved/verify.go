package saved

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/stray"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/live/feedstate"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// Verdict reports whether a checkpoint is intact. It is the JSON output of "checkpoint verify", so
// its keys and their order must not change.
type Verdict struct {
	Number   uint64   `json:"number"`
	At       float64  `json:"at_s"`
	Intact   bool     `json:"intact"`
	Problems []string `json:"problems"`
	// Time is At without rounding.
	Time sim.Time `json:"-"`
}

func newVerdict(number uint64, at sim.Time, problems ...error) Verdict {
	v := Verdict{Number: number, At: at.Seconds(), Problems: []string{}, Time: at}
	for _, err := range problems {
		if err != nil {
			v.Problems = append(v.Problems, err.Error())
		}
	}
	v.Intact = len(v.Problems) == 0
	return v
}

// Verify reads each checkpoint and recomputes its digest. Unless the checkpoint was abandoned or
// the run has finished, Verify also checks the recorded files and the inputs that the checkpoint
// needs. Problems with a checkpoint go into its Verdict. err reports a cancelled ctx or damage to a
// file that belongs to the whole run.
func (d *Dir) Verify(ctx context.Context, p *sim.Program) (list []Verdict, err error) {
	var participants *gate.State
	if d.Finished() {
		_, err = d.Summary()
	} else {
		participants, err = d.storedGate()
		err = errors.Join(err, d.verifyFeeds(), d.verifyUnarchived())
	}
	inputs := segmentChain{state: participants, get: d.readSegment}
	for _, m := range d.store.Manifests() {
		problems := []error{d.verifyDigests(ctx, p, m)}
		if !d.Finished() && !d.Settings.isAbandoned(m.Number) {
			problems = append(problems, d.verifyFiles(m), d.checkReaches(participants, m.At), inputs.check(m))
		}
		list = append(list, newVerdict(m.Number, m.At, problems...))
		if ctx.Err() != nil {
			return list, ctx.Err()
		}
	}
	return list, err
}

func (d *Dir) verifyFiles(m *checkpoint.Manifest) error {
	r, err := recordingOf(d.store, m)
	if err != nil {
		return err
	}
	return d.verifyRecording(r)
}

// VerifyOutput checks the scenario's copy and the table of inputs in the output directory. A
// resumed run that records must be able to replace those. The error satisfies IsDamage.
func (d *Dir) VerifyOutput() error {
	err := asrun.Check(d.Out())
	if err == nil {
		err = written.CheckUnchanged(d.Out(), filepath.Base(asrun.JournalIn(d.Out())))
	}
	if err != nil {
		return d.damaged("a resume would be refused: %w", err)
	}
	return nil
}

func (d *Dir) verifyFeeds() error {
	var errs []error
	for _, terms := range d.Settings.Participants {
		if err := feedstate.Check(FeedFile(d.Path, terms.Name)); err != nil {
			errs = append(errs, damagedFile{err})
		}
	}
	return errors.Join(errs...)
}

// verifyUnarchived checks the segments that a resume would copy to the archive.
func (d *Dir) verifyUnarchived() error {
	if d.Settings.Policy.Archive == "" {
		return nil
	}
	var errs []error
	entries, _ := stray.ReadDirWithout(d.file(segmentsName)) // the first segment creates the directory
	for _, e := range entries {
		if name, lacks := strings.CutSuffix(e.Name(), unarchived); lacks {
			if _, err := unpackSegment(name, d.readSegment); err != nil {
				errs = append(errs, d.damaged("%v: restore it from a backup", err))
			}
		}
	}
	return errors.Join(errs...)
}

func (d *Dir) verifyDigests(ctx context.Context, p *sim.Program, m *checkpoint.Manifest) error {
	about, err := metaOf(m)
	if err != nil {
		return err
	}
	regions, err := allRegions(d.store, m)
	if err != nil {
		return err
	}
	sum := uint64(0)
	for _, g := range regions {
		got, err := node.ReadSaved(ctx, p, m.At, g.Read, nil, nil)
		switch {
		case err != nil:
			return fmt.Errorf("region %d: %w", g.Region, err)
		case got.Entities != g.Entities:
			return fmt.Errorf("region %d has %d entities, but was written with %d", g.Region, got.Entities, g.Entities)
		case got.Digest != g.Digest:
			return fmt.Errorf("the states and events of region %d do not have the digest that they were written with", g.Region)
		}
		sum += got.Digest
	}
	if digest := fmt.Sprintf("%016x", sum); digest != about.Digest {
		return errors.New("its states do not add up to the digest in its manifest")
	}
	return nil
}

// segmentChain follows the segments of a journal back in time. It reads each segment once, and
// holds one at a time.
type segmentChain struct {
	// state is the journal or the oldest segment that was read. It is nil without a journal.
	state *gate.State
	get   segmentSource
	// broken is the reason why the segment before state cannot be read.
	broken error
}

// check returns the error that a resume from m would get if a segment is missing or damaged.
func (c *segmentChain) check(m *checkpoint.Manifest) error {
	for c.state != nil && c.state.Forgotten.Before > m.At {
		if c.broken != nil {
			return cannotRecall(m, c.broken)
		}
		gone := c.state.Forgotten
		c.state, c.broken = recall(&gate.State{Forgotten: gone}, gone.Before-1, c.get)
	}
	return nil
}

// VerifyArchive verifies every checkpoint in an archive. Damage to a checkpoint or the segments
// that it needs goes into its Verdict. Damage to the run object, the bundle or its tables is
// returned as the error.
func VerifyArchive(ctx context.Context, where string) (list []Verdict, err error) {
	a, run, err := openArchive(ctx, where)
	if err != nil {
		return nil, err
	}
	defer func() { err = cmp.Or(err, a.Close()) }()
	inputs, err := archivedChain(ctx, a, run)
	if err != nil {
		return nil, cmp.Or(ctx.Err(), usage.Wrap(err))
	}
	var common error
	err = a.Verify(ctx, func(v archive.Verdict) {
		switch {
		case v.Number == 0:
			common = v.Damage
		case v.Checkpoint == nil:
			list = append(list, newVerdict(v.Number, 0, v.Damage))
		default:
			m := v.Checkpoint.Manifest
			list = append(list, newVerdict(v.Number, m.At, v.Damage, inputs.check(m)))
		}
	})
	if IsDamage(err) {
		err = nil
	}
	if err == nil && common == nil && len(list) > 0 { // the tables come with the first checkpoint
		err = checkHasTables(ctx, a)
	}
	return list, cmp.Or(ctx.Err(), usage.Wrap(err), common)
}

// archivedChain returns the segments from which Restore takes the inputs after a checkpoint.
func archivedChain(ctx context.Context, a *archive.Archive, run *archive.Run) (*segmentChain, error) {
	chain := &segmentChain{get: segmentsIn(ctx, a)}
	s, err := ArchivedSettings(a, run)
	if err != nil || len(s.Participants) == 0 {
		return chain, err
	}
	numbers, err := a.Numbers(ctx)
	if err != nil || len(numbers) == 0 {
		return chain, err
	}
	scratch, err := os.MkdirTemp("", "simnode-verify-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	chain.state, err = newestGate(ctx, a, numbers[0], s.Participants, filepath.Join(scratch, fetchedName))
	return chain, err
}

// checkHasTables reports a missing large table as damage. Archive.Verify checks the tables that are
// present.
func checkHasTables(ctx context.Context, a *archive.Archive) error {
	bundle, err := a.Bundle(ctx)
	if err != nil {
		return err
	}
	for _, t := range scenario.LargeTables(bundle) {
		there, err := a.HasTable(ctx, t.SHA256)
		if err != nil {
			return err
		}
		if !there {
			return damagedFile{fmt.Errorf("archive %s: %s%s is missing: restore it with a copy of the large table %s",
				a, tableEntry, t.SHA256, t.Shown)}
		}
	}
	return nil
}

// VerifyExport imports an exported file into a temporary run directory, and calls verify with that
// directory. IsDamage holds for the error if the file's content cannot be imported.
func VerifyExport(file string, verify func(dir string) ([]Verdict, error)) ([]Verdict, error) {
	dir, err := os.MkdirTemp("", "simnode-verify-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	switch _, err := Import(file, dir); {
	case errors.As(err, new(syscall.Errno)), errors.As(err, new(*stored.FormatError)):
		return nil, err // the fault is in this machine or program
	case err != nil:
		return nil, damagedFile{err}
	}
	return verify(dir)
}
