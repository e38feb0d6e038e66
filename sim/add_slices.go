package sim

import (
	"bytes"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/sim/internal/codec"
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
//
// A partial program sees only the slices of the states that it has kept. If those are unchanged or
// show reuse, the others cannot affect them. Otherwise setup runs again and keeps the whole kind.

// isWatched reports whether every partial program keeps the state with index i among those of its
// kind until setup returns. So all see how setup treats slices, unless it does so for only a few.
func isWatched(i uint32) bool {
	const period = 61 // a prime, so as not to follow a pattern of the model
	return i < period || i%period == 0
}

// resolveAddedSlices applies that rule to every field of every kind, when setup has returned.
func (b *Builder) resolveAddedSlices() {
	p := b.prog
	for kind, k := range p.Kinds {
		if k.given == nil {
			continue
		}
		for _, f := range k.codec.Slices {
			b.resolveAddedField(kind, f)
		}
		k.given = nil
		p.sliced |= 1 << kind
	}
	for _, id := range b.watched {
		if p.lacking>>p.EntityKind[id-1]&1 != 0 {
			b.drop(id)
		}
	}
}

func (b *Builder) resolveAddedField(kind int, f *codec.Field) {
	p, k := b.prog, b.prog.Kinds[kind]
	given := func(i uint32) unsafe.Pointer { return unsafe.Add(k.given.At(i), f.Offset) }
	copied := func(i uint32) unsafe.Pointer { return unsafe.Add(k.initial.At(i), f.Offset) }
	var changed []uint32
	var then, now []byte
	for i := range k.given.used {
		then, now = f.Append(then[:0], copied(i)), f.Append(now[:0], given(i))
		if !bytes.Equal(then, now) {
			changed = append(changed, i)
		}
	}
	if len(changed) == 0 {
		return
	}
	holders := map[uintptr]int{}
	for i := range k.given.used {
		f.EachSlice(given(i), func(e codec.Extent) { holders[e.First]++ })
	}
	ambiguous := false
	for _, i := range changed {
		shared := false
		f.EachSlice(given(i), func(e codec.Extent) { shared = shared || holders[e.First] > 1 })
		if shared && overwrites(f.Append(now[:0], given(i)), f.Append(then[:0], copied(i))) {
			return
		}
		ambiguous = ambiguous || shared
	}
	if p.lacking>>kind&1 != 0 {
		b.refill |= 1 << kind
		return
	}
	if b.keep != nil && !slices.ContainsFunc(changed, isWatched) {
		// Other partial programs may not see this change, and must have the same digest.
		before := p.keptDigest(1 << kind)
		defer func() { p.leftOutDigest += before - p.keptDigest(1<<kind) }()
	}
	for _, i := range changed {
		codec.Value(f.Type, copied(i)).Set(codec.Value(f.Type, given(i)))
		f.Detach(copied(i))
	}
	if ambiguous {
		b.warn("kind %s, %s: setup wrote to a slice after sim.Add had given it to several entities, "+
			"and all of them start with its final content: fill it before the first Add, or pass slices.Clone of it",
			k.Name, k.codec.Name(f))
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
