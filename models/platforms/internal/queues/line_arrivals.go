package queues

import (
	"cmp"
	"slices"
	"sort"

	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/models/platforms/internal/sortedlist"
	"github.com/simnode/simnode/platform"
)

// This file finds the jobs of a line by their arrival, although the line is sorted by priority.

// arrivalIndex is the memo of a long line. Both lists also hold jobs that have left the line.
type arrivalIndex struct {
	// all holds the rank of every job, sorted by arrival. It is nil until it is needed.
	all []rank
	// returned holds the rank of every job that has Served set, in any order.
	returned []rank
}

// search returns the index in all of the first job that has not arrived before a number.
func (index *arrivalIndex) search(arrival int64) int {
	return sort.Search(len(index.all), func(i int) bool { return index.all[i].arrival >= arrival })
}

func (l *line[T]) arrivalIndex(p *platform.Platform) *arrivalIndex {
	index := builtin.Memo[arrivalIndex](p, l)
	if index.all != nil {
		return index
	}
	for j := range l.each(p) {
		index.all = append(index.all, j.rank())
		if j.Served {
			index.returned = append(index.returned, j.rank())
		}
	}
	slices.SortFunc(index.all, func(a, b rank) int { return cmp.Compare(a.arrival, b.arrival) })
	return index
}

// noteArrival is called for each job that joins a long line.
func (l *line[T]) noteArrival(p *platform.Platform, j *job[T]) {
	index := builtin.Memo[arrivalIndex](p, l)
	if index.all == nil || len(index.all)+len(index.returned) > 4*len(l.jobs(p)) {
		*index = arrivalIndex{}
		return
	}
	if !j.Served {
		index.all = append(index.all, j.rank())
		return
	}
	index.returned = append(index.returned, j.rank())
	if at := index.search(j.Arrival); at == len(index.all) || index.all[at].arrival != j.Arrival {
		index.all = sortedlist.InsertAt(index.all, at, j.rank())
	}
}

// indexOfArrival returns the index of a job that is in the line.
func (l *line[T]) indexOfArrival(p *platform.Platform, arrival int64) int {
	jobs := l.jobs(p)
	if len(jobs) >= longList {
		index := l.arrivalIndex(p)
		return l.list.indexOf(jobs, index.all[index.search(arrival)])
	}
	for first := 0; ; {
		equals := jobs[first:endOfPriority(jobs, first)]
		at := sort.Search(len(equals), func(i int) bool { return equals[i].Arrival >= arrival })
		if at < len(equals) && equals[at].Arrival == arrival {
			return first + at
		}
		first += len(equals)
	}
}

// endOfPriority returns the index after the last job that has the priority of jobs[first]. It uses
// exponential search, which is fast for both short and long runs of one priority.
func endOfPriority[T any](jobs []job[T], first int) int {
	differs := func(ahead int) bool {
		return first+ahead >= len(jobs) || cmp.Less(jobs[first].Priority, jobs[first+ahead].Priority)
	}
	ahead := 1
	for !differs(ahead) {
		ahead *= 2
	}
	return first + sort.Search(ahead, differs)
}

// latestWaiting returns the index of the job that arrived last, of those that are not paused.
func (l *line[T]) latestWaiting(p *platform.Platform) int {
	jobs := l.jobs(p)
	nonePaused := l.server.paused(p) == 0
	if len(jobs) < longList {
		latest := -1
		for end := 0; end < len(jobs); {
			end = endOfPriority(jobs, end)
			last := end - 1
			for last > 0 && !nonePaused && jobs[last].Served {
				last--
			}
			waits := nonePaused || !jobs[last].Served
			if waits && (latest < 0 || jobs[last].Arrival > jobs[latest].Arrival) {
				latest = last
			}
		}
		return latest
	}
	index := l.arrivalIndex(p)
	for i := len(index.all) - 1; ; i-- {
		switch at := l.list.indexOf(jobs, index.all[i]); {
		case at < 0:
			index.all = slices.Delete(index.all, i, i+1)
		case nonePaused || !jobs[at].Served:
			return at
		}
	}
}

// joinedAfter returns, in the order of the line, the jobs with a greater Arrival, and those that
// have been served and have come back.
func (l *line[T]) joinedAfter(p *platform.Platform, arrival int64) (joined []*job[T]) {
	jobs := l.jobs(p)
	if len(jobs) < longList {
		for i := range jobs {
			if jobs[i].Arrival > arrival || jobs[i].Served {
				joined = append(joined, &jobs[i])
			}
		}
		return joined
	}
	index := l.arrivalIndex(p)
	index.returned = slices.DeleteFunc(index.returned, func(r rank) bool { return l.list.indexOf(jobs, r) < 0 })
	ranks := slices.Concat(index.all[index.search(arrival+1):], index.returned)
	slices.SortFunc(ranks, rank.compare)
	for _, r := range ranks {
		at := l.list.indexOf(jobs, r)
		if at >= 0 && (joined == nil || joined[len(joined)-1] != &jobs[at]) {
			joined = append(joined, &jobs[at])
		}
	}
	return joined
}
