package summary

import (
	"encoding/json"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/titles"
	"github.com/simnode/simnode/record/report"
	"github.com/simnode/simnode/sim"
)

// setAnswerUnits gives each series the unit in which the scenario asks for a result of it. The
// series must still have their own names.
func (r Run) setAnswerUnits(series []report.Series, s *Summary) {
	results := r.Scenario.Program.ResultsInfo()
	if results == nil {
		return
	}
	values, _ := s.values() // Results has just been encoded
	answers := slices.Concat(s.answers(maxHeadline), results.Own)
	for i, one := range series {
		for _, answer := range answers {
			unit := results.Units[answer]
			if !slices.Contains(results.Sources[answer], one.Name) {
				continue
			}
			isPercentage := unit == "%" && isMeanInPerCent(values[answer], one.Stats)
			if _, suits := titles.Conversion(one.Kind, one.Unit, unit); suits || isPercentage {
				series[i].AnswerUnit = titles.Unit(unit)
				break
			}
		}
	}
}

// isMeanInPerCent reports whether a result is the mean of a series or of one of its labels. A
// percentage such as busy.mean / capacity.mean makes no share of either series.
func isMeanInPerCent(result any, stats sim.Stats) bool {
	number, _ := result.(json.Number)
	value, err := number.Float64()
	isMean := func(s sim.Stats) bool { return math.Abs(value/100/s.Mean-1) < 1e-9 }
	return err == nil && (isMean(stats) || slices.ContainsFunc(stats.ByLabel, isMean))
}
