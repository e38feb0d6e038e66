package report

import (
	"errors"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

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
		svg, err = render(p)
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
	svg, err := document(p, picture.Width, picture.Width*3/8)
	return sim.Picture{Name: name, Title: c.Title, Caption: c.Caption, SVG: []byte(svg)}, err
}

func (c Chart) plot() (*plot.Plot, error) {
	p := newPlot(c.X.Label, c.Y.Label)
	var xs, ys []float64
	for i, curve := range c.Curves {
		l := layer{shape: c.Shape, colour: picture.Category(i)}
		for _, m := range curve.Marks {
			m = Mark{c.X.Scale(m.X), c.Y.Scale(m.Y), c.Y.Scale(m.Low), c.Y.Scale(m.High), c.Y.Scale(m.BoxLow), c.Y.Scale(m.BoxHigh), m.Width}
			if !fits(m.X) || !fits(m.Y) {
				continue
			}
			if !fits(m.High) {
				m.Low, m.High = m.Y, m.Y
			}
			if c.X.Names != nil { // place the curves side by side within a category
				m.X += (float64(i) - float64(len(c.Curves)-1)/2) / 12
			}
			l.marks, xs, ys = append(l.marks, m), append(xs, m.X-m.Width/2, m.X+m.Width/2), append(ys, m.Y, m.Low, m.High)
		}
		p.Add(l)
	}
	if len(xs) == 0 {
		return nil, errors.New("no values to plot")
	}
	c.X.fit(&p.X, xs)
	c.Y.fit(&p.Y, slices.DeleteFunc(ys, func(y float64) bool { return !fits(y) }))
	if c.Shape == Bars {
		p.Y.Min = 0
	}
	return p, nil
}

func fits(x float64) bool { return math.Abs(x) <= largest }

// layer draws a curve. Unlike gonum's plotters it puts all marks into three paths, which keeps the
// page small.
type layer struct {
	shape  Shape
	colour picture.Colour
	marks  []Mark
}

// Plot implements plot.Plotter.
func (l layer) Plot(c draw.Canvas, p *plot.Plot) {
	const manyMarks = 25 // with more marks, dots are smaller or omitted
	toX, toY := p.Transforms(&c)
	at := func(x, y float64) vg.Point {
		if !fits(y) { // such as the negative end of an interval on a logarithmic axis
			y = p.Y.Min
		}
		return vg.Point{X: toX(x), Y: toY(y)}
	}
	box := func(x, half, low, high float64) vg.Path {
		return vg.Rectangle{Min: at(x-half, low), Max: at(x+half, high)}.Path()
	}
	radius, width := vg.Length(2.8), vg.Length(lineWidth)
	if len(l.marks) > manyMarks && l.shape == Dots {
		radius, width = 1.5, 0.3
	}
	var shaded, lines, solid vg.Path
	var middle, outline []vg.Point
	for _, m := range l.marks {
		centre, low, high := at(m.X, m.Y), at(m.X, m.Low), at(m.X, m.High)
		switch {
		case l.shape == Bars:
			solid = append(solid, box(m.X, m.Width*0.47, 0, m.Y)...)
			continue
		case l.shape == Bands && len(l.marks) > 1:
			middle, outline = append(middle, centre), slices.Insert(outline, len(middle), high, low)
		default:
			lines = append(lines, polyline(low, high)...)
		}
		if l.shape == Boxes {
			shaded = append(shaded, box(m.X, 0.3, m.BoxLow, m.BoxHigh)...)
		}
		if l.shape != Bands || len(l.marks) <= manyMarks {
			solid.Move(centre.Add(vg.Point{X: radius}))
			solid.Arc(centre, radius, 0, 2*math.Pi)
		}
	}
	c.SetColor(l.colour.Opacity(0x38))
	c.Fill(append(shaded, polyline(outline...)...))
	c.SetLineStyle(draw.LineStyle{Color: l.colour.Opacity(255), Width: width})
	c.Stroke(append(lines, polyline(middle...)...))
	c.Fill(solid)
}

// polyline joins points by straight lines.
func polyline(points ...vg.Point) (path vg.Path) {
	for i, point := range points {
		if i == 0 {
			path.Move(point)
		} else {
			path.Line(point)
		}
	}
	return path
}
