package node

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// This file decides which regions hold a tile, and which one owns it.

// holdersOf returns the regions that hold a tile.
func (w *world) holdersOf(tile uint32) regionSet {
	words := (w.regions + 63) >> 6
	return w.holders[int(tile)*words:][:words]
}

// tileReach returns how far from the centre of a tile the regions that hold it may be, in metres.
// That includes the owners of the tiles around it, as a stencil needs.
func (w *world) tileReach(t *sim.Tile) float64 {
	around := fp.Unfused(1.42 * t.Side)
	if w.prog.Space.Kind == sim.Earth {
		around = fp.Unfused(around * spatial.EarthRadius * math.Pi / 180)
	} else if w.prog.Space.Dims == 3 {
		around = fp.Unfused(1.74 * t.Side) // the diagonal of a cube
	}
	if w.limits.Speed > 0 {
		return around + w.margins.Usual
	}
	return around + w.limits.Range + w.margins.Hop
}

// rangeInPlaceOf returns a Limits.Range with which regions hold all the tiles that they hold after a
// rollback that allows for jumps of hop.
func (w *world) rangeInPlaceOf(hop float64) float64 {
	if w.limits.Speed > 0 {
		return w.prog.LongestRange() + fp.Unfused(2*hop) // as in Margins.Usual
	}
	return w.limits.Range + hop
}

// findHolders computes the holders of all tiles for the current map.
func (w *world) findHolders() {
	w.holders = make([]uint64, len(w.prog.Tiles)*((w.regions+63)>>6))
	holdsAll := w.regions == 1 || w.hasUnknownUsers()
	visited := w.visitedKinds()
	var near []int
	for i := range w.prog.Tiles {
		t, set := &w.prog.Tiles[i], w.holdersOf(uint32(i))
		if t.Side == 0 || holdsAll {
			for region := range w.regions {
				set.add(region)
			}
			continue
		}
		if visited>>t.Kind&1 != 0 {
			half := fp.Unfused(t.Side/2) + w.visitReach(t)
			corner := sim.Vec{X: half, Y: half}
			near = w.placement.Map.Touching(sim.Box{Min: t.Centre.Plus(corner.Times(-1)), Max: t.Centre.Plus(corner)}, near[:0])
		} else {
			near = w.placement.Map.Near(t.Centre, w.tileReach(t), near[:0])
		}
		for _, region := range w.appendSwarmRegions(near, t) {
			set.add(region)
		}
	}
	w.findSharedTiles()
}

// visitReach is tileReach for a tile of visitedKinds, from the tile's edge. It allows for 16 steps
// of one cell between cuts, and for a look at 4 cells.
func (w *world) visitReach(t *sim.Tile) float64 {
	const share = 20.0 / 64 // of a tile's side
	return fp.Unfused(share*t.Side) + w.limits.Range + w.margins.Hop
}

// visitedKinds returns the kinds of the tiles that only entities on a flat grid use, and no stencil.
// It returns none if participants would have to wait for a rollback.
func (w *world) visitedKinds() sim.KindSet {
	if !w.hasGrid || w.prog.Journal.Live() || w.prog.Space.Kind == sim.Earth || w.prog.Space.Dims != 2 {
		return 0
	}
	kinds := sim.KindSet(w.tileKinds)
	for _, phase := range w.prog.Steps.Phases {
		kinds &^= phase.Kinds
	}
	return kinds
}

// hasUnknownUsers reports whether any region may need any tile. That is so if entities divide, unless
// their seats say which cells they use. Seats are a guess, which is not made if participants would
// have to wait for a rollback.
func (w *world) hasUnknownUsers() bool {
	return w.declared.Expected.Division && (len(w.placement.SeatedBlocks()) == 0 || w.prog.Journal.Live())
}

// appendSwarmRegions appends the regions that can have a block whose agents use a tile.
func (w *world) appendSwarmRegions(regions []int, t *sim.Tile) []int {
	vec := func(x [3]float64) sim.Vec { return sim.Vec{X: x[0], Y: x[1], Z: x[2]} }
	for _, blocks := range w.placement.SeatedBlocks() {
		for _, seats := range blocks.SeatsOver(w.declared.Surroundings(t)) {
			regions = w.placement.Map.Touching(sim.Box{Min: vec(seats.Low), Max: vec(seats.High)}, regions)
		}
	}
	return regions
}

// tileOwner returns the region that owns a tile under the current map.
func (w *world) tileOwner(tile int) int {
	switch id := w.prog.FirstTile + sim.EntityID(tile); {
	case w.placement.HasLine():
		return w.placement.Map.Region(w.placement.OnLine(id))
	case w.placement.Map == nil:
		return w.dir.find(id).region()
	}
	return w.placement.Map.Region(w.prog.Tiles[tile].Centre)
}
