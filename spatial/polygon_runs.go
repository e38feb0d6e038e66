package spatial

import "github.com/simnode/simnode/internal/base/boxindex"

// runLength is the number of consecutive sides of an outline that share a box in its index.
const runLength = 32

// indexRuns sets o.runs.
func (o *outline) indexRuns() {
	o.runs = boxindex.New((len(o.vertices)+runLength-1)/runLength, func(run int) boxindex.Box {
		start, ends := o.run(run)
		box := boxindex.At(start.x, start.y)
		for _, v := range ends {
			box = box.With(v.x, v.y)
		}
		return box
	})
}

// run returns the vertex at which a run begins, and the vertices at which its sides end.
func (o *outline) run(run int) (start point, ends []point) {
	first := run * runLength
	ends = o.vertices[first:min(first+runLength, len(o.vertices))]
	if first == 0 {
		first = len(o.vertices)
	}
	return o.vertices[first-1], ends
}

// boxAround returns the box with the opposite corners p and q, and a margin.
func boxAround(p, q point, margin float64) boxindex.Box {
	return boxindex.Box{
		Min: [2]float64{min(p.x, q.x) - margin, min(p.y, q.y) - margin},
		Max: [2]float64{max(p.x, q.x) + margin, max(p.y, q.y) + margin},
	}
}

// isBeside reports whether a and b both lie beyond the same side of a box.
func isBeside(box *boxindex.Box, a, b point) bool {
	return (a.x < box.Min[0] && b.x < box.Min[0]) || (a.x > box.Max[0] && b.x > box.Max[0]) ||
		(a.y < box.Min[1] && b.y < box.Min[1]) || (a.y > box.Max[1] && b.y > box.Max[1])
}
