package node

import (
	"context"
	"fmt"
	"unsafe"

	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// Stepper runs a program in one region up to a given time, and can stop after any event. It is the
// engine of a replay. It is not safe for concurrent use.
type Stepper struct {
	c *localRun
	r *region
	// now is the time before which all events have run.
	now sim.Time
	// done is the number of events at time now that have run.
	done uint64
	// watcher is the Watcher of the current call of Run.
	watcher Watcher
	// stopped is set if the watcher has asked to stop.
	stopped bool
	handled Handled
	// repeater is nil unless Repeat was called.
	repeater *speculator
}

// Watcher sees the events of a Stepper.
type Watcher interface {
	// Before is called before the handler, and After after it. After reports whether to stop there.
	Before(e *Handled)
	After(e *Handled) bool
}

// Handled is the event that a Stepper is handling.
type Handled struct {
	Message *sim.Message
	Entity  sim.EntityID
	Kind    uint16
	// Observations holds what the handler has recorded. It is set for Watcher.After only.
	Observations []sim.Observation

	r *region
}

// Read returns the value of an attribute of the event's entity, or NaN if it has no such attribute.
func (e *Handled) Read(g Gauge) float64 { return g(e.r, e.r.slot, e.Message.Time) }

// Event describes the event, with its payload decoded.
func (e *Handled) Event() Event {
	event := inspector{e.r}.describe(e.r.self, e.Message, e.r.blobs.data)
	state := e.r.kinds[e.Kind].store.At(e.r.self.state)
	event.Label = e.r.world.prog.Kinds[e.Kind].TrackLabel(e.Entity, state)
	return event
}

// NewStepper sets a program up at its start or, if from is not nil, at that checkpoint. The sink
// may be nil.
func NewStepper(ctx context.Context, p *sim.Program, from *Restore, sink sim.Sink) (*Stepper, error) {
	return newStepper(ctx, p, Options{Restore: from, Sink: sink})
}

// Renew is NewStepper with the memory of s, which may be nil. Whether or not it succeeds, s can
// then only tell its time.
func (s *Stepper) Renew(ctx context.Context, p *sim.Program, from *Restore, sink sim.Sink) (*Stepper, error) {
	o := Options{Restore: from, Sink: sink}
	if s != nil && s.r.failure == nil {
		o.Spare = new(SpareMemory)
		o.Spare.Keep(s.r.release())
	}
	return newStepper(ctx, p, o)
}

func newStepper(ctx context.Context, p *sim.Program, o Options) (*Stepper, error) {
	c, err := prepare(ctx, p, o)
	if err != nil {
		return nil, err
	}
	s := &Stepper{c: c, r: c.w.rs[0]}
	if o.Restore != nil {
		s.now = o.Restore.At
	}
	return s, nil
}

// Count enables watchers and the event count that Now returns, at a small cost per event. Call it
// once, before Run.
func (s *Stepper) Count() {
	s.c.w.stepwise = true
	copy(s.r.kinds, withHandlers(s.r.kinds, s.counted))
}

func (s *Stepper) counted(_ eventType, h sim.Handler) sim.Handler {
	return func(c *sim.Context, state unsafe.Pointer, m *sim.Message) {
		if m.Time != s.now {
			s.now, s.done = m.Time, 0
		}
		s.done++
		if s.watcher == nil {
			h(c, state, m)
			return
		}
		r := s.r
		e := &s.handled
		before := len(s.r.obs.obs)
		*e = Handled{Message: m, Entity: r.self.id, Kind: r.self.kind, r: r}
		s.watcher.Before(e)
		h(c, state, m)
		e.Observations = r.obs.obs[before:]
		if s.watcher.After(e) {
			s.stopped = true
			r.sliceEnd.Store(0)
		}
	}
}

// Now returns the time before which all events have run, and the number of events at that time that
// have run.
func (s *Stepper) Now() (t sim.Time, done uint64) { return s.now, s.done }

// Events returns the number of events handled since the start of the scenario.
func (s *Stepper) Events() uint64 { return s.c.w.past.events + s.r.events }

// End returns the time at which the run ends. It becomes earlier if an entity calls Stop.
func (s *Stepper) End() sim.Time {
	p := s.c.w.prog
	if s.r.stopAsked {
		return min(p.End, lbts.NextMultiple(max(s.r.now, s.c.lastReshape-1), p.StopEvery))
	}
	return p.End
}

// Run handles events before until for one time slice, which lasts milliseconds. It reports whether
// the watcher, which may be nil, stopped it. The sink receives the observations before the current
// time. After a *Failure, every call returns that failure. At the fence of the program's journal,
// it waits as long as a time slice for that to rise.
func (s *Stepper) Run(until sim.Time, w Watcher) (stopped bool, err error) {
	if s.r.failure == nil {
		s.awaitFence(until)
		s.watcher, s.stopped = w, false
		done := make(chan struct{})
		go func() { // a handler may exit its goroutine
			defer close(done)
			err = s.run(until, s.r.events+singleRegionBudget)
		}()
		s.c.preemptUntil(done)
	}
	if s.r.failure != nil {
		return false, s.r.failure
	}
	return s.stopped, err
}

func (s *Stepper) awaitFence(until sim.Time) {
	j := s.c.w.prog.Journal
	if until <= s.now || j.Fence() > s.now {
		return
	}
	ctx, raised := context.WithTimeout(context.Background(), preemptAfter)
	defer raised()
	defer j.Watch(raised)()
	if j.Fence() <= s.now {
		<-ctx.Done()
	}
}

// Advance handles all events before until, the fence and the end, on the calling goroutine. It
// costs far less than Run, but cannot be interrupted, and a handler may exit the goroutine.
func (s *Stepper) Advance(until sim.Time) error { return s.AdvanceWhile(until, nil) }

// AdvanceWhile is Advance that asks more, unless that is nil, before each time slice. If the answer
// is no, it completes the current instant and gives the program a journal whose fence is there, so
// that inputs can be added for the times that it has not reached.
func (s *Stepper) AdvanceWhile(until sim.Time, more func() bool) error {
	for s.r.failure == nil && s.now < min(until, s.c.w.fence(), s.End()) {
		if more != nil && !more() {
			return s.halt()
		}
		if err := s.run(until, s.r.events+singleRegionBudget); err != nil {
			return err
		}
		if len(s.Withheld()) == 0 && s.r.failure == nil {
			s.r.obs.rows = s.r.obs.rows[:0] // the sink has had them all
		}
	}
	return s.Failure()
}

func (s *Stepper) halt() error {
	if err := s.Advance(s.now + 1); err != nil {
		return err
	}
	p := s.c.w.prog
	p.Journal = p.Journal.Open(s.now)
	s.r.inputs.seek(p.Journal, s.now)
	return nil
}

// Preempt ends the current time slice once its handler returns. Any goroutine may call it.
func (s *Stepper) Preempt() { s.c.preempt() }

// Failure returns the *Failure that has ended the run, or nil.
func (s *Stepper) Failure() error {
	if s.r.failure == nil {
		return nil
	}
	return s.r.failure
}

// Next returns the time of the next event, phase or input, even if that is beyond the fence. The
// event may have been cancelled.
func (s *Stepper) Next() sim.Time {
	j, c := s.c.w.prog.Journal, &s.r.inputs
	if j == nil {
		return s.r.nextEvent()
	}
	if c.refresh(j); c.taken < len(c.final) {
		return s.r.next()
	}
	return min(s.r.nextEvent(), j.Waiting())
}

// KindOf returns the kind of an entity, and false if it does not exist.
func (s *Stepper) KindOf(id sim.EntityID) (uint16, bool) {
	r, slot := s.c.w.locate(id)
	if r == nil {
		return 0, false
	}
	return r.ents.at(slot).kind, true
}

// run runs one time slice, which ends at the latest when the region's event count reaches last.
func (s *Stepper) run(until sim.Time, last uint64) error {
	r := s.r
	if until = min(until, r.world.fence()); r.inputs.at < until {
		if err := journal.CheckFrom(r.world.prog.Journal, r.inputs.at); err != nil {
			return err
		}
		r.inputs.refresh(r.world.prog.Journal)
	}
	if r.next() < min(until, s.End()) {
		bound := min(until, s.End(), lbts.NextMultiple(r.next(), r.world.stopEvery()))
		if s.repeater != nil {
			s.repeater.runTwice(bound, last)
		} else {
			r.sliceEnd.Store(last)
			r.run(bound, last-r.events)
		}
		if r.failure != nil {
			s.c.collect.add(0, r.obs.obs) // they also stay in the batch, for Fatal
			return s.deliver(r.failure.Time)
		}
		if r.view != nil {
			r.view.advance(r.now)
		}
		if r.now > s.now {
			s.now, s.done = r.now, 0
		}
		if s.done == 0 && r.inputs.from > s.now && r.next() > s.now { // inputs without receivers
			s.now = r.inputs.from
		}
		s.c.collect.add(0, r.obs.obs)
		r.obs.obs = r.obs.obs[:0]
	}
	if end := min(until, s.End()); r.next() >= end && end > s.now && !s.stopped {
		s.now, s.done = end, 0
	}
	r.applyWrites(s.now)
	return s.deliver(s.now)
}

// deliver gives the sink the observations before t.
func (s *Stepper) deliver(t sim.Time) error {
	if s.c.w.sink == nil {
		return nil
	}
	_, err := s.c.collect.take(t, s.c.w.sink)
	return err
}

// Withheld returns the observations at the current time, which the sink has not received yet.
func (s *Stepper) Withheld() []sim.Observation { return s.c.collect.waitingOf(0) }

// Fatal returns the last observation of the time slice that failed. It returns nil if that slice
// made none, or nothing has failed.
func (s *Stepper) Fatal() *sim.Observation {
	if obs := s.r.obs.obs; s.r.failure != nil && len(obs) > 0 {
		return &obs[len(obs)-1]
	}
	return nil
}

// Look answers a question about the state at the current time.
func (s *Stepper) Look(q Question) (*Answer, error) {
	q.At = s.now
	return s.c.Look(q)
}

// Visit calls f with a context at the current time, and the state of an entity that exists. The
// call is no event: f must only read, and draws from a copy of the entity's random stream.
func (s *Stepper) Visit(id sim.EntityID, f func(c *sim.Context, state unsafe.Pointer)) (err error) {
	r, slot := s.c.w.locate(id)
	e := *r.ents.at(slot)
	seq := e.seq
	msg := r.msg
	self := r.self
	defer func() {
		r.msg, r.self = msg, self
		if v := recover(); v != nil {
			err = oserror.FromPanic(v, fmt.Errorf("%v", v))
		}
	}()
	r.slot = slot
	r.self = &e
	r.msg = &sim.Message{Time: s.now, Key: sim.MakeKey(sim.Statistics, id)}
	r.ctx.Begin(s.now, id, &e.rng, r.msg)
	if f(r.ctx, r.kinds[e.kind].store.At(e.state)); e.seq != seq {
		r.breach("it has scheduled, sent or spawned, but must only read")
	}
	return nil
}

// Outcome returns the outcome of a run that ends at the current time, without its digest.
func (s *Stepper) Outcome() *Outcome {
	return s.c.w.outcome(s.now, s.now >= s.End() && s.End() < s.c.w.prog.End)
}

// Digest returns the digest of a run that ends after the last event handled.
func (s *Stepper) Digest() (uint64, error) { return s.c.w.digest() }

// Image captures the current state. No event at the current time may have run yet.
func (s *Stepper) Image() (*Image, error) { return s.c.image(s.now) }
