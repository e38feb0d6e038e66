package sweep

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/replicate"
	"github.com/simnode/simnode/scenario"
)

const (
	// maxOutputs is how many outputs a table can have, and maxError how many bytes of an error are kept.
	maxOutputs = 200
	maxError   = 2000
	// seriesPrefix begins the outputs that are statistics of a series, such as series.wait.mean.
	seriesPrefix = "series."
)

// Row is the outcome of one replication.
type Row struct {
	Point       int    `json:"point"`
	Replication int    `json:"replication"`
	Events      uint64 `json:"events,omitempty"`
	Digest      string `json:"digest,omitempty"`
	// Outputs are float64, bool, or nil where the model's result is not finite.
	Outputs map[string]any `json:"outputs,omitempty"`
	Error   string         `json:"error,omitempty"`
}

func (r Row) failedWith(reason string) Row {
	r.Error = strings.ToValidUTF8(reason[:min(len(reason), maxError)], "?")
	return r
}

// Replicate runs one replication in this process, in so many regions.
func (s *Sweep) Replicate(ctx context.Context, point, replication, regions int) Row {
	return (&replicator{Sweep: s, regions: regions}).run(ctx, Row{Point: point, Replication: replication})
}

// replicator keeps the last point, since the next replication is most likely of the same.
type replicator struct {
	*Sweep
	regions int
	point   int
	variant *scenario.Variant
}

func (r *replicator) run(ctx context.Context, row Row) Row {
	if r.variant == nil || r.point != row.Point {
		v, err := r.Template.At(row.Point)
		if err != nil {
			return row.failedWith(err.Error())
		}
		r.point, r.variant = row.Point, v
	}
	o := replicate.Options{Regions: r.regions, From: r.fork, Split: r.Split}
	o.Seed, o.Antithetic = r.Seed(row.Point, row.Replication)
	result, err := replicate.Run(ctx, r.variant.Program, o)
	if err != nil {
		return row.failedWith(err.Error())
	}
	row.Events, row.Digest, row.Outputs = result.Events, fmt.Sprintf("%016x", result.Digest), r.outputsOf(result)
	return row
}

// outputsOf keeps all results unless there are too many, so that choosing other outputs later repeats no run.
func (s *Sweep) outputsOf(r replicate.Result) map[string]any {
	var results map[string]any
	_ = json.Unmarshal(r.Results, &results) // a model without results has none
	all := map[string]any{}
	for name, v := range results {
		flatten(all, name, v)
	}
	if len(all) > maxOutputs && len(s.Outputs) > 0 {
		maps.DeleteFunc(all, func(name string, _ any) bool { return !s.shows(name) })
	}
	for _, name := range s.wanted {
		rest, ok := strings.CutPrefix(name, seriesPrefix)
		dot := strings.LastIndex(rest, ".")
		t, declared := r.Series[rest[:max(dot, 0)]]
		if !ok || !declared {
			continue
		}
		v, known := map[string]float64{"count": float64(t.Count), "sum": t.Sum, "mean": t.Mean, "min": t.Min, "max": t.Max, "last": t.Last}[rest[dot+1:]]
		if known {
			if all[name] = nil; finite(v) {
				all[name] = v
			}
		}
	}
	return all
}

// flatten adds the numbers and booleans in a decoded JSON value, under names such as stations.2.wait.
func flatten(to map[string]any, name string, value any) {
	switch v := value.(type) {
	case float64, bool, nil:
		if _, clash := to[name]; clash { // "a.b" beside a.b: which comes first depends on map order
			v = nil
		}
		to[name] = v
	case []any:
		for i, item := range v {
			flatten(to, name+"."+strconv.Itoa(i), item)
		}
	case map[string]any:
		for key, item := range v {
			flatten(to, name+"."+key, item)
		}
	}
}

// shows reports whether an output belongs in the tables.
func (s *Sweep) shows(name string) bool {
	return len(s.Outputs) == 0 && !strings.HasPrefix(name, seriesPrefix) || slices.Contains(s.wanted, name)
}

// reusable reports whether a stored row can stand, or was made before on_error or outputs changed.
func (s *Sweep) reusable(r Row) bool {
	if r.Error != "" {
		return s.Skip
	}
	return !slices.ContainsFunc(s.wanted, func(name string) bool { _, has := r.Outputs[name]; return !has })
}

// number returns an output as a number, which is NaN if it is missing.
func number(output any) float64 {
	switch v := output.(type) {
	case float64:
		return v
	case bool:
		if v {
			return 1
		}
		return 0
	}
	return math.NaN()
}

func finite(x float64) bool { return !math.IsNaN(x) && !math.IsInf(x, 0) }
