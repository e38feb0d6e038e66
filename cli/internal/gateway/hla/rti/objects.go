package rti

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fom"
	"github.com/simnode/simnode/cli/internal/gateway/hla/timing"
)

// An object has one owner at most, the federate that registered it.
type object struct {
	id     uint32
	handle *fedpb.Handle
	name   string
	class  class
	// owner and owned are nil once it is deleted, or all its attributes are divested.
	owner   *federate
	owned   *modes
	regions placement
	// turnedOn has the attributes that the owner was last advised to update.
	turnedOn []uint32
	// holds counts its views, and a deletion that can be retracted. Without any it is gone.
	holds int
	// about is the federate that an object of the MOM describes.
	about *federate
}

func (o *object) with(attributes []uint32, tag []byte) *fedpb.Members {
	return &fedpb.Members{Subject: o.handle, Members: fedpb.NewHandleSet(attributes...), Tag: tag}
}

func (f *federate) objectServices(c call, out *response) bool {
	switch x := f.x; c.name {
	case "reserveObjectInstanceName":
		if name := c.args.(*fedpb.Name); f.reserve([]string{name.Name}) {
			f.tell(&fedpb.CallbackRequest_ObjectInstanceNameReservationSucceeded{
				ObjectInstanceNameReservationSucceeded: name})
		} else {
			f.tell(&fedpb.CallbackRequest_ObjectInstanceNameReservationFailed{
				ObjectInstanceNameReservationFailed: name})
		}
	case "reserveMultipleObjectInstanceNames":
		if names := c.args.(*fedpb.Names); f.reserve(names.Names) {
			f.tell(&fedpb.CallbackRequest_MultipleObjectInstanceNameReservationSucceeded{
				MultipleObjectInstanceNameReservationSucceeded: names})
		} else {
			f.tell(&fedpb.CallbackRequest_MultipleObjectInstanceNameReservationFailed{
				MultipleObjectInstanceNameReservationFailed: names})
		}
	case "releaseObjectInstanceName":
		f.release([]string{c.text()})
	case "releaseMultipleObjectInstanceNames":
		f.release(c.args.(*fedpb.Names).Names)
	case "registerObjectInstance", "registerObjectInstanceWithName":
		out.Handle = f.register(c, nil)
	case "registerObjectInstanceWithRegions", "registerObjectInstanceWithNameAndRegions":
		out.Handle = f.register(c, c.args.(*fedpb.RegisterWithRegions).List)
	case "localDeleteObjectInstance":
		v := f.view(c.subject())
		require(v.object.owner != f, "FederateOwnsAttributes",
			"the federate owns attributes of %q; use deleteObjectInstance", v.object.name)
		f.forget(v)
		f.stale = f.stale || v.object.owner == nil // its removal may be queued
		f.review(v.object)
		x.adviseOwner(v.object)
	case "requestInstanceAttributeValueUpdate":
		v := f.view(c.subject())
		f.request([]*object{v.object}, everywhere(x.attributes(v.class, c.members())...), c.tag())
	case "requestClassAttributeValueUpdate":
		k := x.objectClass(c.subject())
		f.request(x.instances(k), everywhere(x.attributes(k, c.members())...), c.tag())
	case "requestAttributeValueUpdateWithRegions":
		k := x.objectClass(c.subject())
		f.request(x.instances(k), x.fitting(k, f.placement(k, c.args.(*fedpb.Associate).List)), c.tag())
	case "queryAttributeOwnership":
		v := f.view(c.subject())
		f.reportOwner(v.object, x.attributes(v.class, c.members()))
	case "isAttributeOwnedByFederate":
		v := f.view(c.subject())
		out.Flag = f.owns(v.object, x.member(v.class, c.other()))
	default:
		return false
	}
	return true
}

// reserve takes all of the names or none.
func (f *federate) reserve(names []string) bool {
	x, free := f.x, true
	require(len(names) > 0, "NameSetWasEmpty", "specify at least one name")
	for _, name := range names {
		require(name != "" && len(name) <= maxNameBytes && !strings.HasPrefix(name, "HLA"), "IllegalName",
			"the name %.256q must have 1 to %d bytes and not begin with HLA", name, maxNameBytes)
		free = free && x.reserved[name] == nil && x.named[name] == nil
	}
	if free {
		within(len(x.reserved)+len(names), f.rti.limits.names, "reserved names")
		for _, name := range names {
			x.reserved[name] = f
		}
	}
	return free
}

func (f *federate) checkReserved(name string) {
	require(f.x.reserved[name] == f, "ObjectInstanceNameNotReserved",
		"the federate has not reserved %.256q", name)
}

func (f *federate) release(names []string) {
	for _, name := range names {
		f.checkReserved(name)
	}
	for _, name := range names {
		delete(f.x.reserved, name)
	}
}

func (f *federate) checkPublished(k class) {
	if f.published[k] == nil {
		throw(k.pick("ObjectClassNotPublished", "InteractionClassNotPublished"),
			"publish %s first", f.x.className(k))
	}
}

func (f *federate) register(c call, list *fedpb.AssociationList) *fedpb.Handle {
	x, k := f.x, f.x.objectClass(c.subject())
	f.checkPublished(k)
	where := x.fitting(k, f.placement(k, list))
	for _, a := range keys(where) {
		if !has(f.published[k].set, a) {
			throw("AttributeNotPublished", "publish %s of %s first", x.memberName(k, a), x.className(k))
		}
	}
	f.room(where.size())
	within(len(x.objects)+1, f.rti.limits.objects, "objects")
	name := c.text()
	if c.says("WithName") {
		require(x.named[name] == nil, "ObjectInstanceNameInUse", "object %q already exists", name)
		f.checkReserved(name)
	} else {
		name = fmt.Sprintf("HLAobject%d", x.lastObject+1)
	}
	o := &object{id: next(&x.lastObject), name: name, class: k}
	o.handle = fedpb.NewHandle(o.id)
	x.objects[o.id], x.named[name] = o, o
	put(x.byClass, k, o.id, o)
	f.own(o, f.published[k], where)
	return o.handle
}

func (f *federate) own(o *object, owned *modes, where placement) {
	o.owner, o.owned = f, f.swap(nil, owned)
	f.learn(o, o.class)
	f.place(o, where)
	f.x.review(o)
}

// divest leaves the federate with only the rest of the object's attributes.
func (f *federate) divest(o *object, rest *modes) {
	o.owned = f.swap(o.owned, rest)
	o.turnedOn = filter(o.turnedOn, func(a uint32) bool { return has(rest.set, a) })
	f.place(o, o.regions)
	if len(rest.set) == 0 {
		f.disown(o)
	}
	f.x.review(o)
}

func (f *federate) disown(o *object) {
	f.place(o, nil)
	o.owner = nil
	o.owned = f.swap(o.owned, nil)
	o.turnedOn = nil
}

func (f *federate) owns(o *object, attribute uint32) bool {
	return o.owner == f && has(o.owned.set, attribute)
}

func (f *federate) checkOwns(o *object, attribute uint32) {
	if !f.owns(o, attribute) {
		throw("AttributeNotOwned", "the federate does not own %s of %q; it owns what it published "+
			"when it registered an object", f.x.memberName(o.class, attribute), o.name)
	}
}

func (f *federate) reportOwner(o *object, set []uint32) {
	unowned := minus(set, o.owned.members())
	if owned := minus(set, unowned); len(owned) > 0 && o.owner == f.x.manager {
		f.tell(&fedpb.CallbackRequest_AttributeIsOwnedByRTI{AttributeIsOwnedByRTI: o.with(owned, nil)})
	} else if len(owned) > 0 {
		report := &fedpb.MembersWith{Subject: o.handle, Members: fedpb.NewHandleSet(owned...), Other: o.owner.handle}
		f.tell(&fedpb.CallbackRequest_InformAttributeOwnership{InformAttributeOwnership: report})
	}
	if len(unowned) > 0 {
		f.tell(&fedpb.CallbackRequest_AttributeIsNotOwned{AttributeIsNotOwned: o.with(unowned, nil)})
	}
}

func (f *federate) ownObjects() []*object {
	var own []*object
	for _, v := range f.known {
		if v.object.owner == f {
			own = append(own, v.object)
		}
	}
	return inOrder(own)
}

// instances returns the objects of a class and its subclasses that have an owner.
func (x *execution) instances(k class) []*object {
	var all []*object
	for sub, objects := range x.byClass {
		if x.derives(sub, k) {
			all = slices.AppendSeq(all, maps.Values(objects))
		}
	}
	return inOrder(filter(all, func(o *object) bool { return o.owner != nil }))
}

func inOrder(objects []*object) []*object {
	slices.SortFunc(objects, func(a, b *object) int { return cmp.Compare(a.id, b.id) })
	return slices.Compact(objects)
}

func (f *federate) request(objects []*object, where placement, tag []byte) {
	// The owner's session bears every copy of the tag, and must not be lost for another's call.
	within(len(tag)*len(objects), maxRepeatedBytes, "bytes in the tags for all objects")
	for _, o := range objects {
		set := filter(o.owned.members(), func(a uint32) bool {
			return slices.ContainsFunc(where[a], func(r *region) bool { return r.meets(o.regions[a]) })
		})
		if len(set) > 0 && o.owner != f {
			if v := f.known[o.id]; v != nil {
				v.hasAsked = true
			}
			f.askOwner(o, set, tag)
		}
	}
}

// askOwner asks an object's owner to send the federate the attributes in set.
func (f *federate) askOwner(o *object, set []uint32, tag []byte) {
	if o.owner != f.x.manager {
		o.owner.tell(&fedpb.CallbackRequest_ProvideAttributeValueUpdate{ProvideAttributeValueUpdate: o.with(set, tag)})
	} else if v := f.known[o.id]; v != nil {
		f.reflect(v, set, false)
	}
}

// A deletion is what it takes to bring an object back while its removal can be retracted.
type deletion struct {
	object  *object
	owned   *modes
	regions placement
}

func (f *federate) delete(o *object, m *message) timing.Retraction {
	x := f.x
	require(f.owns(o, fom.PrivilegeHandle), "DeletePrivilegeNotHeld",
		"the federate does not own HLAprivilegeToDeleteObject of %q", o.name)
	m.kind = removal
	m.ordered = f.orders(m, o.owned.of(fom.PrivilegeHandle))
	for _, g := range x.federates {
		if v := g.known[o.id]; v != nil && g != f {
			m.add(&delivery{to: g, view: v})
		}
	}
	if m.ordered {
		m.undo = &deletion{o, o.owned, o.regions}
	}
	serial := f.send(m)
	if m.ordered {
		o.holds++
		f.swap(nil, o.owned)
		f.entries += o.regions.size()
	} else {
		delete(x.named, o.name)
	}
	f.disown(o)
	f.forget(f.known[o.id])
	return serial
}

// settleDeletion lets go of a deletion that is final or undone.
func (f *federate) settleDeletion(d *deletion) {
	if d.object.owner == nil && f.known[d.object.id] == nil {
		delete(f.x.named, d.object.name)
	}
	f.swap(d.owned, nil)
	f.entries -= d.regions.size()
	f.x.letGo(d.object)
}

// undelete restores an object, but for the regions and publications that have gone meanwhile.
func (f *federate) undelete(d *deletion) {
	o, where := d.object, placement{}
	for a, regions := range d.regions {
		where[a] = filter(regions, func(r *region) bool { return f.x.regions[r.id] != nil })
	}
	owned := d.owned
	if gone := minus(owned.set, f.published[o.class].members()); len(gone) > 0 {
		owned = owned.only(minus(owned.set, gone))
	}
	f.own(o, owned, where)
	if len(owned.set) == 0 {
		f.disown(o)
	}
	f.settleDeletion(d)
}

func (x *execution) letGo(o *object) {
	if o.holds--; o.holds > 0 {
		return
	}
	delete(x.objects, o.id)
	remove(x.byClass, o.class, o.id)
	if x.named[o.name] == o {
		delete(x.named, o.name)
	}
}
