package node

import (
	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/sim"
)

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
