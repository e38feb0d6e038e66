package queues

import (
	"cmp"
	"sort"

	"github.com/simnode/simnode/internal/base/gaplist"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/models/platforms/internal/sortedlist"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// The long lists of this package have gaps, as package gaplist explains. A long list also has an
// index in a sim.Memo, so that it need not be scanned.

// longList is the length from which a list can have gaps and a memo.
const longList = gaplist.Long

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
	gaplist.Element[E]
	rank() rank
}

// jobList changes and searches a list in a platform's state, which is sorted by rank.
type jobList[E any, P listedJob[E]] struct {
	// requestOf is nil for the tasks of a dispatcher, which has no use for find.
	requestOf func(*E) requestID
}

// jobIndex is the memo of a long jobList.
type jobIndex struct {
	tally gaplist.Tally
	// ranks is nil until a request has been looked for.
	ranks map[requestID]rank
}

// count returns the number of elements that are no gaps.
func (l *jobList[E, P]) count(p *platform.Platform, list []E) int {
	if len(list) < longList {
		return len(list)
	}
	return gaplist.Count[E, P](list, &builtin.Memo[jobIndex](p, l).tally)
}

// after returns the index of the first element whose rank is after r. It may be a gap.
func (l *jobList[E, P]) after(list []E, r rank) int {
	return sort.Search(len(list), func(i int) bool { return P(&list[i]).rank().compare(r) > 0 })
}

// indexOf returns the index of the element with a rank, or -1.
func (l *jobList[E, P]) indexOf(list []E, r rank) int {
	at := l.after(list, r) - 1
	if at < 0 || P(&list[at]).rank().arrival != r.arrival || P(&list[at]).IsGapInState() {
		return -1
	}
	return at
}

// find returns the index of a request, or -1.
func (l *jobList[E, P]) find(p *platform.Platform, list []E, id requestID) int {
	if len(list) < longList {
		for i := range list {
			if l.requestOf(&list[i]) == id {
				return i
			}
		}
		return -1
	}
	index := builtin.Memo[jobIndex](p, l)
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
	return l.indexOf(list, r)
}

// insert returns the list with an element at an index that after has returned, and the index that
// the element has got. In a long list, any other element may get another index.
func (l *jobList[E, P]) insert(p *platform.Platform, list []E, at int, element *E) ([]E, int) {
	if len(list) < longList {
		return sortedlist.InsertAt(list, at, *element), at
	}
	index := builtin.Memo[jobIndex](p, l)
	list, at = gaplist.Insert[E, P](list, &index.tally, at, *element)
	if index.ranks != nil {
		index.ranks[l.requestOf(&list[at])] = P(&list[at]).rank()
	}
	return list, at
}

// remove returns the list without an element. In a long list, any other element may get another
// index.
func (l *jobList[E, P]) remove(p *platform.Platform, list []E, at int) []E {
	if len(list) < longList {
		return sortedlist.DeleteAt(list, at)
	}
	index := builtin.Memo[jobIndex](p, l)
	if index.ranks != nil {
		delete(index.ranks, l.requestOf(&list[at]))
	}
	list = gaplist.Remove[E, P](list, &index.tally, at)
	if len(list) < longList {
		sim.ForgetMemo(p.Context(), l)
	}
	return list
}
