package node

import (
	"unsafe"

	"github.com/simnode/simnode/internal/base/hugepages"
	"github.com/simnode/simnode/node/internal/eventqueue"
	"github.com/simnode/simnode/sim"
)

// entity is an entity's header: everything but its state and position. It fills one 64-byte cache
// line.
type entity struct {
	id  sim.EntityID
	rng sim.Rand
	// flags holds flagLive, flagRemoving and flagAway.
	flags uint8
	kind  uint16
	// gen is the slot's generation, which distinguishes its successive entities. An event that
	// carries another generation is dropped.
	gen uint32
	// seq is the last sequence number that the entity used. Events, publications and spawns share
	// the sequence.
	seq uint64
	// digest is the running digest of the events that the entity handled, in order.
	digest uint64
	// last is the time of the last event handled.
	last sim.Time
	// state is the index of the entity's state in its kind's store.
	state uint32
	// zeroDelays counts the zero-delay events that were sent to the entity at time last.
	zeroDelays uint32
}

const (
	flagLive uint8 = 1 << iota
	flagRemoving
	// flagAway marks a child that may be far from its region until the next cut.
	flagAway
)

const (
	entityPageShift = 8
	entityPageSize  = 1 << entityPageShift
)

type entityPage [entityPageSize]entity

// table holds the entities of a region by slot. An entity's address is stable until it leaves the
// region.
type table struct {
	pages  []*entityPage
	memory hugepages.Arena
	used   uint32
	// free lists the free slots, from freeHead on. They are reused first in, first out, so that
	// generations grow slowly.
	free     []uint32
	freeHead int
	// byKind holds the slots in use by kind. It is nil until the first phase or read; see
	// indexKinds.
	byKind []slotSet
	// memos holds, by slot, what sim.Memo keeps.
	memos map[uint32]map[any]any
}

// at returns the entity in a slot. It uses pointer arithmetic because the nil check of an index
// expression would read the start of the page, an extra cache miss.
func (t *table) at(slot uint32) *entity {
	return (*entity)(unsafe.Add(unsafe.Pointer(t.pages[slot>>entityPageShift]), uintptr(slot%entityPageSize)*unsafe.Sizeof(entity{})))
}

// add returns a free slot; its generation is one that no queued event carries.
func (t *table) add() uint32 {
	if t.freeHead < len(t.free) {
		slot := t.free[t.freeHead]
		t.freeHead++
		if t.freeHead > 1024 && t.freeHead > len(t.free)/2 {
			t.free = append(t.free[:0], t.free[t.freeHead:]...)
			t.freeHead = 0
		}
		return slot
	}
	if int(t.used>>entityPageShift) == len(t.pages) {
		page := t.memory.Next(unsafe.Sizeof(entityPage{}), func(n int) unsafe.Pointer {
			return unsafe.Pointer(unsafe.SliceData(make([]entityPage, n)))
		})
		t.pages = append(t.pages, (*entityPage)(page))
	}
	t.used++
	return t.used - 1
}

// remove frees a slot and advances its generation.
func (t *table) remove(slot uint32) {
	e := t.at(slot)
	if t.byKind != nil {
		t.byKind[e.kind].clear(slot)
	}
	if t.memos != nil {
		delete(t.memos, slot)
	}
	*e = entity{gen: (e.gen + 1) & genMask}
	t.free = append(t.free, slot)
}

// indexKinds fills byKind, which addEntity and remove then keep up to date.
func (t *table) indexKinds(kinds int) {
	t.byKind = make([]slotSet, kinds)
	t.each(func(slot uint32, e *entity) { t.index(slot, e.kind) })
}

func (t *table) index(slot uint32, kind uint16) {
	set := &t.byKind[kind]
	for len(*set) <= int(slot>>6) {
		*set = append(*set, 0)
	}
	set.add(slot)
}

// len returns how many entities there are.
func (t *table) len() int { return int(t.used) - (len(t.free) - t.freeHead) }

// each calls f for every entity in the order of slots.
func (t *table) each(f func(slot uint32, e *entity)) {
	for slot := range t.used {
		if e := t.at(slot); e.flags&flagLive != 0 {
			f(slot, e)
		}
	}
}

// place locates an entity: its region, generation and slot, packed into one word. Message.Dst holds
// the place of the receiver.
type place uint64

const (
	slotBits   = 28
	genBits    = eventqueue.EraShift - slotBits
	genMask    = 1<<genBits - 1
	maxSlots   = 1<<slotBits - 1
	maxRegions = 1 << 12
	// nowhere is the place of an entity that the directory does not know.
	nowhere = place(maxSlots)
)

func makePlace(region int, slot, gen uint32) place {
	return place(region)<<(slotBits+genBits) | place(gen)<<slotBits | place(slot)
}

func (p place) region() int { return int(p >> (slotBits + genBits)) }

// inRegion returns p without its region. In a queued event, the bits of the region hold the era.
func (p place) inRegion() place { return p &^ eventqueue.LastEra }

func (p place) slot() uint32 { return uint32(p) & maxSlots }
func (p place) gen() uint32  { return uint32(p>>slotBits) & genMask }
