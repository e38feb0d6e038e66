package movement

import (
	"math"

	"github.com/simnode/simnode/platform"
)

// climbEnd is the record that a process gets after set_altitude.
type climbEnd struct {
	Reason platform.Text `param:"reason" enum:"empty,replaced" doc:"why it has not reached the altitude"`
}

// climbWaits lets a process wait until the mover has reached the altitude that the process has set.
type climbWaits struct {
	ends *platform.Ends[climbEnd]
	// caller is nil, and the reasons are 0, unless a process of the template does so.
	caller          *platform.State[platform.Caller]
	empty, replaced platform.Text
}

func (m *mover) declareClimbWaits(setAltitude *platform.Member) {
	w := &m.climbWaits
	w.ends = platform.DefineEnds(setAltitude, func(end *climbEnd) bool { return end.Reason != 0 })
	m.slot.Later(func() {
		if w.ends.IsAwaited(m.slot.Template()) {
			w.caller = new(platform.DefineState[platform.Caller](m.slot))
			w.empty = m.slot.World().Text("empty")
			w.replaced = m.slot.World().Text("replaced")
		}
	})
}

// setAltitude makes the mover hold an altitude, for a caller who may be 0.
func (m *mover) setAltitude(p *platform.Platform, altitude float64, by platform.Caller) {
	if w := &m.climbWaits; w.caller != nil {
		if *w.caller.Of(p) != by {
			w.end(p, w.replaced)
		}
		*w.caller.Of(p) = by
	}
	m.state.Of(p).Altitude = altitude
	m.steer(p)
}

// reviewClimb ends the wait for a climb that is complete, or has nothing to go on with.
func (m *mover) reviewClimb(p *platform.Platform, isSupplied bool) {
	switch w := &m.climbWaits; {
	case w.caller == nil:
	case math.Abs(m.Rise(p.Position(), m.state.Of(p).Altitude)) <= levelSlack:
		w.end(p, 0)
	case !isSupplied:
		w.end(p, w.empty)
	}
}

func (w *climbWaits) end(p *platform.Platform, reason platform.Text) {
	w.ends.End(p, *w.caller.Of(p), climbEnd{reason})
	*w.caller.Of(p) = 0
}
