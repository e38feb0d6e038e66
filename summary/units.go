package summary

import (
	"encoding/json"
	"fmt"
	"math"
	"strings"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/record/report"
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
	others, err = s.decoded(func(path string, value any) any {
		if n, ok := value.(json.Number); ok && s.Units[path] != "" {
			x, _ := n.Float64()
			return quantity(x, s.Units[path])
		}
		return value
	})
	for _, name := range s.OwnResults {
		own = append(own, report.Fact{Name: name, Value: inline(others[name])})
		delete(others, name)
	}
	return own, others, err
}

// quantity formats a number with its unit. A large number of seconds is also shown in minutes,
// hours or days.
func quantity(x float64, unit string) string {
	text := report.Number(x) + " " + unit
	longerUnits := []struct {
		name    string
		seconds float64
	}{{"d", 86400}, {"h", 3600}, {"min", 60}}
	for _, longer := range longerUnits {
		if unit == "s" && math.Abs(x) >= 2*longer.seconds {
			return fmt.Sprintf("%s (%.4g %s)", text, x/longer.seconds, longer.name)
		}
	}
	return text
}
