package mapdraw

import (
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/geo/worldmap"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/record/report"
	"github.com/simnode/simnode/sim"
)

// Observed is a series with the number of its observations, and a sample of their places.
type Observed struct {
	Name   string
	Count  int64
	Places []sim.Vec
}

// Observations draws a map for each series. It needs at least one series, and places in each.
func Observations(p *sim.Program, series []Observed) (report.Map, error) {
	const heading, gap = 260, 80
	var all []sim.Vec
	for _, o := range series {
		all = append(all, o.Places...)
	}
	for _, n := range p.DrawnNetworks() {
		if !n.HasPositions() || n.Space.Kind != p.Space.Kind {
			continue
		}
		stride := 1 + n.Nodes()/5000
		for node := 0; node < n.Nodes(); node += stride {
			all = append(all, n.Position(node))
		}
	}
	for _, f := range p.DrawnFigures() {
		all = append(all, f.Points...)
	}
	s := newSheet(p, p.Space, all)
	ground, err := s.ground("observed", baseBudget/3)
	// If all places are near the middle, the maps lose their sides, and three fit in a row.
	width := worldmap.Width
	columns := min(len(series), 2)
	aside := func(p sim.Vec) bool {
		x, _ := s.Project(p)
		return math.Abs(x-worldmap.Width/2) > 0.28*worldmap.Width
	}
	if len(series) > 1 && !slices.ContainsFunc(all, aside) {
		width = worldmap.Width * 6 / 10
		columns = min(len(series), 3)
	}
	across := (worldmap.Width - (columns-1)*gap) / columns
	share := float64(across) / float64(width)
	down := heading + s.Height*across/width
	// Not every browser applies the picture's style to a copy of the ground.
	body := `<style>#observed *{vector-effect:non-scaling-stroke}</style><defs><g id="observed">` +
		ground + "</g></defs>"
	for i, o := range series {
		x := i % columns * (across + gap)
		y := i/columns*down + heading
		title := fmt.Sprintf("%.30s: %s", o.Name, report.Number(float64(o.Count)))
		frame := fmt.Sprintf(`x="%d" y="%d" width="%d" height="%d"`, x, y, across, down-heading)
		body += text(x+60, y-70, `font-size="130"`, title)
		body += fmt.Sprintf(`<svg %s viewBox="%d 0 %d %d"><use href="#observed"/>%s</svg>`,
			frame, (worldmap.Width-width)/2, width, s.Height, s.discs(o.Places, share))
		body += fmt.Sprintf(`<rect %s fill="none" %s/>`, frame, picture.Rule.Stroke())
	}
	caption := "Each map has a series and the number of its observations. " +
		"The area of a disc grows with the share of them " +
		"that entities made there, in a sample of up to 2,048."
	svg := s.document(body, (len(series)+columns-1)/columns*down, share, "")
	return report.Map{Title: "Where observations happened", Caption: caption + s.notes(), SVG: svg}, err
}

// discs counts places in square cells, and draws a disc at the first place of each cell.
func (s *sheet) discs(places []sim.Vec, share float64) (svg string) {
	// A cell's side, and the diameters of discs, are in pixels.
	const (
		side     = 8
		smallest = 3
		largest  = 16
	)
	var dots []stroke
	var counts []int
	cells := map[[2]int]int{}
	for _, p := range places {
		x, y := s.Project(p)
		cell := [2]int{int(x * share / (10 * side)), int(y * share / (10 * side))}
		if _, known := cells[cell]; !known {
			cells[cell] = len(dots)
			dots = append(dots, stroke{x, y, x, y, 0})
			counts = append(counts, 0)
		}
		counts[cells[cell]]++
	}
	bySize := make([][]stroke, largest+1)
	most := float64(max(slices.Max(counts), 8))
	for i, dot := range dots {
		size := max(smallest, int(math.Round(largest*math.Sqrt(float64(counts[i])/most))))
		bySize[size] = append(bySize[size], dot)
	}
	for size, list := range bySize {
		svg += paths([][]stroke{list}, []picture.Colour{picture.Category(7)}, float64(10*size))
	}
	return `<g stroke-opacity="0.65">` + svg + "</g>"
}
