package queues

import (
	"github.com/simnode/simnode/internal/base/gaplist"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/models/platforms/internal/sortedlist"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file owns the lists of the errands that wait at a buffer: bufferState.Waiting, and beside it
// portionsState.Waiting and batchesState.Most. Long ones have gaps, all at the same indices.

func (w *waitingErrand) IsGapInState() bool { return w.Since == gapSince }
func (w *waitingErrand) BecomeGap()         { w.Since = gapSince }
func (n *portion) IsGapInState() bool       { return n.Amount < 0 }
func (n *portion) BecomeGap()               { n.Amount = -1 }
func (l *batchLimit) IsGapInState() bool    { return *l < 0 }
func (l *batchLimit) BecomeGap()            { *l = -1 }

// isEndless reports whether w is an errand that waits without a patience.
func (w *waitingErrand) isEndless() bool { return w.Expiry == (sim.Ref{}) && !w.IsGapInState() }

// errandIndex is the memo of the long lists of one direction.
type errandIndex struct {
	errands, portions, limits gaplist.Tally
	// places has a key for each user that waits. The value is how far its errand was from the end
	// of the list's capacity, which stays the same while the first errands leave. places is nil
	// until a user has been looked for.
	places map[bufferUser]int
}

func (b *buffer) errandIndex(p *platform.Platform, direction int) *errandIndex {
	return &builtin.Memo[[2]errandIndex](p, b)[direction]
}

func (b *buffer) countErrands(p *platform.Platform, direction int) int {
	list := b.state.Of(p).Waiting[direction]
	if len(list) < longList {
		return len(list)
	}
	return gaplist.Count(list, &b.errandIndex(p, direction).errands)
}

// findErrand returns the index of a user's errand, or -1. A user has at most one.
func (b *buffer) findErrand(p *platform.Platform, direction int, by bufferUser) int {
	list := b.state.Of(p).Waiting[direction]
	if len(list) < longList {
		for i := range list {
			if list[i].Errand.By == by {
				return i
			}
		}
		return -1
	}
	index := b.errandIndex(p, direction)
	place, waits := index.places[by]
	if index.places != nil && !waits {
		return -1
	}
	if at := cap(list) - place; at >= 0 && at < len(list) && list[at].Errand.By == by && !list[at].IsGapInState() {
		return at
	}
	// The list is new to the index, has got another capacity, or has closed its gaps.
	if index.places == nil {
		index.places = make(map[bufferUser]int, len(list))
	}
	found := -1
	for i := range list {
		if w := &list[i]; !w.IsGapInState() {
			index.places[w.Errand.By] = cap(list) - i
			if w.Errand.By == by {
				found = i
			}
		}
	}
	return found
}

// enqueue lets an errand wait. most is the up_to of a batch, and 0 for any other errand.
func (b *buffer) enqueue(p *platform.Platform, w *waitingErrand, n portion, most int) {
	direction := w.Errand.Direction
	list := &b.state.Of(p).Waiting[direction]
	at := len(*list)
	*list = append(*list, *w)
	if at >= longList {
		if places := b.errandIndex(p, direction).places; places != nil {
			places[w.Errand.By] = cap(*list) - at
		}
	}
	if b.hasPortions {
		portions := &b.portions.Of(p).Waiting[direction]
		*portions = append(*portions, n)
	}
	if b.hasBatches && direction == getting {
		limits := &b.batches.Of(p).Most
		*limits = append(*limits, batchLimit(most))
	}
	b.waiting[direction].write(p, 1)
}

func (b *buffer) dequeue(p *platform.Platform, direction, at int) waitingErrand {
	list := b.state.Of(p).Waiting[direction]
	w := list[at]
	if len(list) < longList {
		b.removeFromShort(p, direction, at)
	} else {
		b.removeFromLong(p, direction, at)
	}
	b.expireAfter(p, &w, sim.Forever)
	b.waiting[direction].write(p, -1)
	return w
}

func (b *buffer) removeFromShort(p *platform.Platform, direction, at int) {
	list := &b.state.Of(p).Waiting[direction]
	*list = sortedlist.DeleteAt(*list, at)
	if b.hasPortions {
		portions := &b.portions.Of(p).Waiting[direction]
		*portions = sortedlist.DeleteAt(*portions, at)
	}
	if b.hasBatches && direction == getting {
		limits := &b.batches.Of(p).Most
		*limits = sortedlist.DeleteAt(*limits, at)
	}
}

func (b *buffer) removeFromLong(p *platform.Platform, direction, at int) {
	index := b.errandIndex(p, direction)
	list := &b.state.Of(p).Waiting[direction]
	delete(index.places, (*list)[at].Errand.By)
	*list = gaplist.Remove(*list, &index.errands, at)
	if b.hasPortions {
		portions := &b.portions.Of(p).Waiting[direction]
		*portions = gaplist.Remove(*portions, &index.portions, at)
	}
	if b.hasBatches && direction == getting {
		limits := &b.batches.Of(p).Most
		*limits = gaplist.Remove(*limits, &index.limits, at)
	}
	if len(*list) < longList {
		*index = errandIndex{}
	}
}
