package queues

import (
	"slices"

	"github.com/simnode/simnode/internal/timeshares"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file decides which platforms are machines, and what each is doing.

// worker is a part that times the work of a machine: a tool, or a resource of its own.
type worker interface {
	status(p *platform.Platform) workerStatus
}

type workerStatus struct{ busy, loaded, closed, failed bool }

// toolShop holds all tools of a scenario.
type toolShop []*tool

func (t *tool) status(p *platform.Platform) workerStatus {
	state := t.state.Of(p)
	return workerStatus{
		busy:   t.isBusy(p),
		loaded: state.Loaded,
		closed: !state.Open || !t.slot.On(p),
		failed: t.slot.Failed(p),
	}
}

func (r *resource) status(p *platform.Platform) workerStatus {
	state := r.state.Of(p)
	return workerStatus{
		busy:   state.Busy > 0,
		loaded: len(r.line.jobs(p)) > 0,
		closed: state.Capacity == 0 || !r.slot.On(p),
		failed: r.slot.Failed(p),
	}
}

// machine holds the parts of one template. Porter i has bit i of the notes, which is set for a put.
type machine struct {
	platform.Machine
	porters []*porter
	tickets []*ticket
	// workers is empty if rules, or the resources of others, time the work.
	workers []worker
}

// findMachine declares the porter's template as a machine, if it is one. It is for Slot.Later.
func (o *porter) findMachine() {
	slot := o.slot
	isOwn := func(other *platform.Slot) bool { return other.Template() == slot.Template() }
	m := &machine{}
	for _, other := range o.stocking.porters {
		if isOwn(other.slot) {
			m.porters = append(m.porters, other)
		}
	}
	if m.porters[0] != o {
		return
	}
	lending := platform.Shared[lending](slot)
	for _, t := range lending.tickets {
		if isOwn(t.slot) {
			m.tickets = append(m.tickets, t)
		}
	}
	for _, t := range *platform.Shared[toolShop](slot) {
		if isOwn(t.slot) {
			m.workers = append(m.workers, t)
		}
	}
	hasTool := m.workers != nil
	for _, r := range lending.resources {
		requests := func(t *ticket) bool { return t.For == r.slot.Name() }
		if !hasTool && isOwn(r.slot) && slices.ContainsFunc(m.tickets, requests) {
			m.workers = append(m.workers, r)
		}
	}
	// Customers and vehicles use porters too, but they come and go.
	delays := slices.ContainsFunc(m.porters, func(o *porter) bool { return o.slot.DelaysRule() })
	takesTime := delays || m.tickets != nil
	if m.workers == nil && !(takesTime && slot.Stays()) {
		return
	}
	for i, own := range m.porters {
		own.machine = &m.Machine
		own.putBit = 1 << i
	}
	m.Doing = m.doing
	m.Suppliers = o.stocking.suppliers
	slot.CountAsMachine(&m.Machine)
}

// noteDirection tells a machine whether the porter's new errand is a put.
func (o *porter) noteDirection(p *platform.Platform, puts bool) {
	switch notes := o.machine.Notes(p); {
	case notes == nil:
	case puts:
		*notes |= o.putBit
	default:
		*notes &^= o.putBit
	}
}

// doing returns the first activity that applies.
func (m *machine) doing(p *platform.Platform) timeshares.Activity {
	var open, heldUp, failed bool
	for _, w := range m.workers {
		s := w.status(p)
		if s.busy {
			return timeshares.Working
		}
		open = open || !s.closed
		heldUp = heldUp || (s.closed && s.loaded)
		failed = failed || s.failed
	}
	rest := timeshares.Other
	if m.workers == nil {
		slot := m.porters[0].slot
		open, failed = slot.On(p), slot.Failed(p)
		rest = timeshares.Working
	}
	var errands uint32
	for _, o := range m.porters {
		if o.state.Of(p).Owner != 0 {
			errands |= o.putBit
		}
	}
	switch {
	case !open || heldUp:
		return timeshares.OffShift
	case failed:
		return timeshares.Broken
	case errands&*m.Notes(p) != 0:
		return timeshares.Blocked
	case errands != 0:
		return timeshares.Starved
	case slices.ContainsFunc(m.tickets, func(t *ticket) bool { return t.waits(p) }):
		return timeshares.Waiting
	}
	return rest
}

// suppliers implements platform.Machine.Suppliers, from the users that the buffers remember.
func (all *stocking) suppliers(f *sim.Final) map[sim.EntityID][]sim.EntityID {
	suppliers := map[sim.EntityID][]sim.EntityID{}
	for _, b := range all.buffers {
		b.slot.Each(f, func(p *platform.Platform) {
			users := b.state.Of(p).Users
			for _, consumer := range users[getting] {
				for _, supplier := range users[putting] {
					suppliers[consumer.ID] = append(suppliers[consumer.ID], supplier.ID)
				}
			}
		})
	}
	return suppliers
}
