package spatial

import (
	"fmt"

	"github.com/simnode/simnode/sim"
)

// Along returns the motion that leaves the first node of an arc at start, and stops at its far node
// after the arc's length divided by speed, rounded up to a tick. It takes the same way as Toward,
// so on the map it is slower than speed if the arc is longer than that way, and faster if it is
// shorter. Without a positive speed it stands at the first node for ever.
func (s *Space) Along(n *sim.Network, a sim.Arc, speed float64, start sim.Time) sim.Motion {
	from, to := s.ends(n, a)
	switch stop := arrival(start, a.Length, speed); stop {
	case sim.Never:
		return sim.Motion{Start: start, Stop: stop, From: from}
	case start:
		return sim.Motion{Start: start, Stop: stop, From: to}
	default:
		return s.between(from, to, start, stop)
	}
}

// OnArc returns the position at a share of an arc, from 0 at its first node to 1 at its far node. A
// share beyond these gives the nearer node.
func (s *Space) OnArc(n *sim.Network, a sim.Arc, share float64) sim.Vec {
	from, to := s.ends(n, a)
	if share >= 1 {
		return to
	}
	if !(share > 0) {
		return from
	}
	// A motion of so many ticks resolves the share as finely as a float64 does.
	const whole = 1 << 53
	return s.Position(s.between(from, to, 0, whole), sim.Time(share*whole))
}

func (s *Space) ends(n *sim.Network, a sim.Arc) (from, to sim.Vec) {
	if !n.HasPositions() {
		panic(&sim.Breach{Reason: fmt.Sprintf("the arc from %q to %q is not in the space: give its network Positions", n.Name(a.From), n.Name(a.To))})
	}
	return s.Wrap(n.Position(a.From)), s.Wrap(n.Position(a.To))
}

// between returns the motion from one canonical position at start to another at stop, which is
// later.
func (s *Space) between(from, to sim.Vec, start, stop sim.Time) sim.Motion {
	m, seconds := sim.Motion{Start: start, Stop: stop, From: from}, stop.Sub(start).Seconds()
	if s.spec.Kind == sim.Earth {
		m.Vel = sim.Vec{X: courseTo(from, to), Y: s.Distance(from, to) / seconds, Z: (to.Z - from.Z) / seconds}
		return m
	}
	for i := range s.spec.Dims {
		set(&m.Vel, i, s.axes[i].displacement(at(from, i), at(to, i))/seconds)
	}
	return m
}
