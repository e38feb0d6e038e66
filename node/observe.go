package node

import (
	"slices"
	"sort"
	"sync"

	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/sim"
)

// obsBatch collects the observations of one region between two reports.
type obsBatch struct {
	_    padding
	obs  []sim.Observation
	rows []byte
	// spare holds recycled slices for obs, whose memory is likely to be in the cache.
	spare sync.Pool
	// sieves is by series, and nil without Options.Places.
	sieves []places.Sieve
	// placed holds the ascending indexes of the places in obs, and of some that have been undone.
	placed []int
}

// take returns the batch's observations and starts a new batch.
func (b *obsBatch) take() []sim.Observation {
	if len(b.obs) == 0 {
		return nil
	}
	obs := b.obs
	// Places are counted only now, because speculation could have undone them.
	for _, i := range b.placed {
		if i < len(obs) && obs[i].Op == places.Op {
			b.sieves[obs[i].Series].Count(places.Rank(&obs[i]))
		}
	}
	b.placed = b.placed[:0]
	if spare, ok := b.spare.Get().(*[]sim.Observation); ok {
		b.obs = *spare
	} else {
		b.obs = make([]sim.Observation, 0, len(obs))
	}
	b.rows = b.rows[len(b.rows):]
	return obs
}

// recycle makes a slice that take returned available for reuse. Any goroutine may call it.
func (b *obsBatch) recycle(obs []sim.Observation) {
	obs = obs[:0]
	b.spare.Put(&obs)
}

// Observe implements sim.Engine.
func (r *region) Observe(series uint16, op sim.Op, v float64) {
	if r.world.sink != nil {
		r.observe(series, op, v, nil)
	}
}

// ObserveRow implements sim.Engine.
func (r *region) ObserveRow(series uint16, size int) []byte {
	row := r.obs.newRow(size)
	if r.world.sink != nil {
		r.observe(series, sim.OpRow, 0, row)
	}
	return row
}

func (b *obsBatch) newRow(size int) []byte {
	if cap(b.rows)-len(b.rows) < size {
		// Existing rows continue to point into the old array.
		b.rows = make([]byte, 0, max(2*cap(b.rows), size, 4096))
	}
	n := len(b.rows)
	b.rows = b.rows[:n+size]
	return b.rows[n : n+size : n+size]
}

func (r *region) observe(series uint16, op sim.Op, v float64, row []byte) {
	m := r.msg
	r.obs.obs = append(withRoom(r.obs.obs, 1), sim.Observation{})
	o := &r.obs.obs[len(r.obs.obs)-1]
	o.Time, o.Key, o.Seq, o.Entity, o.Value, o.Row = m.Time, m.Key, m.Seq, r.self.id, v, row
	o.Index, o.Series, o.Kind, o.Op = r.observed, series, r.self.kind, op
	r.observed++
	if sieves := r.obs.sieves; int(series) < len(sieves) && places.Rank(o) >= sieves[series].Least {
		r.observePlace(o)
	}
	if len(r.obs.obs) >= fullObservations {
		r.sliceEnd.Store(0)
	}
}

// observePlace tells where the current entity has made an observation. A tile has no one place.
func (r *region) observePlace(o *sim.Observation) {
	if r.world.tileKinds&(1<<o.Kind) != 0 {
		return
	}
	b, at := r.obs, r.world.space.Wrap(r.view.position(r.slot, o.Time))
	for n := len(b.placed); n > 0 && b.placed[n-1] >= len(b.obs); n-- {
		b.placed = b.placed[:n-1]
	}
	b.placed, b.obs = append(b.placed, len(b.obs)), append(withRoom(b.obs, 1), places.Of(o, at))
}

// withRoom makes room for n more observations by doubling. Append alone grows a long list by a
// quarter, which would allocate five times its final size in every run of a sweep.
func withRoom(list []sim.Observation, n int) []sim.Observation {
	if cap(list)-len(list) < n {
		return slices.Grow(list, max(n, len(list)))
	}
	return list
}

// collector merges the observations of all regions into event order and passes them to the sink.
// The order depends neither on the region of an observation nor on when it arrived.
type collector struct {
	// waiting holds, by region and in time order, the observations not yet passed to the sink.
	waiting [][]sim.Observation
	ready   []sim.Observation
	// heads and ends delimit, by region, the range of waiting that take has yet to merge.
	heads, ends []int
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

// add appends a region's observations. They are in time order, but zero-delay events may have run
// out of event order within one time.
func (c *collector) add(region int, obs []sim.Observation) { copy(c.extend(region, len(obs)), obs) }

// extend is add for n observations that the caller writes into the result.
func (c *collector) extend(region, n int) []sim.Observation {
	for len(c.waiting) <= region {
		c.waiting = append(c.waiting, nil)
		c.heads, c.ends = append(c.heads, 0), append(c.ends, 0)
	}
	had := len(c.waiting[region])
	c.waiting[region] = withRoom(c.waiting[region], n)[:had+n]
	return c.waiting[region][had:]
}

// retract undoes extend.
func (c *collector) retract(region, n int) {
	c.waiting[region] = c.waiting[region][:len(c.waiting[region])-n]
}

// take removes the observations before floor, passes them to sink in order, and returns their
// number. At the sink's first error, it discards the rest of them and returns the error.
func (c *collector) take(floor sim.Time, sink sim.Sink) (n int, err error) {
	for i, w := range c.waiting {
		part := w[:sort.Search(len(w), func(k int) bool { return w[k].Time >= floor })]
		for k := 1; k < len(part); k++ {
			if obsLess(&part[k], &part[k-1]) {
				slices.SortFunc(part, compareObs)
				break
			}
		}
		c.heads[i], c.ends[i] = 0, len(part)
		n += len(part)
	}
	for left := n; left > 0 && err == nil; {
		obs := c.merge(left)
		left -= len(obs)
		err = sink.Observe(obs)
	}
	for i, end := range c.ends {
		c.waiting[i] = slices.Delete(c.waiting[i], 0, end)
	}
	return n, err
}

// merge returns, in event order, the next batch of the observations between heads and ends; left is
// how many remain there. The batch is small enough to stay in the cache, unless all remaining
// observations are from one region and need no copy.
func (c *collector) merge(left int) []sim.Observation {
	for i, end := range c.ends {
		if end-c.heads[i] == left {
			return c.waiting[i][c.heads[i]:end]
		}
	}
	c.ready = c.ready[:0]
	for range min(left, 1024) {
		var first *sim.Observation
		region := 0
		for i, end := range c.ends {
			if h := c.heads[i]; h < end && (first == nil || obsLess(&c.waiting[i][h], first)) {
				first, region = &c.waiting[i][h], i
			}
		}
		c.ready = append(c.ready, *first)
		c.heads[region]++
	}
	return c.ready
}
