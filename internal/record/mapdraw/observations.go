package mapdraw

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/worldmap"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/internal/results/spans"
	"github.com/simnode/simnode/picture"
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

// mayGiveAnswer reports whether an answer may come from the series.
func (o Observed) mayGiveAnswer() bool { return !o.IsAside }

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

// precedence is lowest for the maps that come first: the means of the scenario's own series, then
// the means of parts, whose names have a dot, and then all totals.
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

// Observations draws a map for each series that was observed in more than one place. If the
// scenario has figures or scenery to show, the first series that may give an answer gets a picture
// of its own, which is large enough for their names. The other series share one picture.
func Observations(p *sim.Program, series []Observed) (maps []report.Map, _ error) {
	series = worthMapping(series)
	var places []sim.Vec
	for _, o := range series {
		for _, spot := range o.Spots {
			places = append(places, spot.At)
		}
	}
	if len(places) == 0 {
		return nil, nil
	}
	s := newScene(p, places)
	if s == nil {
		return nil, nil
	}
	if series = slices.DeleteFunc(series, s.showsAsOneDisc); len(series) == 0 {
		return nil, nil
	}
	shown := series[:min(len(series), maxObserved)]
	groups := [][]Observed{shown}
	if s.hasScene() && len(shown) > 1 {
		first := max(slices.IndexFunc(shown, Observed.mayGiveAnswer), 0)
		groups = [][]Observed{{shown[first]}, slices.Concat(shown[:first], shown[first+1:])}
	}
	for i, group := range groups {
		m, err := s.observations(group, fmt.Sprint("observed-", i))
		if err != nil {
			return nil, err
		}
		m.Title = [...]string{"Results by place", "More results by place"}[i]
		maps = append(maps, m)
	}
	if len(series) > len(shown) {
		maps[len(maps)-1].Caption += fmt.Sprintf(" The report maps %d of %d series.", len(shown), len(series))
	}
	return maps, nil
}

// observations draws the maps of some series as one picture. id must be unique on the page.
func (s *sheet) observations(series []Observed, id string) (report.Map, error) {
	s.omitted = nil
	ground, err := s.ground(id, baseBudget/3)
	t := newTiling(s, s.covered, len(series))
	// Not every browser applies the picture's style to a copy of the ground.
	body := fmt.Sprintf(`<style>#%s *{vector-effect:non-scaling-stroke}</style><defs><g id="%[1]s">%s</g></defs>`,
		id, ground)
	for i, o := range series {
		body += t.tile(i, o, id)
	}
	if len(series) == 1 {
		body += fmt.Sprintf(`%s<g transform="translate(0 %d)">%s</g>`, narrowStyle, tileHeading, s.names())
	}
	rows := (len(series) + t.columns - 1) / t.columns
	return report.Map{
		Bare:    !slices.ContainsFunc(series, Observed.mayGiveAnswer),
		Caption: observedCaption(series) + s.caveats(),
		Legend:  s.legend(),
		SVG:     s.document(body, rows*t.down(), t.share(), ""),
	}, err
}

func observedCaption(series []Observed) string {
	caption := "Each disc stands for what was observed there."
	if slices.ContainsFunc(series, func(o Observed) bool { return int64(len(o.Spots)) < o.Stats.Count }) {
		caption = "Each disc stands for what was observed there, in a random sample of up to 2,048 observations."
	}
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
	tileHeading = 290
	tileLegend  = 360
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
	isOffCentre := func(p sim.Vec) bool {
		x, _ := s.Project(p)
		return math.Abs(x-worldmap.Width/2) > 0.28*worldmap.Width
	}
	// If all places are near the middle, the maps lose their sides, and three fit in a row.
	if maps > 2 && !slices.ContainsFunc(places, isOffCentre) {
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

// tile draws the map with index i, with its heading and its legend. ground is the ID of the ground.
func (t tiling) tile(i int, o Observed, ground string) string {
	draw := t.totals
	if o.hasMeans() {
		draw = t.means
	}
	discs, legend := draw(o)
	x := i % t.columns * (t.across() + tileGap)
	y := i/t.columns*t.down() + tileHeading
	frame := fmt.Sprintf(`x="%d" y="%d" width="%d" height="%d"`, x, y, t.across(), t.mapHeight())
	heading := text(0, 0, `class="grows" font-size="130" font-weight="600"`, report.Shorten(o.Title, t.across()/80))
	svg := fmt.Sprintf(`<g transform="translate(%d %d)">%s</g>`, x+60, y-60, heading)
	svg += fmt.Sprintf(`<svg %s viewBox="%d 0 %d %d"><use href="#%s"/>%s</svg>`,
		frame, (worldmap.Width-t.width)/2, t.width, t.Height, ground, discs)
	run := spans.Run(t.prog.Iterations())
	if span := spans.Unless(run.Series(o.Name), run.Last()); span != "" {
		const haloed = `font-size="120" stroke="#fff" stroke-width="3" paint-order="stroke"`
		svg += text(x+60, y+160, haloed, span)
	}
	svg += fmt.Sprintf(`<rect %s fill="none" %s/>`, frame, picture.Rule.Stroke())
	return svg + fmt.Sprintf(`<g transform="translate(%d %d) scale(10)" font-size="12"><g class="grows">%s</g></g>`,
		x+60, y+t.mapHeight()+260, legend)
}
