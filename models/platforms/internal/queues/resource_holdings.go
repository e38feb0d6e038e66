package queues

import (
	"container/heap"
	"iter"
	"sort"

	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/models/platforms/internal/sortedlist"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file owns resourceState.Holdings. Once that list is long, it has a gap for each free number,
// and never shrinks. Digests and checkpoints omit the gaps.

// IsGapInState reports whether the holding only stands for a free number.
func (h *holding) IsGapInState() bool { return h.Loan.User == 0 }

// holdingIndex is the memo of a long list of holdings.
type holdingIndex struct {
	// numbers holds the number of each request. It is nil until a request has been looked for.
	numbers map[requestID]int
	isBuilt bool
	free    numberHeap
}

// numberHeap has the least number first.
type numberHeap struct{ sort.IntSlice }

func (h *numberHeap) Push(number any) { h.IntSlice = append(h.IntSlice, number.(int)) }

func (h *numberHeap) Pop() any {
	last := len(h.IntSlice) - 1
	number := h.IntSlice[last]
	h.IntSlice = h.IntSlice[:last]
	return number
}

// holdingIndex returns the memo of the holdings, or nil unless their list is long. Building the
// memo inserts the gaps that a list from a checkpoint lacks.
func (r *resource) holdingIndex(p *platform.Platform, state *resourceState) *holdingIndex {
	if len(state.Holdings) < longList {
		return nil
	}
	return r.indexOfLongList(p, state)
}

func (r *resource) indexOfLongList(p *platform.Platform, state *resourceState) *holdingIndex {
	index := builtin.Memo[holdingIndex](p, r)
	if index.isBuilt {
		return index
	}
	index.isBuilt = true
	spread := make([]holding, state.Holdings[len(state.Holdings)-1].Number)
	for _, h := range state.Holdings {
		spread[h.Number-1] = h
	}
	for i := range spread {
		if spread[i].IsGapInState() {
			spread[i].Number = i + 1
			index.free.IntSlice = append(index.free.IntSlice, i+1) // a sorted list is a heap
		}
	}
	state.Holdings = spread
	return index
}

// holdings yields the holdings by number. The caller must not add or remove any meanwhile.
func (r *resource) holdings(p *platform.Platform) iter.Seq[*holding] {
	return func(yield func(*holding) bool) {
		held := r.state.Of(p).Holdings
		for i := range held {
			if !held[i].IsGapInState() && !yield(&held[i]) {
				return
			}
		}
	}
}

// holdingOf returns the holding with a number. The pointer is valid until the next call of
// addHolding, deleteHolding or numberOf.
func (r *resource) holdingOf(p *platform.Platform, number int) *holding {
	held := r.state.Of(p).Holdings
	return &held[indexOfNumber(held, number)]
}

func indexOfNumber(held []holding, number int) int {
	if number <= len(held) && held[number-1].Number == number {
		return number - 1
	}
	return sort.Search(len(held), func(i int) bool { return held[i].Number >= number })
}

// numberOf returns the number that a request holds, or noHolding.
func (r *resource) numberOf(p *platform.Platform, id requestID) int {
	index := r.holdingIndex(p, r.state.Of(p))
	if index == nil {
		for h := range r.holdings(p) {
			if h.Loan.id() == id {
				return h.Number
			}
		}
		return noHolding
	}
	if index.numbers == nil {
		index.numbers = map[requestID]int{}
		for h := range r.holdings(p) {
			index.numbers[h.Loan.id()] = h.Number
		}
	}
	return index.numbers[id]
}

// addHolding gives a loan the lowest free number, and returns its holding. The pointer stays valid
// as long as one from holdingOf.
func (r *resource) addHolding(p *platform.Platform, l *loan) *holding {
	state := r.state.Of(p)
	index := r.holdingIndex(p, state)
	at := len(state.Holdings)
	switch {
	case index == nil:
		at = sort.Search(at, func(i int) bool { return state.Holdings[i].Number > i+1 })
		state.Holdings = append(state.Holdings, holding{})
		copy(state.Holdings[at+1:], state.Holdings[at:])
	case index.free.Len() > 0:
		at = heap.Pop(&index.free).(int) - 1
	default:
		state.Holdings = append(state.Holdings, holding{})
	}
	h := &state.Holdings[at] // filled by fields, since a copy of a new value stalls the processor
	h.Loan = *l
	h.Number = at + 1
	h.Since = p.Now()
	h.End = sim.Ref{}
	if index != nil && index.numbers != nil {
		index.numbers[l.id()] = h.Number
	}
	return h
}

// deleteHolding frees a number.
func (r *resource) deleteHolding(p *platform.Platform, number int) {
	state := r.state.Of(p)
	index := r.holdingIndex(p, state)
	at := indexOfNumber(state.Holdings, number)
	if index == nil {
		state.Holdings = sortedlist.DeleteAt(state.Holdings, at)
		return
	}
	delete(index.numbers, state.Holdings[at].Loan.id())
	state.Holdings[at] = holding{Number: number}
	heap.Push(&index.free, number)
}
