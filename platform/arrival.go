package platform

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// With a lookahead, the engine orders simultaneous events by the IDs of their senders, and the ID
// of a spawned platform is a hash. So a platform with a queue holds back what spawned platforms
// send it until all events of the instant have arrived, and then handles them in the order of their
// senders' births. With lookahead 0 the engine keeps that order itself; see birth.go.

// Arrival is an event of the class sim.Interaction from one platform to another. A platform with a
// queue handles the simultaneous ones of listed senders first, and then those of spawned senders in
// the order of their birth. Its handler finds the sender with Platform.Sender.
type Arrival[P any] struct {
	event sim.Event[P]
	// ofSpawned replaces event for a spawned sender. It is nil unless a receiver holds events back.
	ofSpawned *sim.Event[withPedigree[P]]
}

type withPedigree[P any] struct {
	Payload P
	Sender  pedigree
}

// Send sends the event with a delay of at least the lookahead; but see Slot.Transmits.
func (a *Arrival[P]) Send(p *Platform, to sim.EntityID, delay sim.Duration, payload P) {
	if a.ofSpawned != nil {
		if own := p.template.ties.descent.Of(p).Pedigree; own.Root != 0 {
			a.ofSpawned.Send(p.context, to, delay, withPedigree[P]{payload, own})
			return
		}
	}
	a.event.Send(p.context, to, delay, payload)
}

// Sender returns the platform that has sent the Arrival which is being handled.
func (p *Platform) Sender() sim.EntityID {
	if _, held := p.heldArrival(); held != nil {
		return held.Sender
	}
	return p.context.Source()
}

// SenderPlace stands for the Birth of the sender of an Arrival if there is a lookahead. It can be
// compared with the places of the other senders of the same instant.
func (p *Platform) SenderPlace() Birth {
	if number, held := p.heldArrival(); held != nil {
		return Birth{At: p.Now(), Number: uint64(number)}
	}
	return Birth{}
}

// ties is what a template needs to keep simultaneous arrivals in order.
type ties struct {
	hasQueue, joinsQueues bool
	// descent is defined in all templates once any holds arrivals back, and held in those that do.
	descent State[descent]
	held    State[heldArrivals]
	release sim.Event[sim.None]
	// lists has an element for each type of Arrival.
	lists []payloadList
}

// payloadList gives access to the payloads of one type that a platform holds back.
type payloadList struct {
	handle func(p *Platform, index int)
	clear  func(p *Platform)
}

// heldArrivals is zero between instants.
type heldArrivals struct {
	All []heldArrival
	// Handled counts the elements of All whose handlers have begun. IsHandling is set during one.
	Handled    int
	IsHandling bool
}

type heldArrival struct {
	Pedigree pedigree
	Sender   sim.EntityID
	// List is an index in ties.lists, and Index the place of the payload in that list.
	List, Index int
}

// releaseNext handles the first of the events that are still held back.
func (ties *ties) releaseNext(p *Platform, _ sim.None) {
	held := ties.held.Of(p)
	if held.Handled == 0 {
		slices.SortStableFunc(held.All, func(a, b heldArrival) int { return a.Pedigree.compare(&b.Pedigree) })
	}
	next := held.All[held.Handled]
	held.Handled++
	held.IsHandling = true
	ties.lists[next.List].handle(p, next.Index)
	held.IsHandling = false
	if held.Handled < len(held.All) {
		return
	}
	*held = heldArrivals{All: held.All[:0]}
	for _, list := range ties.lists {
		list.clear(p)
	}
}

// heldArrival returns the event that is being handled after it was held back, or nil. The number
// counts those events of the instant from 1.
func (p *Platform) heldArrival() (number int, _ *heldArrival) {
	if state := p.template.ties.held; state.template != nil && state.Of(p).IsHandling {
		held := state.Of(p)
		return held.Handled, &held.All[held.Handled-1]
	}
	return 0, nil
}
