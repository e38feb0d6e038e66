package node

import (
	"slices"
	"unsafe"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// owned is a view's data about the region's own entities, by slot.
//
// An entity's latest motion has no storage of its own. It is in view.sent until it becomes visible,
// and then in the scene. Only the motion of an entity that migrated or was restored here may be in
// neither, and is then kept in aside.
type owned struct {
	// places holds an entity's position until it first publishes. From then on the same memory
	// holds an own struct.
	places []sim.Vec
	// marks holds flags by slot, up to the last entity that has published.
	marks []marks
	// count is the number of the region's own entities that have published.
	count      int
	ghostLists ghostLists
	// words is the length of one ghost list in words; 0 if there is only one region.
	words int
	aside map[uint32]sim.Motion
	// adopted is the time by which all publications that entities made before they migrated here
	// are visible.
	adopted sim.Time
	// leads holds each entity's lead in metres, up to the last slot that has had one. See
	// checkJump.
	leads []float32
	// spawned lists the slots of the entities spawned since the last cut, other than on a grid. It is
	// empty if there is only one region.
	spawned []uint32
}

// own is the record of an entity that has published.
type own struct {
	// at is the time at which the entity last published a motion.
	at sim.Time
	// sent locates the entity's latest motion: it is publication number sent - 1 of view.sent. It
	// is 0 if the entity has published no motion since it migrated or was restored here.
	sent   uint64
	handle spatial.Handle
}

const _ = unsafe.Sizeof(sim.Vec{}) - unsafe.Sizeof(own{}) // own must fit into a sim.Vec

func (o *owned) own(slot uint32) *own { return (*own)(unsafe.Pointer(&o.places[slot])) }

type marks uint8

// The values of published, hidden and settled are part of the parcel encoding.
const (
	published marks = 1 << iota
	hidden          // the entity has hidden since it last published
	settled         // its ghost list stays valid until its motion changes
	aside           // its latest motion is in owned.aside
)

// regionSet is a set of regions.
type regionSet []uint64

func (s regionSet) has(i int) bool { return s[i>>6]&(1<<(i&63)) != 0 }
func (s regionSet) add(i int)      { s[i>>6] |= 1 << (i & 63) }

// published reports whether the entity in a slot has published.
func (o *owned) published(slot uint32) bool {
	return int(slot) < len(o.marks) && o.marks[slot]&published != 0
}

// ghostList returns the ghost list of the entity in a slot, which must not be changed.
func (o *owned) ghostList(slot uint32) regionSet { return o.ghostLists.at(slot).set }

// place sets the position of an entity that has not published, and resets its lead.
func (o *owned) place(slot uint32, pos sim.Vec) {
	for len(o.places) <= int(slot) {
		o.places = append(o.places, sim.Vec{})
	}
	o.places[slot] = pos
	o.setLead(slot, 0)
}

func (o *owned) lead(slot uint32) float64 {
	if int(slot) < len(o.leads) {
		return float64(o.leads[slot])
	}
	return 0
}

func (o *owned) setLead(slot uint32, lead float64) {
	if more := int(slot) + 1 - len(o.leads); more > 0 {
		if lead == 0 {
			return
		}
		o.leads = append(o.leads, make([]float32, more)...)
	}
	o.leads[slot] = float32(lead)
}

// markPublished marks the entity in a slot as having published at time at, and enters it in the
// scene.
func (v *view) markPublished(slot uint32, id sim.EntityID, at sim.Time) {
	if n := int(slot) + 1; n > len(v.marks) {
		more := n - len(v.marks)
		v.marks = slices.Grow(v.marks, more)[:n]
		v.ghostLists.grow(n)
	}
	v.count++
	v.marks[slot] = published
	*v.own(slot) = own{at: at, handle: v.scene.Enter(id)}
}

// adopt marks a migrated or restored entity as having published motion m at time at, and enters it
// in the scene without making it visible. Of the entity's earlier marks, given in was, it keeps
// hidden and settled.
func (v *view) adopt(slot uint32, id sim.EntityID, m *sim.Motion, at sim.Time, was marks) {
	v.markPublished(slot, id, at)
	v.marks[slot] |= was & (hidden | settled)
	v.adopted = max(v.adopted, at.Add(v.world.visibility))
	v.storeMotion(slot, m)
}

// storeMotion stores m as the entity's latest motion, unless the scene already holds it. The
// comparison is bitwise, so that -0 differs from 0.
func (v *view) storeMotion(slot uint32, m *sim.Motion) {
	type words [unsafe.Sizeof(sim.Motion{}) / 8]uint64
	h := v.own(slot).handle
	if there, _, _ := v.scene.Shown(h); v.scene.Visible(h) && *(*words)(unsafe.Pointer(m)) == *(*words)(unsafe.Pointer(&there)) {
		v.mark(slot, v.marks[slot]&^aside)
		return
	}
	v.marks[slot] |= aside
	v.aside[slot] = *m
}

// mark sets an entity's flags and deletes its separately stored motion, if any.
func (o *owned) mark(slot uint32, m marks) {
	if o.marks[slot]&aside != 0 {
		delete(o.aside, slot)
	}
	o.marks[slot] = m
}

// drop clears the flags and ghost list of an entity that the region no longer owns.
func (o *owned) drop(slot uint32) {
	o.mark(slot, 0)
	o.count--
	o.ghostLists.drop(slot)
}

// unseen reports whether a published entity's latest motion is still in view.sent, and so not
// visible yet.
func (v *view) unseen(slot uint32) bool { return v.own(slot).sent > v.sent.head }

// inScene reports whether the scene holds a published entity's latest motion.
func (v *view) inScene(slot uint32) bool { return !v.unseen(slot) && v.marks[slot]&aside == 0 }

// latest returns the entity's latest published motion, whether or not it is visible yet.
func (v *view) latest(slot uint32) sim.Motion {
	switch {
	case v.unseen(slot):
		return v.sent.at(v.own(slot).sent - 1).motion
	case v.marks[slot]&aside != 0:
		return v.aside[slot]
	}
	m, _, _ := v.scene.Shown(v.own(slot).handle)
	return m
}

// position returns where the entity in a slot is at time t.
func (v *view) position(slot uint32, t sim.Time) sim.Vec {
	switch {
	case !v.published(slot):
		return v.places[slot]
	case v.inScene(slot):
		return v.scene.Position(v.own(slot).handle, t)
	}
	return v.world.space.Position(v.latest(slot), t)
}

// prefetch loads the view's data for the given slots into the cache. See region.prefetch.
func (v *view) prefetch(slots []uint32) (sum uint32) {
	handles := make([]spatial.Handle, 0, prefetchBatch)
	for _, slot := range slots {
		if v.published(slot) {
			own := v.own(slot)
			handles = append(handles, own.handle)
			sum += uint32(own.at) // the record may span two cache lines
			if v.words > 0 {
				sum += v.ghostLists.of[slot]
			}
		}
	}
	v.scene.Expect(handles...)
	return sum
}
