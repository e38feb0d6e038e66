package report

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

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
		for some := range slices.Chunk(labels, picture.Categories) {
			if !yield(s.Name+" by label", some) {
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
		f := plotTogether(title, series, v.period())
		texts := []string{f.Title, f.Caption}
		for _, e := range f.Legend {
			texts = append(texts, e.Name)
		}
		if remaining.spend(len(f.SVG), texts...) {
			v.OwnPlots = append(v.OwnPlots, timePlot{f, detailOf(series...)})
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

// plotTogether plots several series on one axis. If their quantities differ, the legend gives the
// units.
func plotTogether(title string, series []Series, d period) Figure {
	shown := series[:min(len(series), picture.Categories)]
	label := quantity(shown[0], d.end)
	mixed := slices.ContainsFunc(shown, func(s Series) bool { return quantity(s, d.end) != label })
	var lines []Line
	var legend []entry
	for i, s := range shown {
		name := Label(s.Name)
		if mixed {
			name = fmt.Sprintf("%s: %s", name, Label(quantity(s, d.end)))
		}
		lines, legend = append(lines, Line{s.Stats.Bins, i}), append(legend, newEntry(i, name))
	}
	if mixed {
		if label = shown[0].Unit; slices.ContainsFunc(shown, func(s Series) bool { return s.Unit != label }) {
			label = ""
		}
	}
	svg, err := plotLines(lines, d, label, slices.ContainsFunc(shown, Series.counts))
	f := newFigure(clip(title), omitted(len(shown), len(series), "series", ""), svg, err)
	f.Legend = legend
	if len(series) == 1 {
		f.Caption = clip(series[0].Doc)
	}
	return f
}

// hasOwnPlot reports whether one of the model's plots shows this series alone.
func (v *view) hasOwnPlot(s Series) bool {
	return v.Omitted.OwnPlots == "" && slices.ContainsFunc(v.ModelPlots, func(p sim.Plot) bool { return slices.Equal(p.Series, []string{s.Name}) })
}
