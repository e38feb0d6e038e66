package node

import (
	"slices"
	"sort"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/base/prefetch"
	"github.com/simnode/simnode/internal/results/sums"
	"github.com/simnode/simnode/sim"
)

const (
	// mergeBatch is the usual number of observations that one task merges. They fit into the cache.
	mergeBatch = 2048
	// samplesPerBatch is the number of observations sampled per batch to estimate where the batch
	// ends.
	samplesPerBatch = 8
)

// Reducer is the recorder behind a sink. If it is also the sink, the workers sum the values of its
// counters and samples.
type Reducer interface {
	// Summing returns what the workers need to sum values, or nil if sink must receive every value.
	Summing(sink sim.Sink) sums.Recording
	// LeastRank returns the rank below which the sink needs no further places of a series; see
	// Options.Places. It is called on the sink's goroutine.
	LeastRank(series int) uint8
}

// collector merges the observations of all regions into event order and passes them to the sink.
// The order depends neither on the region of an observation nor on when it arrived.
type collector struct {
	team parallel.Team
	// inOrder is set if the only region's observations stay in the order in which they were made.
	inOrder bool
	// lastMember is the highest index of a member, and 0 in one process.
	lastMember int
	// waiting holds the observations not yet passed to the sink, in the lists that listOf names.
	// Each list is in time order, except that those for unordered may not be while hasUnsorted is
	// set.
	waiting     [][]sim.Observation
	hasUnsorted bool
	// due holds the prefix of each list that take passes on.
	due [][]sim.Observation
	// batches holds the memory for merging several batches at the same time.
	batches []batchMerger
	// merged holds the result of merging the batches.
	merged []sim.Observation
}

func compareObs(a, b sim.Observation) int {
	if obsLess(&a, &b) {
		return -1
	}
	return 1
}

func obsLess(a, b *sim.Observation) bool {
	switch {
	case a.Time != b.Time:
		return a.Time < b.Time
	case a.Key != b.Key:
		return a.Key < b.Key
	case a.Seq != b.Seq:
		return a.Seq < b.Seq
	}
	return a.Index < b.Index
}

// teamFor returns the team to use for the given number of observations.
func teamFor(team parallel.Team, observations int) parallel.Team {
	if observations < mergeBatch {
		return parallel.Team{}
	}
	return team
}

// listOf returns the index in c.waiting for a region, or for a member's observations that are
// unordered.
func (c *collector) listOf(member, region int) int {
	if region == unordered {
		return member
	}
	return c.lastMember + 1 + region
}

// add appends a region's observations. They are in time order, but zero-delay events may have run
// out of event order within one time.
func (c *collector) add(region int, obs []sim.Observation) {
	if region == unordered {
		c.hasUnsorted = true
	}
	copy(c.extend(c.listOf(0, region), len(obs)), obs)
}

// addPending adds the observations from time slices of the local regions, and returns each buffer
// to its region for reuse.
func (c *collector) addPending(pending []pendingObs, regions []*region) {
	if len(pending) == 0 {
		return
	}
	c.makeRoom(c.listOf(0, len(regions)-1))
	byRegion, n := make([][]*pendingObs, len(regions)), 0
	for i, p := range pending {
		byRegion[p.region] = append(byRegion[p.region], &pending[i])
		n += len(p.obs)
	}
	teamFor(c.team, n).Each(len(regions), func(region int) {
		for _, p := range byRegion[region] {
			c.add(region, p.obs)
			if !p.isCopy {
				regions[region].obs.recycle(p.obs)
			}
		}
	})
}

// makeRoom adds lists up to the one with the given index.
func (c *collector) makeRoom(list int) {
	for len(c.waiting) <= list {
		c.waiting = append(c.waiting, nil)
		c.due = append(c.due, nil)
	}
}

// extend appends room for n observations to list i, and returns the new elements for the caller to
// fill in.
func (c *collector) extend(i, n int) []sim.Observation {
	c.makeRoom(i)
	had := len(c.waiting[i])
	c.waiting[i] = withRoom(c.waiting[i], n)[:had+n]
	return c.waiting[i][had:]
}

// waitingOf returns the observations of a region that the sink has not received.
func (c *collector) waitingOf(region int) []sim.Observation {
	if i := c.listOf(0, region); i < len(c.waiting) {
		return c.waiting[i]
	}
	return nil
}

// take removes the observations before floor, passes them to sink in order, and returns their
// number. At the sink's first error, it discards the rest of them and returns the error.
func (c *collector) take(floor sim.Time, sink sim.Sink) (n int, err error) {
	if c.hasUnsorted {
		c.sortUnordered()
	}
	last := 0
	for i, list := range c.waiting {
		c.due[i] = list[:sort.Search(len(list), func(k int) bool { return list[k].Time >= floor })]
		if len(c.due[i]) > 0 {
			n += len(c.due[i])
			last = i
		}
	}
	switch {
	case n == 0:
	case n == len(c.due[last]):
		c.sortDue(last)
		err = c.pass(c.due[last], sink)
		c.dropDue(last)
	default:
		team := teamFor(c.team, n)
		team.Each(len(c.due), c.sortDue)
		err = c.mergeDue(team, sink)
		team.Each(len(c.due), c.dropDue)
	}
	return n, err
}

func (c *collector) sortUnordered() {
	c.hasUnsorted = false
	c.makeRoom(c.lastMember)
	lists, n := c.waiting[:c.lastMember+1], 0
	for _, list := range lists {
		n += len(list)
	}
	teamFor(c.team, n).Each(len(lists), func(i int) { slices.SortFunc(lists[i], compareObs) })
}

// passAlone passes the time slices of the only region to the sink without copying them. It stops at
// the first time slice that reaches the floor or shares a time with another time slice, and returns
// the time slices that are left.
func (c *collector) passAlone(
	pending []pendingObs, r *region, floor sim.Time, sink sim.Sink,
) ([]pendingObs, error) {
	if c.inOrder {
		return nil, c.passInOrder(pending, r, floor, sink)
	}
	for ; len(pending) > 0; pending = pending[1:] {
		obs, next := pending[0].obs, floor
		if len(pending) > 1 {
			next = min(floor, pending[1].obs[0].Time)
		}
		if len(c.waitingOf(0)) > 0 || obs[len(obs)-1].Time >= next {
			break
		}
		sortObservations(obs)
		if err := c.pass(obs, sink); err != nil {
			return nil, err
		}
		r.obs.recycle(obs)
	}
	return pending, nil
}

// passInOrder is passAlone for observations that need no sorting. It copies only those from the
// floor on.
func (c *collector) passInOrder(pending []pendingObs, r *region, floor sim.Time, sink sim.Sink) error {
	if _, err := c.take(floor, sink); err != nil {
		return err
	}
	for _, slice := range pending {
		obs := slice.obs
		due := sort.Search(len(obs), func(k int) bool { return obs[k].Time >= floor })
		if due > 0 {
			if err := c.pass(obs[:due], sink); err != nil {
				return err
			}
		}
		c.add(0, obs[due:])
		r.obs.recycle(obs)
	}
	return nil
}

func (c *collector) sortDue(list int) {
	if !c.inOrder {
		sortObservations(c.due[list])
	}
}

// sortObservations sorts a list that is in the order of time.
func sortObservations(list []sim.Observation) {
	first := 0 // of the observations that share a time
	for k := 1; k < len(list); k++ {
		if t := list[k].Time; t != list[first].Time {
			first = k
		} else if obsLess(&list[k], &list[k-1]) {
			for k < len(list) && list[k].Time == t {
				k++
			}
			slices.SortFunc(list[first:k], compareObs)
			first = k
		}
	}
}

func (c *collector) dropDue(list int) {
	c.waiting[list] = slices.Delete(c.waiting[list], 0, len(c.due[list]))
	c.due[list] = nil
}

func (c *collector) pass(obs []sim.Observation, sink sim.Sink) error {
	ledger := c.team.Ledger
	defer ledger.Enter(ledger.Enter(parallel.Recording))
	return sink.Observe(obs)
}

// mergeDue divides the event order into batches. It merges a round of them at a time, and passes
// them on in order.
func (c *collector) mergeDue(team parallel.Team, sink sim.Sink) error {
	passed := 0
	for limits := c.batchLimits(); len(limits) > 1; {
		n := min(c.roundSize(), len(limits)-1)
		if len(limits)-1 < n+n/2 { // a short round would leave workers idle
			n = len(limits) - 1
		}
		for len(c.batches) < n {
			c.batches = append(c.batches, batchMerger{})
		}
		size := -passed
		for _, list := range c.due {
			size += countBefore(list, limits[n])
		}
		if cap(c.merged) < size {
			c.merged = make([]sim.Observation, size+size/2)
		}
		c.merged = c.merged[:size]
		team.Each(n, func(k int) {
			earlier := c.batches[k].begin(c.due, limits[k], limits[k+1])
			c.batches[k].merge(c.merged[earlier-passed:])
		})
		if err := c.pass(c.merged, sink); err != nil {
			return err
		}
		passed += size
		limits = limits[n:]
	}
	return nil
}

// roundSize returns the usual number of batches in a round. Batches differ in size, so each of
// several workers gets several.
func (c *collector) roundSize() int { return 2*c.team.Size() - 1 }

// batchSize returns the usual number of observations in a batch. Each batch searches all lists for
// its range, so it must grow with their number.
func (c *collector) batchSize() int { return max(mergeBatch, 8*len(c.due)) }

// batchLimits returns the observation at which each batch starts, followed by a sentinel that lies
// beyond the last batch.
func (c *collector) batchLimits() []*sim.Observation {
	var samples []*sim.Observation
	next, stride := 0, c.batchSize()/samplesPerBatch
	for _, list := range c.due {
		for ; next < len(list); next += stride {
			samples = append(samples, &list[next])
		}
		next -= len(list)
	}
	slices.SortFunc(samples, func(a, b *sim.Observation) int { return compareObs(*a, *b) })
	limits := []*sim.Observation{{Time: -1}}
	for k := samplesPerBatch; k < len(samples); k += samplesPerBatch {
		limits = append(limits, samples[k])
	}
	return append(limits, &sim.Observation{Time: sim.Never})
}

// batchMerger merges a range of the event order.
type batchMerger struct {
	_ padding
	// rest holds the unmerged observations of each region that has observations in the range.
	rest [][]sim.Observation
	// heads is a binary heap of the first observations in rest.
	heads []mergeHead
}

// mergeHead repeats the fields of an observation that decide most comparisons.
type mergeHead struct {
	time sim.Time
	key  uint64
	list int
}

// begin selects the observations in the range [from, to) of the sorted lists. It returns the number
// of observations that precede the range.
func (b *batchMerger) begin(lists [][]sim.Observation, from, to *sim.Observation) (earlier int) {
	b.rest = b.rest[:0]
	for _, list := range lists {
		start := countBefore(list, from)
		earlier += start
		list = list[start:]
		if list = list[:countFewBefore(list, to)]; len(list) > 0 {
			b.heads = append(b.heads, mergeHead{list[0].Time, list[0].Key, len(b.rest)})
			b.rest = append(b.rest, list)
		}
	}
	for i := len(b.heads)/2 - 1; i >= 0; i-- {
		b.siftDown(i)
	}
	return earlier
}

// merge writes the selected observations to the start of dst, in order.
func (b *batchMerger) merge(dst []sim.Observation) {
	for i := 0; len(b.heads) > 0; i++ {
		head := &b.heads[0]
		list := b.rest[head.list]
		dst[i] = list[0]
		b.rest[head.list] = list[1:]
		if len(list) > 2 {
			prefetch.Value(&list[2]) // the processor cannot follow so many lists by itself
		}
		if len(list) > 1 {
			head.time, head.key = list[1].Time, list[1].Key
		} else {
			*head = b.heads[len(b.heads)-1]
			b.heads = b.heads[:len(b.heads)-1]
		}
		b.siftDown(0)
	}
}

func countBefore(sorted []sim.Observation, limit *sim.Observation) int {
	return sort.Search(len(sorted), func(k int) bool { return !obsLess(&sorted[k], limit) })
}

// countFewBefore is countBefore in a time that depends only on the result.
func countFewBefore(sorted []sim.Observation, limit *sim.Observation) int {
	from, to := 0, 8
	for to < len(sorted) && obsLess(&sorted[to], limit) {
		from, to = to, 2*to
	}
	return from + countBefore(sorted[from:min(to, len(sorted))], limit)
}

func (b *batchMerger) siftDown(i int) {
	heads := b.heads
	for child := 2*i + 1; child < len(heads); i, child = child, 2*child+1 {
		if child+1 < len(heads) {
			left, right := &heads[child], &heads[child+1]
			// The sign of the difference replaces a branch that would be mispredicted half the time.
			child += int(uint64(right.time-left.time) >> 63)
			if right.time == left.time && b.lessAtOneTime(right, left) {
				child++
			}
		}
		if !b.less(&heads[child], &heads[i]) {
			return
		}
		heads[i], heads[child] = heads[child], heads[i]
	}
}

func (b *batchMerger) less(x, y *mergeHead) bool {
	return x.time < y.time || (x.time == y.time && b.lessAtOneTime(x, y))
}

func (b *batchMerger) lessAtOneTime(x, y *mergeHead) bool {
	if x.key != y.key {
		return x.key < y.key
	}
	return obsLess(&b.rest[x.list][0], &b.rest[y.list][0])
}
