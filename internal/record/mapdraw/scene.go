package mapdraw

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/formats/opening"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

// scenery is what setup knows of a scenario's platforms.
type scenery struct {
	stations, reach, tracks []sim.Figure
	// partial names the layers that had too many figures to show them all.
	partial []string
}

func sceneryOf(p *sim.Program) (s scenery) {
	if p.Scenery() == nil || p.Space.Kind == sim.NoSpace {
		return s
	}
	var figures []sim.Figure
	figures, s.partial = p.Scenery()()
	for _, f := range figures {
		switch f.Layer {
		case declared.StationLayer:
			s.stations = append(s.stations, f)
		case declared.TrackLayer:
			s.tracks = append(s.tracks, f)
		default:
			s.reach = append(s.reach, f)
		}
	}
	return s
}

// The colours of a scene. They differ from those of the discs, which lie on top.
func outlineInk() picture.Colour { return picture.Category(0) }
func reachInk() picture.Colour   { return picture.Category(1) }
func trackInk() picture.Colour   { return picture.Category(2) }

// newScene returns a sheet that covers the scenario's networks, figures and scenery, and some more
// places. It returns nil if all that is in one place.
func newScene(p *sim.Program, places []sim.Vec) *sheet {
	s := unframedSheet(p, p.Space)
	s.scenery = sceneryOf(p)
	s.covered = slices.Concat(places, networkPlaces(p))
	for _, f := range slices.Concat(s.outlined, s.stations, s.reach, s.tracks) {
		if f.Shape == sim.SectorFigure {
			f.Points = slices.Concat(s.rings(f)...)
		}
		s.covered = append(s.covered, f.Points...)
	}
	isElsewhere := func(at sim.Vec) bool { return at.X != s.covered[0].X || at.Y != s.covered[0].Y }
	if !slices.ContainsFunc(s.covered, isElsewhere) {
		return nil
	}
	s.frame(s.covered)
	if s.hasScene() {
		s.Widen(0.6) // so that the map fits on the first screen with its legend
	}
	return s
}

// networkPlaces returns a sample of the nodes of the networks in the scenario's space.
func networkPlaces(p *sim.Program) (places []sim.Vec) {
	for _, n := range p.DrawnNetworks() {
		if !n.HasPositions() || n.Space.Kind != p.Space.Kind {
			continue
		}
		stride := 1 + n.Nodes()/5000
		for node := 0; node < n.Nodes(); node += stride {
			places = append(places, n.Position(node))
		}
	}
	return places
}

// hasScene reports whether the scenario has put anything of its own on the sheet.
func (s *sheet) hasScene() bool {
	return len(s.outlined)+len(s.stations)+len(s.reach)+len(s.tracks) > 0
}

// Scene draws the scenario without observations. If it has nothing to show, the result has no SVG.
func Scene(p *sim.Program) (report.Map, error) {
	s := newScene(p, nil)
	if s == nil || !s.hasScene() {
		return report.Map{}, nil
	}
	ground, err := s.ground("figures", baseBudget)
	return report.Map{
		Title:   "Map of the scenario",
		Caption: strings.TrimSpace(s.caveats()),
		Legend:  s.legend(),
		SVG:     s.document(narrowStyle+ground+s.names(), s.Height, 1, ""),
		Bare:    len(s.reach)+len(s.tracks) == 0,
	}, err
}

// drawScenery draws the reach of the fixed sensors, the tracks over it, and then the stations.
func (s *sheet) drawScenery() (svg string) {
	if len(s.reach) > 0 {
		budget := lineBudget
		opacity := max(0.1/float64(1+len(s.reach)/4), 0.01) // many overlap
		svg += s.figures(s.reach, reachInk(), opacity, &budget)
	}
	var strokes []stroke
	for _, f := range s.tracks {
		strokes = s.trace(strokes, s.way(f.Points), 0)
	}
	if len(strokes) > 0 {
		opacity := max(0.9-float64(len(s.tracks))/200, 0.35)
		svg += fmt.Sprintf(`<g opacity="%.2f">%s</g>`, opacity, s.lines(strokes, trackInk(), 10))
	}
	return svg + s.marks(s.stations, picture.Ink)
}

// marks draws a dot with a rim at the first point of each figure.
func (s *sheet) marks(figures []sim.Figure, ink picture.Colour) string {
	var dots []stroke
	for _, f := range figures {
		x, y := s.Project(f.Points[0])
		dots = append(dots, stroke{x, y, x, y, 0})
	}
	return s.lines(dots, picture.Paper, 85) + s.lines(dots, ink, 55)
}

// legend says what the colours of the scene stand for.
func (s *sheet) legend() (keys []opening.Key) {
	add := func(figures []sim.Figure, ink picture.Colour, name string) {
		if len(figures) > 0 {
			keys = append(keys, opening.Key{Colour: ink.String(), Name: name})
		}
	}
	add(s.stations, picture.Ink, declared.StationLayer)
	add(s.reach, reachInk(), "reach of fixed sensors")
	add(s.tracks, trackInk(), declared.TrackLayer)
	var layers []string
	for _, f := range s.outlined {
		if layer := report.Label(f.Layer); len(layers) < 5 && !slices.Contains(layers, layer) {
			layers = append(layers, layer)
		}
	}
	add(s.outlined, outlineInk(), strings.Join(layers, ", "))
	return keys
}

// narrowStyle keeps a map that fills its picture legible on a narrow screen. It swaps the names for
// larger ones, and enlarges the heading, the legend and the scale.
const narrowStyle = `<style>.narrow-names{display:none}@media (max-width:36rem){` +
	`.wide-names{display:none}.narrow-names{display:inline}` +
	`.picture:has(.wide-names) .grows{transform:scale(2)}` +
	`.picture:has(.wide-names)>text{font-size:24px}}</style>`
