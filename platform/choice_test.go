package platform_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/node"
)

const drawnTables = `
params: {rare: 10%}
places: {near: [1 m, 0 m], far: [5 m, 0 m]}
sides: {red: {}, blue: {}}
tables:
  mix: {rows: {minor: 60%, major: 30%, never: 0, critical: params.rare}}
  care: {rows: {minor: 1, major: 2, critical: 4}}
  party: {rows: {4: 3, 1: 5, 2: 8}, otherwise: 100}
  hours: {repeat: 1 d, rows: {"6:00": 1/h, "18:00": 3/h}}
  goals: {rows: {near: 3, far: 1}}
  teams: {rows: {red: 1, blue: 4}}
  kinds: {file: kinds.csv, columns: {kind: text, n: number}}
  stay: {between: linear, rows: {10 min: 0, 30 min: 50%, 1 h: 50%, 2 h: 100%}}
  jump: {between: linear, rows: {1: 20%, 3: 1}}
  stairs: {rows: {0: 0, 1: 20%, 3: 1}, otherwise: 7}
  repair: {observed: [40 s, 15 s, 0, 15 s]}
  smooth: {observed: [5, 1, 2, 2], between: linear}
  single: {observed: [3], between: linear}
  calls: {file: calls.csv, columns: {duration: min}}
  curve: {file: curve.csv, columns: {size: km, share: number}, between: linear}`

func drawing(t *testing.T, script string) *platformtest.Case {
	return scenarioOf(t, computing(drawnTables, script),
		"kinds.csv", "kind,n\nminor,1\nmajor,3\n",
		"calls.csv", "id,duration (s)\n1,30\n2,90\n3,30\n",
		"curve.csv", "size,share\n0,0\n1,0.8\n3,1\n")
}

// Each law is given by the share of draws that are at most some values.
func TestDrawsFollowTheirLaws(t *testing.T) {
	const draws = 20_000
	for draw, law := range map[string]map[float64]float64{
		"choice(1, 2, 3, weights=[10%, 30%, 60%])":        {0.9: 0, 1: 0.1, 2: 0.4, 3: 1},
		"choice(1, 2, 3, weights=[one * 2/h, 0, 6/h])":    {1: 0.25, 2: 0.25, 3: 1},
		"choice(0, 2 m, weights=[1, 1]) / 1 m":            {0: 0.5, 1.9: 0.5, 2: 1},
		"choice(uniform(0, 1), 5, weights=[4, 1])":        {0.5: 0.4, 1: 0.8, 5: 1},
		"choice(1, 2, weights=[choice(0, 1), 1])":         {1: 0.25, 2: 1},
		`care(choice("minor", "major", weights=[1, 9]))`:  {1: 0.1, 2: 1},
		"1 if choice(true, false, weights=[1, 4]) else 2": {1: 0.2, 2: 1},
		"choice(near, far, weights=[3, 1]).x / 1 m":       {1: 0.75, 5: 1},
		"care(choice(mix))":                               {1: 0.6, 2: 0.9, 4: 1},
		"1 if choice(mix) == \"never\" else 2":            {1: 0, 2: 1},
		"care(choice(kinds))":                             {1: 0.25, 2: 1},
		"choice(party)":                                   {1: 5.0 / 16, 3: 13.0 / 16, 4: 1},
		"choice(hours) / 1 h":                             {5.9: 0, 6: 0.25, 18: 1},
		"distance(choice(goals)) / 1 m":                   {1: 0.75, 5: 1},
		"1 if red == choice(teams) else 2":                {1: 0.2, 2: 1},
		"empirical(stay) / 1 min":                         {10: 0, 15: 0.125, 30: 0.5, 60: 0.5, 90: 0.75, 120: 1},
		"empirical(jump)":                                 {0.99: 0, 1: 0.2, 2: 0.6, 3: 1},
		"empirical(stairs)":                               {0.99: 0, 1: 0.2, 2.99: 0.2, 3: 1},
		"empirical(repair) / 1 s":                         {0: 0.25, 14.9: 0.25, 15: 0.75, 39: 0.75, 40: 1},
		"empirical(smooth)":                               {1: 0, 1.5: 1.0 / 6, 2: 2.0 / 3, 3.5: 5.0 / 6, 5: 1},
		"empirical(single)":                               {2.99: 0, 3: 1},
		"empirical(calls) / 1 s":                          {29: 0, 30: 2.0 / 3, 89: 2.0 / 3, 90: 1},
		"empirical(curve) / 1 km":                         {0: 0, 0.5: 0.4, 2: 0.9, 3: 1},
	} {
		t.Run(draw, func(t *testing.T) {
			script := fmt.Sprintf("for i in range(%d):\n  x = %s", draws, draw)
			shares := map[string]float64{}
			for bound, share := range law {
				name := fmt.Sprint("upto", len(shares))
				script += fmt.Sprintf("\n  count(%s, 1 if x <= %g else 0)", name, bound)
				shares[name] = share
			}
			r := drawing(t, script).Run()
			for name, p := range shares {
				r.Expect(name, draws*p, 4*math.Sqrt(draws*p*(1-p)))
			}
		})
	}
}

// Common random numbers need that other weights leave all later draws alone.
func TestAWeightedDrawTakesOneRandomNumber(t *testing.T) {
	next := func(draw string) float64 {
		return drawing(t, "print("+draw+")\nobserve(x, uniform(0, 1))").Run().Number("x.sum")
	}
	want := next("uniform(0, 1)")
	for _, draw := range []string{
		"choice(1, 2, 3, weights=[1, 0, one])", "choice(mix)", "empirical(stay)", "empirical(repair)",
	} {
		if got := next(draw); got != want {
			t.Errorf("after %s, got the draw %v, want %v", draw, got, want)
		}
	}
}

func TestMistakesInDrawsAreNamed(t *testing.T) {
	const unused = "{rows: {1: 1}}"
	for _, m := range [][3]string{
		{unused, "choice(1, 2, weights=[1, -1])", "weight 2 of choice is -1"},
		{unused, "choice(1, 2, weights=[inf, 1])", "must be finite"},
		{unused, "choice(1, 2, weights=[0, 0])", "all weights of choice are 0"},
		{unused, "choice(1, 2, weights=[1, 2, 3])", "expected 2 weights"},
		{unused, "choice(1, 2, weights=3)", "expected 2 weights"},
		{unused, "choice(1, weights=[1, 2])", "is missing the argument b"},
		{unused, "choice(1, 2, weights=[true, false])", "a weight cannot be true or false"},
		{unused, "choice(1, 2, weights=[1 m, 1 s])", "expected a length"},
		{unused, "choice(1 m, 2 s, weights=[1, 1])", "expected a length"},
		{unused, "choice(1, 2, weight=[1, 1])", `did you mean "weights"?`},
		{unused, "choice(one)", "expected the name of a table"},
		{unused, "empirical(3)", "expected the name of a table"},
		{unused, "empirical(tt)", "unknown name"},
		{"{rows: {x: 1, y: -2}}", "choice(t)", `the weight of "y" is -2`},
		{"{rows: {x: 0, y: 0}}", "choice(t)", "add up to 0"},
		{"{rows: {x: 1e308, y: 1e308}}", "choice(t)", "add up to +Inf"},
		{"{rows: {x: 1}}", "distance(choice(t))", `there is none named "x"`},
		{"{rows: {1: 1, 2: 1}, between: linear}", "choice(t)", "draws only its keys"},
		{"{observed: [1]}", "choice(t)", "write empirical(t)"},
		{"{observed: [1]}", "t(1)", "has observed values"},
		{"{rows: {1 m: 0.5, 2 m: 0.2, 3 m: 1}}", "empirical(t)", "falls from 0.5 to 0.2 at 2 m"},
		{"{rows: {1: -0.5, 2: 1}}", "empirical(t)", "falls from 0 to -0.5"},
		{"{rows: {1: 20, 2: 100}}", "empirical(t)", "ends at 100"},
		{"{rows: {1: 0.2, 2: 0.8}}", "empirical(t)", "ends at 0.8"},
		{"{rows: {x: 1}}", "empirical(t)", "its keys are names"},
		{"{rows: {1: 1 m}}", "empirical(t)", "each value is a length"},
		{"{rows: {1: 1}, repeat: 5}", "empirical(t)", "it repeats"},
		{"{observed: []}", "empirical(t)", "no observed values"},
		{"{observed: [1 m, 1 s]}", "empirical(t)", "expected a length"},
		{"{observed: [1, inf]}", "empirical(t)", "expected a finite number"},
		{"{observed: [1], otherwise: 2}", "empirical(t)", "cannot have otherwise"},
		{"{file: t.csv, columns: {a: text}}", "empirical(t)", "must be numbers"},
		{"{file: t.csv, columns: {b: number}}", "empirical(t)", "t.csv:3:3"},
	} {
		t.Run(m[0]+m[1], func(t *testing.T) {
			text := computing("tables: {t: "+m[0]+"}", "print("+m[1]+")")
			scenarioOf(t, text, "t.csv", "a,b\n1,2\n1,many\n").Refused(m[2])
		})
	}
}

func TestWeightsThatOnlyTheRunKnowsAreChecked(t *testing.T) {
	for script, want := range map[string]string{
		"print(choice(1, 2, weights=[1, -one]))":              "weight 2 of choice is -1",
		"print(choice(1, 2, weights=[0, one - 1]))":           "all weights of choice are 0",
		"if one > 0: print(choice(1, 2, weights=[0, 0]) * 2)": "all weights of choice are 0",
	} {
		_, err := scenarioOf(t, computing("", script)).Try(node.Options{})
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got the error %v, want %q", script, err, want)
		}
	}
	scenarioOf(t, computing("", "if false: print(choice(1, 2, weights=[0, 0]))")).Run()
}

func TestAScenarioKeepsItsOwnMeaningOfEmpirical(t *testing.T) {
	text := computing("tables: {empirical: {rows: {1: 7}}}", "observe(x, empirical(one))")
	scenarioOf(t, text).Run().Expect("x.sum", 7, 0)
}

func TestAForkNoticesAChangeOfADrawnTable(t *testing.T) {
	c := scenarioOf(t, `
end: 1 min
params: {top: 2}
tables: {t: {observed: [1, params.top]}}
templates: {a: {vars: {x: empirical(t)}}}
platforms: [{template: a}]`)
	original := c.Load().Program.Fork.Planner
	c.Set = []string{"params.top=3"}
	_, err := c.Load().Program.Fork.Planner.Plan(original, 1)
	if want := "a fork cannot change params.top"; !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("got the error %v, want %q", err, want)
	}
}
