package sim

import (
	"bytes"
	"unsafe"
)

// Add copies the slices of a state, so it matters whether setup writes to one afterwards. It does
// so in two ways that call for opposite results:
//
//   - It fills in what was unknown at the time, such as the IDs of neighbours. The entity must get
//     the final content.
//   - It reuses one slice as a template or buffer for the next entity. Each entity must keep the
//     content at the time of its Add.
//
// A slice counts as reused if it was given to several entities and a value in it was overwritten.
// If it was given to several and only its zeros were filled in, either may be meant: all get the
// final content, and a warning says so.

// resolveAddedSlices applies that rule to every field of every kind, when setup has returned.
func (b *Builder) resolveAddedSlices() {
	for _, k := range b.prog.Kinds {
		if k.given == nil {
			continue
		}
		for i := range k.codec.fields {
			if f := &k.codec.fields[i]; f.isShareable() && !f.isHooked() {
				b.resolveAddedField(k, f)
			}
		}
		k.given = nil
	}
}

func (b *Builder) resolveAddedField(k *KindInfo, f *codecField) {
	given := func(i uint32) unsafe.Pointer { return unsafe.Add(k.given.At(i), f.offset) }
	copied := func(i uint32) unsafe.Pointer { return unsafe.Add(k.initial.At(i), f.offset) }
	var changed []uint32
	var then, now []byte
	for i := range k.given.used {
		then, now = f.appendVariable(then[:0], copied(i)), f.appendVariable(now[:0], given(i))
		if !bytes.Equal(then, now) {
			changed = append(changed, i)
		}
	}
	if len(changed) == 0 {
		return
	}
	holders := map[uintptr]int{}
	for i := range k.given.used {
		f.eachSlice(given(i), func(e extent) { holders[e.first]++ })
	}
	ambiguous := false
	for _, i := range changed {
		shared := false
		f.eachSlice(given(i), func(e extent) { shared = shared || holders[e.first] > 1 })
		if shared && overwrites(f.appendVariable(now[:0], given(i)), f.appendVariable(then[:0], copied(i))) {
			return
		}
		ambiguous = ambiguous || shared
	}
	for _, i := range changed {
		value(f.typ, copied(i)).Set(value(f.typ, given(i)))
		f.detach(copied(i))
	}
	if ambiguous {
		b.warn("kind %s, %s: setup wrote to a slice after sim.Add had given it to several entities, "+
			"and all of them start with its final content: fill it before the first Add, or pass slices.Clone of it",
			k.Name, k.codec.name(f))
	}
}

// overwrites reports whether an encoding differs from an earlier one in more than its zeros.
func overwrites(now, then []byte) bool {
	if len(now) != len(then) {
		return true
	}
	for i, c := range then {
		if c != 0 && c != now[i] {
			return true
		}
	}
	return false
}
