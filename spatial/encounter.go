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
}

func (sc *Scene) course(h Handle, c *course) {
	r := sc.at(h)
	sc.chartMotion(h, r, &c.chartMotion)
	c.left = max(r.stopTime().Sub(sc.now).Seconds(), 0)
	c.waits = r.start > sc.now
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
	wayA, wayB := a.speed*span, b.speed*span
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

	first, last := span, 0.0
	from := 0.0
	for _, to := range [...]float64{min(a.left, b.left, span), min(max(a.left, b.left), span), span} {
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
