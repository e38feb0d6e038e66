package platform

import (
	"github.com/simnode/simnode/sim"
)

// Figure is something that the live view draws for a part. It is a line if it has Points, a link if
// it has To, and otherwise a circle or sector around the platform.
type Figure struct {
	// Layer is what the user switches it by, such as "routes", "coverage" or "links".
	Layer string
	// Points are joined by a line that starts at the platform.
	Points []sim.Vec
	// To is the platform at the other end of a link.
	To sim.EntityID
	// Radius is in metres. Width is the angle of a sector in degrees, or 0 for a circle.
	Radius, Width float64
	// Bearing is the direction of a sector's middle: from north, or if Relative from the course.
	Bearing  float64
	Relative bool
}

// Draw adds figures to the live view. The function is called only while somebody watches, from any
// goroutine, with a platform that has no Context. It must change nothing.
func (s *Slot) Draw(figures func(p *Platform) []Figure) { s.figures = append(s.figures, figures) }

// draw tells the live view how to show the scenario.
func (w *World) draw() {
	for _, t := range w.templates {
		sim.Draw(t.kind, sim.Style[core]{Label: func(_ sim.EntityID, state *core) string { return w.String(Text(state.Public.Name)) }})
	}
}
