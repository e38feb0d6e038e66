package report

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

// Chart is a plot of estimates with their uncertainty.
type Chart struct {
	Title, Caption string
	X, Y           Axis
	Shape          Shape
	Curves         []Curve
}

// Shape determines how a chart's marks are drawn.
type Shape int

// The shapes.
const (
	// Bands are lines through Y, shaded from Low to High.
	Bands Shape = iota
	// Dots are at Y, with whiskers from Low to High.
	Dots
	// Boxes are Dots with a box from BoxLow to BoxHigh.
	Boxes
	// Bars are of height Y and of equal Width.
	Bars
)

// Curve is a set of marks in one colour. It is in the legend if it has a name.
type Curve struct {
	Name  string
	Marks []Mark
}

// Mark is one estimate. Values that are NaN or cannot be shown on the axes are omitted.
type Mark struct{ X, Y, Low, High, BoxLow, BoxHigh, Width float64 }

// Figure draws the chart.
func (c Chart) Figure() Figure {
	var svg []byte
	p, err := c.plot()
	if err == nil {
		svg = p.render()
	}
	f := newFigure(clip(c.Title), clip(c.Caption), svg, err)
	for i, curve := range c.Curves {
		if curve.Name != "" {
			f.Legend = append(f.Legend, newEntry(i, clip(curve.Name)))
		}
	}
	return f
}

// Picture draws the chart, without a legend, as a picture for a model's results.
func (c Chart) Picture(name string) (sim.Picture, error) {
	p, err := c.plot()
	if err != nil {
		return sim.Picture{}, err
	}
	const width, height = picture.Width, picture.Width * 3 / 8
	drawn := p.draw(width, height, picture.Ink.String(), picture.Rule.String())
	svg := picture.Start(width, int(p.height)) + drawn
	return sim.Picture{Name: name, Title: c.Title, Caption: c.Caption, SVG: []byte(svg)}, nil
}

func (c Chart) plot() (*plot, error) {
	p := &plot{}
	var xs, ys []float64
	sideBySide := c.sharesCategories()
	for i, curve := range c.Curves {
		l := markLayer{shape: c.Shape, colour: picture.Category(i)}
		for _, m := range curve.Marks {
			m = Mark{c.X.Scale(m.X), c.Y.Scale(m.Y), c.Y.Scale(m.Low), c.Y.Scale(m.High), c.Y.Scale(m.BoxLow), c.Y.Scale(m.BoxHigh), m.Width}
			if !fits(m.X) || !fits(m.Y) {
				continue
			}
			if !fits(m.High) {
				m.Low, m.High = m.Y, m.Y
			}
			if sideBySide {
				m.X += (float64(i) - fp.Unfused(float64(len(c.Curves)-1)/2)) / 12
			}
			l.marks = append(l.marks, m)
			xs = append(xs, m.X-fp.Unfused(m.Width/2), m.X+fp.Unfused(m.Width/2))
			ys = append(ys, m.Y, m.Low, m.High)
		}
		p.layers = append(p.layers, l)
	}
	if len(xs) == 0 {
		return nil, errors.New("no values to plot")
	}
	if c.Shape == Bars {
		ys = append(ys, 0)
	}
	ys = slices.DeleteFunc(ys, func(y float64) bool { return !fits(y) })
	p.x, p.y = c.X.fit(xs), c.Y.fit(ys)
	if c.Shape == Bars && slices.Min(ys) == 0 { // the bars stand on the axis
		p.y.low = 0
	}
	return p, nil
}

// sharesCategories reports whether two curves have marks in one category, where they would overlap.
func (c Chart) sharesCategories() bool {
	if c.X.Names == nil {
		return false
	}
	curveAt := map[float64]int{}
	for i, curve := range c.Curves {
		for _, m := range curve.Marks {
			if other, taken := curveAt[m.X]; taken && other != i {
				return true
			}
			curveAt[m.X] = i
		}
	}
	return false
}

func fits(x float64) bool { return math.Abs(x) <= largest }

// markLayer draws a curve. It puts all marks into three paths, which keeps the page small.
type markLayer struct {
	shape  Shape
	colour picture.Colour
	marks  []Mark
}

func (l markLayer) svg(p *plot) string {
	const manyMarks = 25 // with more marks, dots are smaller or omitted
	box := func(x, half, low, high float64) string {
		return polyline(p.point(x-half, low), p.point(x+half, low), p.point(x+half, high), p.point(x-half, high))
	}
	radius, width := 2.8, lineWidth
	if len(l.marks) > manyMarks && l.shape == Dots {
		radius, width = 1.5, 0.3
	}
	dot := fmt.Sprintf("m%g,0a%[1]g,%[1]g 0 1 0 -%[2]g,0a%[1]g,%[1]g 0 1 0 %[2]g,0", radius, 2*radius)
	var shaded, lines, solid strings.Builder
	var middle, outline []string
	for _, m := range l.marks {
		centre := p.point(m.X, m.Y)
		low := p.point(m.X, m.Low)
		high := p.point(m.X, m.High)
		switch {
		case l.shape == Bars:
			solid.WriteString(box(m.X, m.Width*0.47, 0, m.Y))
			continue
		case l.shape == Bands && len(l.marks) > 1:
			middle, outline = append(middle, centre), slices.Insert(outline, len(middle), high, low)
		default:
			lines.WriteString(polyline(low, high))
		}
		if l.shape == Boxes {
			shaded.WriteString(box(m.X, 0.3, m.BoxLow, m.BoxHigh))
		}
		if l.shape != Bands || len(l.marks) <= manyMarks {
			solid.WriteString("M" + centre + dot)
		}
	}
	return path(shaded.String()+polyline(outline...), l.colour.Fill()+` fill-opacity="0.22"`) +
		path(lines.String()+polyline(middle...), stroke(l.colour, width)) + path(solid.String(), l.colour.Fill())
}

// polyline returns the commands that join points by straight lines.
func polyline(points ...string) string {
	if len(points) == 0 {
		return ""
	}
	return "M" + strings.Join(points, " ")
}
