package movement

import (
	"cmp"
	"slices"
	"sort"

	"github.com/simnode/simnode/internal/base/gaplist"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
)

// This file searches and changes trafficState.Entries and trafficFixes.Last. Long lists have gaps,
// so that a new or dropped key does not move all later ones.

func (e *trafficEntry) IsGapInState() bool { return e.ID == 0 }
func (e *trafficEntry) BecomeGap()         { e.ID = 0 }

func (f *fix) IsGapInState() bool { return f.Time < 0 }
func (f *fix) BecomeGap()         { f.Time = -1 }

// find returns the index of a key's entry, or else the index at which to insert one.
func (s *trafficState) find(key float64) (at int, known bool) {
	at = sort.Search(len(s.Entries), func(i int) bool { return cmp.Less(key, s.Entries[i].Key) })
	if at > 0 && cmp.Compare(s.Entries[at-1].Key, key) == 0 && !s.Entries[at-1].IsGapInState() {
		return at - 1, true
	}
	return at, false
}

func (t *traffic) tally(p *platform.Platform) *gaplist.Tally {
	return builtin.Memo[gaplist.Tally](p, t)
}

func (t *traffic) count(p *platform.Platform) int {
	entries := t.state.Of(p).Entries
	if len(entries) < gaplist.Long {
		return len(entries)
	}
	return gaplist.Count(entries, t.tally(p))
}

// insert adds an entry where find has told, and returns the entry's index.
func (t *traffic) insert(p *platform.Platform, at int, entry trafficEntry, last fix) int {
	s := t.state.Of(p)
	switch {
	case len(s.Entries) < gaplist.Long:
		s.Entries = slices.Insert(s.Entries, at, entry)
		if t.fixes != nil {
			t.fixes.Of(p).Last = slices.Insert(t.fixes.Of(p).Last, at, last)
		}
	case t.fixes == nil:
		s.Entries, at = gaplist.Insert(s.Entries, t.tally(p), at, entry)
	default:
		fixes := t.fixes.Of(p)
		s.Entries, fixes.Last, at = gaplist.InsertBoth(s.Entries, fixes.Last, t.tally(p), at, entry, last)
	}
	return at
}

func (t *traffic) remove(p *platform.Platform, at int) {
	s := t.state.Of(p)
	switch {
	case len(s.Entries) < gaplist.Long:
		s.Entries = slices.Delete(s.Entries, at, at+1)
		if t.fixes != nil {
			t.fixes.Of(p).Last = slices.Delete(t.fixes.Of(p).Last, at, at+1)
		}
	case t.fixes == nil:
		s.Entries = gaplist.Remove(s.Entries, t.tally(p), at)
	default:
		fixes := t.fixes.Of(p)
		s.Entries, fixes.Last = gaplist.RemoveBoth(s.Entries, fixes.Last, t.tally(p), at)
	}
}
