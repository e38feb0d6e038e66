package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// Checkpoints configures when a single-process run takes checkpoints and how they are written. It
// does not affect results.
type Checkpoints struct {
	// Every is the simulated time between checkpoints; 0 disables periodic checkpoints. An unpaced
	// run takes one at each multiple up to its last event, and waits there for the previous one.
	Every sim.Duration
	// Due, if not nil, is polled several times a second and reports whether to take a checkpoint
	// now. A checkpoint that falls due while another is being written is taken afterwards.
	Due func() bool
	// Final makes an interrupted run take a checkpoint when it stops.
	Final bool
	// Whole makes each checkpoint a full one, which needs no earlier one. The run then tracks no
	// changes before its first checkpoint.
	Whole bool
	// Closing makes the run take a checkpoint at lbts.ClosingTime, and wait for it before it ends.
	Closing bool
	// Number returns the number of the next checkpoint, which must exceed all earlier ones.
	Number func() uint64
	// Snapshot returns the state of the sink. It is called when the sink has received exactly the
	// observations before the checkpoint's time. It may be nil if the sink has no state.
	Snapshot func() ([]byte, error)
	// Save writes a checkpoint with Capture.Write and commits it; sink is the result of Snapshot.
	// It runs concurrently with the simulation. An error discards the checkpoint but does not stop
	// the run.
	Save func(k *Capture, sink []byte) error
	// Newest calls read with the newest checkpoint that Save has committed, or else with the one
	// that the run resumed from. If there is neither, it does not call read. The run rolls back to
	// that checkpoint after a jump that the margins do not cover. If Newest is nil or fails, the
	// run rolls back to where it started.
	Newest func(read func(*Restore) error) error
}

// Restore is a checkpoint to resume from.
type Restore struct {
	// At is the checkpoint's simulated time.
	At sim.Time
	// Regions holds the regions of the run that took the checkpoint, in any order.
	Regions []RegionChunks

	// reseed gives every entity a new random stream. Image.Fork sets it.
	reseed bool
	// handover is nil unless the records hold its tickets in place of states.
	handover handover
}

// ErrOver is the error of a checkpoint that was still being written when the run ended.
var ErrOver = errors.New("the run ended before the checkpoint was written")

// saver holds the checkpoint state of a localRun. All fields but the channel are guarded by
// scheduler.mu.
type saver struct {
	Checkpoints
	// wanted is set if the next cut should take a checkpoint.
	wanted bool
	// next is the simulated time of the next periodic checkpoint.
	next sim.Time
	// closeAt is the time of the closing checkpoint until that is taken, and otherwise sim.Never.
	closeAt sim.Time
	// taken is the capture that is waiting for the sink's snapshot, if any.
	taken *Capture
	// saving is the capture that is being written, if any.
	saving *Capture
	// lost is set if the last checkpoint was abandoned because the run ended.
	lost bool
	// saved is closed when the writer of the last checkpoint has finished.
	saved chan struct{}
}

func newSaver(o *Checkpoints, at, end sim.Time) *saver {
	if o == nil {
		return nil
	}
	s := &saver{Checkpoints: *o, next: lbts.NextMultiple(at, o.Every), saved: make(chan struct{})}
	close(s.saved)
	s.closeAt = sim.Never
	if o.Closing && at < lbts.ClosingTime(end) {
		s.closeAt = lbts.ClosingTime(end)
	}
	return s
}

// isBusy reports whether a checkpoint is in progress.
func (s *saver) isBusy() bool { return s.saving != nil || s.taken != nil }

// takesEvery reports whether the run must not skip a periodic checkpoint.
func (c *localRun) takesEvery() bool {
	return c.saver != nil && c.saver.Every > 0 && !c.speed.followsClock()
}

// awaitsCheckpoint reports whether the next periodic checkpoint and the end must wait for the one in
// progress. They do not wait for one that the run has given up.
func (c *localRun) awaitsCheckpoint() bool {
	if !c.takesEvery() || c.interrupted {
		return false
	}
	s := c.saver
	return s.taken != nil || (s.saving != nil && !s.saving.backlog.isGivenUp.Load())
}

// isClosingDue reports whether the run has reached the time of its closing checkpoint.
func (c *localRun) isClosingDue(floor sim.Time) bool {
	s := c.saver
	return s != nil && s.closeAt != sim.Never && floor >= s.closeAt && !c.interrupted
}

// cutForClosing starts the closing checkpoint. It reports false if that has to wait for another.
func (c *localRun) cutForClosing() bool {
	s := c.saver
	if s.isBusy() {
		return false
	}
	at := s.closeAt
	s.closeAt = sim.Never
	s.wanted = true
	c.capture.mayOutlastRun = true
	c.cut(at)
	return true
}

// isDue reports whether a cut at time t takes a checkpoint.
func (s *saver) isDue(t sim.Time) bool {
	if s == nil {
		return false
	}
	if t >= s.next {
		s.wanted = true
		s.next = lbts.NextMultiple(t, s.Every)
	}
	return s.wanted && !s.isBusy()
}

// pollCheckpoint polls Due, and forces a cut if a checkpoint is wanted and none is in progress.
func (c *localRun) pollCheckpoint() {
	s := c.saver
	if s == nil || c.w.fence() == 0 { // nothing can have happened yet
		return
	}
	due := s.Due != nil && s.Due()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.speed.followsClock() && c.pace.IsKept(c.solver.Floor()) {
		c.capture.wasOnPace.Store(true)
	}
	if s.wanted = s.wanted || due; s.wanted && !s.isBusy() && !c.interrupted && !c.over {
		c.setHold(true)
	}
}

// startCheckpoint starts a checkpoint at the cut at time t.
func (c *localRun) startCheckpoint(t sim.Time) {
	s := c.saver
	s.wanted = false
	s.next = lbts.NextMultiple(t, s.Every)
	if !c.speed.followsClock() {
		c.capture.wasOnPace.Store(false)
	}
	k, err := c.beginCheckpoint(t)
	if err != nil {
		c.check(err)
		return
	}
	s.taken = k
	c.notifyFull() // wake deliver, which takes the sink's snapshot
}

// beginCheckpoint is beginCapture for the run's next checkpoint.
func (c *localRun) beginCheckpoint(t sim.Time) (*Capture, error) {
	if c.saver.Whole {
		c.w.trackFromScratch()
	}
	return c.beginCapture(c.saver.Number(), t)
}

// startWriter takes the sink's snapshot and starts a goroutine that writes the waiting capture. The
// sink must have received all observations before the capture's time.
func (c *localRun) startWriter() {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := c.saver
	k := s.taken
	s.taken = nil
	s.saving = k
	s.saved = make(chan struct{})
	done := s.saved
	var state []byte
	var err error
	if s.Snapshot != nil {
		state, err = s.Snapshot()
	}
	go func() {
		defer close(done)
		c.writeCheckpoint(k, state, err)
	}()
}

// writeCheckpoint calls Save, then keeps or abandons the capture. broken is the error from
// Snapshot; if it is not nil, Capture.Write returns it and the capture is abandoned. No error stops
// the run.
func (c *localRun) writeCheckpoint(k *Capture, state []byte, broken error) {
	k.sinkErr = broken
	err := c.saver.Save(k, state)
	if err != nil || broken != nil {
		k.Abandon()
	} else {
		k.Keep()
	}
	c.mu.Lock()
	c.saver.saving, c.saver.lost = nil, errors.Is(err, ErrOver)
	c.changed() // the closing checkpoint may be waiting
	c.mu.Unlock()
}

// finishCheckpoints finishes checkpointing after the run has ended. It waits for the writer,
// abandons a capture whose writer has not started, and takes the final checkpoint if Final is set
// and an interrupt has stopped all regions at the same time.
func (c *localRun) finishCheckpoints() error {
	s := c.saver
	if s == nil {
		return nil
	}
	defer c.countAsCut(time.Now())
	<-s.saved
	if k := s.taken; k != nil {
		s.taken, s.lost = nil, true
		k.Abandon()
	}
	if !s.Final || !c.interrupted || c.stopped || c.failure != nil || c.fault != nil {
		return nil
	}
	if at := c.pacing.cap; at == 0 || at >= c.w.prog.End || c.solver.Floor() < at {
		return nil
	}
	c.mu.Lock() // excludes looks
	for _, r := range c.w.rs {
		c.takeInbox(r)
	}
	k, err := c.beginCheckpoint(c.pacing.cap)
	c.mu.Unlock()
	if err != nil {
		return err
	}
	k.final = true
	var state []byte
	if s.Snapshot != nil {
		if state, err = s.Snapshot(); err != nil {
			return fmt.Errorf("the final checkpoint: %w", err)
		}
	}
	if err := s.Save(k, state); err != nil {
		return fmt.Errorf("the final checkpoint: %w", err)
	}
	k.Keep()
	return nil
}

// restore fills the regions of a run in one process from a checkpoint.
func (w *world) restore(ctx context.Context, from *Restore) error {
	x := newRestorer(w, from.At)
	for _, chunks := range from.Regions {
		if err := x.readRegion(ctx, chunks, x, runDirectly); err != nil {
			return fmt.Errorf("restoring the checkpoint at %v: %w", from.At, err)
		}
	}
	if err := x.addNewEntities(); err != nil {
		return err
	}
	w.finishRestore(from.At)
	if from.reseed {
		if err := w.fork(from.At); err != nil {
			return err
		}
	}
	if w.past.stopAsked {
		w.rs[0].stopAsked = true
	}
	return nil
}
