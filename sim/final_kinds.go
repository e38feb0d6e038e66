package sim

import (
	"reflect"
	"unsafe"

	"github.com/simnode/simnode/sim/internal/codec"
)

// SetFinalKinds declares that results, pictures and files read the final states and positions of
// only these kinds, or with 0 of none. Nodes then do not send the others to the recorder, and Final
// lacks them in every layout. Grids, fields and totals can always be read.
func (b *Builder) SetFinalKinds(kinds KindSet) {
	b.mustBeInSetup("SetFinalKinds")
	b.refuseIfReplaced("SetFinalKinds", b.prog.unread != 0 && b.prog.unread != ^kinds)
	b.prog.unread = ^kinds
}

// IsFinalKind reports whether Final has the entities of a kind; see Builder.SetFinalKinds.
func (p *Program) IsFinalKind(kind uint16) bool {
	return p.unread>>kind&1 == 0 || p.Kinds[kind].Tiles
}

// Condense lets nodes send condense(state) in place of each final state of a kind. The function
// must not change its argument, and must return a condensed state as it is. A run in one process
// sends nothing, so results and pictures must also condense each state that they read.
func Condense[S any](k Kind[S], condense func(*S) *S) {
	k.b.mustBeInSetup("Condense")
	k.b.prog.Kinds[k.id].condense = func(state unsafe.Pointer) unsafe.Pointer {
		return unsafe.Pointer(condense((*S)(state)))
	}
}

// Projection gives the results what they read of the final states of a kind; see Project.
type Projection[V any] struct{ kind uint16 }

// Project declares that results, pictures and files read only project(state) of each entity of a
// kind. Nodes call the function for their own entities, and send its values in place of the states.
// In every layout, Final then has those values, and Each refuses the kind. V must be a type that
// could be a state. The function must neither change its argument nor panic.
func Project[S, V any](k Kind[S], project func(s *S) V) Projection[V] {
	k.b.mustBeInSetup("Project")
	info, t := k.b.prog.Kinds[k.id], reflect.TypeFor[V]()
	c, err := codec.New(t)
	if err != nil {
		k.b.faultf("kind %s: projection %v: %w", info.Name, t, err)
	}
	if info.project != nil {
		k.b.faultf("kind %s is projected twice: return all that the results read in one struct", info.Name)
	}
	info.projected = &KindInfo{Name: info.Name, codec: c, size: t.Size(), newPages: newPages[V]}
	info.project = func(state unsafe.Pointer) unsafe.Pointer {
		return unsafe.Pointer(new(project((*S)(state))))
	}
	return Projection[V]{k.id}
}

func (p *Program) isProjected(kind uint16) bool {
	return int(kind) < len(p.Kinds) && p.Kinds[kind].project != nil
}

// Each calls yield with the value of every entity of the kind at the end of the run, in the order
// of IDs. It must not change the slices of a value.
func (p Projection[V]) Each(f *Final, yield func(id EntityID, value V)) {
	eachFinal(f, p.kind, func(id EntityID, value *V) { yield(id, *value) })
}

// AppendFinal is Append for a state that goes to the recorder.
func (s *Store) AppendFinal(dst []byte, i uint32) []byte {
	switch k := s.kind; {
	case k.project != nil:
		return k.projected.codec.Append(dst, k.project(s.At(i)))
	case k.condense != nil:
		return k.codec.Append(dst, k.condensed(s.At(i)))
	}
	return s.Append(dst, i)
}

// sent describes what AppendFinal encodes. Its stores are on the heap.
func (k *KindInfo) sent() *KindInfo {
	if k.projected != nil {
		return k.projected
	}
	unpaged := *k
	unpaged.paging = nil
	return &unpaged
}

// condensed returns the whole state after a panic. Its reader then panics, as in one process.
func (k *KindInfo) condensed(state unsafe.Pointer) (result unsafe.Pointer) {
	defer func() {
		if recover() != nil {
			result = state
		}
	}()
	return k.condense(state)
}
