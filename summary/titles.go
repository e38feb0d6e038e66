package summary

import (
	"encoding/json"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/numeral"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/sim"
)

func (r Run) titles(s *Summary) titles.Set {
	return titles.Set{
		Model: r.Scenario.Model.Titles, Scenario: r.Scenario.Titles, Own: s.OwnResults, Units: s.Units,
	}
}

// addTitles sets Titles and SeriesValues, and warns of titles that have no effect.
func (r Run) addTitles(s *Summary) {
	set := r.titles(s)
	declared := slices.Concat(set.Model, set.Scenario)
	if len(declared) == 0 {
		return
	}
	for i, series := range r.Scenario.Program.Series {
		for _, t := range declared {
			if statistic, ok := strings.CutPrefix(t.Result, titles.SeriesPrefix+series.Name+"."); ok {
				s.addSeriesValue(t.Result, r.Recorder.Stats(i), statistic)
			}
		}
	}
	values, _ := s.values() // Results has just been encoded
	paths := slices.Sorted(maps.Keys(values))
	s.Titles = set.Apply(paths)
	for _, t := range set.Scenario {
		if titles.KnownAtSetup(r.Scenario.Program, t.Result) || set.Misspelt(t) != nil {
			continue // The scenario has warned of it.
		}
		if f := set.Check(t, slices.Concat(paths, titles.SeriesPaths(r.Scenario.Program))); f != nil {
			s.AddWarnings(warning.Markf(warning.UnusedInput, "titles."+t.Result,
				"titles: %s: %s", f.Text, f.Help))
		}
	}
}

func (s *Summary) addSeriesValue(path string, stats sim.Stats, statistic string) {
	value, known := map[string]float64{
		"count": float64(stats.Count), "sum": stats.Sum, "mean": stats.Mean,
		"min": stats.Min, "max": stats.Max, "last": stats.Last,
	}[statistic]
	if !known {
		return
	}
	if s.SeriesValues == nil {
		s.SeriesValues = map[string]*float64{}
	}
	s.SeriesValues[path] = &value
	if math.IsNaN(value) || math.IsInf(value, 0) {
		s.SeriesValues[path] = nil
	}
}

// tree returns the results as nested maps.
func (s *Summary) tree() (map[string]any, error) {
	return s.decoded(func(_ string, value any) any { return value })
}

// values returns every single value by its path, which is also its name in a sweep.
func (s *Summary) values() (map[string]any, error) {
	values := map[string]any{}
	for path, x := range s.SeriesValues {
		values[path] = nil
		if x != nil {
			values[path] = json.Number(strconv.FormatFloat(*x, 'g', -1, 64))
		}
	}
	var add func(prefix string, value any)
	add = func(prefix string, value any) {
		switch value := value.(type) {
		case map[string]any:
			for _, key := range numeral.SortedKeys(value) { // a key "a.b" may clash with a nested one
				add(prefix+key+".", value[key])
			}
		case []any:
			for i, item := range value {
				add(prefix+strconv.Itoa(i)+".", item)
			}
		default:
			values[strings.TrimSuffix(prefix, ".")] = value
		}
	}
	tree, err := s.tree()
	add("", tree)
	return values, err
}
