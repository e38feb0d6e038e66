package platform

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// This file bounds what is measured along known motions. Each measure is computed at both ends of a
// time. In between, it strays from them by no more than an eighth of its second derivative times the
// square of the time, and that derivative follows from the angle by which the line of sight can turn.

// safety covers the products of small angles that the bounds leave out.
const safety = 4

// pair is two motions, neither of which starts or stops while it is used.
type pair struct {
	*geometry
	own, other sim.Motion
	// reported is the motion that a contact tells, also if its position stays where it was seen.
	reported sim.Motion
}

// pairOf returns a pair, and the time until which it can be used.
func (g *geometry) pairOf(own, other sim.Motion, now sim.Time) (pair, sim.Time) {
	until := min(nextStartOrStop(own, now), nextStartOrStop(other, now))
	spec := g.space.Spec()
	if spec.Kind != sim.Torus {
		return pair{geometry: g, own: own, other: other}, until
	}
	// The short way round a torus changes sides at half of its size.
	way := minus(g.space.Position(other, now), g.space.Position(own, now))
	velocity := minus(g.space.Velocity(other, now), g.space.Velocity(own, now))
	for axis := range spec.Dims {
		v, size := coordinate(velocity, axis), coordinate(minus(spec.Bounds.Max, spec.Bounds.Min), axis)
		if spec.Periodic[axis] && math.Abs(v) > 0 {
			rest := math.Abs(math.Copysign(size/2, v) - math.Remainder(coordinate(way, axis), size))
			until = min(until, now.Add(max(sim.FromSeconds(toEdgeOfSeam(rest, size)/math.Abs(v)), 1)))
		}
	}
	return pair{geometry: g, own: own, other: other}, until
}

// toEdgeOfSeam returns the way to the next edge of the seam, whose middle is rest away. The seam is
// the narrow strip in which rounding decides which way round a torus is shorter.
func toEdgeOfSeam(rest, size float64) float64 {
	halfWidth := fp.Unfused(1e-12 * size)
	if rest > 2*halfWidth {
		return rest - halfWidth
	}
	return rest + halfWidth
}

func minus(a, b sim.Vec) sim.Vec { return a.Plus(b.Times(-1)) }

func coordinate(v sim.Vec, axis int) float64 { return [...]float64{v.X, v.Y, v.Z}[axis] }

func nextStartOrStop(m sim.Motion, now sim.Time) sim.Time {
	switch {
	case !m.Moving() || now >= m.Stop:
		return sim.Never
	case now < m.Start:
		return m.Start
	}
	return m.Stop
}

// levelled returns the pair as it is seen from above.
func (p pair) levelled() pair {
	p.own.From.Z, p.own.Vel.Z = 0, 0
	p.other.From.Z, p.other.Vel.Z = 0, 0
	return p
}

// passage bounds how a pair moves during a time.
type passage struct {
	// first and last are the lengths of the line between the two at the start and at the end.
	first, last float64
	// shift is how far one moves relative to the other, and speeds is the sum of their speeds.
	shift, speeds float64
	// clearance is the least length of the line, or less where the earth bends the motions more.
	clearance float64
	// north is the angle in radians by which north turns for the two.
	north float64
}

// ruler measures the line between the two of a pair.
type ruler struct {
	pair
	length func(a, b sim.Vec) float64
	// first and last are the ends of the latest passage, of which a search's next one shares one.
	first, last sample
	// velocities are those at velocitiesAt.
	velocities   [2]sim.Vec
	velocitiesAt sim.Time
}

type sample struct {
	time       sim.Time
	own, other sim.Vec
	length     float64
}

func (p pair) ruler(length func(a, b sim.Vec) float64) *ruler {
	return &ruler{pair: p, length: length, first: sample{time: -1}, last: sample{time: -1}, velocitiesAt: -1}
}

func (p *ruler) sample(t sim.Time) sample {
	switch t {
	case p.first.time:
		return p.first
	case p.last.time:
		return p.last
	}
	a, b := p.position(p.own, t), p.position(p.other, t)
	return sample{t, a, b, p.length(a, b)}
}

// position saves the trigonometry for one that rests.
func (g *geometry) position(m sim.Motion, t sim.Time) sim.Vec {
	if !m.Moving() {
		t = m.Start
	}
	return g.space.Position(m, t)
}

func (p *ruler) passage(from, to sim.Time) (s passage) {
	p.first, p.last = p.sample(from), p.sample(to)
	s.first, s.last = p.first.length, p.last.length
	if from == to {
		return s
	}
	if p.velocitiesAt != from {
		p.velocitiesAt = from
		p.velocities = [2]sim.Vec{p.space.Velocity(p.own, from), p.space.Velocity(p.other, from)}
	}
	a, b := p.first.own, p.first.other
	u, v := p.velocities[0], p.velocities[1]
	seconds := to.Sub(from).Seconds()
	if !p.earth {
		s.speeds = u.Length() + v.Length()
		s.shift = fp.Unfused(minus(v, u).Length() * seconds)
		s.clearance = (s.first + s.last - s.shift) / 2
		return s
	}
	highest := max(a.Z, b.Z, 0) + fp.Unfused(max(u.Z, v.Z, 0)*seconds)
	scale := 1 + highest/spatial.EarthRadius
	s.speeds = fp.Unfused((math.Abs(u.Y)+math.Abs(v.Y))*scale) + math.Abs(u.Z) + math.Abs(v.Z)
	way := fp.Unfused(s.speeds * seconds)
	s.north = turnOfNorth(a.Y, u.Y*seconds) + turnOfNorth(b.Y, v.Y*seconds)
	// The velocities are given by the axes at two places, which differ by up to this angle.
	skew := turnOfNorth(a.Y, s.first+way)
	relative := fp.Unfused(minus(p.eastNorthUp(v), p.eastNorthUp(u)).Length()*scale) + fp.Unfused(safety*s.speeds*skew)
	s.shift = fp.Unfused(min(relative, s.speeds) * seconds)
	if s.speeds == 0 {
		s.shift = 0
	}
	toAntipode := math.Inf(1)
	if s.first+way > spatial.EarthRadius/2 {
		toAntipode = fp.Unfused(math.Pi*spatial.EarthRadius) - p.space.Distance(a, b) - way
	}
	s.clearance = min((s.first+s.last-s.shift)/2, toAntipode, spatial.EarthRadius)
	return s
}

// eastNorthUp converts a velocity on the earth.
func (g *geometry) eastNorthUp(v sim.Vec) sim.Vec {
	sin, cos := fp.Sincos(v.X * degree)
	return sim.Vec{X: fp.Unfused(v.Y * sin), Y: fp.Unfused(v.Y * cos), Z: v.Z}
}

// turnOfNorth bounds the angle in radians by which north and the vertical turn along a way in metres
// from a latitude. It is inf if the way may pass a pole.
func turnOfNorth(latitude, way float64) float64 {
	if way == 0 {
		return 0
	}
	angle := math.Abs(way) / spatial.EarthRadius
	highest := fp.Unfused(math.Abs(latitude)*degree) + angle
	if highest >= math.Pi/2 {
		return math.Inf(1)
	}
	return angle / fp.Cos(highest)
}

// turn bounds the angle in radians by which the line of sight turns.
func (s passage) turn() float64 {
	if s.shift == 0 {
		return s.north
	}
	return s.north + s.shift/max(s.clearance, 0)
}

// stray bounds how far a direction gets beyond its values at the ends, in radians, if it turns by
// up to an angle.
func stray(turn float64) float64 { return fp.Unfused(safety * turn * turn / 8) }

// distance returns the curve of a distance as length measures it.
func (p pair) distance(length func(a, b sim.Vec) float64) script.Curve {
	line := p.ruler(length)
	return func(from, to sim.Time) script.Interval {
		s := line.passage(from, to)
		slack := s.shift / 2
		if s.clearance > 0 {
			slack = min(slack, fp.Unfused(safety*s.shift*s.shift/s.clearance/8))
		}
		d := script.Between(s.first, s.last, slack)
		d.Low = max(d.Low, 0)
		if !p.earth { // along straight lines, a distance has no peak
			d.High = max(s.first, s.last)
		}
		return d
	}
}

func (g *geometry) slantRange(from, to sim.Vec) float64 {
	length, _ := g.Sight(from, to)
	return length
}

// groundDistance returns the curve of spatial.Space.Distance.
func (p pair) groundDistance() script.Curve {
	if p.earth {
		p = p.levelled()
	}
	return p.distance(p.space.Distance)
}

// sensedDistance returns the curve of geometry.Range.
func (p pair) sensedDistance() script.Curve {
	if p.slant {
		return p.distance(p.Range)
	}
	return p.groundDistance()
}

// measure is a number at any time, such as the bearing of a pair.
type measure func(sim.Time) float64

func (p pair) bearing(at measure) script.Curve {
	overGround := p.levelled().ruler(p.space.Distance)
	return func(from, to sim.Time) script.Interval {
		return onCompass(at(from), at(to), stray(overGround.passage(from, to).turn())/degree, 0)
	}
}

// plainBearing returns the curve of geometry.Bearing.
func (p pair) plainBearing() script.Curve {
	return p.bearing(func(t sim.Time) float64 {
		return roundedToNorth(p.Bearing(p.space.Position(p.own, t), p.space.Position(p.other, t)))
	})
}

// roundedToNorth returns a direction for scripts. Otherwise the rounding of two positions would decide
// whether due north is 0 or 360 degrees.
func roundedToNorth(direction float64) float64 {
	const rounding = 1e-7
	if direction < rounding || direction > 360-rounding {
		return 0
	}
	return direction
}

// onCompass bounds an angle that wraps around from low + 360 to low.
func onCompass(first, last, slack, low float64) script.Interval {
	x := script.Between(first, last, slack)
	if x.High-x.Low > 90 || x.Low < low || x.High > low+360 {
		return script.Interval{Low: low, High: low + 360}
	}
	return x
}

// aspect returns the curve of an angle between two directions, which bends at 0 and 180 degrees.
func (p pair) aspect(at measure) script.Curve {
	overGround := p.levelled().ruler(p.space.Distance)
	return func(from, to sim.Time) script.Interval {
		turn := overGround.passage(from, to).turn()
		first, last := at(from), at(to)
		slack := fp.Unfused(turn / degree)
		if slack < first && first < 180-slack {
			slack = min(slack, stray(turn)/degree)
		}
		x := script.Between(first, last, slack)
		return script.Interval{Low: max(x.Low, 0), High: min(x.High, 180)}
	}
}

// elevation returns the curve of an angle above the horizontal, which bends straight overhead.
func (p pair) elevation(at measure) script.Curve {
	slant, level := p.ruler(p.slantRange), p.levelled().ruler(p.space.Distance)
	return func(from, to sim.Time) script.Interval {
		turn := slant.passage(from, to).turn()
		overGround := level.passage(from, to).turn()
		x := script.Between(at(from), at(to), min(turn, stray(max(turn, overGround)))/degree)
		return script.Interval{Low: max(x.Low, -90), High: min(x.High, 90)}
	}
}

// rangeRate returns the curve of a velocity along the line of sight.
func (p pair) rangeRate(at measure) script.Curve {
	m := p.reported
	speed := fp.Unfused(p.space.Speed(m)*(1+max(m.From.Z, 0)/spatial.EarthRadius)) + math.Abs(m.Vel.Z)
	line := p.ruler(p.slantRange)
	return func(from, to sim.Time) script.Interval {
		s := line.passage(from, to)
		return script.Between(at(from), at(to), fp.Unfused((s.speeds+speed)*min(stray(s.turn()), 2)))
	}
}

// strayOnEarth bounds the stray of the course and the coordinates of a motion, in degrees.
func (g *geometry) strayOnEarth(m sim.Motion, from, to sim.Time) float64 {
	way := g.Speed(m, from) * to.Sub(from).Seconds()
	return stray(turnOfNorth(g.space.Position(m, from).Y, way)) / degree
}

// courseCurve returns the curve of Course on the earth, for a motion that neither starts nor stops.
func (g *geometry) courseCurve(m sim.Motion) script.Curve {
	return func(from, to sim.Time) script.Interval {
		first, last := roundedToNorth(g.Course(m, from)), roundedToNorth(g.Course(m, to))
		return onCompass(first, last, g.strayOnEarth(m, from, to), 0)
	}
}

// writtenCurve is coordinateCurve in coordinates that are converted. A straight line on the plane
// bends gently in those, so that it strays about as far as its middle does.
func (g *geometry) writtenCurve(m sim.Motion, axis int) script.Curve {
	// noise is how far the rounding of a conversion may move a position, in metres.
	const noise = 1e-6
	return func(from, to sim.Time) script.Interval {
		start, end := g.space.Position(m, from), g.space.Position(m, to)
		first, last := g.asWritten(start), g.asWritten(end)
		bow := minus(g.asWritten(start.Plus(end).Times(0.5)), first.Plus(last).Times(0.5))
		slack := 2 * max(fp.Norm(bow.X, bow.Y)-noise, 0)
		return script.Between(coordinate(first, axis), coordinate(last, axis), fp.Unfused(slack))
	}
}

// coordinateCurve returns the curve of a coordinate, for a motion that neither starts nor stops.
func (g *geometry) coordinateCurve(m sim.Motion, axis int) script.Curve {
	if g.isConverted(axis) {
		return g.writtenCurve(m, axis)
	}
	spec := g.space.Spec()
	low, high := coordinate(spec.Bounds.Min, axis), coordinate(spec.Bounds.Max, axis)
	return func(from, to sim.Time) script.Interval {
		first, last := coordinate(g.space.Position(m, from), axis), coordinate(g.space.Position(m, to), axis)
		seconds := to.Sub(from).Seconds()
		switch {
		case g.earth && axis == 0:
			return onCompass(first, last, g.strayOnEarth(m, from, to), -180)
		case g.earth && axis == 1:
			way := g.Speed(m, from) * seconds / spatial.EarthRadius / degree
			x := script.Between(first, last, min(way, g.strayOnEarth(m, from, to)))
			return script.Interval{Low: max(x.Low, -90), High: min(x.High, 90)}
		case spec.Kind == sim.Torus && spec.Periodic[axis]:
			way := fp.Unfused(coordinate(g.space.Velocity(m, from), axis) * seconds)
			if math.Abs(first+way-last) > (high-low)/2 {
				return script.Interval{Low: low, High: high, Rough: true}
			}
		}
		return script.Between(first, last, 0)
	}
}
