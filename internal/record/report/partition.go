package report

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

// Partition is a drawing of the regions, coloured by load, with north or +y up. A three-dimensional
// space is sliced at half its height. The sheets of a map are drawn side by side.
type Partition struct {
	Title, Caption string
	// Map is nil for a model without a space, whose regions are drawn as a grid.
	Map *partition.Map
	// Load has a value for each region, in any unit. All are 0 if the load is unknown.
	Load []float64
	// Owners names the node of each region, or is empty.
	Owners []string
	// Bounds, unless zero, is the part of the space to draw instead of its own bounds.
	Bounds sim.Box
}

// Relative returns each load divided by the mean, or nil if there is no load.
func (p Partition) Relative() (list []float64) {
	total := 0.0
	for _, l := range p.Load {
		total += l
	}
	if !(total > 0) {
		return nil
	}
	for _, l := range p.Load {
		list = append(list, l/total*float64(len(p.Load)))
	}
	return list
}

// level is a class of load relative to the mean, with its appearance.
type level struct {
	below float64
	name  string
	// fill is the colour of the area, and ink is the colour of text on it. xterm has the nearest
	// terminal colours.
	fill, ink picture.Colour
	xterm     xterm
	shade     rune
}

type xterm struct{ fill, ink int }

const legendTitle = "load / mean:"

func levels() []level {
	return []level{
		{0.5, "< 0.5", picture.Quantity(0), picture.Paper, xterm{53, 231}, '·'},
		{0.85, "0.5-0.85", picture.Quantity(0.25), picture.Paper, xterm{60, 231}, '░'},
		{1.15, "0.85-1.15", picture.Quantity(0.5), picture.Paper, xterm{30, 231}, '▒'},
		{1.5, "1.15-1.5", picture.Quantity(0.75), picture.Ink, xterm{77, 16}, '▓'},
		{math.Inf(1), "> 1.5", picture.Quantity(1), picture.Ink, xterm{220, 16}, '█'},
	}
}

// tile is a region's rectangle in a drawing, in which y points down.
type tile struct {
	x, y, width, height int
	level
	// labels are the region's number and, if known, its owner and relative load.
	labels []string
}

// bounds returns the part of the space that is drawn. Across the antimeridian, longitudes continue
// above 180.
func (p Partition) bounds() sim.Box {
	if p.Map == nil {
		n := float64(max(len(p.Load), 1))
		columns := math.Ceil(math.Sqrt(n))
		return sim.Box{Min: sim.Vec{Y: -math.Ceil(n / columns)}, Max: sim.Vec{X: columns}}
	}
	b := cmp.Or(p.Bounds, p.Map.Space().Spec().Bounds)
	if b.Max.X < b.Min.X {
		b.Max.X += 360
	}
	return b
}

// boxes returns the boxes in which a region may appear, before clipping to bounds.
func (p Partition) boxes(region int, bounds sim.Box) []sim.Box {
	if p.Map == nil {
		x, y := float64(region%int(bounds.Max.X)), -float64(region/int(bounds.Max.X))
		return []sim.Box{{Min: sim.Vec{X: x, Y: y - 1}, Max: sim.Vec{X: x + 1, Y: y}}}
	}
	b := p.Map.Box(region)
	if z := (bounds.Min.Z + bounds.Max.Z) / 2; p.Map.Axes() == 3 && (z < b.Min.Z || z >= b.Max.Z) {
		return nil
	}
	if p.Map.Space().Spec().Kind != sim.Earth {
		return []sim.Box{b}
	}
	beyond := b
	beyond.Min.X, beyond.Max.X = b.Min.X+360, b.Max.X+360
	return []sim.Box{b, beyond}
}

// sheets returns how many times the space is drawn.
func (p Partition) sheets() int {
	if p.Map == nil {
		return 1
	}
	return p.Map.Sheets()
}

// panel returns where the sheet of a region starts in a drawing, and how wide it is.
func (p Partition) panel(region, width int) (left, size int) {
	n, gap := p.sheets(), max(width/50, 1)
	if n == 1 {
		return 0, width
	}
	return p.Map.SheetOf(region) * (width + gap) / n, max((width+gap)/n-gap, 1)
}

// height returns the height that preserves the aspect ratio, clamped to [width/4, width].
func (p Partition) height(width int) int {
	b := p.bounds()
	if ratio := (b.Max.Y - b.Min.Y) / (b.Max.X - b.Min.X) / float64(p.sheets()); p.Map != nil && ratio > 0.25 {
		return int(float64(width) * min(ratio, 1))
	}
	return width / 4
}

func (p Partition) tiles(width, height int) (list []tile) {
	scale := func(v, from, to float64, size int) int {
		if part := (v - from) / (to - from); part > 0 {
			return int(math.Round(min(part, 1) * float64(size)))
		}
		return 0
	}
	all := p.bounds()
	relative := p.Relative()
	classes := levels()
	for region := range p.Load {
		t := tile{level: level{fill: picture.Paper, ink: picture.Ink, xterm: xterm{250, 16}, shade: '.'}, labels: []string{fmt.Sprint(region)}}
		if len(p.Owners) > 0 {
			t.labels = append(t.labels, p.Owners[region])
		}
		if relative != nil {
			t.level = classes[max(slices.IndexFunc(classes, func(l level) bool { return relative[region] < l.below }), 0)]
			t.labels = append(t.labels, fmt.Sprintf("%.2f", relative[region]))
		}
		left, across := p.panel(region, width)
		for _, b := range p.boxes(region, all) {
			t.x, t.y = left+scale(b.Min.X, all.Min.X, all.Max.X, across), height-scale(b.Max.Y, all.Min.Y, all.Max.Y, height)
			t.width, t.height = left+scale(b.Max.X, all.Min.X, all.Max.X, across)-t.x, height-scale(b.Min.Y, all.Min.Y, all.Max.Y, height)-t.y
			if t.width > 0 && t.height > 0 {
				list = append(list, t)
			}
		}
	}
	return list
}

// fitting returns the labels that fit in the given number of columns and lines.
func (t tile) fitting(columns, lines int) []string {
	if len(t.labels[0]) > columns {
		return nil
	}
	list := slices.DeleteFunc(slices.Clone(t.labels), func(s string) bool { return len([]rune(s)) > columns })
	return list[:min(len(list), lines)]
}

// SVG returns the drawing with its legend. Each region's tooltip has all of its labels, including
// those that do not fit.
func (p Partition) SVG() []byte {
	const (
		width  = plotWidth - 16
		edge   = 8
		letter = 9
		line   = 16
		entry  = 106
	)
	var buf bytes.Buffer
	add := func(format string, args ...any) { fmt.Fprintf(&buf, format+"\n", args...) }
	text := func(x, y int, text string) { add(`<text x="%d" y="%d" >%s</text>`, x, y, escapeXML(text)) }
	height := p.height(width)
	buf.WriteString(picture.Start(width+2*edge, height+3*edge+2*line+edge/2))
	add("<title>%s</title>", escapeXML(p.Title))
	add("<desc>%s</desc>", escapeXML(p.Caption))
	add(`<g transform="translate(%d,%d)">`, edge, edge)
	for _, t := range p.tiles(width, height) {
		add(`<g text-anchor="middle" %s >`, t.ink.Fill())
		add("<title>region %s</title>", escapeXML(strings.Join(t.labels, ", ")))
		add(`<rect x="%d" y="%d" width="%d" height="%d" %s %s />`,
			t.x, t.y, t.width, t.height, picture.Border.Stroke(), t.fill.Fill())
		labels := t.fitting(t.width/letter, t.height/line)
		for i, label := range labels {
			text(t.x+t.width/2, t.y+(t.height-len(labels)*line)/2+i*line+3*line/4, label)
		}
		add("</g>")
	}
	base := height + edge + 3*line/4
	if p.Relative() == nil {
		text(0, base, "no load measured")
	} else {
		text(0, base, legendTitle)
		for i, l := range levels() {
			add(`<rect x="%d" y="%d" width="%d" height="%d" %s />`,
				i*entry, height+3*edge/2+line, line, line, l.fill.Fill())
			text(i*entry+line+edge/2, base+line+edge/2, l.name)
		}
	}
	add("</g>\n</svg>")
	return buf.Bytes()
}

// escapeXML also replaces the characters that a file of SVG cannot hold.
func escapeXML(text string) string {
	var b strings.Builder
	xml.Escape(&b, []byte(text))
	return b.String()
}
