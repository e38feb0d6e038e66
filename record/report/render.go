package report

import (
	"bytes"
	"regexp"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgsvg"

	"github.com/simnode/simnode/picture"
)

// The size of a plot in pixels. Two plots fit side by side on the page.
const plotWidth, plotHeight = 544, 230

// lineWidth is the width of a plotted line, in pixels.
const lineWidth = 1.75

// newPlot returns an empty plot in the style of the page.
func newPlot(x, y string) *plot.Plot {
	// Measure text in a typeface that gonum includes, and enlarge it, because the reader's typeface
	// may be wider.
	measured := font.Font{Typeface: "Liberation", Variant: "Sans", Size: picture.TextSize * 1.15}
	ink := picture.Ink.Opacity(255)
	p := plot.New()
	p.BackgroundColor = nil
	p.X.Label.Text, p.Y.Label.Text = Label(x), Label(y)
	for _, axis := range []*plot.Axis{&p.X, &p.Y} {
		axis.Color, axis.Tick.Color = ink, ink
		axis.Label.TextStyle.Font, axis.Tick.Label.Font = measured, measured
		axis.Width, axis.Tick.Width, axis.Tick.Length = 1, 1, 5
		axis.Padding, axis.Label.Padding = 0, 3
	}
	p.Y.Tick.Marker = plot.TickerFunc(func(low, high float64) []plot.Tick { return ticks(low, high, niceStep((high-low)/6)) })
	grid := plotter.NewGrid()
	grid.Horizontal = draw.LineStyle{Color: picture.Rule.Opacity(255), Width: 1}
	grid.Vertical = grid.Horizontal
	p.Add(grid)
	return p
}

// centred is a canvas that anchors each text at its centre, which works for any typeface.
type centred struct{ *vgsvg.Canvas }

// FillString implements vg.Canvas.
func (c centred) FillString(f font.Face, at vg.Point, text string) {
	at.X += f.Width(text) / 2
	c.Canvas.FillString(f, at, text)
}

// document draws the plot as an SVG document in the style of package picture.
func document(p *plot.Plot, width, height int) (string, error) {
	canvas := centred{vgsvg.New(vg.Length(width), vg.Length(height))}
	area := draw.Crop(draw.New(canvas), 2, -8, 2, -6)
	spaceLabels(p, area)
	p.Draw(area)
	var b bytes.Buffer
	if _, err := canvas.WriteTo(&b); err != nil {
		return "", err
	}
	_, drawn, _ := strings.Cut(b.String(), "<g")
	// a lone value shows as a dot
	drawn = `<g stroke-linecap="round" stroke-linejoin="round"` + drawn
	drawn = regexp.MustCompile(`style="font-family:[^"]*">`).ReplaceAllLiteralString(drawn, `text-anchor="middle">`)
	return picture.Start(width, height) + drawn, nil
}

// render draws the plot as an inline element, whose text and grid colours follow the page's light
// or dark mode.
func render(p *plot.Plot) ([]byte, error) {
	svg, err := document(p, plotWidth, plotHeight)
	if err != nil {
		return nil, err
	}
	svg, err = inline([]byte(strings.NewReplacer(
		picture.Paper.Fill(), `fill="none"`,
		picture.Ink.Fill(), `fill="currentColor"`,
		"stroke:"+strings.ToUpper(picture.Ink.String()), "stroke:var(--quiet)",
		"stroke:"+strings.ToUpper(picture.Rule.String()), "stroke:var(--grid)",
	).Replace(svg)))
	return []byte(svg), err
}
