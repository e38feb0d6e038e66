package sim

import (
	"cmp"
	"fmt"
	"slices"
	"unsafe"
)

// StateFlaw explains why the state of an entity would not survive a checkpoint or a migration to
// another node, or returns "". If entity is 0, it checks all entities. states is as in Final.
func (p *Program) StateFlaw(entity EntityID, states func(yield func(EntityID, uint16, unsafe.Pointer) bool)) string {
	var all []heldSlice
	var flaw string
	states(func(id EntityID, kind uint16, state unsafe.Pointer) bool {
		k := p.Kinds[kind]
		if !k.Tiles && (entity == 0 || id == entity) {
			if name, ok := k.codec.lossyHook(state); ok {
				flaw = fmt.Sprintf("AppendState and LoadState do not restore all of %s of entity %d of kind %s: encode every field", name, id, k.Name)
			}
		}
		for i := range k.codec.fields {
			f := &k.codec.fields[i]
			f.eachSlice(unsafe.Add(state, f.offset), func(e extent) { all = append(all, heldSlice{e, id, k, f}) })
		}
		return flaw == ""
	})
	if flaw != "" {
		return flaw
	}
	slices.SortStableFunc(all, func(a, b heldSlice) int { return cmp.Compare(a.first, b.first) })
	var farthest heldSlice // the slice with the highest end address so far
	for _, s := range all {
		if s.first < farthest.end && (entity == 0 || s.id == entity || farthest.id == entity) {
			return fmt.Sprintf("%v and %v share the memory of a slice, so what is written to one changes the other, "+
				"until a resume or a move to another node separates them: assign slices.Clone of it", farthest, s)
		}
		if s.end > farthest.end {
			farthest = s
		}
	}
	return ""
}

// heldSlice is a slice somewhere in a field of a state.
type heldSlice struct {
	extent
	id    EntityID
	kind  *KindInfo
	field *codecField
}

func (s heldSlice) String() string {
	return fmt.Sprintf("%s of entity %d of kind %s", s.kind.codec.name(s.field), s.id, s.kind.Name)
}

// lossyHook names a StateCodec in the value at p whose encoding leaves something out.
func (c *codec) lossyHook(p unsafe.Pointer) (name string, found bool) {
	if c.hook {
		_, whole := c.reload(p)
		return "the state", !whole
	}
	for i := range c.fields {
		if f := &c.fields[i]; f.elem != nil && f.isHooked() {
			if _, whole := f.elem.reload(unsafe.Add(p, f.offset)); !whole {
				return c.name(f), true
			}
		}
	}
	return "", false
}
