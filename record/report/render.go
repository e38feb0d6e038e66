package report

import (
	"fmt"
	"html"
	"strings"

	"github.com/simnode/simnode/picture"
)

// The size of a plot in pixels, unless long texts make it taller.
// Two plots fit side by side on the page.
const plotWidth, plotHeight = 544, 230

// lineWidth is the width of a plotted line, in pixels.
const lineWidth = 1.75

// plot is a pair of axes with the layers that are drawn between them.
type plot struct {
	x, y   scale
	layers []layer
	// height is that of the canvas, which layOut sets.
	height float64
	// titleAbove says that layOut has put the title of y above the plot.
	titleAbove bool
}

// layer is a line or a set of marks in one colour.
type layer interface {
	// svg returns the layer's elements, once the plot is laid out.
	svg(p *plot) string
}

// point returns the pixel of a pair of values, as a path writes it.
func (p *plot) point(x, y float64) string {
	return fmt.Sprintf("%.5g,%.5g", p.x.pixel(x), p.y.pixel(y))
}

// path returns the element for a path, or "" if the path has no commands.
func path(commands, attributes string) string {
	if commands == "" {
		return ""
	}
	return `<path d="` + commands + `" ` + attributes + "/>\n"
}

// stroke returns the attributes of a line.
func stroke(colour any, width float64) string {
	return fmt.Sprintf(`fill="none" style="stroke:%v" stroke-width="%g"`, colour, width)
}

// text returns the element for a text whose baseline passes through x, y, or "" for no text.
func text(x, y float64, content, attributes string) string {
	if content == "" {
		return ""
	}
	return fmt.Sprintf(`<text x="%.5g" y="%.5g"%s>%s</text>`+"\n", x, y, attributes, html.EscapeString(content))
}

// draw lays the plot out and returns the SVG document without its opening. The colours of the axes
// and the grid are in CSS.
func (p *plot) draw(width, height float64, axisColour, gridColour string) string {
	p.layOut(width, height)
	left := p.x.start
	right := p.x.end
	bottom := p.y.start
	top := p.y.end
	var grid string
	axes := fmt.Sprintf("M%.5g,%.5gV%.5gH%.5g", left, top, bottom, right)
	for _, t := range p.x.ticks {
		x := p.x.pixel(t.Value)
		grid += fmt.Sprintf("M%.5g,%.5gV%.5g", x, bottom, top)
		axes += fmt.Sprintf("M%.5g,%.5gv%d", x, bottom, tickLength)
	}
	for _, t := range p.y.ticks {
		y := p.y.pixel(t.Value)
		grid += fmt.Sprintf("M%.5g,%.5gH%.5g", left, y, right)
		axes += fmt.Sprintf("M%.5g,%.5gh-%d", left, y, tickLength)
	}

	var b strings.Builder
	// With round caps, a lone value shows as a dot.
	b.WriteString(`<g stroke-linecap="round" stroke-linejoin="round" text-anchor="middle">` + "\n")
	b.WriteString(path(grid, stroke(gridColour, 1)) + path(axes, stroke(axisColour, 1)) + p.labels())
	for _, l := range p.layers {
		b.WriteString(l.svg(p))
	}
	return b.String() + "</g></svg>\n"
}

// render draws the plot as an inline element, whose text and grid colours follow the page's light
// or dark mode.
func (p *plot) render() ([]byte, error) {
	themed := strings.NewReplacer(picture.Paper.Fill(), `fill="none"`, picture.Ink.Fill(), `fill="currentColor"`)
	drawn := p.draw(plotWidth, plotHeight, "var(--quiet)", "var(--grid)")
	svg, err := inline([]byte(themed.Replace(picture.Start(plotWidth, int(p.height))) + drawn))
	return []byte(svg), err
}
