package platforms

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/prefetch"
	"github.com/simnode/simnode/sim"
)

// The laws of search.
const (
	definiteRange = "definite-range"
	inverseCube   = "inverse-cube"
)

// lawRange returns the range that follows from the law. A range R takes W²/4R from the sweep width
// W of the inverse cube law.
func (s *sensor) lawRange() float64 {
	if s.Law == inverseCube {
		return 25 * s.SweepWidth
	}
	return s.SweepWidth / 2
}

func (s *sensor) installScans() {
	s.scan = platform.DefineEvent(s.slot, "scan", sim.Interaction, s.scanned)
	s.slot.OnStart(s.startScans)
	s.slot.OnSwitch(func(p *platform.Platform, working bool) {
		if s.startScans(p); !working {
			s.lose(p, s.state.Of(p), 0)
		}
	})
}

// startScans schedules the first scan, unless one is still due from before a short pause.
func (s *sensor) startScans(p *platform.Platform) {
	state := s.state.Of(p)
	if state.Scanning || !s.slot.Working(p) {
		return
	}
	first := s.First
	if !first.Given() {
		first = s.Every
	}
	state.Scanning = true
	s.scan.Schedule(p.Context(), first.Duration(p), sim.None{})
}

func (s *sensor) scanned(p *platform.Platform, _ sim.None) {
	state := s.state.Of(p)
	if state.Scanning = s.slot.Working(p); !state.Scanning {
		return
	}
	period := max(s.Every.Duration(p), 1)
	s.scan.Schedule(p.Context(), period, sim.None{})
	prefetch.Slice(state.Held)
	reach := s.rangeOf(state)
	if s.weather != nil {
		reach = min(reach, s.weather.At(p.Position(), p.Now()).Visibility)
	}
	chancy := s.Law == inverseCube || s.Probability.Given()
	plain := !chancy && s.Sector == 360 && !s.sight.horizon && s.sight.terrain == nil
	near := p.Near(reach, s.Sees)
	for i := range state.Held {
		state.Held[i].Missed++
	}
	for i := range near {
		if other := &near[i]; plain || s.covers(p, state, other) && (!chancy || p.Rand().Bernoulli(s.chance(p, other, period))) {
			s.detect(p, state, other)
		}
	}
	switch {
	case len(state.Held) == 0 || s.LoseAfter.Word() != "":
	case s.LoseAfter.Given():
		s.lose(p, state, int(min(math.Ceil(s.LoseAfter.Of(p)), math.MaxInt32)))
	case chancy:
		s.lose(p, state, 3)
	default:
		s.lose(p, state, 1)
	}
	s.endScan(p, state, reach)
}

// covers reports whether a platform within the range is in the sector and in sight.
func (s *sensor) covers(p *platform.Platform, state *sensorState, other *sim.Seen) bool {
	if s.Sector < 360 && !s.inSector(s.edges(p, state, other.Motion, p.Now())) {
		return false
	}
	return !s.sight.horizon && s.sight.terrain == nil ||
		s.sight.clear(s.sight.raised(p.Position(), s.Height), s.sight.raised(other.Position, s.TargetHeight), other.Distance)
}

// chance returns the probability that a scan detects a platform that it covers.
func (s *sensor) chance(p *platform.Platform, other *sim.Seen, period sim.Duration) float64 {
	chance := 1.0
	if r := other.Distance; s.Law == inverseCube && r > 0 {
		speed := s.SweepSpeed
		if speed == 0 {
			speed = groundVelocity(p.World(), p.Motion(), p.Now()).Plus(groundVelocity(p.World(), *other.Motion, p.Now()).Times(-1)).Length()
		}
		chance = 1 - fp.Exp(-s.SweepWidth*s.SweepWidth*speed*period.Seconds()/(8*math.Pi*r*r*r))
	}
	if s.Probability.Given() {
		chance *= s.Probability.Of(p, p.Contact(other))
	}
	return chance
}

// groundVelocity returns the velocity of a motion in m/s to the east and to the north.
func groundVelocity(w *platform.World, m sim.Motion, t sim.Time) sim.Vec {
	v := w.Space().Velocity(m, t)
	if w.Space().Spec().Kind == sim.Earth {
		sin, cos := fp.Sincos(v.X * (math.Pi / 180))
		return sim.Vec{X: sin, Y: cos}.Times(v.Y)
	}
	return sim.Vec{X: v.X, Y: v.Y}
}
