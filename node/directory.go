package node

import (
	"sync"

	"github.com/simnode/simnode/internal/idmap"
	"github.com/simnode/simnode/prefetch"
	"github.com/simnode/simnode/sim"
)

// directory maps entity IDs to places. The places of scenario entities are computed, or kept in an
// array that does not change while regions run. Spawned entities are in sharded maps, which the
// region that spawns or removes one writes while others read. No region looks up a spawned entity
// before its entry is written, since the ID can only be learned from a later message or
// publication.
type directory struct {
	dense []place
	// starts is set if entities are partitioned by ID. It holds the index of each region's first
	// entity, followed by the total. Places are then computed, and dense is nil.
	starts []uint64
	// scale is regions/entities, in units of 2^-32. computed uses it to guess an entity's region.
	scale uint64
	// regions holds the region of each scenario entity if the run has several members, and is nil
	// otherwise. Most messages then go to remote entities, for which only the region is needed, and
	// this array is a quarter of the size of dense.
	regions []uint16
	shards  []shard
	// exclusive is set if the run has one region, whose worker then needs no locks.
	exclusive bool
	// recent holds the latest births and deaths, which are not in the shard yet. They are filed
	// together, so that their cache misses overlap. It is nil unless batch has been called.
	recent []entry
}

// entry is the place of a spawned entity, or nowhere after its removal.
type entry struct {
	id sim.EntityID
	at place
}

const directoryBatch = 16

type shard struct {
	sync.RWMutex
	places idmap.Map
}

const directoryShards = 64

func newDirectory(entities int, several bool) *directory {
	d := &directory{dense: make([]place, entities), shards: make([]shard, directoryShards)}
	if several {
		d.regions = make([]uint16, entities)
	}
	return d
}

// byID switches to computed places. Each region owns a fixed, contiguous range of IDs, and each
// entity keeps its initial slot.
func (d *directory) byID(owner []int32, regions int) {
	d.starts = make([]uint64, regions+1)
	for _, r := range owner {
		d.starts[r+1]++
	}
	for r := range regions {
		d.starts[r+1] += d.starts[r]
	}
	d.scale = uint64(regions) << 32 / uint64(max(len(owner), 1))
	d.dense, d.regions = nil, nil
}

// computed returns the initial place of the entity with index i, which is its ID - 1.
func (d *directory) computed(i uint64) place {
	r := int(min(i*d.scale>>32, uint64(len(d.starts)-2)))
	for i < d.starts[r] {
		r--
	}
	for i >= d.starts[r+1] {
		r++
	}
	return makePlace(r, uint32(i-d.starts[r]), 0)
}

// computedIn returns the computed place of an entity if its ID is in region r's range, and nowhere
// otherwise.
func (d *directory) computedIn(id sim.EntityID, r int) place {
	if i := uint64(id) - 1; len(d.starts) > 0 && i >= d.starts[r] && i < d.starts[r+1] {
		return makePlace(r, uint32(i-d.starts[r]), 0)
	}
	return nowhere
}

// find returns the place of an entity, or nowhere if the ID has no entry. A removed entity may
// still have one. For another member's entity, only the region is meaningful.
func (d *directory) find(id sim.EntityID) place {
	if n := len(d.starts); n > 0 && uint64(id)-1 < d.starts[n-1] {
		return d.computed(uint64(id) - 1)
	}
	if i := uint64(id) - 1; i < uint64(len(d.dense)) {
		return d.dense[i]
	}
	for i := len(d.recent) - 1; i >= 0; i-- {
		if d.recent[i].id == id {
			return d.recent[i].at
		}
	}
	s := d.shardOf(id)
	if !d.exclusive {
		s.RLock()
		defer s.RUnlock()
	}
	if p, ok := s.places.Get(uint64(id)); ok {
		return place(p)
	}
	return nowhere
}

// shardOf returns the shard of a spawned entity, by bits of its ID that idmap.Map does not use.
func (d *directory) shardOf(id sim.EntityID) *shard {
	if d.exclusive {
		return &d.shards[0]
	}
	return &d.shards[id>>48%directoryShards]
}

// away returns the region of a scenario entity and reports whether another member owns it. It
// reports false for a spawned entity, and for any entity if d.regions is nil.
func (d *directory) away(id sim.EntityID, w *world) (region int, away bool) {
	if i := uint64(id) - 1; i < uint64(len(d.regions)) {
		region = int(d.regions[i])
		return region, !w.isLocal(region)
	}
	return 0, false
}

// set records the place of an entity. For a scenario entity, no region may be running.
func (d *directory) set(id sim.EntityID, p place) {
	if n := len(d.starts); n > 0 && uint64(id)-1 < d.starts[n-1] {
		return // the place is computed
	}
	if i := uint64(id) - 1; i < uint64(len(d.dense)) {
		d.dense[i] = p
		if d.regions != nil {
			d.regions[i] = uint16(p.region())
		}
		return
	}
	d.file()
	d.store(id, p)
}

// batch makes an exclusive directory faster for runs in which many entities come and go, and
// slightly slower for lookups.
func (d *directory) batch() {
	if d.exclusive {
		d.recent = make([]entry, 0, directoryBatch)
	}
}

// setSpawned records the place of an entity that has just been spawned, or nowhere for one that has
// been removed. If this or a recent birth has an ID that is in use, it returns that, and otherwise 0.
func (d *directory) setSpawned(id sim.EntityID, p place) (duplicate sim.EntityID) {
	if d.recent == nil {
		return d.store(id, p)
	}
	if d.recent = append(d.recent, entry{id, p}); len(d.recent) < directoryBatch {
		return 0
	}
	return d.file()
}

// file empties recent, and returns an ID like setSpawned.
func (d *directory) file() (duplicate sim.EntityID) {
	if len(d.recent) == 0 {
		return 0
	}
	var lines [directoryBatch]uintptr
	places := &d.shards[0].places
	for i, e := range d.recent {
		lines[i] = places.Address(uint64(e.id))
	}
	prefetch.Lines(lines[:len(d.recent)])
	for _, e := range d.recent {
		duplicate = max(duplicate, e.storeIn(places))
	}
	d.recent = d.recent[:0]
	return duplicate
}

// store is setSpawned without delay.
func (d *directory) store(id sim.EntityID, p place) (duplicate sim.EntityID) {
	s := d.shardOf(id)
	if !d.exclusive {
		s.Lock()
		defer s.Unlock()
	}
	return entry{id, p}.storeIn(&s.places)
}

func (e entry) storeIn(places *idmap.Map) (duplicate sim.EntityID) {
	if e.at == nowhere {
		places.Delete(uint64(e.id))
	} else if !places.Set(uint64(e.id), uint64(e.at)) {
		return e.id
	}
	return 0
}

// forget deletes the entry of a removed spawned entity. A scenario entity keeps its last place; the
// slot's generation shows that it was removed.
func (d *directory) forget(id sim.EntityID) {
	if id >= 1<<60 {
		d.set(id, nowhere)
	}
}
