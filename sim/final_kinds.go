package sim

import "unsafe"

// SetFinalKinds declares that results, pictures and files read the final states and positions of
// only these kinds, or with 0 of none. Nodes then do not send the others to the recorder, and Final
// lacks them in every layout. Grids, fields and totals can always be read.
func (b *Builder) SetFinalKinds(kinds KindSet) {
	b.mustBeInSetup("SetFinalKinds")
	b.warnIfReplaced("SetFinalKinds", b.prog.unread != 0 && b.prog.unread != ^kinds)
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

// AppendFinal is Append for a state that goes to the recorder.
func (s *Store) AppendFinal(dst []byte, i uint32) []byte {
	if s.kind.condense == nil {
		return s.Append(dst, i)
	}
	return s.kind.codec.Append(dst, s.kind.condensed(s.At(i)))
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
