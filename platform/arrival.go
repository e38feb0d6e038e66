package platform

import (
	"reflect"
	"slices"

	"github.com/simnode/simnode/sim"
)

// With a lookahead, the engine orders simultaneous events by the IDs of their senders, and the ID of
// a spawned platform is a hash. So a platform with a queue holds back what spawned platforms send it
// until all events of the instant have arrived, and then handles them in the order of their senders'
// births. With lookahead 0 the engine keeps that order itself; see birth.go.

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

// HasQueue declares that the order in which requests and messages reach the part's platform matters.
func (s *Slot) HasQueue() { s.template.ties.hasQueue = true }

// JoinsQueues declares that the part sends an Arrival, or an Exchange from DefineRequest.
func (s *Slot) JoinsQueues() { s.template.ties.joinsQueues = true }

// DefineReport declares an Arrival for the platforms of any template.
func DefineReport[P any](s *Slot, name string, h func(p *Platform, payload P)) *Arrival[P] {
	return defineArrival(s, name, s.compiler.world.templates, h)
}

// DefineDelivery declares an Arrival for the platforms of the slot's template.
func DefineDelivery[P any](s *Slot, name string, h func(p *Platform, payload P)) *Arrival[P] {
	return defineArrival(s, name, []*template{s.template}, h)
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

// HoldsArrivals reports whether Platform.SenderPlace can be other than zero. It is for Slot.Later.
func (s *Slot) HoldsArrivals() bool { return s.template.holdsArrivals() }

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

// holdsArrivals needs all rules, which tell what is spawned.
func (t *template) holdsArrivals() bool {
	isSpawnedSender := func(t *template) bool { return t.spawned && t.ties.joinsQueues }
	return t.ties.hasQueue && !t.world.instant && slices.ContainsFunc(t.world.templates, isSpawnedSender)
}

func defineArrival[P any](s *Slot, name string, receivers []*template, h func(*Platform, P)) *Arrival[P] {
	a := &Arrival[P]{event: DefineEvent(s, name, sim.Interaction, h)}
	s.compiler.deferred.last = append(s.compiler.deferred.last, func() {
		if !slices.ContainsFunc(receivers, (*template).holdsArrivals) {
			return
		}
		var holders [maxTemplates]func(*Platform, withPedigree[P])
		for _, t := range receivers {
			if t.holdsArrivals() {
				holders[t.number] = defineHolder(t, timedWith(s.label(), h))
			}
		}
		a.ofSpawned = new(DefineEvent(s, name+"-of-spawned", sim.Interaction, func(p *Platform, m withPedigree[P]) {
			if hold := holders[p.template.number]; hold != nil {
				hold(p, m)
			} else {
				h(p, m.Payload)
			}
		}))
	})
	return a
}

// defineHolder returns the function by which a platform holds back an event with a handler.
func defineHolder[P any](t *template, h func(*Platform, P)) func(*Platform, withPedigree[P]) {
	if t.ties.lists == nil {
		t.defineHeldArrivals()
	}
	payloads := State[[]P]{t, t.addField("held_payloads", reflect.TypeFor[[]P]())}
	list := len(t.ties.lists)
	t.ties.lists = append(t.ties.lists, payloadList{
		handle: func(p *Platform, index int) { h(p, (*payloads.Of(p))[index]) },
		clear:  func(p *Platform) { *payloads.Of(p) = (*payloads.Of(p))[:0] },
	})
	return func(p *Platform, m withPedigree[P]) {
		held, own := t.ties.held.Of(p), payloads.Of(p)
		held.All = append(held.All, heldArrival{m.Sender, p.context.Source(), list, len(*own)})
		*own = append(*own, m.Payload)
		t.ties.release.Schedule(p.context, 0, sim.None{})
	}
}

func (t *template) defineHeldArrivals() {
	for _, other := range t.world.templates {
		if other.ties.descent.template == nil {
			other.ties.descent = State[descent]{other, other.addField("descent", reflect.TypeFor[descent]())}
		}
	}
	t.ties.held = State[heldArrivals]{t, t.addField("held_arrivals", reflect.TypeFor[heldArrivals]())}
	// Its class lets it follow all arrivals, and come before the review of a queue.
	t.ties.release = defineEvent(t.compiler, t.name+".held-arrival", sim.State, t.ties.releaseNext)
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
