package saved

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/record"
)

// Copier copies a run to its archive. In a cluster, each member copies its parts and the recorder
// commits.
type Copier struct {
	to    *archive.Writer
	run   *Run
	epoch uint64
	// start holds the lengths of the recorded files at the start of the epoch. Bytes that earlier
	// epochs archived beyond these lengths are obsolete.
	start  map[string]int64
	copied map[string]int64
	// indexed is the length of the index of agents up to which the archive has their files.
	indexed int64
}

// NewCopier initializes to as the archive of a run, and returns a Copier for one epoch. start is
// the state of the recording at the start of that epoch.
func NewCopier(ctx context.Context, to *archive.Archive, run *Run, epoch uint64, start Recording) (*Copier, error) {
	own := run.Settings.portable()
	id, err := archivedID(ctx, to, own)
	if err != nil {
		return nil, err
	}
	own.ID = id
	settings, err := json.Marshal(own)
	if err != nil {
		return nil, err
	}
	owner := archive.Run{ID: own.ID, Settings: settings}
	if err = to.Begin(ctx, owner, run.Bundle); err != nil {
		// Another member may have initialized the archive concurrently. If so, try once more.
		if have, e := to.Run(ctx); e == nil && have.ID == owner.ID {
			err = to.Begin(ctx, owner, run.Bundle)
		}
	}
	if err != nil {
		return nil, err
	}
	keep := archive.Retention{Last: run.Settings.Policy.Keep, Every: run.Settings.Policy.KeepEvery}
	return &Copier{to: to.NewWriter(keep), run: run, epoch: epoch, start: start.lengths(), copied: map[string]int64{}}, nil
}

// archivedID returns the ID under which an archive holds a run, or is to hold it. The members of a
// job derive the ID at each setup, so they get another one once the model has a new parameter.
func archivedID(ctx context.Context, a *archive.Archive, own Settings) (string, error) {
	run, err := a.Run(ctx)
	if errors.Is(err, archive.ErrNone) {
		return own.ID, nil
	}
	if err != nil || run.ID == own.ID || run.Bundle != own.Bundle {
		return own.ID, err
	}
	was, err := ArchivedSettings(a, run)
	sameOverrides := was.Seed == own.Seed && was.End == own.End && slices.Equal(was.Set, own.Set)
	if sameOverrides && was.ModelVersion == own.ModelVersion {
		return run.ID, err
	}
	return own.ID, err
}

// Part copies the increments that a part needs and the archive lacks. It returns the numbers of the
// needed increments that are now known to be in the archive, even after an error.
func (c *Copier) Part(ctx context.Context, from *checkpoint.Store, number uint64, part int) ([]uint64, error) {
	p, err := from.Part(number, part)
	if err != nil {
		return nil, err
	}
	chain := Chain(p)
	for i, n := range chain {
		if err := c.to.PutPart(ctx, from, n, part); err != nil {
			return chain[:i], err
		}
	}
	return chain, nil
}

// NoteCopied tells the Copier of increments that another member has copied, so that it can prune
// those whose checkpoints are never committed.
func (c *Copier) NoteCopied(part int, numbers []uint64) {
	for _, n := range numbers {
		c.to.NoteIncrement(n, part)
	}
}

// Commit copies the run's large tables and the recorded files in dir up to their lengths at
// checkpoint m, and commits m in the archive. The parts of m must already be in the archive.
func (c *Copier) Commit(ctx context.Context, from PartReader, m *checkpoint.Manifest, dir string) error {
	r, err := recordingOf(from, m)
	if err != nil {
		return err
	}
	if err := c.run.archiveTables(ctx, c.to.Archive); err != nil {
		return err
	}
	if err := c.agents(ctx, dir, r); err != nil {
		return err
	}
	var files []archive.File
	for _, f := range r.Files {
		if err := c.file(ctx, dir, f); err != nil {
			return err
		}
		files = append(files, archive.File{Name: f.Name, Length: f.Length})
	}
	return c.to.Commit(ctx, m, files)
}

// Prune applies the run's retention to the archive.
func (c *Copier) Prune(ctx context.Context) error { return c.to.Prune(ctx) }

func (c *Copier) file(ctx context.Context, dir string, f record.FileState) error {
	from, known := c.copied[f.Name]
	if !known {
		covered, err := c.to.Covered(ctx, f.Name)
		if err != nil {
			return err
		}
		from = min(covered, c.start[f.Name])
	}
	if from < f.Length {
		in, err := openRecorded(dir, f.Name)
		if err != nil {
			return err
		}
		if err := errors.Join(c.to.PutFile(ctx, c.epoch, f.Name, from, f.Length, in), in.Close()); err != nil {
			return err
		}
	}
	c.copied[f.Name] = max(from, f.Length)
	return nil
}
