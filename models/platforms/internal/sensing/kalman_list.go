package sensing

import (
	"iter"

	"github.com/simnode/simnode/internal/base/gaplist"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file searches kalmanState.Tracks for rules, which may ask once for each track of a scan. In a
// long list, a track that a rule drops leaves a gap, so that the other tracks keep their indices
// until the next scan or timeout.

func (t *filteredTrack) IsGapInState() bool { return t.Facts.Number < 0 }
func (t *filteredTrack) BecomeGap()         { t.Facts.Number = -1 }

// kalmanIndex is the memo of a long list of tracks.
type kalmanIndex struct {
	// byNumber holds the index of each confirmed track. It is nil until the memo is built.
	byNumber map[int]int
	// places holds the confirmed tracks. The key of each is its index plus 1.
	places locator
}

// index returns the memo of the tracks, or nil unless their list is long.
func (k *kalman) index(p *platform.Platform) *kalmanIndex {
	tracks := k.state.Of(p).Tracks
	if len(tracks) < gaplist.Long {
		return nil
	}
	index := builtin.Memo[kalmanIndex](p, k)
	if index.byNumber == nil {
		index.byNumber = make(map[int]int, len(tracks))
		for i := range tracks {
			if number := tracks[i].Facts.Number; number > 0 {
				index.byNumber[number] = i
			}
		}
	}
	return index
}

// closeGaps is called before a pass that may change any track.
func (k *kalman) closeGaps(p *platform.Platform) {
	if state := k.state.Of(p); len(state.Tracks) >= gaplist.Long {
		state.Tracks = gaplist.Close(state.Tracks)
		sim.ForgetMemo(p.Context(), k)
	}
}

// find returns the confirmed track with a number, or nil.
func (k *kalman) find(p *platform.Platform, number int) *filteredTrack {
	tracks := k.state.Of(p).Tracks
	if index := k.index(p); index != nil {
		if at, known := index.byNumber[number]; known {
			return &tracks[at]
		}
		return nil
	}
	for i := range tracks {
		if t := &tracks[i]; number > 0 && t.Facts.Number == number {
			return t
		}
	}
	return nil
}

func (k *kalman) count(p *platform.Platform) (confirmed int) {
	if index := k.index(p); index != nil {
		return len(index.byNumber)
	}
	tracks := k.state.Of(p).Tracks
	for i := range tracks {
		if tracks[i].Facts.Number > 0 {
			confirmed++
		}
	}
	return confirmed
}

// dropNumber drops the confirmed track with a number, if there is one.
func (k *kalman) dropNumber(p *platform.Platform, number int) {
	state := k.state.Of(p)
	index := k.index(p)
	if index == nil || state.Expiry == (sim.Ref{}) {
		k.drop(p, func(t *filteredTrack) bool { return number > 0 && t.Facts.Number == number })
		return
	}
	if at, known := index.byNumber[number]; known {
		k.dropped.Raise(p, k.shown(p, &state.Tracks[at]))
		state.Tracks[at].BecomeGap()
		delete(index.byNumber, number)
		index.places.remove(sim.EntityID(at + 1))
	}
}

// nearTracks yields confirmed tracks, oldest first, and among them all that are the nearest.
func (k *kalman) nearTracks(p *platform.Platform) iter.Seq[*filteredTrack] {
	tracks := k.state.Of(p).Tracks
	motions := func(yield func(sim.EntityID, sim.Motion) bool) {
		for i := range tracks {
			e := &tracks[i].Estimate
			if tracks[i].Facts.Number > 0 && !yield(sim.EntityID(i+1), k.WithVelocity(e.Position, e.Velocity, e.Time)) {
				return
			}
		}
	}
	var keys []sim.EntityID
	if index := k.index(p); index != nil {
		keys = index.places.candidates(p, len(tracks), motions)
	}
	return func(yield func(*filteredTrack) bool) {
		for i := 0; len(keys) == 0 && i < len(tracks); i++ {
			if tracks[i].Facts.Number > 0 && !yield(&tracks[i]) {
				return
			}
		}
		for _, key := range keys {
			if !yield(&tracks[key-1]) {
				return
			}
		}
	}
}
