package mapdraw

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/record/report"
	"github.com/simnode/simnode/sim"
)

// maxNamed is the most figures that a map names without their names hiding it.
const maxNamed = 30

// Figures draws the scenario's areas, routes and places alone. If it has none, the result has no SVG.
func Figures(p *sim.Program) (report.Map, error) {
	places := slices.Compact(placesToShow(p, nil))
	if len(p.DrawnFigures()) == 0 || len(places) < 2 {
		return report.Map{}, nil
	}
	s := newSheet(p, p.Space, places)
	ground, err := s.ground("figures", baseBudget)
	if len(s.outlined) <= maxNamed {
		for _, f := range s.outlined {
			ground += s.nameOf(f)
		}
	}
	return report.Map{
		Title:   "Map of the scenario",
		Caption: strings.TrimSpace(s.notes()),
		SVG:     s.document(ground, s.Height, 1, ""),
		Bare:    true,
	}, err
}

// nameOf writes a figure's name in the middle of its points.
func (s *sheet) nameOf(f sim.Figure) string {
	if f.Name == "" || len(f.Points) == 0 {
		return ""
	}
	var x, y float64
	for _, p := range f.Points {
		px, py := s.Project(p)
		x += px
		y += py
	}
	count := float64(len(f.Points))
	const attributes = `font-size="140" text-anchor="middle"`
	return text(int(x/count), int(y/count)-60, attributes, report.Label(f.Name))
}
