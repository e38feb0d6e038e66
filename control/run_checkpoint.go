package control

import (
	"fmt"
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// saves is the coordinator's checkpoint state for a run.
type saves struct {
	// due is set while a checkpoint is wanted. pressed is set once the cap has been lowered for it.
	due, pressed bool
	// simAt is the simulated time at which the next checkpoint is due, or sim.Never.
	simAt sim.Time
	// since is when the last checkpoint was committed, or when this coordinator took over.
	// notBefore is the earliest time for a retry after an abandoned checkpoint.
	since, notBefore time.Duration
	// number is the number requested from the log for the next checkpoint, or 0. used is the
	// highest number with which a checkpoint was started.
	number, used uint64
	// final is the number of the checkpoint that suspends the job, once it is committed.
	final  uint64
	asking asking
	open   *opened
}

// unsaved records the last abandoned checkpoint until a later one is committed. It outlives the
// epoch, because the cause usually does too.
type unsaved struct {
	job    string
	number uint64
	why    string
}

// over reports whether the record is obsolete: job is a different job, or has committed a later
// checkpoint.
func (u *unsaved) over(job *Job) bool { return job.ID != u.job || job.lastCommitted() > u.number }

// opened is a checkpoint in progress.
type opened struct {
	number uint64
	at     sim.Time
	begun  time.Duration
	// asked is set if Job.Asked was set when the checkpoint started, and final if the job was
	// suspending.
	asked, final bool
	// handOver is set if the next epoch is to resume from this checkpoint.
	handOver bool
	// cost is the wall time from the start until all parts were durable. It is negative if another
	// coordinator started the checkpoint.
	cost time.Duration
}

// asking records the name and time of the last proposal.
type asking struct {
	what string
	at   time.Duration
}

// inEpoch returns the number of the newest checkpoint committed in this epoch, or 0.
func (r *run) inEpoch() uint64 {
	if c := r.job.Newest(); c != nil && c.Epoch == r.job.Epoch {
		return c.Number
	}
	return 0
}

// savedAt returns the time of the newest checkpoint, or -1 if there is none.
func (r *run) savedAt() sim.Time {
	if c := r.job.Newest(); c != nil {
		return c.At
	}
	return -1
}

// saveCap records and returns the first simulated time after t at which a checkpoint is due.
func (r *run) saveCap(t sim.Time) sim.Time {
	r.saves.simAt = lbts.NextMultiple(t, r.job.Spec.Checkpoints.EverySim)
	return r.saves.simAt
}

// schedule decides whether a checkpoint is due, and reserves a number for it in the log.
func (c *Coordinator) schedule(floor sim.Time) {
	r := c.run
	s, spec := &r.saves, &r.job.Spec.Checkpoints
	if r.halted || r.failure != nil || s.open != nil || r.job.Phase == Initialising || floor >= r.shape.End {
		s.due = false
		return
	}
	// A run that has not advanced since its last checkpoint needs no new one, and neither does a
	// run that is held at its start.
	wall := spec.Every > 0 && floor > r.savedAt() && (floor > 0 || !r.steered) && c.clock.now-s.since >= r.job.saveEvery()
	s.due = c.clock.now >= s.notBefore && (wall || r.handOverDue() || r.job.Asked || r.job.Phase == Suspending || s.simAt <= floor)
	if (s.due || spec.EverySim > 0) && !r.numbered() {
		c.takeNumber()
	}
}

// takeNumber proposes to reserve the next checkpoint number.
func (c *Coordinator) takeNumber() {
	r := c.run
	s := &r.saves
	if s.number <= max(r.job.Begun, s.used) {
		s.number = max(r.job.Begun, s.used) + 1
	}
	c.proposeBy(&s.asking, fmt.Sprintf("begin/%s/%d/%d", r.job.ID, r.job.Epoch, s.number),
		Command{Begin: &Begin{Job: r.job.ID, Epoch: r.job.Epoch, Number: s.number}})
}

// numbered reports whether the log has reserved an unused number for the next checkpoint.
func (r *run) numbered() bool { return r.saves.number > r.saves.used && r.saves.number == r.job.Begun }

// ready reports whether a checkpoint is due and can be taken at the next cut.
func (r *run) ready() bool { return r.saves.due && r.numbered() }

// press brings the next cut forward, to the largest bound granted, if a checkpoint is ready.
func (r *run) press() {
	if r.ready() && !r.saves.pressed {
		r.saves.pressed = true
		r.cutSoon()
	}
}

// openSave resets the agenda for the cut that is starting, and adds a checkpoint if one is ready.
func (c *Coordinator) openSave() {
	r := c.run
	r.agenda = Agenda{Last: r.inEpoch()}
	if !r.ready() {
		return
	}
	s := &r.saves
	s.open = &opened{number: s.number, at: r.cutAt, begun: c.clock.now, asked: r.job.Asked, final: r.job.Phase == Suspending, handOver: r.handOverDue()}
	s.used = s.number
	r.agenda.Save = s.number
	for i := range r.members {
		r.members[i].stored = nil
	}
	c.counts.Saves++
}

// saving advances the checkpoint in progress. It proposes the commit once all parts are stored, and
// abandons the checkpoint on an error or a timeout.
func (c *Coordinator) saving() {
	r := c.run
	s := &r.saves
	o := s.open
	if o == nil || r.step != going && r.step != cutting {
		return
	}
	if r.job.lastCommitted() >= o.number {
		s.open = nil
		s.since = c.clock.now
		r.handOver.stored = o.handOver
		if o.final {
			s.final = o.number
		}
		c.note(Info, fmt.Sprintf("checkpoint %d at %v is committed", o.number, o.at), "job", r.job.ID)
		return
	}
	commit := &Commit{Job: r.job.ID, Asked: o.asked, Checkpoint: Checkpoint{Number: o.number, Epoch: r.job.Epoch, At: o.at, Recorder: r.job.Recorder}}
	for i := range r.members {
		x := r.members[i].stored
		if x == nil || x.Number != o.number {
			continue
		}
		if x.Err != "" {
			c.giveUp(fmt.Sprintf("node %s cannot store its part: %s", r.members[i].name, x.Err))
			return
		}
		commit.Checkpoint.Parts = append(commit.Checkpoint.Parts, x.Part)
	}
	if len(commit.Checkpoint.Parts) < len(r.members) {
		if c.clock.now-o.begun >= c.cfg.SaveWait {
			c.giveUp(fmt.Sprintf("it was not durable everywhere after %v", c.cfg.SaveWait))
		}
		return
	}
	if o.cost == 0 {
		o.cost = max(c.clock.now-o.begun, time.Millisecond)
	}
	commit.Checkpoint.Cost = int64(max(o.cost, 0) / time.Millisecond)
	if err := c.checkCommit(commit); err != nil {
		c.giveUp("internal error: " + err.Error())
		return
	}
	c.proposeBy(&s.asking, fmt.Sprintf("commit/%s/%d/%d", r.job.ID, r.job.Epoch, o.number), Command{Commit: commit})
}

// checkCommit returns an error if the log would refuse the checkpoint's contents.
func (c *Coordinator) checkCommit(x *Commit) error {
	if err := x.check(); err != nil {
		return err
	}
	if err := x.Checkpoint.fits(c.run.job); err != nil {
		return err
	}
	_, err := c.run.job.chain(&x.Checkpoint)
	return err
}

// giveUp abandons the checkpoint in progress, whose commit must not have been proposed. The run
// continues, and the next checkpoint is tried after Config.RetryAfter.
func (c *Coordinator) giveUp(why string) {
	r := c.run
	s := &r.saves
	number := s.open.number
	if s.open.handOver {
		c.postponeHandOver()
	}
	s.open, s.notBefore = nil, c.clock.now+c.cfg.RetryAfter
	c.counts.Abandoned++
	for i := range r.members {
		r.members[i].stored = nil
		c.send(i, &Abandon{c.header(), number})
	}
	known := why == c.unsaved.why
	c.unsaved = unsaved{r.job.ID, number, why}
	if !known {
		c.note(Alarm, fmt.Sprintf("checkpoint %d was abandoned, the run continues: %s", number, why), "job", r.job.ID)
	}
}

// inherit takes over a checkpoint that the previous coordinator started, as described by the
// members' Frozen messages.
func (c *Coordinator) inherit() {
	r := c.run
	s := &r.saves
	newest := r.job.lastCommitted()
	for i := range r.members {
		f := r.members[i].frozen
		s.used = max(s.used, f.Save, f.CutAgenda.Save)
		if f.CutNumber == r.cut {
			r.agenda = f.CutAgenda
		}
		if f.Save > newest && (s.open == nil || f.Save > s.open.number) {
			s.open = &opened{number: f.Save, at: f.SaveAt, begun: c.clock.now, cost: -1}
		}
	}
	if n := r.agenda.Save; n > newest && r.cut > 0 && (s.open == nil || n > s.open.number) {
		s.open = &opened{number: n, at: r.cutAt, begun: c.clock.now, cost: -1}
	}
	if s.open == nil {
		return
	}
	for i := range r.members {
		m := &r.members[i]
		if f := m.frozen; f.Save == s.open.number && f.SaveGivenUp {
			c.giveUp(fmt.Sprintf("node %s reports that the previous coordinator abandoned it", m.name))
			return
		}
	}
}

// suspended proposes the phase Suspended once a suspending job's final checkpoint is committed, and
// reports whether that point has been reached.
func (c *Coordinator) suspended() bool {
	r := c.run
	if r.job.Phase != Suspending || r.saves.final == 0 {
		return false
	}
	c.propose(fmt.Sprintf("suspended/%s/%d", r.job.ID, r.job.Epoch), Command{Move: &Move{Job: r.job.ID, To: Suspended, Epoch: r.job.Epoch}})
	return true
}
