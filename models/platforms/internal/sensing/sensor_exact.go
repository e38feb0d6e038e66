package sensing

import (
	"math"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file finds the ticks at which a platform enters and leaves the cover of a sensor. The space
// gives those of a circle. Other borders are zeros of a margin in metres that, between two changes
// of motion, bends only one way: that to an edge of a sector is linear on a plane and nearly so on
// the earth, and that to the horizon is concave.

const (
	// shallowest is the depth in metres of a stay that may be missed.
	shallowest = 1e-7
	// longestSearch is short enough for a margin to bend only one way on the earth.
	longestSearch = 10 * sim.Minute
	shortSearch   = 15 * sim.Second
)

func (s *sensor) installWatch(reach float64) {
	detect := func(p *platform.Platform, other *sim.Seen) { s.detect(p, s.state.Of(p), other, nil) }
	s.watch = s.slot.Watch(platform.Zone{Whom: s.Sees, Radius: reach, Test: s.inCover, Entered: detect, Changed: detect,
		Left: func(p *platform.Platform, id sim.EntityID, _ *sim.Seen) {
			state := s.state.Of(p)
			if at, kept := state.findLast(id); kept {
				s.lost.Raise(p, s.current(p, &state.Last[at]))
				s.removeLast(p, state, at)
			} else if !s.lost.Heard(p.Template()) { // but perhaps overheard
				s.lost.Raise(p, platform.Contact{ID: id})
			}
			if at, held := state.find(id); held {
				s.removeHeld(p, state, at)
			}
		}})
}

// inCover is the Test of the sensor's zone.
func (s *sensor) inCover(p *platform.Platform, other *sim.Seen) (inside bool, until sim.Time) {
	if p.Rides(other.ID) {
		return false, sim.Never
	}
	state := s.state.Of(p)
	own := p.Motion()
	now := p.Now()
	if inside, until = p.Within(other, s.sight.groundReach(s.rangeOf(state))); !inside || (s.Sector == 360 && !s.hasLimits()) {
		return inside, until
	}
	until = min(until, steadyUntil(&own, s.Height, now), steadyUntil(other.Motion, s.TargetHeight, now))
	if s.sight.slant || s.limitsElevation() {
		if inside, until = s.inSlant(p, other, until); !inside {
			return false, until
		}
	}
	if s.Horizon {
		space := p.World().Space()
		margin := func(t sim.Time) float64 {
			a, b := space.Position(own, t), space.Position(*other.Motion, t)
			return s.sight.horizonOf(a.Z+s.Height, b.Z+s.TargetHeight) - space.Distance(a, b)
		}
		until = nextSignChange(margin, now, until)
		if margin(now) < 0 {
			return false, until
		}
	}
	if s.Sector < 360 {
		for edge := range 2 {
			until = nextSignChange(func(t sim.Time) float64 { return s.edges(p, state, other.Motion, t)[edge] }, now, until)
		}
		inside = s.inSector(s.edges(p, state, other.Motion, now))
	}
	return inside, until
}

// inSlant is inCover for the slant range and the limits of elevation, up to a time. The curve of
// the earth can bend their margins both ways, so each search covers only a few seconds.
func (s *sensor) inSlant(p *platform.Platform, other *sim.Seen, until sim.Time) (bool, sim.Time) {
	w := p.World()
	own := p.Motion()
	now := p.Now()
	reach := s.rangeOf(s.state.Of(p))
	margins := func(t sim.Time) [3]float64 {
		return s.margins(w, w.Space().Position(own, t), w.Space().Position(*other.Motion, t), reach)
	}
	for from := now; from < until && until != sim.Never; from = from.Add(shortSearch) {
		until = min(until, now.Add(longestSearch))
		for border := range 3 {
			// Include one more tick, to confirm a change at the very end of the piece.
			end := min(from.Add(shortSearch+1), until)
			if t := nextSignChange(func(t sim.Time) float64 { return margins(t)[border] }, from, end); t < end {
				until = t
			}
		}
	}
	return isWithin(margins(now)), until
}

// steadyUntil returns when a search along a motion must end: where it starts or stops, or takes an
// antenna at a height through the surface. It is Never for one that stays at rest.
func steadyUntil(m *sim.Motion, height float64, now sim.Time) sim.Time {
	switch {
	case !m.Moving() || now >= m.Stop:
		return sim.Never
	case now < m.Start:
		return m.Start
	}
	until := min(m.Stop, now.Add(longestSearch))
	if seconds := -(m.From.Z + height) / m.Vel.Z; seconds > 0 && seconds < until.Sub(m.Start).Seconds() {
		if surface := m.Start.Add(sim.FromSeconds(seconds)); surface > now {
			return surface
		}
	}
	return until
}

// nextSignChange returns the first tick after from at which a margin that bends only one way has
// another sign, or to if there is none before it. With a to of Never, the margin is constant.
func nextSignChange(margin func(sim.Time) float64, from, to sim.Time) sim.Time {
	if to == sim.Never {
		return to
	}
	first := margin(from)
	c := signSearch{margin, first >= 0}
	if last := margin(to); !c.changed(last) {
		beyond, found := c.dip(from, to, math.Abs(first), math.Abs(last))
		if !found {
			return to
		}
		to = beyond
	}
	for to-from > 1 {
		if middle := from + (to-from)/2; c.changed(margin(middle)) {
			to = middle
		} else {
			from = middle
		}
	}
	return to
}

type signSearch struct {
	margin   func(sim.Time) float64
	positive bool
}

func (c signSearch) changed(margin float64) bool { return margin >= 0 != c.positive }

// dip returns a tick with the other sign between two that have the margins of size a and b.
func (c signSearch) dip(from, to sim.Time, a, b float64) (sim.Time, bool) {
	if to-from < 2 {
		return 0, false
	}
	middle := from + (to-from)/2
	m := c.margin(middle)
	if c.changed(m) {
		return middle, true
	}
	// A convex curve stays above the lines through its middle and an end; a concave one has no dip.
	if m = math.Abs(m); !(m+m-max(a, b) < -shallowest) {
		return 0, false
	}
	if t, found := c.dip(from, middle, a, m); found {
		return t, true
	}
	return c.dip(middle, to, m, b)
}
