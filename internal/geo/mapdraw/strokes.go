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

// trace appends the strokes of a line. It leaves out those that cross a seam of the space or the
// map, or that pass far from the map.
func (s *sheet) trace(strokes []stroke, points []sim.Vec, edge int) []stroke {
	var k stroke
	low, high := s.space.Bounds.Min, s.space.Bounds.Max
	for i, p := range points {
		x, y := s.Project(p)
		if k = (stroke{k.x1, k.y1, x, y, edge}); i == 0 {
			continue
		}
		seam := s.hasCoasts() && k.length() > worldmap.Width/2 || s.space.Kind == sim.Torus &&
			(s.space.Periodic[0] && 2*math.Abs(p.X-points[i-1].X) > high.X-low.X || s.space.Periodic[1] && 2*math.Abs(p.Y-points[i-1].Y) > high.Y-low.Y)
		if !seam && max(k.x0, x) >= 0 && min(k.x0, x) <= worldmap.Width && max(k.y0, y) >= 0 && min(k.y0, y) <= float64(s.Height) && k.length() < 1e7 {
			strokes = append(strokes, k)
		}
	}
	return strokes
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
	b = fmt.Appendf(b, `<path fill="none" stroke-linecap="round" stroke-linejoin="round" %s stroke-width="%.1f" d="`, ink.Stroke(), width/10)
	x, y := 0, 0
	for j, k := range strokes {
		if len(b) > limit {
			break
		}
		near := func(toX, toY float64) bool { return max(math.Abs(toX-float64(x)), math.Abs(toY-float64(y))) < 6 }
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

// pixels is like paths, but makes an image, whose size does not grow with the strokes.
func (s *sheet) pixels(lists [][]stroke, inks []picture.Colour, width float64) string {
	palette := color.Palette{color.Transparent}
	for _, ink := range inks {
		palette = append(palette, ink.Opacity(255))
	}
	img, brush := image.NewPaletted(image.Rect(0, 0, picture.Width, s.Height/10+1), palette), int(width+5)/10
	for i, list := range lists {
		for _, k := range list {
			steps := math.Floor(k.length()/10) + 1
			for step := 0.0; step <= steps; step++ {
				x, y := int(k.x0+(k.x1-k.x0)*step/steps)/10-brush/2, int(k.y0+(k.y1-k.y0)*step/steps)/10-brush/2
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
