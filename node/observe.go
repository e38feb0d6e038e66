package node

import (
	"slices"
	"sort"
	"sync"

	"github.com/simnode/simnode/sim"
)

// obsBatch collects the observations of one region between two reports.
type obsBatch struct {
	_    apart
	obs  []sim.Observation
	rows []byte
	// spare holds empty lists, whose memory is likely to be in the cache.
	spare sync.Pool
}

// hand returns what was observed and begins anew.
func (b *obsBatch) hand() []sim.Observation {
	if len(b.obs) == 0 {
		return nil
	}
	obs := b.obs
	if spare, ok := b.spare.Get().(*[]sim.Observation); ok {
		b.obs = *spare
	} else {
		b.obs = make([]sim.Observation, 0, len(obs))
	}
	b.rows = b.rows[len(b.rows):]
	return obs
}

// recycle takes back what hand returned, from any goroutine.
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
	b := r.obs
	if cap(b.rows)-len(b.rows) < size {
		// Rows that stand already keep the old array.
		b.rows = make([]byte, 0, max(2*cap(b.rows), size, 4096))
	}
	n := len(b.rows)
	b.rows = b.rows[:n+size]
	row := b.rows[n : n+size : n+size]
	if r.world.sink != nil {
		r.observe(series, sim.OpRow, 0, row)
	}
	return row
}

func (r *region) observe(series uint16, op sim.Op, v float64, row []byte) {
	m := r.msg
	r.obs.obs = append(r.obs.obs, sim.Observation{})
	o := &r.obs.obs[len(r.obs.obs)-1]
	o.Time, o.Key, o.Seq, o.Entity, o.Value, o.Row = m.Time, m.Key, m.Seq, r.self.id, v, row
	o.Index, o.Series, o.Kind, o.Op = r.observed, series, r.self.kind, op
	r.observed++
	if len(r.obs.obs) >= fullObservations {
		r.pause.Store(0)
	}
}

// collector brings the observations of all regions into one order and hands them to the sink. Which
// region made an observation, and when it was handed in, does not matter to the order.
type collector struct {
	// waiting holds, by region, what was handed in and is not below the floor yet, in order.
	waiting [][]sim.Observation
	ready   []sim.Observation
	// heads and ends say, by region, how far take has come and goes.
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

// add takes in what a region handed in. A region's events run in order of time; those of one time may
// run in another order where there is no delay between them.
func (c *collector) add(region int, obs []sim.Observation) {
	for len(c.waiting) <= region {
		c.waiting = append(c.waiting, nil)
		c.heads, c.ends = append(c.heads, 0), append(c.ends, 0)
	}
	c.waiting[region] = append(c.waiting[region], obs...)
}

// take hands all observations before floor to a sink, in order, and returns how many they were.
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

// merge returns the next of the observations that are left between heads and ends: few enough to stay in the cache, unless
// they are all of one region and need no copy.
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
