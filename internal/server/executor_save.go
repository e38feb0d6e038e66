package server

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/server/internal/replica"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// saves tracks the checkpoints of a task.
type saves struct {
	mu sync.Mutex
	// open holds the checkpoints in progress, by number.
	open map[uint64]*saving
	// chain lists this epoch's committed checkpoints that a later one may build on, oldest first.
	chain []uint64
	// ending counts the committed or abandoned checkpoints whose outcome the regions have yet to
	// note.
	ending sync.WaitGroup
}

// from drops the checkpoints before base from the chain. It returns the remaining ones, on which
// the next checkpoint builds.
func (s *saves) from(base uint64) (chain []uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range s.chain {
		if n >= base {
			chain = append(chain, n)
		}
	}
	s.chain = chain
	return chain
}

// saving is a checkpoint in progress.
type saving struct {
	capture *node.Capture
	cancel  context.CancelCauseFunc
	done    chan struct{}
	part    *checkpoint.Part
	err     error
}

// errAbandoned cancels the writing of an abandoned checkpoint.
var errAbandoned = fmt.Errorf("the checkpoint was abandoned")

// beginSave starts checkpoint n at a cut that has just ended. Unless it returns an error, it calls
// done once this member's part and any copy are durable, or writing them has failed. Without a
// partner, the copy goes to a node that is no member.
func (e *executor) beginSave(
	s *task, n uint64, at sim.Time, partner string,
	done func(p *checkpoint.Part, holder string, err error),
) error {
	// Wait until the regions have noted the outcome of earlier checkpoints. The wait is short: the
	// goroutines of endSave need idle regions, and at a cut all regions are idle.
	s.saves.ending.Wait()
	capture, err := s.part.Checkpoint(n, at)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(s.ctx)
	v := &saving{capture: capture, cancel: cancel, done: make(chan struct{})}
	s.saves.mu.Lock()
	if s.saves.open == nil {
		s.saves.open = map[uint64]*saving{}
	}
	s.saves.open[n] = v
	s.saves.mu.Unlock()
	state := make(chan savedState, 1)
	if s.recording == nil {
		state <- savedState{}
	} else {
		s.recording.put(work{kind: saveWork, at: at, saved: func(r replica.Recorded, err error) { state <- savedState{r, err} }})
	}
	e.group.Go(func() {
		defer close(v.done)
		began, holder := time.Now(), partner
		v.err = guard("a checkpoint", func() (err error) {
			v.part, err = e.save(ctx, s, capture, partner, state)
			return err
		})
		e.noteAttempt(control.StoreAttempt{Job: s.job.ID, Member: e.self, Err: v.err})
		// The checkpoints of a disposable cluster are kept elsewhere.
		if c := e.copies; v.err == nil && partner == "" && c != nil && !c.control.Disposable {
			holder = c.findHolder(ctx, s.job, v.part, began)
		}
		e.awaitKept(ctx, s)
		done(v.part, holder, v.err)
	})
	return nil
}

type savedState struct {
	rec replica.Recorded
	err error
}

// save waits for the state of the recording, and then writes this member's part of a checkpoint.
func (e *executor) save(ctx context.Context, s *task, c *node.Capture, partner string, state <-chan savedState) (*checkpoint.Part, error) {
	select {
	case got := <-state:
		if got.err != nil {
			return nil, fmt.Errorf("the recording cannot be saved: %w", got.err)
		}
		chain := s.saves.from(c.Base())
		return e.storage.save(ctx, s, newPart{capture: c, chain: chain, partner: partner, recorded: got.rec})
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// cancel abandons the writing of all checkpoints in progress.
func (s *saves) cancel() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, v := range s.open {
		v.cancel(errAbandoned)
	}
}

// endSave ends checkpoint n, which was committed if kept is true and abandoned otherwise.
func (e *executor) endSave(s *task, n uint64, kept bool) {
	s.saves.mu.Lock()
	v := s.saves.open[n]
	delete(s.saves.open, n)
	if last := len(s.saves.chain) - 1; kept && (last < 0 || s.saves.chain[last] < n) {
		s.saves.chain = append(s.saves.chain, n)
	}
	s.saves.mu.Unlock()
	if v == nil {
		return
	}
	if !kept {
		v.cancel(errAbandoned)
	}
	s.saves.ending.Add(1)
	e.group.Go(func() {
		defer s.saves.ending.Done()
		<-v.done
		v.cancel(nil)
		if kept && v.err == nil {
			v.capture.Keep()
		} else {
			v.capture.Abandon()
		}
	})
}

// Checkpoint implements control.Executor.
func (e *executor) Checkpoint(n uint64, at sim.Time, partner int) {
	s, err := e.current()
	if err != nil {
		return
	}
	name := ""
	if partner >= 0 {
		name = s.job.Members[partner]
	}
	told := func(p *checkpoint.Part, holder string, err error) {
		if s.ctx.Err() != nil {
			return
		}
		in := control.Saved{Epoch: s.job.Epoch, Number: n}
		if err != nil {
			in.Err = err.Error()
		} else {
			in.Part = saved.SumUp(p)
			in.Part.Partner = holder
		}
		e.input(in)
	}
	if err := e.beginSave(s, n, at, name, told); err != nil {
		told(nil, "", err)
	}
}

// Abandon implements control.Executor.
func (e *executor) Abandon(n uint64) {
	if s, err := e.current(); err == nil {
		e.endSave(s, n, false)
	}
}

// Committed implements control.Executor.
func (e *executor) Committed(n uint64, kept []control.Checkpoint) {
	s, err := e.current()
	if err != nil {
		return
	}
	e.endSave(s, n, true)
	i := slices.IndexFunc(kept, func(c control.Checkpoint) bool { return c.Number == n })
	if i < 0 {
		return
	}
	wall := s.clock.Elapsed()
	job := s.job.ID
	commit := e.storage.committer(s, &kept[i], wall)
	if a := e.archiverFor(s); a != nil {
		a.committed(n, wall)
	}
	e.group.Go(func() {
		if err := commit(); err != nil {
			e.log.Warn("cannot mark a checkpoint as committed on this node", "job", job, "checkpoint", n, "error", err)
		}
	})
}
