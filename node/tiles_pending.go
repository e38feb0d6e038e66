package node

import (
	"container/heap"
	"slices"
	"sync"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/sim"
)

// This file holds the writes to tiles until they become visible.

const (
	// mostLoose and leastLoose bound how many changes of one time are kept in a plain list.
	mostLoose, leastLoose = 1 << 11, 1 << 7
	// pileCount is the number of piles into which more are divided, by tile.
	pileCount = 1 << 9
)

// looseLimit returns how many changes of one time a region keeps in a plain list. The memory of such
// lists stays with the region, so it is less among many regions.
func looseLimit(regions int) int { return min(max(8*mostLoose/regions, leastLoose), mostLoose) }

// dueWrites holds the writes that become visible at one time.
//
// A phase may make millions. Only the order within a tile matters, so they are divided into piles,
// each of which is applied within the cache.
type dueWrites struct {
	at sim.Time
	// writes holds the patches, and the changes while piles is nil.
	writes
	piles *[pileCount]pile
	// runs refers to further changes, which other regions hold too.
	runs []changeRun
}

// writesHeap is a heap with the earliest writes first.
type writesHeap []*dueWrites

func (h writesHeap) Len() int           { return len(h) }
func (h writesHeap) Less(i, j int) bool { return h[i].at < h[j].at }
func (h writesHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *writesHeap) Push(d any)        { *h = append(*h, d.(*dueWrites)) }

func (h *writesHeap) Pop() any {
	d := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return d
}

// at returns the list of the writes that become visible at a time, and adds it if it is missing.
func (t *tiles) at(visible sim.Time) *dueWrites {
	if t.last == nil || t.last.at != visible {
		t.last = t.byTime[visible]
	}
	if t.last == nil {
		if n := len(t.spare); n > 0 {
			t.last, t.spare = t.spare[n-1], t.spare[:n-1]
		} else {
			t.last = new(dueWrites)
		}
		t.last.at = visible
		t.due = min(t.due, visible)
		t.byTime[visible] = t.last
		heap.Push(&t.pending, t.last)
	}
	return t.last
}

// receive makes writes pending.
func (t *tiles) receive(w *writes) {
	for _, p := range w.patches {
		d := t.at(p.Visible)
		d.patches = append(d.patches, p)
	}
	for i := range w.changes {
		t.add(&w.changes[i])
	}
}

// add makes a change pending.
func (t *tiles) add(ch *sim.Change) {
	d := t.last
	if d == nil || d.at != ch.Visible {
		d = t.at(ch.Visible)
	}
	if d.piles != nil {
		d.piles[ch.Tile%pileCount].add(ch, &t.blocks)
	} else if d.changes = append(d.changes, *ch); len(d.changes) >= t.looseLimit {
		t.pileUp(d)
	}
}

// addRun adds changes of one tile to d, which must be for their time.
func (t *tiles) addRun(d *dueWrites, changes []sim.Change) {
	if d.piles == nil && len(d.changes)+len(changes) >= t.looseLimit {
		t.pileUp(d)
	}
	if d.piles == nil {
		d.changes = append(d.changes, changes...)
	} else {
		d.piles[changes[0].Tile%pileCount].addAll(changes, &t.blocks)
	}
}

// copyChange copies field by field. Wider loads of fields that have just been written would wait
// until all earlier stores have reached the cache.
func copyChange(to, ch *sim.Change) {
	to.Visible = ch.Visible
	to.Source = ch.Source
	to.Ticket = ch.Ticket
	to.Value[0] = ch.Value[0]
	to.Value[1] = ch.Value[1]
	to.Tile = ch.Tile
	to.Cell = ch.Cell
	to.Op = ch.Op
	to.Kind = ch.Kind
}

// pileUp moves the changes of d into piles.
func (t *tiles) pileUp(d *dueWrites) {
	d.piles = takeFrom[[pileCount]pile](&t.blocks.stock.piles)
	for i := range d.changes {
		ch := &d.changes[i]
		d.piles[ch.Tile%pileCount].add(ch, &t.blocks)
	}
	d.changes = d.changes[:0]
}

// applyWrites applies the writes that become visible before time t.
func (r *region) applyWrites(t sim.Time) {
	for p := &r.tiles; p.due < t; {
		r.postRuns()
		d := heap.Pop(&p.pending).(*dueWrites)
		delete(p.byTime, d.at)
		p.copyRuns(d)
		r.apply(d.at, d.patches, d.changes)
		if d.piles != nil {
			r.applyPiles(d)
		}
		d.reset()
		p.spare = append(p.spare, d)
		p.last = nil
		p.due = sim.Never
		if len(p.pending) > 0 {
			p.due = p.pending[0].at
		}
	}
}

// applyPiles applies the piles of d, and gives them up.
func (r *region) applyPiles(d *dueWrites) {
	stock := &r.world.blockStock
	list := takeFrom[[]sim.Change](&stock.lists)
	for i := range d.piles {
		if pile := &d.piles[i]; pile.n > 0 {
			*list = pile.appendTo((*list)[:0])
			pile.empty(&r.tiles.blocks)
			r.apply(d.at, nil, *list)
		}
	}
	stock.lists.Put(list)
	stock.piles.Put(d.piles)
	d.piles = nil
}

func (r *region) apply(t sim.Time, patches []sim.Patch, changes []sim.Change) {
	if r.track.on {
		for i := range patches {
			r.TouchTile(patches[i].Tile)
		}
		for i := range changes {
			r.TouchTile(changes[i].Tile)
		}
	}
	if len(patches) > 0 && r.hasUnsealedPatches() {
		for i := range patches {
			patches[i].Shared = true
		}
	}
	r.ctx.Apply(t, patches, changes)
	for i := range patches {
		if !patches[i].Shared {
			r.world.tileMemory.give(patches[i].Words)
		}
	}
}

// tileMemory recycles the values of fields' tiles: a patch from another member takes memory, and
// the tile that it replaces gives its own back. It is safe for concurrent use.
type tileMemory struct{ pool sync.Pool }

// tileWords is the memory of such values.
type tileWords [declared.FieldTileWords]uint64

// take returns n words, which need not be 0.
func (m *tileMemory) take(n int) []uint64 {
	if m != nil && n == declared.FieldTileWords {
		if words, ok := m.pool.Get().(*tileWords); ok {
			return words[:]
		}
	}
	return make([]uint64, n)
}

func (m *tileMemory) give(words []uint64) {
	if len(words) == declared.FieldTileWords {
		m.pool.Put((*tileWords)(words))
	}
}

// ownWrites returns the pending writes to the region's own tiles, for a capture or other regions.
func (r *region) ownWrites() (list writes) {
	for _, d := range r.tiles.pending {
		for i := range d.patches {
			if p := &d.patches[i]; r.tiles.slots[p.Tile] != maxSlots {
				p.Shared = true
				list.patches = append(list.patches, *p)
			}
		}
		list.changes = append(list.changes, d.changes...)
		for i := 0; d.piles != nil && i < pileCount; i++ {
			list.changes = d.piles[i].appendTo(list.changes)
		}
		for _, run := range d.runs {
			if r.tiles.slots[run.first().Tile] != maxSlots {
				list.changes = append(list.changes, run.changes()...)
			}
		}
	}
	list.changes = slices.DeleteFunc(list.changes, func(ch sim.Change) bool { return r.tiles.slots[ch.Tile] == maxSlots })
	return list
}
