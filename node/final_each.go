package node

import (
	"bytes"
	"fmt"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/sim"
)

// This file decodes the sorted final states for the model, anew in each pass over them.
//
// In one process, all passes yield the same memory. To give the same results here, nested passes
// share the decoded state, and one that a pass has changed is kept for all later passes.
// States that are too few to need a file are all decoded only once.

const (
	// A store serves storeStates states, which is one page, or fewer if their slices and strings
	// exceed storeBytes. Then it is left to the garbage collector, as the model may keep pointers.
	storeStates = 256
	storeBytes  = 1 << 20
)

// decodedState is a final state in memory.
type decodedState struct {
	id    sim.EntityID
	store *sim.Store
	index uint32
}

// stateDecoder decodes the states of one kind in one pass.
type stateDecoder struct {
	store *sim.Store
	// states counts the states in store, and bytes their encoded size beyond that of their type.
	states, bytes int
	// hooked is set if the kind has a StateCodec, which may retain the bytes that it loads.
	hooked bool
}

func (d *stateDecoder) decode(k *sim.KindInfo, s finalState) (decodedState, error) {
	if d.store == nil || d.states == storeStates || d.bytes > storeBytes {
		*d = stateDecoder{store: k.NewStore(), hooked: k.HasStateCodec()}
	}
	data := s.state()
	if d.hooked {
		data = bytes.Clone(data)
	}
	d.states++
	d.bytes += len(data) - int(d.store.Size())
	i := d.store.Add()
	if err := d.store.Load(i, data); err != nil {
		return decodedState{}, fmt.Errorf("final state of entity %d: %w", s.id(), err)
	}
	return decodedState{s.id(), d.store, i}, nil
}

// each yields the final states in the order of ids.
func (a *Assembly) each(yield func(id sim.EntityID, kind uint16, state unsafe.Pointer) bool) {
	a.check(a.Err())
	decoders := make([]stateDecoder, len(a.prog.Kinds))
	var encoded []byte
	for c, more := a.cursor(&a.sorted), true; more; {
		if a.check(c.next()); c.state == nil {
			return
		}
		kind := c.state.kind()
		s, state, kept, err := a.borrow(c.state, &decoders[kind])
		a.check(err)
		if more = yield(s.id, kind, state); !kept {
			encoded = a.giveBack(s, c.state, encoded)
		}
	}
}

// borrow returns a state in memory. Unless that is kept, giveBack must follow.
func (a *Assembly) borrow(from finalState, d *stateDecoder) (s decodedState, state unsafe.Pointer, kept bool, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	id := from.id()
	if state, ok := a.kept[id]; ok {
		return decodedState{id: id}, state, true, nil
	}
	if i := slices.IndexFunc(a.borrowed, func(s decodedState) bool { return s.id == id }); i >= 0 {
		s = a.borrowed[i]
	} else if s, err = d.decode(a.prog.Kinds[from.kind()], from); err != nil {
		return s, nil, false, err
	}
	state = s.store.At(s.index)
	if kept = a.sorted.spool.small(); kept {
		a.kept[id] = state
	} else {
		a.borrowed = append(a.borrowed, s)
	}
	return s, state, kept, nil
}

// giveBack keeps a state if the model has changed it. It returns buffer for reuse.
func (a *Assembly) giveBack(s decodedState, from finalState, buffer []byte) []byte {
	a.mu.Lock()
	defer a.mu.Unlock()
	i := slices.Index(a.borrowed, s)
	a.borrowed = slices.Delete(a.borrowed, i, i+1)
	if buffer = s.store.Append(buffer[:0], s.index); !bytes.Equal(buffer, from.state()) {
		a.kept[s.id] = s.store.At(s.index)
	}
	return buffer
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
