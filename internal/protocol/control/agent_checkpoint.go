package control

import (
	"fmt"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/sim"
)

// memberCheckpoint is the last checkpoint that this member started.
type memberCheckpoint struct {
	number uint64
	at     sim.Time
	// open is set until the member learns that the checkpoint is committed or abandoned. abandoned
	// is set if it was abandoned.
	open, abandoned bool
	// stored is the Stored message that was sent, or nil while the part is being written.
	stored *Stored
	// notified is the newest committed checkpoint that the member has seen in the replicated state.
	// It keeps Executor.Committed from being given the same retained checkpoints twice.
	notified uint64
}

// lastCommitted returns the number of the newest checkpoint, or 0.
func (j *Job) lastCommitted() uint64 {
	if c := j.Newest(); c != nil {
		return c.Number
	}
	return 0
}

// active reports whether the member can work on the assignment: its stage is neither Wrecked nor
// Replaced.
func (s *assignment) active() bool { return s.stage != Wrecked && s.stage != Replaced }

// displayStage returns the member's stage for display: Restoring while it restores a checkpoint,
// and otherwise s.stage.
func (s *assignment) displayStage() Stage {
	if s.retrieving && !s.restored && s.active() {
		return Restoring
	}
	return s.stage
}

// startCheckpoint starts a checkpoint at the cut that has just ended. The previous checkpoint may
// still be open on this member, because the cut can overtake its commit in the log or its Abandon.
// It then counts as committed if c.Last names it, and is abandoned otherwise.
func (a *Agent) startCheckpoint(at sim.Time, c Agenda) {
	s := a.assignment
	if s.checkpoint.open && s.checkpoint.number == c.Last {
		s.checkpoint.open = false
		a.exec.Committed(c.Last, nil)
	}
	a.abandon(s.checkpoint.number)
	s.checkpoint = memberCheckpoint{number: c.Save, at: at, open: true, notified: s.checkpoint.notified}
	partner := -1
	if n := len(s.sent); n > 1 {
		partner = (s.me + 1) % n
	}
	a.exec.Checkpoint(c.Save, at, partner)
}

// abandon abandons a checkpoint if it is still open.
func (a *Agent) abandon(number uint64) {
	if s := a.assignment; s.checkpoint.open && s.checkpoint.number == number {
		s.checkpoint.open, s.checkpoint.abandoned = false, true
		a.exec.Abandon(number)
	}
}

// saved sends Stored for this member's part of the open checkpoint.
func (a *Agent) saved(in Saved) {
	s := a.assignment
	if !s.checkpoint.open || s.checkpoint.number != in.Number || s.checkpoint.stored != nil {
		return
	}
	in.Part.Member, in.Part.Boot = a.self, a.boot
	s.checkpoint.stored = &Stored{Number: in.Number, Part: in.Part, Err: in.Err}
	a.sendStored()
}

func (a *Agent) sendStored() {
	m := *a.assignment.checkpoint.stored
	m.Header = a.assignment.header()
	a.sendCoordinator(&m)
}

// committed notifies the executor of a newly committed checkpoint.
func (a *Agent) committed(job *Job) {
	s := a.assignment
	c := job.Newest()
	if c == nil || c.Number <= s.checkpoint.notified || !s.active() || s.stage == Preparing {
		return
	}
	s.checkpoint.notified = c.Number
	if s.checkpoint.number == c.Number {
		s.checkpoint.open = false
	}
	a.exec.Committed(c.Number, job.Checkpoints)
}

// retrieve starts reading the checkpoint that the epoch resumes from, or repeats the earlier
// answer.
func (a *Agent) retrieve() {
	s := a.assignment
	switch {
	case s.restored:
		a.sendCoordinator(&Retrieved{s.header()})
	case s.job.Restore == nil:
		a.fail("internal error: asked to restore a checkpoint in an epoch that starts without one")
	case s.unfit != nil:
		a.sendUnfit()
	case !s.retrieving:
		s.retrieving = true
		a.exec.Retrieve()
	}
}

func (a *Agent) restorePiece(in RestorePiece) {
	s := a.assignment
	if in.To < 0 || in.To >= len(s.sent) || in.To == s.me {
		a.fail(fmt.Sprintf("internal error: a piece of a checkpoint for member %d of %d", in.To, len(s.sent)))
		return
	}
	a.sendMember(in.To, &Restored{s.memberHeader(), in.Data, in.Last})
}

func (a *Agent) takeRestored(from int, m *Restored) {
	s := a.assignment
	if s.job.Restore == nil || s.restored {
		a.fail(fmt.Sprintf("internal error: node %s sent a piece of a checkpoint when none was expected", s.job.Members[from]))
		return
	}
	a.try(a.exec.TakeRestored(from, m.Data, m.Last))
}

func (a *Agent) restoreEnded(in RestoreEnded) {
	s := a.assignment
	switch {
	case in.Err != "":
		s.elsewhere = in.Elsewhere
		a.fail("the checkpoint " + diagnosis.NotRestoredMark + ": " + in.Err)
	case s.retrieving && !s.restored:
		s.restored = true
		a.sendCoordinator(&Retrieved{s.header()})
	}
}

// unreadable sends Unfit for a part that this member cannot read.
func (a *Agent) unreadable(in Unreadable) {
	a.assignment.unfit = &Unfit{Number: in.Number, Part: in.Part, Reason: in.Reason}
	a.sendUnfit()
}

func (a *Agent) sendUnfit() {
	m := *a.assignment.unfit
	m.Header = a.assignment.header()
	a.sendCoordinator(&m)
}
