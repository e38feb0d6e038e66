// Package shippedtest tests that a shipped scenario gives no warning that can bias.
package shippedtest

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
)

// Check validates a scenario and its sweep, and returns the warnings of that, none of which may
// bias. In the slow tier, it also runs the scenario to its end.
func Check(t *testing.T, path string, o scenario.Options) []string {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%s: %v", path, err)
		}
	}
	bundle, err := scenario.PackSweep(path, o)
	must(err)
	template, err := scenario.OpenTemplate(bundle, o)
	must(err)
	// A template does not run the setup of a Go model, which has warnings of its own.
	s, err := scenario.Load(path, o)
	must(err)
	if len(s.AcceptWarnings) > 0 {
		t.Errorf("%s accepts %q: mend the causes instead", path, s.AcceptWarnings)
	}
	warnings := slices.Concat(template.Warnings, s.Warnings, s.Program.Warnings)
	ExpectNoBias(t, warnings)
	if !tier.IsSlow() {
		return warnings
	}
	simulation, err := host.New(s.Program)
	must(err)
	out, err := simulation.Complete(t.Context(), node.Options{})
	must(err)
	final := simulation.Final(out)
	_, err = s.Program.Results(final)
	must(err)
	ExpectNoBias(t, simulation.Warnings(out, final))
	return warnings
}

// ExpectNoBias fails the test for each warning that can bias a result.
func ExpectNoBias(t *testing.T, warnings []string) {
	t.Helper()
	for _, line := range warnings {
		if warning.Read(line).CanBias {
			t.Errorf("a shipped scenario warns: %s", line)
		}
	}
}
