package view

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/internal/base/timeheap"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// crossings is the agenda of the times at which the conditions of breakpoints may become true
// between events. A rule schedules an event for such a time. A breakpoint must not change the run,
// so the replay pauses there instead.
type crossings struct {
	// breakpoints holds those that have searches, by ID.
	breakpoints []*breakpoint
	next        map[awaited]crossing
	// agenda also holds times that next has replaced since.
	agenda timeheap.Heap[sim.Time, awaited]
}

// awaited is the condition of one breakpoint on one entity.
type awaited struct {
	// breakpoint is an index into crossings.breakpoints.
	breakpoint int
	entity     sim.EntityID
}

// crossing is an answer of sim.Computed.Crossing.
type crossing struct {
	at      sim.Time
	reaches bool
}

// newCrossings finds the first crossings of all entities of a replay.
func newCrossings(r *replay, all []*breakpoint) (c *crossings, err error) {
	c = &crossings{next: map[awaited]crossing{}}
	c.breakpoints = slices.DeleteFunc(slices.Clone(all), func(b *breakpoint) bool { return b.searches == nil })
	if len(c.breakpoints) == 0 {
		return c, nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	defer recoverStyle(&err)
	now, _ := r.Now()
	for e := range r.Subjects() {
		c.renew(e, now)
	}
	return c, nil
}

// renew finds the next crossings of an entity, and returns the time of the earliest.
func (c *crossings) renew(e node.Subject, now sim.Time) sim.Time {
	earliest := sim.Never
	for i, b := range c.breakpoints {
		if !b.awaits(e.ID, e.Kind) {
			continue
		}
		at, reaches := e.NextCrossing(b.searches[e.Kind], now, b.when.Number)
		at = max(at, now+1)
		c.set(awaited{i, e.ID}, crossing{at, reaches})
		earliest = min(earliest, at)
	}
	return earliest
}

// forget drops the crossings of an entity that is being removed.
func (c *crossings) forget(id sim.EntityID) {
	for i := range c.breakpoints {
		delete(c.next, awaited{i, id})
	}
}

func (c *crossings) set(key awaited, next crossing) {
	if next.at == sim.Never {
		delete(c.next, key)
		return
	}
	if c.next[key].at != next.at {
		c.agenda.Push(next.at, key)
	}
	c.next[key] = next
	// Replaced times in the far future would otherwise pile up, one for each event.
	if len(c.agenda) > 2*len(c.next) {
		c.agenda = c.agenda[:0]
		for key, next := range c.next {
			c.agenda.Push(next.at, key)
		}
	}
}

// earliest returns the time of the next crossing, or sim.Never.
func (c *crossings) earliest() sim.Time {
	for len(c.agenda) > 0 {
		if first := c.agenda[0]; c.next[first.Value].at == first.At {
			return first.At
		}
		c.agenda.Pop()
	}
	return sim.Never
}

// test tests the conditions that are due at the replay's time. If some have become true, it returns
// the first by the ID of its breakpoint, and then by that of its entity. Otherwise hit is 0.
func (c *crossings) test(r *replay) (hit int, entity node.Brief, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	defer recoverStyle(&err)
	now, _ := r.Now()
	var due []awaited
	for c.earliest() <= now {
		due = append(due, c.agenda.Pop())
	}
	slices.SortFunc(due, func(a, b awaited) int {
		return cmp.Or(cmp.Compare(a.breakpoint, b.breakpoint), cmp.Compare(a.entity, b.entity))
	})
	for _, key := range due {
		b := c.breakpoints[key.breakpoint]
		e, _ := r.Subject(key.entity)
		read := b.when.attribute[e.Kind]
		if b.when.becomesTrue(e.Read(read, now-1), e.Read(read, now), c.next[key].reaches) {
			return b.ID, e.Brief(now), nil
		}
	}
	for _, key := range due {
		e, _ := r.Subject(key.entity)
		c.renew(e, now)
	}
	return 0, entity, nil
}

// becomesTrue reports whether the condition becomes true as a value changes within one tick. A value
// that reaches the number on its way has been equal to it, although at no whole tick.
func (c *condition) becomesTrue(before, after float64, reaches bool) bool {
	passes := (before < c.Number && after > c.Number) || (before > c.Number && after < c.Number)
	return !c.holds(before) && (c.holds(after) || (c.Equal && reaches && passes))
}
