package view

import (
	"slices"

	"github.com/simnode/simnode/internal/titles"
	"github.com/simnode/simnode/sim"
)

// describeSeries describes a series, with the unit of the first result that suits it. results is
// nil for a Go model.
func describeSeries(s *sim.SeriesInfo, results *sim.ResultsInfo) SeriesInfo {
	info := SeriesInfo{Name: s.Name, Kind: s.Kind.String(), Unit: s.Unit, Doc: s.Doc}
	if results == nil || (s.Kind != sim.GaugeSeries && s.Kind != sim.SampleSeries) {
		return info
	}
	for _, answer := range results.Own {
		unit, sources := results.Units[answer], results.Sources[answer]
		factor, suits := titles.Conversion(s.Kind, s.Unit, unit)
		if unit == "%" && s.Unit == "" && s.Kind == sim.SampleSeries && len(sources) == 1 {
			factor, suits = 100, true
		}
		if suits && slices.Contains(sources, s.Name) {
			info.AnswerUnit, info.AnswerFactor = unit, factor
			break
		}
	}
	return info
}
