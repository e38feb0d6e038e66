package osm

import (
	"cmp"
	"slices"

	"github.com/tidwall/rtree"

	"github.com/simnode/simnode/sim"
)

// This file holds the rules before ruleset.OSMAreas. Stored runs depend on them.

// EarlierWayGeometry returns a closed way as an area, unless its tags make it a line.
func (d *Data) EarlierWayGeometry(w *Way) Geometry {
	g := Geometry{Cut: w.Cut()}
	linear := w.Tag("highway") != "" || w.Tag("natural") == "coastline" ||
		(w.Tag("railway") != "" && w.Tag("gauge") != "")
	if area := w.Tag("area"); closed(w.Nodes) && area != "no" && (area == "yes" || !linear) {
		g.Polygons = nestByWidth(d.closedRings([][]int64{w.Nodes}), nil)
		return g
	}
	for _, run := range runs(w.Nodes) {
		g.Lines = append(g.Lines, d.line(run))
	}
	return g
}

// EarlierRelationGeometry returns the area of a relation whose holes have the role inner.
func (d *Data) EarlierRelationGeometry(r *Relation) (g Geometry) {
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
	g.Polygons = nestByWidth(d.closedRings(join(outer, true)), d.closedRings(join(inner, true)))
	return g
}

// closedRings returns the positions of the chains that are closed.
func (d *Data) closedRings(chains [][]int64) (rings [][]sim.Vec) {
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

// nestByWidth gives each hole to the narrowest outline around it.
func nestByWidth(outlines, holes [][]sim.Vec) (polygons []Polygon) {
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
