package mapdraw

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/worldmap"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

const (
	// widthSteps is the number of widths that a difference can have.
	widthSteps = 12
	// halfGap is half of the gap between the two directions of a street.
	halfGap = 6
	// leastShare is the share of the greatest difference below which a link is left plain.
	leastShare = 0.01
	// differenceBudget is the most bytes that the differences of one map may take as paths.
	differenceBudget = 200_000
)

// The tones of differences, in the order in which they are drawn.
const (
	unclearLoss = iota
	unclearGain
	clearLoss
	clearGain
)

// toneInks returns blue for losses and vermilion for gains, which need no colour vision.
func toneInks() []picture.Colour {
	return []picture.Colour{
		unclearLoss: 0x9ccbea,
		unclearGain: 0xf3c39b,
		clearLoss:   picture.Category(0),
		clearGain:   picture.Category(5),
	}
}

// Difference is the change in the traffic of one link.
type Difference struct {
	Course []sim.Vec
	Value  float64
	// Clear is set if the interval of Value excludes 0.
	Clear bool
}

func (d Difference) tone() int {
	switch {
	case d.Clear && d.Value > 0:
		return clearGain
	case d.Clear:
		return clearLoss
	case d.Value > 0:
		return unclearGain
	}
	return unclearLoss
}

// Comparison is the content of one map of differences.
type Comparison struct {
	Links   []Difference
	Changes []Change
}

// greatest returns the size of the greatest difference.
func (c Comparison) greatest() (most float64) {
	for _, d := range c.Links {
		most = max(most, math.Abs(d.Value))
	}
	return most
}

// Differences draws a map of the network for each comparison. A map that has changes is cropped to
// them and their effects. The maps have no titles. id must be unique on the page.
func Differences(p *sim.Program, n sim.DrawnNetwork, list []Comparison, id string) ([]report.Map, error) {
	places := placesOf(n)
	most := 0.0
	for _, c := range list {
		most = max(most, c.greatest())
		for _, d := range c.Links {
			if len(d.Course) > 0 { // the link may lie beyond the network
				places = append(places, d.Course[0], d.Course[len(d.Course)-1])
			}
		}
	}
	whole := newSheet(p, n.Space, places)
	widest := 3.2 * whole.widthFor(whole.edges(n.Network))
	var maps []report.Map
	for i, c := range list {
		s := &differenceSheet{sheet: whole.croppedTo(c), most: most, widest: widest, unit: n.Flows().Unit}
		caption := fmt.Sprintf("Each direction is drawn on its right-hand side. Differences below %g %% "+
			"of the largest are not drawn.", 100*leastShare)
		if s.sheet != whole {
			s.widest = 3.2 * s.widthFor(s.edges(n.Network))
			caption += " The map is cropped to the change and the larger differences."
		}
		s.outlined = nil // their blue would look like a loss
		s.omitted = nil
		name := fmt.Sprint(id, "-", i)
		ground, err := s.ground(name, min(baseBudget, 2*baseBudget/len(list)))
		if err != nil {
			return nil, err
		}
		body := fmt.Sprintf(`%s<clipPath id="%s-links"><rect width="%d" height="%d"/></clipPath>`+
			`<g clip-path="url(#%[2]s-links)">%[5]s</g>`,
			ground, name, worldmap.Width, s.Height, s.draw(c.Links)+s.mark(c.Changes))
		maps = append(maps, report.Map{
			SVG:     s.document(body, s.Height, 1, s.legend()+legendOfChanges(c.Changes)),
			Caption: caption + s.notes(),
		})
	}
	return maps, nil
}

// differenceSheet is a sheet with a scale of widths.
type differenceSheet struct {
	*sheet
	unit string
	// most is the size of the greatest difference, whose line has the width widest.
	most, widest float64
}

// width returns the width of a step from 0 to widthSteps-1. The narrowest line has one pixel.
func (s *differenceSheet) width(step int) float64 {
	return max(s.widest*float64(step+1)/widthSteps, 10)
}

// draw draws differences as paths or, if they are too many, as pixels.
func (s *differenceSheet) draw(list []Difference) string {
	var layers []layer
	for _, ink := range toneInks() {
		for step := range widthSteps {
			layers = append(layers, layer{ink: ink, width: s.width(step)})
		}
	}
	for _, d := range list {
		share := math.Abs(d.Value) / s.most
		if !(share >= leastShare) || len(d.Course) == 0 {
			continue
		}
		step := int(math.Ceil(share*widthSteps)) - 1
		l := &layers[d.tone()*widthSteps+step]
		for _, k := range s.trace(nil, s.way(d.Course), 0) {
			l.strokes = append(l.strokes, k.toTheRight(fp.Unfused(l.width/2)+halfGap))
		}
	}
	layers = slices.DeleteFunc(layers, func(l layer) bool { return len(l.strokes) == 0 })
	var svg []byte
	for _, l := range layers {
		svg = appendPath(svg, l.strokes, l.ink, l.width, differenceBudget)
	}
	if len(svg) > differenceBudget {
		return s.paint(layers)
	}
	return string(svg)
}

func (s *differenceSheet) legend() string {
	if s.most == 0 {
		return text(picture.Width-10, 0, `text-anchor="end"`, "No link differs.")
	}
	sample := func(x int, ink picture.Colour, step int) string {
		return fmt.Sprintf(`<path d="M%d -5h18" %s stroke-width="%.1f"/>`,
			x, ink.Stroke(), s.width(step)/10)
	}
	const middle = widthSteps/2 - 1
	inks := toneInks()
	unit := report.Shorten(cmp.Or(s.unit, "traffic"), 12)
	return sample(230, inks[clearGain], middle) + text(254, 0, "", "more "+unit) +
		sample(370, inks[clearLoss], middle) + text(394, 0, "", "fewer") +
		sample(455, inks[unclearGain], middle) + sample(475, inks[unclearLoss], middle) +
		text(499, 0, "", "interval includes 0") +
		sample(680, picture.Border, 1) + text(704, 0, "", report.Rounded(2*s.most/widthSteps)) +
		sample(770, picture.Border, middle) + text(794, 0, "", report.Rounded(s.most/2)) +
		sample(860, picture.Border, widthSteps-1) + text(884, 0, "", report.Rounded(s.most))
}
