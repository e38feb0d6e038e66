package rti

import (
	"cmp"
	"maps"
	"slices"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
)

// A view is what one federate knows of an object.
type view struct {
	object *object
	// class is the known class: the one at which the federate discovered or registered it.
	class class
	// scope has the attributes whose updates reach the federate, and active those of them for
	// which it is not passive.
	scope, active []uint32
	// queued counts the updates and directed interactions that are on their way.
	queued int
	// removal has arrived in receive order, and waits for what is queued.
	removal   *delivery
	forgotten bool
	// hasValues is set once an update was sent, and hasAsked if the federate has since requested
	// another, or subscribed to more. Both decide who gets the answers of Options.AutoProvide.
	hasValues, hasAsked bool
	// reflected has the last values that were sent of an object of the MOM.
	reflected map[uint32][]byte
}

func (f *federate) view(h *fedpb.Handle) *view {
	v := f.known[h.ID()]
	if v == nil {
		throw("ObjectInstanceNotKnown", "the federate knows no object with the handle %d", h.ID())
	}
	return v
}

func (f *federate) learn(o *object, k class) *view {
	v := &view{object: o, class: k}
	if o.owner == f.x.manager {
		v.reflected = map[uint32][]byte{}
	}
	f.known[o.id], f.knownAs[o.name] = v, v
	o.holds++
	return v
}

func (f *federate) forget(v *view) {
	v.forgotten, v.removal = true, nil
	f.stale = f.stale || v.queued > 0
	delete(f.known, v.object.id)
	if f.knownAs[v.object.name] == v {
		delete(f.knownAs, v.object.name)
	}
	f.x.letGo(v.object)
}

// review follows a change of the object.
func (x *execution) review(o *object) {
	for _, f := range x.federates {
		f.review(o)
	}
	x.adviseOwner(o)
}

// review brings the federate's scope of an object up to date, and lets it discover the object
// once anything is in scope. It reports whether the scope has grown.
func (f *federate) review(o *object) bool {
	if o.owner == f {
		return false
	}
	v, k := f.known[o.id], o.class
	if v != nil {
		k = v.class
	}
	for v == nil && k.id != 0 && f.subscribed[k] == nil {
		k = f.x.parent(k)
	}
	wanted := f.subscribed[k]
	scope := filter(o.owned.members(), func(a uint32) bool { return wanted[a].meets(o.regions[a], false) })
	provides := o.owner != nil && o.owner.provides
	if v == nil {
		if len(scope) == 0 {
			return false
		}
		v, provides = f.learn(o, k), provides || f.x.autoProvides()
		found := &fedpb.Discover{Subject: o.handle, Class: fedpb.NewHandle(k.id), Name: o.name,
			Producer: f.shownProducer(o.owner.handle)}
		f.tell(&fedpb.CallbackRequest_DiscoverObjectInstance{DiscoverObjectInstance: found})
	}
	came, went := minus(scope, v.scope), minus(v.scope, scope)
	v.scope = scope
	v.active = filter(scope, func(a uint32) bool { return wanted[a].meets(o.regions[a], true) })
	if len(went) > 0 && f.scopeAdvice {
		f.tell(&fedpb.CallbackRequest_AttributesOutOfScope{AttributesOutOfScope: o.with(went, nil)})
	}
	if len(came) > 0 && f.scopeAdvice {
		f.tell(&fedpb.CallbackRequest_AttributesInScope{AttributesInScope: o.with(came, nil)})
	}
	if len(came) > 0 && provides {
		f.askOwner(o, came, nil)
	}
	return len(came) > 0
}

// meets reports whether what is sent with these regions is subscribed to.
func (i interest) meets(sent []*region, onlyActive bool) bool {
	for r, active := range i {
		if (active || !onlyActive) && r.meets(sent) {
			return true
		}
	}
	return false
}

// adviseOwner turns updates on and off.
func (x *execution) adviseOwner(o *object) {
	if o.owner == nil || !o.owner.attributeAdvice {
		return
	}
	wanted := filter(o.owned.set, func(a uint32) bool {
		return slices.ContainsFunc(x.federates, func(f *federate) bool {
			v := f.known[o.id]
			return v != nil && has(v.active, a)
		})
	})
	if off := minus(o.turnedOn, wanted); len(off) > 0 {
		o.owner.tell(&fedpb.CallbackRequest_TurnUpdatesOffForObjectInstance{
			TurnUpdatesOffForObjectInstance: o.with(off, nil)})
	}
	if on := minus(wanted, o.turnedOn); len(on) > 0 {
		o.owner.tell(&fedpb.CallbackRequest_TurnUpdatesOnForObjectInstance{
			TurnUpdatesOnForObjectInstance: o.with(on, nil)})
	}
	o.turnedOn = wanted
}

func (f *federate) adviseAllClasses() { f.adviseClasses(func(class) bool { return true }) }

func (f *federate) adviseClasses(affected func(class) bool) {
	if !f.classAdvice && !f.interactionAdvice {
		return
	}
	classes := filter(slices.Collect(maps.Keys(f.published)), affected)
	slices.SortFunc(classes, func(a, b class) int { return cmp.Compare(f.x.className(a), f.x.className(b)) })
	for _, k := range classes {
		f.adviseClass(k)
	}
}

// adviseClass tells a publisher when a class gets its first active subscriber or loses its last.
func (f *federate) adviseClass(k class) {
	if (k.interaction && !f.interactionAdvice) || (!k.interaction && !f.classAdvice) {
		return
	}
	wanted := slices.ContainsFunc(f.x.federates, func(g *federate) bool {
		return g != f && g.wantsAny(k, f.published[k].set)
	})
	switch subject := (&fedpb.Subject{Subject: fedpb.NewHandle(k.id)}); {
	case wanted == f.started[k]:
	case wanted && k.interaction:
		f.tell(&fedpb.CallbackRequest_TurnInteractionsOn{TurnInteractionsOn: subject})
	case wanted:
		f.tell(&fedpb.CallbackRequest_StartRegistrationForObjectClass{
			StartRegistrationForObjectClass: subject})
	case k.interaction:
		f.tell(&fedpb.CallbackRequest_TurnInteractionsOff{TurnInteractionsOff: subject})
	default:
		f.tell(&fedpb.CallbackRequest_StopRegistrationForObjectClass{
			StopRegistrationForObjectClass: subject})
	}
	f.started[k] = wanted
}

func (f *federate) wantsAny(k class, published []uint32) bool {
	for ; k.id != 0; k = f.x.parent(k) {
		for a, i := range f.subscribed[k] {
			if has(published, a) && i.meets(nil, true) {
				return true
			}
		}
	}
	return false
}
