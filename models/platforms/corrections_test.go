package platforms_test

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

func TestOnlyCorrectionsOfUsedFeaturesConcernAScenario(t *testing.T) {
	for template, want := range map[string][]string{
		`{}`: nil,
		`{rules: [{on: start, do: "observe(x, log10(10))"}]}`:                     {compat.Log10},
		`{parts: {eye: {is: sensor, range: 1 km, every: 1 s}}}`:                   nil,
		`{parts: {eye: {is: sensor, range: 1 km, every: 1 s, range_error: 9 m}}}`: {compat.Bearings},
		`{parts: {link: radio}}`:                                                  nil,
		"{parts: {link: radio}}\nlookahead: 1 s":                                  nil,
		"{parts: {link: radio}}\nlookahead: 1 ms":                                 {compat.RadioDelay},
		"{parts: {link: {is: radio, delay: 1 s}}}\nlookahead: 0":                  nil,
		"{parts: {desk: resource}}\nlookahead: 100 ms":                            {compat.ResourceSteps, compat.LostRequests},
		`{parts: {stock: buffer}}`:                                                {ruleset.QueueTies.String(), compat.QueueLookahead},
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
