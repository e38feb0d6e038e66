package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

const (
	// nodesPrefix begins the names of the folders in a run folder in which nodes keep checkpoints.
	nodesPrefix = "nodes-"
	// originName is the name there of what they go on from.
	originName = "origin"
)

// savedNodes is a run with a folder that node processes carry out. The nodes have an archive in the run folder, from which
// they begin and to which they copy their checkpoints; takeOver makes these the run's own when the folder is opened again.
type savedNodes struct {
	*savedRun
	run     *nodesRun
	archive *archive.Archive
	// newest is the newest checkpoint; nil if there is none.
	newest *checkpoint.Manifest
}

// playOnNodes is play on node processes.
func (r *savedRun) playOnNodes(ctx context.Context) (err error) {
	s := &savedNodes{savedRun: r, newest: r.start}
	err = s.prepare(ctx)
	defer func() {
		if s.archive != nil {
			err = joined(err, s.archive.Close())
		}
	}()
	if err != nil {
		return r.env.stoppedEarly(ctx, r.folder, usageError{err}) // nothing has run
	}
	graceLeft := noteStop(ctx)
	runErr := s.run.whole(ctx)
	s.pass(context.WithoutCancel(ctx))
	r.progress.close()
	if err := r.closeArchive(graceLeft(r.folder.settings.Saving.Grace)); err != nil {
		r.progress.say(fmt.Sprintf("archive %s: %v", r.folder.settings.Saving.Archive, err))
	}
	var unsaved saveError
	switch {
	case errors.Is(runErr, errEarly):
		r.tellStop("stopped before the first event", s.newest)
	case errors.Is(runErr, errStopped):
		r.tellStop("", s.newest)
	case errors.As(runErr, &unsaved):
		r.tellStop(fmt.Sprintf("stopped; the final checkpoint was not written: %v", unsaved.error), s.newest)
	default:
		return runErr
	}
	return errStopped
}

// prepare makes what the nodes begin from and go to, and lets go of the store.
func (s *savedNodes) prepare(ctx context.Context) error {
	r := s.savedRun
	if r.start != nil {
		if err := r.goOn(); err != nil {
			return err
		}
	}
	if err := r.openArchive(ctx); err != nil {
		return err
	}
	s.run = r.onNodes(jobCheckpoints(r.folder.settings.Saving))
	s.run.halt, s.run.look, s.run.complete = s.suspend, s.pass, s.complete
	place, err := os.MkdirTemp(r.folder.dir, nodesPrefix)
	if err != nil {
		return err
	}
	if err := s.handOver(ctx, place); err != nil {
		return errors.Join(err, os.RemoveAll(place))
	}
	if place, err = filepath.Abs(place); err != nil {
		return err
	}
	s.run.args = []string{"--archive", place}
	if s.archive, err = archive.Open(ctx, place); err != nil {
		return err
	}
	err = r.store.Close()
	r.store = nil
	return err
}

// handOver writes what the nodes begin from to their archive and notes in the settings that it is there.
func (s *savedNodes) handOver(ctx context.Context, place string) (err error) {
	r, run := s.savedRun, s.run
	now := &r.folder.settings
	now.Pending, now.After = filepath.Base(place), max(now.After, r.store.Next()-1)
	spec := &run.submission.Spec
	if r.start == nil {
		spec.Seed, spec.End, spec.Set, spec.Record, spec.Pace = now.Seed, now.End, now.Set, now.Record, now.Pace
		if run.submission.Bundle, err = r.folder.bundle(); err != nil {
			return err
		}
		return r.takeDown()
	}
	c, err := newArchiver(ctx, filepath.Join(place, originName), r.folder, r.store, r.dir, nil, nil)
	if err != nil {
		return err
	}
	defer func() { err = joined(err, c.archive.Close()) }()
	if err := c.begin(ctx); err != nil {
		return err
	}
	if err := c.copyAll(ctx, &offered{Manifest: r.start}); err != nil {
		return err
	}
	spec.Seed, spec.End, spec.Set, spec.Record = "", "", nil, "" // the archive has them
	run.submission.From = originName
	return r.takeDown()
}

// jobOfNodes returns the run that nodes have in their archive beside what they went on from, nil if there is none yet.
func jobOfNodes(ctx context.Context, all *archive.Archive) (*archive.Archive, error) {
	names, err := all.Names(ctx)
	for _, name := range names {
		if name != originName {
			return all.Sub(name)
		}
	}
	return nil, err
}

// look looks for a newer checkpoint, and returns the archive that has it if there is one.
func (s *savedNodes) look(ctx context.Context) *archive.Archive {
	job, err := jobOfNodes(ctx, s.archive)
	if err != nil || job == nil {
		return nil
	}
	numbers, err := job.Numbers(ctx)
	if err != nil || len(numbers) == 0 || s.newest != nil && numbers[len(numbers)-1] <= s.newest.Number {
		return nil
	}
	c, err := job.Checkpoint(ctx, numbers[len(numbers)-1])
	if err != nil {
		return nil // the next one comes, or whoever opens the folder says what is wrong
	}
	s.newest = c.Manifest
	return job
}

// pass passes a new checkpoint on to the archive of the run, if it has one.
func (s *savedNodes) pass(ctx context.Context) {
	job := s.look(ctx)
	if job == nil {
		return
	}
	if s.run.trouble != "" && s.newest.Number > s.run.afterwards {
		s.run.trouble = ""
		s.progress.say(fmt.Sprintf("checkpointing recovered: checkpoint %d at %v", s.newest.Number, s.newest.At))
	}
	if s.archiver != nil {
		s.archiver.offerFrom(job, s.newest)
	}
}

// suspend has the nodes take a last checkpoint and waits until it is in their archive. It returns errStopped then, or a
// saveError if that takes longer than the grace.
func (s *savedNodes) suspend(ctx context.Context, p *pack, id string) error {
	grace := s.folder.settings.Saving.Grace
	ctx, cancel := context.WithTimeoutCause(ctx, grace, saveError{fmt.Errorf("timed out after %v", grace)})
	defer cancel()
	err := p.ask(ctx, func(c *api.Client) error {
		err := c.Move(ctx, id, control.Suspending)
		if err != nil && !isConflict(err) {
			return err
		}
		_, err = await(ctx, c, id, func(j *api.JobStatus) (bool, error) {
			switch {
			case j.Phase == control.Initialising:
				return false, errEarly
			case j.Phase == control.Suspended && j.Checkpoint != nil && j.Checkpoint.Archived:
				return false, errStopped
			}
			return j.Phase.Ended(), nil
		})
		return err
	})
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// complete takes down the end of the run. What the recording has in the output folder from before is not needed any
// more.
func (s *savedNodes) complete(reached sim.Time, end *summary.Summary) error {
	data, err := end.JSON()
	if err != nil {
		return err
	}
	if err := s.writeEnd(reached, string(data)); err != nil || s.recording == nil {
		return err
	}
	files, err := record.Files(s.recording)
	for _, f := range files {
		if err := os.Remove(filepath.Join(s.dir, f.Name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return err
}
