package movement

import (
	"github.com/simnode/simnode/fp"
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

// DeclareTravelled declares the attribute that shows an odometer.
func DeclareTravelled(slot *platform.Slot, of func(*platform.Platform) *Odometer) {
	platform.Attribute(slot, "travelled", "m",
		"the distance travelled so far", func(p *platform.Platform) float64 { return of(p).Read(p) }).
		Linear(func(p *platform.Platform) float64 { return p.World().Speed(p.OwnMotion(), p.Now()) })
}
