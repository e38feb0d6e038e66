package platforms

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/annex"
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
		if s.highest = max(s.highest, altitude); known && (s.hasLimits() || s.equation != nil) {
			s.drawn = append(s.drawn, drawnTarget{other, altitude})
		}
	})
	s.slot.Draw(s.figures)
}

// figures draws the cover against each target, unless it is nearly that against another.
func (s *sensor) figures(p *platform.Platform) (figures []platform.Figure) {
	state, cover := s.state.Of(p), platform.Figure{Layer: "coverage"}
	reach := s.reachNow(p, state)
	if s.Sector < 360 {
		cover.Width, cover.Bearing = s.Sector, state.Direction
		if cover.Relative = s.Relative && hasCourse(p); s.Relative && !cover.Relative {
			cover.Bearing += s.course(p, p.Now())
		}
	}
	if cover.Radius = reach; s.drawn == nil {
		*annex.Of(&cover) = s.volume(p, cover, reach)
		figures = append(figures, cover)
	}
	var reaches []float64 // of the figures that have a volume
	for _, t := range s.drawn {
		far, open := reach, s.sight
		if s.equation != nil {
			far = min(reach, s.evenRange(t.template))
		}
		open.terrain = nil
		cover.Radius, cover.Outline = s.edge(p, open, 0, t.altitude, far, 40), nil
		// The view moves a ring with its platform, but not an outline.
		if s.sight.terrain != nil && !hasCourse(p) && far > 0 {
			cover.Outline = s.outline(p, cover.Bearing, t.altitude, far)
		}
		if !slices.ContainsFunc(figures, func(f platform.Figure) bool {
			return math.Abs(f.Radius-cover.Radius) <= 0.02*f.Radius && slices.Equal(f.Outline, cover.Outline)
		}) {
			if *annex.Of(&cover) = nil; cover.Radius > 0 && !slices.Contains(reaches, far) {
				*annex.Of(&cover), reaches = s.volume(p, cover, far), append(reaches, far)
			}
			figures = append(figures, cover)
		}
	}
	for _, h := range state.Held {
		figures = append(figures, platform.Figure{Layer: "contacts", To: h.ID})
	}
	return figures
}

// evenRange returns the distance at which a template gives the signal for an even chance.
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

// edge returns how far over the ground the sensor sees an altitude along a bearing.
func (s *sensor) edge(p *platform.Platform, sight lineOfSight, bearing, altitude, reach float64, bisections int) float64 {
	w, own := p.World(), p.Position()
	sees := func(ground float64) bool {
		to := w.Ahead(own, bearing, ground)
		to.Z = altitude
		return isWithin(s.margins(w, own, to, reach)) && sight.clear(s.sight.raised(own, s.Height), sight.raised(to, s.TargetHeight), ground)
	}
	return outermost(min(sight.groundReach(reach), math.Pi*spatial.EarthRadius), bisections, sees)
}

// outermost returns the greatest distance up to most at which a sensor sees anything, or 0.
func outermost(most float64, bisections int, sees func(ground float64) bool) float64 {
	// The cover may have a hole in the middle, so the search starts from outside.
	const steps = 16
	n, step := float64(steps), most/steps
	for n > 0 && !sees(n*step) {
		n--
	}
	return boundary(n*step, min(n+1, steps)*step, bisections, sees)
}

// outline returns the border of the cover, less the shadows of the terrain that reach it.
func (s *sensor) outline(p *platform.Platform, middle, altitude, reach float64) (points []sim.Vec) {
	if s.Sector < 360 {
		points = append(points, p.Position())
	}
	const rays = 72
	for i := range rays + 1 {
		bearing := middle + fp.Unfused(s.Sector*(float64(i)/rays-0.5))
		points = append(points, p.World().Ahead(p.Position(), bearing, s.edge(p, s.sight, bearing, altitude, reach, 4)))
	}
	return points
}
