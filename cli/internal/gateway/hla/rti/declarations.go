package rti

import (
	"slices"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fom"
)

// whole stands where an object class has an attribute, so that an interaction class, which is
// declared as a whole, shares its code.
const whole uint32 = 0

// declarations is what a federate publishes and subscribes to. No entry is empty.
type declarations struct {
	published map[class]*modes
	// defaults overrides the modes of the FOM.
	defaults   map[slot]mode
	subscribed map[class]map[uint32]interest
	// directs and heeds have the directed interactions of each object class that it publishes and
	// subscribes to. The value in heeds says "universally".
	directs, heeds map[class]map[uint32]bool
	// started has the published classes of which it was last told that they have subscribers.
	started    map[class]bool
	ratesNoted bool
}

// A slot is an attribute at an object class, or the whole of an interaction class.
type slot struct {
	class  class
	member uint32
}

// An interest has the regions of a subscription, and whether it is active there. The key nil is
// the default region, which subscriptions without regions use.
type interest map[*region]bool

func newDeclarations() declarations {
	return declarations{published: map[class]*modes{}, defaults: map[slot]mode{},
		subscribed: map[class]map[uint32]interest{}, started: map[class]bool{},
		directs: map[class]map[uint32]bool{}, heeds: map[class]map[uint32]bool{}}
}

func (f *federate) publicationServices(c call) bool {
	switch x := f.x; c.name {
	case "publishObjectClassAttributes":
		k := x.objectClass(c.subject())
		set := x.attributes(k, c.members())
		if len(set) > 0 && f.published[k] == nil {
			set = append(set, fom.PrivilegeHandle)
		}
		f.publish(k, set)
	case "unpublishObjectClass":
		k := x.objectClass(c.subject())
		f.unpublish(k, f.published[k].members())
	case "unpublishObjectClassAttributes":
		k := x.objectClass(c.subject())
		set := x.attributes(k, c.members())
		// The privilege came with the first attribute, and goes with the last.
		all := f.published[k].members()
		if len(all) > 1 && slices.Equal(minus(all, set), []uint32{fom.PrivilegeHandle}) {
			set = all
		}
		f.unpublish(k, set)
	case "publishInteractionClass":
		f.publish(x.interactionClass(c.subject()), []uint32{whole})
	case "unpublishInteractionClass":
		f.unpublish(x.interactionClass(c.subject()), []uint32{whole})
	case "publishObjectClassDirectedInteractions":
		f.addDirected(f.directs, c)
	case "unpublishObjectClassDirectedInteractions", "unpublishObjectClassDirectedInteractionsWithSet":
		f.removeDirected(f.directs, c)
	default:
		return false
	}
	return true
}

func (f *federate) publish(k class, set []uint32) {
	set = distinct(append(set, f.published[k].members()...))
	f.room(len(set))
	f.setPublished(k, set)
}

func (f *federate) setPublished(k class, set []uint32) {
	m := &modes{set: set}
	for _, a := range set {
		m.list = append(m.list, f.defaultMode(k, a))
	}
	f.published[k] = f.swap(f.published[k], m)
	if len(set) == 0 {
		delete(f.published, k)
		delete(f.started, k)
		return
	}
	f.adviseClass(k)
}

// unpublish also gives up the attributes in the federate's objects of that class.
func (f *federate) unpublish(k class, set []uint32) {
	f.setPublished(k, minus(f.published[k].members(), set))
	if k.interaction {
		return
	}
	rest := map[*modes]*modes{}
	for _, o := range f.ownObjects() {
		if o.class != k {
			continue
		}
		if rest[o.owned] == nil {
			rest[o.owned] = o.owned.only(minus(o.owned.set, set))
		}
		f.divest(o, rest[o.owned])
	}
}

func (x *execution) directed(c call) (class, []uint32) {
	k := x.objectClass(c.subject())
	for _, h := range c.members().GetHandles() {
		x.interactionClass(h)
	}
	return k, numbers(c.members())
}

func (f *federate) addDirected(table map[class]map[uint32]bool, c call) {
	k, set := f.x.directed(c)
	f.room(len(set))
	before := len(table[k])
	for _, id := range set {
		put(table, k, id, c.says("Universally"))
	}
	f.entries += len(table[k]) - before
}

func (f *federate) removeDirected(table map[class]map[uint32]bool, c call) {
	k, set := f.x.directed(c)
	if !c.says("WithSet") {
		set = keys(table[k])
	}
	before := len(table[k])
	for _, id := range set {
		remove(table, k, id)
	}
	f.entries += len(table[k]) - before
}

func put[A, B comparable, V any](m map[A]map[B]V, a A, b B, v V) {
	if m[a] == nil {
		m[a] = map[B]V{}
	}
	m[a][b] = v
}

func remove[A, B comparable, V any](m map[A]map[B]V, a A, b B) {
	delete(m[a], b)
	if len(m[a]) == 0 {
		delete(m, a)
	}
}

func (f *federate) subscriptionServices(c call) bool {
	switch x := f.x; c.name {
	case "subscribeObjectClassAttributes", "subscribeObjectClassAttributesWithRate",
		"subscribeObjectClassAttributesPassively", "subscribeObjectClassAttributesPassivelyWithRate":
		k := x.objectClass(c.subject())
		set := x.attributes(k, c.members())
		f.acceptRate(c.args.(*fedpb.Subscribe).Rate)
		f.subscribe(k, everywhere(set...), !c.says("Passively"))
	case "subscribeObjectClassAttributesWithRegions", "subscribeObjectClassAttributesWithRegionsAndRate":
		r := c.args.(*fedpb.SubscribeWithRegions)
		k := x.objectClass(c.subject())
		where := x.fitting(k, f.placement(k, r.List))
		f.acceptRate(r.Rate)
		f.subscribe(k, where, r.Active)
	case "unsubscribeObjectClass":
		k := x.objectClass(c.subject())
		f.unsubscribe(k, everywhere(keys(f.subscribed[k])...))
	case "unsubscribeObjectClassAttributes":
		k := x.objectClass(c.subject())
		f.unsubscribe(k, everywhere(x.attributes(k, c.members())...))
	case "unsubscribeObjectClassAttributesWithRegions":
		k := x.objectClass(c.subject())
		f.unsubscribe(k, f.placement(k, c.args.(*fedpb.Associate).List))
	case "subscribeInteractionClass", "subscribeInteractionClassPassively":
		f.subscribe(x.interactionClass(c.subject()), everywhere(whole), !c.says("Passively"))
	case "subscribeInteractionClassWithRegions":
		r := c.args.(*fedpb.SubscribeInteractionWithRegions)
		k := x.interactionClass(c.subject())
		f.subscribe(k, x.fitting(k, placement{whole: f.ownRegions(r.Regions)}), r.Active)
	case "unsubscribeInteractionClass":
		f.unsubscribe(x.interactionClass(c.subject()), everywhere(whole))
	case "unsubscribeInteractionClassWithRegions":
		f.unsubscribe(x.interactionClass(c.subject()), placement{whole: f.ownRegions(c.members())})
	case "subscribeObjectClassDirectedInteractions", "subscribeObjectClassDirectedInteractionsUniversally":
		f.addDirected(f.heeds, c)
	case "unsubscribeObjectClassDirectedInteractions", "unsubscribeObjectClassDirectedInteractionsWithSet":
		f.removeDirected(f.heeds, c)
		f.stale = true
	default:
		return false
	}
	return true
}

// acceptRate lets a federate ask for fewer updates and get them all, which the standard requires
// of reliable transport.
func (f *federate) acceptRate(name string) {
	if name != "" && f.x.rate(name) > 0 && !f.ratesNoted {
		f.ratesNoted = true
		f.rti.note("federate %q asks for the update rate %q, but gets every update", f.name, name)
	}
}

func everywhere(set ...uint32) placement {
	where := placement{}
	for _, a := range set {
		where[a] = []*region{nil}
	}
	return where
}

func (i interest) has(r *region) bool {
	_, ok := i[r]
	return ok
}

func (f *federate) subscribe(k class, where placement, active bool) {
	added, most := 0, 0
	for a, regions := range where {
		i := f.subscribed[k][a]
		n := len(filter(regions, func(r *region) bool { return !i.has(r) }))
		added, most = added+n, max(most, len(i)+n)
	}
	within(most, maxRegionsAtOnce, "regions in one subscription")
	f.room(added)
	f.entries += added
	for a, regions := range where {
		for _, r := range regions {
			if f.subscribed[k][a] == nil {
				put(f.subscribed, k, a, interest{})
			}
			if r != nil && !f.subscribed[k][a].has(r) {
				r.subscriptions++
			}
			f.subscribed[k][a][r] = active
		}
	}
	f.noteUnserved(k, keys(where))
	f.resubscribed(k)
}

func (f *federate) unsubscribe(k class, where placement) {
	for a, regions := range where {
		i := f.subscribed[k][a]
		for _, r := range filter(regions, i.has) {
			delete(i, r)
			f.entries--
			if r != nil {
				r.subscriptions--
			}
		}
		if len(i) == 0 {
			remove(f.subscribed, k, a)
			f.stale = true
		}
	}
	f.resubscribed(k)
}

func (f *federate) resubscribed(k class) {
	for _, g := range f.x.federates {
		g.adviseClasses(func(p class) bool { return f.x.derives(p, k) })
	}
	for _, o := range f.x.instances(k) {
		if f.review(o) {
			f.known[o.id].hasAsked = true
		}
		f.x.adviseOwner(o)
	}
}
