package platform_test

import (
	"encoding/json"
	"fmt"
	"math"
	"os/exec"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// guarded returns a scenario with one rule, whose x ends as the result out.sum.
func guarded(t *testing.T, boats int, rule string) *platformtest.Case {
	return scenarioOf(t, fmt.Sprintf(`
end: 1 min
params: {boats: %d, share: 12 / params.boats}
templates:
  port:
    vars: {x: 0, n: params.boats}
    rules: [%s, {at: 59 s, do: "observe(out, x)"}]
platforms: [{template: port}]
`, boats, rule))
}

func TestAGuardProtectsAConstantThatFails(t *testing.T) {
	for _, rule := range []string{
		`{on: start, do: "if params.boats > 0:\n  x = 12 / params.boats\nelse:\n  x = 0"}`,
		`{on: start, do: "if params.boats == 0: x = 0\nelse: x = params.share"}`,
		`{on: start, do: "if params.boats in [0]: return\nx = 12 // params.boats"}`,
		`{on: start, do: "if not (n < 0 or params.boats < 1): x = sqrt(params.boats - 1) * 0 + params.share"}`,
		`{on: start, do: "for i in range(params.boats): x = params.share"}`,
		`{on: start, do: "x = params.share if params.boats > 0 and 1 % params.boats < 9 else 0"}`,
		`{on: start, do: "if params.boats > 0 and chance(max(1, 2 - params.boats)): x = params.share"}`,
		`{on: start, if: params.boats > 0, after: (params.boats - 1) * 1 s, do: x = params.share}`,
		`{at: 1 s, if: params.boats > 0, do: "x = uniform(params.share, params.share)"}`,
		`{every: exponential(1 s / params.boats), if: params.boats > 0, do: x = params.share}`,
		`{every: params.boats * 1 s, if: params.boats > 0, do: x = params.share}`,
		`{when: params.boats > 0 and now > 1 s / params.boats, do: x = params.share}`,
		`{when: now > 1 s / params.boats, if: params.boats > 0, do: x = params.share}`,
	} {
		for boats, want := range []float64{0, 12, 6} {
			c := guarded(t, boats, rule)
			if got := c.Run().Number("out.sum"); got != want {
				t.Errorf("%s with %d boats gives %g, not %g: %q", rule, boats, got, want, c.Load().Warnings)
			}
		}
	}
}

func TestAGuardedValueIsKnownBeforeTheRun(t *testing.T) {
	r := scenarioOf(t, `
end: 10 s
params: {boats: 0}
templates:
  boat:
    vars: {top: 4 m/s}
    parts: {legs: {is: legs, speed: top / params.boats if params.boats > 0 else 3 m/s}}
    rules: [{on: start, do: legs.head(90 deg)}, {at: 2 s, do: "observe(x, position.x)"}]
platforms: [{template: boat, count: "pow(params.boats - 1, 0.5) + 12 / params.boats if params.boats > 0 else 2"}]
results: {share: 12 / params.boats if params.boats > 0 else -1, unguarded: 12 / params.boats}
`).Run()
	r.Expect("x.sum", 12, 1e-9)
	r.Expect("share", -1, 0)
	if got := r.Results["unguarded"]; got != nil {
		t.Errorf("a division by zero gives %v, want no value", got)
	}
}

func TestAnUnguardedConstantThatFailsIsRefused(t *testing.T) {
	for _, rule := range []string{
		`{on: start, do: x = 12 / params.boats}`,
		`{on: start, if: params.boats == 0, do: x = params.share}`,
		`{on: start, if: params.share > 1 and params.boats > 0, do: x = 1}`,
		`{on: start, do: "if n > 0: x = 1\nx = params.share"}`,
		`{on: start, do: "if params.boats > 0: return\nx = params.share"}`,
		`{on: start, do: "for i in range(2):\n  if n > 0: break\nx = params.share"}`,
		`{on: start, do: [return, x = params.share]}`,
		`{every: 1 s / params.boats, if: n > 0, do: x = 1}`,
	} {
		guarded(t, 0, rule).Refused("division by zero")
	}
	guarded(t, 0, `{on: start, if: params.boats > 0, do: x = 12 km / params.boats}`).Refused("expected a plain number, not a length")
}

func TestAFailureThatOnlyTheRunCanAvoidIsLeftToTheRun(t *testing.T) {
	avoided := guarded(t, 0, `{on: start, if: n > 0, do: x = 1 + 12 / params.boats}`)
	avoided.Run().Expect("out.sum", 0, 0)
	_, err := guarded(t, 0, `{on: start, if: n == 0, do: x = 1 + 12 / params.boats}`).Try(node.Options{Regions: 1, Workers: 1})
	if err == nil || !strings.Contains(err.Error(), "s.yaml:7:52: division by zero") {
		t.Errorf("got error %v, want a division by zero at s.yaml:7:52", err)
	}
}

func TestPeerGuardedRulesEqualPython(t *testing.T) {
	python := tier.Peer(t, "python")
	first, end := tier.Seeds(600)
	out, err := exec.Command(python, "testdata/rules.py", fmt.Sprint(first), fmt.Sprint(end)).Output()
	var cases []struct {
		Seed           int
		Scenario       string
		Fails, Refused bool
		X              float64
		Result         *float64
	}
	if err != nil || json.Unmarshal(out, &cases) != nil || len(cases) < int(end-first)/2 {
		t.Fatalf("got %d cases and error %v, want at least %d cases",
			len(cases), err, (end-first)/2)
	}
	near := func(got any, want float64) bool {
		x, ok := got.(float64)
		return ok && math.Abs(x-want) <= 1e-9*max(1, math.Abs(want))
	}
	failing := 0
	for _, want := range cases {
		var r *platformtest.Result
		c := scenarioOf(t, want.Scenario)
		_, err := scenario.Load(c.Path, scenario.Options{Models: []sim.Model{c.Model}})
		refused := err != nil
		if !refused {
			r, err = c.Try(node.Options{Regions: 1, Workers: 1})
		}
		switch {
		case want.Fails != (err != nil) || want.Refused && !refused:
			t.Errorf("seed %d: fails %t, before the run %t, but the error is %v\n%s", want.Seed, want.Fails, want.Refused, err, want.Scenario)
		case want.Fails:
			failing++
		case !near(r.Number("out.sum"), want.X):
			t.Errorf("seed %d: x is %g, not %g\n%s", want.Seed, r.Number("out.sum"), want.X, want.Scenario)
		case want.Result == nil && r.Results["result"] != nil || want.Result != nil && !near(r.Results["result"], *want.Result):
			expected, _ := json.Marshal(want.Result)
			t.Errorf("seed %d: the result is %v, not %s\n%s", want.Seed, r.Results["result"], expected, want.Scenario)
		}
	}
	t.Logf("%d scenarios, of which %d fail in both", len(cases), failing)
}
