package sweep

import (
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/numeral"
	"github.com/simnode/simnode/internal/record/report"
)

// overTime returns a finding for each series that the sweep follows.
func (p *page) overTime() (list []finding) {
	var done []string
	for _, b := range p.bands {
		if slices.Contains(done, b.series) {
			continue
		}
		done = append(done, b.series)
		bands := slices.DeleteFunc(slices.Clone(p.bands), func(c band) bool { return c.series != b.series })
		list = append(list, p.bandFinding(bands))
	}
	return list
}

// bandFinding shows the bands of one series, and the means of its first labels.
func (p *page) bandFinding(bands []band) finding {
	const mostLabels = 12
	var labels []any
	byLabel := map[any][]band{}
	for _, b := range bands {
		if b.label != nil && byLabel[b.label] == nil {
			labels = append(labels, b.label)
		}
		byLabel[b.label] = append(byLabel[b.label], b)
	}
	text := "The values for all points are in " + bandsFile + "."
	if len(labels) > mostLabels {
		text += fmt.Sprintf(" The plots show %d of its %d labels.", mostLabels, len(labels))
		labels = labels[:mostLabels]
	}
	return finding{Title: p.seriesTitle(bands[0].series) + " over time", Text: text, Figures: func() []report.Figure {
		figures := p.bandFigures(byLabel[nil])
		for _, label := range labels {
			figures = append(figures, p.bandFigures(byLabel[label])...)
		}
		return figures
	}}
}

// bandFigures draws the means of one series or label at several points, and the spread of a series
// at a few.
func (p *page) bandFigures(bands []band) []report.Figure {
	first, title := bands[0].first, p.seriesTitle(bands[0].series)
	y := report.Axis{Label: title}
	if first.Total {
		y.Label += " so far"
	}
	shownUnit, size := numeral.LongerUnit(largestMean(bands), first.Unit)
	if shownUnit != "" && shownUnit != "1" {
		y.Label += " (" + shownUnit + ")"
	}
	x, unit := timeAxis(first.End)
	curve := func(name string, b band, pick func(Output) Estimate) report.Curve {
		c := report.Curve{Name: name}
		for i, o := range b.at {
			c.Marks = append(c.Marks, pick(o).times(Number(1/size)).mark(b.first.time(i)/unit))
		}
		return c
	}
	means := report.Chart{Title: title + ", mean of the runs", X: x, Y: y,
		Caption: "With the " + p.Level + " confidence interval at each time. " + p.share(len(bands))}
	for _, b := range bands {
		name := ""
		if len(p.Varied) > 0 {
			name = p.where(b.index)
		}
		means.Curves = append(means.Curves, curve(name, b, func(o Output) Estimate { return o.Estimate }))
	}
	if label := bands[0].label; label != nil {
		means.Title = fmt.Sprint("Mean of ", label)
		return []report.Figure{means.Figure()}
	}
	figures := []report.Figure{means.Figure()}
	for _, b := range spread(bands, pageDetails) {
		c := p.detail("Spread of single runs", b.index, nil)
		c.X = x
		c.Y = y
		c.Curves = []report.Curve{
			curve("mean, and 5th to 95th percentile", b, func(o Output) Estimate {
				return Estimate{Mean: o.Mean, Interval: [2]Number{o.Quantiles.P05, o.Quantiles.P95}}
			}),
			curve("median and quartiles", b, func(o Output) Estimate {
				q := o.Quantiles
				return Estimate{Mean: q.P50, Interval: [2]Number{q.P25, q.P75}}
			}),
		}
		figures = append(figures, c.Figure())
	}
	return figures
}

// largestMean returns the largest size of the finite means in some bands.
func largestMean(bands []band) (largest float64) {
	for _, b := range bands {
		for _, o := range b.at {
			if finite(float64(o.Mean)) {
				largest = max(largest, math.Abs(float64(o.Mean)))
			}
		}
	}
	return largest
}

// timeAxis returns an axis for a run of the given seconds, and its unit in seconds.
func timeAxis(end float64) (report.Axis, float64) {
	names := []string{"d", "h", "min", "s", "ms"}
	units := []float64{86400, 3600, 60, 1, 1e-3}
	i := 0
	for i < len(units)-1 && end < 3*units[i] {
		i++
	}
	return report.Axis{Label: "time (" + names[i] + ")"}, units[i]
}
