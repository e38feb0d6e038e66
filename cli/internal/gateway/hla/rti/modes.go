package rti

import (
	"slices"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
)

// A mode is how an attribute or interaction is sent. The transportation is only a label here,
// since a session delivers everything reliably.
type mode struct {
	ordered        bool
	transportation uint32
}

// modes is a set of attributes with the mode of each. These never change, so that a publication
// shares them with all objects that are registered under it.
type modes struct {
	set   []uint32
	list  []mode
	users int
}

func (m *modes) members() []uint32 {
	if m == nil {
		return nil
	}
	return m.set
}

// of needs a member of the set.
func (m *modes) of(attribute uint32) mode {
	i, _ := slices.BinarySearch(m.set, attribute)
	return m.list[i]
}

func (m *modes) only(subset []uint32) *modes {
	part := &modes{set: subset}
	for _, a := range subset {
		part.list = append(part.list, m.of(a))
	}
	return part
}

// swap moves one use from a set of modes to another, and returns that. Either may be nil.
func (f *federate) swap(from, to *modes) *modes {
	if to != nil {
		if to.users++; to.users == 1 {
			f.entries += len(to.set)
		}
	}
	if from != nil {
		if from.users--; from.users == 0 {
			f.entries -= len(from.set)
		}
	}
	return to
}

func (f *federate) defaultMode(k class, member uint32) mode {
	if m, ok := f.defaults[slot{k, member}]; ok {
		return m
	}
	return f.x.declaredMode(k, member)
}

func (f *federate) modeServices(c call) bool {
	switch x := f.x; c.name {
	case "changeAttributeOrderType":
		f.changeModes(c)
	case "requestAttributeTransportationTypeChange":
		f.changeModes(c)
		f.tell(&fedpb.CallbackRequest_ConfirmAttributeTransportationTypeChange{
			ConfirmAttributeTransportationTypeChange: c.args.(*fedpb.MembersWith)})
	case "changeDefaultAttributeOrderType", "changeDefaultAttributeTransportationType":
		k := x.objectClass(c.subject())
		f.changeDefaults(k, x.attributes(k, c.members()), c)
	case "changeInteractionOrderType":
		f.changeDefaults(f.sendable(c.subject()), []uint32{whole}, c)
	case "requestInteractionTransportationTypeChange":
		f.changeDefaults(f.sendable(c.subject()), []uint32{whole}, c)
		f.tell(&fedpb.CallbackRequest_ConfirmInteractionTransportationTypeChange{
			ConfirmInteractionTransportationTypeChange: c.args.(*fedpb.Pair)})
	case "queryAttributeTransportationType":
		v := f.view(c.subject())
		a := x.member(v.class, c.other())
		m := x.declaredMode(v.class, a)
		if has(v.object.owned.members(), a) {
			m = v.object.owned.of(a)
		}
		f.tell(&fedpb.CallbackRequest_ReportAttributeTransportationType{
			ReportAttributeTransportationType: m.report(c)})
	case "queryInteractionTransportationType":
		k := x.interactionClass(c.other())
		m := x.declaredMode(k, whole)
		if g := x.federate(c.subject().ID()); g != nil {
			m = g.defaultMode(k, whole)
		}
		f.tell(&fedpb.CallbackRequest_ReportInteractionTransportationType{
			ReportInteractionTransportationType: m.report(c)})
	default:
		return false
	}
	return true
}

func (m mode) report(c call) *fedpb.Transportation {
	return &fedpb.Transportation{Subject: c.subject(), Other: c.other(),
		Transportation: fedpb.NewHandle(m.transportation)}
}

// sendable returns an interaction class that the federate publishes, if only as a directed one.
func (f *federate) sendable(h *fedpb.Handle) class {
	k := f.x.interactionClass(h)
	for _, set := range f.directs {
		if _, ok := set[k.id]; ok {
			return k
		}
	}
	f.checkPublished(k)
	return k
}

// modeChange returns what a call does to a mode.
func (x *execution) modeChange(c call) func(*mode) {
	if r, ok := c.args.(interface{ GetOrder() fedpb.OrderType }); ok {
		ordered := r.GetOrder() == fedpb.OrderType_TIMESTAMP
		require(r.GetOrder() == orderType(ordered), internalError, "unknown order type %d", r.GetOrder())
		return func(m *mode) { m.ordered = ordered }
	}
	x.transportationName(c.other())
	return func(m *mode) { m.transportation = c.other().ID() }
}

func (f *federate) changeModes(c call) {
	v := f.view(c.subject())
	o := v.object
	set := f.x.attributes(v.class, c.members())
	change := f.x.modeChange(c)
	for _, a := range set {
		f.checkOwns(o, a)
	}
	if len(set) == 0 {
		return
	}
	f.room(len(o.owned.set))
	changed := o.owned.only(o.owned.set)
	for i, a := range changed.set {
		if has(set, a) {
			change(&changed.list[i])
		}
	}
	o.owned = f.swap(o.owned, changed)
}

func (f *federate) changeDefaults(k class, set []uint32, c call) {
	change := f.x.modeChange(c)
	published := f.published[k].members()
	before := len(f.defaults)
	f.room(len(set) + len(published))
	for _, a := range set {
		m := f.defaultMode(k, a)
		change(&m)
		f.defaults[slot{k, a}] = m
	}
	f.entries += len(f.defaults) - before
	f.setPublished(k, published)
}

func orderType(ordered bool) fedpb.OrderType {
	if ordered {
		return fedpb.OrderType_TIMESTAMP
	}
	return fedpb.OrderType_RECEIVE
}
