package sensing

import (
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// drawnTarget is a template that the sensor sees, at the greatest of its known altitudes.
type drawnTarget struct {
	template platform.Template
	altitude float64
}

func (s *sensor) declareFigures() {
	s.slot.Meets(s.Sees, func(other platform.Template, _, _ float64) {
		altitude, known := s.slot.World().Ceiling(other)
		s.highest = max(s.highest, altitude)
		if known && (s.hasLimits() || s.equation != nil) {
			s.drawn = append(s.drawn, drawnTarget{other, altitude})
		}
	})
	s.slot.Draw(s.figures)
	s.slot.DrawFixed(func(p *platform.Platform) []platform.Figure {
		initial := sensorState{Range: s.Range.Of(p)}
		return s.coverage(p, s.rangeOf(&initial), s.Direction.Of(p))
	})
}

// figures returns the sensor's coverage, and lines to its contacts.
func (s *sensor) figures(p *platform.Platform) []platform.Figure {
	state := s.state.Of(p)
	figures := s.coverage(p, s.reachNow(p, state), state.Direction)
	for _, h := range state.Held {
		if !h.IsGapInState() {
			figures = append(figures, platform.Figure{Layer: "contacts", To: h.ID})
		}
	}
	return figures
}

// coverage returns what the sensor covers of each target template. Templates whose coverages are
// nearly the same share one figure.
func (s *sensor) coverage(p *platform.Platform, reach, direction float64) (figures []platform.Figure) {
	cover := platform.Figure{Layer: "coverage"}
	if s.Sector < 360 {
		cover.Width = s.Sector
		cover.Bearing = direction
		cover.Relative = s.Relative && kinematics.HasCourse(p)
		if s.Relative && !cover.Relative {
			cover.Bearing += s.course(p, p.Now())
		}
	}
	cover.Radius = reach
	if s.drawn == nil {
		cover.Volume = s.volume(p, cover, reach)
		figures = append(figures, cover)
	}
	var reaches []float64 // of the figures that have a volume
	for _, t := range s.drawn {
		far, open := reach, s.sight
		if s.equation != nil {
			far = min(reach, s.evenRange(t.template))
		}
		open.terrain = nil
		cover.Radius = s.edge(p, open, 0, t.altitude, far, 40)
		cover.Outline = nil
		// The view moves a ring with its platform, but not an outline.
		if s.sight.terrain != nil && !kinematics.HasCourse(p) && far > 0 {
			cover.Outline = s.outline(p, cover.Bearing, t.altitude, far)
		}
		cover.Label = p.World().TemplateName(t.template)
		same := slices.IndexFunc(figures, func(f platform.Figure) bool {
			return math.Abs(f.Radius-cover.Radius) <= 0.02*f.Radius &&
				slices.Equal(f.Outline, cover.Outline)
		})
		if same >= 0 {
			figures[same].Label += ", " + cover.Label
			continue
		}
		cover.Volume = nil
		if cover.Radius > 0 && !slices.Contains(reaches, far) {
			cover.Volume = s.volume(p, cover, far)
			reaches = append(reaches, far)
		}
		figures = append(figures, cover)
	}
	if s.equation != nil && s.equation.jammers != nil {
		for i := range figures {
			figures[i].Label = strings.TrimSpace(figures[i].Label + " (without jamming)")
		}
	}
	return figures
}

// evenRange returns the distance at which a scan detects a template with a probability of one half.
func (s *sensor) evenRange(of platform.Template) (far float64) {
	q := s.equation
	if !s.Passive {
		return q.rangeFor(q.crossSections[of], q.least)
	}
	for _, e := range q.hears {
		if e.slot.Template() == of {
			far = max(far, e.reach(q.least*q.noise/s.gainFor(e)))
		}
	}
	return far
}

// edge returns the greatest ground distance along a bearing at which the sensor sees a target at
// the given altitude.
func (s *sensor) edge(
	p *platform.Platform, sight lineOfSight, bearing, altitude, reach float64, bisections int,
) float64 {
	w, own := p.World(), p.Position()
	sees := func(ground float64) bool {
		to := w.Ahead(own, bearing, ground)
		to.Z = altitude
		return isWithin(s.margins(w, own, to, reach)) &&
			sight.clear(s.sight.raised(own, s.Height), sight.raised(to, s.TargetHeight), ground)
	}
	return outermost(min(sight.groundReach(reach), math.Pi*spatial.EarthRadius), bisections, sees)
}

// outermost returns the greatest ground distance at which the sensor sees, searching from 0 to
// most. It returns 0 if the sensor sees nothing.
func outermost(most float64, bisections int, sees func(ground float64) bool) float64 {
	// The cover may have a hole in the middle, so the search starts from outside.
	const steps = 16
	n := float64(steps)
	step := most / steps
	for n > 0 && !sees(n*step) {
		n--
	}
	return boundary(n*step, min(n+1, steps)*step, bisections, sees)
}

// outline returns the border of the coverage, which moves inward where terrain hides the rim.
func (s *sensor) outline(p *platform.Platform, middle, altitude, reach float64) (points []sim.Vec) {
	if s.Sector < 360 {
		points = append(points, p.Position())
	}
	const rays = 72
	for i := range rays + 1 {
		bearing := middle + fp.Unfused(s.Sector*(float64(i)/rays-0.5))
		ground := s.edge(p, s.sight, bearing, altitude, reach, 4)
		points = append(points, p.World().Ahead(p.Position(), bearing, ground))
	}
	return points
}

// volumeRings is the number of steps in a volume from its centre to its rim.
// volumeRays is the number of steps across the volume's sector, if there is terrain.
const volumeRings, volumeRays = 16, 48

// volume returns the function that computes the space within a reach that the sensor covers. The
// space ends at the greatest altitude that the sensor or one of its targets is known to have.
func (s *sensor) volume(
	p *platform.Platform, cover platform.Figure, reach float64,
) func() *sim.Volume {
	w := p.World()
	own := p.Position()
	bearing := cover.Bearing
	if cover.Relative {
		bearing += w.Course(p.Motion(), p.Now())
	}
	return func() *sim.Volume {
		span := func(ground float64) (floor, ceiling float64) {
			return s.altitudesSeen(w, own, ground, reach)
		}
		far := outermost(min(s.sight.groundReach(reach), math.Pi*spatial.EarthRadius), 16,
			func(ground float64) bool {
				floor, ceiling := span(ground)
				return floor < ceiling
			})
		if far == 0 {
			return nil
		}
		v := &sim.Volume{Bearing: bearing, Angle: s.Sector, Floors: [][]float32{nil}}
		for i := range volumeRings + 1 {
			// The rings are closer at the rim, where a dome is steep.
			ground := far * fp.Sin(math.Pi/2*float64(i)/volumeRings)
			floor, ceiling := span(ground)
			v.Distances = append(v.Distances, float32(ground))
			v.Ceilings = append(v.Ceilings, float32(ceiling))
			v.Floors[0] = append(v.Floors[0], float32(min(floor, ceiling)))
		}
		if s.sight.terrain != nil {
			v.Floors = s.shadowedFloors(w, own, v)
		}
		return v
	}
}

// altitudesSeen returns the least and the greatest altitude that the sensor sees at a ground
// distance, ignoring terrain. If the sensor sees nothing there, floor >= ceiling.
func (s *sensor) altitudesSeen(
	w *platform.World, own sim.Vec, ground, reach float64,
) (floor, ceiling float64) {
	to := w.Ahead(own, 0, ground)
	open := s.sight
	nearest := own.Z
	open.terrain = nil
	if w.Slant() {
		angle := ground / spatial.EarthRadius
		nearest = fp.Unfused((spatial.EarthRadius+own.Z)*fp.Cos(angle)) - spatial.EarthRadius
	}
	antenna := s.sight.raised(own, s.Height)
	bottom := min(own.Z, 0)
	top := max(own.Z, s.highest)
	ceiling = boundary(bottom, top, 20, func(z float64) bool {
		to.Z = z
		m := s.margins(w, own, to, reach+edgeWidth)
		return (m[0] >= 0 || z < nearest) && m[2] >= 0
	})
	floor = boundary(top, bottom, 20, func(z float64) bool {
		to.Z = z
		m := s.margins(w, own, to, reach+edgeWidth)
		return (m[0] >= 0 || z > nearest) && m[1] >= 0 &&
			open.clear(antenna, open.raised(to, s.TargetHeight), ground)
	})
	return floor, ceiling
}

// shadowedFloors returns the floors of a volume along each ray, raised out of the terrain and its
// shadows.
func (s *sensor) shadowedFloors(
	w *platform.World, own sim.Vec, v *sim.Volume,
) (floors [][]float32) {
	antenna := s.sight.raised(own, s.Height)
	terrain := s.sight.terrain
	for ray := range volumeRays + 1 {
		row := make([]float32, len(v.Distances))
		for i, ground := range v.Distances {
			bearing := v.Bearing + fp.Unfused(v.Angle*(float64(ray)/volumeRays-0.5))
			to := w.Ahead(own, bearing, float64(ground))
			sees := func(z float64) bool {
				return terrain.Clear(antenna, sim.Vec{X: to.X, Y: to.Y, Z: z + s.TargetHeight})
			}
			floor := max(float64(v.Floors[0][i]), terrain.Height(to))
			ceiling := float64(v.Ceilings[i])
			if floor < ceiling && !sees(floor) {
				floor = boundary(ceiling, floor, 7, sees)
			}
			row[i] = float32(min(floor, ceiling))
		}
		floors = append(floors, row)
	}
	return floors
}
