package mapdraw

import (
	"fmt"
	"image"
	"slices"
	"strings"
	"unicode"

	"github.com/simnode/simnode/internal/geo/worldmap"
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
		ground += s.names()
	}
	return report.Map{
		Title:   "Map of the scenario",
		Caption: strings.TrimSpace(s.notes()),
		SVG:     s.document(ground, s.Height, 1, ""),
		Bare:    true,
	}, err
}

// nameSize is the size of a figure's name, and nameRow the height that it takes.
const nameSize, nameRow = 140, 170

// names writes each figure's name in the middle of its points. A name that would lie over an
// earlier one moves by whole rows towards the middle of the map.
func (s *sheet) names() (svg string) {
	var taken []image.Rectangle
	for _, f := range s.outlined {
		if f.Name == "" || len(f.Points) == 0 {
			continue
		}
		name := report.Label(f.Name)
		box := s.nameBox(name, f.Points)
		step := image.Pt(0, nameRow)
		if box.Min.Y > s.Height/2 {
			step.Y = -nameRow
		}
		for slices.ContainsFunc(taken, box.Overlaps) {
			box = box.Add(step)
		}
		taken = append(taken, box)
		attributes := fmt.Sprintf(`font-size="%d" text-anchor="middle"`, nameSize)
		svg += text((box.Min.X+box.Max.X)/2, box.Min.Y+nameSize, attributes, name)
	}
	return svg
}

// nameBox returns the room for a name just above the middle of some points, and within the map.
func (s *sheet) nameBox(name string, points []sim.Vec) image.Rectangle {
	var x, y float64
	for _, p := range points {
		px, py := s.Project(p)
		x += px
		y += py
	}
	width := 0
	for _, r := range name {
		width += nameSize
		if r <= unicode.MaxLatin1 {
			width -= nameSize / 3
		}
	}
	count := float64(len(points))
	left := max(min(int(x/count)-width/2, worldmap.Width-width), 0)
	top := max(min(int(y/count)-60-nameSize, s.Height-nameRow), 0)
	return image.Rect(left, top, left+width, top+nameRow)
}
