// Package simtest runs a model in a test, and tests that it is deterministic:
//
//	r := simtest.Run(t, model(), simtest.Scenario{End: "1 h", Params: simtest.Params{"birds": 50}})
//	order := r.Number("order")
//
//	func TestDeterminism(t *testing.T) { simtest.Same(t, model(), "small.yaml", 1, 4, 8) }
package simtest

import (
	"testing"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/run/compare"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// Same runs the scenario in file with each number of regions, and once more with checkpoints and
// resumes. It fails the test unless all runs agree. The message names the first event whose handler
// did something else, what that was, and the likely cause. With one number or none, it compares two
// equal runs.
//
// A last run undoes and repeats its events. If only that run differs, and the model does not allow
// speculation, the message is logged and the test passes. The test fails for whatever else the
// command check refuses, such as a label that changes a state.
func Same(t testing.TB, m sim.Model, file string, regions ...int) {
	t.Helper()
	setup := func() (*sim.Program, error) {
		s, err := scenario.Load(file, scenario.Options{Models: []sim.Model{m}})
		if err != nil {
			return nil, err
		}
		return s.Program, nil
	}
	result, err := compare.Runs(t.Context(), setup, regions, nil)
	if err != nil {
		t.Errorf("%s: %v", file, err)
		return
	}
	for _, line := range compare.Review(t.Context(), setup, result) {
		if found := warning.Read(line); found.Code == warning.Refused {
			t.Errorf("%s: %s", file, found.Text)
		} else {
			t.Logf("%s: %s", file, line)
		}
	}
	if result.Unrepeatable != "" {
		t.Logf("%s: %s", file, result.Unrepeatable)
	}
}
