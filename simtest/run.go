package simtest

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// Result is the outcome of Run.
type Result struct {
	// Results holds the values that the function of Builder.Results has returned.
	Results map[string]any
	// Series holds the statistics of each series by its name.
	Series map[string]sim.Stats
	// End is the simulated time that the run has reached.
	End            sim.Time
	Events, Digest uint64
	// Warnings are those that the run command would print. Run also logs them.
	Warnings []string

	t testing.TB
}

// Run runs a model and returns its results. It ends the test if the scenario is refused or the run
// fails.
func Run(t testing.TB, m sim.Model, s Scenario) *Result {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("model %s: %v", m.Name, err)
		}
	}
	loaded, err := scenario.Load(s.File(t, m), scenario.Options{Models: []sim.Model{m}})
	check(err)
	p := loaded.Program
	simulation, err := host.New(p)
	check(err)
	out, err := simulation.Complete(t.Context(), node.Options{})
	check(err)

	r := &Result{Series: map[string]sim.Stats{}, End: out.End, Events: out.Events, Digest: out.Digest, t: t}
	for i, series := range p.Series {
		r.Series[series.Name] = simulation.Recorder.Stats(i)
	}
	final := simulation.Final(out)
	r.Results, err = p.Results(final)
	check(err)
	r.Warnings = warning.Unaccepted(slices.Concat(loaded.Warnings, simulation.Warnings(out, final)),
		loaded.AcceptWarnings)
	for _, line := range r.Warnings {
		t.Log("warning:", line)
	}
	return r
}

// Number returns a result of any numeric type. A name such as "wait.mean" leads into a map. It ends
// the test if there is no such result.
func (r *Result) Number(name string) float64 {
	r.t.Helper()
	switch v := find(reflect.ValueOf(r.Results), name); {
	case v.CanFloat():
		return v.Float()
	case v.CanInt():
		return float64(v.Int())
	case v.CanUint():
		return float64(v.Uint())
	}
	r.t.Fatalf("there is no number %q among the results %v", name, r.Results)
	return 0
}

// find returns the value at a path within maps, or the zero Value.
func find(in reflect.Value, path string) reflect.Value {
	if in.Kind() != reflect.Map || in.Type().Key() != reflect.TypeFor[string]() {
		return reflect.Value{}
	}
	if v := in.MapIndex(reflect.ValueOf(path)); v.IsValid() {
		return reflect.ValueOf(v.Interface())
	}
	key, rest, isNested := strings.Cut(path, ".")
	if !isNested {
		return reflect.Value{}
	}
	return find(find(in, key), rest)
}
