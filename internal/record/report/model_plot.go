package report

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

// byLabel ends the title of a plot that has a curve for each label of a series.
const byLabel = " by label"

// chosenPlots yields the title and series of each plot that the model defines, and then those of the
// curves by label, in as many plots as it takes to tell the colours apart.
func (v *view) chosenPlots(yield func(string, []Series) bool) {
	for _, p := range v.ModelPlots {
		if !yield(p.Title, v.drawableOf(p)) {
			return
		}
	}
	for _, s := range v.Series {
		isEmpty := func(label Series) bool { return !drawable(label.Stats.Bins) }
		labels := slices.DeleteFunc(slices.Clone(s.Labels), isEmpty)
		for i := range labels {
			labels[i].AnswerUnit = titles.Unit(s.wantedUnit())
		}
		for some := range slices.Chunk(labels, picture.Categories) {
			if !yield(s.Name+byLabel, some) {
				return
			}
		}
	}
}

// addModelPlots draws the chosen plots, skipping those without values.
func (v *view) addModelPlots(remaining *budget) {
	all := 0
	for title, series := range v.chosenPlots {
		if len(series) == 0 {
			continue
		}
		all++
		if len(v.OwnPlots) == maxPlots || *remaining < 0 {
			continue
		}
		e := v.excerptOf(series...)
		f := e.describe(plotTogether(title, e.series, e.period))
		texts := []string{f.Title, f.Caption}
		for _, e := range f.Legend {
			texts = append(texts, e.Name)
		}
		if remaining.spend(len(f.SVG), texts...) {
			v.OwnPlots = append(v.OwnPlots, timePlot{f, detailOf(e.series...)})
		}
	}
	v.Omitted.OwnPlots = omitted(len(v.OwnPlots), all, "plots", v.whereIs("timeline"))
}

func (v *view) drawableOf(p sim.Plot) (list []Series) {
	for _, name := range p.Series {
		if i := slices.IndexFunc(v.Series, func(s Series) bool { return s.Name == name }); i >= 0 && drawable(v.Series[i].Stats.Bins) {
			list = append(list, v.Series[i])
		}
	}
	return list
}

// plotTogether plots several series on one axis. If their units differ, the legend gives them.
func plotTogether(title string, series []Series, d period) Figure {
	shown := series[:min(len(series), picture.Categories)]
	measures := make([]measure, len(shown))
	for i, s := range shown {
		differs := func(other Series) bool { return other.Unit != s.Unit || other.counts() != s.counts() }
		measures[i] = measureOf(d, slices.DeleteFunc(slices.Clone(shown), differs)...)
	}
	mixed := slices.ContainsFunc(measures, func(m measure) bool { return m.String() != measures[0].String() })
	var lines []Line
	var legend []entry
	for i, s := range shown {
		name := Shorten(s.Name, maxLabel)
		if mixed {
			name = measures[i].title(name)
		}
		lines, legend = append(lines, Line{measures[i].bins(s, d), i}), append(legend, newEntry(i, clip(name)))
	}
	quantity, isByLabel := strings.CutSuffix(title, byLabel)
	if len(series) == 1 && !isByLabel {
		quantity = series[0].Name
	}
	label := measures[0].title(quantity)
	if mixed {
		label = quantity + " (units in the legend)"
	}
	svg, err := plotLines(lines, d, label, slices.ContainsFunc(shown, Series.counts))
	f := newFigure(clip(title), omitted(len(shown), len(series), "series", ""), svg, err)
	if len(series) > 1 || isByLabel { // otherwise the axis names the series
		f.Legend = legend
	}
	if len(series) == 1 {
		f.Caption = captionOf(series[0])
	}
	return f
}

// hasOwnPlot reports whether one of the model's plots shows this series alone.
func (v *view) hasOwnPlot(s Series) bool {
	return v.Omitted.OwnPlots == "" && slices.ContainsFunc(v.ModelPlots, func(p sim.Plot) bool { return slices.Equal(p.Series, []string{s.Name}) })
}
