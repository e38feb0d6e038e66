package server

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
)

// The members of a job find out that a correction of simnode affects it, since only they have its
// program. Each member copies what it has of the job, and adds its name to the logged sample. The
// member that finds all names there makes the job start again. Every step can be repeated after a
// crash, and no checkpoint is dropped before the last step.

// repeatJob takes this member's next step towards a repeat. logged is the job's sample as the log
// has it, and was describes the job's work. repeatJob returns nil once the log has changed.
func (e *executor) repeatJob(s *task, logged string, was *spotcheck.Sample, d compat.Decision) error {
	job := s.job
	newest := job.Newest()
	if newest != nil && job.Origin(newest) {
		return e.correct(s, spotcheck.ForRepeat(d.Line("the archived run "+job.From.Run)))
	}
	folder := filepath.Join(compat.KeptFolder, fmt.Sprintf("%s@%d", job.ID, job.Begun))
	if !slices.Contains(was.Keepers, e.self) {
		if err := e.keepUncorrected(s, filepath.Join(e.store.dir, folder)); err != nil {
			return &control.Unable{Err: fmt.Errorf("its earlier checkpoints cannot be kept: %w", err)}
		}
		next := *was
		next.Keepers = append(slices.Clip(was.Keepers), e.self)
		e.replaceSample(s, logged, spotcheck.Encode(&next))
		return nil
	}
	if slices.ContainsFunc(job.Members, func(name string) bool { return !slices.Contains(was.Keepers, name) }) {
		return nil
	}
	return e.correct(s, spotcheck.ForRepeat(d.Line(folder+" in the data directories of the job's nodes")))
}

// keepUncorrected copies this node's checkpoints and files of a task's job into a folder.
func (e *executor) keepUncorrected(s *task, folder string) error {
	files, err := e.store.job(s.job.ID)
	if err != nil {
		return err
	}
	return e.withoutStore(s.job.ID, s.job.Epoch, func() error {
		return saved.FillOnce(folder, func(dir string) error {
			return cmp.Or(
				saved.CopyTree(e.checkpointsOf(s.job.ID), filepath.Join(dir, checkpointsDir)),
				saved.CopyTree(filesOf(files), filepath.Join(dir, "results")))
		})
	})
}

// removeUncorrected removes what keepUncorrected has kept of a job.
func (e *executor) removeUncorrected(job string) (err error) {
	dir := filepath.Join(e.store.dir, compat.KeptFolder)
	entries, _ := os.ReadDir(dir) // Most nodes have no such folder.
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), job+"@") {
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, entry.Name())))
		}
	}
	return err
}

// hasTooManyRegions reports whether a correction has lowered the number of regions that a task's
// program allows below that of its epoch.
func (s *task) hasTooManyRegions() bool {
	most := s.plan.MostRegions()
	return most > 0 && most < len(s.job.Owner) && most != s.job.MostRegions
}

// correct ends a task's epoch, and returns once the task is dropped. Unless first is nil, the job
// then starts from its scenario, with that sample.
func (e *executor) correct(s *task, first *spotcheck.Sample) error {
	command := &control.Correct{Job: s.job.ID, Epoch: s.job.Epoch, MostRegions: s.plan.MostRegions()}
	if first != nil {
		command.Sample = spotcheck.Encode(first)
	}
	for range wait.Poll(s.ctx, sampleRetry) {
		// The command fails if another member was faster, and the task is dropped in either case.
		if e.commitCommand(s.ctx, control.Command{Correct: command}) == nil {
			break
		}
	}
	<-s.ctx.Done()
	return errDropped
}
