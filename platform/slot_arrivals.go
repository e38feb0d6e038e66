package platform

import (
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/sim"
)

// This file declares the events and states of arrival.go.

// HasQueue declares that the order in which requests and messages reach the part's platform
// matters.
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

// HoldsArrivals reports whether Platform.SenderPlace can be other than zero. It is for Slot.Later.
func (s *Slot) HoldsArrivals() bool { return s.template.holdsArrivals() }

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
	t.compiler.builder.Uses(feature.HeldArrivals)
	for _, other := range t.world.templates {
		if other.ties.descent.template == nil {
			other.ties.descent = State[descent]{other, other.addField("descent", reflect.TypeFor[descent]())}
		}
	}
	t.ties.held = State[heldArrivals]{t, t.addField("held_arrivals", reflect.TypeFor[heldArrivals]())}
	// Its class lets it follow all arrivals, and come before the review of a queue.
	t.ties.release = defineEvent(t.compiler, t.name+".held-arrival", sim.State, t.ties.releaseNext)
}
