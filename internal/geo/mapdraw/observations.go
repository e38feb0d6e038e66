package mapdraw

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/worldmap"
	"github.com/simnode/simnode/internal/spans"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/record/report"
	"github.com/simnode/simnode/sim"
)

// maxObserved is the number of series whose places are shown.
const maxObserved = 12

// Observed is a counter, sample or table, with a sample of its observations.
type Observed struct {
	*sim.SeriesInfo
	// Title is the heading of the series' map.
	Title string
	Stats sim.Stats
	Spots []Spot
	// IsAside is set if the scenario has results, and none of them comes from this series.
	IsAside bool
}

// Spot is an observation. Its Value is NaN if it has none.
type Spot struct {
	At    sim.Vec
	Value float64
}

// hasMeans reports whether the map of the series shows mean values, rather than totals.
func (o Observed) hasMeans() bool {
	return o.Kind == sim.SampleSeries &&
		slices.ContainsFunc(o.Spots, func(s Spot) bool { return !math.IsNaN(s.Value) })
}

// showsNothing reports whether the series has something to show in fewer than two places.
func (o Observed) showsNothing() bool {
	var places []sim.Vec
	for _, s := range o.Spots {
		if o.Kind != sim.CounterSeries || s.Value != 0 {
			places = append(places, s.At)
		}
	}
	return len(slices.Compact(places)) < 2
}

// showsAsOneDisc reports whether the places of a series are too close to tell apart on the sheet.
func (s *sheet) showsAsOneDisc(o Observed) bool {
	firstX, firstY := s.Project(o.Spots[0].At)
	return !slices.ContainsFunc(o.Spots, func(spot Spot) bool {
		x, y := s.Project(spot.At)
		return fp.Norm(x-firstX, y-firstY) > 10*largestDisc/2
	})
}

// precedence is lowest for the maps that come first. A series whose name has a dot is a part's own.
func (o Observed) precedence() int {
	switch {
	case !o.hasMeans():
		return 2
	case strings.Contains(o.Name, "."):
		return 1
	}
	return 0
}

// worthMapping returns the series whose maps show something: samples first, and then those with the
// most observations.
func worthMapping(series []Observed) []Observed {
	series = slices.DeleteFunc(slices.Clone(series), Observed.showsNothing)
	slices.SortStableFunc(series, func(a, b Observed) int {
		return cmp.Or(a.precedence()-b.precedence(), cmp.Compare(b.Stats.Count, a.Stats.Count))
	})
	return series
}

// Observations draws a map for each series that was observed in more than one place. If there is no
// such series, the result has no SVG.
func Observations(p *sim.Program, series []Observed) (report.Map, error) {
	series = worthMapping(series)
	if len(series) == 0 {
		return report.Map{}, nil
	}
	all := placesToShow(p, series)
	s := newSheet(p, p.Space, all)
	if series = slices.DeleteFunc(series, s.showsAsOneDisc); len(series) == 0 {
		return report.Map{}, nil
	}
	shown := series[:min(len(series), maxObserved)]
	ground, err := s.ground("observed", baseBudget/3)
	t := newTiling(s, all, len(shown))
	// Not every browser applies the picture's style to a copy of the ground.
	body := `<style>#observed *{vector-effect:non-scaling-stroke}</style><defs><g id="observed">` +
		ground + "</g></defs>"
	for i, o := range shown {
		body += t.tile(i, o)
	}
	rows := (len(shown) + t.columns - 1) / t.columns
	caption := observedCaption(shown)
	if len(series) > len(shown) {
		caption += fmt.Sprintf(" These are %d of %d series.", len(shown), len(series))
	}
	return report.Map{
		Title:   "Results by place",
		Bare:    !slices.ContainsFunc(shown, func(o Observed) bool { return !o.IsAside }),
		Caption: caption + s.notes(),
		SVG:     s.document(body, rows*t.down(), t.share(), ""),
	}, err
}

// placesToShow returns the places that the maps must cover.
func placesToShow(p *sim.Program, series []Observed) (all []sim.Vec) {
	for _, o := range series {
		for _, spot := range o.Spots {
			all = append(all, spot.At)
		}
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
	return all
}

func observedCaption(series []Observed) string {
	caption := "Each disc summarises the observations that entities made there, " +
		"in a random sample of up to 2,048 for each series."
	if slices.ContainsFunc(series, Observed.hasMeans) {
		caption += " On a map of means, the colour is their mean, and the size grows with their number."
	}
	if slices.ContainsFunc(series, func(o Observed) bool { return !o.hasMeans() }) {
		caption += " On a map of totals, the area grows with their total."
	}
	lacksValues := func(o Observed) bool {
		return o.Kind != sim.TableSeries &&
			slices.ContainsFunc(o.Spots, func(s Spot) bool { return math.IsNaN(s.Value) })
	}
	if slices.ContainsFunc(series, lacksValues) {
		caption += " The values before the checkpoint from which the run resumed are missing."
	}
	return caption
}

// The parts of a tile, in tenths of a pixel.
const (
	tileHeading = 260
	tileLegend  = 320
	tileGap     = 80
)

// tiling lays maps of one sheet out in rows.
type tiling struct {
	*sheet
	columns int
	// width is the part of the sheet's width that a map shows.
	width int
}

func newTiling(s *sheet, places []sim.Vec, maps int) tiling {
	isAside := func(p sim.Vec) bool {
		x, _ := s.Project(p)
		return math.Abs(x-worldmap.Width/2) > 0.28*worldmap.Width
	}
	// If all places are near the middle, the maps lose their sides, and three fit in a row.
	if maps > 2 && !slices.ContainsFunc(places, isAside) {
		return tiling{s, 3, worldmap.Width * 6 / 10}
	}
	return tiling{s, min(maps, 2), worldmap.Width}
}

// across and down return the width and the height of a tile.
func (t tiling) across() int { return (worldmap.Width - (t.columns-1)*tileGap) / t.columns }
func (t tiling) down() int   { return tileHeading + t.mapHeight() + tileLegend }

func (t tiling) mapHeight() int { return t.Height * t.across() / t.width }

// share returns the size of a map as a share of the sheet's size.
func (t tiling) share() float64 { return float64(t.across()) / float64(t.width) }

// tile draws the map with index i, with its heading and its legend.
func (t tiling) tile(i int, o Observed) string {
	draw := t.totals
	if o.hasMeans() {
		draw = t.means
	}
	discs, legend := draw(o)
	x := i % t.columns * (t.across() + tileGap)
	y := i/t.columns*t.down() + tileHeading
	frame := fmt.Sprintf(`x="%d" y="%d" width="%d" height="%d"`, x, y, t.across(), t.mapHeight())
	svg := text(x+60, y-70, `font-size="130" font-weight="600"`, report.Shorten(o.Title, t.across()/80))
	svg += fmt.Sprintf(`<svg %s viewBox="%d 0 %d %d"><use href="#observed"/>%s</svg>`,
		frame, (worldmap.Width-t.width)/2, t.width, t.Height, discs)
	run := spans.Run(t.prog.Iterations())
	if span := spans.Unless(run.Series(o.Name), run.Last()); span != "" {
		const haloed = `font-size="120" stroke="#fff" stroke-width="3" paint-order="stroke"`
		svg += text(x+60, y+160, haloed, span)
	}
	svg += fmt.Sprintf(`<rect %s fill="none" %s/>`, frame, picture.Rule.Stroke())
	return svg + fmt.Sprintf(`<g transform="translate(%d %d) scale(10)" font-size="12">%s</g>`,
		x+60, y+t.mapHeight()+180, legend)
}
