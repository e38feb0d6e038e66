package swarm

import (
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

const (
	// columnsPerSight makes cells narrow. That spares candidates, and costs nothing since the cells
	// of a row are adjacent in memory.
	columnsPerSight = 4
	// rowCells is the number of cells that a search visits in each row.
	rowCells = 2*columnsPerSight + 1
	// overrun is the number of elements that vector code may touch beyond the end of a list.
	overrun = 12
	// lanes is the number of partial sums. Their order is part of the result on every processor.
	lanes = 4
)

// index finds neighbours among the agents that one block sees in one phase. It sorts them by cells,
// and an agent's place is its rank in that order.
type index struct {
	// dims is 2 or 3.
	dims int
	// columns holds the coordinates and then the terms, by place. Each column is stride long.
	columns []float64
	stride  int
	// agents holds the agent in each place. cells and places hold those of each agent.
	agents, cells, places []int32
	// starts holds the place at which each cell begins.
	starts []int32
	// rows holds the offsets from a cell to the first cells of the rows that can hold its
	// neighbours. Each sum of a cell and an offset is masked.
	rows []int32
	mask int32

	// centre, cell and squaredSight describe the search in progress.
	centre       sim.Vec
	cell         int32
	squaredSight float64
	found        []int32
}

func sized[T any](list []T, n int) []T { return slices.Grow(list[:0], n)[:n] }

func (ix *index) column(i int) []float64 { return ix.columns[i*ix.stride:][:ix.stride] }

// count notes in starts how many agents each of a number of cells has.
func (ix *index) count(cells int32) {
	ix.starts = sized(ix.starts, int(cells)+rowCells)
	starts := ix.starts
	clear(starts)
	for _, cell := range ix.cells {
		starts[cell]++
	}
}

// isCrowded reports, after count, whether an agent shares its cell with more than two on average.
func (ix *index) isCrowded() bool {
	sharing := 0
	for _, cell := range ix.cells {
		sharing += int(ix.starts[cell]) - 1
	}
	return sharing > 2*len(ix.cells)
}

// place sorts the counted agents, and leaves room for a number of terms.
func place[S any](ix *index, agents []Agent[S], terms int) {
	starts, cells := ix.starts, len(ix.starts)-rowCells
	sum := int32(0)
	for cell, count := range starts[:cells] {
		sum += count
		starts[cell] = sum
	}
	repeated := int(starts[rowCells-2])
	ix.stride = len(agents) + repeated + overrun
	ix.columns = sized(ix.columns, (ix.dims+terms)*ix.stride)
	ix.agents = sized(ix.agents, ix.stride)[:len(agents)]
	ix.places = sized(ix.places, len(agents))
	ix.found = sized(ix.found, len(agents)+overrun)

	// In two dimensions, z is the column of y, which overwrites it.
	x, y := ix.column(0), ix.column(1)
	z := ix.column(ix.dims - 1)
	sorted, places := ix.agents, ix.places
	for agent, cell := range ix.cells {
		starts[cell]--
		i, at := starts[cell], &agents[agent].Position
		z[i] = at.Z
		x[i], y[i] = at.X, at.Y
		sorted[i], places[agent] = int32(agent), i
	}
	ix.repeatFirstCells(repeated)
}

// repeatFirstCells appends the agents of the first cells once more, for the rows that continue
// there from the last cell.
func (ix *index) repeatFirstCells(repeated int) {
	n := len(ix.agents)
	ix.agents = append(ix.agents, ix.agents[:repeated]...)
	for i := range ix.dims {
		copy(ix.column(i)[n:], ix.column(i)[:repeated])
	}
	beyond := ix.starts[len(ix.starts)-rowCells:]
	for cell := range beyond {
		beyond[cell] = int32(n) + ix.starts[cell]
	}
	for _, agent := range ix.agents[:ix.starts[columnsPerSight]] {
		ix.places[agent] += int32(n) // its own row finds the repetition
	}
}

// aim prepares a search around an agent. It hides the agent, until the result is given to reveal.
func (ix *index) aim(agent int32, at *sim.Vec, squaredSight float64) (x *float64) {
	ix.centre, ix.cell = *at, ix.cells[agent]
	ix.squaredSight = squaredSight
	x = &ix.columns[ix.places[agent]]
	*x = 4 * maxCoordinate
	return x
}

func (ix *index) reveal(x *float64) { *x = ix.centre.X }

// candidates returns the range of places in one of the rows around the centre.
func (ix *index) candidates(row int32) (from, to int) {
	first := (ix.cell + row) & ix.mask
	return int(ix.starts[first]), int(ix.starts[first+rowCells])
}

// searchPortable puts the agents in sight of the centre into ix.found, and returns their number.
func (ix *index) searchPortable() (n int) {
	for _, row := range ix.rows {
		from, to := ix.candidates(row)
		n = ix.sift(from, to, n)
	}
	return n
}

// sift adds the candidates in sight to the n agents in found, and returns the new number. It has no
// branch that the processor would mispredict, and keeps its variables in registers.
//
//go:noinline
func (ix *index) sift(from, to, n int) int {
	x, y := ix.column(0)[from:to], ix.column(1)[from:to]
	z, hasZ := ix.column(ix.dims - 1)[from:to], ix.dims == 3
	centre, squaredSight := ix.centre, ix.squaredSight
	found := ix.found
	for i, agent := range ix.agents[from:to] {
		squared := square(x[i]-centre.X) + square(y[i]-centre.Y)
		if hasZ {
			squared += square(z[i] - centre.Z)
		}
		found[n] = agent
		n += oneIf(squared <= squaredSight)
	}
	return n
}

// sumPortable sums two columns over the agents in sight of the centre, and returns their number.
func (ix *index) sumPortable(first, second int, sums *[2]float64) (n int) {
	x, y := ix.column(0), ix.column(1)
	z := ix.column(ix.dims - 1)
	a, b := ix.column(first), ix.column(second)
	var p, q [lanes]float64
	for _, row := range ix.rows {
		from, to := ix.candidates(row)
		for i := from; i < to; i++ {
			squared := square(x[i]-ix.centre.X) + square(y[i]-ix.centre.Y)
			if ix.dims == 3 {
				squared += square(z[i] - ix.centre.Z)
			}
			if squared <= ix.squaredSight {
				lane := uint(i-from) % lanes
				p[lane] += a[i]
				q[lane] += b[i]
				n++
			}
		}
	}
	sums[0] = (p[0] + p[1]) + (p[2] + p[3])
	sums[1] = (q[0] + q[1]) + (q[2] + q[3])
	return n
}

func square(x float64) float64 { return fp.Unfused(x * x) }

func oneIf(condition bool) int {
	if condition {
		return 1
	}
	return 0
}
