package sweep

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/sim"
)

// A row of a release before 1.4 has 0 for the mean, the extremes and the last value of a sample that
// had no values, and a row of 1.4 for the mean and the extremes of such a total. Whether one stays
// empty depends on the run, so each row is judged alone.

// samples says which outputs of a point can be statistics of a sample.
type samples struct {
	// series names the series that are samples.
	series []string
	// result is the result of a built-in model that had such a 0, or "".
	result string
	// isAnyResult is set if a user's Go code computes the results, and can read a sample or
	// a total.
	isAnyResult bool
}

func samplesOf(p *sim.Program) (s samples) {
	for _, series := range p.Series {
		if series.Kind == sim.SampleSeries {
			s.series = append(s.series, series.Name)
		}
	}
	if arithmetic.IsBuiltIn(p.Model) {
		s.result = map[string]string{
			"airspace": "mean_flight_time_s", "ising": "magnetisation", "wildfire": "burnt_share",
		}[p.Model.Name]
	} else {
		mayBeEmpty := len(s.series) > 0 || slices.Contains(p.Features, feature.Total)
		s.isAnyResult = mayBeEmpty && p.ResultsInfo() == nil
	}
	return s
}

// mayHaveFalseZero reports whether some 0 in a row can stand for a statistic of no values.
func (s samples) mayHaveFalseZero(r Row) bool {
	for name, value := range r.Outputs {
		if value == 0.0 && s.mayBeOfNoValues(r, name) {
			return true
		}
	}
	return false
}

func (s samples) mayBeOfNoValues(r Row, output string) bool {
	rest, isOfSeries := strings.CutPrefix(output, seriesPrefix)
	dot := strings.LastIndex(rest, ".")
	if !isOfSeries || dot < 0 {
		return s.isAnyResult || output == s.result
	}
	series, statistic := rest[:dot], rest[dot+1:]
	if !slices.Contains(s.series, series) || statistic == "count" || statistic == "sum" {
		return false
	}
	counts := func(output string) bool { return number(r.Outputs[output]) > 0 }
	return !counts(series+".count") && !counts(seriesPrefix+series+".count")
}
