package netdraw

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
)

// A connected graph is drawn so that distances on the map are close to those along its edges. Only
// the distances to a few nodes, the pivots, are computed. The first draft is the pivot MDS of
// Brandes and Pich (Eigensolver methods for progressive multidimensional scaling of large data,
// 2007). It is improved with a simple form of the sparse stress model of Ortmann, Klimenta and
// Brandes (2016).

// effort limits the work, which is proportional to pivots * sweeps * nodes.
type effort struct{ pivots, sweeps int }

// effortFor allows about as much work for any graph, down to a minimum for each node.
func effortFor(g graph) effort {
	size := g.nodes() + len(g.others) + 1
	pivots := min(max(2_000_000/size, 5), 100)
	return effort{pivots, min(15_000_000/(pivots*g.nodes()+len(g.others)+1), 200)}
}

type pivot struct {
	node int
	hops []int32
}

func embed(g graph, e effort) []Point {
	if g.nodes() <= 2 {
		return []Point{{}, {X: 1}}[:g.nodes()]
	}
	const draftPivots = 16
	pivots := choosePivots(g, min(e.pivots, g.nodes()))
	points := draft(pivots[:min(len(pivots), draftPivots)])
	for range e.sweeps {
		relax(g, pivots, points)
	}
	spread(points)
	return points
}

// choosePivots takes each pivot as far as possible from the earlier ones.
func choosePivots(g graph, count int) (pivots []pivot) {
	nearest := slices.Repeat([]int32{math.MaxInt32}, g.nodes())
	for range count {
		node := slices.Index(nearest, slices.Max(nearest))
		hops := g.hops(node)
		for i, h := range hops {
			nearest[i] = min(nearest[i], h)
		}
		pivots = append(pivots, pivot{node, hops})
	}
	return pivots
}

// draft projects the nodes onto the two main axes of their squared distances to the pivots.
func draft(pivots []pivot) []Point {
	columns := centred(pivots)
	products := make([][]float64, len(columns))
	for i, a := range columns {
		for _, b := range columns {
			products[i] = append(products[i], dot(a, b))
		}
	}
	xAxis, xWeight := mainAxis(products, make([]float64, len(columns)))
	yAxis, yWeight := mainAxis(products, xAxis)
	// The projection squares the ratio of height to width. A path has no height to restore.
	stretch := 0.0
	if yWeight > 1e-9*xWeight {
		stretch = math.Sqrt(math.Sqrt(xWeight / yWeight))
	}
	points := make([]Point, len(columns[0]))
	for j, column := range columns {
		axis := Point{xAxis[j], yAxis[j] * stretch}
		for i, v := range column {
			points[i] = points[i].plus(axis.times(v))
		}
	}
	if points[0].X > 0 { // A table of edges tends to start at the source, which reads best on the left.
		for i := range points {
			points[i].X = -points[i].X
		}
	}
	var hops, distances float64
	for _, p := range pivots {
		for i, h := range p.hops {
			hops, distances = hops+float64(h), distances+points[i].minus(points[p.node]).norm()
		}
	}
	// Nodes with the same distances coincide, and a nudge gives them a direction to part in.
	for i := range points {
		points[i] = points[i].times(hops / max(distances, 1e-9)).plus(seed(i % 1000).times(1e-4))
	}
	return points
}

// centred returns the squared distances to each pivot, shifted so that their mean is 0 for each
// pivot and for each node.
func centred(pivots []pivot) (columns [][]float64) {
	nodes := len(pivots[0].hops)
	means := make([]float64, nodes)
	for _, p := range pivots {
		column, sum := make([]float64, nodes), 0.0
		for i, h := range p.hops {
			column[i] = float64(int64(h) * int64(h))
			sum += column[i]
		}
		for i := range column {
			column[i] -= sum / float64(nodes)
			means[i] += column[i] / float64(len(pivots))
		}
		columns = append(columns, column)
	}
	for _, column := range columns {
		for i := range column {
			column[i] -= means[i]
		}
	}
	return columns
}

func dot(a, b []float64) (sum float64) {
	for i := range a {
		sum += fp.Unfused(a[i] * b[i])
	}
	return sum
}

// mainAxis returns the eigenvector of a symmetric matrix that has the largest eigenvalue among
// those at right angles to known, which is a unit vector or zero.
func mainAxis(matrix [][]float64, known []float64) (axis []float64, eigenvalue float64) {
	axis, next := make([]float64, len(matrix)), make([]float64, len(matrix))
	for i := range axis {
		// Two axes of equal weight are both found only from different starts.
		axis[i] = seed(i).X
		if slices.Max(known) > 0 {
			axis[i] = seed(i).Y
		}
	}
	for range 60 {
		for i, row := range matrix {
			next[i] = dot(row, axis)
		}
		shared := dot(next, known)
		for i := range next {
			next[i] -= fp.Unfused(shared * known[i])
		}
		eigenvalue = math.Sqrt(dot(next, next))
		for i := range next {
			axis[i] = next[i] / max(eigenvalue, 1e-100)
		}
	}
	return axis, eigenvalue
}

// relax moves each node to the weighted mean of where its neighbours and the pivots would have it.
func relax(g graph, pivots []pivot, points []Point) {
	// A pivot stands for the nodes around it, but for fewer of them when seen from nearby.
	share := float64(len(points)) / float64(len(pivots))
	for i, at := range points {
		var sum Point
		var weights float64
		pull := func(other Point, distance, weight float64) {
			away := at.minus(other)
			sum = sum.plus(other.plus(away.times(distance / max(away.norm(), 1e-9))).times(weight))
			weights += weight
		}
		for _, other := range g.neighbours(i) {
			pull(points[other], 1, 1)
		}
		for _, p := range pivots {
			if h := float64(p.hops[i]); h > 1 {
				pull(points[p.node], h, min(share/(h*h), 0.25))
			}
		}
		points[i] = sum.times(1 / weights)
	}
}

// spread makes room where there is none at the right distances, as among the leaves of a star. It
// enlarges a dense graph, and then moves each node that shares a cell to a free one nearby.
func spread(points []Point) {
	const cellsPerUnit, tries = 2, 16
	var centre Point
	for _, p := range points {
		centre = centre.plus(p.times(1 / float64(len(points))))
	}
	radius := 0.0
	for _, p := range points {
		radius += p.minus(centre).norm() / float64(len(points))
	}
	scale := max(1, 0.3*math.Sqrt(float64(len(points)))/max(radius, 1e-3))
	cellOf := func(p Point) [2]int32 {
		p = p.times(cellsPerUnit)
		return [2]int32{int32(math.Floor(p.X)), int32(math.Floor(p.Y))}
	}
	// seeds holds 1 for a cell that is taken, plus the number of places tried around it.
	seeds := make(map[[2]int32]int32, len(points))
	for i, p := range points {
		p = p.minus(centre).times(scale)
		home, at := cellOf(p), p
		for try := 0; try < tries && seeds[cellOf(at)] > 0; try++ {
			at = p.plus(seed(int(seeds[home]) - 1).times(1.0 / cellsPerUnit))
			seeds[home]++
		}
		points[i] = at
		seeds[cellOf(at)] = max(seeds[cellOf(at)], 1)
	}
}
