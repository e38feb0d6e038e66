package mapdraw

import (
	"fmt"
	"image"
	"slices"
	"unicode"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/geo/worldmap"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

// maxNamed is the most figures that get names. More names would hide the map.
const maxNamed = 40

// names writes the names of the scene, once for each size of screen. It repeats the marks of the
// named points, which discs may hide.
func (s *sheet) names() (svg string) {
	var named []sim.Figure
	for _, list := range [][]sim.Figure{s.outlined, s.stations, s.reach} {
		list = slices.DeleteFunc(slices.Clone(list), func(f sim.Figure) bool {
			return f.Name == "" || len(f.Points) == 0
		})
		if len(named)+len(list) <= maxNamed {
			named = append(named, list...)
		}
	}
	slices.SortStableFunc(named, func(a, b sim.Figure) int { return namingOrder(a) - namingOrder(b) })
	for _, f := range slices.Backward(named) {
		if f.Shape == sim.PointFigure {
			svg += s.marks([]sim.Figure{f}, nameInk(f))
		}
	}
	return svg + s.lettering(named, "wide-names", 150) + s.lettering(named, "narrow-names", 310)
}

// namingOrder is lowest for the figures whose names are placed first. Points come before lines and
// areas, since the name of a point is useful only close to its mark.
func namingOrder(f sim.Figure) int {
	switch {
	case f.Layer == declared.StationLayer:
		return 0
	case f.Shape == sim.PointFigure:
		return 1
	}
	return 2
}

// lettering writes each name beside its figure, in letters of a size. It leaves out a name for
// which the marks and the earlier names have left no room.
func (s *sheet) lettering(named []sim.Figure, class string, size int) string {
	svg := fmt.Sprintf(`<g class="%s" font-size="%d" text-anchor="middle" %s stroke-width="4" `+
		`stroke-linejoin="round" paint-order="stroke">`, class, size, picture.Paper.Stroke())
	var taken []image.Rectangle
	for _, f := range named {
		if f.Shape == sim.PointFigure {
			mark := s.anchor(f)
			taken = append(taken, image.Rectangle{mark, mark}.Inset(-size/5))
		}
	}
	whole := image.Rect(0, 0, worldmap.Width, s.Height)
	for _, f := range named {
		name := report.Shorten(f.Name, 40)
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
	switch {
	case f.Layer == declared.StationLayer:
		return picture.Ink
	case f.Shape == sim.SectorFigure:
		return picture.Category(6) // the colour of the reach is too light for letters
	}
	return outlineInk()
}

// anchor returns the point beside which a figure's name is written: the middle of a line's middle
// leg, the middle of a sector's rim, or else the mean of the figure's points.
func (s *sheet) anchor(f sim.Figure) image.Point {
	points := f.Points
	if f.Shape == sim.SectorFigure {
		points = s.rings(f)[0]
	}
	if f.Shape == sim.LineFigure || f.Shape == sim.SectorFigure {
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

// boxesAround returns the candidate rectangles for a name around a point, the best first.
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
