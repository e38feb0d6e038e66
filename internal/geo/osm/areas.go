package osm

import (
	"cmp"
	"fmt"
	"math"
	"slices"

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
	// Flaw is a mistake in the mapping of an area and how it was handled, or else empty.
	Flaw string
}

// The values of Geometry.Flaw.
const (
	unclosed = "a ring does not close or has no area, and is not used"
	repeated = "it has a duplicate way or side, which is used only once"
	tangled  = "its rings cross or are too complex, so holes are identified only by their roles"
)

// IsArea reports whether the relation's members are the rings of an area.
func (r *Relation) IsArea() bool {
	return r.Tag("type") == "multipolygon" || r.Tag("type") == "boundary"
}

// WayGeometry returns a closed way as an area, unless its tags make it a line, as on a roundabout.
func (d *Data) WayGeometry(w *Way) Geometry {
	g := Geometry{Cut: w.Cut()}
	linear := w.Tag("highway") != "" || w.Tag("natural") == "coastline" ||
		(w.Tag("railway") != "" && w.Tag("gauge") != "")
	area := w.Tag("area")
	if (closed(w.Nodes) && area != "no" && !linear) || (area == "yes" && d.endsMeet(w.Nodes)) {
		g.assemble([][]sim.Vec{d.path(w.Nodes)}, nil)
		return g
	}
	for _, run := range runs(w.Nodes) {
		g.Lines = append(g.Lines, d.line(run))
	}
	return g
}

// endsMeet reports whether a way ends at its first node, or at another node in the same place.
func (d *Data) endsMeet(nodes []int64) bool {
	if len(nodes) < 4 {
		return false
	}
	first, last := nodes[0], nodes[len(nodes)-1]
	return first == last || (!missing(first) && !missing(last) && d.At(first) == d.At(last))
}

// RelationGeometry returns the area of a relation for which IsArea holds. As in osmium, a ring is a
// hole if it lies in an odd number of others. Roles count only if rings are missing or cross.
func (d *Data) RelationGeometry(r *Relation) (g Geometry) {
	var outer, inner [][]int64
	roles := map[sim.Vec]int{}
	listed := map[Member]bool{}
	for _, m := range r.Members {
		if m.Type != 'w' {
			continue
		}
		index := Find(d.Ways, m.ID)
		if index < 0 {
			g.Cut = true
			continue
		}
		if listed[m] {
			g.Flaw = repeated
		}
		listed[m] = true
		way := &d.Ways[index]
		g.Cut = g.Cut || way.Cut() || len(way.Nodes) == 0
		if m.Role == "inner" {
			inner = append(inner, way.Nodes)
		} else {
			outer = append(outer, way.Nodes)
		}
		for _, p := range d.line(way.Nodes) {
			roles[p] += vote(m.Role)
		}
	}
	var paths [][]sim.Vec
	for _, ways := range [][][]int64{outer, inner} {
		chains := join(ways, true)
		distinct := withoutCopies(chains)
		if len(distinct) < len(chains) {
			g.Flaw = repeated
		}
		for _, chain := range distinct {
			paths = append(paths, d.path(chain))
		}
	}
	g.assemble(paths, roles)
	return g
}

// vote returns what a role adds to the roles of assemble.
func vote(role string) int {
	switch role {
	case "outer":
		return 1
	case "inner":
		return -1
	}
	return 0
}

// withoutCopies returns the chains except the closed ones that have the sides of an earlier one.
func withoutCopies(chains [][]int64) (distinct [][]int64) {
	seen := map[string]bool{}
	for _, chain := range chains {
		if closed(chain) && len(chains) > 1 {
			ring := chain[1:]
			start := slices.Index(ring, slices.Min(ring))
			ring = slices.Concat(ring[start:], ring[:start])
			if ring[1] > ring[len(ring)-1] {
				slices.Reverse(ring[1:])
			}
			key := fmt.Sprint(ring)
			if seen[key] {
				continue
			}
			seen[key] = true
		}
		distinct = append(distinct, chain)
	}
	return distinct
}

// assemble sets the polygons that some paths enclose. For each position, roles is positive if the
// file marks the position as outer, and negative if as inner.
func (g *Geometry) assemble(paths [][]sim.Vec, roles map[sim.Vec]int) {
	rings, flaw := trace(paths)
	depths, ok := depthsOf(rings)
	if !ok {
		flaw = cmp.Or(flaw, tangled)
	}
	g.Flaw = cmp.Or(flaw, g.Flaw)
	doubtful := g.Cut || flaw == unclosed || !ok
	var outlines, holes [][]sim.Vec
	for i, ring := range rings {
		role := 0
		if doubtful {
			for _, p := range ring {
				role += roles[p]
			}
		}
		if role < 0 || (role == 0 && depths[i]%2 == 1) {
			holes = append(holes, ring)
		} else {
			outlines = append(outlines, ring)
		}
	}
	g.Polygons = nest(outlines, holes)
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

// path returns the positions of a chain, none of which repeats the one before it. The path of a
// closed chain ends where it starts, even if that node is missing.
func (d *Data) path(chain []int64) []sim.Vec {
	line := d.line(chain)
	if closed(chain) && missing(chain[0]) && len(line) > 0 {
		line = append(line, line[0])
	}
	return slices.Compact(line)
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
			if used[i] || (!all && ends[w[0]]) {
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
