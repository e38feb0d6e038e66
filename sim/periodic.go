package sim

import (
	"cmp"
	"reflect"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/stretch"
	"github.com/simnode/simnode/internal/base/warning"
)

// MaxStretch is the largest factor by which a period may stretch.
const MaxStretch = stretch.Most

// Periodic schedules an event that recurs, and whose period a paced run may stretch while it is
// behind. Each time that an entity handles the event is a turn.
//
// At a stretch of n, an entity takes a turn after every nth period. Entities skip different periods,
// so that the work stays even. When the stretch falls, pending turns are brought forward.
type Periodic[S any] struct {
	periodic *periodic
	turnOf   func(*S) *Turn
}

// Turn is the part of a state that a Periodic keeps. The zero Turn has nothing pending, and neither
// has one that was copied from another entity.
type Turn struct {
	owner EntityID
	// last is the time from which the next Since counts.
	last Time
	// from is the time at which the pending turn was scheduled.
	from Time
	// period is 0 if the pending turn cannot move.
	period Duration
	// passed counts the periods before from, also the skipped ones.
	passed uint64
	next   Ref
	since  Duration
}

// Since returns the time from the previous turn to the current one. If no turn was pending in
// between, as at the start or after Stop, it counts from the call of Start or Schedule. It is 0 in
// a first turn that neither has scheduled, such as one from Event.Init.
func (t *Turn) Since() Duration { return t.since }

// periodic is a Periodic without generic types, which every importer would compile again.
type periodic struct {
	kind   uint16
	event  uint16
	class  Priority
	most   int
	turnOf func(state unsafe.Pointer) *Turn
}

// DefinePeriodic declares that the entities of kind k handle event e periodically, and that a paced
// run may make the period up to most times as long. turnOf returns the Turn that the state has for
// this event. The handler is set with Handle as usual, reads [Turn.Since] rather than assuming the
// period, and calls [Periodic.Schedule] rather than Context.Again.
func DefinePeriodic[S any](k Kind[S], e Event[None], most int, turnOf func(s *S) *Turn) Periodic[S] {
	p := &periodic{k.id, e.id, e.prio, most, func(state unsafe.Pointer) *Turn { return turnOf((*S)(state)) }}
	k.b.addPeriodic(p)
	return Periodic[S]{p, turnOf}
}

// Start schedules a turn after exactly d, in place of any pending one.
func (p Periodic[S]) Start(c *Context, s *S, d Duration) {
	t := p.turnOf(s)
	t.beginWait(c, 0)
	t.next = c.eng.Schedule(d, p.periodic.event, p.periodic.class, Body{})
}

// Schedule schedules the next turn in place of any pending one. It comes after one period, or after
// several while the run stretches. The period may differ from call to call.
func (p Periodic[S]) Schedule(c *Context, s *S, period Duration) {
	p.periodic.schedule(c, p.turnOf(s), period)
}

// Stop cancels the pending turn, if there is one.
func (p Periodic[S]) Stop(c *Context, s *S) { p.turnOf(s).cancel(c) }

func (p *periodic) schedule(c *Context, t *Turn, period Duration) {
	if period <= 0 {
		panic(breach("period %v of event %s must be above 0", period, c.shared.prog.EventName(p.event)))
	}
	t.beginWait(c, period)
	t.next = p.scheduleAt(c, p.due(c, t, 0))
}

func (p *periodic) scheduleAt(c *Context, at Time) Ref {
	return c.eng.Schedule(at.Sub(c.now), p.event, p.class, Body{})
}

// own resets a Turn that is not the entity's yet, and reports whether it already was.
func (t *Turn) own(c *Context) bool {
	if t.owner == c.self {
		return true
	}
	*t = Turn{owner: c.self, last: c.now}
	return false
}

func (t *Turn) isPending(c *Context) bool { return t.owner == c.self && t.next != Ref{} }

func (t *Turn) cancel(c *Context) {
	if t.isPending(c) {
		c.Cancel(t.next)
	}
	t.next = Ref{}
}

// beginWait makes room for another turn. If that replaces a pending one, Since keeps counting.
func (t *Turn) beginWait(c *Context, period Duration) {
	t.own(c)
	if !t.isPending(c) {
		t.last = c.now
	}
	t.cancel(c)
	t.from = c.now
	t.period = period
}

// due returns the time of the entity's first turn at the present stretch that lies more than a
// number of periods after t.from. Which periods an entity skips depends on its ID.
func (p *periodic) due(c *Context, t *Turn, after uint64) Time {
	periods := after + 1
	if n := uint64(min(c.stretch(), p.most)); n > 1 {
		periods = after + n - (mix64(uint64(c.self))>>32+t.passed+after)%n
	}
	if periods > uint64(Forever/t.period) {
		return Never
	}
	return t.from.Add(t.period * Duration(periods))
}

// arrive reports whether the event that is being handled is a turn. Otherwise the stretch has risen
// since it was scheduled, and the turn is put off.
func (p *periodic) arrive(c *Context, t *Turn) bool {
	isFirst := !t.own(c)
	// An edit of the model may renumber the event, which the low bits of Seq hold.
	isScheduled := t.next.At == c.now && t.next.Key == c.cur.Key && t.next.Seq>>16 == c.cur.Seq>>16
	if isScheduled && t.period > 0 {
		if at := p.due(c, t, 0); at > c.now {
			t.next = p.scheduleAt(c, at)
			return false
		}
		t.passed += uint64(c.now.Sub(t.from) / t.period)
	}
	if !isFirst && !t.isPending(c) && c.cur.Source() == c.self {
		name := c.shared.prog.EventName(p.event)
		c.Advise(warning.Markf(warning.Speed, name, "the model repeats the periodic event %q without its "+
			"Periodic, so that it never stretches: call Periodic.Schedule, or Periodic.Start after a pause",
			name))
	}
	if isScheduled {
		t.next = Ref{}
	}
	t.since = c.now.Sub(t.last)
	t.last = c.now
	return true
}

// bringForward moves a pending turn to the first time that the present stretch gives it.
func (p *periodic) bringForward(c *Context, t *Turn) {
	if !t.isPending(c) || t.period == 0 {
		return
	}
	at := p.due(c, t, uint64(c.now.Sub(t.from)/t.period))
	if at >= t.next.At {
		return
	}
	// The handler of a fork may have withdrawn the turn. One at Never was not queued at all.
	if c.Cancel(t.next) || t.next.At == Never {
		t.next = p.scheduleAt(c, at)
	}
}

func (b *Builder) addPeriodic(p *periodic) {
	b.mustBeInSetup("DefinePeriodic")
	name := "event " + b.prog.EventName(p.event) + " of kind " + b.prog.Kinds[p.kind].Name
	if slices.ContainsFunc(b.periodics, func(o *periodic) bool { return o.kind == p.kind && o.event == p.event }) {
		b.faultf("%s is declared periodic twice", name)
	}
	b.allowStretch(name, p.most)
	b.periodics = append(b.periodics, p)
}

// settlePeriodics puts arrive before the handlers, and declares the event that brings turns forward.
func (b *Builder) settlePeriodics() {
	prog, list := b.prog, b.periodics
	if len(list) == 0 {
		return
	}
	// The order of the turns that come forward decides ties, so it must survive edits of the model.
	slices.SortStableFunc(list, func(x, y *periodic) int {
		return cmp.Compare(prog.EventName(x.event), prog.EventName(y.event))
	})
	byKind := make([][]*periodic, len(prog.Kinds))
	for _, p := range list {
		b.guardTurns(p)
		byKind[p.kind] = append(byKind[p.kind], p)
	}
	prog.stretching.Event = b.defineEvent("stretch-falls", System, reflect.TypeFor[None]())
	for kind, own := range byKind {
		if len(own) == 0 {
			continue
		}
		b.setHandler(uint16(kind), prog.stretching.Event, func(c *Context, state unsafe.Pointer, _ *Message) {
			for _, p := range own {
				p.bringForward(c, p.turnOf(state))
			}
		})
	}
	prog.periodics = list
}

func (b *Builder) guardTurns(p *periodic) {
	kind := b.prog.Kinds[p.kind]
	if int(p.event) >= len(kind.Handlers) || kind.Handlers[p.event] == nil {
		b.faultf("event %s is declared periodic for kind %s, which does not handle it: call Handle",
			b.prog.EventName(p.event), kind.Name)
		return
	}
	handle := kind.Handlers[p.event]
	kind.Handlers[p.event] = func(c *Context, state unsafe.Pointer, m *Message) {
		if p.arrive(c, p.turnOf(state)) {
			handle(c, state, m)
		}
	}
}
