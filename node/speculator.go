package node

import (
	"reflect"
	"unsafe"

	"github.com/simnode/simnode/node/internal/undo"
	"github.com/simnode/simnode/sim"
)

// speculator runs the events of one region in a window, and is the sim.Engine of their handlers.
// This file has the passes. The others have the actions of handlers, the view, and undo and commit.
type speculator struct {
	_ padding
	// region is not embedded, so that a new action does not compile until it has its undo here.
	region *region
	shared *roundRegion
	rounds *rounds
	// copies says, by kind, how a state is saved.
	copies []stateCopy
	// onlySafeAt is the time of the last event that has failed or taken long. No later window runs it.
	onlySafeAt sim.Time

	// floor is the time at which the window begins, and end where it ends unless its edge is lowered.
	floor, end sim.Time
	// pass counts the passes of all windows, and firstPass is the first of this one.
	pass, firstPass uint32
	// mostAttempts limits the length of attempts, and firstOfPass is its length at the start of the pass.
	mostAttempts, firstOfPass int
	spareBlobs                spareBlobs
	agenda
	windowLog
	windowView
	post
	_ padding
}

// stateCopy says how the states of a kind are saved.
type stateCopy struct {
	// layout is nil if the state fits into an attempt. words is then the size of the state.
	layout *undo.Layout
	words  int
	// isImpossible is set for a state that cannot be saved, and onGrid if a handler can change the
	// entity's place.
	isImpossible, onGrid bool
}

func newStateCopy(t reflect.Type, onGrid bool) stateCopy {
	layout := undo.LayoutOf(t)
	if layout.IsFlat() && t.Size()%8 == 0 && t.Size() <= 8*smallStateWords && !onGrid {
		return stateCopy{words: int(t.Size() / 8)}
	}
	return stateCopy{layout: layout, onGrid: onGrid}
}

func newSpeculator(p *roundRegion) *speculator {
	w := p.region.world
	s := &speculator{region: p.region, shared: p, rounds: p.rounds, onlySafeAt: -1, post: newPost(w.regions)}
	s.metresPerY = metresPerY(w.prog.Space)
	for _, k := range w.prog.Kinds {
		// A model's own encoding may lose something, and must not make results depend on speculation.
		how := stateCopy{layout: new(undo.Layout), isImpossible: true}
		if !k.Tiles && !k.HasStateCodec() {
			how = newStateCopy(k.StateType(), k.Leave != nil)
		}
		s.copies = append(s.copies, how)
	}
	return s
}

// open starts a window. No region has an event before floor, and all that was sent has arrived.
func (s *speculator) open(floor, end sim.Time, mostAttempts int) {
	r := s.region
	s.floor, s.end = floor, end
	s.mostAttempts, s.firstPass = mostAttempts, s.pass+1
	s.rounds.lowerEdge(s.firstObstacle(floor))
	s.agenda.begin()
	s.beginLog(floor)
	s.openView(floor)
	r.speculating = s
	r.ctx.Seal()
	r.ctx.Redirect(s)
}

// firstObstacle returns the time of the first thing that the region cannot do in a window, such as
// an input, a phase or a write that becomes visible.
func (s *speculator) firstObstacle(floor sim.Time) sim.Time {
	r := s.region
	if t := min(r.inputs.at, r.steps.at); t <= floor {
		return t
	}
	if p := r.world.prog; r.next() == r.now && (p.HasClaims || len(p.Tiles) > 0) {
		return r.now // an undo would make the context forget who has won the claims of this instant
	}
	r.applyWrites(floor)
	t := min(r.inputs.at, r.steps.at, r.tiles.due)
	if s.onlySafeAt >= floor {
		t = min(t, s.onlySafeAt)
	}
	return t
}

// runPass applies the notices of the pass before, and then runs all waiting events before the edge.
func (s *speculator) runPass() {
	r := s.region
	s.pass++
	defer s.sendNotices() // a handler may exit the goroutine
	if s.firstOfPass = len(s.attempts); s.firstOfPass > 0 {
		r.ctx.ForgetUndone()
	}
	s.takeNotices()
	if s.hasWaiting() {
		s.runWaiting()
	}
}

// runWaiting runs the waiting events in event order. An event that fails is only postponed, since the
// cause may be a message that has not arrived yet. All events before it have run by then.
func (s *speculator) runWaiting() {
	r := s.region
	defer func() {
		cause := recover()
		if r.msg != nil {
			s.states.KeepChanges()
			s.postpone()
			s.onlySafeAt = r.now
		} else if cause != nil {
			panic(cause) // outside a handler, this is a bug in the engine
		}
		s.tookQueue = true
		if r.failure != nil {
			s.rounds.lowerEdge(r.failure.Time)
		}
		r.msg, r.failure = nil, nil
	}()
	r.probe.Enter()
	defer r.probe.Leave()
	r.sliceEnd.Store(0)
	for i := s.nextWaiting(); i >= 0; i = s.nextWaiting() {
		ev := &s.events[i]
		if ev.status != waiting {
			continue
		}
		if r.events >= r.sliceEnd.Load() && !s.mayGoOn() {
			s.rounds.lowerEdge(ev.msg.Time)
		}
		if ev.msg.Time >= s.rounds.readEdge() {
			break
		}
		s.handle(i, ev)
	}
}

// laterPasses is the factor by which the passes after the first may exceed the limits of the log.
const laterPasses = 2

// mayGoOn reports whether the log has room and the window has time, and says when to ask again.
func (s *speculator) mayGoOn() bool {
	r, factor := s.region, 1
	if s.pass != s.firstPass {
		factor = laterPasses
	}
	room := factor*s.mostAttempts - len(s.attempts)
	r.sliceEnd.Store(r.events + uint64(max(room, 0)))
	r.probe.AwaitReader()
	hasRoom := room > 0 && s.states.Bytes() < factor*mostLog && len(r.obs.obs)-s.firstObservation < factor*fullObservations
	return hasRoom && !s.rounds.overdue.Load()
}

// handle is the body of the loop in region.handle, with a log.
func (s *speculator) handle(i int32, ev *windowEvent) {
	r, m := s.region, &ev.msg
	slot := place(m.Dst).slot()
	if slot >= r.ents.used {
		ev.status = lost
		return
	}
	e, previous := r.ents.at(slot), int32(noAttempt)
	if e.gen != place(m.Dst).gen() {
		ev.status = lost
		return
	}
	if e.last >= s.floor || s.hasSkipped { // saves a cache miss
		previous = s.lastAttempt[slot]
	}
	if previous != noAttempt && s.isTooLate(m.Time, previous) {
		s.rollBack(slot, m.Time)
		s.wake(i) // an event that was undone may precede it
		return
	}
	record := s.beginAttempt(i, previous, slot, e)
	if e.flags&flagRemoving != 0 || (r.queue.HasCancelled() && m.Source() == e.id && r.queue.IsCancelled(m)) {
		ev.status, s.hasSkipped = skipped, true
		return
	}
	k := &r.kinds[e.kind]
	state, how := k.store.At(e.state), &s.copies[e.kind]
	for word := range how.words {
		record.state[word&(smallStateWords-1)] = *(*uint64)(unsafe.Add(state, 8*word))
	}
	r.slot, r.observed = slot, 0
	r.now, r.self = m.Time, e
	if how.layout != nil && !s.saveLarge(how, state) {
		ev.status, s.hasSkipped = skipped, true
		s.postpone()
		return
	}
	ev.status, r.msg = handled, m
	body := &m.Body
	if e.last < r.track.checkpointedAt || r.now >= r.load.next || r.needsSlowPath {
		body = r.slowPath()
	}
	if r.now > e.last {
		e.last, e.zeroDelays = r.now, 0
	}
	r.depth = e.zeroDelays
	r.events++
	hash := mixHead(m, body)
	r.ctx.Begin(r.now, e.id, &e.rng, m)
	if hasRest(body) {
		hash ^= mixRest(body)
	}
	e.digest = chain(e.digest, hash)
	handler := k.handler(m.Event())
	if handler == nil {
		r.lackHandler()
	}
	handler(r.ctx, state, m)
	if how.layout != nil {
		s.states.KeepChanges()
	}
	if e.flags&flagRemoving != 0 {
		s.logRemoval()
	}
	r.probe.AwaitReader()
	r.msg = nil
}

// isTooLate reports whether an event at time t may belong before an attempt of its receiver. An entity's
// events of one instant always run in one pass, since each of them can cause one with a lower key.
func (s *speculator) isTooLate(t sim.Time, last int32) bool {
	ranAt := s.events[s.attempts[last].event].msg.Time
	return ranAt > t || (ranAt == t && int(last) < s.firstOfPass)
}

// largestState is the size in bytes beyond which a state takes longer to save than a round takes.
const largestState = 64 << 10

// saveLarge saves a state that does not fit into an attempt, and reports whether it could.
func (s *speculator) saveLarge(how *stateCopy, state unsafe.Pointer) bool {
	r := s.region
	if how.isImpossible || !s.states.Save(how.layout, state, largestState) {
		return false
	}
	if s.states.Bytes() >= mostLog {
		r.sliceEnd.Store(0)
	}
	s.prefetchStates()
	if how.onGrid {
		s.logOwner()
	}
	return true
}
