package node

import (
	"cmp"
	"container/heap"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/sim"
)

// The event queue orders events of one time and priority by the IDs of their sources, and the ID of
// a spawned entity is a hash. For the kinds that have a schema.BirthField, this file orders such
// events by the birth of their source instead: the time of its spawn, and its number among the
// spawns of that time. The program is sequential, so its one region sees every spawn.
//
// No checkpoint is taken within an instant, so only the births in the states need to be stored.

// birthOrder takes the events of one instant out of a region's queue, and hands them to the region
// in the order of their sources' births.
type birthOrder struct {
	region *region
	// offsets holds the offset of the birth in the state of each kind, or noBirth.
	offsets []uintptr
	latest  schema.Birth
	// departed holds the births of the entities that were removed at the time departedAt, whose
	// events for that instant may still be queued. A source that was removed at an earlier time
	// counts as having no birth.
	departed   map[sim.EntityID]schema.Birth
	departedAt sim.Time
	// tied holds the events of the current instant that have been taken out of the queue. It is
	// empty until an event from a spawned source has the same time as another event. Between calls of
	// region.handle it is empty too, unless very many events tie; see putBack.
	tied tiedEvents
	// current is the event that next has last taken from tied.
	current sim.Message
}

const noBirth = ^uintptr(0)

// newBirthOrder returns nil unless the program orders ties by birth.
func newBirthOrder(r *region) *birthOrder {
	if !r.world.prog.IsSequential() {
		return nil
	}
	offsets := slices.Repeat([]uintptr{noBirth}, len(r.kinds))
	hasBirths := false
	for kind, state := range r.world.declared.States {
		if offset, ok := schema.BirthOffset(state); ok {
			offsets[kind] = offset
			hasBirths = true
		}
	}
	if !hasBirths {
		return nil
	}
	return &birthOrder{region: r, offsets: offsets, departed: map[sim.EntityID]schema.Birth{}}
}

// field returns the birth in the state of an entity, or nil if its kind has none.
func (o *birthOrder) field(e *entity) *schema.Birth {
	if o.offsets[e.kind] == noBirth {
		return nil
	}
	return (*schema.Birth)(unsafe.Add(o.region.kinds[e.kind].store.At(e.state), o.offsets[e.kind]))
}

// noteSpawn gives a new entity its birth.
func (o *birthOrder) noteSpawn(e *entity) {
	if now := o.region.now; o.latest.At != now {
		o.latest = schema.Birth{At: now}
	}
	o.latest.Number++
	if birth := o.field(e); birth != nil {
		*birth = o.latest
	}
}

// noteRemoval keeps the birth of an entity for the events that it has sent for this instant.
func (o *birthOrder) noteRemoval(e *entity) {
	r, birth := o.region, o.field(e)
	if birth == nil || (len(o.tied) == 0 && !r.queue.HoldsAt(r.now)) {
		return
	}
	if o.departedAt != r.now {
		o.departedAt = r.now
		o.forgetDeparted()
	}
	o.departed[e.id] = *birth
}

func (o *birthOrder) forgetDeparted() {
	const few = 8 // to clear a map takes as long as its greatest size
	if len(o.departed) > few {
		o.departed = map[sim.EntityID]schema.Birth{}
	}
	clear(o.departed)
}

// birthOfSource returns the zero birth for a source that has none.
func (o *birthOrder) birthOfSource(m *sim.Message) schema.Birth {
	r, source := o.region, m.Source()
	if !isSpawned(source) {
		return schema.Birth{}
	}
	if at := r.world.dir.find(source); at != nowhere && at.slot() != maxSlots {
		if birth := o.field(r.ents.at(at.slot())); birth != nil {
			return *birth
		}
	}
	if o.departedAt != m.Time {
		return schema.Birth{}
	}
	return o.departed[source]
}

// next returns the first event of the instant of tied, which must not be empty. The event is valid
// until the next call.
func (o *birthOrder) next() *sim.Message {
	q := o.region.queue
	bound := o.tied[0].Time + 1
	for m := q.Pop(bound); m != nil; m = q.Pop(bound) {
		o.add(m)
	}
	o.current = o.tied[0].Message
	heap.Pop(&o.tied)
	return &o.current
}

// add takes over an event that has left the queue.
func (o *birthOrder) add(m *sim.Message) {
	o.tied = append(o.tied, tiedEvent{*m, o.birthOfSource(m)})
	heap.Fix(&o.tied, len(o.tied)-1) // heap.Push would allocate
}

// cancel discards an event that has left the queue but has not run, and reports whether it has.
func (o *birthOrder) cancel(ref sim.Ref) bool {
	if len(o.tied) == 0 || ref.At != o.tied[0].Time {
		return false
	}
	for i := range o.tied {
		if m := &o.tied[i].Message; m.Key == ref.Key && m.Seq == ref.Seq {
			o.region.freeBlob(m)
			heap.Remove(&o.tied, i)
			return true
		}
	}
	return false
}

// putBack returns the events that have not run to the queue, when a time slice ends within an
// instant. Of very many it returns only one, by which the queue tells the region's next time. To take
// them all over again could fill each time slice, so that it would run only one event.
func (o *birthOrder) putBack() {
	const many = 1024
	if last := len(o.tied) - 1; last >= many {
		o.region.queue.PutBack(&o.tied[last].Message)
		o.tied = o.tied[:last] // a heap can spare its last element
		return
	}
	for i := range o.tied {
		o.region.queue.PutBack(&o.tied[i].Message)
	}
	o.tied = o.tied[:0]
}

// waiting returns the events that putBack has kept. o may be nil.
func (o *birthOrder) waiting() tiedEvents {
	if o == nil {
		return nil
	}
	return o.tied
}

type tiedEvent struct {
	sim.Message
	// birth is that of the event's source.
	birth schema.Birth
}

// tiedEvents is a heap of events of one time. Its Push and Pop pass no values.
type tiedEvents []tiedEvent

func (t *tiedEvents) Len() int      { return len(*t) }
func (t *tiedEvents) Swap(i, j int) { (*t)[i], (*t)[j] = (*t)[j], (*t)[i] }
func (t *tiedEvents) Push(any)      { panic("use birthOrder.add") }

func (t *tiedEvents) Pop() any {
	*t = (*t)[:len(*t)-1]
	return nil
}

func (t *tiedEvents) Less(i, j int) bool {
	a, b := &(*t)[i], &(*t)[j]
	if order := cmp.Or(cmp.Compare(a.Priority(), b.Priority()), a.birth.Compare(b.birth)); order != 0 {
		return order < 0
	}
	return a.Before(&b.Message)
}
