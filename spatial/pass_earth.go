package spatial

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// searchEarth searches a leg on the earth.
func (c *pass) searchEarth() bool {
	a, b := &c.mover, &c.centre
	aMoves, bMoves := c.moves(a) && a.omega != 0, c.moves(b) && b.omega != 0
	switch {
	case aMoves && bMoves:
		return c.searchPair()
	case aMoves && c.shape.outline != nil && c.shape.outline.onMap:
		return c.searchMap()
	case aMoves:
		return c.searchTurn(a, b.direction(b.elapsed(c.start)))
	case bMoves:
		return c.searchTurn(b, a.direction(a.elapsed(c.start)))
	}
	return false
}

// searchTurn searches the great circle of k for a shape that stands in the direction centre. After
// one turn everything repeats.
func (c *pass) searchTurn(k *track, centre vec3) bool {
	d, omega := k.d0, k.omega
	if omega < 0 {
		d, omega = d.times(-1), -omega
	}
	closest := fp.Atan2(dot(d, centre), dot(k.p0, centre))

	// The angles to probe are measured from the closest approach.
	var buffer, times [16]float64
	angles := buffer[:0]
	if o := c.shape.outline; o == nil {
		angles = append(angles, 0)
	} else if p := k.p0.along(&d, 1, closest); dot(p, o.up) > 0 {
		// In the projection, the way from the closest approach is the tangent of the angle.
		ahead := k.p0.along(&d, 1, closest+math.Pi/2).times(1 / dot(p, o.up))
		angles = o.meetings(o.project(p), point{dot(ahead, o.east), dot(ahead, o.north)}, angles)
		for i, x := range angles {
			angles[i] = fp.Atan2(x, 1)
		}
	}
	angles = append(angles, math.Pi)

	turn := math.Round((fp.Unfused(omega*k.elapsed(c.t)) - closest) / (2 * math.Pi))
	for _, turn := range [...]float64{turn, turn + 1} {
		seconds := times[:0]
		for _, angle := range angles {
			seconds = append(seconds, (closest+angle+fp.Unfused(2*math.Pi*turn))/omega-k.elapsed(c.start))
		}
		if c.probeAll(seconds) {
			return true
		}
	}
	return false
}

// searchPair searches a leg in which the circle moves too. The cosine of the distance is then a sum
// of two sine waves, whose extremes have no formula. But its second derivative has a bound, which
// gives a time in which the distance cannot reach the radius. The search advances by such times.
func (c *pass) searchPair() bool {
	// depth is how far beyond the border the steps aim, in metres. It exceeds the rounding of a
	// distance, so that they cross the border rather than converge on it.
	const depth = 1e-7
	s := c.shape.space
	a := &c.mover
	b := &c.centre
	sign := 1.0
	if !c.inside {
		sign = -1
	}
	aim := min(max((c.shape.radius-fp.Unfused(sign*depth))/EarthRadius, 0), math.Pi)
	bound, last := curvature(a, b), c.end
	if math.Abs(a.omega) == math.Abs(b.omega) { // then the distance repeats after half a turn
		last = min(last, c.t.Add(ticks(math.Pi/math.Abs(a.omega)*float64(sim.Second))).Add(1))
	}
	for i := 0; i < maxLaps && c.t < last; i++ {
		angle := s.apart(s.position(a, c.t), s.position(b, c.t)) / EarthRadius
		// gap is the difference of the cosines of aim and angle, and closing the rate at which it
		// shrinks. Both are written so that they are accurate for close points.
		gap := math.Abs(2 * fp.Sin((angle+aim)/2) * fp.Sin((angle-aim)/2))
		pa, va := a.state(c.t)
		pb, vb := b.state(c.t)
		closing := fp.Unfused(-sign * dot(pa.minus(pb), va.minus(vb)))
		root := math.Sqrt(fp.Unfused(closing*closing) + fp.Unfused(2*bound*gap))
		safe := (root - closing) / bound
		if closing > 0 {
			safe = 2 * gap / (root + closing)
		}
		if c.probe(c.t.Add(max(ticks(safe*float64(sim.Second)), 1))) {
			return true
		}
	}
	return false
}

// state returns the direction of a motion that is under way at t, and its change per second.
func (k *track) state(t sim.Time) (p, vel vec3) {
	sin, cos := fp.Sincos(k.omega * k.elapsed(t))
	return k.p0.times(cos).plus(k.d0.times(sin)), k.d0.times(cos).minus(k.p0.times(sin)).times(k.omega)
}

// curvature bounds the second derivative of the cosine of the angle between two motions. Its waves
// have the difference and the sum of the angular speeds as frequencies. Their amplitudes are the
// squared cosine and sine of half the angle between the planes of the great circles.
func curvature(a, b *track) float64 {
	na, nb := a.p0.cross(a.d0), b.p0.cross(b.d0)
	slow, fast := na.plus(nb).times((a.omega-b.omega)/2), na.minus(nb).times((a.omega+b.omega)/2)
	return dot(slow, slow) + dot(fast, fast)
}

func (a vec3) cross(b vec3) vec3 {
	return vec3{
		fp.Unfused(a.y*b.z) - fp.Unfused(a.z*b.y),
		fp.Unfused(a.z*b.x) - fp.Unfused(a.x*b.z),
		fp.Unfused(a.x*b.y) - fp.Unfused(a.y*b.x),
	}
}
