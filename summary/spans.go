package summary

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/results/spans"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/sim"
)

// describeSpans sets Spans for a run with iterations.
func (s *Summary) describeSpans(p *sim.Program) {
	run := spans.Run(p.Iterations())
	if len(run) == 0 {
		return
	}
	var sources map[string][]string
	if info := p.ResultsInfo(); info != nil {
		sources = info.Sources
	}
	s.Spans = map[string]string{}
	_, _ = s.decoded(func(path string, value any) any { // Results has just been encoded
		if span := run.Result(path, sources); span != "" {
			s.Spans[path] = span
		}
		return value
	})
}

// commonSpan returns the span that most results in a group have, or the span of a single result.
func (s *Summary) commonSpan(path string, value any) (common string) {
	group, isGroup := value.(map[string]any)
	if !isGroup {
		return s.Spans[path]
	}
	counts := map[string]int{}
	for key, inner := range group {
		counts[s.commonSpan(path+"."+key, inner)]++
	}
	for span, count := range counts {
		if count > counts[common] || (count == counts[common] && span > common) {
			common = span
		}
	}
	return common
}

// labelled adds titles and spans to the names of results. A member of a group shows its span only
// if that differs from outer, the span of the group.
func (s *Summary) labelled(group map[string]any, prefix, outer string, set titles.Set) map[string]any {
	if len(s.Spans) == 0 && len(s.Titles) == 0 {
		return group
	}
	named := make(map[string]any, len(group))
	for key, value := range group {
		span := s.commonSpan(prefix+key, value)
		if inner, isGroup := value.(map[string]any); isGroup {
			value = s.labelled(inner, prefix+key+".", span, set)
		}
		if title := set.Declared(prefix + key); title != "" {
			key = title + " (" + key + ")"
		}
		if span != outer {
			key = spans.Label(key, span)
		}
		named[key] = value
	}
	return named
}

// repeatsCounter reports whether a series is a table that only lists what a counter counts, as
// city_gridlocks does for city.gridlocks. The report draws only the counter.
func (r Run) repeatsCounter(series int) bool {
	all := r.Scenario.Program.Series
	table := all[series]
	if table.Kind != sim.TableSeries {
		return false
	}
	counter := slices.IndexFunc(all, func(s *sim.SeriesInfo) bool {
		return s.Kind == sim.CounterSeries && strings.ReplaceAll(s.Name, ".", "_") == table.Name
	})
	return counter >= 0 && r.Recorder.Stats(counter).Sum == float64(r.Recorder.Stats(series).Count)
}
