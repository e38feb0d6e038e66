package view

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/sim"
)

// answeredSeries is a series as the answer to "about" has it.
type answeredSeries struct {
	SeriesInfo
	// Title is what plots call the series, as in the report.
	Title string `json:"title"`
	// AnswerUnit is the unit in which the scenario asks for a result of a gauge or sample, if any.
	// For "%", the values tell whether the series is itself a share.
	AnswerUnit string `json:"answer_unit,omitempty"`
	// AnswerFactor converts the values to AnswerUnit.
	AnswerFactor float64 `json:"answer_factor,omitempty"`
}

// addSeries describes the series and the model's plots, with their titles.
func (d *description) addSeries(set titles.Set) {
	titled := set.OfAllSeries(d.prog)
	for _, s := range d.prog.Series {
		series := describeSeries(s, d.prog.ResultsInfo())
		series.Title = titled[s.Name]
		d.series = append(d.series, series)
		d.about.Series = append(d.about.Series, series.SeriesInfo)
	}
	for _, plot := range d.prog.Plots {
		plot.Title = cmp.Or(titled[plot.Title], plot.Title)
		d.about.Plots = append(d.about.Plots, plot)
	}
}

// describeSeries describes a series, with the unit of the first result that suits it. results is
// nil for a Go model.
func describeSeries(s *sim.SeriesInfo, results *sim.ResultsInfo) answeredSeries {
	info := answeredSeries{SeriesInfo: SeriesInfo{s.Name, s.Kind.String(), s.Unit, s.Doc}}
	if results == nil || (s.Kind != sim.GaugeSeries && s.Kind != sim.SampleSeries) {
		return info
	}
	for _, answer := range results.Own {
		unit, sources := results.Units[answer], results.Sources[answer]
		factor, suits := titles.Conversion(s.Kind, s.Unit, unit)
		if titles.MayBeShare(s, unit, sources) {
			factor, suits = 100, true
		}
		if suits && slices.Contains(sources, s.Name) {
			info.AnswerUnit, info.AnswerFactor = unit, factor
			break
		}
	}
	return info
}
