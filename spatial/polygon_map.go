package spatial

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

const (
	// maxMapWidth is the most degrees of longitude that a map polygon spans.
	maxMapWidth = 720
	// chordError is how far a piece of a great circle may be from the straight line on the map that
	// stands for it, in radians: 0.6 mm.
	chordError = 1e-10
	// shortestChord is the length, in radians, at which subdivision stops. It is needed at a pole,
	// where the longitude jumps.
	shortestChord = 1e-12
)

// MapPolygon is like Polygon, but follows the conventions of geographic files. The sides may touch,
// but must not cross.
//
// On the earth, a side is straight in longitude and latitude (RFC 7946, 3.1.1), so the side from
// -100 to 100 degrees passes 0. Longitudes may run on beyond 180, and the polygon may have any
// size, up to the whole earth. NextEnter and NextLeave may miss a stay less than 1 mm deep.
func (s *Space) MapPolygon(vertices []sim.Vec) (*Shape, error) {
	return s.polygon(vertices, &outline{onMap: true})
}

// mapPoint converts a position on the earth to a point in the plane of a map polygon, within 180
// degrees of the polygon's centre. The points 360 degrees to the west and to the east stand for the
// same position.
func (h *Shape) mapPoint(lon, lat float64) point {
	return point{math.Remainder(lon-h.centre.X, 360), lat - h.centre.Y}
}

func (p point) east(degrees float64) point { return point{p.x + degrees, p.y} }

// mapPass searches a great circle for the border of a map polygon.
type mapPass struct {
	*pass
	// ahead is the tangent at the start of the motion, in the direction of travel.
	ahead vec3
	// omega is the angular speed, and positive.
	omega float64
	// lean is the cosine of the highest latitude of the great circle. It includes a margin for
	// rounding, so that search still subdivides a meridian at a pole, where the longitude is
	// undefined.
	lean float64
	// equator is where the current quarter of the great circle meets the equator.
	equator point
}

// waypoint is a point on a great circle, with its angle from the start of the motion.
type waypoint struct {
	angle float64
	point
}

// searchMap searches a leg one quarter of the great circle at a time. A quarter runs between the
// equator and a highest latitude, so its longitude and latitude are monotone. After one full turn
// everything repeats.
func (c *pass) searchMap() bool {
	const quarter = math.Pi / 2
	k := &c.mover
	m := mapPass{pass: c, ahead: k.d0.times(math.Copysign(1, k.omega)), omega: math.Abs(k.omega)}
	m.lean = math.Abs(k.p0.cross(k.d0).z) + 0x1p-52
	top := fp.Atan2(m.ahead.z, k.p0.z)
	first := math.Floor((m.angleAt(c.t) - top) / quarter)
	for i := range 5 {
		n := first + float64(i)
		from, to := top+fp.Unfused(n*quarter), top+fp.Unfused((n+1)*quarter)
		m.equator = m.pointAt(from)
		if math.Mod(n, 2) == 0 {
			m.equator = m.pointAt(to)
		}
		from, to = max(from, m.angleAt(c.start)), min(to, m.angleAt(c.end))
		if from < to && m.search(m.waypointAt(from), m.waypointAt(to)) {
			return true
		}
	}
	return false
}

func (m *mapPass) angleAt(t sim.Time) float64 { return fp.Unfused(m.omega * m.mover.elapsed(t)) }

func (m *mapPass) pointAt(angle float64) point {
	return m.shape.mapPoint(lonLat(m.mover.p0.along(&m.ahead, 1, angle)))
}

// waypointAt returns a point of the current quarter, whose longitudes do not wrap.
func (m *mapPass) waypointAt(angle float64) waypoint {
	p := m.pointAt(angle)
	return waypoint{angle, point{m.equator.x + math.Remainder(p.x-m.equator.x, 360), p.y}}
}

// search bisects the arc from a to b wherever the arc is near a side of the polygon, until the
// pieces are straight on the map.
func (m *mapPass) search(a, b waypoint) bool {
	o := m.shape.outline
	near := func(turn float64) bool { return o.nearBox(a.east(turn), b.east(turn)) }
	if b.angle < m.angleAt(m.t) || (!near(0) && !near(-360) && !near(360)) {
		return false
	}
	// The second derivative of longitude and latitude by the angle is at most 2 lean sin / cos³.
	sin, cos := sincosDegrees(max(math.Abs(a.y+m.shape.centre.Y), math.Abs(b.y+m.shape.centre.Y)))
	length := b.angle - a.angle
	middle := a.angle + fp.Unfused(length/2)
	if length*length*m.lean*sin > 4*chordError*cos*cos*cos && length > shortestChord && a.angle < middle && middle < b.angle {
		half := m.waypointAt(middle)
		return m.search(a, half) || m.search(half, b)
	}
	shares := []float64{0, 1}
	for _, turn := range [...]float64{0, -360, 360} {
		if near(turn) {
			shares = o.meetings(a.east(turn), b.minus(a.point), shares)
		}
	}
	times := slices.DeleteFunc(shares, func(x float64) bool { return !(0 <= x && x <= 1) })
	for i, x := range times {
		times[i] = (a.angle+fp.Unfused(x*length))/m.omega - m.mover.elapsed(m.start)
	}
	return m.probeAll(times)
}

// nearBox reports whether a side meets the box with the opposite corners p and q, or nearly so.
func (o *outline) nearBox(p, q point) (near bool) {
	box := boxAround(p, q, fp.Unfused(1024*o.border))
	lo, hi := point{box.Min[0], box.Min[1]}, point{box.Max[0], box.Max[1]}
	if lo.x > o.reach.x || hi.x < -o.reach.x || lo.y > o.reach.y || hi.y < -o.reach.y {
		return false
	}
	o.runs.Overlapping(box, func(run int) bool {
		a, ends := o.run(run)
		for _, b := range ends {
			if !isBeside(&box, a, b) &&
				(o.hand(a, b, lo)*o.hand(a, b, hi) <= 0 || o.hand(a, b, point{lo.x, hi.y})*o.hand(a, b, point{hi.x, lo.y}) <= 0) {
				near = true
				return false
			}
			a = b
		}
		return true
	})
	return near
}
