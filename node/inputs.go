package node

import (
	"context"
	"sort"

	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/sim"
)

// Every region reads the whole journal, and queues the inputs of a time for its own entities just
// before it runs that time. So no input is pending at a cut, and checkpoints, migration and frames
// know nothing of them. The fence counts as the time of the next input, since one may still be
// added there. A region's next event time therefore never has to go back.

// inputCursor is a region's place in the journal.
type inputCursor struct {
	// at is the time of the next input, or the fence. It is Never without a journal.
	at sim.Time
	// from is the time before which the region has dealt with all inputs, and taken is the number
	// of those inputs.
	from  sim.Time
	taken int
	// final and fence are what the journal held when it was last read.
	final []sim.Input
	fence sim.Time
	msg   sim.Message
}

// seek moves to the first input at or after t.
func (c *inputCursor) seek(j *sim.Journal, t sim.Time) {
	*c = (inputCursor{at: sim.Never, from: t})
	if j != nil {
		c.at = t
		c.read(j)
	}
}

// refresh reads the journal again if its fence has risen.
func (c *inputCursor) refresh(j *sim.Journal) {
	if j.Fence() != c.fence {
		c.read(j)
	}
}

// read finds the cursor's place by time, since the journal may have rolled over. A cursor that the
// journal has left behind stays where it is, and so holds its region rather than skip inputs.
func (c *inputCursor) read(j *sim.Journal) {
	final, fence := j.Final()
	if c.at < j.Forgotten().Before {
		return
	}
	c.final, c.fence = final, fence
	c.taken = sort.Search(len(final), func(i int) bool { return final[i].Time >= c.from })
	c.settle()
}

func (c *inputCursor) settle() {
	c.at = max(c.fence, c.from)
	if c.taken < len(c.final) {
		c.at = c.final[c.taken].Time
	}
}

// runWithInputs does the work of region.run while inputs may come before bound.
func (r *region) runWithInputs(bound sim.Time, budget uint64) {
	c, first := &r.inputs, r.events
	c.refresh(r.world.prog.Journal)
	for {
		if r.nextEvent() < c.at {
			r.runEvents(min(bound, c.at), budget-min(budget-1, r.events-first))
		}
		if c.at >= bound || c.taken == len(c.final) || r.nextEvent() < c.at || r.events >= r.sliceEnd.Load() {
			return
		}
		r.queueInputs()
		// An image may be taken while no event of a time has run, and must hold no input.
		for before := r.events; r.events == before && r.nextEvent() == r.now; {
			r.sliceEnd.CompareAndSwap(0, before+1)
			r.runEvents(r.now+1, 1)
		}
	}
}

// queueInputs queues the next inputs, all of one time, whose receivers the region has. No region
// can tell whether another has a receiver. So region 0 counts every input as dropped, and the one
// that queues it takes that back: the sum of the counts is right.
func (r *region) queueInputs() {
	c := &r.inputs
	if len(r.steps.unfiled) > 0 {
		r.file()
	}
	for rank := 0; c.taken < len(c.final) && c.final[c.taken].Time == c.at; c.taken++ {
		for row := range journal.Rows(&c.final[c.taken]) {
			r.queueInput(row, rank)
			rank++
		}
	}
	r.queueFall(c.at)
	// A cut must come later, even if nothing was queued: a receiver might migrate here.
	r.now, c.from = c.at, c.at+1
	c.settle()
}

func (r *region) queueInput(in *sim.Input, rank int) {
	w, m := r.world, &r.inputs.msg
	if journal.IsStretch(in) {
		return
	}
	if r.id == 0 {
		r.dropped++
	}
	at := w.dir.find(in.Entity)
	if at.region() == r.id && w.isHere(at, in.Entity) && w.prog.InputEvent(m, r, r.ents.at(at.slot()).kind, in, rank) {
		m.Dst = uint64(at)
		r.queue.Push(m)
		r.dropped--
	}
}

// queueFall queues an event for each of the region's entities whose periods get shorter at time t,
// so that the entity brings its periodic events forward. Like a start, the event has the sequence
// number 0.
func (r *region) queueFall(t sim.Time) {
	declared := &r.world.declared.Stretch
	if declared.Falls == nil {
		return
	}
	kinds := sim.KindSet(declared.Falls(int64(t)))
	if kinds == 0 {
		return
	}
	if r.ents.byKind == nil {
		r.ents.indexKinds(len(r.kinds))
	}
	m := &r.inputs.msg
	*m = sim.Message{Time: t, Seq: uint64(declared.Event)}
	for _, member := range r.members(kinds, nil) {
		m.Key, m.Dst = sim.MakeKey(sim.System, sim.EntityID(member.Lot)), member.Value
		r.queue.Push(m)
	}
}

// fence returns the time at and after which no event may run yet.
func (w *world) fence() sim.Time { return w.prog.Journal.Fence() }

// watchFence makes the workers go on whenever the fence has risen, until stop is called.
func (c *scheduler) watchFence(raised func()) (stop func()) {
	return c.w.prog.Journal.Watch(func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if !c.over {
			raised()
			c.changed()
		}
	})
}

// Arrival says how far a run has come, for its participants.
type Arrival struct {
	// Now is the time before which all events have run, and the sink has all observations.
	Now sim.Time
	// Ending is set if the run is complete at Now, and waits only for its participants to leave.
	Ending bool
}

// lensState is the state for which the users of a Lens wait. Only the goroutine of Run sets it.
type lensState struct {
	Arrival
	attached bool
}

// Await waits until the run has reached t or is ending, or ctx is done, and says how far the run
// has come. It returns without delay for the fence, and within a tenth of a second for other times.
func (l *Lens) Await(ctx context.Context, t sim.Time) Arrival {
	s, _ := l.state.Await(ctx, func(s lensState) bool { return (s.attached && s.Now >= t) || s.Ending })
	return s.Arrival
}

// Arrival says how far the run has come.
func (l *Lens) Arrival() Arrival { return l.state.Get().Arrival }

// attach makes the lens show a run.
func (l *Lens) attach(c *localRun) {
	l.run.Store(&shownRun{local: c})
	l.arrive(l.Arrival())
}

// arrive notes how far the run has come. The time does not go back with a rollback.
func (l *Lens) arrive(a Arrival) {
	if a.Now >= l.Arrival().Now {
		l.state.Set(lensState{a, true})
	}
}

// rest triggers a delivery of the observations as soon as the run has to wait for the fence or for
// its pace.
func (c *localRun) rest() {
	at := min(c.reached(), c.w.fence())
	if c.rested != at && (at == c.w.fence() || c.speed.followsClock()) {
		c.rested = at
		c.notifyFull()
	}
}

// fenceRaised lets the run go on towards the new fence.
func (c *localRun) fenceRaised() {
	c.updateCap()
	if c.speed.followsClock() {
		c.notifyFull() // the alarm depends on the fence
	}
}

// awaitsLeaving reports whether a complete run must wait for its participants to leave, so that
// they can read its end.
func (c *localRun) awaitsLeaving(end sim.Time) bool {
	if c.interrupted || c.until < c.w.prog.End || c.w.fence() == sim.Never {
		return false
	}
	if c.endingAt != end {
		c.endingAt = end
		c.noteStanding()
		c.notifyFull()
	}
	return true
}
