package sim

import (
	"cmp"
	"iter"
	"slices"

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
// Slices that overlap count as one, whatever their kinds, fields and depths. A slice is reused if
// it was given to several entities with different contents, and a value in it was overwritten. If
// another slice of several entities changes, either may be meant: that is refused, and in a stored
// run all get the final content.
//
// A partial program sees only the slices of the states that it has kept. If those are unchanged or
// show reuse, the others cannot affect them. Otherwise setup runs again, and keeps the whole kind
// and every kind that may share the slice.

// signs is a set of facts that speak for the reuse of a slice.
type signs uint8

const (
	// several means that several entities were given the slice.
	several signs = 1 << iota
	// varied means that they were given different contents.
	varied
	// overwritten means that a value other than zero has changed.
	overwritten

	reused = several | varied | overwritten
)

// isWatched reports whether every partial program keeps the state with index i among those of its
// kind until setup returns. So all see how setup treats slices, unless it does so for only a few.
func isWatched(i uint32) bool {
	const period = 61 // a prime, so as not to follow a pattern of the model
	return i < period || i%period == 0
}

// resolveAddedSlices applies that rule to every slice, when setup has returned.
func (b *Builder) resolveAddedSlices() {
	p := b.prog
	if b.slices.findChanges() {
		if b.judgeSlices(); b.refill != 0 {
			return
		}
		b.fillSlices()
	}
	b.slices = sliceLog{}
	for _, id := range b.watched {
		if p.lacking>>p.EntityKind[id-1]&1 != 0 {
			b.drop(id)
		}
	}
}

// findChanges reports whether a slice has changed that is not yet known to be reused.
func (l *sliceLog) findChanges() (found bool) {
	for s := range l.all {
		if !l.isReused(s.Source) {
			s.change = s.Change()
			found = found || s.change != codec.Unchanged
		}
	}
	return found
}

// judgeSlices sets the signs of all slices that have changed.
func (b *Builder) judgeSlices() {
	var waiting [][]*addedSlice // groups that share signs with the other arrays of a buffer
	for group, extent := range b.slices.changedGroups() {
		found, isBuffer := signsOf(group, extent), false
		for _, s := range group {
			if known := b.slices.buffers[s.Source]; known != nil {
				*known, isBuffer = *known|found, true
			}
		}
		if isBuffer {
			waiting = append(waiting, group)
		} else {
			b.setSigns(group, found)
		}
	}
	for _, group := range waiting {
		var found signs
		for _, s := range group {
			if known := b.slices.buffers[s.Source]; known != nil {
				found |= *known
			}
		}
		if b.setSigns(group, found); found != reused {
			b.refill |= b.prog.lacking & b.prog.sliced // any of them may have had another array
		}
	}
}

// setSigns also asks for the states that a partial program lacks to be sure of the signs.
func (b *Builder) setSigns(group []*addedSlice, found signs) {
	p := b.prog
	for _, s := range group {
		s.signs = found
		if found != reused && p.IsPartial() {
			b.refill |= p.lacking&(1<<s.kind) | b.slices.leftOutAt(s.Extent(), p.lacking)
		}
	}
}

// changedGroups yields each group of overlapping slices of which one has changed, and its memory.
func (l *sliceLog) changedGroups() iter.Seq2[[]*addedSlice, codec.Extent] {
	rest := slices.AppendSeq(make([]*addedSlice, 0, len(l.pages)*pageSize), l.all)
	slices.SortFunc(rest, func(a, b *addedSlice) int { return cmp.Compare(uintptr(a.Source), uintptr(b.Source)) })
	return func(yield func([]*addedSlice, codec.Extent) bool) {
		for len(rest) > 0 {
			n := 0
			extent := rest[0].Extent()
			changed := false
			for ; n < len(rest) && uintptr(rest[n].Source) < extent.End; n++ {
				extent.End, changed = max(extent.End, rest[n].Extent().End), changed || rest[n].change != codec.Unchanged
			}
			if changed && !yield(rest[:n], extent) {
				return
			}
			rest = rest[n:]
		}
	}
}

// signsOf replays the contents that a group's memory had at each Add.
func signsOf(group []*addedSlice, extent codec.Extent) (found signs) {
	for _, s := range group {
		if s.id != group[0].id {
			found |= several
		}
		if s.change == codec.Overwritten {
			found |= overwritten
		}
	}
	if found&several == 0 {
		return found
	}
	slices.SortFunc(group, func(a, b *addedSlice) int { return cmp.Compare(a.id, b.id) })
	memory := make([]byte, extent.End-extent.First)
	window := func(s *addedSlice) []byte { return memory[uintptr(s.Source)-extent.First:] }
	for _, s := range group {
		if found&overwritten == 0 && s.Compare(window(s), s.Then()) == codec.Overwritten {
			found |= overwritten
		}
		copy(window(s), s.Then())
	}
	if slices.ContainsFunc(group, func(s *addedSlice) bool { return s.UsesHooks() || s.Compare(s.Then(), window(s)) != codec.Unchanged }) {
		found |= varied
	}
	return found
}

// fillSlices gives the final content to the slices that have changed and are not reused.
func (b *Builder) fillSlices() {
	p := b.prog
	var filled, watched KindSet
	for s := range b.slices.all {
		if s.isFilledIn() {
			filled |= 1 << s.kind
			if isWatched(p.EntityState[s.id-1]) {
				watched |= 1 << s.kind
			}
		}
	}
	if unseen := filled &^ watched; b.keep != nil && unseen != 0 {
		// Other partial programs may not see these changes, and must have the same digest.
		before := p.keptDigest(unseen)
		defer func() { p.leftOutDigest += before - p.keptDigest(unseen) }()
	}
	refused := map[*codec.Field]bool{}
	for s := range b.slices.all {
		if !s.isFilledIn() {
			continue
		}
		if s.Update(); s.signs&several != 0 && !refused[s.Field] {
			refused[s.Field] = true
			b.refuse("kind %s, %s: setup wrote to a slice after sim.Add had passed it to several entities, "+
				"and all of them start with its final content: fill it before the first Add, or pass slices.Clone of it",
				p.Kinds[s.kind].Name, s.Field.Name())
		}
	}
}

func (s *addedSlice) isFilledIn() bool { return s.change != codec.Unchanged && s.signs != reused }
