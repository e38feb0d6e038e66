package platforms_test

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/compat"
	"github.com/simnode/simnode/internal/rules/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

func TestOnlyCorrectionsOfUsedFeaturesConcernAScenario(t *testing.T) {
	for template, want := range map[string][]string{
		`{}`: nil,
		`{rules: [{on: start, do: "observe(x, log10(10))"}]}`:                     {compat.Log10},
		`{parts: {eye: {is: sensor, range: 1 km, every: 1 s}}}`:                   nil,
		`{parts: {eye: {is: sensor, range: 1 km, every: 1 s, range_error: 9 m}}}`: {compat.Bearings},
		`{parts: {desk: {is: resource, capacity: 1}}}`:                            {compat.ResourceSteps, compat.LostRequests},
	} {
		text := "end: 1 s\nplatforms: [{template: a, at: [0 m, 0 m]}]\ntemplates:\n  a: " + template
		p := platformtest.New(t, platforms.Model(), text).Load().Program
		got := compat.WithoutForks(compat.Since(p, 0))
		got = slices.DeleteFunc(got, func(entry string) bool { return entry == compat.GaugeExtremes })
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", template, got, want)
		}
	}
}
