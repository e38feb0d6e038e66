package lockstep

import (
	"encoding/json"
	"math"

	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// results is what a run has computed.
type results struct {
	// values holds the model's results.
	values json.RawMessage
	// series has statistics by paths such as series.wait.mean. Those that are not finite are nil.
	series map[string]*float64
	// warnings is empty if the run has a summary, which holds them.
	warnings []string
}

func resultsOf(s *summary.Summary) results {
	return results{values: s.Results, series: s.SeriesValues}
}

func (r results) fill(a *answer) {
	if len(r.values) > 0 {
		a.Value = r.values
	}
	a.SeriesValues = r.series
	a.Warnings = r.warnings
}

// seriesValues returns the statistics that titles and the outputs of a sweep can name.
func seriesValues(f *sim.Final) map[string]*float64 {
	values := map[string]*float64{}
	for i, series := range f.Program.Series {
		s := f.Measured.Stats(i)
		statistics := map[string]float64{
			"count": float64(s.Count), "sum": s.Sum, "mean": s.Mean,
			"min": s.Min, "max": s.Max, "last": s.Last,
		}
		for name, x := range statistics {
			path := titles.SeriesPrefix + series.Name + "." + name
			values[path] = &x
			if math.IsNaN(x) || math.IsInf(x, 0) {
				values[path] = nil
			}
		}
	}
	return values
}
