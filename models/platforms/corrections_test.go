package platforms_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

func TestWorkOfRelease14IsRepeatedOnlyForTheFeaturesThatItUses(t *testing.T) {
	const customer = `{rules: [{every: 1 s, do: spawn(b)}], parts: {desk: resource}}
  b: {parts: {turn: {is: ticket, for: desk}}, process: "wait(turn.request(hold=1 s)); remove()"}`
	// Each value is a word from the name of a correction, or empty if none may concern the template.
	for template, want := range map[string]string{
		`{}`: "",
		`{rules: [{every: exponential(1 s), do: "count(x); observe(y, 2 * 3 m)"}]}`: "",
		`{process: "wait(1 s); count(x)"}`:                                          "",
		customer:                                                                    "",
		customer + "\nlookahead: 1 ms":                                              "ties",
		`{vars: {x: 0.1}, rules: [{every: 1 s, do: x += 0.1}]}`:                     "rounding",
		`{vars: {x: 0.1}, rules: [{every: 1 s, if: x > 0.3, do: count(y)}]}`:        "rounding",
		`{parts: {tank: {is: store, capacity: 1 L}}}`:                               "stores",
		`{parts: {move: {is: mover, speed: 1 m/s}}}`:                                "movers",
		`{parts: {eye: {is: sensor, range: 1 km, every: 1 s}}}`:                     "contacts",
		`{vars: {on: false}, rules: [{when: "on", do: count(x)}]}`:                  "conditions",
		`{parts: {wear: {is: failure, after: 1 s}}, process: wait(wear.down)}`:      "process",
		`{rules: [{every: 1 s, do: spawn(a)}]}`:                                     "spawning",
		"{rules: [{at: 0.5 s, do: count(x)}]}\nstart: 2027-01-04 06:00":             "times of day",
	} {
		text := "end: 1 s\nplatforms: [{template: a, at: [0 m, 0 m]}]\ntemplates:\n  a: " + template
		p := platformtest.New(t, platforms.Model(), text).Load().Program
		stored := compat.Stored{Corrections: len(p.Model.Corrections), Rules: ruleset.Release14}
		got := compat.Decide(stored, p).Corrections
		isWanted := func(name string) bool { return strings.Contains(name, want) }
		if slices.ContainsFunc(got, isWanted) != (want != "") {
			t.Errorf("%s: got %q, want a correction with %q", template, got, want)
		}
		stored.Rules = ruleset.Spared
		if got := compat.Decide(stored, p); got.Action != compat.Continue {
			t.Errorf("%s: a repeat lacks %q", template, got.Corrections)
		}
	}
}
