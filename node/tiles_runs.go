package node

import (
	"math/bits"
	"unsafe"

	"github.com/simnode/simnode/internal/base/prefetch"
	"github.com/simnode/simnode/sim"
)

// This file stores a change only once if several regions of the process hold its tile. Its author's
// region appends it to a block, and gives each local holder, also itself, a reference.
//
// A holder applies its own copies of changes before those to which it refers. That keeps the order of
// one source: between two cuts all its changes to a tile take the same way, and at a cut each holder
// copies what it refers to.

// changeRun refers to consecutive changes of a block, which have one tile and one time. They are
// never written again, so any region may read them.
type changeRun struct {
	block    *changeBlock
	from, to uint8
}

func (c changeRun) changes() []sim.Change { return c.block.changes[c.from:c.to] }

func (c changeRun) first() *sim.Change { return &c.block.changes[c.from] }

// tails holds, for each tile that the region has changed for several holders, the block that it is
// filling. The range of such a changeRun is what the holders have not been given yet.
type tails struct {
	list []changeRun
	// of holds, by tile, 1 + the index in list, or 0.
	of []uint32
	// open lists the indexes of the tails that may have such a range. It is empty unless the region
	// is running.
	open []uint32
}

// at returns the index of a tile's tail, and adds one without a block if it is missing.
func (t *tails) at(tile uint32, tiles int) uint32 {
	if t.of == nil {
		t.of = make([]uint32, tiles)
	}
	if t.of[tile] == 0 {
		t.list = append(t.list, changeRun{})
		t.of[tile] = uint32(len(t.list))
	}
	return t.of[tile] - 1
}

// shareChange passes a change to the local holders of its tile, by the end of the time slice.
func (r *region) shareChange(ch *sim.Change) {
	t := &r.tiles
	i := t.tails.at(ch.Tile, len(t.states))
	tail := &t.tails.list[i]
	if tail.from == tail.to {
		t.tails.open = append(t.tails.open, i)
	} else if tail.to == blockChanges || tail.first().Visible != ch.Visible {
		r.postRun(tail)
	}
	if tail.from == tail.to {
		r.beginRun(tail, ch)
	}
	room := tail.block.at(uintptr(tail.to))
	prefetch.Bytes(unsafe.Pointer(room), 3*unsafe.Sizeof(*ch)) // for the next changes
	copyChange(room, ch)
	tail.to++
}

// beginRun prepares an empty tail for a change.
func (r *region) beginRun(tail *changeRun, ch *sim.Change) {
	t := &r.tiles
	if tail.to == blockChanges {
		t.blocks.release(tail.block)
		*tail = changeRun{}
	}
	if tail.block == nil {
		tail.block = t.blocks.take()
		tail.block.users.Store(1)
	}
	if r.world.holdersOf(ch.Tile).has(r.id) {
		t.at(ch.Visible) // so that applyWrites is called in time, and posts the run
	}
}

// postRuns gives the holders all changes that shareChange has collected.
func (r *region) postRuns() {
	t := &r.tiles.tails
	for _, i := range t.open {
		r.postRun(&t.list[i])
	}
	t.open = t.open[:0]
}

// postRun gives the range of a tail to the local holders of its tile, and leaves the range empty.
func (r *region) postRun(tail *changeRun) {
	run := *tail
	tail.from = tail.to
	users := int32(0)
	for w, set := range r.world.holdersOf(run.first().Tile) {
		for ; set != 0; set &= set - 1 {
			switch region := w<<6 + bits.TrailingZeros64(set); {
			case region == r.id:
				r.tiles.refer(run)
			case r.world.isLocal(region):
				o := r.out.to(region)
				o.runs = append(o.runs, run)
			default:
				continue
			}
			users++
		}
	}
	run.block.users.Add(users)
}

// refer makes the changes of a run pending.
func (t *tiles) refer(run changeRun) {
	d := t.at(run.first().Visible)
	d.runs = append(d.runs, run)
}

// copyRuns replaces the references of d by the region's own copies of the changes.
func (t *tiles) copyRuns(d *dueWrites) {
	for _, run := range d.runs {
		t.addRun(d, run.changes())
		t.blocks.release(run.block)
	}
	d.runs = d.runs[:0]
}

// copyAllRuns is copyRuns for all pending writes. A cut calls it before entities migrate.
func (t *tiles) copyAllRuns() {
	for _, d := range t.pending {
		t.copyRuns(d)
	}
}

// findSharedTiles notes the tiles that have several local holders.
func (w *world) findSharedTiles() {
	w.sharedTiles = newSlotSet(uint32(len(w.prog.Tiles)))
	var holders []int
	for tile := range uint32(len(w.prog.Tiles)) {
		if holders = w.holdersOf(tile).appendWithout(holders[:0], nil); w.countLocal(holders) > 1 {
			w.sharedTiles.add(tile)
		}
	}
}

// countLocal returns how many of the regions belong to this process.
func (w *world) countLocal(regions []int) (n int) {
	for _, region := range regions {
		if w.isLocal(region) {
			n++
		}
	}
	return n
}
