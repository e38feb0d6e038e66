package server

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/sim"
)

// journals keeps the journals of a node's tasks and replays up to date with the replicated state.
type journals struct {
	mu sync.Mutex
	// jobs holds the ID of each journal's job.
	jobs map[*sim.Journal]string
}

// open returns the journal of a job with a table of inputs, which follows the job's gate until ctx
// is done. job returns the job as the replicated state has it.
func (s *journals) open(ctx context.Context, id string, job func(id string) *control.Job, table *sim.Journal) (*sim.Journal, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := job(id)
	if now == nil || now.Gate == nil {
		return nil, errNoInputs(id)
	}
	j := now.Gate.Journal(table)
	if s.jobs == nil {
		s.jobs = map[*sim.Journal]string{}
	}
	s.jobs[j] = id
	context.AfterFunc(ctx, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.jobs, j)
	})
	return j, nil
}

func errNoInputs(job string) error {
	return fmt.Errorf("%s has ended and the cluster no longer has its inputs: fetch its results, "+
		"and run the as-run.yaml that they include", job)
}

// update is called with every new state.
func (s *journals) update(state *control.State) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for j, id := range s.jobs {
		if job := state.Job(id); job != nil {
			job.Gate.Update(j)
		}
	}
}

// archivedGate returns the gate of a job that resumes from a checkpoint of an archived run,
// whose recording holds the inputs so far.
func (b backend) archivedGate(ctx context.Context, from *control.Origin, terms []gate.Terms) (state *gate.State, err error) {
	parent := filepath.Join(b.config.Dir, fetchedDir)
	if err := os.MkdirAll(parent, 0o700); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(parent, "inputs")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	number := from.Checkpoint.Number
	_, err = b.exec.archive.inRun(ctx, b.exec.archive.times.Copy, from.Run, func(ctx context.Context, a *archive.Archive) (err error) {
		state, err = saved.ArchivedGate(ctx, a, number, terms, checkpoint.Options{Dir: filepath.Join(dir, "part"), Log: b.log})
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("the inputs in checkpoint %d of archived run %s cannot be read: %w", number, from.Run, err)
	}
	return state, nil
}
