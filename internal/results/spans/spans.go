// Package spans names the iterations that a run's times, results and series belong to, and tells
// the time of day.
package spans

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/sim"
)

// Run holds what sim.Program.Iterations returns. Without iterations, all its names are empty.
type Run []sim.Iterations

func one(n, count int) string { return fmt.Sprintf("iteration %d of %d", n, count) }

// All names the whole run.
func (r Run) All() string {
	if len(r) == 0 {
		return ""
	}
	return fmt.Sprintf("all %d iterations", r[0].Count)
}

// Last names the iteration that counts.
func (r Run) Last() string {
	if len(r) == 0 {
		return ""
	}
	return one(r[0].Count, r[0].Count)
}

// StartsLast reports whether the last iteration starts at t.
func (r Run) StartsLast(t sim.Time) bool {
	return len(r) > 0 && t == sim.Time(r[0].Period.Mul(int64(r[0].Count-1)))
}

// LastAmong returns the name of a run's last iteration if some results cover it, and otherwise "".
func LastAmong(spans map[string]string) string {
	most := 0
	for _, span := range spans {
		var n, count int
		_, err := fmt.Sscanf(span, "iteration %d of %d", &n, &count)
		if err == nil && span == one(count, count) {
			most = max(most, count)
		}
	}
	if most == 0 {
		return ""
	}
	return one(most, most)
}

// Unless returns a span, or "" if it is the one that goes without saying.
func Unless(span, understood string) string {
	if span == understood {
		return ""
	}
	return span
}

// Throughout reports whether a series was declared to cover all iterations.
func (r Run) Throughout(series string) bool {
	lists := func(it sim.Iterations) bool { return slices.Contains(it.Throughout, series) }
	return slices.ContainsFunc(r, lists)
}

// Plotted returns the iteration that the plot of a series shows: the one that it covers, or else
// the last. The run must have iterations.
func (r Run) Plotted(series string) (name string, from, until sim.Time) {
	it, n := r[0], r[0].Count
	if i := slices.IndexFunc(r, func(it sim.Iterations) bool { return it.Series[series] > 0 }); i >= 0 {
		it, n = r[i], r[i].Series[series]
	}
	until = sim.Never
	if n < it.Count {
		until = sim.Time(it.Period.Mul(int64(n)))
	}
	return one(n, it.Count), sim.Time(it.Period.Mul(int64(n - 1))), until
}

// At names the iteration that contains a time, and returns the time since that iteration's start.
func (r Run) At(t sim.Time) (name string, within sim.Time) {
	if len(r) == 0 {
		return "", t
	}
	period := sim.Time(r[0].Period)
	before := min(t/period, sim.Time(r[0].Count-1))
	return one(int(before)+1, r[0].Count), t - before*period
}

// Series names the iterations that a series covers.
func (r Run) Series(name string) string {
	for _, it := range r {
		if n := it.Series[name]; n > 0 {
			return one(n, it.Count)
		}
	}
	return r.unlisted(name)
}

// unlisted names the iterations of a series or result for which no single iteration was declared.
func (r Run) unlisted(name string) string {
	for _, it := range r {
		if it.OnlyLast && !slices.Contains(it.Throughout, name) {
			return one(it.Count, it.Count)
		}
	}
	return r.All()
}

// Result names the iterations that a result covers. sources is sim.ResultsInfo.Sources. The name is
// empty for a result that describes no period.
func (r Run) Result(path string, sources map[string][]string) string {
	for group := path; group != ""; group = group[:max(strings.LastIndex(group, "."), 0)] {
		for _, it := range r {
			if n := it.Results[group]; n > 0 {
				return one(n, it.Count)
			}
			if slices.Contains(it.Throughout, group) {
				return r.All()
			}
		}
		if list, found := sources[group]; found {
			return r.ofAll(list, sources, group)
		}
	}
	return r.unlisted(path)
}

// ofAll names the iterations of the results from which the result self is computed.
func (r Run) ofAll(paths []string, sources map[string][]string, self string) string {
	sources = maps.Clone(sources)
	delete(sources, self) // so that no result leads back to itself
	var names []string
	for _, path := range paths {
		if name := r.Result(path, sources); name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return strings.Join(names, " and ")
}

// Label adds a span to a name, unless the span is empty.
func Label(name, span string) string {
	if span == "" {
		return name
	}
	return name + " (" + span + ")"
}
