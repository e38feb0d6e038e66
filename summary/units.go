package summary

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/simnode/simnode/internal/base/numeral"
	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/internal/results/spans"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/sim"
)

// decoded returns the results as nested maps, with each leaf passed through replace.
func (s *Summary) decoded(replace func(path string, value any) any) (map[string]any, error) {
	var results any
	dec := json.NewDecoder(strings.NewReader(string(s.Results)))
	dec.UseNumber()
	err := dec.Decode(&results)
	var walk func(prefix string, group map[string]any)
	walk = func(prefix string, group map[string]any) {
		for key, value := range group {
			if inner, ok := value.(map[string]any); ok {
				walk(prefix+key+".", inner)
			} else {
				group[key] = replace(prefix+key, value)
			}
		}
	}
	top, _ := results.(map[string]any)
	walk("", top)
	return top, err
}

// describe sets OwnResults and Units.
func (s *Summary) describe(results *sim.ResultsInfo) {
	s.OwnResults = results.Own
	s.Units = map[string]string{}
	_, _ = s.decoded(func(path string, value any) any { // Results has just been encoded
		if key, found := resultpath.Find(results.Units, path); found {
			s.Units[path] = results.Units[key]
		}
		return value
	})
}

// shown returns the user's own results and the others, with their units.
func (s *Summary) shown() (own []report.Fact, others map[string]any, err error) {
	unitOf := func(path string) string { return s.Units[path] }
	others, err = s.withUnits(unitOf, report.Number, func(x float64) string { return fmt.Sprintf("%.4g", x) })
	for _, name := range s.OwnResults {
		own = append(own, report.Fact{Name: spans.Label(name, s.Spans[name]), Value: inline(others[name])})
		delete(others, name)
	}
	return own, s.labelled(others, "", "", titles.Set{}), err
}

// withUnits returns the results with text in place of each number that has a unit. The sum of a
// series in decibels is shown as missing, because it is not the total of the series.
func (s *Summary) withUnits(unitOf func(path string) string,
	format, formatLonger func(float64) string) (map[string]any, error) {
	return s.decoded(func(path string, value any) any {
		n, isNumber := value.(json.Number)
		unit := unitOf(path)
		if !isNumber || unit == "" {
			return value
		}
		if strings.HasSuffix(path, ".sum") && strings.HasPrefix(unit, "dB") {
			return nil
		}
		return withUnit(n, unit, format, formatLonger)
	})
}

// withUnit formats a quantity. A large one is also shown in a longer unit, such as hours or
// kilometres, for which formatLonger is used.
func withUnit(n json.Number, unit string, format, formatLonger func(float64) string) string {
	x, _ := n.Float64()
	text := format(x) + " " + unit
	if longer, size := numeral.LongerUnit(x, unit); longer != unit {
		text += fmt.Sprintf(" (%s %s)", formatLonger(x/size), longer)
	}
	return text
}
