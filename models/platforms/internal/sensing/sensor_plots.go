package sensing

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

type plotSettings struct {
	FalseAlarms platform.Number `param:"false_alarms" min:"0" max:"1000" optional:"yes" read:"use" doc:"the mean number of false alarms per scan; the number is Poisson distributed, and they are spread uniformly over the area of its range and sector"`
}

type falseAlarm struct {
	Position sim.Vec `param:"position" doc:"its apparent position, at the altitude of the sensor's platform"`
	Distance float64 `param:"distance" unit:"m" doc:"the distance to that position"`
}

// plotSignals holds the signals, besides detections, that a tracker of plots needs from a sensor.
type plotSignals struct {
	falseAlarm platform.Signal[falseAlarm]
	scanEnded  platform.Signal[sim.None]
}

func (s *sensor) declarePlots() {
	g := kinematics.GeometryOf(s.slot.World())
	s.halfWay = g.Period / 2
	if g.Earth && !g.World.Slant() {
		s.halfWay = math.Pi * spatial.EarthRadius
	}
	s.falseAlarm = platform.DefineSignal[falseAlarm](s.slot, "false_alarm",
		"a scan has reported a detection where there is no target")
	s.scanEnded = platform.DefineSignal[sim.None](s.slot, "scanned",
		"a scan has ended, after its detections and false alarms")
	if s.Follows() && s.written("false_alarms") {
		s.slot.Setting("false_alarms").Errorf("add a period, as in every: 5 s",
			"false alarms require scans")
	} else if s.hasEquation() && s.written("false_alarms") && !s.written("range") {
		s.slot.Setting("false_alarms").Warn(warning.Refused, "add a range",
			"false alarms are spread over the derived range, which changes with the targets of the scenario")
	}
}

// checkTorus refuses what needs an unambiguous direction, if the sensor sees more than halfway round.
func (s *sensor) checkTorus(reach float64) {
	errs := s.RangeError > 0 || s.BearingError > 0 || s.written("false_alarms")
	followsEdges := s.Follows() && (s.Sector < 360 || s.hasLimits())
	if reach > s.slot.World().Space().HalfPeriod() && (errs || followsEdges) {
		s.slot.Errorf("make the space larger or the range smaller",
			"a range of %g m is more than half of the torus, where directions jump; "+
				"that rules out errors and false alarms, and without scans also limits of the cover", reach)
	}
}

// endScan raises a scan's false alarms, which lie within reach, and then the signal scanEnded.
func (s *sensor) endScan(p *platform.Platform, state *sensorState, reach float64) {
	if s.FalseAlarms.Given() {
		middle := state.Direction
		half := fp.Unfused(s.Sector / 2)
		r := p.Rand()
		if s.Sector < 360 && s.Relative {
			middle += s.course(p, p.Now())
		}
		for range r.Poisson(s.FalseAlarms.Of(p)) {
			bearing := middle + r.Uniform(-half, half)
			distance := reach * math.Sqrt(r.Float64())
			at := p.World().Ahead(p.Position(), bearing, distance)
			s.falseAlarm.Raise(p, falseAlarm{at, distance})
		}
	}
	s.scanEnded.Raise(p, sim.None{})
}

// errsAlongSight reports whether range errors lie along the line of sight. Otherwise they are
// horizontal.
func (s *sensor) errsAlongSight() bool { return s.sight.slant || s.equation != nil }

// measured adds the range error to a distance. The result is reflected at 0 and at halfWay, since
// a plot at or beyond either would lose its bearing.
func (s *sensor) measured(p *platform.Platform, distance float64) float64 {
	return math.Abs(math.Remainder(p.Rand().Normal(distance, s.RangeError), 2*s.halfWay))
}

// alongSight returns the position at a bearing, elevation and slant range. It is the inverse of
// World.Sight.
func alongSight(w *platform.World, from sim.Vec, bearing, elevation, slant float64) sim.Vec {
	v := kinematics.CourseVector(elevation, slant) // X is vertical, and Y is horizontal
	if !w.Slant() {
		return w.Ahead(from.Plus(sim.Vec{Z: v.X}), bearing, v.Y)
	}
	v.X += spatial.EarthRadius + from.Z
	from.Z = v.Length() - spatial.EarthRadius
	return w.Ahead(from, bearing, spatial.EarthRadius*fp.Atan2(v.Y, v.X))
}

// faces reports whether a position is in the sector.
func (s *sensor) faces(p *platform.Platform, at sim.Vec) bool {
	return s.Sector == 360 || s.inSector(s.edges(p, s.state.Of(p), new(sim.At(at)), p.Now()))
}

// couldSee reports whether a scan covers a position.
func (s *sensor) couldSee(p *platform.Platform, at sim.Vec) bool {
	state := s.state.Of(p)
	rest := sim.At(at)
	there := sim.Seen{
		Position: at,
		Motion:   &rest,
		Distance: p.World().Space().Distance(p.Position(), at),
	}
	return there.Distance <= s.rangeOf(state) && s.covers(p, state, &there, s.rangeOf(state))
}
