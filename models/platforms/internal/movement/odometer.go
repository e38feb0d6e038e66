package movement

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/rounding"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// Odometer is the length of a platform's path before its present motion, in metres.
type Odometer float64

// Read returns the length of the path so far, with the present motion.
func (o *Odometer) Read(p *platform.Platform) float64 {
	m := p.OwnMotion()
	if !m.Moving() {
		return float64(*o)
	}
	return float64(*o) + fp.Unfused(p.World().Space().Speed(m)*min(p.Now(), m.Stop).Sub(m.Start).Seconds())
}

// move sets the platform's motion. One that comes to stand keeps its course.
func (o *Odometer) move(p *platform.Platform, next sim.Motion) {
	switch m := p.OwnMotion(); {
	case next.Moving():
		*o = Odometer(o.Read(p))
		p.Move(next)
	case !m.Moving() || m.Stop <= p.Now():
	case m.Start == p.Now():
		p.Move(next)
	default:
		m.Stop = p.Now()
		p.Move(m)
	}
}

// endAt ends the motion at a position that it has reached but for rounding, and returns the
// platform's position. The platform keeps its course. It publishes its stop also if the motion has
// ended exactly there, so that rounding does not decide whether sensors hear of it.
func (o *Odometer) endAt(p *platform.Platform, at sim.Vec) sim.Vec {
	m, space := p.OwnMotion(), p.World().Space()
	if p.Aboard() || (!m.Moving() && at == p.Position()) {
		return p.Position()
	}
	const overshoot = 1e-5 // in metres
	travelled := o.Read(p)
	if exact := rounding.Sum(float64(*o), space.Distance(m.From, at)); math.Abs(exact-travelled) < overshoot {
		travelled = exact
	}
	*o = Odometer(travelled)
	if m.Moving() && m.Start < p.Now() {
		m.Vel = space.Velocity(m, min(p.Now(), m.Stop)-1)
	}
	if p.Now() == 0 {
		m.Vel = sim.Vec{} // The engine would take the Stop of 0 for a mistake.
	}
	p.Move(sim.Motion{Start: p.Now(), Stop: p.Now(), From: at, Vel: m.Vel})
	return at
}

// DeclareTravelled declares the attribute that shows an odometer.
func DeclareTravelled(slot *platform.Slot, of func(*platform.Platform) *Odometer) {
	platform.Attribute(slot, "travelled", "m",
		"the distance travelled so far", func(p *platform.Platform) float64 { return of(p).Read(p) }).
		Linear(func(p *platform.Platform) float64 { return p.World().Speed(p.OwnMotion(), p.Now()) })
}
