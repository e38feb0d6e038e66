package wildfire

import (
	"bytes"
	"fmt"

	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

const (
	// mostSquares is the largest number of squares along a side of the picture.
	mostSquares = 300
	// side is that of the picture in pixels.
	side = 560
)

// pictures draws the forest at the end, with north at the top.
func (f *fire) pictures(end *sim.Final) ([]sim.Picture, error) {
	forest := f.forest.Of(end)
	every := (max(forest.Width, forest.Height)-1)/mostSquares + 1
	width, height := (forest.Width-1)/every+1, (forest.Height-1)/every+1
	var paths [burnt + 1]bytes.Buffer
	for y := range height {
		at := func(x int) int { return int(forest.At(sim.Cell{X: x * every, Y: y * every})) }
		for x, run := 0, 0; x < width; x += run {
			for run = 1; x+run < width && at(x+run) == at(x); run++ {
			}
			fmt.Fprintf(&paths[at(x)], "M%d %dh%dv1h-%dz", x, height-1-y, run, run)
		}
	}
	var buf bytes.Buffer
	scale := side / float64(max(width, height))
	buf.WriteString(picture.Start(max(int(scale*float64(width)), 1), max(int(scale*float64(height)), 1)))
	fmt.Fprintf(&buf, `<g transform="scale(%.6g)">`+"\n", scale)
	fmt.Fprintf(&buf, `<rect x="0" y="0" width="%d" height="%d" %s />`+"\n", width, height, picture.Backdrop.Fill())
	for value, colour := range [...]picture.Colour{tree: picture.Category(2), burning: picture.Category(1), burnt: picture.Category(5)} {
		if value != bare {
			fmt.Fprintf(&buf, `<path d="%s" %s shape-rendering="crispEdges" />`+"\n", paths[value].String(), colour.Fill())
		}
	}
	buf.WriteString("</g>\n</svg>\n")
	caption := fmt.Sprintf("Standing trees are green and burnt ones red, on %d x %d cells.", forest.Width, forest.Height)
	if every > 1 {
		caption += fmt.Sprintf(" One row and column in %d is drawn.", every)
	}
	return []sim.Picture{{Name: "forest", Title: "The forest at the end", Caption: caption, SVG: buf.Bytes()}}, nil
}
