package geodata

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/boxindex"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// On the earth, a line of GeoJSON is straight in longitude and latitude, while platforms move along
// great circles. The bow of a side or leg is the greatest distance between the two, in metres.
const (
	// smallBow is the bow up to which the sides of an area may be great circles.
	smallBow = 1
	// outlineBow is the bow of the legs into which Outline divides a side.
	outlineBow = 10
	// warnedBow is the bow from which a leg of a route or road gets a warning.
	warnedBow = 1000

	maxLegsOfSide = 1024
	// longestLeg is in degrees. The direction of a leg of 180 degrees would be ambiguous.
	longestLeg = 45
)

// bow returns an upper bound on the bow from a to b, by the greatest curvature of the line.
func bow(a, b sim.Vec) float64 {
	const degree = math.Pi / 180
	if a.X == b.X {
		return 0
	}
	high := max(math.Abs(a.Y), math.Abs(b.Y))
	low := max(min(a.Y, b.Y), -max(a.Y, b.Y), 0)
	lon, north := math.Abs(b.X-a.X)*degree, (b.Y-a.Y)*degree
	length := fp.Norm(lon*fp.Cos(low*degree), north)
	return spatial.EarthRadius / 8 * fp.Sin(high*degree) * lon * (length + north*north/max(length, 1e-300))
}

// sides iterates over the ends of the sides of a ring.
func sides(ring []sim.Vec) func(yield func(a, b sim.Vec) bool) {
	return func(yield func(a, b sim.Vec) bool) {
		for i := range ring {
			if !yield(ring[i], ring[(i+1)%len(ring)]) {
				return
			}
		}
	}
}

// beside returns b with its longitude shifted by whole turns to within 180 degrees of a's.
func beside(a, b sim.Vec) sim.Vec {
	b.X -= fp.Unfused(360 * math.Round((b.X-a.X)/360))
	return b
}

func (f *Feature) noteLongLegs(long *tally) {
	for _, line := range f.Lines {
		for i := 1; i < len(line); i++ {
			if bow(line[i-1], beside(line[i-1], line[i])) > warnedBow {
				long.notef(f.Line,
					"to follow the line of the map, add vertices, for example with: "+
						"ogr2ogr -segmentize 0.1 out.geojson FILE",
					"%v: a platform takes the great circle from vertex %d to the next, "+
						"which is not the straight line that a map shows", f, i)
			}
		}
	}
}

// Union is the area of some features.
type Union struct {
	Area
	// Outlines has the polygons with enough corners to be joined by the legs of a platform.
	Outlines []Polygon
	Warnings []*Problem
}

// Unite returns the union of the features' polygons. The error is a *Problem.
func Unite(space *spatial.Space, features []*Feature) (*Union, error) {
	return unitePolygons(space, features, false)
}

// UniteValid is like Unite, but leaves out broken polygons with a warning, unless all are broken.
// It is for features that were chosen from a whole map, where some are always broken or cut off.
func UniteValid(space *spatial.Space, features []*Feature) (*Union, error) {
	return unitePolygons(space, features, true)
}

func unitePolygons(space *spatial.Space, features []*Feature, tolerant bool) (*Union, error) {
	var r Union
	var polygons [][]*spatial.Shape
	var wide, stitched, looped, broken tally
	earth := space.Spec().Kind == sim.Earth
	for _, f := range features {
	polygons:
		for i, polygon := range f.Polygons {
			shapes := make([]*spatial.Shape, len(polygon))
			outline := slices.Clone(polygon)
			for j, ring := range polygon {
				shape, err := space.MapPolygon(ring)
				span := widestSide(ring)
				onOtherParallel := func(p sim.Vec) bool { return p.Y != ring[0].Y }
				if earth && span > 180 && (err != nil || !slices.ContainsFunc(ring, onOtherParallel)) {
					if short, shortErr := space.MapPolygon(shortWay(ring)); shortErr == nil {
						shape = short
						err = nil
						outline[j] = shortWay(ring)
						stitched.notef(f.Line, "cut it at the 180th meridian, as GeoJSON recommends",
							"%v: ring %d of polygon %d is not a valid polygon on a map, "+
								"so its sides are taken the short way round the earth",
							f, j+1, i+1)
					}
				} else if earth && span > 180 && span < 360 {
					wide.notef(f.Line,
						"to cross the 180th meridian, write 190 for -170; "+
							"if the long way is intended, add a vertex on it",
						"%v: a side spans %.6g degrees of longitude, "+
							"and goes the long way round the earth, as on a map", f, span)
				} else if err != nil {
					if mended, mendedErr := space.MapPolygon(withoutSmallLoops(ring)); mendedErr == nil {
						shape = mended
						err = nil
						outline[j] = withoutSmallLoops(ring)
						looped.notef(f.Line, "",
							"%v: ring %d of polygon %d crosses itself slightly, "+
								"and the small loops are removed",
							f, j+1, i+1)
					}
				}
				shapes[j] = shape
				if err != nil && tolerant {
					broken.notef(f.Line,
						"for an extract, keep areas whole with osmium extract --strategy smart; "+
							"or repair it with ogr2ogr -makevalid",
						"%v: ring %d of polygon %d crosses itself or has no area, "+
							"so the polygon is not used", f, j+1, i+1)
					continue polygons
				} else if err != nil {
					return nil, f.Problemf(
						"redraw it or, if no ring in the file jumps the 180th meridian, "+
							"repair it with: ogr2ogr -makevalid out.geojson FILE",
						"ring %d of polygon %d: %v", j+1, i+1, err)
				}
			}
			polygons = append(polygons, shapes)
			r.Outlines = append(r.Outlines, outline)
		}
	}
	if len(polygons) == 0 && broken.count > 0 {
		return nil, broken.first
	}
	for _, problems := range []tally{wide, stitched, looped, broken} {
		r.Warnings = problems.appendTo(r.Warnings)
	}
	if earth && broken.count == 0 && r.useGreatCircles(space, features) {
		return &r, nil
	}
	r.Area = newArea(space, polygons)
	if earth {
		r.divideOutlines()
	}
	return &r, nil
}

func (r *Union) divideOutlines() {
	for _, polygon := range r.Outlines {
		for j, ring := range polygon {
			polygon[j] = divided(ring)
		}
	}
}

// withoutSmallLoops cuts off the loops that simplifying or rounding leaves in a ring. Such a loop
// has few vertices, and less than a thousandth of the ring's area.
func withoutSmallLoops(ring []sim.Vec) []sim.Vec {
	const mostVertices, largestShare = 8, 1e-3
	turn := func(a, b, c sim.Vec) float64 {
		return fp.Unfused((b.X-a.X)*(c.Y-a.Y)) - fp.Unfused((b.Y-a.Y)*(c.X-a.X))
	}
	size := func(ring []sim.Vec) (sum float64) {
		for a, b := range sides(ring) {
			sum += turn(ring[0], a, b)
		}
		return math.Abs(sum)
	}
	limit := largestShare * size(ring)
	ring = slices.Clone(ring)
	for range len(ring) + mostVertices { // The ring is rotated, so that each side comes first.
		for k := 2; k <= mostVertices && k+2 < len(ring); k++ {
			a, b := ring[0], ring[1]
			c, d := ring[k], ring[k+1]
			if from, to := turn(c, d, a), turn(c, d, b); from*to < 0 && turn(a, b, c)*turn(a, b, d) < 0 {
				at := partWay(a, b, from/(from-to))
				if size(append([]sim.Vec{at}, ring[1:k+1]...)) < limit {
					ring = append([]sim.Vec{a, at}, ring[k+1:]...)
				}
			}
		}
		ring = append(ring[1:], ring[0])
	}
	return ring
}

// partWay returns the point at a share of the straight line from a to b, without an altitude.
func partWay(a, b sim.Vec, share float64) sim.Vec {
	return sim.Vec{X: a.X + fp.Unfused((b.X-a.X)*share), Y: a.Y + fp.Unfused((b.Y-a.Y)*share)}
}

// widestSide returns the most degrees of longitude that a side spans, other than along a pole.
func widestSide(ring []sim.Vec) (span float64) {
	for a, b := range sides(ring) {
		if a.Y != b.Y || math.Abs(a.Y) < 90 {
			span = max(span, math.Abs(b.X-a.X))
		}
	}
	return span
}

// shortWay reads a ring as programs for the globe write it, such as D3: it may jump at the 180th
// meridian, and may go round the nearer pole.
func shortWay(ring []sim.Vec) []sim.Vec {
	way := []sim.Vec{ring[0]}
	north := 0.0
	for a, b := range sides(ring) {
		last := way[len(way)-1]
		way = append(way, beside(last, b))
		north += fp.Unfused(math.Abs(way[len(way)-1].X-last.X) * (a.Y + b.Y))
	}
	end := way[len(ring)]
	pole := math.Copysign(90, north)
	if end.X != ring[0].X {
		// The meridian that closes the ring meets no side if it starts nearest to the pole.
		byNearnessToPole := func(a, b sim.Vec) int { return cmp.Compare(a.Y*pole, b.Y*pole) }
		start := slices.Index(way, slices.MaxFunc(way, byNearnessToPole))
		for _, p := range way[1 : start+1] {
			way = append(way, sim.Vec{X: p.X + (end.X - ring[0].X), Y: p.Y})
		}
		return append(way[start:], sim.Vec{X: way[len(way)-1].X, Y: pole},
			sim.Vec{X: way[start].X, Y: pole})
	}
	return way[:len(ring)]
}

// useGreatCircles turns the area's sides into great circles if all are short, and reports whether
// it did. The area then equals, bit for bit, one whose corners a scenario lists. Polygons that may
// touch are left as they are, since great circles would open gaps between them.
func (r *Union) useGreatCircles(space *spatial.Space, features []*Feature) bool {
	var boxes []sim.Box
	for _, polygon := range r.Outlines {
		box := sim.Box{Min: polygon[0][0], Max: polygon[0][0]}
		for _, ring := range polygon {
			for a, b := range sides(ring) {
				if bow(a, b) > smallBow || math.Abs(b.X-a.X) >= 180 {
					return false
				}
				box = sim.Box{
					Min: sim.Vec{X: min(box.Min.X, a.X), Y: min(box.Min.Y, a.Y)},
					Max: sim.Vec{X: max(box.Max.X, a.X), Y: max(box.Max.Y, a.Y)},
				}
			}
		}
		boxes = append(boxes, box)
	}
	if anyMeet(boxes) {
		return false
	}
	var polygons [][]*spatial.Shape
	for _, f := range features {
		for _, polygon := range f.Polygons {
			shapes := make([]*spatial.Shape, len(polygon))
			for j, ring := range polygon {
				var err error
				if shapes[j], err = space.Polygon(ring); err != nil {
					return false
				}
			}
			polygons = append(polygons, shapes)
		}
	}
	r.Area = newArea(space, polygons)
	return true
}

// anyMeet reports whether two of the boxes overlap or touch.
func anyMeet(boxes []sim.Box) (meet bool) {
	index := boxindex.New(len(boxes), func(i int) boxindex.Box { return flatBox(boxes[i]) })
	for i := 0; i < len(boxes) && !meet; i++ {
		a := boxes[i]
		index.Overlapping(flatBox(a), func(j int) bool {
			b := boxes[j]
			meet = i != j && b.Min.X <= a.Max.X && a.Min.X <= b.Max.X && b.Min.Y <= a.Max.Y && a.Min.Y <= b.Max.Y
			return !meet
		})
	}
	return meet
}

// divided adds enough corners to a ring that great circles between them follow the ring's sides.
func divided(ring []sim.Vec) (corners []sim.Vec) {
	for a, b := range sides(ring) {
		forBow := min(math.Sqrt(bow(a, b)/outlineBow), maxLegsOfSide)
		forLength := max(math.Abs(b.X-a.X), math.Abs(b.Y-a.Y)) / longestLeg
		legs := math.Ceil(max(1, forBow, forLength))
		for i := 0.0; i < legs; i++ {
			corners = append(corners, partWay(a, b, i/legs))
		}
	}
	return corners
}
