package orbit

import (
	"math"
	"time"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// The ellipsoid of WGS 84, on which positions are given.
const (
	equator       = 6378137 // m
	flattening    = 1 / 298.257223563
	eccentricity2 = flattening * (2 - flattening)
	siderealRate  = 7.2921158553e-5 // rad/s
)

// daysSince2000 returns the days since noon on 1 January 2000.
func daysSince2000(date time.Time) float64 { return float64(date.UnixMicro()-946728000e6) / 86400e6 }

// siderealAngle is Greenwich mean sidereal time by the model of 1982, with UTC taken for UT1.
func siderealAngle(date time.Time) float64 {
	centuries := daysSince2000(date) / 36525
	seconds := poly(centuries, 67310.54841, 876600*3600+8640184.812866, 0.093104, -6.2e-6)
	return reduced(seconds * turn / 86400)
}

// Fixed returns the position in metres, along axes that turn with the earth.
func (s *Satellite) Fixed(t sim.Time) (sim.Vec, error) {
	at, err := s.TEME(t.Seconds())
	at.X, at.Y = angleOf(poly(t.Seconds(), s.sidereal, siderealRate)).rotate(at.X, at.Y)
	return at, err
}

// Position returns the geodetic longitude, latitude and height.
func (s *Satellite) Position(t sim.Time) (sim.Vec, error) {
	at, err := s.Fixed(t)
	if err != nil {
		return sim.Vec{}, err
	}
	// below is how far below the earth's centre the normal through the position meets the axis.
	// Each iteration gains more than two digits.
	fromAxis := fp.Norm(at.X, at.Y)
	below := 0.0
	normal := 0.0
	for range 6 {
		sin := (at.Z + below) / fp.Norm(fromAxis, at.Z+below)
		normal = normalLength(sin)
		below = fp.Unfused(eccentricity2 * normal * sin)
	}
	return sim.Vec{
		X: fp.Atan2(at.Y, at.X) / degree,
		Y: fp.Atan2(at.Z+below, fromAxis) / degree,
		Z: fp.Norm(fromAxis, at.Z+below) - normal,
	}, nil
}

// normalLength returns the distance from the ellipsoid to the axis, along the vertical.
func normalLength(sinLatitude float64) float64 {
	return equator / math.Sqrt(sum(1, -eccentricity2*sinLatitude*sinLatitude))
}

// Cartesian returns a geodetic position along the axes of Satellite.Fixed, and its vertical.
func Cartesian(at sim.Vec) (fixed, up sim.Vec) {
	lon, lat := angleOf(at.X*degree), angleOf(at.Y*degree)
	up = sim.Vec{X: lat.cos * lon.cos, Y: lat.cos * lon.sin, Z: lat.sin}
	normal := normalLength(lat.sin)
	return up.Times(normal + at.Z).Plus(sim.Vec{Z: normal}.Times(-eccentricity2 * lat.sin)), up
}

func dot(a, b sim.Vec) float64 { return sum(a.X*b.X, a.Y*b.Y, a.Z*b.Z) }

// Tick is the resolution of the times of rise and set.
const Tick = sim.Time(sim.Millisecond)

// Sight is the line from a site to a satellite.
type Sight struct {
	satellite *Satellite
	site      func(sim.Time) (fixed, up sim.Vec)
	// cones holds the cosines of the half-angles of the two cones that limit the view: around the
	// site's vertical, and around the satellite's nadir.
	cones [2]float64
}

// NewSight returns the line of sight to a satellite. site returns the same as Cartesian does. The
// two limits are in degrees: the least elevation, and the greatest angle at the satellite between
// the site and the centre of the earth.
func NewSight(
	s *Satellite, site func(sim.Time) (fixed, up sim.Vec), elevation, offNadir float64,
) *Sight {
	return &Sight{s, site, [2]float64{fp.Sin(elevation * degree), fp.Cos(offNadir * degree)}}
}

// Stretch is a time during which a satellite stays in view, or out of view.
type Stretch struct {
	From, Until sim.Time
	// Highest is the greatest elevation in degrees, if the satellite is in view.
	Highest float64
	InView  bool
}

// glimpse is a satellite as a site sees it at one time. It is zero where SGP4 fails.
type glimpse struct {
	offset           sim.Vec
	distance, radius float64
	// sine is the sine of the elevation.
	sine float64
	// margins holds a margin in metres for each of Sight.cones, which is negative outside the cone.
	margins [2]float64
	inView  bool
}

// Follow returns the stretch that begins at from. The stretch ends at the first Tick at which the
// satellite has risen or set, or at limit, whichever comes first.
func (s *Sight) Follow(from, limit sim.Time) Stretch {
	t := from
	before := from
	now := s.at(from)
	inView := now.inView
	highest := now.sine
	climbed := false
	for {
		next := s.at(t + Tick)
		if inView && climbed && next.sine <= now.sine {
			top := bisect(before, t, func(t sim.Time) bool {
				return s.at(t+Tick).sine <= s.at(t).sine
			})
			highest = max(highest, s.at(top).sine)
		}
		highest = max(highest, now.sine)
		if t >= limit || now.inView != inView {
			return Stretch{from, t, fp.Asin(min(highest, 1)) / degree, inView}
		}
		before = t
		climbed = next.sine > now.sine
		step := max(sim.Time(sim.FromSeconds(s.safeStep(now, next))), Tick)
		t = min((t+step)/Tick*Tick, limit)
		now = s.at(t)
		if now.inView != inView && t-before > Tick { // SGP4 has failed or jumped
			t = bisect(before, t, func(t sim.Time) bool { return s.at(t).inView != inView })
			now = s.at(t)
		}
	}
}

// bisect returns a Tick after low at which a condition becomes true, given that it is true at high.
func bisect(low, high sim.Time, holds func(sim.Time) bool) sim.Time {
	for high-low > Tick {
		if middle := ((low+high)/2 + Tick/2) / Tick * Tick; holds(middle) {
			high = middle
		} else {
			low = middle
		}
	}
	return high
}

func (s *Sight) at(t sim.Time) glimpse {
	position, err := s.satellite.Fixed(t)
	if err != nil {
		return glimpse{}
	}
	here, up := s.site(t)
	g := glimpse{offset: position.Plus(here.Times(-1)), radius: position.Length()}
	g.distance = g.offset.Length()
	g.sine = dot(g.offset, up) / g.distance
	g.margins[0] = g.distance * (g.sine - s.cones[0])
	g.margins[1] = sum(dot(g.offset, position)/g.radius, -g.distance*s.cones[1])
	g.inView = g.margins[0] >= 0 && g.margins[1] >= 0
	return g
}

// safeStep returns a number of seconds within which the satellite cannot rise or set, given two
// glimpses one Tick apart. It bounds each margin by a parabola that has the margin's slope and the
// greatest possible curvature. The steps are long far from a pass, and converge on a rise or set
// like Newton's method.
func (s *Sight) safeStep(now, next glimpse) (step float64) {
	speed := next.offset.Plus(now.offset.Times(-1)).Length() / Tick.Seconds()
	if now.radius == 0 || !(speed < sum(2*Fastest, siderealRate*now.radius)) {
		return 60 // SGP4 has failed
	}
	// Gravity and the Coriolis and centrifugal forces give no more than this acceleration.
	acceleration := sum(13, 2*siderealRate*siderealRate*now.radius)
	if now.inView {
		step = math.Inf(1)
	}
	for i, margin := range now.margins {
		// The axis of the second cone turns with the satellite, which adds to the curvature.
		curvature := acceleration * sum([2]float64{1, 7}[i], math.Abs(s.cones[i]))
		if s.cones[i]*margin > 0 { // the distance is convex in time, which matters on one side only
			curvature = sum(curvature, math.Abs(s.cones[i])*speed*speed/now.distance)
		}
		slope := math.Copysign(1, margin) * sum(next.margins[i], -margin) / Tick.Seconds()
		reach := sum(slope, math.Sqrt(sum(slope*slope, 2*curvature*math.Abs(margin)))) / curvature
		if now.inView {
			step = min(step, reach)
		} else if margin < 0 {
			step = max(step, reach)
		}
	}
	return step
}
