package queues

import (
	"cmp"
	"sort"

	"github.com/simnode/simnode/models/platforms/internal/sortedlist"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// When an element is removed from a long list of a resource, a gap takes its place, so that the
// other elements need not move. Digests and checkpoints omit the elements whose IsGapInState method
// returns true. A resumed run therefore has other gaps, and no result may depend on them. A long
// list also has an index in a sim.Memo, so that it need not be scanned.

// longList is the length from which a list can have gaps and a memo.
const longList = 256

// gapSince is the Since of a job that is a gap.
const gapSince sim.Time = -1

// requestID identifies a request among those of all tickets.
type requestID struct {
	user            sim.EntityID
	ticket, request int64
}

// rank is the place of a job in its queue.
type rank struct {
	priority float64
	arrival  int64
}

func (r rank) compare(o rank) int {
	if order := cmp.Compare(r.priority, o.priority); order != 0 {
		return order
	}
	return cmp.Compare(r.arrival, o.arrival)
}

// listedJob is a pointer to an element of a jobList.
type listedJob[E any] interface {
	*E
	rank() rank
	IsGapInState() bool
	// becomeGap keeps the rank.
	becomeGap()
}

// jobList changes and searches a list in a platform's state, which is sorted by rank. The first and
// the last element are never gaps. Insert with sortedlist.InsertAt, and then call noteInsert.
type jobList[E any, P listedJob[E]] struct {
	// requestOf is nil for the tasks of a dispatcher, whose list never has gaps.
	requestOf func(*E) requestID
}

// jobIndex is the memo of a long jobList.
type jobIndex struct {
	isBuilt bool
	gaps    int
	// ranks is nil until a request has been looked for.
	ranks map[requestID]rank
}

func (l *jobList[E, P]) isLong(list []E) bool { return len(list) >= longList && l.requestOf != nil }

// index returns the memo of a long list. Outside an event, as in the live view, there are no memos,
// so each call builds a new index.
func (l *jobList[E, P]) index(p *platform.Platform, list []E) *jobIndex {
	index := memoOf[jobIndex](p, l)
	if !index.isBuilt {
		index.isBuilt = true
		for i := range list {
			if P(&list[i]).IsGapInState() {
				index.gaps++
			}
		}
	}
	return index
}

// memoOf is sim.Memo, but returns a new value outside an event.
func memoOf[T any](p *platform.Platform, owner any) *T {
	if p.Context() == nil {
		return new(T)
	}
	return sim.Memo[T](p.Context(), owner)
}

// count returns the number of elements that are no gaps.
func (l *jobList[E, P]) count(p *platform.Platform, list []E) int {
	if !l.isLong(list) {
		return len(list)
	}
	return len(list) - l.index(p, list).gaps
}

// search returns the index of the first element that is not before a rank.
func (l *jobList[E, P]) search(list []E, r rank) int {
	return sort.Search(len(list), func(i int) bool { return P(&list[i]).rank().compare(r) >= 0 })
}

// find returns the index of a request, or -1.
func (l *jobList[E, P]) find(p *platform.Platform, list []E, id requestID) int {
	if !l.isLong(list) {
		for i := range list {
			if l.requestOf(&list[i]) == id {
				return i
			}
		}
		return -1
	}
	index := l.index(p, list)
	if index.ranks == nil {
		index.ranks = make(map[requestID]rank, len(list))
		for i := range list {
			if e := P(&list[i]); !e.IsGapInState() {
				index.ranks[l.requestOf(e)] = e.rank()
			}
		}
	}
	r, ok := index.ranks[id]
	if !ok {
		return -1
	}
	return l.search(list, r)
}

// noteInsert is called after an element has been inserted at an index.
func (l *jobList[E, P]) noteInsert(p *platform.Platform, list []E, at int) {
	if !l.isLong(list) {
		return
	}
	if index := l.index(p, list); index.ranks != nil {
		index.ranks[l.requestOf(&list[at])] = P(&list[at]).rank()
	}
}

// remove returns the list without an element. In a long list, any other element may get another
// index.
func (l *jobList[E, P]) remove(p *platform.Platform, list []E, at int) []E {
	if !l.isLong(list) {
		return sortedlist.DeleteAt(list, at)
	}
	index := l.index(p, list)
	delete(index.ranks, l.requestOf(&list[at]))
	P(&list[at]).becomeGap()
	index.gaps++
	for len(list) > 0 && P(&list[0]).IsGapInState() {
		list = list[1:]
		index.gaps--
	}
	for len(list) > 0 && P(&list[len(list)-1]).IsGapInState() {
		list = list[:len(list)-1]
		index.gaps--
	}
	if index.gaps > len(list)/2 || (index.gaps > 0 && !l.isLong(list)) {
		list = l.withoutGaps(list)
		index.gaps = 0
	}
	if !l.isLong(list) {
		sim.ForgetMemo(p.Context(), l)
	}
	return list
}

// withoutGaps closes the gaps of a list in place.
func (l *jobList[E, P]) withoutGaps(list []E) []E {
	kept := list[:0]
	for i := range list {
		if !P(&list[i]).IsGapInState() {
			kept = append(kept, list[i])
		}
	}
	return kept
}
