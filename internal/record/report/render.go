package report

import (
	"fmt"
	"html"
	"math"
	"strconv"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/picture"
)

// The size of a plot in pixels, unless long texts make it taller.
// Two plots fit side by side on the page.
const plotWidth, plotHeight = 544, 230

// lineWidth is the width of a plotted line, in pixels.
const lineWidth = 1.75

// namespace is the attribute that an SVG document needs, and an element of the page does not.
const namespace = ` xmlns="http://www.w3.org/2000/svg"`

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
	return pixelText(p.x.pixel(x)) + "," + pixelText(p.y.pixel(y))
}

// pixelText returns a coordinate as appendPixel writes it.
func pixelText(pixel float64) string { return string(appendPixel(make([]byte, 0, 16), pixel)) }

// appendPixel appends a coordinate as %.5g writes it. It writes the usual ones with integers, since
// formatting the many floats of a line would take a good part of the time of a small run.
func appendPixel(commands []byte, pixel float64) []byte {
	perPixel := 100
	if pixel < 100 {
		perPixel = 1000
	}
	scaled := fp.Unfused(pixel * float64(perPixel))
	rounded := math.Round(scaled)
	isUsual := pixel >= 10 && pixel < 1000
	if isTie := rounded-scaled == 0.5; isTie || !isUsual {
		return strconv.AppendFloat(commands, pixel, 'g', 5, 64)
	}
	commands = strconv.AppendInt(commands, int64(rounded)/int64(perPixel), 10)
	decimals := int(rounded) % perPixel
	if decimals > 0 {
		commands = append(commands, '.')
	}
	for place := perPixel / 10; decimals > 0; place /= 10 {
		commands = append(commands, '0'+byte(decimals/place))
		decimals %= place
	}
	return commands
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
	return `<text x="` + pixelText(x) + `" y="` + pixelText(y) + `"` + attributes + ">" + html.EscapeString(content) + "</text>\n"
}

// draw lays the plot out and returns the SVG document without its opening. The colours of the axes
// and the grid are in CSS.
func (p *plot) draw(width, height float64, axisColour, gridColour string) string {
	p.layOut(width, height)
	left := pixelText(p.x.start)
	right := pixelText(p.x.end)
	bottom := pixelText(p.y.start)
	top := pixelText(p.y.end)
	var grid string
	axes := "M" + left + "," + top + "V" + bottom + "H" + right
	for _, t := range p.x.ticks {
		start := "M" + pixelText(p.x.pixel(t.Value)) + "," + bottom
		grid += start + "V" + top
		axes += start + "v" + strconv.Itoa(tickLength)
	}
	for _, t := range p.y.ticks {
		start := "M" + left + "," + pixelText(p.y.pixel(t.Value))
		grid += start + "H" + right
		axes += start + "h-" + strconv.Itoa(tickLength)
	}

	parts := []string{
		// With round caps, a lone value shows as a dot.
		`<g stroke-linecap="round" stroke-linejoin="round" text-anchor="middle">` + "\n",
		path(grid, stroke(gridColour, 1)), path(axes, stroke(axisColour, 1)), p.labels(),
	}
	for _, l := range p.layers {
		parts = append(parts, l.svg(p))
	}
	return strings.Join(append(parts, "</g></svg>\n"), "")
}

// render draws the plot as an inline element, whose text and grid colours follow the page's light
// or dark mode. A plot needs no check by inline, since all its texts are printable and escaped.
func (p *plot) render() []byte {
	drawn := p.draw(plotWidth, plotHeight, "var(--quiet)", "var(--grid)")
	start := picture.Start(plotWidth, int(p.height))
	start = strings.Replace(start, namespace, "", 1)
	start = strings.Replace(start, picture.Paper.Fill(), `fill="none"`, 1)
	start = strings.Replace(start, picture.Ink.Fill(), `fill="currentColor"`, 1)
	return []byte(start + strings.TrimSpace(drawn))
}
