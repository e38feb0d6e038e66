package queues

import (
	"slices"

	"github.com/simnode/simnode/internal/results/timeshares"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file decides which platforms are machines, and what each is doing.

// workPart is a part that times the work of a machine: a tool, or a resource of its own.
type workPart interface {
	status(p *platform.Platform) workStatus
}

type workStatus struct{ busy, loaded, closed, failed bool }

// toolShop holds all tools of a scenario.
type toolShop []*tool

func (t *tool) status(p *platform.Platform) workStatus {
	state := t.state.Of(p)
	return workStatus{
		busy:   t.isBusy(p),
		loaded: state.Loaded,
		closed: !state.Open || !t.slot.On(p),
		failed: t.slot.Failed(p),
	}
}

func (r *resource) status(p *platform.Platform) workStatus {
	state := r.state.Of(p)
	return workStatus{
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
	// workParts is empty if rules, or the resources of others, time the work.
	workParts []workPart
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
			m.workParts = append(m.workParts, t)
		}
	}
	hasTool := m.workParts != nil
	for _, r := range lending.resources {
		requests := func(t *ticket) bool { return t.For == r.slot.Name() }
		if !hasTool && isOwn(r.slot) && slices.ContainsFunc(m.tickets, requests) {
			m.workParts = append(m.workParts, r)
		}
	}
	// Customers and vehicles use porters too, but they come and go.
	delays := slices.ContainsFunc(m.porters, func(o *porter) bool { return o.slot.DelaysRule() })
	takesTime := delays || m.tickets != nil
	if m.workParts == nil && !(takesTime && slot.Stays()) {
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
	for _, w := range m.workParts {
		s := w.status(p)
		if s.busy {
			return timeshares.Working
		}
		open = open || !s.closed
		heldUp = heldUp || (s.closed && s.loaded)
		failed = failed || s.failed
	}
	rest := timeshares.Other
	if m.workParts == nil {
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
