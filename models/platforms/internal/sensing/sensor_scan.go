package sensing

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/prefetch"
	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/models/platforms/internal/sortedlist"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// The laws of search.
const (
	definiteRange = "definite-range"
	inverseCube   = "inverse-cube"
)

// lawRange returns the range that follows from the law or the equation. A range R takes W²/4R from
// the sweep width W of the inverse cube law.
func (s *sensor) lawRange() float64 {
	if s.equation != nil {
		return s.equation.reach
	}
	if s.Law == inverseCube {
		return 25 * s.SweepWidth
	}
	return s.SweepWidth / 2
}

func (s *sensor) installScans() {
	if s.Stretch > 0 {
		s.turns = platform.DefinePeriodic(s.slot, "scan", sim.Interaction, s.Stretch,
			func(p *platform.Platform, turn platform.Turn) { s.scanned(p, turn.Periods) })
	} else {
		s.scan = platform.DefineEvent(s.slot, "scan", sim.Interaction,
			func(p *platform.Platform, _ sim.None) { s.scanned(p, 1) })
	}
	s.slot.Later(func() { s.mayReadContacts = s.Probability.ReadsState() })
	s.period = s.slot.Standby("every", s.Every, func(p *platform.Platform) { s.awaitScan(p) })
	s.slot.OnStart(s.startScans)
	s.slot.OnSwitch(func(p *platform.Platform, working bool) {
		if s.startScans(p); !working {
			s.lose(p, s.state.Of(p), 0)
		}
	})
}

// startScans schedules the first scan, unless one is still due from before a short pause. A scan
// that a stretch has put off is replaced, since it would stand for scans during the pause.
func (s *sensor) startScans(p *platform.Platform) {
	state := s.state.Of(p)
	isPutOff := s.turns != nil && s.turns.Due(p) < p.Now()
	if (state.Scanning && !isPutOff) || !s.slot.Working(p) {
		return
	}
	readFirst := s.period.Length
	if s.First.Given() {
		readFirst = s.First.Duration
		s.Every.Ended(p)
	}
	state.Scanning = true
	if s.turns != nil {
		s.turns.Start(p, readFirst(p))
	} else {
		s.scan.Schedule(p.Context(), readFirst(p), sim.None{})
	}
}

// awaitScan schedules the scan after one period, and returns that period.
func (s *sensor) awaitScan(p *platform.Platform) sim.Duration {
	s.First.Ended(p)
	period := max(s.period.Length(p), 1)
	if s.turns != nil {
		s.turns.Schedule(p, period)
	} else {
		s.scan.Schedule(p.Context(), period, sim.None{})
	}
	for _, tell := range s.onPeriod {
		tell(p, period)
	}
	return period
}

// scanned makes a scan that stands for a number of scans, which is 1 unless the run stretches.
func (s *sensor) scanned(p *platform.Platform, scans int) {
	state := s.state.Of(p)
	if state.Scanning = s.slot.Working(p); !state.Scanning {
		return
	}
	period := s.awaitScan(p)
	prefetch.Slice(state.Held)
	reach := s.reachNow(p, state)
	chancy := s.isChancy()
	plain := !chancy && s.Sector == 360 && !s.hasLimits() && !p.Aboard()
	var jams []jam
	if s.equation != nil {
		jams = s.equation.jams(p, s.Frequency)
	}
	near := p.Near(s.sight.groundReach(reach), s.Sees)
	for i := range state.Held {
		state.Held[i].Missed += scans
	}
	var fresh *[]keptContact
	if len(near) >= sortedlist.LongList && !(s.mayReadContacts && (s.contacts.Used() || s.nearest.Used())) {
		fresh = new([]keptContact)
	}
	for i := range near {
		other := &near[i]
		if s.equation != nil {
			s.measure(p, other, reach, jams, scans, fresh)
		} else if plain || (s.covers(p, state, other, reach) && (!chancy || s.draws(p, other, period, scans))) {
			s.detect(p, state, other, fresh)
		}
	}
	if fresh != nil {
		s.keepAll(p, state, *fresh)
	}
	switch {
	case len(state.Held) == 0 || s.LoseAfter.Word() != "":
	case s.LoseAfter.Given():
		s.lose(p, state, int(min(math.Ceil(s.LoseAfter.Of(p)), math.MaxInt32)))
	case chancy:
		s.lose(p, state, usualLoseAfter)
	default:
		s.lose(p, state, 1)
	}
	s.endScan(p, state, reach)
}

// usualLoseAfter is the default of lose_after for a sensor that detects by chance.
const usualLoseAfter = 3

// isChancy reports whether a scan may miss a platform that it covers.
func (s *sensor) isChancy() bool {
	return s.Law == inverseCube || s.Probability.Given() || (s.equation != nil && s.equation.detector.below != nil)
}

// reachNow returns the sensor's range in the current weather.
func (s *sensor) reachNow(p *platform.Platform, state *sensorState) float64 {
	if s.weather != nil {
		return min(s.rangeOf(state), s.weather.At(p.Position(), p.Now()).Visibility)
	}
	return s.rangeOf(state)
}

// hasLimits reports whether the altitude of a platform can keep the sensor from seeing it.
func (s *sensor) hasLimits() bool {
	return s.sight.horizon || s.sight.slant || s.sight.terrain != nil || s.limitsElevation()
}

func (s *sensor) limitsElevation() bool { return s.MinElevation > -90 || s.MaxElevation < 90 }

// margins returns how far a position is within a range and the two limits of elevation, in metres.
func (s *sensor) margins(w *platform.World, from, to sim.Vec, reach float64) [3]float64 {
	slant, elevation := w.Sight(from, to)
	arc := func(angle float64) float64 { return fp.Unfused(slant*angle*kinematics.RadiansPerDegree) + edgeWidth }
	return [3]float64{reach - w.Range(from, to), arc(elevation - s.MinElevation), arc(s.MaxElevation - elevation)}
}

func isWithin(margins [3]float64) bool { return min(margins[0], margins[1], margins[2]) >= 0 }

// covers reports whether a platform that Near has found is in range, in the sector and in sight,
// and is not the carrier.
func (s *sensor) covers(p *platform.Platform, state *sensorState, other *sim.Seen, reach float64) bool {
	if (s.sight.slant || s.limitsElevation()) && !isWithin(s.margins(p.World(), p.Position(), other.Position, reach)) {
		return false
	}
	if p.Rides(other.ID) || (s.Sector < 360 && !s.inSector(s.edges(p, state, other.Motion, p.Now()))) {
		return false
	}
	// What a passive sensor has in sight depends on the height of each emitter.
	return (!s.sight.horizon && s.sight.terrain == nil) || s.Passive ||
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
		chance *= s.Probability.Of(p, detection{p.Contact(other), math.Inf(1)})
	}
	return chance
}

// draws decides at random whether some scans detect a platform that they cover.
func (s *sensor) draws(p *platform.Platform, other *sim.Seen, period sim.Duration, scans int) bool {
	return p.Rand().Bernoulli(atLeastOnce(s.chance(p, other, period), scans))
}

// atLeastOnce returns the probability that any of some scans detects, given that of one scan.
func atLeastOnce(chance float64, scans int) float64 {
	if scans == 1 {
		return chance
	}
	return 1 - fp.Pow(1-chance, float64(scans))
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
