package rti

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/timing"
)

type messageKind uint8

const (
	update messageKind = iota
	interaction
	directed
	removal
)

// itemBytes is about what a value or an extent takes in memory, beside a value's own bytes.
const itemBytes = 160

// A message is what one call sends in one order.
type message struct {
	kind     messageKind
	producer *fedpb.Handle
	tag      []byte
	// timed says that it has a stamp, and ordered that it is also sent in time-stamp order.
	timed, ordered bool
	stamp          timing.Time
	parts          []*part
	deliveries     []*delivery
	undo           *deletion
}

// A part is the values that share a transportation and regions, and hence a callback.
type part struct {
	values         []*fedpb.Value
	transportation uint32
	regions        []*region
	// conveyed is set if there are regions and a receiver wants to know them.
	conveyed *fedpb.RegionSet
}

func (m *message) add(d *delivery) {
	d.message = m
	m.deliveries = append(m.deliveries, d)
}

func (f *federate) messageServices(c call, out *response) bool {
	var serial timing.Retraction
	switch c.name {
	case "updateAttributeValues", "updateAttributeValuesWithTime":
		serial = f.update(f.view(c.subject()), c.args.(*fedpb.Send).Values, f.message(c))
	case "sendInteraction", "sendInteractionWithTime":
		serial = f.interact(c, c.args.(*fedpb.Send).Values, nil)
	case "sendInteractionWithRegions", "sendInteractionWithRegionsAndTime":
		r := c.args.(*fedpb.SendWithRegions)
		serial = f.interact(c, r.Values, f.ownRegions(r.Regions))
	case "sendDirectedInteraction", "sendDirectedInteractionWithTime":
		serial = f.direct(c.args.(*fedpb.SendDirected), f.message(c))
	case "deleteObjectInstance", "deleteObjectInstanceWithTime":
		serial = f.delete(f.view(c.subject()).object, f.message(c))
	default:
		return false
	}
	if c.says("Time") {
		out.Retraction = optional(serial, serial != 0)
	}
	return true
}

func (f *federate) message(c call) *message {
	m := &message{producer: f.handle, tag: c.tag(), timed: c.says("Time")}
	if m.timed {
		m.stamp = f.x.time(c)
	}
	return m
}

// orders reports whether something with this mode is sent in time-stamp order.
func (f *federate) orders(m *message, how mode) bool {
	return m.timed && how.ordered && f.clock.Regulating()
}

// send hands a message to package timing, or throws and changes nothing.
func (f *federate) send(m *message) timing.Retraction {
	out := timing.Message{Ordered: m.ordered, Stamp: m.stamp, Size: len(m.tag)}
	if m.kind != interaction {
		out.Memo = m
	}
	convey := false
	for _, d := range m.deliveries {
		out.Copies = append(out.Copies, timing.Copy{To: d.to.clock, Body: d})
		convey = convey || d.to.conveyRegions
	}
	for _, p := range m.parts {
		for _, v := range p.values {
			out.Size += proto.Size(v) + itemBytes
		}
		if convey && len(p.regions) > 0 {
			p.conveyed = conveyed(p.regions)
			for _, r := range p.regions {
				out.Size += (len(r.box) + 1) * itemBytes
			}
		}
		p.regions = nil
	}
	serial, err := f.clock.Send(out)
	check(err)
	for _, d := range m.deliveries {
		if m.kind == update || m.kind == directed {
			d.counted = true
			d.view.queued++
		}
	}
	return serial
}

// values checks the attributes or parameters of a message.
func (x *execution) values(k class, values *fedpb.ValueMap) []*fedpb.Value {
	for _, v := range values.GetValues() {
		x.member(k, v.GetHandle())
	}
	return values.GetValues()
}

// update sends up to two messages, since each attribute has its own order.
func (f *federate) update(v *view, values *fedpb.ValueMap, plain *message) timing.Retraction {
	o, ordered := v.object, *plain
	ordered.ordered = true
	for _, value := range f.x.values(v.class, values) {
		a, m := value.Handle.ID(), plain
		f.checkOwns(o, a)
		how := o.owned.of(a)
		if f.orders(m, how) {
			m = &ordered
		}
		p := m.part(how.transportation, o.regions[a])
		p.values = append(p.values, value)
	}
	// Only the ordered one can be refused, so it goes first.
	serial := f.sendUpdate(o, &ordered)
	f.sendUpdate(o, plain)
	return serial
}

func (m *message) part(transportation uint32, regions []*region) *part {
	for _, p := range m.parts {
		if p.transportation == transportation && slices.Equal(p.regions, regions) {
			return p
		}
	}
	p := &part{transportation: transportation, regions: regions}
	m.parts = append(m.parts, p)
	return p
}

func (f *federate) sendUpdate(o *object, m *message) timing.Retraction {
	if len(m.parts) == 0 {
		return 0
	}
	isAnswer := f.provides && !m.timed && len(m.tag) == 0
	for _, g := range f.x.federates {
		if v := g.known[o.id]; v != nil && len(v.scope) > 0 && (!isAnswer || v.hasAsked || !v.hasValues) {
			if d := (&delivery{message: m, to: g, view: v, scope: v.scope}); d.wanted() {
				m.add(d)
				v.hasValues, v.hasAsked = true, v.hasAsked && !isAnswer
			}
		}
	}
	return f.send(m)
}

// fill makes m an interaction of a class.
func (f *federate) fill(m *message, k class, values *fedpb.ValueMap, regions []*region) {
	how := f.defaultMode(k, whole)
	m.ordered = f.orders(m, how)
	m.part(how.transportation, regions).values = f.x.values(k, values)
}

func (f *federate) interact(c call, values *fedpb.ValueMap, regions []*region) timing.Retraction {
	x := f.x
	sent := f.x.interactionClass(c.subject())
	m := f.message(c)
	f.checkPublished(sent)
	m.kind = interaction
	f.fill(m, sent, values, regions)
	if len(regions) > 0 {
		x.fitting(sent, placement{whole: regions})
	} else if c.says("Regions") {
		return f.send(m) // an empty set overlaps nothing
	}
	for _, g := range x.federates {
		for k := sent; k.id != 0 && g != f; k = x.parent(k) {
			if g.subscribed[k][whole].meets(regions, false) {
				m.add(&delivery{to: g, class: k})
				break
			}
		}
	}
	serial := f.send(m)
	if name, isManaged := x.managedName(sent); isManaged {
		// The call succeeds, as the standard has it: its target may have resigned a moment ago.
		if e := try(func() { f.obey(sent, name, values.GetValues()) }); e != nil {
			f.noteOfMOM("sent %s, which had no effect: %s", name, e.Details)
		}
	}
	return serial
}

func (f *federate) direct(r *fedpb.SendDirected, m *message) timing.Retraction {
	x := f.x
	sent := f.x.interactionClass(r.Subject)
	target := f.view(r.Object)
	if published, _ := x.declared(f.directs, target.class, sent); !published {
		throw("InteractionClassNotPublished", "publish %s as a directed interaction of %s first",
			x.className(sent), x.className(target.class))
	}
	m.kind = directed
	f.fill(m, sent, r.Values, nil)
	for _, g := range x.federates {
		v := g.known[target.object.id]
		if g == f || v == nil || v.removal != nil {
			continue
		}
		for k := sent; k.id != 0; k = x.parent(k) {
			if ok, universal := x.declared(g.heeds, v.class, k); universal || (ok && v.object.owner == g) {
				m.add(&delivery{to: g, view: v, class: k})
				break
			}
		}
	}
	return f.send(m)
}

// declared looks a directed interaction up at an object class and its superclasses.
func (x *execution) declared(table map[class]map[uint32]bool, at, what class) (found, universal bool) {
	for ; at.id != 0; at = x.parent(at) {
		u, ok := table[at][what.id]
		found, universal = found || ok, universal || u
	}
	return found, universal
}
