package spatial

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
)

// line is a leg on a plane or an unrolled torus, relative to the centre of the shape. The torus
// repeats the shape once in the middle of each copy of itself. A plane is a single copy.
type line struct {
	from, vel [3]float64
	// period is 0 for an axis that is not periodic, or that the shape ignores.
	period [3]float64
	// lead is the periodic axis that makes the most laps per second, or -1 if none makes any.
	lead int
	// radius is that of the cut through a circle or ball along the axes that move, rounded up.
	radius float64
}

// laps identifies a copy of the torus: it is so many periods away along each axis.
type laps [3]float64

func (c *pass) line() line {
	s, l := c.shape.space, line{lead: -1}
	dims := s.spec.Dims
	if c.shape.outline != nil {
		dims = 2
	}
	p, centre := s.position(&c.mover, c.start), s.position(&c.centre, c.start)
	vel, drift := s.Velocity(c.mover.m, c.start), s.Velocity(c.centre.m, c.start)
	most := 0.0
	for i := range dims {
		l.from[i], l.vel[i] = at(p, i)-at(centre, i), at(vel, i)-at(drift, i)
		if a := &s.axes[i]; a.periodic {
			l.period[i] = a.period
			if rate := math.Abs(l.vel[i]) / a.period; rate > most {
				l.lead, most = i, rate
			}
		}
	}
	return l
}

// searchFlat searches a leg on a plane or torus, copy by copy.
func (c *pass) searchFlat() bool {
	l, length := c.line(), c.seconds(c.end)
	if l.vel == [3]float64{} || (c.shape.outline == nil && !l.cut(c.shape.radius, c.inside)) {
		return false
	}
	n := l.copyAt(c.seconds(c.t))
	for range maxLaps {
		if c.inside && l.lead >= 0 {
			if misses := l.misses(c.shape, n); misses > 0 {
				lap := n[l.lead] + math.Copysign(misses, l.vel[l.lead])
				enter, _ := l.during(l.lead, lap)
				if !(enter < length) {
					return false
				}
				n = l.copyAt(enter)
				n[l.lead] = lap
			}
		}
		enter, leave, axis := l.stay(n, length)
		if c.searchCopy(l.origin(n), l.vel, enter, leave) {
			return true
		}
		if axis < 0 {
			return false
		}
		n[axis] += math.Copysign(1, l.vel[axis])
	}
	return false
}

// searchCopy searches the part of a line that is in one copy, between two times in seconds.
func (c *pass) searchCopy(from, vel [3]float64, enter, leave float64) bool {
	var buffer [16]float64
	times := buffer[:0]
	if o := c.shape.outline; o != nil {
		times = o.meetings(point{from[0], from[1]}, point{vel[0], vel[1]}, times)
	} else {
		p, v := vec3{from[0], from[1], from[2]}, vec3{vel[0], vel[1], vel[2]}
		times = append(times, -dot(p, v)/dot(v, v)) // the closest approach
	}
	times = append(times, enter, leave)
	for i, x := range times {
		times[i] = min(max(x, enter), leave)
	}
	slices.Sort(times)
	return c.probeAll(times)
}

// cut sets l.radius for a circle, and reports whether the line can ever be inside (or outside) it.
func (l *line) cut(radius float64, inside bool) bool {
	// least and most bound the squared distance from the centre.
	least, most := 0.0, 0.0
	for i, x := range l.origin(l.copyAt(0)) {
		switch {
		case l.vel[i] == 0:
			least += fp.Unfused(x * x)
		case l.period[i] > 0:
			most += fp.Unfused(l.period[i] * l.period[i] / 4)
		default:
			most = math.Inf(1)
		}
	}
	if !inside {
		return math.Sqrt(least+most) > radius
	}
	rest := fp.Unfused(radius*radius*(1+borderWidth)) - least
	l.radius = math.Sqrt(rest)
	return rest >= 0
}

func (l *line) copyAt(seconds float64) (n laps) {
	for i, period := range l.period {
		if period > 0 {
			n[i] = math.Round((l.from[i] + fp.Unfused(l.vel[i]*seconds)) / period)
		}
	}
	return n
}

// origin returns the start of the line relative to the shape in copy n.
func (l *line) origin(n laps) [3]float64 {
	p := l.from
	for i := range p {
		p[i] -= fp.Unfused(n[i] * l.period[i])
	}
	return p
}

// during returns the seconds at which a periodic axis begins and ends a lap.
func (l *line) during(axis int, lap float64) (enter, leave float64) {
	reach := func(lap float64) float64 { return (fp.Unfused(lap*l.period[axis]) - l.from[axis]) / l.vel[axis] }
	a, b := reach(lap-0.5), reach(lap+0.5)
	return min(a, b), max(a, b)
}

// stay returns the seconds between which a leg of the given length is in copy n, and the axis along
// which it leaves. That is -1 if the leg ends there.
func (l *line) stay(n laps, length float64) (enter, leave float64, axis int) {
	leave, axis = length, -1
	for i, period := range l.period {
		if period == 0 || l.vel[i] == 0 {
			continue
		}
		a, b := l.during(i, n[i])
		enter = max(enter, a)
		if b < leave {
			leave, axis = b, i
		}
	}
	return enter, leave, axis
}

// misses returns a number of laps of the lead axis, from that of copy n on, in which the line is
// sure to miss the shape. It may be infinite.
//
// Seen along the line, the shape casts a shadow on another axis, and the line is a point on that
// axis, which advances by the same step in each lap.
func (l *line) misses(h *Shape, n laps) (most float64) {
	a, from := l.lead, l.origin(n)
	for b := range h.space.spec.Dims {
		if b == a || (h.outline != nil && b == 2) || (h.outline == nil && l.vel[b] == 0) {
			continue
		}
		slope := l.vel[b] / l.vel[a]
		var lo, hi float64
		switch {
		case h.outline == nil:
			hi = fp.Unfused(l.radius * fp.Norm(1, slope))
			lo = -hi
		case a == 0:
			lo, hi = h.outline.shadow(point{-slope, 1})
		default:
			lo, hi = h.outline.shadow(point{1, -slope})
		}
		// So that rounding does not lose a line that only touches the shape.
		rounding := fp.Unfused(borderWidth * (math.Abs(l.from[b]) + l.period[b] + hi - lo))
		lo, hi = lo-rounding, hi+rounding
		x, step := from[b]-fp.Unfused(slope*from[a])-lo, fp.Unfused(slope*math.Copysign(l.period[a], l.vel[a]))
		if period := l.period[b]; period > 0 {
			most = max(most, stepsOnCircle(modulo(x, period), modulo(step, period), hi-lo, period))
		} else {
			most = max(most, stepsOnLine(x, step, hi-lo))
		}
	}
	return most
}

// stepsOnLine returns after how many steps x has reached or passed [0, width], or infinity.
func stepsOnLine(x, step, width float64) float64 {
	switch {
	case x < 0 && step > 0:
		return math.Ceil(-x / step)
	case x > width && step < 0:
		return math.Ceil((width - x) / step)
	case x < 0 || x > width:
		return math.Inf(1)
	}
	return 0
}

// stepsOnCircle returns after how many steps x is first in [0, width] modulo period, or infinity. x
// and step are in [0, period].
//
// The first landings after each turn also advance by a fixed step, on a circle whose period is this
// step. As in Euclid's algorithm, the period at least halves with each call.
func stepsOnCircle(x, step, width, period float64) float64 {
	if !(x > width) {
		return 0
	}
	if step+step > period {
		x, step = period-x+width, period-step // the mirror image
	}
	if !(step > 0) {
		return math.Inf(1)
	}
	turns := 1 + stepsOnCircle(modulo(x-period, step), modulo(-period, step), width, step)
	return math.Ceil((fp.Unfused(turns*period) - x) / step)
}

// modulo returns x modulo period, in [0, period].
func modulo(x, period float64) float64 {
	r := math.Mod(x, period)
	if r < 0 {
		return r + period
	}
	return r
}
