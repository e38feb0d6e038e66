package movement

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/rounding"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// Each waypoint is computed from its number, so that no state holds a list of them.

// repetition says what follows the last waypoint.
type repetition uint8

const (
	repeatOnce repetition = iota
	repeatLoop
	repeatBackAndForth
)

func repetitionOf(name string) repetition {
	return repetition(max(slices.Index([]string{"once", "loop", "back_and_forth"}, name), 0))
}

// index returns which of n waypoints a step leads to, and false after the last.
func (r repetition) index(step, n int64) (int64, bool) {
	switch {
	case n == 0:
		return 0, false
	case r == repeatLoop:
		return step % n, true
	case r == repeatBackAndForth && n > 1:
		step %= 2*n - 2
		return min(step, 2*n-2-step), true
	}
	return step, step < n
}

// advance sets out for the next waypoint, and reports false if there is none.
func (m *mover) advance(p *platform.Platform, t *moverTask) bool {
	if t.Mode != modeWander {
		return m.plan(t)
	}
	to, ok := m.World.Anywhere(platform.Area(t.Subject), p.Rand())
	if !ok {
		p.Fail("%s cannot find a random position in the area, which is too thin or too scattered: use a more compact area", m.slot)
	}
	t.To.X, t.To.Y = to.X, to.Y
	t.Step++
	return true
}

// plan is advance for the tasks whose waypoints are not random.
func (m *mover) plan(t *moverTask) bool {
	var to sim.Vec
	ok := false
	switch t.Mode {
	case modeFollow:
		points := m.World.Points(platform.Route(t.Subject))
		i, ok := routeIndex(t, t.Step, len(points))
		if ok {
			t.To = points[i]
			t.Step++
		}
		return ok
	case modeSweep:
		to, ok = m.sweepWaypoint(t)
	case modeSquare:
		to, ok = m.squareWaypoint(t)
	case modeOrbit:
		to, ok = m.orbitWaypoint(t), true
	}
	if !ok {
		return false
	}
	// A leg takes the short way round a torus, so a long one is made of several.
	to.Z = t.To.Z
	way := to.Plus(t.To.Times(-1))
	if t.Partial = t.Step > 0 && t.Mode != modeOrbit && way.Length() > 0.4*m.Period; t.Partial {
		t.To = t.To.Plus(way.Unit().Times(m.Period / 3))
		return true
	}
	t.To = to
	t.Step++
	return true
}

func routeIndex(t *moverTask, step int64, n int) (int64, bool) {
	i, ok := t.Repeat.index(step, int64(n))
	if t.Reverse {
		i = int64(n) - 1 - i
	}
	return i, ok
}

// waypointNumber returns the number of the waypoint that the leg leads to.
func (m *mover) waypointNumber(t *moverTask) int {
	if t.Mode != modeFollow {
		return int(t.Step)
	}
	i, _ := routeIndex(t, t.Step-1, len(m.World.Points(platform.Route(t.Subject))))
	return int(i + 1)
}

// goesNowhere reports whether the mover has completed a route whose points are all the same.
// Repeating that route would take no time.
func (m *mover) goesNowhere(s *moverState) bool {
	if s.Task.Mode != modeFollow {
		return false
	}
	points := m.World.Points(platform.Route(s.Task.Subject))
	return s.Task.Step%int64(len(points)) == 0 &&
		!slices.ContainsFunc(points, func(at sim.Vec) bool { return !m.isAt(s, points[0], at, 3) })
}

// orbitLegs is the number of legs in a lap.
const orbitLegs = 72

// orbitWaypoint returns a corner of the polygon that is as long as the circle.
func (m *mover) orbitWaypoint(t *moverTask) sim.Vec {
	angle := float64(t.Step % orbitLegs * (360 / orbitLegs))
	if t.Reverse {
		angle = -angle
	}
	const half = math.Pi / orbitLegs
	return m.World.Ahead(sim.Vec{X: t.Centre[0], Y: t.Centre[1]}, t.Course+angle, t.Size*half/fp.Sin(half))
}

// squareRings returns the rings of an expanding square that cover a radius, as far as the space
// has room.
func (m *mover) squareRings(spacing, radius float64) uint64 {
	radius = min(radius, m.Period/2)
	if m.Earth {
		radius = min(radius, spatial.EarthRadius)
	}
	return uint64(min(math.Ceil(rounding.Plain(radius/spacing)), mostRings))
}

// mostRings is the size of a square without a radius on an endless plane.
const mostRings = 1 << 50

// squareWaypoint returns the centre, and then the ends of legs of 1, 1, 2, 2, 3, ... spacings.
func (m *mover) squareWaypoint(t *moverTask) (sim.Vec, bool) {
	ring := (t.Step + 3) / 4
	x, y := ring, ring
	switch t.Step % 4 {
	case 0:
		x, y = -ring, -ring
	case 1:
		x, y = 1-ring, min(ring, int64(t.Subject))
	case 3:
		y = -ring
	}
	c := m.chartOf(t)
	return c.position(c.across(float64(x)*t.Size), c.across(float64(y)*t.Size)), t.Step <= 4*int64(t.Subject)+1
}

// A sweep cuts its area into strips, a spacing wide. A track runs along the middle of each, as far
// as any of the area is in the strip. So no point is more than half a spacing from a track.

// Limits on a sweep. The second is the distance from the middle of an area on the earth, in metres.
const (
	maxSweepTracks = 1_000_000
	maxSweepReach  = 5_000_000
)

// sweepStrips returns the number of strips, and the distance from the centre to the first one's
// left edge.
func sweepStrips(c *patternChart, outline *flatOutline, spacing float64) (n, edge float64) {
	low, high := outline.width(c)
	low, high = c.distance(low), c.distance(high)
	// Rounding must not add a track to a width that is a multiple of the spacing.
	n = max(math.Ceil((high-low)/spacing-1e-6), 1)
	return n, fp.Unfused((low + high - fp.Unfused(n*spacing)) / 2)
}

// sweepWaypoint returns the end of a track. It skips the strips between the pieces of an area.
func (m *mover) sweepWaypoint(t *moverTask) (sim.Vec, bool) {
	c := m.chartOf(t)
	outline := m.sweptOutline(t)
	n, edge := sweepStrips(&c, outline, t.Size)
	// A leg along the very border would leave it to rounding whether the mover is inside the area.
	const inset = 1e-7
	for ; ; t.Step++ {
		i, ok := t.Repeat.index(t.Step, 2*fp.Int64(n))
		if !ok {
			return sim.Vec{}, false
		}
		x := func(share float64) float64 { return c.across(edge + fp.Unfused((float64(i/2)+share)*t.Size)) }
		low, high := outline.extent(&c, x(0), x(1))
		switch {
		case low > high:
		case i%4 == 0 || i%4 == 3:
			return c.position(x(0.5), low+inset), true
		default:
			return c.position(x(0.5), high-inset), true
		}
	}
}

// laySweep completes the task of a sweep, so that it starts at the nearest end of an outer track.
// It reports false if it has declined the task.
func (m *mover) laySweep(p *platform.Platform, t moverTask, directed bool) (moverTask, bool) {
	area := platform.Area(t.Subject)
	if len(m.World.Outline(area)) == 0 {
		p.Fail("%s cannot sweep an area that is not set", m.slot)
	}
	outline := m.outlineOf(area)
	t.Centre = [2]float64{outline.centre.X, outline.centre.Y}
	if outline.reach > maxSweepReach {
		p.Decline("%s cannot sweep an area that extends more than %d km from its centre: divide the area", m.slot, maxSweepReach/1000)
		return t, false
	}
	tracks := func(course float64) float64 {
		t.Course = course
		c := m.chartOf(&t)
		n, _ := sweepStrips(&c, outline, t.Size)
		return n
	}
	course := t.Course
	if !directed && tracks(90) < tracks(0) {
		course = 90
	}
	if n := tracks(course); !(n <= maxSweepTracks) {
		p.Decline("%s would sweep %g tracks, but the maximum is %d: use a wider spacing", m.slot, n, maxSweepTracks)
		return t, false
	}
	best, least := t, math.Inf(1)
	const tie = 1e-6 // in metres; rounding must not choose between ends that are equally far
	for i := range 4 {
		t.Course = course + float64(i/2*180)
		t.Reverse = i%2 == 1
		t.Step = 0
		start, _ := m.sweepWaypoint(&t)
		if d := m.Space.Distance(p.Position(), start); d < least-tie {
			best, least = t, d
		}
	}
	best.Step = 0
	return best, true
}

// figures draws the way ahead.
func (m *mover) figures(p *platform.Platform) []platform.Figure {
	s := m.state.Of(p)
	t, most := s.Task, 200
	switch {
	case t.Mode == modeIdle, t.Mode == modeHead, t.Mode >= modePursue && !t.Known && !t.Seen:
		return nil
	case t.Mode == modeOrbit:
		most = orbitLegs + 1
	case t.Mode == modeSquare:
		most = 16
	}
	var points []sim.Vec
	for more := true; more && len(points) < most; more = m.plan(&t) {
		points = append(points, m.destination(s, t.To))
	}
	return []platform.Figure{{Layer: "routes", Points: points}}
}

// destination returns where it will be at the end of a leg.
func (m *mover) destination(s *moverState, to sim.Vec) sim.Vec {
	if s.holds() {
		to.Z = s.Altitude
	}
	return m.Space.Wrap(to)
}
