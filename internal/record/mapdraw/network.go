package mapdraw

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/internal/results/spans"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

const (
	// baseBudget is the most bytes that the areas of the base map may take.
	baseBudget = 500_000
	// frameBudget is the most bytes that all frames together may take.
	frameBudget = 1_000_000
	maxFrames   = 36
)

// loadInks returns the colours of the fifths of a scale. An edge in the first fifth is left as a
// plain road. The live view uses the same colours.
func loadInks() []picture.Colour {
	return []picture.Colour{picture.None, 0xf2c14e, 0xf08a24, 0xd7301f, 0x7f0000}
}

// Network draws a network that has positions. If the loads have intervals, peak is a picture of
// the one with the highest values, and if they have several, the map has frames. id must be unique on
// the page.
func Network(p *sim.Program, n sim.DrawnNetwork, loads Loads, id string) (m report.Map, peak sim.Picture, err error) {
	h := loads.history
	s := newSheet(p, n.Space, placesOf(n))
	ground, err := s.ground(id, baseBudget)
	m.Title = "Network " + n.Title
	if err != nil || h.Intervals == 0 {
		nodes := report.Number(float64(n.Nodes()))
		edges := report.Number(float64(len(n.Edges())))
		m.Caption = fmt.Sprintf("%s nodes and %s edges.", nodes, edges) + s.notes()
		m.SVG = s.document(ground, s.Height, 1, "")
		m.Bare = true
		return m, peak, err
	}
	f := newFilm(s, n.Network, loads)
	worst := slices.Index(f.levels, slices.Max(f.levels))
	edges := f.draw(worst, worst+1, f.isDense)
	still := func(label string) []byte {
		return s.document(ground+`</g>`+edges+timeLabel(label)+`<g>`, s.Height, 1, f.legend())
	}
	peak.SVG = still(f.fullLabel(worst, worst+1))
	m.Title = filmTitle(p, n, h)
	if h.Intervals == 1 && len(peak.SVG) <= baseBudget+frameBudget {
		m.Caption = "Each edge has the colour of its value, and is grey if that is low." + s.notes()
		m.SVG = still(f.label(0, 1))
		return m, peak, nil
	}
	m.Caption = "Choose a bar, or step with the arrow keys; " +
		"its height is the mean over the length of all edges. Each direction is drawn on its right-hand side." + s.notes()
	m.SVG = s.document(ground, s.Height, 1, f.legend())
	m.Frames = f.frames()
	for i, frame := range m.Frames {
		if frame.Level > m.Frames[m.Shown].Level {
			m.Shown = i
		}
	}
	return m, peak, nil
}

// filmTitle names the network only if the run has others.
func filmTitle(p *sim.Program, n sim.DrawnNetwork, h sim.EdgeHistory) string {
	title := "Map of " + h.Name
	if h.Intervals > 1 {
		title += " over time"
	}
	if len(p.Networks) > 1 {
		title += " (" + n.Title + ")"
	}
	return title
}

func placesOf(n sim.DrawnNetwork) []sim.Vec {
	places := make([]sim.Vec, n.Nodes())
	for node := range places {
		places[node] = n.Position(node)
	}
	return places
}

// film is the history of a network on a sheet.
type film struct {
	*sheet
	sim.EdgeHistory
	Loads
	// strokes holds those of the edges that ever have a colour. They lie on the right side.
	strokes []stroke
	width   float64
	// isDense is set if the network has too many strokes for paths.
	isDense bool
}

func newFilm(s *sheet, n *sim.Network, loads Loads) *film {
	all := s.edges(n)
	f := &film{sheet: s, EdgeHistory: loads.history, Loads: loads, width: s.widthFor(all), isDense: len(all) > 200_000}
	for _, k := range all {
		if loads.coloured[k.edge] != nil {
			f.strokes = append(f.strokes, k.toTheRight(f.width/2))
		}
	}
	return f
}

// frames merges neighbouring intervals until the frames fit frameBudget. The frames are drawn as
// paths, or as pixels if the paths are too large.
func (f *film) frames() []report.Frame {
	n := f.Intervals
	for attempt := 0; ; attempt++ {
		var frames []report.Frame
		// Each step is tried with paths and then with pixels, before it is doubled.
		step := (n + maxFrames - 1) / maxFrames << (attempt / 2)
		asPixels := attempt%2 == 1
		size := 0
		for from := 0; from < n && size <= frameBudget; from += step {
			to, level := min(from+step, n), 0.0
			for _, l := range f.levels[from:to] {
				level += l / float64(to-from)
			}
			svg := fmt.Sprintf(`<svg class="picture" viewBox="0 0 %d %d">%s</svg>`,
				picture.Width, f.Height/10+footer, f.draw(from, to, asPixels)+timeLabel(f.label(from, to)))
			frames = append(frames, report.Frame{Label: f.label(from, to), Level: level, SVG: []byte(svg)})
			size += len(svg)
		}
		if size <= frameBudget {
			return frames
		}
	}
}

// draw colours each edge by its mean over the intervals [from, to).
func (f *film) draw(from, to int, asPixels bool) string {
	inks := loadInks()
	lists := make([][]stroke, len(inks))
	for _, k := range f.strokes {
		sum, count := 0.0, 0.0
		for _, v := range f.coloured[k.edge][from:to] {
			if v := float64(v); !math.IsNaN(v) {
				sum += v
				count++
			}
		}
		if ink := f.inkOf(sum, count); ink > 0 {
			lists[ink] = append(lists[ink], k)
		}
	}
	draw := paths
	if asPixels {
		draw = f.pixels
	}
	return `<g transform="scale(0.1)">` + draw(lists, inks, f.width) + "</g>"
}

// timeLabel draws the time of a picture in its corner.
func timeLabel(label string) string {
	const labelStyle = `font-size="17" font-weight="600" stroke="#fff" stroke-width="4" ` +
		`paint-order="stroke" `
	return text(12, 26, labelStyle+picture.Ink.Fill(), label)
}

// label is fullLabel for the report, which says elsewhere that it shows the last iteration.
func (f *film) label(from, to int) string {
	return strings.TrimPrefix(f.fullLabel(from, to), spans.Run(f.prog.Iterations()).Last()+", ")
}

// fullLabel names the time of some intervals, by the clock if they are whole minutes.
func (f *film) fullLabel(from, to int) string {
	iteration, start := spans.Run(f.prog.Iterations()).At(f.Start)
	clock := spans.ClockOf(f.prog)
	name := func(i int) string {
		const minute = sim.Time(sim.Minute)
		t := start.Add(f.Every.Mul(int64(i)))
		if start%minute != 0 || f.Every%sim.Minute != 0 {
			return t.String()
		}
		t = clock.SinceMidnight(t) / minute
		return strings.TrimPrefix(fmt.Sprintf("%dd %02d:%02d", t/60/24, t/60%24, t%60), "0d ")
	}
	return strings.TrimPrefix(iteration+", ", ", ") + name(from) + " to " + name(to)
}

func (f *film) legend() string {
	const left, side = picture.Width - 250, 36
	name := f.Name
	if f.Unit != "" {
		name += " (" + f.Unit + ")"
	}
	if f.Doc != "" {
		name += ": " + report.Shorten(f.Doc, 50)
	}
	svg := text(left-24, 0, `text-anchor="end"`, name) + text(left-6, 0, `text-anchor="end"`, "0") +
		text(left+5*side+6, 0, "", report.Number(f.Max))
	for i, ink := range loadInks() {
		svg += fmt.Sprintf(`<rect x="%d" y="-9" width="%d" height="8" %s/>`, left+i*side, side, ink.Fill())
	}
	return svg
}
