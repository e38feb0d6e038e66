package geodata

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

const (
	// graze is the depth in metres to which a line of sight may dip into the ground, so that
	// rounding does not hide what stands on it.
	graze = 1e-6
	// A piece of a great circle that is within maxPiece metres and maxTurn degrees of longitude
	// strays less than 0.25 m from the straight line in degrees.
	maxPiece, maxTurn = 2000, 0.05
	// minPiece ends the halving at a pole and where longitudes wrap, in metres.
	minPiece = 1
	// maxStray is the distance in cells by which a line may bend in the coordinates of a converted
	// grid, and still count as straight.
	maxStray = 1e-3
	// farAway is the coordinate, in cells, of all that is beyond the range of the grid's system.
	farAway = 1 << 50
	// blockShift gives the side of the smallest blocks of the pyramid, as a power of two cells.
	blockShift = 3

	degree = math.Pi / 180
)

// spot is a position in cells: the centre of column i and row j is at i, j.
type spot struct{ u, v float64 }

func (g *Grid) spotOf(x, y float64) spot {
	if !g.Conversion.IsIdentity() {
		if x, y = g.Conversion.Inverse(x, y); !(math.Abs(x)+math.Abs(y) < farAway) {
			return spot{-farAway, -farAway}
		}
	}
	x -= g.west
	if g.wraps {
		// Longitudes wrap opposite the middle of the grid.
		middle := fp.Unfused(float64(g.columns-1) * g.dx / 2)
		x -= fp.Unfused(360 * math.Round((x-middle)/360))
	}
	return spot{x / g.dx, (y - g.south) / g.dy}
}

func (g *Grid) covers(s spot) bool {
	return s.u >= -0.5 && s.u <= float64(g.columns)-0.5 && s.v >= -0.5 && s.v <= float64(g.rows)-0.5
}

// landmarks yields positions all over the grid, up to its edges, in the coordinates of the run.
func (g *Grid) landmarks(yield func(sim.Vec) bool) {
	const pieces = 16
	along := func(first, side float64, cells, piece int) float64 {
		return first + fp.Unfused(side*(fp.Unfused(float64(cells*piece)/pieces)-0.5))
	}
	for i := range pieces + 1 {
		for j := range pieces + 1 {
			x, y := g.Conversion.Forward(along(g.west, g.dx, g.columns, i), along(g.south, g.dy, g.rows, j))
			if !math.IsNaN(x+y) && !yield(sim.Vec{X: x, Y: y}) {
				return
			}
		}
	}
}

// Bounds returns a box around the grid.
func (g *Grid) Bounds() sim.Box { return boxOf(g.landmarks).bounds() }

// Middle returns the position of the middle of the grid.
func (g *Grid) Middle() sim.Vec {
	centres := g.centres()
	middle := centres.Min.Plus(centres.Max).Times(0.5)
	x, y := g.Conversion.Forward(middle.X, middle.Y)
	return sim.Vec{X: x, Y: y}
}

// Meets reports whether a box overlaps the grid, which may lie aslant in the coordinates of the
// run. It tests the positions of the box that are nearest to the grid's landmarks.
func (g *Grid) Meets(b sim.Box) bool {
	for p := range g.landmarks {
		if g.earth {
			p = beside(b.Min.Plus(b.Max).Times(0.5), p)
		}
		if g.covers(g.spotOf(min(max(p.X, b.Min.X), b.Max.X), min(max(p.Y, b.Min.Y), b.Max.Y))) {
			return true
		}
	}
	return false
}

// Height returns the height of the ground below or above a position, in metres.
func (g *Grid) Height(p sim.Vec) float64 {
	s := g.spotOf(p.X, p.Y)
	if !g.covers(s) {
		return seaLevel
	}
	return g.patchAt(s).height(s)
}

// Draw shows the grid as the terrain of the live view, unless the grid has no area or one of its
// corners cannot be converted.
func (g *Grid) Draw(b *sim.Builder) {
	low := sim.Vec{X: math.Inf(1), Y: math.Inf(1)}
	high := sim.Vec{X: math.Inf(-1), Y: math.Inf(-1)}
	c := g.centres()
	corners := [][2]float64{{c.Min.X, c.Min.Y}, {c.Max.X, c.Min.Y}, {c.Min.X, c.Max.Y}, {c.Max.X, c.Max.Y}}
	for _, corner := range corners {
		x, y := g.Conversion.Forward(corner[0], corner[1])
		low = sim.Vec{X: min(low.X, x), Y: min(low.Y, y)}
		high = sim.Vec{X: max(high.X, x), Y: max(high.Y, y)}
	}
	if area := (high.X - low.X) * (high.Y - low.Y); !(area > 0) || math.IsInf(area, 0) {
		return
	}
	bounds := sim.Box{Min: low, Max: high}
	b.DrawTerrain(sim.Terrain{Bounds: bounds, Columns: g.columns, Rows: g.rows, Height: g.Height})
}

// patch is the bilinear ground between four centres.
type patch struct {
	// corner is the centre in the south-west.
	corner                   spot
	base, east, north, twist float64
}

func (g *Grid) patchAt(s spot) patch {
	corner := spot{math.Floor(s.u), math.Floor(s.v)}
	i, j := int(corner.u), int(corner.v)
	west, east := clamp(i, g.columns), clamp(i+1, g.columns)
	south := g.heights[clamp(j, g.rows)*g.columns:]
	north := g.heights[clamp(j+1, g.rows)*g.columns:]
	rise := south[east] - south[west]
	return patch{corner, south[west], rise, north[west] - south[west], north[east] - north[west] - rise}
}

func clamp(i, count int) int { return min(max(i, 0), count-1) }

func (p patch) height(s spot) float64 {
	u, v := s.u-p.corner.u, s.v-p.corner.v
	return p.base + fp.Unfused(p.east*u) + fp.Unfused((p.north+fp.Unfused(p.twist*u))*v)
}

// peakLevel holds the greatest height in each square block of cells.
type peakLevel struct {
	columns int
	heights []float64
}

// buildPeaks makes the levels of blocks with sides of 8, 16, 32 and more cells, up to one block.
func (g *Grid) buildPeaks() {
	below := peakLevel{g.columns, g.heights}
	for shift := blockShift; len(g.peaks) == 0 || len(below.heights) > 1; shift = 1 {
		columns, rows := (below.columns-1)>>shift+1, (len(below.heights)/below.columns-1)>>shift+1
		level := peakLevel{columns, slices.Repeat([]float64{math.Inf(-1)}, columns*rows)}
		for j := range len(below.heights) / below.columns {
			peaks := level.heights[j>>shift*columns:]
			for i, z := range below.heights[j*below.columns:][:below.columns] {
				peaks[i>>shift] = max(peaks[i>>shift], z)
			}
		}
		g.peaks, below = append(g.peaks, level), level
	}
	g.bottom = min(slices.Min(g.heights), seaLevel)
	g.top = max(below.heights[0], seaLevel)
}

// peak returns a height that the ground does not exceed in the rectangle of two spots on the grid.
func (g *Grid) peak(a, b spot) float64 {
	west, east := clamp(int(min(a.u, b.u)), g.columns), clamp(int(max(a.u, b.u))+1, g.columns)
	south, north := clamp(int(min(a.v, b.v)), g.rows), clamp(int(max(a.v, b.v))+1, g.rows)
	shift := blockShift
	for east>>shift-west>>shift > 1 || north>>shift-south>>shift > 1 {
		shift++
	}
	level := &g.peaks[shift-blockShift]
	lower := level.heights[south>>shift*level.columns:]
	upper := level.heights[north>>shift*level.columns:]
	return max(lower[west>>shift], lower[east>>shift], upper[west>>shift], upper[east>>shift])
}

// Visible reports whether the line between two positions stays on or above the ground. The answer
// is the same in both directions.
//
// On the earth, the line follows the great circle, and the ground bulges as on a sphere whose
// radius is refraction times the earth's: 1 for geometry alone, 4/3 for radio. The test is exact
// for each patch of ground, and takes no samples, so it misses no ridge.
func (g *Grid) Visible(a, b sim.Vec, refraction float64) bool {
	if cmp.Or(cmp.Compare(a.X, b.X), cmp.Compare(a.Y, b.Y), cmp.Compare(a.Z, b.Z)) > 0 {
		a, b = b, a
	}
	if sum := a.X + a.Y + a.Z + b.X + b.Y + b.Z; math.IsNaN(sum) || math.IsInf(sum, 0) {
		return false
	}
	r := ray{grid: g, from: a.Z, rise: b.Z - a.Z}
	from, to := mark{g.spotOf(a.X, a.Y), 0}, mark{g.spotOf(b.X, b.Y), 1}
	switch {
	case !g.earth && g.Conversion.IsIdentity():
		return r.clearsLine(from, to)
	case !g.earth:
		r.length = fp.Norm(b.X-a.X, b.Y-a.Y)
		return r.clearsArc(from, to, a, b)
	}
	upA, upB := upAt(a), upAt(b)
	r.length = 2 * spatial.EarthRadius * fp.Atan2(upA.Plus(upB.Times(-1)).Length(), upA.Plus(upB).Length())
	r.sag = r.length * r.length / (2 * refraction * spatial.EarthRadius)
	return r.clearsArc(from, to, upA, upB)
}

// upAt returns the unit vector from the centre of the earth to a position.
func upAt(p sim.Vec) sim.Vec {
	sinLon, cosLon := fp.Sincos(p.X * degree)
	sinLat, cosLat := fp.Sincos(p.Y * degree)
	return sim.Vec{X: fp.Unfused(cosLat * cosLon), Y: fp.Unfused(cosLat * sinLon), Z: sinLat}
}

// ray is a line of sight. At the share t of its way, its altitude is from + rise·t − sag·t·(1−t).
type ray struct {
	grid            *Grid
	from, rise, sag float64
	// length is the distance over the ground in metres, or 0 on a plane without a conversion.
	length float64
}

// mark is a spot below a ray, at the share t of its way.
type mark struct {
	spot
	t float64
}

func between(a, b mark, share float64) mark {
	mix := func(x, y float64) float64 { return x + fp.Unfused((y-x)*share) }
	return mark{spot{mix(a.u, b.u), mix(a.v, b.v)}, mix(a.t, b.t)}
}

func (r *ray) altitude(t float64) float64 {
	return r.from + fp.Unfused((r.rise-fp.Unfused(r.sag*(1-t)))*t)
}

// above reports whether the ray stays on or above a level between two marks.
func (r *ray) above(a, b mark, level float64) bool {
	span := b.t - a.t
	return staysUp(r.altitude(a.t)-level, r.altitude(b.t)-level, r.sag*span*span)
}

// staysUp reports whether the parabola from first at 0 to last at 1, whose coefficient of the
// square is bend, stays above -graze between them.
func staysUp(first, last, bend float64) bool {
	if min(first, last) < -graze {
		return false
	}
	bend = fp.Unfused(bend)
	if bend <= math.Abs(last-first) {
		return true // Its lowest point is at an end.
	}
	slope := last - first - bend
	return first-slope*slope/(4*bend) >= -graze
}

// clearsArc halves a piece of the way until it is straight on the grid. Its ends are also given as
// the results of upAt on the earth, and as positions on a plane.
func (r *ray) clearsArc(a, b mark, from, to sim.Vec) bool {
	// On a converted grid, these shares of the way bound the work for a very long line.
	const longest, shortest = 1.0 / (1 << 6), 1.0 / (1 << 16)
	g := r.grid
	length := r.length * (b.t - a.t)
	converted := !r.grid.Conversion.IsIdentity()
	switch {
	case r.above(a, b, g.top):
		return true
	case !r.above(a, b, g.bottom):
		return false
	case !converted && length <= maxPiece && math.Abs(b.u-a.u)*g.dx <= maxTurn:
		return r.clearsLine(a, b)
	case !converted && length <= minPiece:
		return r.clearsLine(a, a) && r.clearsLine(b, b)
	}
	half, at := g.halfway(from, to)
	middle := mark{at, fp.Unfused((a.t + b.t) / 2)}
	straight := between(a, b, 0.5)
	switch {
	case converted && (length <= maxPiece || b.t-a.t <= longest) && fp.Norm(at.u-straight.u, at.v-straight.v) <= maxStray:
		return r.clearsLine(a, middle) && r.clearsLine(middle, b)
	case converted && b.t-a.t <= shortest:
		return r.clearsLine(a, a) && r.clearsLine(b, b)
	}
	return r.clearsArc(a, middle, from, half) && r.clearsArc(middle, b, half, to)
}

// halfway returns the middle between two ends of clearsArc, as such an end and as a spot.
func (g *Grid) halfway(from, to sim.Vec) (sim.Vec, spot) {
	if !g.earth {
		half := from.Plus(to).Times(0.5)
		return half, g.spotOf(half.X, half.Y)
	}
	up := from.Plus(to).Unit()
	return up, g.spotOf(fp.Atan2(up.Y, up.X)/degree, fp.Atan2(up.Z, fp.Norm(up.X, up.Y))/degree)
}

// clearsLine tests a straight piece, of which any part may be outside the grid.
func (r *ray) clearsLine(a, b mark) bool {
	g := r.grid
	enterU, leaveU := clip(a.u, b.u, g.columns)
	enterV, leaveV := clip(a.v, b.v, g.rows)
	enter, leave := max(enterU, enterV, 0), min(leaveU, leaveV, 1)
	if enter > leave {
		return r.above(a, b, seaLevel)
	}
	first, last := between(a, b, enter), between(a, b, leave)
	return (enter == 0 || r.above(a, first, seaLevel)) && (leave == 1 || r.above(last, b, seaLevel)) && r.clearsCells(g.onto(first), g.onto(last))
}

// onto undoes the rounding that may put a mark at the edge of the grid beyond it.
func (g *Grid) onto(m mark) mark {
	return mark{spot{min(max(m.u, -0.5), float64(g.columns)-0.5), min(max(m.v, -0.5), float64(g.rows)-0.5)}, m.t}
}

// clip returns the shares of the way between two coordinates at which it enters and leaves a row of
// cells.
func clip(from, to float64, cells int) (enter, leave float64) {
	low, high := -0.5-from, float64(cells)-0.5-from
	switch d := to - from; {
	case d != 0:
		return min(low/d, high/d), max(low/d, high/d)
	case low <= 0 && high >= 0:
		return 0, 1
	}
	return 1, 0
}

// clearsCells halves a piece over the grid until it passes above all peaks, or is short.
func (r *ray) clearsCells(a, b mark) bool {
	if r.above(a, b, r.grid.peak(a.spot, b.spot)) {
		return true
	}
	if max(math.Abs(b.u-a.u), math.Abs(b.v-a.v)) <= 1<<blockShift {
		return r.clearsPatches(a, b)
	}
	middle := between(a, b, 0.5)
	return r.clearsCells(a, middle) && r.clearsCells(middle, b)
}

// clearsPatches walks from patch to patch. Along a line, the ground of each is a parabola.
func (r *ray) clearsPatches(a, b mark) bool {
	nextU, stepU := crossings(a.u, b.u)
	nextV, stepV := crossings(a.v, b.v)
	for from := a; ; {
		share := min(nextU, nextV, 1)
		to := between(a, b, share)
		p, span := r.grid.patchAt(between(from, to, 0.5).spot), to.t-from.t
		bend := fp.Unfused(r.sag*span*span) - fp.Unfused(p.twist*(to.u-from.u)*(to.v-from.v))
		if !staysUp(r.altitude(from.t)-p.height(from.spot), r.altitude(to.t)-p.height(to.spot), bend) {
			return false
		}
		from = to
		if share == 1 {
			return true
		}
		if nextU == share {
			nextU += stepU
		} else {
			nextV += stepV
		}
	}
}

// crossings returns the share of the way between two coordinates at which it first passes a whole
// number, and the share from one to the next.
func crossings(from, to float64) (first, step float64) {
	switch d := to - from; {
	case d > 0:
		return (math.Floor(from) + 1 - from) / d, 1 / d
	case d < 0:
		return (math.Ceil(from) - 1 - from) / d, -1 / d
	}
	return math.Inf(1), 0
}
