package sim

import (
	"cmp"
	"fmt"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/sim/internal/codec"
)

// StateFlaw explains why the state of an entity would not survive a checkpoint or a migration to
// another node, or returns "". If entity is 0, it checks all entities. states is as in Final.
func (p *Program) StateFlaw(entity EntityID, states func(yield func(EntityID, uint16, unsafe.Pointer) bool)) string {
	var all []heldSlice
	var flaw string
	states(func(id EntityID, kind uint16, state unsafe.Pointer) bool {
		k := p.Kinds[kind]
		if !k.Tiles && (entity == 0 || id == entity) {
			if name, ok := k.codec.LossyHook(state); ok {
				flaw = fmt.Sprintf("AppendState and LoadState do not restore all of %s of entity %d of kind %s: encode every field", name, id, k.Name)
			}
		}
		for _, f := range k.codec.Slices {
			f.EachSlice(unsafe.Add(state, f.Offset), func(e codec.Extent) { all = append(all, heldSlice{e, id, k, f}) })
		}
		return flaw == ""
	})
	if flaw != "" {
		return flaw
	}
	slices.SortStableFunc(all, func(a, b heldSlice) int { return cmp.Compare(a.First, b.First) })
	var farthest heldSlice // the slice with the highest end address so far
	for _, s := range all {
		if s.First < farthest.End && (entity == 0 || s.id == entity || farthest.id == entity) {
			return fmt.Sprintf("%v and %v share the memory of a slice, so writing to one changes the other, "+
				"until a resume or a move to another node separates them: copy it with slices.Clone", farthest, s)
		}
		if s.End > farthest.End {
			farthest = s
		}
	}
	return ""
}

// heldSlice is a slice somewhere in a field of a state.
type heldSlice struct {
	codec.Extent
	id    EntityID
	kind  *KindInfo
	field *codec.Field
}

func (s heldSlice) String() string {
	return fmt.Sprintf("%s of entity %d of kind %s", s.field.Name(), s.id, s.kind.Name)
}
