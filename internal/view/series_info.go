package view

import (
	"slices"

	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/sim"
)

// answeredSeries is a series as the answer to "about" has it.
type answeredSeries struct {
	SeriesInfo
	// AnswerUnit is the unit in which the scenario asks for a result of a gauge or sample, if any.
	// For "%", the values tell whether the series is itself a share.
	AnswerUnit string `json:"answer_unit,omitempty"`
	// AnswerFactor converts the values to AnswerUnit.
	AnswerFactor float64 `json:"answer_factor,omitempty"`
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
