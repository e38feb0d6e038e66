package swarm

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// columnsPerSight makes cells narrow. That spares candidates, and costs nothing since the cells of
// a row are adjacent in memory.
const columnsPerSight = 4

// overrun is the number of elements that vector code may touch beyond the end of a list.
const overrun = 12

// point is an agent in an index. z is 0 in two dimensions.
type point struct {
	x, y, z     float64
	agent, cell int32
}

// index finds neighbours among the agents that one block sees in one step.
type index struct {
	// added holds the points in the order of their agents, and sorted in the order of cells.
	added, sorted []point
	// starts holds the index in sorted at which each cell begins. Empty cells surround the others.
	starts []int32
	// rows holds the offsets from a cell to the rows that can hold its neighbours.
	rows         []int32
	squaredSight float64
	found        []int32
}

func sized[T any](list []T, n int) []T { return slices.Grow(list[:0], n)[:n] }

// build sorts the added points into cells.
func (ix *index) build(sight float64) {
	ix.squaredSight = sight * sight
	ix.sorted = sized(ix.sorted, len(ix.added)+overrun)[:len(ix.added)]
	ix.found = sized(ix.found, len(ix.added)+overrun)
	low, size := extentOf(ix.added)
	perMetre := cellsPerMetre(size, sight, len(ix.added))
	perColumn := columnsPerSight * perMetre
	columns := int32(size.X*perColumn) + 1 + 2*columnsPerSight
	layer := columns * (int32(size.Y*perMetre) + 3)
	cells, origin := layer, columns+columnsPerSight
	ix.rows = append(ix.rows[:0], -columns, 0, columns)
	if layers := int32(size.Z*perMetre) + 1; layers > 1 {
		cells, origin = layer*(layers+2), origin+layer
		for _, row := range ix.rows {
			ix.rows = append(ix.rows, row-layer, row+layer)
		}
	}

	ix.starts = sized(ix.starts, int(cells)+1)
	starts, sorted := ix.starts, ix.sorted
	clear(starts)
	for i := range ix.added {
		p := &ix.added[i]
		p.cell = origin + int32((p.x-low.X)*perColumn) + int32((p.y-low.Y)*perMetre)*columns +
			int32((p.z-low.Z)*perMetre)*layer
		starts[p.cell]++
	}
	sum := int32(0)
	for cell, count := range starts {
		sum += count
		starts[cell] = sum
	}
	for i := range ix.added {
		p := &ix.added[i]
		starts[p.cell]--
		sorted[starts[p.cell]] = *p
	}
}

// extentOf avoids min and max, which take time for NaN.
func extentOf(points []point) (low, size sim.Vec) {
	if len(points) == 0 {
		return low, size
	}
	low = sim.Vec{X: points[0].x, Y: points[0].y, Z: points[0].z}
	high := low
	for i := range points {
		p := &points[i]
		low.X, high.X = including(low.X, high.X, p.x)
		low.Y, high.Y = including(low.Y, high.Y, p.y)
		low.Z, high.Z = including(low.Z, high.Z, p.z)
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

// cellsPerMetre makes rows a little higher than the sight, or higher if most would be empty.
func cellsPerMetre(size sim.Vec, sight float64, points int) float64 {
	const mostCells = 1 << 24
	height := sight * (1 + 1e-6)
	for (size.X/height+1)*(size.Y/height+1)*(size.Z/height+1) > float64(min(2*points+8, mostCells)) {
		height *= 1.5
	}
	return 1 / height
}

// near returns the other agents within sight of an element of sorted.
func (ix *index) near(self *point) []int32 {
	centre := *self
	self.x = math.Inf(1) // so that it does not find itself
	n := ix.search(&centre)
	self.x = centre.x
	return ix.found[:n]
}

// searchPortable puts the agents within sight of a point into ix.found, and returns their number.
func (ix *index) searchPortable(centre *point) (n int) {
	for _, row := range ix.rows {
		cell := centre.cell + row
		candidates := ix.sorted[ix.starts[cell-columnsPerSight]:ix.starts[cell+columnsPerSight+1]]
		n = sift(candidates, centre, ix.squaredSight, ix.found, n)
	}
	return n
}

// sift adds the candidates in sight to the n agents in found, and returns the new number. It has no
// branch that the processor would mispredict, and keeps its variables in registers.
//
//go:noinline
func sift(candidates []point, centre *point, squaredSight float64, found []int32, n int) int {
	at := sim.Vec{X: centre.x, Y: centre.y, Z: centre.z}
	for i := range candidates {
		p := &candidates[i]
		d := sim.Vec{X: p.x - at.X, Y: p.y - at.Y, Z: p.z - at.Z}
		found[n] = p.agent
		squared := fp.Unfused(d.X*d.X) + fp.Unfused(d.Y*d.Y) + fp.Unfused(d.Z*d.Z)
		n += oneIf(squared <= squaredSight)
	}
	return n
}

func oneIf(condition bool) int {
	if condition {
		return 1
	}
	return 0
}
