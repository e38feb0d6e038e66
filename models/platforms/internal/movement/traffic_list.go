package movement

import (
	"cmp"
	"slices"
	"sort"

	"github.com/simnode/simnode/internal/base/gaplist"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
)

// This file searches and changes trafficState.Entries. A long list has gaps, so that a new or
// dropped key does not move all later ones.

func (e *trafficEntry) IsGapInState() bool { return e.ID == 0 }
func (e *trafficEntry) BecomeGap()         { e.ID = 0 }

// find returns the index of a key's entry, or else the index at which to insert one.
func (s *trafficState) find(key float64) (at int, known bool) {
	at = sort.Search(len(s.Entries), func(i int) bool { return cmp.Less(key, s.Entries[i].Key) })
	if at > 0 && cmp.Compare(s.Entries[at-1].Key, key) == 0 && !s.Entries[at-1].IsGapInState() {
		return at - 1, true
	}
	return at, false
}

// tally returns the memo of the entries, or nil if they have no gaps. They have none beside a list
// of fixes, whose indices must be the same.
func (t *traffic) tally(p *platform.Platform) *gaplist.Tally {
	if t.fixes != nil || len(t.state.Of(p).Entries) < gaplist.Long {
		return nil
	}
	return builtin.Memo[gaplist.Tally](p, t)
}

func (t *traffic) count(p *platform.Platform) int {
	if tally := t.tally(p); tally != nil {
		return gaplist.Count(t.state.Of(p).Entries, tally)
	}
	return len(t.state.Of(p).Entries)
}

// insert adds an entry where find has told, and returns the entry's index.
func (t *traffic) insert(p *platform.Platform, at int, entry trafficEntry, last fix) int {
	s := t.state.Of(p)
	if tally := t.tally(p); tally != nil {
		s.Entries, at = gaplist.Insert(s.Entries, tally, at, entry)
		return at
	}
	s.Entries = slices.Insert(s.Entries, at, entry)
	if t.fixes != nil {
		t.fixes.Of(p).Last = slices.Insert(t.fixes.Of(p).Last, at, last)
	}
	return at
}

func (t *traffic) remove(p *platform.Platform, at int) {
	s := t.state.Of(p)
	if tally := t.tally(p); tally != nil {
		s.Entries = gaplist.Remove(s.Entries, tally, at)
		return
	}
	s.Entries = slices.Delete(s.Entries, at, at+1)
	if t.fixes != nil {
		t.fixes.Of(p).Last = slices.Delete(t.fixes.Of(p).Last, at, at+1)
	}
}
