package summary

import (
	"encoding/json"
	"slices"

	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/internal/results/titles"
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
			isPercentage := titles.IsMeanInPercent(singleValue(values[answer]), unit, one.Stats)
			if _, suits := titles.Conversion(one.Kind, one.Unit, unit); suits || isPercentage {
				series[i].AnswerUnit = titles.Unit(unit)
				break
			}
		}
	}
}

// ShownUnit has the Unit in which people see a result, and the Factor that converts its values.
type ShownUnit = titles.Shown

// addShownUnits sets ShownUnits.
func (s *Summary) addShownUnits() {
	values, _ := s.values() // Results has just been encoded
	s.ShownUnits = map[string]ShownUnit{}
	for _, path := range s.answers(shortAnswers) {
		if shown := s.shownUnit(path, values); shown.Unit != "" {
			s.ShownUnits[path] = shown
		}
	}
}

func (s *Summary) shownUnit(path string, values map[string]any) ShownUnit {
	title := titles.Find(s.Titles, path)
	title.Unit = s.unitOf(path)
	return titles.Show(title, func(path string) *titles.Values { return singleValue(values[path]) })
}

// singleValue returns nil for a result that is no number.
func singleValue(result any) *titles.Values {
	number, _ := result.(json.Number)
	x, err := number.Float64()
	if err != nil {
		return nil
	}
	return &titles.Values{Min: x, Max: x, Typical: x}
}
