package session

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/stopwatch"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
)

// saveError marks a checkpoint's error, so that it can be recognised when the engine returns it.
type saveError struct{ error }

// saver connects the engine's checkpoints to the run directory. A run in one process has one part
// and no Raft log, so a checkpoint is committed as soon as that part is written.
type saver struct {
	w         *workspace
	recorder  *record.Recorder
	clock     *stopwatch.Stopwatch
	schedule  *schedule
	number    atomic.Uint64
	requested atomic.Bool
	// chain lists the checkpoints that the next one builds on.
	chain []uint64
	// syncRecording makes the recorded files of the checkpoint in progress durable. It is left to the
	// checkpoint's writer, so that the run does not wait for the disk.
	syncRecording func() error
}

func newSaver(w *workspace, r *record.Recorder, clock *stopwatch.Stopwatch) *saver {
	s := &saver{w: w, recorder: r, clock: clock, schedule: newSchedule(w.policy)}
	s.number.Store(w.writer.After())
	return s
}

// checkpoints returns the options for a run that stops when ctx is done.
func (s *saver) checkpoints(ctx context.Context) *node.Checkpoints {
	return &node.Checkpoints{
		Every: s.schedule.EverySim, Final: true, Closing: s.w.closing,
		Due:    func() bool { return s.requested.Swap(false) || s.schedule.due() },
		Number: func() uint64 { return s.number.Add(1) },
		Snapshot: func() ([]byte, error) {
			state, sync, err := s.recorder.SaveUnsynced()
			if err != nil {
				return nil, saveError{err}
			}
			s.syncRecording = sync
			return state, nil
		},
		Newest: s.newest,
		Save: func(c *node.Capture, recording []byte) error {
			err := s.save(c, recording)
			if err == nil {
				return nil
			}
			// A failure during a stop is reported when the run ends.
			if ctx.Err() == nil && !errors.Is(err, node.ErrOver) {
				s.w.writer.Failed(err, s.retry(c))
			}
			return saveError{err}
		},
	}
}

// retry describes, for a message, when the checkpoint after a failed one will be attempted.
func (s *saver) retry(failed *node.Capture) string {
	if failed.At() == lbts.ClosingTime(s.w.plan.Program.End) {
		return "only if it is given a later end"
	}
	return s.schedule.retry()
}

// newest reads the checkpoint that the run would resume from, if there is one.
func (s *saver) newest(read func(*node.Restore) error) error {
	origins, err := s.w.writer.Origins(context.Background())
	for _, o := range origins {
		if c := s.w.writer.Newest(); c != nil && c.Number == o.Number {
			return o.Read(context.Background(), func(r *node.Restore, _ []byte) error { return read(r) })
		}
	}
	return err
}

// request requests a checkpoint and returns the lowest number that it can have.
func (s *saver) request() uint64 {
	defer s.requested.Store(true)
	return s.number.Load() + 1
}

func (s *saver) save(c *node.Capture, recording []byte) error {
	defer watchSlow(fmt.Sprintf("checkpoint %d at %v is being written", c.Number(), wording.SpokenTime(c.At())), "; the run continues", s.w.Notify)()
	began := time.Now()
	to, err := s.w.writer.Write(c.Number(), 0, s.chain)
	if err != nil {
		return err
	}
	part, err := saved.WritePart(context.Background(), to, c, recording)
	if err != nil {
		return err
	}
	if err := s.syncRecording(); err != nil {
		return err
	}
	err = s.w.writer.CommitAfter(control.Checkpoint{
		Number: c.Number(), At: c.At(), Committed: time.Now().UnixMilli(), Chain: saved.Chain(part), Parts: []control.CheckpointPart{saved.SumUp(part)},
	}, s.clock.Elapsed())
	if err == nil {
		s.chain = saved.Chain(part)
		s.schedule.wrote(time.Since(began))
	}
	return err
}
