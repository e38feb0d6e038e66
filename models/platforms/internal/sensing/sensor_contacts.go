package sensing

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"unsafe"

	"github.com/simnode/simnode/internal/base/gaplist"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/models/platforms/internal/sortedlist"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file searches and changes sensorState.Held and sensorState.Last. A sensor without scans
// finds and loses its contacts one by one, so its long lists have gaps. Those of a sensor that scans
// have none.

// keptContact is the last detection of a contact.
type keptContact platform.Contact

func (c *keptContact) IsGapInState() bool { return c.Time < 0 }
func (c *keptContact) BecomeGap()         { c.Time = -1 }
func (h *heldContact) IsGapInState() bool { return h.Missed < 0 }
func (h *heldContact) BecomeGap()         { h.Missed = -1 }

// contactIndex is the memo of a sensor whose lists are long.
type contactIndex struct {
	// A sensor without scans uses these. places holds the motions in Last.
	held, last gaplist.Tally
	places     locator
	// nearest is the nearest contact of a sensor that scans. Its ID is 0 until it is asked for.
	nearest platform.Contact
}

func (s *sensor) index(p *platform.Platform) *contactIndex { return builtin.Memo[contactIndex](p, s) }

// mayHaveGaps reports whether a list of some length is for package gaplist to change.
func (s *sensor) mayHaveGaps(length int) bool { return length >= gaplist.Long && s.watch != nil }

// dropIndex is called before a sensor that scans changes Last.
func (s *sensor) dropIndex(p *platform.Platform, state *sensorState) {
	if len(state.Last) >= gaplist.Long && s.nearest.Used() {
		sim.ForgetMemo(p.Context(), s)
	}
}

// find returns the index of a contact in Held, or else the index at which to insert it. It is a
// binary search without a function to compare with, since each detection needs one.
func (state *sensorState) find(id sim.EntityID) (at int, held bool) {
	for end := len(state.Held); at < end; {
		if middle := (at + end) / 2; state.Held[middle].ID <= id {
			at = middle + 1
		} else {
			end = middle
		}
	}
	if at > 0 && state.Held[at-1].ID == id && !state.Held[at-1].IsGapInState() {
		return at - 1, true
	}
	return at, false
}

// findLast is find for Last.
func (state *sensorState) findLast(id sim.EntityID) (at int, kept bool) {
	isAt := func(i int) bool { return state.Last[i].ID == id && !state.Last[i].IsGapInState() }
	// Held is faster to search, and usually has the same indices.
	if at, held := state.find(id); held && at < len(state.Last) && isAt(at) {
		return at, true
	}
	at = sort.Search(len(state.Last), func(i int) bool { return state.Last[i].ID > id })
	if at > 0 && isAt(at-1) {
		return at - 1, true
	}
	return at, false
}

func (s *sensor) countHeld(p *platform.Platform) int {
	held := s.state.Of(p).Held
	if !s.mayHaveGaps(len(held)) {
		return len(held)
	}
	return gaplist.Count(held, &s.index(p).held)
}

func (s *sensor) countLast(p *platform.Platform) int {
	if expected, isEarly := s.expected(p); isEarly {
		return len(expected)
	}
	last := s.state.Of(p).Last
	if !s.mayHaveGaps(len(last)) {
		return len(last)
	}
	return gaplist.Count(last, &s.index(p).last)
}

// hold adds a contact to Held, where find has told.
func (s *sensor) hold(p *platform.Platform, state *sensorState, at int, id sim.EntityID) {
	if s.mayHaveGaps(len(state.Held)) {
		state.Held, _ = gaplist.Insert(state.Held, &s.index(p).held, at, heldContact{ID: id})
		return
	}
	state.Held = slices.Insert(withRoom(state.Held), at, heldContact{ID: id})
}

// withRoom returns a list that can take another contact. It grows by a quarter rather than
// doubling, since these lists are much of the memory of a crowd.
func withRoom(held []heldContact) []heldContact {
	if len(held) < cap(held) {
		return held
	}
	return append(make([]heldContact, 0, len(held)+len(held)/4+2), held...)
}

func (s *sensor) removeHeld(p *platform.Platform, state *sensorState, at int) {
	if s.mayHaveGaps(len(state.Held)) {
		state.Held = gaplist.Remove(state.Held, &s.index(p).held, at)
		return
	}
	state.Held = slices.Delete(state.Held, at, at+1)
}

// keep stores a contact. Unless fresh is nil, a new contact waits there for keepAll.
func (s *sensor) keep(p *platform.Platform, state *sensorState, c *platform.Contact, fresh *[]keptContact) {
	switch {
	case s.watch == nil && fresh == nil: // otherwise keepAll does it, once for the scan
		s.dropIndex(p, state)
	case s.mayHaveGaps(len(state.Last)) && s.nearest.Used():
		s.index(p).places.put(p, c.ID, c.Motion)
	}
	switch at, kept := state.findLast(c.ID); {
	case kept:
		state.Last[at] = keptContact(*c)
	case fresh != nil:
		*fresh = append(*fresh, keptContact(*c))
	case s.mayHaveGaps(len(state.Last)):
		state.Last, _ = gaplist.Insert(state.Last, &s.index(p).last, at, keptContact(*c))
	default:
		state.Last = slices.Insert(state.Last, at, keptContact(*c))
	}
}

func (s *sensor) keepAll(p *platform.Platform, state *sensorState, fresh []keptContact) {
	s.dropIndex(p, state)
	slices.SortFunc(fresh, func(a, b keptContact) int { return cmp.Compare(a.ID, b.ID) })
	state.Last = sortedlist.MergeByID(state.Last, fresh, func(c *keptContact) sim.EntityID { return c.ID })
}

func (s *sensor) removeLast(p *platform.Platform, state *sensorState, at int) {
	if !s.mayHaveGaps(len(state.Last)) {
		state.Last = slices.Delete(state.Last, at, at+1)
		return
	}
	index := s.index(p)
	index.places.remove(state.Last[at].ID)
	state.Last = gaplist.Remove(state.Last, &index.last, at)
	if len(state.Last) < gaplist.Long {
		index.places = locator{}
	}
}

func (s *sensor) list(p *platform.Platform) []platform.Contact {
	last := s.state.Of(p).Last
	if s.watch == nil { // the two types differ only in their methods
		return unsafe.Slice((*platform.Contact)(unsafe.SliceData(last)), len(last))
	}
	if expected, isEarly := s.expected(p); isEarly {
		last = expected
	}
	list := make([]platform.Contact, 0, len(last))
	for i := range last {
		if !last[i].IsGapInState() {
			list = append(list, s.current(p, &last[i]))
		}
	}
	return list
}

// closest returns the nearest contact.
func (s *sensor) closest(p *platform.Platform) platform.Contact {
	if expected, isEarly := s.expected(p); isEarly {
		return s.closestOf(p, expected)
	}
	state := s.state.Of(p)
	if len(state.Last) < gaplist.Long {
		return s.closestOf(p, state.Last)
	}
	index := s.index(p)
	if s.watch == nil {
		if index.nearest.ID == 0 {
			index.nearest = s.closestOf(p, state.Last)
		}
		return index.nearest
	}
	ids := index.places.candidates(p, len(state.Last), state.motions)
	if len(ids) == 0 {
		return s.closestOf(p, state.Last)
	}
	near := make([]keptContact, 0, 2)
	for _, id := range ids {
		at, _ := state.findLast(id)
		near = append(near, state.Last[at])
	}
	return s.closestOf(p, near)
}

func (s *sensor) closestOf(p *platform.Platform, contacts []keptContact) (best platform.Contact) {
	best.Distance = math.Inf(1)
	for i := range contacts {
		if contacts[i].IsGapInState() {
			continue
		}
		if c := s.current(p, &contacts[i]); best.ID == 0 || c.Distance < best.Distance {
			best = c
		}
	}
	return best
}

func (state *sensorState) motions(yield func(sim.EntityID, sim.Motion) bool) {
	for i := range state.Last {
		if c := &state.Last[i]; !c.IsGapInState() && !yield(c.ID, c.Motion) {
			return
		}
	}
}
