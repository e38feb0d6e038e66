package sim

import (
	"reflect"
	"unsafe"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/sim/internal/codec"
)

// Kind is a kind of entities whose state is an S.
//
// S is plain data: booleans, numbers, strings, arrays, slices and structs of these. The engine
// copies, encodes and compares it without the author's help. Any other S must have, on *S, the
// methods of StateCodec.
type Kind[S any] struct {
	b  *Builder
	id uint16
}

// KindSet is a set of kinds, for queries; Kind.Set makes one, | joins them.
type KindSet uint64

// AnyKind is every kind.
const AnyKind = ^KindSet(0)

// maxKinds is how many kinds fit a KindSet.
const maxKinds = 64

// Set returns the set that holds this kind alone.
func (k Kind[S]) Set() KindSet { return 1 << k.id }

// Number returns the number of the kind, as in Seen.Kind and Occupant.Kind.
func (k Kind[S]) Number() uint16 { return k.id }

// SetRange gives the kind a range in metres that replaces Limits.Range. Declare there the range of
// most entities, and here that of the few that see farther, such as radars.
func (k Kind[S]) SetRange(metres float64) {
	k.b.mustBeInSetup("SetRange")
	info := k.b.prog.Kinds[k.id]
	if !(metres >= 0 && finite(metres)) {
		k.b.errorf("range %g m of kind %s must be 0 or more, and finite", metres, info.Name)
	}
	info.ownRange = &metres
}

// SetParents tells the engine which kinds spawn entities of this one: near at or next to their own
// positions, and distant anywhere within Limits.SpawnRadius. Both may be empty. The regions of
// those parents are then ready for the queries of their children, and others hold fewer ghosts.
// It is a hint. If it is wrong, the results are the same, but the run may have to roll back once.
func (k Kind[S]) SetParents(near, distant KindSet) {
	k.b.mustBeInSetup("SetParents")
	k.b.prog.Kinds[k.id].parents = &[2]KindSet{near, distant}
}

// ExpectSeenWithin tells the engine that no query looks for entities of this kind from more than so
// many metres away. 0 means that nobody looks at them. Only regions that near then hold their ghosts.
//
// A query looks for all of its kinds within its whole radius, whether or not it finds any. If
// [Context.See] finds nothing, it has looked within the whole range: for the kind of an entity of
// the scenario, or else for all kinds that may be spawned. [Context.SeeNear] can look for less.
//
// It is a hint. If it is wrong, the results are the same, but the run may have to roll back once.
func (k Kind[S]) ExpectSeenWithin(metres float64) {
	k.b.mustBeInSetup("ExpectSeenWithin")
	info := k.b.prog.Kinds[k.id]
	if !(metres >= 0) {
		k.b.errorf("kind %s is expected to be seen within %g m, which must be 0 or more", info.Name, metres)
	}
	info.seenWithin = &metres
}

// StateCodec is the hook for states that are not plain data. AppendState appends a canonical
// encoding: equal states give equal bytes. LoadState replaces the state by what the bytes say.
type StateCodec interface {
	AppendState(dst []byte) []byte
	LoadState(data []byte) error
}

// Priority orders events at one entity and one time; the smaller runs first.
type Priority uint8

// The five classes (as in DEVS-style schedulers, system first, statistics last).
const (
	System Priority = iota
	Interaction
	State
	Planned
	Statistics
)

// The classes of the events that package sim makes itself, which follow those of the model.
const (
	claimClass = Statistics + 1 + iota
	answerClass
	phaseClass
)

// String returns the name of the class.
func (p Priority) String() string {
	switch p {
	case System:
		return "system"
	case Interaction:
		return "interaction"
	case State:
		return "state"
	case Planned:
		return "planned"
	case Statistics:
		return "statistics"
	}
	return "unknown"
}

// None is the payload of an event that carries nothing.
type None struct{}

// Event is a type of event whose payload is a P: plain data, like a state. Payloads of at most 32
// bytes travel inside the event; larger ones cost an allocation. Strings and slices are copied when
// the event is sent, so each receiver has its own.
type Event[P any] struct {
	id   uint16
	prio Priority
	// codec is nil if P can be copied as it is: it has no padding, strings or slices.
	codec *codec.Codec
}

// DefineKind declares a kind of entities.
func DefineKind[S any](b *Builder, name, doc string) Kind[S] {
	return Kind[S]{b, b.defineKind(name, doc, reflect.TypeFor[S](), newPages[S])}
}

func newPages[S any](n int) unsafe.Pointer {
	return unsafe.Pointer(unsafe.SliceData(make([]S, n*pageSize)))
}

// defineKind declares a kind whose state is of type t, and returns its number.
func (b *Builder) defineKind(name, doc string, t reflect.Type, newPages func(n int) unsafe.Pointer) uint16 {
	b.shouldBeInSetup("DefineKind")
	p := b.prog
	c, err := codec.New(t)
	if err != nil {
		b.faultf("kind %s: state %v: %w", name, t, err)
	}
	if len(p.Kinds) == maxKinds {
		b.faultf("kind %s: a model has at most %d kinds", name, maxKinds)
	}
	for _, k := range p.Kinds {
		if k.Name == name {
			b.faultf("kind %s is declared twice", name)
		}
	}
	info := &KindInfo{Name: name, Doc: doc, codec: c, size: t.Size(), newPages: newPages}
	if info.isPageable = paging.CanHold(t); info.isPageable {
		info.paging = p.paging
	}
	info.initial, info.needsAdd = info.NewStore(), err == nil && c.IsShareable()
	p.Kinds = append(p.Kinds, info)
	return uint16(len(p.Kinds) - 1)
}

// DefineEvent declares a type of event. The name appears in records and messages.
func DefineEvent[P any](b *Builder, name string, prio Priority) Event[P] {
	if prio > Statistics {
		b.faultf("event %s: priority %d: use one of the five classes", name, prio)
	}
	e := Event[P]{id: b.defineEvent(name, prio, reflect.TypeFor[P]()), prio: prio}
	if c := b.prog.Events[e.id].codec; !c.Unpadded() {
		e.codec = c
	}
	return e
}

// defineEvent declares a type of event of any class, and returns its number.
func (b *Builder) defineEvent(name string, prio Priority, payload reflect.Type) uint16 {
	b.shouldBeInSetup("DefineEvent")
	p := b.prog
	c, err := codec.New(payload)
	switch {
	case err != nil:
		// Unlike a state, a payload cannot encode itself.
		reason := diagnosis.Of(err).Reword(err.Error(), func(diagnosis.Remedy) string { return codec.UsePlainData })
		b.faultf("event %s: payload %v: %s", name, payload, reason)
	case c.UsesHooks():
		b.faultf("event %s: payload %v cannot use AppendState and LoadState: send strings and slices instead", name, payload)
	case len(p.Events) == StartEvent:
		b.faultf("event %s: a model has at most %d types of event", name, StartEvent)
	}
	size := payload.Size()
	p.Events = append(p.Events, &EventInfo{Name: name, Priority: prio, Size: int(size), Variable: !c.Plain(), codec: c})
	return uint16(len(p.Events) - 1)
}

// Handle sets what entities of kind k do on event e. An event that reaches a kind without a handler
// for it ends the run with an error.
func Handle[S, P any](k Kind[S], e Event[P], h func(c *Context, s *S, p P)) {
	if int(e.id) >= len(k.b.prog.Events) || !k.b.prog.Events[e.id].Large() {
		k.b.setHandler(k.id, e.id, func(c *Context, state unsafe.Pointer, m *Message) {
			h(c, (*S)(state), *(*P)(unsafe.Pointer(&m.Body)))
		})
		return
	}
	if listed, ok := any(h).(func(*Context, *S, []InputValue)); ok {
		k.b.setHandler(k.id, e.id, func(c *Context, state unsafe.Pointer, m *Message) {
			listed(c, (*S)(state), readListed(c.eng.Payload(m)))
		})
		return
	}
	info := k.b.prog.Events[e.id]
	k.b.setHandler(k.id, e.id, func(c *Context, state unsafe.Pointer, m *Message) {
		h(c, (*S)(state), *(*P)(info.payloadOf(c, m)))
	})
}

func (b *Builder) setHandler(kind, event uint16, h Handler) {
	b.shouldBeInSetup("Handle")
	info := b.prog.Kinds[kind]
	for len(info.Handlers) <= int(event) {
		info.Handlers = append(info.Handlers, nil)
	}
	if info.Handlers[event] != nil {
		b.faultf("kind %s handles event %s twice", info.Name, b.prog.Events[event].Name)
	}
	info.Handlers[event] = h
}

// OnStart sets what an entity of kind k does first: at time 0 for the scenario's entities, at the
// time of spawning for the others, before every other event of that time (class system).
func OnStart[S any](k Kind[S], h func(c *Context, s *S)) {
	k.b.shouldBeInSetup("OnStart")
	if k.b.prog.Kinds[k.id].Start != nil {
		k.b.faultf("kind %s has two start handlers", k.b.prog.Kinds[k.id].Name)
	}
	k.b.prog.Kinds[k.id].Start = func(c *Context, state unsafe.Pointer, _ *Message) { h(c, (*S)(state)) }
}

// Add adds an entity of kind k at the start of the run. pos is where it is; without a space it is
// ignored. An entity is seen by others only once it publishes.
//
// The entity gets its own copy of the state, with every slice in it, so one value can serve as the
// template of many. What setup later fills into a slice that it gave to one entity is copied too.
func Add[S any](k Kind[S], pos Vec, state S) EntityID {
	id, detached := addState(k, pos, &state)
	if k.b.omits() {
		k.b.leaveOut(id, detached)
	}
	if len(k.b.slices.adding) > 0 {
		k.b.slices.finishEntity(k.b.prog.HasState(id))
	}
	return id
}

func addState[S any](k Kind[S], pos Vec, state *S) (id EntityID, detached bool) {
	if k.b.done {
		panic(breach("Add may only be called in setup: in a handler, call Spawn"))
	}
	info := k.b.prog.Kinds[k.id]
	own := info.initial.At(k.b.add(k.id, pos))
	*(*S)(own) = *state
	return EntityID(len(k.b.prog.EntityKind)), info.codec.DetachNoting(own, k.b.noteSlice)
}

func (b *Builder) add(kind uint16, pos Vec) uint32 {
	p := b.prog
	i := p.Kinds[kind].initial.Add()
	if err := p.paging.Err(); err != nil {
		panic(err) // runSetup returns it
	}
	if i%pageSize == pageSize-1 && b.observer != nil {
		k := p.Kinds[kind]
		b.observer.Adding(pageSize, k.size, k.isPageable && p.paging == nil)
	}
	switch n := len(p.EntityKind); {
	case n < cap(p.EntityKind):
	case n < longLists && n >= b.expected:
		// append wastes less memory, but copies each entry five times, into pages that must be mapped.
		b.resizeLists(min(max(4*n, 8), longLists))
	case b.keep != nil:
		b.growLists()
	}
	p.EntityKind = append(p.EntityKind, kind)
	p.EntityState = append(p.EntityState, i)
	if p.Space.Kind != NoSpace && b.visit == nil {
		p.EntityPos = append(p.EntityPos, pos)
	}
	return i
}

// SetWeight sets the work that an entity is expected to cause, relative to 1. The initial partition
// into regions balances the weights.
func (b *Builder) SetWeight(id EntityID, weight float64) {
	b.shouldBeInSetup("SetWeight")
	p := b.prog
	if cap(p.EntityWeight) < len(p.EntityKind) {
		p.EntityWeight = withRoom(p.EntityWeight, cap(p.EntityKind))
	}
	for len(p.EntityWeight) < len(p.EntityKind) {
		p.EntityWeight = append(p.EntityWeight, 1)
	}
	if id == 0 || int(id) > len(p.EntityKind) || !(weight >= 0) {
		b.errorf("weight %g of entity %d: the entity must exist and the weight must be 0 or more", weight, id)
		return
	}
	p.EntityWeight[id-1] = float32(weight)
}

// Init schedules event e of an entity of the scenario for itself at time at.
func (e Event[P]) Init(b *Builder, id EntityID, at Time, payload P) {
	if b.checkInitial(e.id, id, at) {
		ev := InitialEvent{At: at, Entity: id, Event: e.id}
		codec.PutPlain(unsafe.Pointer(&ev.Body), &payload, e.codec)
		b.addInitial(ev)
	}
}

// checkInitial reports whether Init may schedule an event, and otherwise tells the user why not.
func (b *Builder) checkInitial(event uint16, id EntityID, at Time) bool {
	p := b.prog
	if b.done {
		p.notes.refuse("the model calls Event.Init of event %q during the run, which schedules "+
			"nothing: in a handler, call Schedule or Send", p.Events[event].Name)
		return false
	}
	if id == 0 || int(id) > len(p.EntityKind) || at < 0 {
		b.errorf("initial event %s of entity %d at %v: the entity must exist and the time must be 0 or later",
			p.Events[event].Name, id, at)
		return false
	}
	if p.Events[event].Large() {
		b.faultf("initial event %s: payloads of initial events are at most %d bytes, without strings and slices", p.Events[event].Name, InlinePayload)
		return false
	}
	return true
}
