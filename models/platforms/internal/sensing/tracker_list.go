package sensing

import (
	"iter"
	"slices"

	"github.com/simnode/simnode/internal/base/gaplist"
	"github.com/simnode/simnode/internal/base/timeheap"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file searches and changes trackerState.Tracks. A long list has gaps and an index, so that no
// hit, timeout or attribute passes over all tracks.

func (k *keptTrack) IsGapInState() bool { return k.Track.Hits == 0 }

func (k *keptTrack) BecomeGap() {
	k.Track.Hits = 0
	k.Followers = 0
	k.Confirmed = false
}

// trackIndex is the memo of a long list of tracks.
type trackIndex struct {
	isBuilt   bool
	tally     gaplist.Tally
	confirmed int
	// timeouts has, for each track that no sensor follows, an entry no later than its timeout. A
	// hit leaves the entry where it is.
	timeouts timeheap.Heap[sim.Time, sim.EntityID]
	// places holds the confirmed tracks.
	places locator
}

// index returns the memo of the tracks, or nil unless their list is long.
func (t *tracker) index(p *platform.Platform) *trackIndex {
	tracks := t.state.Of(p).Tracks
	if len(tracks) < gaplist.Long {
		return nil
	}
	index := builtin.Memo[trackIndex](p, t)
	if index.isBuilt && len(index.timeouts) <= 2*len(tracks) {
		return index
	}
	index.isBuilt = true
	index.confirmed = countConfirmed(tracks)
	index.timeouts = index.timeouts[:0]
	for i := range tracks {
		if k := &tracks[i]; k.Followers == 0 && !k.IsGapInState() {
			index.timeouts.Push(t.timeoutOf(p, k), k.Track.ID)
		}
	}
	return index
}

// dropIndex is called when any of the tracks may have changed.
func (t *tracker) dropIndex(p *platform.Platform) {
	if len(t.state.Of(p).Tracks) >= gaplist.Long {
		sim.ForgetMemo(p.Context(), t)
	}
}

// find returns the index of a platform's track, or else the index at which to insert one.
func (state *trackerState) find(id sim.EntityID) (at int, known bool) {
	for end := len(state.Tracks); at < end; {
		if middle := (at + end) / 2; state.Tracks[middle].Track.ID <= id {
			at = middle + 1
		} else {
			end = middle
		}
	}
	if at > 0 && state.Tracks[at-1].Track.ID == id && !state.Tracks[at-1].IsGapInState() {
		return at - 1, true
	}
	return at, false
}

func (state *trackerState) confirmed(yield func(*keptTrack) bool) {
	for i := range state.Tracks {
		if k := &state.Tracks[i]; k.Confirmed && !yield(k) {
			return
		}
	}
}

func countConfirmed(tracks []keptTrack) (n int) {
	for i := range tracks {
		if tracks[i].Confirmed {
			n++
		}
	}
	return n
}

// count returns the number of confirmed tracks.
func (t *tracker) count(p *platform.Platform) int {
	if state := t.expected(p); state != nil {
		return len(state.Tracks)
	}
	if index := t.index(p); index != nil {
		return index.confirmed
	}
	return countConfirmed(t.state.Of(p).Tracks)
}

// nearTracks yields confirmed tracks by ID, and among them all that are the nearest.
func (t *tracker) nearTracks(p *platform.Platform) iter.Seq[*keptTrack] {
	if state := t.expected(p); state != nil {
		return state.confirmed
	}
	return func(yield func(*keptTrack) bool) {
		state := t.state.Of(p)
		var ids []sim.EntityID
		if index := t.index(p); index != nil && t.nearest.Used() {
			ids = index.places.candidates(p, index.confirmed, state.motions)
		}
		if len(ids) == 0 {
			state.confirmed(yield)
		}
		for _, id := range ids {
			if at, _ := state.find(id); !yield(&state.Tracks[at]) {
				return
			}
		}
	}
}

func (state *trackerState) motions(yield func(sim.EntityID, sim.Motion) bool) {
	for k := range state.confirmed {
		if !yield(k.Track.ID, k.Track.Motion) {
			return
		}
	}
}

// insert adds a track that is not confirmed where find has told, and returns the track's index.
func (t *tracker) insert(p *platform.Platform, at int, k *keptTrack) int {
	state := t.state.Of(p)
	index := t.index(p)
	if index == nil {
		state.Tracks = slices.Insert(state.Tracks, at, *k)
		return at
	}
	if k.Followers == 0 {
		index.timeouts.Push(t.timeoutOf(p, k), k.Track.ID)
	}
	state.Tracks, at = gaplist.Insert(state.Tracks, &index.tally, at, *k)
	return at
}

func (t *tracker) remove(p *platform.Platform, at int) {
	state := t.state.Of(p)
	index := t.index(p)
	if index == nil {
		state.Tracks = slices.Delete(state.Tracks, at, at+1)
		return
	}
	if k := &state.Tracks[at]; k.Confirmed {
		index.confirmed--
		index.places.remove(k.Track.ID)
	}
	state.Tracks = gaplist.Remove(state.Tracks, &index.tally, at)
	if len(state.Tracks) < gaplist.Long {
		sim.ForgetMemo(p.Context(), t)
	}
}

func (t *tracker) confirm(p *platform.Platform, k *keptTrack) {
	if index := t.index(p); index != nil {
		index.confirmed++
	}
	k.Confirmed = true
	t.raise(p, t.confirmed, k)
}

// noteMotion is called after each hit.
func (t *tracker) noteMotion(p *platform.Platform, k *keptTrack) {
	if !k.Confirmed || !t.nearest.Used() {
		return
	}
	if index := t.index(p); index != nil {
		index.places.put(p, k.Track.ID, k.Track.Motion)
	}
}

// noteTimeout is called when a sensor has stopped following a track.
func (t *tracker) noteTimeout(p *platform.Platform, k *keptTrack) {
	if index := t.index(p); index != nil && k.Followers == 0 {
		index.timeouts.Push(t.timeoutOf(p, k), k.Track.ID)
	}
}

// sweepDue has the effect of sweep, if the tracker has been swept since it was last switched.
func (t *tracker) sweepDue(p *platform.Platform) {
	index := t.index(p)
	if index == nil || !t.slot.Working(p) {
		t.sweep(p)
		return
	}
	state := t.state.Of(p)
	var ended []sim.EntityID
	next := sim.Never
	for len(index.timeouts) > 0 && next == sim.Never {
		first := index.timeouts[0]
		due := sim.Never
		if at, known := state.find(first.Value); known {
			due = t.timeoutOf(p, &state.Tracks[at])
		}
		switch {
		case due == sim.Never:
			index.timeouts.Pop()
		case due <= p.Now():
			ended = append(ended, index.timeouts.Pop())
		case due == first.At:
			next = due
		default:
			index.timeouts.Push(due, index.timeouts.Pop())
		}
	}
	slices.Sort(ended)
	for _, id := range slices.Compact(ended) {
		at, _ := state.find(id)
		if k := &state.Tracks[at]; k.Confirmed {
			t.raise(p, t.dropped, k)
		}
		t.remove(p, at)
	}
	platform.Reschedule(p, t.expiry, &state.Expiry, next)
}
