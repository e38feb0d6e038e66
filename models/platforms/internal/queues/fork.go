package queues

import (
	"slices"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file declares how parts adjust their states and pending events at a fork.

// noHolding is a special payload of resource.end. Instead of ending a holding, the event applies
// the capacity that a fork has set.
const noHolding = 0

// declareForks lets a fork change the queue limit, and also the capacity if it is a fixed number
// and no rule calls resize.
func (r *resource) declareForks() {
	r.slot.Adjustable("queue")
	r.slot.Later(func() {
		capacity, fixed := r.Capacity.Fixed()
		if !fixed || r.resizing.Used() {
			return
		}
		r.slot.Adjustable("capacity")
		r.slot.OnFork(func(p *platform.Platform) {
			if float64(r.state.Of(p).Capacity) != capacity {
				r.end.Schedule(p.Context(), 0, noHolding)
			}
		})
	})
}

// declareForks makes the ticket's resources redraw the hold and patience of its requests at a fork.
func (t *ticket) declareForks(request *platform.Member) {
	isOwn := func(l *loan) bool { return l.Ticket == t.number }
	// A request that was interrupted has no patience any more.
	awaitsGrant := func(j *job[loan]) bool { return isOwn(&j.What) && !j.Served }
	// A hold that may restart has to be remembered, and so is not memoryless.
	restarts := func(r *resource) bool {
		return r.Preemption == restartHold || r.ShiftEnd == restartHold || r.OnFailure == restartHold
	}
	var hold sim.Duration
	if !slices.ContainsFunc(t.resources, restarts) {
		hold = t.slot.Redraws(request, "hold")
	}
	patience := t.slot.Redraws(request, "patience")
	for _, r := range t.resources {
		if hold > 0 {
			r.slot.OnFork(func(p *platform.Platform) { r.redrawHolds(p, hold, isOwn) })
		}
		if patience > 0 {
			r.slot.OnFork(func(p *platform.Platform) { r.line.redrawPatience(p, patience, awaitsGrant) })
		}
	}
}

// redrawHolds redraws the holds of the chosen loans, both granted and waiting.
func (r *resource) redrawHolds(p *platform.Platform, mean sim.Duration, chosen func(*loan) bool) {
	random := p.Context().Rand()
	for h := range r.holdings(p) {
		if chosen(&h.Loan) {
			r.endAfter(p, h, random.ExpDuration(mean))
		}
	}
	for j := range r.line.each(p) {
		if chosen(&j.What) {
			j.What.Hold = random.ExpDuration(mean)
		}
	}
}

// declareForks lets a fork change a capacity that is fixed.
func (b *buffer) declareForks() {
	resize := platform.DefineEvent(b.slot, "resize", sim.State,
		func(p *platform.Platform, _ sim.None) { b.applyCapacity(p) })
	if _, fixed := b.Capacity.Fixed(); !fixed {
		return
	}
	b.slot.Adjustable("capacity")
	b.slot.OnFork(func(p *platform.Platform) {
		if b.state.Of(p).Capacity != b.whole(p, "capacity", b.Capacity) {
			resize.Schedule(p.Context(), 0, sim.None{})
		}
	})
}

// declareForks makes the porter's buffers redraw the patience of a command at a fork.
func (o *porter) declareForks(command *platform.Member, direction int) {
	mean := o.slot.Redraws(command, "patience")
	if mean == 0 {
		return
	}
	for _, b := range o.buffers {
		b.slot.OnFork(func(p *platform.Platform) {
			waiting := b.state.Of(p).Waiting[direction]
			for i := range waiting {
				if waiting[i].Errand.By.Porter == o.number {
					b.expireAfter(p, &waiting[i], p.Context().Rand().ExpDuration(mean))
				}
			}
		})
	}
}

// declareForks redraws the work at a fork, unless it may restart and so has to be remembered.
func (t *tool) declareForks(work *platform.Member) {
	if t.ShiftEnd == restartHold || t.OnFailure == restartHold {
		return
	}
	mean := t.slot.Redraws(work, "takes")
	if mean == 0 {
		return
	}
	t.slot.OnFork(func(p *platform.Platform) {
		state := t.state.Of(p)
		state.Left = p.Context().Rand().ExpDuration(mean)
		if t.isBusy(p) {
			platform.Reschedule(p, t.end, &state.End, p.Now().Add(state.Left))
		}
	})
}

func (d *dispatcher) declareForks(add *platform.Member) {
	d.slot.Adjustable("cost", "queue")
	d.slot.Later(func() {
		if patience := d.slot.Redraws(add, "patience"); patience > 0 {
			all := func(*job[platform.Message]) bool { return true }
			d.slot.OnFork(func(p *platform.Platform) { d.line.redrawPatience(p, patience, all) })
		}
	})
}

// redrawPatience gives the chosen jobs new deadlines.
func (l *line[T]) redrawPatience(
	p *platform.Platform, mean sim.Duration, chosen func(*job[T]) bool,
) {
	for j := range l.each(p) {
		if chosen(j) {
			l.cancelExpiry(p, j)
			j.Deadline = p.Now().Add(p.Context().Rand().ExpDuration(mean))
			l.scheduleExpiry(p, j)
		}
	}
}
