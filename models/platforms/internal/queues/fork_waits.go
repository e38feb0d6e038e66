package queues

import (
	"slices"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file draws the holds, the patience and the work of parts anew at a fork.

func (r *resource) restarts() bool {
	return slices.Contains([]string{r.Preemption, r.ShiftEnd, r.OnFailure}, restartHold)
}

// declareForks makes the ticket's resources redraw the hold and patience of its requests at a fork.
func (t *ticket) declareForks(request *platform.Member) {
	t.hold = t.slot.Redraws(request, "hold")
	t.patience = t.slot.Redraws(request, "patience")
	owner := func(p *platform.Platform) sim.EntityID { return t.state.Of(p).Owner }
	for _, r := range t.resources {
		if t.hold != nil {
			t.hold.SendsTo(r.slot, owner, t.setHold)
			r.slot.OnFork(func(p *platform.Platform) { r.redrawHolds(p, t) })
		}
		if t.hold != nil && r.restarts() {
			t.hold.RestartsIn(r.slot)
		}
		if t.patience != nil {
			t.patience.SendsTo(r.slot, owner, nil)
			r.slot.OnFork(func(p *platform.Platform) { r.redrawPatience(p, t) })
		}
	}
}

func (t *ticket) setHold(p *platform.Platform, hold sim.Duration) { t.state.Of(p).Loan.Hold = hold }

// redrawHolds redraws the holds of a ticket's requests, whether granted, paused or waiting.
func (r *resource) redrawHolds(p *platform.Platform, t *ticket) {
	for h := range r.holdings(p) {
		if h.Loan.Ticket != t.number {
			continue
		}
		whole, arrival := r.wholeHold(p, &h.Loan)
		earlier := *whole - h.Loan.Hold
		done := earlier + p.Now().Sub(h.Since)
		if hold := t.redrawHold(p, &h.Loan, *whole, max(done, t.hold.Least(p, arrival))); hold != *whole {
			h.Loan.Hold = rest(hold, earlier)
			*whole = hold
			r.endAfter(p, h, rest(hold, done))
		}
	}
	for j := range r.line.each(p) {
		if j.What.Ticket != t.number {
			continue
		}
		if !j.Served {
			j.What.Hold = t.redrawHold(p, &j.What, j.What.Hold, 0)
			continue
		}
		whole, arrival := r.wholeHold(p, &j.What)
		done := *whole - j.What.Hold
		// A hold that was over at its interruption would have finished.
		*whole = t.redrawHold(p, &j.What, *whole, max(done+1, t.hold.Least(p, arrival)))
		j.What.Hold = rest(*whole, done)
	}
}

// rest returns what is left of a length after a time.
func rest(length, done sim.Duration) sim.Duration {
	if length == sim.Forever {
		return length
	}
	return length - done
}

// wholeHold returns the hold with which a request was first granted, and its number in the line if
// the resource can interrupt.
func (r *resource) wholeHold(p *platform.Platform, l *loan) (hold *sim.Duration, arrival int64) {
	in := r.interrupter
	if in == nil {
		return &l.Hold, 0
	}
	all := in.own.Of(p).Begun
	first := &all[in.list.find(p, all, l.id())].Job
	return &first.What.Hold, first.Arrival
}

// redrawHold is called by the owner of the resource.
func (t *ticket) redrawHold(p *platform.Platform, l *loan, was, least sim.Duration) sim.Duration {
	hold := was
	t.hold.AsCaller(p, l.User, func(user *platform.Platform) {
		if t.state.Of(user).Loan.id() == l.id() {
			hold = t.hold.Length(user, was, least)
			t.setHold(user, hold)
		}
	})
	return hold
}

func (r *resource) redrawPatience(p *platform.Platform, t *ticket) {
	for j := range r.line.each(p) {
		if j.What.Ticket != t.number || j.Served { // An interrupted request has no patience any more.
			continue
		}
		t.patience.AsCaller(p, j.What.User, func(user *platform.Platform) {
			if t.state.Of(user).Loan.id() == j.What.id() {
				patience := t.patience.Length(user, lengthOf(j.Since, j.Deadline), p.Now().Sub(j.Since))
				r.line.setDeadline(p, j, j.Since.Add(patience))
			}
		})
	}
}

func lengthOf(from, until sim.Time) sim.Duration {
	if until == sim.Never {
		return sim.Forever
	}
	return until.Sub(from)
}

func (l *line[T]) setDeadline(p *platform.Platform, j *job[T], deadline sim.Time) {
	if deadline != j.Deadline {
		l.cancelExpiry(p, j)
		j.Deadline = deadline
		l.scheduleExpiry(p, j)
	}
}

// declareForks makes the porter's buffers redraw the patience of a command at a fork.
func (o *porter) declareForks(command *platform.Member, direction int) {
	patience := o.slot.Redraws(command, "patience")
	if patience == nil {
		return
	}
	o.patience[direction] = patience
	for _, b := range o.buffers {
		patience.SendsTo(b.slot, func(p *platform.Platform) sim.EntityID { return o.state.Of(p).Owner }, nil)
		b.slot.OnFork(func(p *platform.Platform) {
			waiting := b.state.Of(p).Waiting[direction]
			for i := range waiting {
				if w := &waiting[i]; !w.IsGapInState() && w.Errand.By.Porter == o.number {
					b.redrawPatience(p, w, patience)
				}
			}
		})
	}
}

func (b *buffer) redrawPatience(p *platform.Platform, w *waitingErrand, patience *platform.Redraw) {
	patience.AsCaller(p, w.Errand.By.ID, func(user *platform.Platform) {
		waited := p.Now().Sub(w.Since)
		if length := patience.Length(user, w.Errand.Patience, waited); length != w.Errand.Patience {
			w.Errand.Patience = length
			b.expireAfter(p, w, rest(length, waited))
		}
	})
}

func (t *tool) declareForks(work *platform.Member) {
	if t.takes = t.slot.Redraws(work, "takes"); t.takes == nil {
		return
	}
	if t.ShiftEnd == restartHold || t.OnFailure == restartHold {
		t.takes.RestartsIn(t.slot)
	}
	t.slot.OnFork(t.redrawWork)
}

func (t *tool) redrawWork(p *platform.Platform) {
	state := t.state.Of(p)
	if !state.Loaded {
		return
	}
	done := state.Whole - state.Left
	least := done + min(done, 1) // Work that was over at its interruption would have finished.
	if t.isBusy(p) {
		done = state.Whole - state.End.At.Sub(p.Now())
		least = done
	}
	state.Whole = t.takes.Length(p, state.Whole, max(least, t.takes.Least(p, 0)))
	state.Left = rest(state.Whole, done)
	if t.isBusy(p) {
		p.Context().Cancel(state.End)
		state.End = t.end.Schedule(p.Context(), state.Left, sim.None{})
	}
}

func (d *dispatcher) declareForks(add *platform.Member) {
	d.slot.Adjustable("cost", "queue")
	d.slot.Later(func() {
		patience := d.slot.Redraws(add, "patience")
		if patience == nil {
			return
		}
		patience.Many()
		d.slot.OnFork(func(p *platform.Platform) {
			to := patience.Retime(p)
			for j := range d.line.each(p) {
				d.line.setDeadline(p, j, to(j.Deadline))
			}
		})
	})
}
