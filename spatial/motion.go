package spatial

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// track is a motion prepared for evaluation at many times. All positions are computed by its
// formulas, so that every caller gets the same bits.
type track struct {
	m sim.Motion // From is canonical
	// p0 is the unit vector of From. Like d0 and omega, it is set only on the earth.
	p0 vec3
	// d0 is the unit tangent of the course.
	d0 vec3
	// omega is the angular speed in radians per second.
	omega float64
}

func (s *Space) track(m sim.Motion) track {
	m.From = s.Wrap(m.From)
	k := track{m: m}
	if s.spec.Kind != sim.Earth {
		return k
	}
	var east, north vec3
	k.p0, east, north = frame(m.From.X, m.From.Y)
	sin, cos := sincosDegrees(m.Vel.X)
	k.d0 = vec3{
		fp.Unfused(sin*east.x) + fp.Unfused(cos*north.x),
		fp.Unfused(sin*east.y) + fp.Unfused(cos*north.y),
		fp.Unfused(sin*east.z) + fp.Unfused(cos*north.z),
	}
	k.omega = m.Vel.Y / EarthRadius
	return k
}

// elapsed returns the seconds of movement up to t.
func (k *track) elapsed(t sim.Time) float64 { return elapsed(k.m.Start, k.m.Stop, t) }

func elapsed(start, stop, t sim.Time) float64 {
	t = min(t, stop)
	if t <= start {
		return 0
	}
	return t.Sub(start).Seconds()
}

// direction returns the unit vector of the position after dt seconds, on the earth.
func (k *track) direction(dt float64) vec3 { return k.p0.along(&k.d0, k.omega, dt) }

// along returns the unit vector reached from p along the tangent d, after dt seconds at omega
// radians per second.
func (p *vec3) along(d *vec3, omega, dt float64) vec3 {
	if dt == 0 || omega == 0 {
		return *p
	}
	sin, cos := fp.Sincos(omega * dt)
	return vec3{fp.Unfused(p.x*cos) + fp.Unfused(d.x*sin), fp.Unfused(p.y*cos) + fp.Unfused(d.y*sin), fp.Unfused(p.z*cos) + fp.Unfused(d.z*sin)}
}

func (s *Space) position(k *track, t sim.Time) sim.Vec {
	dt := k.elapsed(t)
	if s.spec.Kind == sim.Earth {
		return earthPosition(k.m.From, k.m.Vel.Z, k.omega, dt, k.direction(dt))
	}
	return s.flatPosition(k.m.From, k.m.Vel, dt)
}

// flatPosition returns the position on a plane or torus after dt seconds from a canonical one.
func (s *Space) flatPosition(p, vel sim.Vec, dt float64) sim.Vec {
	if dt == 0 {
		return p
	}
	p.X += fp.Unfused(vel.X * dt)
	p.Y += fp.Unfused(vel.Y * dt)
	if s.spec.Dims == 3 {
		p.Z += fp.Unfused(vel.Z * dt)
	}
	if s.canonical(p) {
		return p
	}
	return s.Wrap(p)
}

// earthPosition returns the position after dt seconds from a canonical one, given the direction
// there.
func earthPosition(p sim.Vec, climb, omega, dt float64, up vec3) sim.Vec {
	if dt == 0 {
		return p
	}
	p.Z += fp.Unfused(climb * dt)
	if omega != 0 {
		p.X, p.Y = lonLat(up)
	}
	return p
}

// Position returns where a motion is at time t, in canonical form (dead reckoning): at From until
// Start, and after Stop where it was at Stop. On the earth it follows the great circle from From
// with the initial course Vel.X at the ground speed Vel.Y, while the altitude changes by Vel.Z a
// second.
func (s *Space) Position(m sim.Motion, t sim.Time) sim.Vec {
	switch dt := elapsed(m.Start, m.Stop, t); {
	case dt == 0:
		return s.Wrap(m.From)
	case s.spec.Kind != sim.Earth:
		return s.flatPosition(s.Wrap(m.From), m.Vel, dt)
	}
	k := s.track(m)
	return s.position(&k, t)
}

// Velocity returns the velocity at time t in the form of sim.Motion; on the earth X is the course
// at t in [0, 360). It is zero before Start, and from Stop on.
func (s *Space) Velocity(m sim.Motion, t sim.Time) sim.Vec {
	if t < m.Start || t >= m.Stop || !m.Moving() {
		return sim.Vec{}
	}
	if s.spec.Kind != sim.Earth || m.Vel.Y == 0 {
		return m.Vel
	}
	k := s.track(m)
	dt := k.elapsed(t)
	p := s.position(&k, t)
	sin, cos := fp.Sincos(k.omega * dt)
	d := vec3{fp.Unfused(k.d0.x*cos) - fp.Unfused(k.p0.x*sin), fp.Unfused(k.d0.y*cos) - fp.Unfused(k.p0.y*sin), fp.Unfused(k.d0.z*cos) - fp.Unfused(k.p0.z*sin)}
	_, east, north := frame(p.X, p.Y)
	return sim.Vec{X: bearing(dot(d, east), dot(d, north)), Y: m.Vel.Y, Z: m.Vel.Z}
}

// bearing returns the course in [0, 360) degrees of a horizontal direction.
func bearing(east, north float64) float64 {
	c := fp.Unfused(fp.Atan2(east, north) * radian)
	if c < 0 {
		c += 360
	}
	if c >= 360 {
		return 0
	}
	return c
}

// Speed returns the speed of a motion in metres per second while it lasts: over the used axes, on
// the earth over ground. It says nothing of Start and Stop.
func (s *Space) Speed(m sim.Motion) float64 {
	if s.spec.Kind == sim.Earth {
		return math.Abs(m.Vel.Y)
	}
	return s.norm(m.Vel.X, m.Vel.Y, m.Vel.Z)
}

// Toward returns the motion that leaves from at start and stops at to: straight on a plane, the
// short way on a torus, along the great circle on the earth with a steady climb. Speed is in metres
// per second (on the earth over ground; straight up or down if to lies right above or below). Stop
// is the arrival, rounded up to a tick, so it may overshoot by the distance covered in one tick.
// Without a positive speed it stands at from for ever.
func (s *Space) Toward(from, to sim.Vec, speed float64, start sim.Time) sim.Motion {
	from, to = s.Wrap(from), s.Wrap(to)
	m := sim.Motion{Start: start, Stop: start, From: from}
	if s.spec.Kind == sim.Earth {
		return s.towardEarth(m, to, speed)
	}
	var way sim.Vec
	for i := range s.spec.Dims {
		set(&way, i, s.axes[i].displacement(at(from, i), at(to, i)))
	}
	length := s.norm(way.X, way.Y, way.Z)
	if length == 0 {
		return m
	}
	m.Stop = arrival(start, length, speed)
	if speed > 0 {
		f := speed / length
		m.Vel = sim.Vec{X: way.X * f, Y: way.Y * f, Z: way.Z * f}
	}
	return m
}

// displacement returns the signed displacement from x to y. On a circle it takes the shorter
// direction, or the positive one in a tie.
func (a *axis) displacement(x, y float64) float64 {
	d := y - x
	if !a.periodic {
		return d
	}
	if d > a.period/2 {
		return d - a.period
	}
	if d <= -a.period/2 {
		return d + a.period
	}
	return d
}

func (s *Space) towardEarth(m sim.Motion, to sim.Vec, speed float64) sim.Motion {
	length, climb := s.Distance(m.From, to), to.Z-m.From.Z
	if length == 0 {
		if climb == 0 {
			return m
		}
		m.Stop = arrival(m.Start, math.Abs(climb), speed)
		if speed > 0 {
			m.Vel.Z = math.Copysign(speed, climb)
		}
		return m
	}
	m.Stop = arrival(m.Start, length, speed)
	if speed > 0 {
		m.Vel = sim.Vec{X: courseTo(m.From, to), Y: speed, Z: climb / m.Stop.Sub(m.Start).Seconds()}
	}
	return m
}

// courseTo returns the initial course of the great circle from a to b. The northward part is
// written as a sum of small terms, so that it is accurate for close points too.
func courseTo(a, b sim.Vec) float64 {
	sinA, _ := sincosDegrees(a.Y)
	cosB := cosLatitude(b.Y)
	half, _ := sincosDegrees((b.X - a.X) / 2)
	sinLon, _ := sincosDegrees(b.X - a.X)
	sinLat, _ := sincosDegrees(b.Y - a.Y)
	return bearing(sinLon*cosB, sinLat+fp.Unfused(2*sinA*cosB*half*half))
}

func arrival(start sim.Time, length, speed float64) sim.Time {
	if !(speed > 0) {
		return sim.Never
	}
	return start.Add(ticks(math.Ceil(length / speed * float64(sim.Second))))
}

// ticks converts a number of ticks, saturating.
func ticks(x float64) sim.Duration {
	if x < math.MaxInt64 && x > math.MinInt64 {
		return sim.Duration(x)
	}
	if x < 0 {
		return math.MinInt64
	}
	return sim.Forever
}
