package sim

import (
	"fmt"
	"unsafe"
)

// OnFork adds a handler that each entity of kind k runs when a run is forked with a new seed, as in
// a sweep from a checkpoint and in splitting. Use it to draw the rest of each random wait anew,
// given its age, and to apply parameters that the fork has changed. A model without steps needs a
// handler to be forked in a sweep; an empty one says that nothing needs a new draw.
//
// The handler runs before the events of the fork's time, with the entity's new random stream. It
// may change the state, draw, and schedule, cancel and withdraw the entity's own events. For
// anything else, it schedules an event with no delay. It does not run in a resume, nor in a fork at
// time 0, where no entity has started.
func OnFork[S any](k Kind[S], h func(c *Context, s *S)) {
	k.b.mustBeInSetup("OnFork")
	k.b.prog.Fork.HasOwnHandler = true
	addForkHandler(k, h)
}

func addForkHandler[S any](k Kind[S], h func(c *Context, s *S)) {
	hooks := &k.b.prog.Fork
	hooks.Handlers = append(hooks.Handlers, ForkHandler{
		Kind: k.id,
		Run:  func(c *Context, state unsafe.Pointer) { h(c, (*S)(state)) },
	})
}

// Withdrawn is an event that Event.Withdraw has cancelled.
type Withdrawn[P any] struct {
	// At is the time at which the event was due.
	At      Time
	Payload P
}

// forkEngine is the Engine of a fork handler.
type forkEngine interface {
	// Scheduled returns the events that the entity has scheduled for itself and not yet handled, in
	// their order. Cancelled ones may be among them.
	Scheduled() []Message
	// StateOf returns the state of any entity, or nil unless it exists and has the kind.
	StateOf(kind uint16, id EntityID) unsafe.Pointer
	// Refuse ends the fork, and does not return.
	Refuse(reason string)
}

func (c *Context) inFork(call string) forkEngine {
	engine, ok := c.eng.(forkEngine)
	if !ok {
		panic(breach("%s may only be called in a handler of OnFork", call))
	}
	return engine
}

// RefuseFork ends a handler of OnFork, and refuses the fork, as for a wait in progress that cannot be
// drawn anew. The message should say what to do.
func (c *Context) RefuseFork(format string, args ...any) {
	c.inFork("RefuseFork").Refuse(fmt.Sprintf(format, args...))
}

// StateInFork lets a handler of OnFork reach the state of another entity, for a wait that one entity
// has drawn and another times. It returns nil unless that entity exists and has the kind. Entities
// run their handlers in any order, so no other handler may use a value that this one changes there.
func StateInFork[S any](c *Context, k Kind[S], id EntityID) *S {
	return (*S)(c.inFork("StateInFork").StateOf(k.id, id))
}

// Withdraw cancels all events e that the entity has scheduled for itself, and returns them in the
// order in which they would have run. Only a handler of OnFork may call it.
func (e Event[P]) Withdraw(c *Context) []Withdrawn[P] {
	var list []Withdrawn[P]
	for _, w := range c.withdraw(e.id) {
		list = append(list, Withdrawn[P]{w.At, *(*P)(w.Payload)})
	}
	return list
}

func (c *Context) withdraw(event uint16) (list []Withdrawn[unsafe.Pointer]) {
	engine, ok := c.eng.(forkEngine)
	if !ok {
		panic(breach("Withdraw may only be called in a handler of OnFork: " +
			"elsewhere, keep the event's Ref and call Cancel"))
	}
	info := c.shared.prog.Events[event]
	for _, m := range engine.Scheduled() {
		if m.Event() == event && c.Cancel(Ref{At: m.Time, Key: m.Key, Seq: m.Seq}) {
			list = append(list, Withdrawn[unsafe.Pointer]{m.Time, info.payloadOf(c, &m)})
		}
	}
	return list
}
