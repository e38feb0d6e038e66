package life

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

const (
	// unit is the side of a cell in the picture.
	unit = 10
	// maxHeight is the maximum height of the picture, in pixels.
	maxHeight = 560
	// minCellForGaps is the minimum size of a cell, in pixels, at which gaps are drawn between
	// cells.
	minCellForGaps = 8
	// maxDrawn bounds the size of the picture.
	maxDrawn = 50_000
)

func (g *grid) pictures(f *sim.Final) ([]sim.Picture, error) {
	var live []Cell
	sim.Each(f, g.kind, func(id sim.EntityID, s *cell) {
		if s.Alive {
			col, row := g.place(id)
			live = append(live, Cell{int32(col), int32(row)})
		}
	})
	last := min(int64(f.End), int64(g.last)) / int64(generation)
	start := g.picture("life-start", 0, g.start, f.Regions)
	return []sim.Picture{g.picture("life", last, live, f.Regions), start}, nil
}

// picture draws live cells, by row and column, and the borders of the regions.
func (g *grid) picture(name string, n int64, live []Cell, regions []sim.Box) sim.Picture {
	var buf bytes.Buffer
	add := func(format string, args ...any) { fmt.Fprintf(&buf, format+"\n", args...) }
	x, y, w, h := g.window(live)
	scale := min(picture.Width/float64(w), maxHeight/float64(h))
	width, height := max(int(scale*float64(w)), 1), max(int(scale*float64(h)), 1)
	buf.WriteString(picture.Start(width, height))
	add(`<g transform="scale(%.6g) translate(%d %d)">`, scale, -x, -y)
	add(`<rect x="%d" y="%d" width="%d" height="%d" %s />`, x, y, w, h, picture.Backdrop.Fill())
	add(`<rect x="0" y="0" width="%d" height="%d" %s %s />`,
		g.width*unit, g.height*unit, picture.Paper.Fill(), picture.Rule.Stroke())
	if len(regions) > 1 {
		add(`<path d="%s" fill="none" %s shape-rendering="crispEdges" />`, g.borders(regions), picture.Border.Stroke())
	}
	// The edge keeps single cells of a large grid visible.
	add(`<path d="%s" %s %s />`,
		squares(live[:min(len(live), maxDrawn)]), picture.Category(0).Fill(), picture.Category(0).Stroke())
	if scale*unit >= minCellForGaps {
		add(`<path d="%s" fill="none" %s />`, gaps(live), picture.Paper.Stroke())
	}
	add("</g>\n</svg>")
	caption := fmt.Sprintf("%d live cells on a grid of %d x %d, rule %s; the picture shows the populated area.", len(live), g.width, g.height, g.rule)
	if len(regions) > 1 {
		caption += " Grey lines are the borders of regions."
	}
	if len(live) > maxDrawn {
		caption += fmt.Sprintf(" The first %d are drawn.", maxDrawn)
	}
	return sim.Picture{
		Name: name, Title: fmt.Sprintf("Generation %d", n), Caption: caption,
		SVG: buf.Bytes(),
	}
}

// window returns the part of the grid that the picture shows, in picture units: the live cells with
// a margin, or the whole grid if no cell is alive.
func (g *grid) window(live []Cell) (x, y, w, h int) {
	if len(live) == 0 {
		return 0, 0, g.width * unit, g.height * unit
	}
	low, high := live[0], live[0]
	for _, c := range live {
		low.Col, high.Col = min(low.Col, c.Col), max(high.Col, c.Col)
		low.Row, high.Row = min(low.Row, c.Row), max(high.Row, c.Row)
	}
	margin := 3 + int(max(high.Col-low.Col, high.Row-low.Row))/20
	w = (int(high.Col-low.Col) + 1 + 2*margin) * unit
	h = (int(high.Row-low.Row) + 1 + 2*margin) * unit
	return (int(low.Col) - margin) * unit, (int(low.Row) - margin) * unit, w, h
}

// squares is a path of one rectangle for each run of cells in a row.
func squares(live []Cell) string {
	var b strings.Builder
	for i := 0; i < len(live); {
		n := 1
		for i+n < len(live) && live[i+n] == (Cell{live[i].Col + int32(n), live[i].Row}) {
			n++
		}
		fmt.Fprintf(&b, "M%d %dh%dv%dh%dz", int(live[i].Col)*unit, int(live[i].Row)*unit, n*unit, unit, -n*unit)
		i += n
	}
	return b.String()
}

// gaps is a path around each cell.
func gaps(live []Cell) string {
	var b strings.Builder
	for i := range live {
		b.WriteString(squares(live[i : i+1]))
	}
	return b.String()
}

// borders is a path around each region; rows grow downwards, y upwards.
func (g *grid) borders(regions []sim.Box) string {
	var b strings.Builder
	for _, r := range regions {
		fmt.Fprintf(&b, "M%.0f %.0fH%.0fV%.0fH%.0fz", r.Min.X*unit, (float64(g.height)-r.Min.Y)*unit,
			r.Max.X*unit, (float64(g.height)-r.Max.Y)*unit, r.Min.X*unit)
	}
	return b.String()
}
