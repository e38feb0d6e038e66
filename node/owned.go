package node

import (
	"slices"
	"unsafe"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// owned is what a view knows of the region's own entities, by slot.
//
// The motion that an entity published last has no room of its own. It is among the sent until it becomes visible, and then in
// the scene. Only that of an entity that came from elsewhere may be in neither, and is kept aside.
type owned struct {
	// places hold the position of an entity until it publishes, and from then on its own.
	places []sim.Vec
	// marks end with the last entity that has published; count of them have.
	marks []marks
	count int
	// boundaries are the boundary lists, of so many words each; of none where there is one region.
	boundaries []uint64
	words      int
	aside      map[uint32]sim.Motion
	// adopted is from when on the motions that entities published before they came here are visible.
	adopted sim.Time
	// leads holds the lead of each entity, up to the last slot that has had one; see checkJump.
	leads []float32
	// spawned lists the slots that were given to children since the last cut, if there are cuts.
	spawned []uint32
}

// own is what is known of an entity that has published.
type own struct {
	// at is when it did last.
	at sim.Time
	// sent is 1 + the number of that publication, 0 if it was made elsewhere.
	sent   uint64
	handle spatial.Handle
}

const _ = unsafe.Sizeof(sim.Vec{}) - unsafe.Sizeof(own{}) // it must fit

func (o *owned) own(slot uint32) *own { return (*own)(unsafe.Pointer(&o.places[slot])) }

type marks uint8

// The first three travel in parcels as they are.
const (
	published marks = 1 << iota
	hidden          // since it published last
	settled         // its boundary list holds for as long as the motion does
	aside           // its motion is kept there
)

// regionSet is a set of regions.
type regionSet []uint64

func (s regionSet) has(i int) bool { return s[i>>6]&(1<<(i&63)) != 0 }
func (s regionSet) add(i int)      { s[i>>6] |= 1 << (i & 63) }

// published reports whether the entity in a slot has published.
func (o *owned) published(slot uint32) bool {
	return int(slot) < len(o.marks) && o.marks[slot]&published != 0
}

// boundary returns the boundary list of the entity in a slot: the regions that hold it or a ghost of it.
func (o *owned) boundary(slot uint32) regionSet {
	return o.boundaries[int(slot)*o.words:][:o.words]
}

// place notes where an entity is that has not published.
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

// enrol makes the entity in a slot one that has published, at a time.
func (v *view) enrol(slot uint32, id sim.EntityID, at sim.Time) {
	if n := int(slot) + 1; n > len(v.marks) {
		more := n - len(v.marks)
		v.marks = slices.Grow(v.marks, more)[:n]
		v.boundaries = slices.Grow(v.boundaries, more*v.words)[:n*v.words]
	}
	v.count++
	v.marks[slot] = published
	*v.own(slot) = own{at: at, handle: v.scene.Enter(id)}
}

// adopt is enrol for an entity that published elsewhere.
func (v *view) adopt(slot uint32, id sim.EntityID, m *sim.Motion, at sim.Time, was marks) {
	v.enrol(slot, id, at)
	v.marks[slot] |= was & (hidden | settled)
	v.adopted = max(v.adopted, at.Add(v.world.lookahead))
	v.keep(slot, m)
}

// keep keeps the latest motion of an entity aside, unless the scene has it bit for bit: -0 is not 0.
func (v *view) keep(slot uint32, m *sim.Motion) {
	type words [unsafe.Sizeof(sim.Motion{}) / 8]uint64
	h := v.own(slot).handle
	if there, _, _ := v.scene.Shown(h); v.scene.Visible(h) && *(*words)(unsafe.Pointer(m)) == *(*words)(unsafe.Pointer(&there)) {
		v.mark(slot, v.marks[slot]&^aside)
		return
	}
	v.marks[slot] |= aside
	v.aside[slot] = *m
}

// mark sets the marks of an entity whose motion need not be kept aside.
func (o *owned) mark(slot uint32, m marks) {
	if o.marks[slot]&aside != 0 {
		delete(o.aside, slot)
	}
	o.marks[slot] = m
}

// drop forgets what the entity in a slot published, as its owner.
func (o *owned) drop(slot uint32) {
	o.mark(slot, 0)
	o.count--
	clear(o.boundary(slot))
}

// unseen reports whether the latest motion of an entity that has published is among the sent.
func (v *view) unseen(slot uint32) bool { return v.own(slot).sent > v.sent.head }

// inScene reports whether the scene tells where an entity is that has published.
func (v *view) inScene(slot uint32) bool { return !v.unseen(slot) && v.marks[slot]&aside == 0 }

// latest returns the motion that the entity in a slot published last, visible to others yet or not.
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

// warm is the view's share of region.warm.
func (v *view) warm(slots []uint32) (sum uint32) {
	handles := make([]spatial.Handle, 0, warmBatch)
	for _, slot := range slots {
		if v.published(slot) {
			own := v.own(slot)
			handles = append(handles, own.handle)
			sum += uint32(own.at) // it may lie on two cache lines
			if v.words > 0 {
				sum += uint32(v.boundaries[int(slot)*v.words])
			}
		}
	}
	v.scene.Expect(handles...)
	return sum
}
