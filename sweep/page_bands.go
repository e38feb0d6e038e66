package sweep

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/record/report"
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
		list = append(list, finding{
			Title: b.series + " over time", Text: "The values for all points are in " + bandsFile + ".",
			Figures: func() []report.Figure { return p.bandFigures(bands) },
		})
	}
	return list
}

// bandFigures draws the means of one series at several points, and its spread at a few.
func (p *page) bandFigures(bands []band) []report.Figure {
	first, y := bands[0].first, report.Axis{Label: bands[0].series}
	if first.Total {
		y.Label += " so far"
	}
	if first.Unit != "" && first.Unit != "1" {
		y.Label += " (" + first.Unit + ")"
	}
	x, unit := timeAxis(first.End)
	curve := func(name string, b band, pick func(Output) Estimate) report.Curve {
		c := report.Curve{Name: name}
		for i, o := range b.at {
			c.Marks = append(c.Marks, pick(o).mark(b.first.time(i)/unit))
		}
		return c
	}
	means := report.Chart{Title: "Mean", X: x, Y: y,
		Caption: "With the " + p.Level + " confidence interval at each time. " + p.share(len(bands))}
	for _, b := range bands {
		name := settings(b.index, p.Varied)
		if len(p.Varied) > 2 {
			name = fmt.Sprint("point ", p.Points[b.index].Point)
		}
		means.Curves = append(means.Curves, curve(name, b, func(o Output) Estimate { return o.Estimate }))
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
