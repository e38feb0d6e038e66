package crowd

import (
	"bytes"
	"fmt"
	"strings"

	svg "github.com/ajstarks/svgo"

	"github.com/simnode/simnode/sim"
)

const (
	// side is the longer side of the picture and stroke the length of a person, in its units.
	side, stroke = 2000, 10
	// maxDrawn bounds the size of the picture.
	maxDrawn = 10_000
)

func (w *crowd) pictures(f *sim.Final) ([]sim.Picture, error) {
	scale := side / max(w.Width, w.Height)
	point := func(p sim.Vec) string { return fmt.Sprintf("%.0f %.0f", p.X*scale, (w.Height-p.Y)*scale) }
	colours := []string{"#9aa7b0", "#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00"}
	people := make([]strings.Builder, len(colours))
	sim.Each(f, w.kind, func(id sim.EntityID, s *person) {
		if id <= maxDrawn {
			colour := 1 + int(s.Group-1)%(len(colours)-1) // 0 without a group
			fmt.Fprintf(&people[colour], "M%sl%.0f %.0f", point(s.Pos), stroke*s.Heading.X, -stroke*s.Heading.Y)
		}
	})

	var buf bytes.Buffer
	s, width, height := svg.New(&buf), max(int(w.Width*scale), 1), max(int(w.Height*scale), 1)
	s.Startraw(fmt.Sprintf(`viewBox="0 0 %d %d"`, width, height), `width="100%" fill="none" stroke-width="3"`)
	s.Rect(0, 0, width, height, `fill="#ffffff"`)
	for i, colour := range colours {
		s.Path(people[i].String(), `stroke="`+colour+`"`)
	}
	for _, r := range f.Regions {
		s.Path("M"+point(r.Min)+"L"+point(sim.Vec{X: r.Min.X, Y: r.Max.Y})+"L"+point(r.Max), `stroke="#1d2329" stroke-dasharray="12"`)
	}
	s.End()
	caption := "Each stroke is a person, coloured by group; grey ones have none. Dashed lines are the regions at the start."
	if w.People > maxDrawn {
		caption += fmt.Sprintf(" %d of %d people are drawn.", maxDrawn, w.People)
	}
	return []sim.Picture{{
		Name: "crowd", Title: fmt.Sprintf("The crowd at %v", f.End), Caption: caption,
		SVG: buf.Bytes()[bytes.Index(buf.Bytes(), []byte("<svg")):],
	}}, nil
}
