package spatial

import (
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// pass looks for the tick at which one motion enters or leaves one shape. Geometry only chooses the
// ticks to probe, so that there is at most one crossing between two of them. The answer comes from
// Position and Contains alone. See DESIGN.md.
type pass struct {
	shape         *Shape
	mover, centre track
	// inside is the state that is looked for.
	inside bool
	// start and end bound the current leg, in which neither motion starts or stops.
	start, end sim.Time
	// t is the last tick probed, or the answer once a probe has returned true.
	t sim.Time
}

// next returns the first tick at or after from at which m is inside (or outside) the shape, whose
// centre follows the other motion.
func (h *Shape) next(m, centre sim.Motion, from sim.Time, inside bool) sim.Time {
	s := h.space
	c := pass{shape: h, mover: s.track(m), centre: s.track(centre), inside: inside, t: from}
	if c.is(from) {
		return from
	}
	changes := make([]sim.Time, 0, 4)
	for _, m := range [...]sim.Motion{m, centre} {
		if m.Moving() {
			changes = append(changes, m.Start, min(m.Stop, sim.Never-1))
		}
	}
	slices.Sort(changes)
	for i := 1; i < len(changes); i++ {
		c.start, c.end = changes[i-1], changes[i]
		if c.t = max(c.t, c.start); c.t < c.end && (c.searchLeg() || c.probe(c.end)) {
			return c.t
		}
	}
	return sim.Never
}

func (c *pass) searchLeg() bool {
	if c.shape.space.spec.Kind == sim.Earth {
		return c.searchEarth()
	}
	return c.searchFlat()
}

func (c *pass) is(t sim.Time) bool {
	s := c.shape.space
	return c.shape.holds(s.position(&c.centre, t), s.position(&c.mover, t)) == c.inside
}

// moves reports whether a motion is under way in the current leg.
func (c *pass) moves(k *track) bool { return k.m.Start <= c.start && c.start < k.m.Stop }

// seconds converts a tick to the seconds since the start of the leg.
func (c *pass) seconds(t sim.Time) float64 { return t.Sub(c.start).Seconds() }

// probe advances to tick t, or to the end of the leg if that is earlier. If the state there is the
// one looked for, it goes back to the tick at which that began, and returns true.
func (c *pass) probe(t sim.Time) bool {
	if t = min(t, c.end); t <= c.t {
		return false
	}
	if !c.is(t) {
		c.t = t
		return false
	}
	c.t = firstTick(c.t, t, c.t, c.is)
	return true
}

// probeAround probes the ticks on both sides of a time, in seconds since the start of the leg.
func (c *pass) probeAround(seconds float64) bool {
	t := c.start.Add(ticks(seconds * float64(sim.Second)))
	return c.probe(t) || c.probe(t.Add(1))
}

// probeAll probes around each of the sorted times, and halfway between them.
func (c *pass) probeAll(times []float64) bool {
	for i, x := range times {
		if (i > 0 && c.probeAround(fp.Unfused((times[i-1]+x)/2))) || c.probeAround(x) {
			return true
		}
	}
	return false
}
