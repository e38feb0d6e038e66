package platforms_test

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
)

func TestAMachineChangesItsStateAtTheExactTime(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 1000 s
templates:
  boat:
    parts: {mode: {is: machine, states: [patrol, chase, rest], transitions: {patrol: chase, chase: [patrol, rest]}}}
    rules:
      - {on: mode.patrol, do: "observe(patrol, now)"}
      - {at: 100 s, do: mode.go(chase)}
      - {at: 200 s, do: mode.go(chase)}
      - {when: mode.chase and mode.elapsed >= 5 min, do: mode.go(rest)}
      - {on: mode.left_chase, if: it.next == "rest" and mode.state == rest, do: "observe(chased, it.lasted)"}
      - {on: mode.left, do: count(changes)}
      - {on: mode.rest, if: not mode.can(patrol), do: "observe(rest, now)"}
      - {at: 500 s, do: mode.switch_off(); mode.go(patrol)}
      - {at: 900 s, do: remove()}
platforms: [{template: boat, count: 2, in: {centre: [0 m, 0 m], radius: 1 km}}]
results: {patrolling: boat.mode.patrol.mean, chasing: boat.mode.chase.mean, resting: boat.mode.rest.mean}
`).Run(2)
	for name, want := range map[string]float64{"patrol.count": 2, "patrol.max": 0, "chased.sum": 600, "changes": 4, "rest.max": 400} {
		r.Expect(name, want, 0)
	}
	for name, want := range map[string]float64{"patrolling": 0.2, "chasing": 0.6, "resting": 1} {
		r.Expect(name, want, 1e-12)
	}
}

func machineScenario(t *testing.T, settings, script string) *platformtest.Case {
	return platformtest.New(t, platforms.Model(), "end: 1 min\ntemplates: {boat: {vars: {next: sunk}, parts: {mode: {is: machine, "+settings+"}}, "+
		"rules: [{on: start, do: '"+script+"'}]}}\nplatforms: [{template: boat}]")
}

func TestMistakesWithMachinesAreNamed(t *testing.T) {
	for _, c := range [][3]string{
		{"states: [patrol, chase]", "mode.go(chsae)", `did you mean "chase"`},
		{"states: [patrol, chase]", `if mode.state == "chsae": pass`, `did you mean "chase"`},
		{"states: [patrol, chase, patrol]", "mode.go(chase)", "listed twice"},
		{"states: [patrol, failed]", "pass", `"failed" is not a valid state name`},
		{"states: [patrol, return]", "pass", `"return" is not a valid name`},
		{"states: []", "pass", "needs at least one state"},
		{"transitions: {a: b}", "pass", "missing"},
		{"states: [patrol, chase], transitions: {patrol: chsae}", "pass", `no state "chsae"`},
	} {
		machineScenario(t, c[0], c[1]).Refused(c[2])
	}
	for script, want := range map[string]string{
		"mode.go(next)":  `no state "sunk"`,
		"mode.go(chase)": "is not allowed to go from patrol to chase",
	} {
		_, err := machineScenario(t, "states: [patrol, chase], transitions: {chase: patrol}", script).Try(node.Options{Regions: 1, Workers: 1})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", script, err)
		}
	}
}
