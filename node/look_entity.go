package node

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/sim"
)

// maxPending and maxSeen are the maximum lengths of Inspection.Pending and Inspection.Sees.
const maxPending, maxSeen = 50, 50

// Inspection describes one entity in full.
type Inspection struct {
	Brief
	Region int
	// Node names the node that holds the entity. Answer.Merge fills it in.
	Node string
	// State holds the fields of the state or, if the kind has Details, those in one list.
	State   []sim.Field
	Details []sim.DetailGroup
	// Motion is the last motion published. It is nil if the entity has not published, or has hidden
	// since.
	Motion *sim.Motion
	// Public holds the attributes that were published with Motion.
	Public []sim.Field
	// Pending holds the earliest of the entity's PendingCount pending events.
	Pending      []Event
	PendingCount int
	// Sees holds the nearest of the SeesCount entities that it can look at.
	Sees      []Neighbour
	SeesCount int
}

// Event describes an event, with its payload decoded into fields.
type Event struct {
	Time           sim.Time
	Event, Kind    uint16
	Entity, Source sim.EntityID
	Payload        []sim.Field
	Stamp          Stamp
	// Label is that of Entity. Only Handled.Event sets it.
	Label string `json:",omitempty"`
}

// Neighbour is an entity as another one sees it, without a label.
type Neighbour struct {
	Brief
	Distance float64
}

func (r inspector) inspect(slot uint32, t sim.Time, inbox []*outbox) *Inspection {
	e, p := r.ents.at(slot), r.world.prog
	x := &Inspection{Brief: r.brief(slot, t), Region: r.id}
	kind, state := p.Kinds[e.kind], r.kinds[e.kind].store.At(e.state)
	if x.Details = kind.Details(e.id, state, t); x.Details != nil {
		x.State = sim.DetailFields(x.Details)
	} else {
		x.State = kind.Fields(state)
	}
	type pending struct {
		m     *sim.Message
		blobs [][]byte
	}
	var list []pending
	r.eachPending(inbox, func(m *sim.Message, blobs [][]byte) bool {
		if place(m.Dst).slot() == slot {
			list = append(list, pending{m, blobs})
		}
		return true
	})
	slices.SortFunc(list, func(a, b pending) int {
		return cmp.Or(cmp.Compare(a.m.Time, b.m.Time), cmp.Compare(a.m.Key, b.m.Key), cmp.Compare(a.m.Seq, b.m.Seq))
	})
	x.PendingCount = len(list)
	for _, next := range list[:min(len(list), maxPending)] {
		x.Pending = append(x.Pending, r.describe(e, next.m, next.blobs))
	}
	if r.view == nil {
		return x
	}
	if r.view.shows(slot) {
		publicType, public := r.view.latestPublic(slot)
		x.Motion, x.Public = new(r.view.latest(slot)), p.PublicFieldsOf(publicType, &public)
	}
	x.Sees = r.view.seenFrom(x.Brief, t, inbox)
	x.SeesCount, x.Sees = len(x.Sees), x.Sees[:min(len(x.Sees), maxSeen)]
	return x
}

func (r inspector) describe(e *entity, m *sim.Message, blobs [][]byte) Event {
	return Event{
		Time: m.Time, Event: m.Event(), Kind: e.kind, Entity: e.id, Source: m.Source(), Stamp: StampOf(m),
		Payload: r.world.prog.PayloadFields(m.Event(), r.payloadAt(m, blobs)),
	}
}

// isAbsent reports whether an entity is not there yet; see sim.Builder.DeclareAbsence.
func (r *region) isAbsent(e *entity) bool {
	isAbsent := r.world.declared.Absences[e.kind]
	return isAbsent != nil && isAbsent(r.kinds[e.kind].store.At(e.state))
}

// isOffGrid reports whether an entity has left its grid for a while; see sim.Grid.SetAbsent.
func (r *region) isOffGrid(e *entity) bool {
	isOff := r.world.declared.OffGrid[e.kind]
	return isOff != nil && isOff(r.kinds[e.kind].store.At(e.state))
}

// shows reports whether the entity in a slot has published and not hidden since.
func (v *view) shows(slot uint32) bool { return v.published(slot) && v.marks[slot]&hidden == 0 }

// latestPublic returns the type and value of the attributes in the entity's latest publication.
func (v *view) latestPublic(slot uint32) (uint16, sim.Body) {
	if v.unseen(slot) {
		p := v.sent.at(v.own(slot).sent - 1)
		return p.kind.publicType(), p.public
	}
	h := v.own(slot).handle
	_, kind, public := v.scene.Shown(h)
	if v.own(slot).sent == 0 && v.own(slot).at <= v.adopted {
		// The entity migrated here, and may have publications that are not visible yet.
		seq := uint64(0)
		v.remote.each(func(p *publication) {
			if p.seq > seq && !p.hide && v.scene.Find(p.id) == h {
				kind = uint16(p.kind)
				public = p.public
				seq = p.seq
			}
		})
	}
	return taggedKind(kind).publicType(), public
}

// seenFrom returns what a query over the whole range would find at time t, but for the entities that
// nobody is expected to look at from there. A real query would advance the view to t, which the
// region may not reach for a long time. So seenFrom scans the whole scene, and takes into account
// the publications that are due by t without changing the view.
func (v *view) seenFrom(self Brief, t sim.Time, inbox []*outbox) (list []Neighbour) {
	w, sight := v.world, v.world.prog.Range(self.Kind)
	if sight == 0 {
		return nil
	}
	due := map[sim.EntityID]*publication{}
	note := func(p *publication) {
		if last := due[p.id]; p.visible <= t && (last == nil || p.seq > last.seq) {
			due[p.id] = p
		}
	}
	v.sent.each(note)
	v.remote.each(func(p *publication) {
		if !v.droppedGhosts[p.id] {
			note(p)
		}
	})
	for _, o := range inbox {
		for i := range o.pubs {
			note(&o.pubs[i])
		}
	}
	add := func(id sim.EntityID, kind uint16, at sim.Vec) {
		within := min(sight, w.prog.SeenWithin(kind))
		if d := w.space.Distance(self.Position, at); within > 0 && d <= within && id != self.ID {
			list = append(list, Neighbour{Brief{ID: id, Kind: kind, Position: at}, d})
		}
	}
	for id, h := range v.scene.All {
		if due[id] == nil {
			_, kind, _ := v.scene.Shown(h)
			add(id, taggedKind(kind).kind(), v.scene.Position(h, t))
		}
	}
	for id, p := range due {
		if !p.hide {
			add(id, p.kind.kind(), w.space.Position(p.motion, t))
		}
	}
	slices.SortFunc(list, func(a, b Neighbour) int { return cmp.Or(cmp.Compare(a.Distance, b.Distance), cmp.Compare(a.ID, b.ID)) })
	return list
}
