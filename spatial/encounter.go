package spatial

import (
	"math"

	"github.com/simnode/simnode/sim"
)

// This file bounds the times at which two entities can be close. It may err only by being generous.

// course is an entity's motion as a straight line on the chart, from the scene's time on.
type course struct {
	chartMotion
	// left is the number of seconds until the entity stops.
	left float64
	// waits is set if the motion has not started.
	waits bool
	// behind is the most metres that the entity has travelled since the line touched its path.
	behind float64
}

// cellsSuffice reports whether courses from the cells are faster, and precise enough for a radius.
func (sc *Scene) cellsSuffice(radius float64) bool {
	drift := sc.cells.drift(sc.now)
	return sc.chart.earth && 8*float32Error*sc.chart.size+sc.chart.sag*drift*drift < radius/8
}

// course fills in c for an entity. With rough, it may read the cells.
func (sc *Scene) course(h Handle, rough bool, c *course) {
	r := sc.at(h)
	if rough && r.location.structure() == inCells {
		sc.courseInCells(r.location.index(), c)
		return
	}
	c.behind = 0
	sc.chartMotion(h, r, &c.chartMotion)
	c.left = max(r.stopTime().Sub(sc.now).Seconds(), 0)
	c.waits = r.start > sc.now
}

// courseInCells reads a course on the earth from a slot, which avoids trigonometry.
func (sc *Scene) courseInCells(slot uint32, c *course) {
	g := &sc.cells
	b, d := &g.blocks[slot/lanes], &g.depths[slot/lanes]
	i := slot % lanes
	seconds, until := g.age(sc.now), float64(b.until[i])
	if until < seconds {
		seconds = until
	}
	start := vec3{float64(b.x[i]), float64(b.y[i]), float64(d.z[i])}.plus(sc.chart.middle)
	c.velocity = vec3{float64(b.vx[i]), float64(b.vy[i]), float64(d.vz[i])}
	c.point = start.plus(c.velocity.times(seconds))
	c.speed = math.Sqrt(dot(c.velocity, c.velocity))
	c.behind = c.speed * seconds
	c.left, c.waits = until-seconds, false
	c.magnitude = g.magnitude + float32Error/float64Error*sc.chart.size // for single precision
}

// velocityAt returns the velocity that begins after some seconds.
func (c *course) velocityAt(seconds float64) vec3 {
	if seconds < c.left {
		return c.velocity
	}
	return vec3{}
}

// encounter returns a period that holds all times, from the scene's time until end, at which two
// courses are within a radius. ok is false if there is no such time.
func (sc *Scene) encounter(a, b *course, radius float64, end sim.Time) (in, out sim.Time, ok bool) {
	ch := &sc.chart
	span := end.Sub(sc.now).Seconds()
	wayA, wayB := a.behind+a.speed*span, b.behind+b.speed*span
	offset := b.point.minus(a.point)
	offset.x = shortWay(offset.x, ch.period[0])
	offset.y = shortWay(offset.y, ch.period[1])
	offset.z = shortWay(offset.z, ch.period[2])
	rounding := float32Error*(radius+wayA+wayB) + 4*float64Error*(a.magnitude+b.magnitude)
	radius += rounding + minLength + ch.sag*(wayA*wayA+wayB*wayB)
	// From half a period on, they could also meet the other way round.
	if a.waits || b.waits || !(radius+wayA+wayB < ch.halfPeriod) {
		return sc.now, end, true
	}

	ends := [...]float64{span, span, span} // of the periods in which no velocity changes
	if a.left < span || b.left < span {
		ends[0], ends[1] = min(a.left, b.left), min(max(a.left, b.left), span)
	}
	first, last := span, 0.0
	from := 0.0
	for _, to := range ends {
		velocity := b.velocityAt(from).minus(a.velocityAt(from))
		if enter, leave := passage(offset, velocity, radius, to-from); enter <= leave {
			first, last = min(first, from+enter), from+leave
			ok = true
		}
		if to == span {
			break
		}
		offset = offset.plus(velocity.times(to - from))
		from = to
	}
	if !ok {
		return 0, 0, false
	}
	const ticksPerSecond = float64(sim.Second)
	in = sc.now.Add(ticks(first * ticksPerSecond * (1 - float32Error)))
	out = sc.now.Add(ticks(last*ticksPerSecond*(1+float32Error) + 1))
	return in, out, ok
}

// passage returns the seconds up to span in which a moving point is within a radius of the origin.
// enter exceeds leave if there are none.
func passage(point, velocity vec3, radius, span float64) (enter, leave float64) {
	squaredSpeed := dot(velocity, velocity)
	way := math.Sqrt(squaredSpeed) * span
	switch {
	case dot(point, point) > (radius+way)*(radius+way):
		return 1, 0
	case way < radius/16:
		return 0, span
	}
	closest := -dot(point, velocity) / squaredSpeed
	miss := point.plus(velocity.times(closest))
	room := radius*radius - dot(miss, miss)
	if room < 0 {
		return 1, 0
	}
	half := math.Sqrt(room / squaredSpeed)
	return max(closest-half, 0), min(closest+half, span)
}
