// Package voids gives heights to the cells of a terrain that have no data.
package voids

import (
	"cmp"
	"iter"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/reading/evidence"
)

// Report counts the cells that had no data.
type Report struct {
	// Enclosed cells have data all around their void, and are filled from it.
	Enclosed int
	// Sea cells are in a void that reaches the rim of the grid and has a coast. They are at 0.
	Sea int
	// Beyond cells are in any other void that reaches the rim. The ground continues into them.
	Beyond int
	// Cliff is the greatest height or depth beside the sea.
	Cliff float64
}

// Fill replaces each NaN among the heights, which are in metres and by rows. A grid without any
// data is all sea. Fill takes linear time, and the grid may have up to 2³¹ cells.
func Fill(heights []float64, columns int) (r Report) {
	if !slices.ContainsFunc(heights, math.IsNaN) {
		return r
	}
	g := grid{heights, columns, len(heights) / columns}
	g.findSea(&r)
	var missing []int32
	for cell, z := range heights {
		if math.IsNaN(z) {
			missing = append(missing, int32(cell))
		}
	}
	r.Enclosed = len(missing) - r.Beyond
	// A corner may see no data in any direction. After one round some row is full, which it sees.
	for len(missing) > 0 {
		g.interpolate(missing)
		missing = slices.DeleteFunc(missing, func(cell int32) bool { return !math.IsNaN(heights[cell]) })
	}
	return r
}

type grid struct {
	heights       []float64
	columns, rows int
}

func (g grid) has(i, j int) bool { return i >= 0 && i < g.columns && j >= 0 && j < g.rows }

func (g grid) place(cell int32) (i, j int) { return int(cell) % g.columns, int(cell) / g.columns }

// findSea visits the voids that reach the rim, and puts those with a coast at sea level.
func (g grid) findSea(r *Report) {
	isSeen := make([]bool, len(g.heights))
	visit := func(i, j int) {
		if cell := j*g.columns + i; isSeen[cell] || !math.IsNaN(g.heights[cell]) {
			return
		}
		void, shore := g.voidAt(i, j, isSeen)
		if !evidence.IsCoast(shore) {
			r.Beyond += len(void)
			return
		}
		r.Sea += len(void)
		for _, cell := range void {
			g.heights[cell] = 0
		}
		for _, z := range shore {
			r.Cliff = max(r.Cliff, math.Abs(z))
		}
	}
	for i := range g.columns {
		visit(i, 0)
		visit(i, g.rows-1)
	}
	for j := range g.rows {
		visit(0, j)
		visit(g.columns-1, j)
	}
}

// voidAt returns the cells without data that hang together with one by their sides, and marks them
// as seen. shore has a height for each side between them and a cell with data.
func (g grid) voidAt(i, j int, isSeen []bool) (void []int32, shore []float64) {
	add := func(i, j int) {
		switch cell := j*g.columns + i; {
		case !g.has(i, j) || isSeen[cell]:
		case math.IsNaN(g.heights[cell]):
			isSeen[cell] = true
			void = append(void, int32(cell))
		default:
			shore = append(shore, g.heights[cell])
		}
	}
	add(i, j)
	for k := 0; k < len(void); k++ {
		i, j := g.place(void[k])
		add(i-1, j)
		add(i+1, j)
		add(i, j-1)
		add(i, j+1)
	}
	return void, shore
}

// mean is a weighted mean. Adding differences keeps the level shore of a lake exactly level.
type mean struct{ value, weight float64 }

func (m *mean) add(value, weight float64) {
	m.weight += weight
	m.value += fp.Unfused((value - m.value) * (weight / m.weight))
}

// sight is the nearest data in a direction. Its distance is 0 if there is none.
type sight struct{ height, distance float64 }

// interpolate fills each missing cell from its row, its column and its two diagonals. Along each
// line it interpolates linearly, so that an even slope stays even. The error of that grows with the
// product of the distances to both ends, whose inverse is therefore the line's weight. The cells
// must be in ascending order.
func (g grid) interpolate(missing []int32) {
	means := make([]mean, len(missing))
	ahead := make([]sight, len(missing))
	for _, step := range [][2]int{{1, 0}, {0, 1}, {1, 1}, {-1, 1}} {
		for k, s := range g.look(missing, step[0], step[1]) {
			ahead[k] = s
		}
		for k, behind := range g.look(missing, -step[0], -step[1]) {
			// A line with one end continues level.
			a, b := cmp.Or(ahead[k], behind), cmp.Or(behind, ahead[k])
			if a.distance > 0 {
				share := a.distance / (a.distance + b.distance)
				means[k].add(a.height+fp.Unfused((b.height-a.height)*share), 1/(a.distance*b.distance))
			}
		}
	}
	for k, m := range means {
		if m.weight > 0 {
			g.heights[missing[k]] = m.value
		}
	}
}

// look yields the index of each missing cell with its sight in one direction. A cell's neighbour in
// that direction comes first, so that the cell can take over what the neighbour saw.
func (g grid) look(missing []int32, di, dj int) iter.Seq2[int, sight] {
	order := slices.All(missing)
	if dj > 0 || (dj == 0 && di > 0) {
		order = slices.Backward(missing)
	}
	stride := math.Sqrt(float64(di*di + dj*dj))
	return func(yield func(int, sight) bool) {
		// seen has the latest sight of each line of cells in the direction.
		seen := make([]sight, g.columns+g.rows)
		for k, cell := range order {
			i, j := g.place(cell)
			line := i*dj - j*di
			if line < 0 {
				line += len(seen)
			}
			s := &seen[line]
			switch next := (j+dj)*g.columns + i + di; {
			case !g.has(i+di, j+dj):
				*s = sight{}
			case !math.IsNaN(g.heights[next]):
				*s = sight{g.heights[next], stride}
			case s.distance > 0:
				s.distance += stride
			}
			if !yield(k, *s) {
				return
			}
		}
	}
}
