package node

import (
	"slices"
	"sync"

	"github.com/simnode/simnode/internal/base/prefetch"
	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/sim"
)

// obsBatch collects the observations of one region between two reports.
type obsBatch struct {
	_    padding
	obs  []sim.Observation
	rows []byte
	// rowBlock is the memory that turnRows has last given to rows, and earlierRows the one before.
	rowBlock, earlierRows []byte
	// earlierUntil is a time that no row in earlierRows is later than.
	earlierUntil sim.Time
	// spare holds recycled slices for obs, whose memory is likely to be in the cache.
	spare sync.Pool
	// isCached is set if the memory of obs stays in the processor's cache, and needs no prefetching.
	isCached bool
	// sieves is by series, and nil without Options.Places.
	sieves []places.Sieve
	// placed holds the ascending indexes of the places in obs.
	placed []int
	// seen is the length of the prefix of obs that has been passed to the sums, and that they have
	// not kept.
	seen int
}

// take returns the batch's observations and starts a new batch. That uses the same memory, unless
// renew is called.
func (b *obsBatch) take() []sim.Observation {
	b.countPlaces()
	obs := b.obs
	b.obs, b.seen = b.obs[:0], 0
	b.rows = b.rows[len(b.rows):]
	return obs
}

// renew gives an empty batch other memory, for about n observations.
func (b *obsBatch) renew(n int) {
	if spare, ok := b.spare.Get().(*[]sim.Observation); ok {
		b.obs = *spare
	} else {
		b.obs = make([]sim.Observation, 0, n)
	}
}

// countPlaces counts the batch's new places in sieves. It must not be called while speculation can
// still undo those places.
func (b *obsBatch) countPlaces() {
	for _, i := range b.placed {
		b.sieves[b.obs[i].Series].Count(places.Rank(&b.obs[i]))
	}
	b.placed = b.placed[:0]
}

// recycle makes the memory that renew has replaced available for reuse. Any goroutine may call it.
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
	if b := r.obs; cap(b.rows)-len(b.rows) < size && size <= rowBlockSize/8 {
		b.turnRows(r.now, sim.Time(r.world.recorded.Load()))
	}
	row := r.obs.newRow(size)
	if r.world.sink != nil {
		r.observe(series, sim.OpRow, 0, row)
	}
	return row
}

// rowBlockSize is enough for the rows of labels that usually wait for the sink in a sequential run.
const rowBlockSize = 64 << 10

// turnRows lets the rows of a sequential run alternate between two blocks of memory, which stay in
// the cache. recorded is world.recorded.
func (b *obsBatch) turnRows(now, recorded sim.Time) {
	if recorded == 0 {
		return
	}
	next := b.earlierRows
	if next == nil || b.earlierUntil >= recorded {
		next = make([]byte, rowBlockSize)
	} else {
		clear(next)
	}
	b.earlierRows = b.rowBlock
	b.earlierUntil = now
	b.rowBlock = next
	b.rows = next[:0]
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

// next appends an observation, of which the caller must set every field.
func (b *obsBatch) next() *sim.Observation {
	n := len(b.obs)
	if n == cap(b.obs) {
		b.obs = withRoom(b.obs, 1)
	}
	if room := b.obs[n:cap(b.obs)]; len(room) > 2 && !b.isCached {
		prefetch.Value(&room[2])
	}
	b.obs = b.obs[:n+1]
	return &b.obs[n]
}

func (r *region) observe(series uint16, op sim.Op, v float64, row []byte) {
	m := r.msg
	o := r.obs.next()
	o.Time = m.Time
	o.Key = m.Key
	o.Seq = m.Seq
	o.Entity = r.self.id
	o.Value = v
	o.Row = row
	o.Index = r.observed
	o.Series = series
	o.Kind = r.self.kind
	o.Op = op
	r.observed++
	if int(series) < len(r.obs.sieves) && places.Rank(o) >= r.leastRank(series) {
		r.observePlace(o)
	}
	if len(r.obs.obs) >= r.world.fullBatch {
		r.sliceEnd.Store(0)
	}
}

// leastRank returns the rank from which an observation may be in the sample of places.
func (r *region) leastRank(series uint16) uint8 {
	return max(r.obs.sieves[series].Least, uint8(r.world.leastRanks[series].Load()))
}

// raiseLeastRanks tells the regions which places are too common for the sample of the whole run.
// Otherwise each region would send a full sample. If the world has sums, they raise the ranks
// instead.
func (w *world) raiseLeastRanks(reducer Reducer) {
	if reducer == nil || !w.places || w.sums != nil {
		return
	}
	for series := range w.leastRanks {
		w.leastRanks[series].Store(uint32(reducer.LeastRank(series)))
	}
}

// observePlace tells where the current entity has made an observation. A tile has no one place.
// The sample lacks the warm-up, so places from that time must not raise the region's least rank.
func (r *region) observePlace(o *sim.Observation) {
	if r.world.tileKinds&(1<<o.Kind) != 0 || o.Time < r.world.prog.WarmUp {
		return
	}
	b, at := r.obs, r.world.space.Wrap(r.view.position(r.slot, o.Time))
	place := places.Of(o, at)
	switch {
	case o.Op != sim.OpRow:
		place.Row = places.PutValue(b.newRow(places.ValueSize), o.Value)
	case r.world.prog.Series[o.Series].Kind != sim.TableSeries:
		place.Row = o.Row // the handler has yet to fill in the label and the value
	}
	b.placed, b.obs = append(b.placed, len(b.obs)), append(withRoom(b.obs, 1), place)
}

// withRoom makes room for n more observations by doubling. Append alone grows a long list by a
// quarter, which would allocate five times its final size in every run of a sweep.
func withRoom(list []sim.Observation, n int) []sim.Observation {
	if cap(list)-len(list) < n {
		return slices.Grow(list, max(n, len(list)))
	}
	return list
}
