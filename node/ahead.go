package node

import (
	"slices"
	"sort"

	"github.com/simnode/simnode/node/internal/eventqueue"
	"github.com/simnode/simnode/sim"
)

// In a model whose events either watch or are blind, only blind events affect others, and nothing
// affects a blind event but the earlier events of its own entity. So a region runs its blind events
// ahead of its bound, in order, until one must wait for its entity to watch first. The region then
// affects nobody before the time of that waiting event, which lets the other regions run for many
// lookaheads.
//
// Each such run of blind events is a pass. Between two passes the region has one queue, as always,
// although some of its entities are ahead of the rest.

const (
	// A pass looks twice as far as the last one got, but within these numbers of lookaheads. It holds
	// on to its observations, and reads all events in its span.
	shortestPass, longestPass = 8, 256
	// The next pass waits until the region has handled a number of events, which is measured in
	// eighths of the length of its queue. That number doubles, up to mostRest eighths, while passes
	// gain less than worthwhileLead lookaheads.
	leastRest, mostRest = 1, 256
	worthwhileLead      = 2
)

// ahead is a region's state of running ahead.
type ahead struct {
	// quiet is a time before which the queue holds no blind event.
	quiet sim.Time
	// limit is the time before which events may run ahead in the current time slice. It is 0 in
	// rounds.
	limit sim.Time
	// reached is the time after the last event that has run ahead.
	reached sim.Time
	// The next pass is due from the time retry, and from the event count rested.
	retry  sim.Time
	rested uint64
	rest   uint64
	// span is how far the next pass looks.
	span sim.Duration
	// held holds the observations of the events that have run ahead, until the region catches up.
	held []sim.Observation

	// queue replaces the region's during a pass, and is empty otherwise.
	queue *eventqueue.Queue
	// main is the region's own queue during a pass, and nil otherwise.
	main *eventqueue.Queue
	// watchesAt holds, by slot, the time of the entity's first event that watches.
	watchesAt []sim.Time
	msg       sim.Message
}

func newAhead(r *region) *ahead {
	lookahead := r.world.lookahead
	a := &ahead{queue: eventqueue.New(lookahead.Mul(shortestPass)), rest: leastRest, span: lookahead.Mul(shortestPass)}
	a.queue.Dropped = r.freeBlob
	return a
}

// runAhead makes a pass over the blind events, if one is due. It returns the time at which the time
// slice should end for the next pass.
func (r *region) runAhead() sim.Time {
	a, lookahead := r.ahead, r.world.lookahead
	now := r.queue.Peek()
	if now < a.retry {
		return a.retry
	}
	if r.failure != nil || r.events < a.rested || now == 0 { // all entities start at 0
		return sim.Never
	}
	if limit := min(a.limit, now.Add(a.span)); limit > max(a.quiet, now) {
		r.pass(limit)
		if a.quiet < a.limit {
			a.span = min(max(a.quiet.Sub(now).Mul(2), lookahead.Mul(shortestPass)), lookahead.Mul(longestPass))
		}
		if a.quiet < min(limit, now.Add(lookahead.Mul(worthwhileLead))) {
			a.rest = min(2*a.rest, mostRest)
		} else {
			a.rest = leastRest
		}
		a.rested = r.events + a.rest*uint64(r.queue.Len())/8
	}
	a.retry = now.Add(max(max(a.quiet, now).Sub(now)/2, lookahead))
	return a.retry
}

// pass runs blind events before limit, and sets quiet.
func (r *region) pass(limit sim.Time) {
	a := r.ahead
	r.extractBlind(limit)
	now, nextCount := r.now, r.load.next
	a.main, r.queue = r.queue, a.queue
	r.load.next = sim.Never
	// This is deferred because a handler may fail.
	defer func() {
		r.queue, a.main = a.main, nil
		r.now, r.load.next = now, nextCount
		r.returnLeftovers()
		a.held = append(a.held, r.obs.take()...)
	}()
	for r.events < r.sliceEnd.Load() {
		m := a.queue.Pop(limit)
		if m == nil {
			return
		}
		slot := place(m.Dst).slot()
		switch {
		case !r.isAlive(m) || a.main.IsCancelled(m) || !r.noteRole(m):
			a.main.PutBack(m)
		case a.watchesAt[slot] <= m.Time:
			a.quiet = min(a.quiet, m.Time)
			a.main.PutBack(m)
			return
		default:
			a.msg = *m
			r.handleAhead(&a.msg)
		}
	}
}

// extractBlind moves the blind events before limit to the queue of the pass, and sets watchesAt for
// the times before limit.
func (r *region) extractBlind(limit sim.Time) {
	a := r.ahead
	a.quiet, a.watchesAt = limit, a.watchesAt[:0]
	a.queue.Era = r.queue.Era
	isWanted := func(m *sim.Message) bool { return m.Time < limit && r.isAlive(m) && r.noteRole(m) }
	r.queue.ExtractUntil(limit-1, isWanted, func(m *sim.Message, cancelled bool) bool {
		isTaken := !cancelled && isWanted(m)
		if isTaken {
			a.queue.PutBack(m)
		}
		return isTaken
	})
}

// returnLeftovers moves the events that a pass has left to the region's queue.
func (r *region) returnLeftovers() {
	a := r.ahead
	a.queue.Extract(nil, func(m *sim.Message, cancelled bool) bool {
		r.queue.PutBack(m)
		if cancelled {
			r.queue.Cancel(sim.Ref{At: m.Time, Key: m.Key, Seq: m.Seq}, m.Time-1)
		} else if r.isAlive(m) && r.noteRole(m) {
			a.quiet = min(a.quiet, m.Time)
		}
		return true
	})
	if r.msg == &a.msg { // its handler has failed, and others may fail at the same time
		a.quiet = min(a.quiet, a.msg.Time)
	}
}

// isAlive reports whether the receiver of a queued event still exists.
func (r *region) isAlive(m *sim.Message) bool {
	at := place(m.Dst)
	return at.slot() < r.ents.used && r.ents.at(at.slot()).gen == at.gen()
}

// noteRole reports whether an event is blind. It enters the time of a watching event in watchesAt.
func (r *region) noteRole(m *sim.Message) (isBlind bool) {
	a, slot := r.ahead, place(m.Dst).slot()
	for len(a.watchesAt) <= int(slot) {
		a.watchesAt = append(a.watchesAt, sim.Never)
	}
	if !r.kinds[r.ents.at(slot).kind].watches(m.Event()) {
		return true
	}
	a.watchesAt[slot] = min(a.watchesAt[slot], m.Time)
	return false
}

// handleAhead handles one event of a pass. It needs none of the shortcuts of region.handle.
func (r *region) handleAhead(m *sim.Message) {
	slot := place(m.Dst).slot()
	e := r.ents.at(slot)
	r.currentEvent = currentEvent{msg: m, self: e, slot: slot, now: m.Time}
	r.ahead.reached = max(r.ahead.reached, m.Time+1)
	body := r.slowPath()
	if m.Time != e.last {
		e.last, e.zeroDelays = m.Time, 0
	}
	r.depth = e.zeroDelays
	r.events++
	r.load.countAhead(m.Time)
	e.digest = chain(e.digest, mixHead(m, body)^mixRest(body))
	r.ctx.Begin(m.Time, e.id, &e.rng, m)
	k := &r.kinds[e.kind]
	handler := k.handler(m.Event())
	if handler == nil {
		r.lackHandler()
	}
	handler(r.ctx, k.store.At(e.state), m)
	if e.flags&flagRemoving != 0 {
		r.remove(slot, e)
		r.ahead.watchesAt[slot] = sim.Never
	}
	r.freeBlob(m)
	r.probe.AwaitReader()
	r.msg = nil
}

// cancelAhead is Cancel during a pass. An event of a later time may be in either queue, so the mark
// goes into the one that will have it in the end.
func (r *region) cancelAhead(ref sim.Ref) bool {
	main := r.ahead.main
	if ref.At != r.now {
		return main.Cancel(ref, r.now)
	}
	return !main.IsCancelled(&sim.Message{Key: ref.Key, Seq: ref.Seq}) && r.queue.Cancel(ref, r.now)
}

// release merges the observations in held that precede a time into the observations of a time
// slice.
func (a *ahead) release(obs []sim.Observation, before sim.Time) []sim.Observation {
	due := sort.Search(len(a.held), func(i int) bool { return a.held[i].Time >= before })
	if due == 0 {
		return obs
	}
	own := len(obs)
	obs = append(obs, a.held[:due]...)
	for to, held := len(obs)-1, due; held > 0; to-- {
		if own > 0 && obs[own-1].Time > a.held[held-1].Time {
			own--
			obs[to] = obs[own]
		} else {
			held--
			obs[to] = a.held[held]
		}
	}
	a.held = slices.Delete(a.held, 0, due)
	return obs
}

// nextEffect returns the time before which the region affects no other, unless it receives events.
func (r *region) nextEffect() sim.Time {
	if r.ahead != nil {
		return max(r.ahead.quiet, r.next())
	}
	return min(r.queue.Peek(), r.inputs.at, r.world.actingPhase(r.steps.at))
}

// forgetQuiet resets ahead.quiet at a cut, since arriving entities may have brought blind events.
func (a *ahead) forgetQuiet() { a.quiet, a.retry = 0, 0 }

// needsEffects reports whether any bound follows from scheduler.effects.
func (w *world) needsEffects() bool { return w.runsAhead || w.members != nil }

// setEffect notes the time of a region's next effect, after a time slice.
func (c *scheduler) setEffect(r *region, t sim.Time) {
	before := c.effects.least()
	c.effects.set(r.id, t)
	if r.ahead != nil {
		c.ranAheadTo = max(c.ranAheadTo, r.ahead.reached)
		c.ready.rescan = c.ready.rescan || c.effects.least() != before
	}
}

// resetEffects notes the next effects of all regions. None may be running.
func (c *scheduler) resetEffects() {
	for _, r := range c.own {
		c.setEffect(r, r.nextEffect())
	}
}
