package platforms_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
)

func outcomeCase(t *testing.T, table string, files ...string) *platformtest.Case {
	return effectorCase(t, "reach: 1 km, every: 1 s, targets: hostile, pick: random, damage: 2, effect: hit", "", "", `  vehicle: {side: red, strength: 1e6}
  truck: {extends: vehicle, rules: [{on: hit, do: "observe(on_truck, it.amount)"}]}
  tank: {extends: vehicle, rules: [{on: hit, do: "observe(on_tank, it.amount)"}]}
  bunker: {side: red, rules: [{on: hit, do: count(on_bunker)}]}
services:
  results: {is: outcomes, otherwise: 0, table: `+table+`}
platforms: [{template: actor}, {template: truck}, {template: tank}, {template: bunker}]
`, files...)
}

func TestTheFirstMatchingRowDecidesAnOutcome(t *testing.T) {
	inline := outcomeCase(t, "[{by: tank}, {effect: hit, by: actor, target: tank, probability: 0.25, share: 0.5}, {target: vehicle}]").Run(2)
	inline.Expect("on_tank.count", 300, 60)
	inline.Expect("on_tank.mean", 1, 0)
	inline.Expect("on_truck.count", 1200, 100)
	inline.Expect("on_truck.mean", 2, 0)
	inline.Expect("on_bunker", 0, 0)
	file := outcomeCase(t, "o.csv", "o.csv", "Effect,By,Target,Probability,Share\r\n,tank,,,\r\nhit,actor,tank,0.25,0.5\r\n,,vehicle,,\r\n").Run()
	if file.Digest != inline.Digest {
		t.Error("the same table gives another run from a file")
	}
}

func TestMistakesInATableOfOutcomesAreNamed(t *testing.T) {
	outcomeCase(t, "[{target: tnak}, {probability: 2}, {chance: 1}]").Refused(`unknown template "tnak"`, "from 0 to 1", "chance")
	outcomeCase(t, "o.csv", "o.csv", "target,share\ntank,1\ntruk,1\n").Refused("o.csv:3:1")
	outcomeCase(t, "o.csv", "o.csv", "target\n"+strings.Repeat("tank\n", 5001)).Refused("at most 5000 rows")
	warnings := fmt.Sprint(outcomeCase(t, "[{effect: hti}, {target: vehicle}, {target: tank}]").Load().Warnings)
	for _, want := range []string{`for the effect "hti"`, "table[2]: not used"} {
		if !strings.Contains(warnings, want) {
			t.Errorf("no warning with %q in %s", want, warnings)
		}
	}
}
