// Package mapdraw draws the maps of the report in SVG: networks with their history, differences in
// their traffic, and series by place. Their size is bounded, however large the scenario is. Lengths
// on a map are in tenths of a pixel, as in package worldmap.
package mapdraw

import (
	"encoding/xml"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/worldmap"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

const (
	earthRadius = 6371008.8
	// coastsFrom is the least width in metres of a map with the built-in coasts, which are right only
	// to some kilometres.
	coastsFrom = 30e3
	// coastsOverStreetsFrom replaces coastsFrom on a map with streets or a base map, across which
	// the coasts would be seen to run.
	coastsOverStreetsFrom = 100e3
	// footer is the height in pixels of the scale bar, the legend and the credit.
	footer = 52
	// lineBudget is the most bytes of one layer of lines, or of the scenario's areas.
	lineBudget = 150_000
)

// baseInks returns the layers of the base map and their colours, which the live view uses too.
func baseInks() (layers []string, inks []picture.Colour) {
	layers = []string{"parks", "water", "buildings", "railways"}
	inks = []picture.Colour{0xe1efda, 0xcfe3f3, 0xeeedea, 0xd3cddb}
	return layers, inks
}

// sheet is the part of a space that a map shows. It draws the map's background.
type sheet struct {
	*worldmap.Map
	prog  *sim.Program
	space sim.Space
	// globe is nil unless the space is the earth.
	globe *spatial.Space
	// outlined holds the scenario's figures that the ground shows.
	outlined []sim.Figure
	// scenery is empty, and covered is nil, unless the sheet is from newScene.
	scenery
	// covered holds the places that the sheet was fitted to.
	covered []sim.Vec
	// omitted names the layers whose areas were left out because they exceeded the budget.
	omitted []string
}

// newSheet returns a sheet that covers one or more places.
func newSheet(p *sim.Program, space sim.Space, places []sim.Vec) *sheet {
	s := unframedSheet(p, space)
	s.frame(places)
	return s
}

func unframedSheet(p *sim.Program, space sim.Space) *sheet {
	s := &sheet{prog: p, space: space, outlined: p.DrawnFigures()}
	if space.Kind == sim.Earth {
		whole := sim.Box{Min: sim.Vec{X: -180, Y: -90}, Max: sim.Vec{X: 180, Y: 90, Z: 1}}
		s.globe, _ = spatial.New(sim.Space{Kind: sim.Earth, Dims: 3, Bounds: whole}) // cannot fail
	}
	return s
}

// frame makes the sheet cover one or more places.
func (s *sheet) frame(places []sim.Vec) {
	if s.globe == nil {
		s.Map = worldmap.FitPlane(places, 1)
	} else {
		s.Map = worldmap.FitClosely(places, 50/earthRadius)
	}
}

// perMetre returns the length of a metre in the middle of the map.
func (s *sheet) perMetre() float64 {
	if s.globe != nil {
		return s.Radius / earthRadius
	}
	return s.Radius
}

func (s *sheet) hasCoasts() bool {
	least := coastsFrom
	if len(s.prog.BaseMap().Figures) > 0 || len(s.prog.Networks) > 0 {
		least = coastsOverStreetsFrom
	}
	return s.globe != nil && worldmap.Width/s.perMetre() >= least
}

// ground draws the background of a map: the coasts, the base map, the networks, the scenario's
// figures and its scenery. The areas of the base map take at most budget bytes. name must be unique
// on the page.
func (s *sheet) ground(name string, budget int) (string, error) {
	svg := fmt.Sprintf(`<clipPath id="%s-frame"><rect width="%d" height="%d"/></clipPath>`+
		`<g clip-path="url(#%[1]s-frame)" fill-rule="evenodd" stroke-linejoin="round" stroke-linecap="round">`,
		name, worldmap.Width, s.Height)
	if s.hasCoasts() {
		var err error
		if svg, err = s.Begin(name); err != nil {
			return "", err
		}
	}
	layers, inks := baseInks()
	byInk := make([][]sim.Figure, 1+len(layers))
	for _, f := range s.prog.BaseMap().Figures {
		i := 1 + slices.Index(layers, f.Layer)
		byInk[i] = append(byInk[i], f)
	}
	for i, ink := range append([]picture.Colour{0xe6e8eb}, inks...) {
		svg += s.figures(byInk[i], ink, 1, &budget)
	}
	var roads []stroke
	for _, n := range s.prog.DrawnNetworks() {
		if n.HasPositions() && (n.Space.Kind == sim.Earth) == (s.globe != nil) {
			roads = append(roads, s.edges(n.Network)...)
		}
	}
	budget = lineBudget
	svg += s.lines(roads, picture.None, max(0.6*s.widthFor(roads), 8))
	return svg + s.figures(s.outlined, outlineInk(), 0.03, &budget) + s.drawScenery() +
		fmt.Sprintf(`<rect width="%d" height="%d" fill="none" %s/></g>`,
			worldmap.Width, s.Height, picture.Rule.Stroke()), nil
}

// figures draws figures in one colour, and deducts the size of their areas from the budget. Areas
// that are not opaque have an outline.
func (s *sheet) figures(list []sim.Figure, ink picture.Colour, opacity float64, budget *int) string {
	var areas strings.Builder
	var strokes []stroke
	for _, f := range list {
		switch f.Shape {
		case sim.AreaFigure, sim.SectorFigure:
			path := ""
			for _, ring := range s.rings(f) {
				path += s.Area(ring)
				if opacity < 1 {
					strokes = s.trace(strokes, ring, 0)
				}
			}
			if path != "" {
				areas.WriteString(`<path d="` + path + `"/>`)
			}
		case sim.LineFigure:
			strokes = s.trace(strokes, s.way(f.Points), 0)
		case sim.PointFigure:
			for _, p := range f.Points {
				x, y := s.Project(p)
				strokes = append(strokes, stroke{x - 30, y, x + 30, y, 0}, stroke{x, y - 30, x, y + 30, 0})
			}
		}
	}
	if areas.Len() > *budget {
		s.omitted = append(s.omitted, list[0].Layer)
		areas.Reset()
	}
	*budget -= areas.Len()
	return fmt.Sprintf(`<g %s fill-opacity="%g">%s</g>`, ink.Fill(), opacity, &areas) +
		s.lines(strokes, ink, 10)
}

// rings returns the closed outlines of an area or a sector.
func (s *sheet) rings(f sim.Figure) (rings [][]sim.Vec) {
	if f.Shape == sim.SectorFigure {
		const steps = 72
		centre, angle := f.Points[0], 360.0
		f.Points, f.Holes = nil, nil
		if f.Angle > 0 && f.Angle < 360 {
			f.Points = []sim.Vec{centre}
			angle = f.Angle
		}
		for i := range steps + 1 {
			bearing := f.Bearing + angle*float64(i-steps/2)/steps
			sin, cos := fp.Sincos(bearing * math.Pi / 180)
			rim := sim.Vec{X: centre.X + fp.Unfused(f.Radius*sin), Y: centre.Y + fp.Unfused(f.Radius*cos)}
			if s.globe != nil {
				outwards := sim.Vec{X: bearing, Y: f.Radius} // one radius in a second
				motion := sim.Motion{Stop: sim.Never, From: centre, Vel: outwards}
				rim = s.globe.Position(motion, sim.Time(sim.Second))
			}
			f.Points = append(f.Points, rim)
		}
	}
	for _, ring := range append([][]sim.Vec{f.Points}, f.Holes...) {
		if len(ring) > 0 {
			rings = append(rings, s.way(slices.Concat(ring, ring[:1])))
		}
	}
	return rings
}

// way adds points along the great circles of a line on the earth, about a degree apart.
func (s *sheet) way(points []sim.Vec) []sim.Vec {
	if s.globe == nil {
		return points
	}
	way := append(make([]sim.Vec, 0, len(points)), points[0])
	for i, to := range points[1:] {
		from := points[i]
		if steps := int(min(math.Abs(to.X-from.X)+math.Abs(to.Y-from.Y), 180)); steps > 1 {
			m := s.globe.Toward(from, to, s.globe.Distance(from, to)/float64(steps), 0)
			for step := 1; step < steps; step++ {
				way = append(way, s.globe.Position(m, sim.Time(step)*sim.Time(sim.Second)))
			}
		}
		way = append(way, to)
	}
	return way
}

// document completes a picture whose body, in tenths of a pixel, has the given height. Its maps are
// drawn at a share of their full size.
func (s *sheet) document(body string, height int, share float64, legend string) []byte {
	top := height / 10
	credits := slices.Clone(s.prog.BaseMap().Credits)
	if s.hasCoasts() {
		credits = append(credits, worldmap.Credit)
	}
	svg := picture.Start(picture.Width, top+footer) + `<g transform="scale(0.1)">` + body + "</g>"
	perMetre := s.perMetre() * share / 10
	if s.HasScale() {
		metres := fp.Pow(10, math.Floor(sim.Log(140/perMetre)/math.Ln10))
		for _, factor := range []float64{5, 2} {
			if factor*metres*perMetre <= 140 {
				metres *= factor
			}
		}
		unit, size := lengthUnit(metres)
		label := report.Number(metres/size) + " " + unit
		svg += fmt.Sprintf(`<path d="M10 %dv6h%.0fv-6" fill="none" %s/>`,
			top+14, metres*perMetre, picture.Ink.Stroke()) +
			text(18+int(metres*perMetre), top+21, "", label)
	}
	svg += fmt.Sprintf(`<g transform="translate(0 %d)">%s</g>`, top+21, legend)
	credit := strings.Join(credits, " · ")
	svg += text(picture.Width-10, top+43, `text-anchor="end" font-size="12"`, credit)
	return []byte(svg + "</svg>\n")
}

// notes returns the sentences of a caption about what the ground has and lacks.
func (s *sheet) notes() (notes string) {
	if len(s.outlined) > 0 {
		notes = " The scenario's areas, routes and places are outlined in blue."
	}
	return notes + s.caveats()
}

// caveats returns the sentences of a caption about what the ground lacks, or has only roughly.
func (s *sheet) caveats() (notes string) {
	if s.hasCoasts() && worldmap.Width/s.perMetre() < coastsOverStreetsFrom {
		notes = " The coasts are right only to some kilometres."
	}
	if len(s.partial) > 0 {
		notes += " There are too many " + strings.Join(s.partial, " and ") + " to show them all."
	}
	if len(s.omitted) > 0 {
		notes += " Omitted to keep the page small: " + strings.Join(s.omitted, ", ") + "."
	}
	return notes
}

// text draws a line of text, of which it keeps at most 150 characters.
func text(x, y int, attributes, line string) string {
	var escaped strings.Builder
	_ = xml.EscapeText(&escaped, fmt.Appendf(nil, "%.150s", line)) // a Builder does not fail
	return fmt.Sprintf(`<text x="%d" y="%d" %s>%s</text>`, x, y, attributes, &escaped)
}
