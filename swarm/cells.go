package swarm

import (
	"math/bits"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// An index numbers its cells in one of two ways. Usually they form a grid over the bounds of the
// agents, and are widened if most would be empty. Where a crowd would share such wide cells, they
// keep the size of the sight, and the endless grid of them is folded onto a table.

// rowHeight is the height of a row, in sights. The excess allows for rounding.
const rowHeight = 1 + 1e-6

// grid covers the bounds of some agents with cells. Empty cells surround those.
type grid struct {
	low sim.Vec
	// perMetre holds the number of cells in a metre along each axis.
	perMetre sim.Vec
	// columns and layer are the offsets to the next row and the next layer.
	origin, columns, layer, cells int32
	hasLayers                     bool
	// isWide is set if a cell is at least eight times as large as the sight requires.
	isWide bool
}

// gridOver makes rows a little higher than the sight, or higher if most would be empty.
func gridOver[S any](agents []Agent[S], dims int, sight float64) grid {
	const mostCells = 1 << 24
	low, size := extentOf(agents, dims)
	height, widening := sight*rowHeight, 1.0
	most := float64(min(2*len(agents)+8, mostCells))
	for (size.X/height+1)*(size.Y/height+1)*(size.Z/height+1) > most {
		height *= 1.5
		widening *= 1.5
	}
	perMetre := 1 / height
	g := grid{low: low, perMetre: sim.Vec{X: columnsPerSight * perMetre, Y: perMetre}}
	g.columns = int32(size.X*g.perMetre.X) + rowCells
	g.layer = g.columns * (int32(size.Y*perMetre) + 3)
	g.cells, g.origin = g.layer, g.columns+columnsPerSight
	if layers := int32(size.Z*perMetre) + 1; layers > 1 {
		g.hasLayers, g.perMetre.Z = true, perMetre
		g.cells, g.origin = g.layer*(layers+2), g.origin+g.layer
	}
	g.isWide = widening > 3 || (widening > 2 && dims == 3)
	return g
}

func (g *grid) cellAt(at *sim.Vec) int32 {
	return g.origin + int32((at.X-g.low.X)*g.perMetre.X) +
		int32((at.Y-g.low.Y)*g.perMetre.Y)*g.columns + int32((at.Z-g.low.Z)*g.perMetre.Z)*g.layer
}

// rowsOf returns the offsets for index.rows, in the memory of old.
func rowsOf(old []int32, nextRow, nextLayer int32, hasLayers bool) []int32 {
	const first = -columnsPerSight
	rows := append(old[:0], first-nextRow, first, first+nextRow)
	if hasLayers {
		for _, row := range rows {
			rows = append(rows, row-nextLayer, row+nextLayer)
		}
	}
	return rows
}

// extentOf avoids min and max, which take time for NaN. There must be an agent.
func extentOf[S any](agents []Agent[S], dims int) (low, size sim.Vec) {
	low = agents[0].Position
	high := low
	for i := range agents {
		at := &agents[i].Position
		low.X, high.X = including(low.X, high.X, at.X)
		low.Y, high.Y = including(low.Y, high.Y, at.Y)
		if dims == 3 {
			low.Z, high.Z = including(low.Z, high.Z, at.Z)
		}
	}
	return low, sim.Vec{X: high.X - low.X, Y: high.Y - low.Y, Z: high.Z - low.Z}
}

func including(low, high, x float64) (float64, float64) {
	if x < low {
		return x, high
	}
	if x > high {
		return low, x
	}
	return low, high
}

// fold maps an endless grid onto a table. Far cells may share a number, which only adds candidates.
type fold struct {
	origin, perMetre          sim.Vec
	nextRow, nextLayer, cells int32
}

// foldFor returns a fold for a number of agents around a position.
func foldFor(origin sim.Vec, agents, dims int, sight float64) fold {
	// The rows around a cell do not overlap in a table of the least size.
	const least, most = 1 << 8, 1 << 30
	f := fold{origin: origin, cells: 1 << bits.Len(uint(min(max(4*agents, least), most)-1))}
	f.nextRow = int32(evenSteps[0]*float64(f.cells)) | 1
	f.nextLayer = int32(evenSteps[1]*float64(f.cells)) | 1
	perMetre := 1 / (sight * rowHeight)
	f.perMetre = sim.Vec{X: columnsPerSight * perMetre, Y: perMetre, Z: float64(dims-2) * perMetre}
	return f
}

func (f *fold) cellAt(at *sim.Vec) int32 {
	along := func(x, origin, perMetre float64) int32 {
		const farthest = 1 << 29 // beyond that, rounding could part neighbours
		return int32(min(max(fp.Unfused((x-origin)*perMetre), -farthest), farthest) + farthest)
	}
	cell := along(at.X, f.origin.X, f.perMetre.X) + along(at.Y, f.origin.Y, f.perMetre.Y)*f.nextRow +
		along(at.Z, f.origin.Z, f.perMetre.Z)*f.nextLayer
	return cell & (f.cells - 1)
}

// gridOrder puts the agents that a fold has found into the order in which the grid finds them. The
// results of a swarm whose blocks do not divide depend on that order.
type gridOrder struct {
	// cells and rows are those of the index, had it kept its grid. rows is empty if it has.
	cells, rows []int32
	keys        []uint64
}

func (o *gridOrder) restore(found []int32, self int32) {
	o.keys = o.keys[:0]
	for _, agent := range found {
		rank := 0
		for i, row := range o.rows {
			if column := uint32(o.cells[agent] - o.cells[self] - row); column < rowCells {
				rank = i*rowCells + int(column)
			}
		}
		o.keys = append(o.keys, uint64(rank)<<32|uint64(^uint32(agent)))
	}
	slices.Sort(o.keys)
	for i, key := range o.keys {
		found[i] = int32(^uint32(key))
	}
}
