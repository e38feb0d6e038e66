package crowd

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

const (
	// side is the longer side of the picture and stroke the length of a person, in half pixels.
	side, stroke = 2 * picture.Width, 10
	// maxDrawn bounds the size of the picture.
	maxDrawn = 10_000
)

func (w *crowd) pictures(f *sim.Final) ([]sim.Picture, error) {
	scale := side / max(w.Width, w.Height)
	point := func(p sim.Vec) string { return fmt.Sprintf("%.0f %.0f", p.X*scale, (w.Height-p.Y)*scale) }
	colours := []picture.Colour{picture.None}
	for i := range picture.Categories {
		// Colours follow the group number, as in the live view.
		colours = append(colours, picture.Category(i+1))
	}
	people := make([]strings.Builder, len(colours))
	sim.Each(f, w.kind, func(id sim.EntityID, s *person) {
		if id <= maxDrawn {
			colour := 1 + int(s.Group-1)%(len(colours)-1) // 0 without a group
			fmt.Fprintf(&people[colour], "M%sl%.0f %.0f", point(s.Pos), stroke*s.Heading.X, -stroke*s.Heading.Y)
		}
	})

	var buf bytes.Buffer
	buf.WriteString(picture.Start(max(int(w.Width*scale)/2, 1), max(int(w.Height*scale)/2, 1)))
	buf.WriteString(`<g transform="scale(0.5)" fill="none" >` + "\n")
	for i, colour := range colours {
		fmt.Fprintf(&buf, `<path d="%s" %s stroke-width="1.5" />`+"\n", people[i].String(), colour.Stroke())
	}
	for _, r := range f.Regions {
		fmt.Fprintf(&buf, `<path d="M%sL%sL%s" %s shape-rendering="crispEdges" />`+"\n",
			point(r.Min), point(sim.Vec{X: r.Min.X, Y: r.Max.Y}), point(r.Max), picture.Border.Stroke())
	}
	buf.WriteString("</g>\n</svg>\n")
	caption := "Each stroke is a person, coloured by group; " +
		"grey strokes are people without a group. Grey lines are the borders of the regions at the start."
	if w.People > maxDrawn {
		caption += fmt.Sprintf(" %d of %d people are drawn.", maxDrawn, w.People)
	}
	return []sim.Picture{{
		Name: "crowd", Title: fmt.Sprintf("The crowd at %v", f.End), Caption: caption,
		SVG: buf.Bytes(),
	}}, nil
}
