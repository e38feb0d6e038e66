package osm

import (
	"cmp"
	"math"
	"slices"

	"github.com/tidwall/rtree"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// Polygon is an outline followed by its holes. The last vertex of a ring is not its first.
type Polygon = [][]sim.Vec

// Geometry is the shape of a way or of a relation.
type Geometry struct {
	Lines    [][]sim.Vec
	Polygons []Polygon
	// Cut is set if the file lacks some of the nodes or members. An area then has the rings that
	// still close, with straight lines in place of the missing nodes.
	Cut bool
}

// IsArea reports whether the relation's members are the rings of an area.
func (r *Relation) IsArea() bool {
	return r.Tag("type") == "multipolygon" || r.Tag("type") == "boundary"
}

// WayGeometry returns a closed way as an area, unless its tags make it a line, as on a roundabout.
func (d *Data) WayGeometry(w *Way) Geometry {
	g := Geometry{Cut: w.Cut()}
	linear := w.Tag("highway") != "" || w.Tag("natural") == "coastline" ||
		w.Tag("railway") != "" && w.Tag("gauge") != ""
	if area := w.Tag("area"); closed(w.Nodes) && area != "no" && (area == "yes" || !linear) {
		g.Polygons = nest(d.rings([][]int64{w.Nodes}), nil)
		return g
	}
	for _, run := range runs(w.Nodes) {
		g.Lines = append(g.Lines, d.line(run))
	}
	return g
}

// RelationGeometry returns the area of a relation for which IsArea holds.
func (d *Data) RelationGeometry(r *Relation) (g Geometry) {
	var outer, inner [][]int64
	for _, m := range r.Members {
		if m.Type != 'w' {
			continue
		}
		index := Find(d.Ways, m.ID)
		if index < 0 {
			g.Cut = true
			continue
		}
		way := &d.Ways[index]
		g.Cut = g.Cut || way.Cut()
		if m.Role == "inner" {
			inner = append(inner, way.Nodes)
		} else {
			outer = append(outer, way.Nodes)
		}
	}
	g.Polygons = nest(d.rings(join(outer, true)), d.rings(join(inner, true)))
	return g
}

// runs returns the parts of a way between its missing nodes that are long enough to be lines.
func runs(nodes []int64) (parts [][]int64) {
	for len(nodes) > 0 {
		end := slices.IndexFunc(nodes, missing)
		if end < 0 {
			end = len(nodes)
		}
		if end > 1 {
			parts = append(parts, nodes[:end])
		}
		nodes = nodes[min(end+1, len(nodes)):]
	}
	return parts
}

func closed(nodes []int64) bool { return len(nodes) > 3 && nodes[0] == nodes[len(nodes)-1] }

func (d *Data) line(nodes []int64) []sim.Vec {
	line := make([]sim.Vec, 0, len(nodes))
	for _, n := range nodes {
		if n >= 0 {
			line = append(line, d.At(n))
		}
	}
	return line
}

// rings returns the positions of the chains that are closed.
func (d *Data) rings(chains [][]int64) (rings [][]sim.Vec) {
	for _, chain := range chains {
		ring := slices.Compact(d.line(chain))
		if n := len(ring); n > 1 && ring[0] == ring[n-1] {
			ring = ring[:n-1]
		}
		if closed(chain) && len(ring) >= 3 {
			rings = append(rings, ring)
		}
	}
	return rings
}

// join joins ways end to end. If turn is set, it reverses a way where that is needed.
func join(ways [][]int64, turn bool) (chains [][]int64) {
	ways = slices.DeleteFunc(ways, func(w []int64) bool { return len(w) < 2 })
	starts := map[int64][]int{}
	ends := map[int64]bool{}
	for i, w := range ways {
		last := w[len(w)-1]
		starts[w[0]] = append(starts[w[0]], i)
		ends[last] = true
		if turn {
			starts[last] = append(starts[last], i)
		}
	}
	used := make([]bool, len(ways))
	// An open chain must be followed from its beginning. So the first pass starts only with the
	// ways that continue no other way.
	for _, all := range []bool{false, true} {
		for i, w := range ways {
			if used[i] || !all && ends[w[0]] {
				continue
			}
			chain := slices.Clone(w)
			used[i] = true
			for !closed(chain) && len(starts[chain[len(chain)-1]]) > 0 {
				end := chain[len(chain)-1]
				next := starts[end][0]
				starts[end] = starts[end][1:]
				if !used[next] {
					used[next] = true
					chain = append(chain[:len(chain)-1], ways[next]...)
					if ways[next][0] != end {
						slices.Reverse(chain[len(chain)-len(ways[next]):])
					}
				}
			}
			chains = append(chains, chain)
		}
	}
	return chains
}

// BoxOf returns the smallest box around some positions.
func BoxOf(points []sim.Vec) sim.Box {
	b := sim.Box{
		Min: sim.Vec{X: math.Inf(1), Y: math.Inf(1)},
		Max: sim.Vec{X: math.Inf(-1), Y: math.Inf(-1)},
	}
	for _, p := range points {
		b = grown(b, p)
	}
	return b
}

func grown(b sim.Box, p sim.Vec) sim.Box {
	return sim.Box{
		Min: sim.Vec{X: min(b.Min.X, p.X), Y: min(b.Min.Y, p.Y)},
		Max: sim.Vec{X: max(b.Max.X, p.X), Y: max(b.Max.Y, p.Y)},
	}
}

// nest gives each hole to the narrowest outline around it.
func nest(outlines, holes [][]sim.Vec) (polygons []Polygon) {
	var index rtree.RTreeG[int]
	widths := make([]float64, len(outlines))
	for i, ring := range outlines {
		polygons = append(polygons, Polygon{ring})
		if len(holes) > 0 {
			b := BoxOf(ring)
			widths[i] = b.Max.X - b.Min.X
			index.Insert([2]float64{b.Min.X, b.Min.Y}, [2]float64{b.Max.X, b.Max.Y}, i)
		}
	}
	for _, hole := range holes {
		// A hole may touch its outline at a vertex, but not along an edge.
		at := midpoint(hole[0], hole[1])
		var around []int
		index.Search([2]float64{at.X, at.Y}, [2]float64{at.X, at.Y}, func(_, _ [2]float64, i int) bool {
			around = append(around, i)
			return len(around) < maxDepth
		})
		slices.SortFunc(around, func(a, b int) int {
			return cmp.Or(cmp.Compare(widths[a], widths[b]), a-b)
		})
		// The last candidate needs no test, which keeps a sea with many islands quick.
		surrounds := func(i int) bool { return i == around[len(around)-1] || inside(outlines[i], at) }
		if k := slices.IndexFunc(around, surrounds); k >= 0 {
			polygons[around[k]] = append(polygons[around[k]], hole)
		}
	}
	return polygons
}

func midpoint(a, b sim.Vec) sim.Vec {
	return sim.Vec{X: fp.Unfused((a.X + b.X) / 2), Y: fp.Unfused((a.Y + b.Y) / 2)}
}

func inside(ring []sim.Vec, p sim.Vec) (in bool) {
	a := ring[len(ring)-1]
	for _, b := range ring {
		if (a.Y > p.Y) != (b.Y > p.Y) && p.X < a.X+fp.Unfused((p.Y-a.Y)/(b.Y-a.Y)*(b.X-a.X)) {
			in = !in
		}
		a = b
	}
	return in
}
