package mapdraw

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/geo/crowd"
	"github.com/simnode/simnode/internal/geo/worldmap"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

// swarmPicture draws the agents of a swarm at the end of a run.
type swarmPicture struct {
	*crowd.Snapshot
	prog    *sim.Program
	colours agentColours
	frame   crowdFrame
	// inside holds the agents in the frame, at their places in it, in the order of their ranks.
	inside []crowd.Agent
	// drawn is the sample that is drawn. The snapshot may have a larger one, for the slice.
	drawn agents.Sample
}

// Swarm draws the agents that a kind of entities holds at the time end. s comes from
// crowd.ForPicture.
func Swarm(p *sim.Program, kind uint16, s *crowd.Snapshot, end sim.Time) (m report.Map, err error) {
	m.Title = "Swarm of " + p.Kinds[kind].Name + " at the end"
	if len(s.Agents) == 0 {
		m.Caption = fmt.Sprintf("The swarm is extinct: it has no agents at %v.", end)
		if end == 0 {
			m.Caption = "The run ended before the swarm had any agents."
		}
		m.SVG = []byte(picture.Start(picture.Width, 60) +
			text(picture.Width/2, 35, `text-anchor="middle"`, "no agents") + "</svg>\n")
		m.Bare = true
		return m, nil
	}
	d := &swarmPicture{Snapshot: s, prog: p, colours: newAgentColours(p, kind, s)}
	d.choose()
	var notes string
	if p.Space.Dims == 3 {
		m.SVG, notes = d.solid()
	} else {
		m.SVG, notes, err = d.flat(fmt.Sprint("swarm-", kind))
	}
	m.Caption = d.caption(end) + notes
	return m, err
}

// choose chooses the agents that are drawn, and their frame.
func (d *swarmPicture) choose() {
	quota := agents.Quota{Most: crowd.Drawn}
	for _, a := range d.Agents {
		quota.Add(a.ID)
	}
	d.drawn = d.Sample
	if d.prog.Space.Dims == 3 {
		d.drawn = crowd.Smaller(d.Sample, quota.Sample())
	}
	d.frame = newCrowdFrame(d.prog.Space, d.Agents)
	for _, a := range d.Agents {
		var isInside bool
		if a.At, isInside = d.frame.place(a.At); isInside {
			d.inside = append(d.inside, a)
		}
	}
	slices.SortFunc(d.inside, func(a, b crowd.Agent) int { return cmp.Compare(agents.Rank(a.ID), agents.Rank(b.ID)) })
}

func (d *swarmPicture) isDrawn(a crowd.Agent) bool {
	return d.drawn.Has(a.ID) || d.Counts[a.Kind] <= crowd.Few
}

// isRare reports whether the agents of a kind would be lost among the others at the usual size.
func (d *swarmPicture) isRare(kind uint8) bool {
	return d.Counts[kind] <= crowd.Few && 50*d.Counts[kind] <= d.Total()
}

func count(n int) string { return report.Number(float64(n)) }

func (d *swarmPicture) caption(end sim.Time) string {
	sampled, outside := 0, 0
	for _, a := range d.Agents {
		if d.drawn.Has(a.ID) {
			sampled++
		}
		if _, isInside := d.frame.place(a.At); !isInside && d.isDrawn(a) {
			outside++
		}
	}
	caption := fmt.Sprintf("All %s agents at %v.", count(sampled), end)
	switch {
	case d.drawn != 0:
		caption = fmt.Sprintf("A stable sample of %s of the %s agents at %v.", count(sampled), count(d.Total()), end)
	case sampled == 1:
		caption = fmt.Sprintf("The only agent at %v.", end)
	}
	var rare []string
	for kind, name := range d.Kinds {
		if d.Counts[kind] > 0 && d.isRare(uint8(kind)) {
			rare = append(rare, name)
		}
	}
	if len(rare) > 0 {
		caption += " Every agent of kind " + strings.Join(rare, ", ") + " is included, and is drawn larger."
	}
	caption += " The frame spans " + d.frame.String() + "."
	if outside > 0 {
		caption += " Strays outside it are left out: " + count(outside) + "."
	}
	return caption
}

// dot is an agent in a picture.
type dot struct {
	x, y float64
	// layer is 0 for the farthest dots.
	layer int
	ink   picture.Colour
	rare  bool
}

func (d *swarmPicture) dot(a crowd.Agent, x, y float64) dot {
	return dot{x: x, y: y, ink: d.colours.of(a), rare: d.isRare(a.Kind)}
}

// flat draws a swarm in two dimensions. name must be unique on the page.
func (d *swarmPicture) flat(name string) (svg []byte, notes string, err error) {
	s := &sheet{prog: d.prog, space: d.prog.Space, outlined: d.prog.DrawnFigures()}
	s.Map = worldmap.FitPlane(d.frame.corners(), 0)
	body, err := s.ground(name, lineBudget)
	if !d.frame.crossesSeam() {
		bounds := d.prog.Space.Bounds
		left, bottom := s.Project(bounds.Min)
		right, top := s.Project(bounds.Max)
		near := func(x float64) float64 { return max(-worldmap.Width, min(x, 2*worldmap.Width)) }
		body += fmt.Sprintf(`<path d="M%.0f %.0fH%.0fV%.0fH%.0[1]fz" fill="none" %[5]s clip-path="url(#%s-frame)"/>`,
			near(left), near(top), near(right), near(bottom), picture.Border.Stroke(), name)
	}
	var dots []dot
	for _, a := range d.inside {
		x, y := s.Project(a.At)
		dots = append(dots, d.dot(a, x, y))
	}
	return d.document(s, body+drawDots(dots, 0.6)), s.notes(), err
}

// document puts the legend above a body that fills the sheet.
func (d *swarmPicture) document(s *sheet, body string) []byte {
	legend, height := d.colours.legend()
	body = fmt.Sprintf(`<g transform="scale(10)">%s</g><g transform="translate(0 %d)">%s</g>`, legend, 10*height, body)
	return s.document(body, 10*height+s.Height, 1, "")
}

// dotStyle is what the dots of one path have in common.
type dotStyle struct {
	layer int
	size  float64
	ink   picture.Colour
}

// drawDots draws dots whose diameter is fill times their usual distance, within limits. Within a
// layer, the less common colours lie on top.
func drawDots(dots []dot, fill float64) string {
	const (
		// cell is the side of the squares by which the area of the crowd is measured.
		cell              = 160
		smallest, largest = 20, 90
		rareExtra         = 40
	)
	covered := map[[2]int]bool{}
	uses := map[picture.Colour]int{}
	for _, d := range dots {
		covered[[2]int{int(d.x / cell), int(d.y / cell)}] = true
		uses[d.ink]++
	}
	distance := cell * math.Sqrt(float64(len(covered))/float64(max(len(dots), 1)))
	width := max(smallest, min(math.Round(fill*distance), largest))
	size := func(d dot) float64 {
		if d.rare {
			return width + rareExtra
		}
		return width
	}
	paths := map[dotStyle][]stroke{}
	for _, d := range dots {
		style := dotStyle{d.layer, size(d), d.ink}
		paths[style] = append(paths[style], stroke{d.x, d.y, d.x, d.y, 0})
	}
	styles := slices.SortedFunc(maps.Keys(paths), func(a, b dotStyle) int {
		return cmp.Or(a.layer-b.layer, cmp.Compare(a.size, b.size), uses[b.ink]-uses[a.ink], cmp.Compare(a.ink, b.ink))
	})
	var svg []byte
	for _, style := range styles {
		// Short steps from dot to dot take fewer digits.
		slices.SortStableFunc(paths[style], func(a, b stroke) int {
			return cmp.Or(int(a.y0/cell)-int(b.y0/cell), cmp.Compare(a.x0, b.x0))
		})
		svg = appendPath(svg, paths[style], style.ink, style.size, math.MaxInt)
	}
	return string(svg)
}

// The two panels of a swarm in three dimensions are squares below their titles.
const (
	panelSide   = worldmap.Width / 2
	panelMargin = 250
	panelTitle  = 200
)

// obliquely returns where a place appears from the south-west and from above. Z is towards the eye.
func obliquely(p sim.Vec) sim.Vec {
	sinAzimuth, cosAzimuth := fp.Sincos(30 * math.Pi / 180)
	sinTilt, cosTilt := fp.Sincos(25 * math.Pi / 180)
	away := fp.Unfused(p.X*sinAzimuth) + fp.Unfused(p.Y*cosAzimuth)
	return sim.Vec{
		X: fp.Unfused(p.X*cosAzimuth) - fp.Unfused(p.Y*sinAzimuth),
		Y: fp.Unfused(p.Z*cosTilt) + fp.Unfused(away*sinTilt),
		Z: fp.Unfused(p.Z*sinTilt) - fp.Unfused(away*cosTilt),
	}
}

// solid draws a swarm in three dimensions: from outside, and a slice at the same scale.
func (d *swarmPicture) solid() (svg []byte, notes string) {
	const layers, palest = 24, 0.65
	var seen, places []sim.Vec
	for _, a := range d.inside {
		seen, places = append(seen, obliquely(a.At)), append(places, a.At)
	}
	view, plan := boxAround(seen), boxAround(places)
	widest := max(view.Max.X-view.Min.X, view.Max.Y-view.Min.Y, plan.Max.X-plan.Min.X, plan.Max.Y-plan.Min.Y)
	perMetre := (panelSide - 2*panelMargin) / cmp.Or(widest, 1)
	inPanel := func(a crowd.Agent, at sim.Vec, b sim.Box) dot {
		x, y := at.X-fp.Unfused((b.Min.X+b.Max.X)/2), at.Y-fp.Unfused((b.Min.Y+b.Max.Y)/2)
		return d.dot(a, panelSide/2+fp.Unfused(x*perMetre), panelTitle+panelSide/2-fp.Unfused(y*perMetre))
	}
	middle, thickness := sliceOf(places)
	var outside, slice []dot
	for i, a := range d.inside {
		if d.isDrawn(a) {
			distance := (view.Max.Z - seen[i].Z) / cmp.Or(view.Max.Z-view.Min.Z, 1)
			k := inPanel(a, seen[i], view)
			behind := min(int(distance*layers), layers-1)
			k.layer, k.ink = layers-1-behind, paler(k.ink, palest*float64(behind)/layers)
			outside = append(outside, k)
		}
		if 2*math.Abs(a.At.Z-middle) <= thickness && (len(slice) < crowd.Drawn || d.isRare(a.Kind)) {
			slice = append(slice, inPanel(a, a.At, plan))
		}
	}
	fill := 0.9
	if d.drawn != 0 {
		fill = 1.7 // each dot stands for several agents
	}
	title := func(line string) string {
		return `<g transform="scale(10)">` + text(panelSide/20, panelTitle/10, `text-anchor="middle"`, line) + "</g>"
	}
	body := title("from outside") + axes() + drawDots(outside, fill) +
		fmt.Sprintf(`<g transform="translate(%d 0)">`, panelSide) +
		title("slice at z = "+length(middle)+", from above") + drawDots(slice, 0.7*fill) + "</g>"
	s := &sheet{prog: d.prog, Map: worldmap.FitPlane(d.frame.corners(), 0)}
	s.Radius, s.Height = perMetre, panelTitle+panelSide
	return d.document(s, body), fmt.Sprintf(" On the left, farther agents are paler. The slice on the right "+
		"goes through the middle, is %s thick, and shows %s of its agents.", length(thickness), count(len(slice)))
}

// sliceOf returns the median height of places, and a tenth of their extent in height.
func sliceOf(places []sim.Vec) (middle, thickness float64) {
	heights := make([]float64, len(places))
	for i, p := range places {
		heights[i] = p.Z
	}
	slices.Sort(heights)
	return heights[len(heights)/2], (heights[len(heights)-1] - heights[0]) / 10
}

func boxAround(places []sim.Vec) sim.Box {
	b := sim.Box{Min: places[0], Max: places[0]}
	for _, p := range places {
		b.Min = sim.Vec{X: min(b.Min.X, p.X), Y: min(b.Min.Y, p.Y), Z: min(b.Min.Z, p.Z)}
		b.Max = sim.Vec{X: max(b.Max.X, p.X), Y: max(b.Max.Y, p.Y), Z: max(b.Max.Z, p.Z)}
	}
	return b
}

// axes draws the directions of the axes in a corner of the view from outside.
func axes() string {
	const left, bottom = 30, (panelTitle+panelSide)/10 - 8 // pixels
	const arm = 26
	svg := `<g transform="scale(10)">`
	for i, axis := range []sim.Vec{{X: 1}, {Y: 1}, {Z: 1}} {
		to := obliquely(axis)
		svg += fmt.Sprintf(`<path d="M%d %dl%.0f %.0f" %s/>`, left, bottom, arm*to.X, -arm*to.Y, picture.Border.Stroke())
		svg += text(left+int((arm+10)*to.X), bottom+3-int((arm+10)*to.Y), `text-anchor="middle"`, "xyz"[i:i+1])
	}
	return svg + "</g>"
}

// paler mixes a colour with a share of white.
func paler(c picture.Colour, share float64) (mixed picture.Colour) {
	for _, shift := range []int{16, 8, 0} {
		level := uint8(c >> shift)
		mixed |= picture.Colour(level+uint8(share*float64(255-level))) << shift
	}
	return mixed
}
