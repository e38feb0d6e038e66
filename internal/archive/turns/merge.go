package turns

import "slices"

// Share is part Index of the Of parts of a sweep. The zero value is the whole sweep.
type Share struct{ Index, Of int }

// overlaps reports whether two shares have runs in common.
func (s Share) overlaps(other Share) bool { return s.Of != other.Of || s.Index == other.Index }

// ChooseToMerge is Choose for the merge of a sweep's parts, which is a request for the work of those
// parts. shares lists, by build, the shares of the sweep on which that build has started.
//
// The merge takes the parts of the merging program first, and then those of the other programs, the
// newest first. A program that was replaced in one share counts in no share, since its model may
// have been edited since. authors lists the builds of the programs that the merge takes.
func ChooseToMerge(s Store, r Request, shares map[string][]Share) (chosen Turn, authors []string) {
	partsOf := func(builds []string) (parts []Share) {
		for _, build := range builds {
			parts = append(parts, shares[build]...)
		}
		return slices.DeleteFunc(parts, func(s Share) bool { return s.Of == 0 })
	}
	own, others := s.programs(r.Program)
	chosen = Alone(r.Program)
	authors = r.Program
	if len(partsOf(r.Program)) > 0 {
		chosen = chosen.adopting(own, s.Work)
	}
	occupied := partsOf(chosen.Builds)
	// A program that has run the whole sweep occupies every share, unless it has adopted work: its
	// rows for the whole sweep may then come from an earlier merge.
	hasRunWhole := func(build string) bool { return slices.Contains(shares[build], Share{}) }
	if len(own.Adopted()) == 0 && slices.ContainsFunc(r.Program, hasRunWhole) {
		occupied = append(occupied, Share{})
	}
	isOccupied := func(s Share) bool { return slices.ContainsFunc(occupied, s.overlaps) }
	for _, other := range others {
		if parts := partsOf(other.Program); len(parts) > 0 && !slices.ContainsFunc(parts, isOccupied) {
			chosen = chosen.adopting(other, s.Work)
			authors = union(authors, other.Program)
			occupied = append(occupied, partsOf(other.Builds)...)
		}
	}
	chosen.Started = s.startAt(r.Now)
	return chosen, authors
}

// Join returns the content of two stores, in which different parts of one sweep have worked. If a
// program has a turn in both stores, its joined turn adopts all that either turn has adopted.
func (s Store) Join(other Store) Store {
	all := slices.Clone(s.Turns)
	for _, t := range other.Turns {
		i := slices.IndexFunc(s.Turns, func(known Turn) bool { return slices.Equal(known.Program, t.Program) })
		if i < 0 {
			all = append(all, t)
			continue
		}
		joined := Alone(t.Program).adopting(all[i], s.Work).adopting(t, other.Work)
		joined.Started = newestFirst([]Turn{all[i], t})[0].Started
		all[i] = joined
	}
	return Store{Turns: all, Work: slices.Concat(s.Work, other.Work)}
}

// HasTurn reports whether the store has a turn of a build's program.
func (s Store) HasTurn(build string) bool {
	return slices.ContainsFunc(s.Turns, func(t Turn) bool { return t.IsOf([]string{build}) })
}
