package node

import (
	"unsafe"

	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/sim"
)

// probingEngine is a region that notes the spawns and writes of events.
type probingEngine struct {
	*region
	// hasSpawned is cleared before a probe.
	hasSpawned bool
	// changes and patches count the writes of the current period, whether or not in a probe.
	changes, patches writeCount
}

// noteEffects puts a probingEngine between the handlers and the region. No event may have run yet.
func (s *Sampler) noteEffects() {
	r := s.r
	s.engine = probingEngine{region: r}
	r.ctx = sim.NewContext(&s.engine)
	states := r.ctx.Bind(r.world.prog)
	copy(states, r.tiles.states)
	r.tiles.states = states
}

func (p *probingEngine) Spawn(kind uint16, at sim.Vec) (sim.EntityID, unsafe.Pointer) {
	p.hasSpawned = true
	return p.region.Spawn(kind, at)
}

func (p *probingEngine) Change(ch *sim.Change) {
	p.changes.add(p.world.prog, ch.Tile, usualChangeSize)
	p.region.Change(ch)
}

func (p *probingEngine) Patch(patch sim.Patch) {
	p.patches.add(p.world.prog, patch.Tile, 8*len(patch.Words))
	p.region.Patch(patch)
}

// usualChangeSize is that of a packed change with a ticket and a value.
const usualChangeSize = leastChangeSize + 2*8

// writeCount adds up the writes of a sample's period to grids and fields.
type writeCount struct {
	bytes uint64
	tiles slotSet
}

// add leaves out totals, which nodes sum in their polls.
func (c *writeCount) add(p *sim.Program, tile uint32, bytes int) {
	if p.Tiles[tile].Side == 0 {
		return
	}
	if c.tiles == nil {
		c.tiles = make(slotSet, len(p.Tiles)/64+1)
	}
	c.bytes += uint64(bytes)
	c.tiles.add(tile)
}

// take returns the count, and starts another.
func (c *writeCount) take() forecast.Writes {
	w := forecast.Writes{Bytes: c.bytes, Tiles: c.tiles.len()}
	c.bytes = 0
	clear(c.tiles)
	return w
}
