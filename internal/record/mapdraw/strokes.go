package mapdraw

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/worldmap"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

// stroke is a straight line on the map. edge is the index of the edge that it shows, if any.
type stroke struct {
	x0, y0, x1, y1 float64
	edge           int
}

func (k stroke) length() float64 { return fp.Norm(k.x1-k.x0, k.y1-k.y0) }

// toTheRight returns the stroke, moved sideways by a distance.
func (k stroke) toTheRight(distance float64) stroke {
	aside := distance / max(k.length(), 1e-9)
	x, y := fp.Unfused((k.y0-k.y1)*aside), fp.Unfused((k.x1-k.x0)*aside)
	return stroke{k.x0 + x, k.y0 + y, k.x1 + x, k.y1 + y, k.edge}
}

// layer is a list of strokes that look alike.
type layer struct {
	strokes []stroke
	ink     picture.Colour
	width   float64
}

// trace appends the strokes of a line. It leaves out those that cross a seam of the space or the
// map, or that pass far from the map.
func (s *sheet) trace(strokes []stroke, points []sim.Vec, edge int) []stroke {
	var k stroke
	for i, p := range points {
		x, y := s.Project(p)
		k = stroke{k.x1, k.y1, x, y, edge}
		if i == 0 {
			continue
		}
		crossesMapSeam := s.hasCoasts() && k.length() > worldmap.Width/2
		if !crossesMapSeam && !s.wrapsBetween(points[i-1], p) && s.mayShow(k) {
			strokes = append(strokes, k)
		}
	}
	return strokes
}

// wrapsBetween reports whether the short way from a to b crosses a seam of a torus.
func (s *sheet) wrapsBetween(a, b sim.Vec) bool {
	if s.space.Kind != sim.Torus {
		return false
	}
	low, high := s.space.Bounds.Min, s.space.Bounds.Max
	return (s.space.Periodic[0] && 2*math.Abs(b.X-a.X) > high.X-low.X) ||
		(s.space.Periodic[1] && 2*math.Abs(b.Y-a.Y) > high.Y-low.Y)
}

// mayShow reports whether the box around a stroke meets the map, and the stroke is short enough
// to draw.
func (s *sheet) mayShow(k stroke) bool {
	meetsInX := max(k.x0, k.x1) >= 0 && min(k.x0, k.x1) <= worldmap.Width
	meetsInY := max(k.y0, k.y1) >= 0 && min(k.y0, k.y1) <= float64(s.Height)
	return meetsInX && meetsInY && k.length() < 1e7
}

func (s *sheet) edges(n *sim.Network) []stroke {
	strokes := make([]stroke, 0, len(n.Edges()))
	for i, e := range n.Edges() {
		strokes = s.trace(strokes, s.way([]sim.Vec{n.Position(e.From), n.Position(e.To)}), i)
	}
	return strokes
}

// widthFor returns a width of one to three pixels at which strokes leave most of the map free.
func (s *sheet) widthFor(strokes []stroke) float64 {
	length := 1.0
	for _, k := range strokes {
		length += k.length()
	}
	return max(10, min(0.15*worldmap.Width*float64(s.Height)/length, 30))
}

// lines draws strokes of one colour, as pixels if they are many.
func (s *sheet) lines(strokes []stroke, ink picture.Colour, width float64) string {
	if svg := appendPath(nil, strokes, ink, width, lineBudget); len(svg) <= lineBudget {
		return string(svg)
	}
	return s.pixels([][]stroke{strokes}, []picture.Colour{ink}, width)
}

// paths draws each list of strokes in its ink, without detail that is finer than half a pixel.
func paths(lists [][]stroke, inks []picture.Colour, width float64) string {
	var b []byte
	for i, list := range lists {
		b = appendPath(b, list, inks[i], width, math.MaxInt)
	}
	return string(b)
}

// appendPath appends the path of some strokes, and gives up once b has more than limit bytes.
func appendPath(b []byte, strokes []stroke, ink picture.Colour, width float64, limit int) []byte {
	if len(strokes) == 0 {
		return b
	}
	b = fmt.Appendf(b,
		`<path fill="none" stroke-linecap="round" stroke-linejoin="round" %s stroke-width="%.1f" d="`,
		ink.Stroke(), width/10)
	x, y := 0, 0
	for j, k := range strokes {
		if len(b) > limit {
			break
		}
		near := func(toX, toY float64) bool {
			return max(math.Abs(toX-float64(x)), math.Abs(toY-float64(y))) < 6
		}
		if j == 0 || !near(k.x0, k.y0) {
			b = fmt.Appendf(b, "m%d% dl", int(k.x0)-x, int(k.y0)-y)
			x, y = int(k.x0), int(k.y0)
		} else if near(k.x1, k.y1) {
			continue
		}
		b = fmt.Appendf(b, "% d% d", int(k.x1)-x, int(k.y1)-y)
		x, y = int(k.x1), int(k.y1)
	}
	return append(b, `"/>`...)
}

// pixels is like paths, but draws a PNG image, whose size does not grow with the number of strokes.
func (s *sheet) pixels(lists [][]stroke, inks []picture.Colour, width float64) string {
	layers := make([]layer, len(lists))
	for i, list := range lists {
		layers[i] = layer{list, inks[i], width}
	}
	return s.paint(layers)
}

// paint draws up to 255 layers as a PNG image.
func (s *sheet) paint(layers []layer) string {
	palette := color.Palette{color.Transparent}
	for _, l := range layers {
		palette = append(palette, l.ink.Opacity(255))
	}
	img := image.NewPaletted(image.Rect(0, 0, picture.Width, s.Height/10+1), palette)
	for i, l := range layers {
		brush := int(l.width+5) / 10
		for _, k := range l.strokes {
			steps := math.Floor(k.length()/10) + 1
			for step := 0.0; step <= steps; step++ {
				x := int(k.x0+(k.x1-k.x0)*step/steps)/10 - brush/2
				y := int(k.y0+(k.y1-k.y0)*step/steps)/10 - brush/2
				for dot := range brush * brush {
					img.SetColorIndex(x+dot%brush, y+dot/brush, uint8(i+1))
				}
			}
		}
	}
	var b bytes.Buffer
	_ = png.Encode(&b, img) // the image is valid, and a Buffer does not fail
	return fmt.Sprintf(`<image width="%d" height="%d" href="data:image/png;base64,%s"/>`,
		worldmap.Width, 10*img.Rect.Dy(), base64.StdEncoding.EncodeToString(b.Bytes()))
}
