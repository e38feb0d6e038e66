package node

import (
	"sync"
	"unsafe"

	"github.com/simnode/simnode/internal/base/hugepages"
	"github.com/simnode/simnode/internal/base/idmap"
	"github.com/simnode/simnode/internal/base/prefetch"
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
}

type shard struct {
	sync.RWMutex
	places idmap.Map
	_      [8]byte // fills the cache line
}

const directoryShards = 64

// hugeDirectory is the number of entities from which a member's directory has huge pages. At a cut
// it enters the migrations of all members, and would spend most of that time in page tables.
const hugeDirectory = 1 << 24

func newDirectory(entities int, several bool) *directory {
	d := &directory{shards: make([]shard, directoryShards)}
	switch {
	case !several:
		d.dense = make([]place, entities)
	case entities < hugeDirectory:
		d.dense, d.regions = make([]place, entities), make([]uint16, entities)
	default:
		d.dense, d.regions = hugepages.Resize(d.dense, entities), hugepages.Resize(d.regions, entities)
	}
	return d
}

// byID switches to computed places. Each region owns a fixed, contiguous range of IDs, and each
// entity keeps its initial slot.
func (d *directory) byID(owner []uint16, regions int) {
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
	d.setSpawned(entry{id, p})
}

// entry is the place of a spawned entity, or nowhere after its removal.
type entry struct {
	id sim.EntityID
	at place
}

// setSpawned records an entry. It reports false if that replaces the place of an entity.
func (d *directory) setSpawned(e entry) bool {
	s := d.shardOf(e.id)
	if !d.exclusive {
		s.Lock()
		defer s.Unlock()
	}
	if e.at == nowhere {
		s.places.Delete(uint64(e.id))
		return true
	}
	return s.places.Set(uint64(e.id), uint64(e.at))
}

// entryBatch is the number of entries whose cache misses setAll lets overlap.
const entryBatch = 16

// setAll is setSpawned for at most entryBatch entries. It returns an ID for which that reported
// false, or 0.
func (d *directory) setAll(entries []entry) (replaced sim.EntityID) {
	lines := make([]uintptr, len(entries), entryBatch)
	if !d.exclusive {
		for i, e := range entries {
			lines[i] = uintptr(unsafe.Pointer(d.shardOf(e.id)))
		}
		prefetch.Lines(lines)
	}
	for i, e := range entries {
		s := d.shardOf(e.id)
		if d.exclusive {
			lines[i] = s.places.Address(uint64(e.id))
		} else {
			s.RLock()
			lines[i] = s.places.Address(uint64(e.id))
			s.RUnlock()
		}
	}
	prefetch.Lines(lines)
	for _, e := range entries {
		if !d.setSpawned(e) {
			replaced = e.id
		}
	}
	return replaced
}

// forget deletes the entry of a removed spawned entity. A scenario entity keeps its last place; the
// slot's generation shows that it was removed.
func (d *directory) forget(id sim.EntityID) {
	if isSpawned(id) {
		d.setSpawned(entry{id, nowhere})
	}
}

// forgetSpawned deletes the entries of all spawned entities. No region may be running.
func (d *directory) forgetSpawned() { d.shards = make([]shard, directoryShards) }

// storePlaces ends the computing of places, so that the scenario's entities can migrate.
func (d *directory) storePlaces(w *world) {
	if d.starts == nil {
		return
	}
	stored := newDirectory(w.scenarioEntities, w.hasOtherMembers())
	stored.shards = d.shards
	for i := range uint64(w.scenarioEntities) {
		stored.set(sim.EntityID(i+1), d.computed(i))
	}
	*d = *stored
}
