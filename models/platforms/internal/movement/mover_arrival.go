package movement

import (
	"math"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// A leg ends at a whole tick, so its motion misses the end by a few nanometres. This file removes
// that error, which would otherwise decide comparisons and ties.

// levelSlack is the difference in altitude that counts as none, in metres.
const levelSlack = 1e-6

// endAtWaypoint puts a platform that has reached the end of its leg exactly there, and returns its
// position.
func (m *mover) endAtWaypoint(p *platform.Platform, s *moverState, from sim.Vec) sim.Vec {
	if s.Task.Mode == modeOrbit || s.Task.Partial {
		return from
	}
	to := s.Task.To
	if s.holds() || m.Flat {
		to.Z = from.Z
	}
	return s.Odometer.endAt(p, m.Space.Wrap(to))
}

// endClimb is like endAtWaypoint for the altitude that the mover holds.
func (m *mover) endClimb(p *platform.Platform, s *moverState) sim.Vec {
	at, motion := p.Position(), p.OwnMotion()
	isLevel := at.Z == s.Altitude && !(motion.Moving() && motion.Vel.Z != 0)
	if !s.holds() || isLevel || math.Abs(m.Rise(at, s.Altitude)) > levelSlack {
		return at
	}
	at.Z = s.Altitude
	return s.Odometer.endAt(p, m.Space.Wrap(at))
}
