package platform

import (
	"cmp"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// Figure is what the live view draws for a part. It is a line if it has Points, an area if
// it has an Outline, a link if it has To, and otherwise a circle or sector around the platform. It
// has the colour of the platform, and is dashed while the part is not working.
type Figure struct {
	// Layer is what the user switches it by, such as "routes", "coverage" or "links". The default
	// is the name of the part.
	Layer string
	// Label is written after the part's name on a circle, sector or area, to tell several apart.
	Label string
	// Points are joined by a line that starts at the platform.
	Points []sim.Vec
	// Outline holds the corners of an area.
	Outline []sim.Vec
	// To is the platform at the other end of a link. Links are dotted in all layers but "links".
	To sim.EntityID
	// Radius is in metres. Width is the angle of a sector in degrees, or 0 for a circle.
	Radius, Width float64
	// Bearing is the direction of a sector's middle: from north, or if Relative from the course.
	Bearing  float64
	Relative bool
	// Side, unless nil, gives it the colour of that side instead, and grey for none.
	Side *Side

	// Volume, unless nil, gives the figure a body in three dimensions. The function is called only
	// for such a view, when the Platform is no longer valid. It may return nil.
	Volume func() *sim.Volume
}

// entityName returns the name by which tables, errors and the live view show a platform.
func (w *World) entityName(id sim.EntityID) string { return w.handleText(platformName, uint64(id)) }

// Draw adds figures to the live view. The function is called only while somebody watches, from any
// goroutine, with a platform that has started and has no Context. It must change nothing.
func (s *Slot) Draw(figures func(p *Platform) []Figure) { s.figures = append(s.figures, figures) }

// DrawFixed adds circles, sectors and areas to the map of the report, for each platform that cannot
// move. The function is called after the run, with the platform as it was before it started: it has
// its position and variables, but its parts have no state. If the function reads a setting that is
// random, nothing is drawn.
func (s *Slot) DrawFixed(figures func(p *Platform) []Figure) {
	s.fixedFigures = append(s.fixedFigures, figures)
}

// sideColours gives a side that is named after a colour, such as "red", that colour. The other
// sides get the remaining colours in order. Grey is left for platforms without a side.
func sideColours(names []string) (sides []sim.Category) {
	free := slices.DeleteFunc(sim.Colours(), func(c string) bool {
		return c == "grey" || slices.Contains(names, c)
	})
	for i, name := range names {
		colour := name
		if !slices.Contains(sim.Colours(), name) {
			if len(free) == 0 {
				free = slices.DeleteFunc(sim.Colours(), func(c string) bool { return c == "grey" })
			}
			colour, free = free[0], free[1:]
		}
		sides = append(sides, sim.Category{Value: float64(i + 1), Name: name, Colour: colour})
	}
	return sides
}

// look calls read with a platform outside its events. It has no random stream, so that looking can
// never draw from the one of the run.
func (t *template) look(id sim.EntityID, state *core, now sim.Time, read func(p *Platform)) {
	p := t.world.spare.Get().(*Platform)
	p.context = nil
	p.template = t
	p.core = state
	p.watched = id
	p.frame = script.Frame{Now: now, Self: unsafe.Pointer(state), Slots: p.frame.Slots}
	read(p)
	t.world.spare.Put(p)
}

func (t *template) drawFigures(id sim.EntityID, state *core, now sim.Time, draw func(sim.Figure)) {
	if !state.Started {
		return
	}
	t.look(id, state, now, func(p *Platform) {
		for _, s := range t.slots {
			for _, figures := range s.figures {
				for _, f := range figures(p) {
					if shown := s.figure(p, f); shown.Shape != "" {
						draw(shown)
					}
				}
			}
		}
	})
}

// figure returns what the view draws for a figure of the part. It has no shape if that is nothing.
func (s *Slot) figure(p *Platform, f Figure) sim.Figure {
	shown := sim.Figure{Layer: cmp.Or(f.Layer, s.name), Volume: f.Volume}
	name := s.name
	if f.Label != "" {
		name += ": " + f.Label
	}
	switch {
	case len(f.Points) > 0:
		shown.Shape = sim.LineFigure
		shown.Points = f.Points
		shown.FromEntity = true
	case len(f.Outline) > 0:
		shown.Shape = sim.AreaFigure
		shown.Name = name
		shown.Points = f.Outline
	case f.To != 0:
		shown.Shape = sim.LinkFigure
		shown.To = f.To
		shown.Dotted = f.Layer != "links"
	case f.Radius > 0:
		shown.Shape = sim.SectorFigure
		shown.Name = name
		shown.Radius = f.Radius
		shown.Angle = f.Width
		shown.Bearing = f.Bearing
		if f.Relative {
			shown.Bearing += p.world.Course(p.Motion(), p.Now())
		}
	}
	if f.Side != nil {
		shown.Colour = slices.Insert(sideColours(p.world.sides.names), 0,
			sim.Category{Colour: "grey"})[*f.Side].Colour
	}
	if s.Failed(p) {
		shown.Tone = sim.FailedTone
	} else if !s.Working(p) {
		shown.Tone = sim.OffTone
	}
	return shown
}
