package mapdraw

import (
	"fmt"
	"image"
	"slices"
	"unicode"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/geo/worldmap"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/record/report"
	"github.com/simnode/simnode/sim"
)

// maxNamed is the most figures that a map names without their names hiding it.
const maxNamed = 40

// names writes the names of the figures and the stations, once for each size of screen.
func (s *sheet) names() string {
	named := slices.DeleteFunc(slices.Concat(s.stations, s.outlined), func(f sim.Figure) bool {
		return f.Name == "" || len(f.Points) == 0
	})
	// Names of points stand close to their marks, so they choose first.
	slices.SortStableFunc(named, func(a, b sim.Figure) int { return min(len(a.Points), 2) - min(len(b.Points), 2) })
	if len(named) > maxNamed {
		named = slices.DeleteFunc(named, func(f sim.Figure) bool { return f.Layer == declared.StationLayer })
	}
	if len(named) > maxNamed {
		named = nil
	}
	return s.lettering(named, "wide-names", 150) + s.lettering(named, "narrow-names", 310)
}

// lettering writes each name beside its figure, in letters of a size. It leaves out a name for
// which the marks and the earlier names have left no room.
func (s *sheet) lettering(named []sim.Figure, class string, size int) string {
	svg := fmt.Sprintf(`<g class="%s" font-size="%d" text-anchor="middle" %s stroke-width="3" `+
		`stroke-opacity="0.8" stroke-linejoin="round" paint-order="stroke">`, class, size, picture.Paper.Stroke())
	var taken []image.Rectangle
	for _, f := range named {
		if len(f.Points) == 1 {
			mark := s.anchor(f)
			taken = append(taken, image.Rectangle{mark, mark}.Inset(-size/5))
		}
	}
	whole := image.Rect(0, 0, worldmap.Width, s.Height)
	for _, f := range named {
		name := report.Shorten(f.Name, 30)
		for _, box := range boxesAround(s.anchor(f), textWidth(name, size), size) {
			if box.In(whole) && !slices.ContainsFunc(taken, box.Overlaps) {
				taken = append(taken, box)
				svg += text((box.Min.X+box.Max.X)/2, box.Max.Y-size/4, nameInk(f).Fill(), name)
				break
			}
		}
	}
	return svg + "</g>"
}

func nameInk(f sim.Figure) picture.Colour {
	if f.Layer == declared.StationLayer {
		return picture.Ink
	}
	return outlineInk()
}

// anchor returns the point that a figure's name belongs to: the middle of the middle leg of a line,
// or else the middle of the figure's points.
func (s *sheet) anchor(f sim.Figure) image.Point {
	points := f.Points
	if f.Shape == sim.LineFigure {
		points = points[len(points)/2-1:][:2]
	}
	var x, y float64
	for _, p := range points {
		px, py := s.Project(p)
		x += px
		y += py
	}
	count := float64(len(points))
	return image.Pt(int(x/count), int(y/count))
}

// boxesAround returns the rooms for a name around a point, the best first.
func boxesAround(at image.Point, width, size int) (boxes []image.Rectangle) {
	height := size * 11 / 10
	gap := size / 2
	centred := image.Rect(-width/2, -height/2, width/2, height/2).Add(at)
	x := width/2 + gap
	y := height/2 + gap
	for _, offset := range []image.Point{
		{0, -y}, {0, y}, {x, 0}, {-x, 0}, {x, -y}, {-x, -y}, {x, y}, {-x, y}, {0, -y - height}, {0, y + height},
	} {
		boxes = append(boxes, centred.Add(offset))
	}
	return boxes
}

// textWidth estimates the width of a text.
func textWidth(line string, size int) (width int) {
	for _, r := range line {
		width += size
		if r <= unicode.MaxLatin1 {
			width -= size * 2 / 5
		}
	}
	return width
}
