package node

import (
	"bytes"
	"fmt"
	"unsafe"

	"github.com/simnode/simnode/sim"
)

// This file decodes the sorted final states for the model, anew in each pass over them.
//
// In one process, all passes yield the same memory, so a pass sees what an earlier pass has
// changed. To give the same results here, nested passes share a decoded span, and a span that a
// pass has changed is kept for all later passes. If the states are too few to need a file, each is
// decoded only once.

// A store serves spanStates states, or fewer if their slices and strings exceed storeBytes. Then it
// is left to the garbage collector, as the model may keep pointers.
const storeBytes = 1 << 20

// decodedSpan is the states of a span in memory.
type decodedSpan struct {
	// first is the first state. The others follow it, each after stride bytes.
	first  unsafe.Pointer
	stride int
	// store has the states from index on. It is nil for a flat kind, whose records are only copied.
	store *sim.Store
	index uint32
	// passes counts the passes that are yielding the states.
	passes int
	// kept is set if the states stay in memory.
	kept bool
}

// stateDecoder decodes the states of one kind in one pass.
type stateDecoder struct {
	store *sim.Store
	// states counts the states in store, and bytes their encoded size beyond that of their type.
	states, bytes int
	// hooked is set if the kind has a StateCodec, which may retain the bytes that it loads.
	hooked bool
	// encoded is a buffer.
	encoded []byte
}

func (a *Assembly) decode(s stateSpan, d *stateDecoder) (*decodedSpan, error) {
	k := a.kinds[s.kind()]
	if k.IsFlat() {
		records := s.records()
		aligned := make([]byte, max((len(records)+7)&^7, 8)) // Go aligns multiples of 8 bytes
		copy(aligned, records)
		return &decodedSpan{first: unsafe.Pointer(&aligned[0]), stride: s.recordSize()}, nil
	}
	if d.store == nil || d.states+s.count() > spanStates || d.bytes > storeBytes {
		*d = stateDecoder{store: k.NewStore(), hooked: k.HasStateCodec(), encoded: d.encoded}
	}
	index, size := uint32(d.states), int(d.store.Size())
	for i := range s.count() {
		data := a.state(s, i)
		if d.hooked {
			data = bytes.Clone(data)
		}
		d.states++
		d.bytes += len(data) - size
		if err := d.store.Load(d.store.Add(), data); err != nil {
			return nil, fmt.Errorf("final state of entity %d: %w", s.first()+sim.EntityID(i), err)
		}
	}
	return &decodedSpan{first: d.store.At(index), stride: size, store: d.store, index: index}, nil
}

// each yields the final states in the order of ids.
func (a *Assembly) each(yield func(id sim.EntityID, kind uint16, state unsafe.Pointer) bool) {
	a.check(a.Err())
	decoders := make([]stateDecoder, len(a.prog.Kinds))
	for c, more := a.sorted.cursor(), true; more && !c.atEnd(); {
		s, err := c.take()
		a.check(err)
		id, kind := s.first(), s.kind()
		states, err := a.borrow(s, &decoders[kind])
		a.check(err)
		for i, n := 0, s.count(); more && i < n; i++ {
			more = yield(id+sim.EntityID(i), kind, unsafe.Add(states.first, i*states.stride))
		}
		a.giveBack(states, s, &decoders[kind])
	}
}

// borrow returns the states of a span in memory. giveBack must follow.
func (a *Assembly) borrow(s stateSpan, d *stateDecoder) (states *decodedSpan, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if states = a.decoded[s.first()]; states == nil {
		if states, err = a.decode(s, d); err != nil {
			return nil, err
		}
		states.kept = a.few
		a.decoded[s.first()] = states
	}
	states.passes++
	return states, nil
}

// giveBack forgets the states of a span, unless they are in use or the model has changed one.
func (a *Assembly) giveBack(states *decodedSpan, s stateSpan, d *stateDecoder) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if states.passes--; states.passes > 0 || states.kept {
		return
	}
	if states.kept = a.isChanged(states, s, d); !states.kept {
		delete(a.decoded, s.first())
	}
}

func (a *Assembly) isChanged(states *decodedSpan, s stateSpan, d *stateDecoder) bool {
	if states.store == nil {
		return !bytes.Equal(unsafe.Slice((*byte)(states.first), len(s.records())), s.records())
	}
	for i := range s.count() {
		d.encoded = states.store.Append(d.encoded[:0], states.index+uint32(i))
		if !bytes.Equal(d.encoded, a.state(s, i)) {
			return true
		}
	}
	return false
}

// check panics with err unless that is nil, since results from only some states would be wrong.
func (a *Assembly) check(err error) {
	if err != nil {
		a.fail(err)
		panic(err)
	}
}

func (a *Assembly) fail(err error) {
	first := err
	a.err.CompareAndSwap(nil, &first)
}

// Err returns the first error in storing or reading the final states. The states and positions of
// the Outcome panic with such an error; Err tells that from a panic of the model's own.
func (a *Assembly) Err() error {
	if err := a.err.Load(); err != nil {
		return *err
	}
	return nil
}
