package platform_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/node"
)

const someFunctions = `
include: lib.yaml
params: {n: 0}
tables: {fee: {rows: {0: 1, 2: 10}}}
functions:
  twice(x): x + x
  spread(x): x - x
  per(a, h): a / h
  sign(x): |
    if x > 0:
      return 1
    elif x < 0:
      return -1
    else:
      return 0
  excess(x, limit): |
    if x < limit: return 0
    return x - limit
  fees(n): |
    total = 0
    for i in range(n):
      total += twice(fee(i))
    return total
  share(n): |
    if n == 0: return 0
    return 12 / n
  bump(): |
    one += 1
    return one
  note(x): observe(noted, x)
  bumps: |
    for i in range(9):
      if i == 2: return
      bump()`

func TestFunctionsGiveTheirValues(t *testing.T) {
	for script, want := range map[string]float64{
		"y = twice(2 km * one) + twice(twice(1 m))":       4004,
		"y = spread(uniform(0, 1))":                       0,
		"y = per(h=4, a=2 * one)":                         0.5,
		"y = sign(-3 kg * one) + 10 * sign(2 s)":          9,
		"y = excess(one * 5 m, 2 m) + excess(1 m, 2 m)":   3,
		"y = fees(3) + fees(one)":                         26,
		"y = share(params.n) + share(one - 1) + share(4)": 3,
		"y = twice(bump()) + one":                         6,
		"bumps(); note(one); y = one":                     3,
		"y = square(3 m)":                                 9,
		"y = 0\nfor i in range(3): y += square(i * 1 m)":  5,
	} {
		scenarioOf(t, computing(someFunctions, script+"\nobserve(x, y)"), "lib.yaml", "functions:\n  square(x): x * x").Run().Expect("x.sum", want, 0)
	}
}

func TestFunctionsServeInSettingsConditionsAndResults(t *testing.T) {
	c := scenarioOf(t, `
end: 1 h
params: {legs: 3}
places: {buoy: [1000 m, 30 m]}
functions:
  sum_to(n): |
    total = 0
    for i in range(n + 1): total += i
    return total
  pace(load): |
    if load > 1: return 5 m/s
    return 10 m/s
  near(place, radius): distance(place) <= radius
  later(t, wait): t > wait * 2
  tired(): |
    return steps > 0
  breed(): spawn(calf)
  hurry(): steps += 1
  percent(x): 100 * x
templates:
  calf: {}
  walker:
    vars: {steps: 0}
    parts: {legs: {is: legs, speed: pace(steps)}}
    rules:
      - {on: start, do: legs.head(90 deg)}
      - {when: "near(buoy, 50 m)", do: "observe(near, now); breed(); hurry()"}
      - {when: "later(now, 100 s)", do: "observe(late, now)"}
      - {when: tired(), do: "observe(tired, now)"}
platforms: [{template: walker, count: sum_to(params.legs)}]
results: {share: percent(platforms.calf / 12)}
`)
	r := c.Run(2)
	for name, want := range map[string]float64{"near.mean": 96, "tired.mean": 96, "late.mean": 200.000000001, "platforms.calf": 6, "share": 50} {
		r.Expect(name, want, 2e-9)
	}
	if notes := fmt.Sprint(c.Load().Notes); !strings.Contains(notes, "speed: 10 m/s") {
		t.Errorf("the notes are %s, want \"speed: 10 m/s\"", notes)
	}
}

func TestMistakesInFunctionsAreNamed(t *testing.T) {
	for _, m := range [][3]string{
		{"f(x): x + 1 m", "do: one = f(1 s)", "s.yaml:4:13: functions.f(x): expected a duration, not a length, in the call at s.yaml:10:"},
		{"f(far): farr", "do: one = f(1) + f(2)", `did you mean "far"?`},
		{"f(x): f(x)", "do: one = f(1)", "f calls itself"},
		{"f(x): g(x)\n  g(x): f(x)", "do: one = f(1)", "f calls itself"},
		{"f(x): x", "do: one = f()", "f is missing the argument x; write f(x)"},
		{"fuel(x): x", "do: one = feul(1)", `did you mean "fuel"?`},
		{"f(x): x", "do: f(one)", "computed here, but not used"},
		{"f(x): count(n)", "do: one = f(1)", "this action has no value"},
		{"f(x): x = 2", "do: f(one)", "cannot be assigned"},
		{`f(x): "if x > 0: return 1"`, "do: one = f(one)", "on some paths only"},
		{`f(x): "if x > 0: return\nreturn 1"`, "do: one = f(one)", "on some paths only"},
		{`f(x): "if x > 0: return 1 m\nreturn 1 s"`, "do: one = f(one) / 1 m", "expected a length, not a duration"},
		{`f(x): "y = x; return 1 / y"`, "do: one = f(0)", "s.yaml:4:26: functions.f(x): division by zero"},
		{`f(): "one += 1; return true"`, "if: f(), do: pass", "this has a side effect"},
		{`f(): "count(n); return true"`, "if: f(), do: pass", "count has a side effect"},
		{`f(): "for i in range(1e9): pass\nreturn 1"`, "do: one = f()", "exceed 1000000 iterations"},
		{"f(x, x): x", "do: pass", "two parameters are called x"},
		{"f(x: x", "do: pass", "expected a name with its parameters"},
		{"f(x): {return: x}", "do: pass", "expected a name with its parameters"},
		{"distance(x): x", "do: pass", "every platform already has the function distance"},
		{"f(x): x\n  f(y): y", "do: pass", "there is already a function"},
	} {
		scenarioOf(t, fmt.Sprintf("end: 1 s\nfunctions:\n  %s\nplatforms: [{template: a}]\ntemplates:\n  a:\n    vars: {one: 1}\n    rules:\n      - {on: start, %s}", m[0], m[1])).Refused(m[2])
	}
}

func TestAConditionWithAFunctionIsExactOrRefused(t *testing.T) {
	for body, want := range map[string]string{`"y = x; return y > 1 s"`: "cannot be found", `"y = now; return y > x"`: "cannot be found",
		`"if now > 5 s: return true\nreturn false"`: "cannot be found", "chance(0.5)": "draws random numbers"} {
		for _, argument := range []string{"now", "1 s"} {
			if argument == "now" || !strings.Contains(body, "y = x") {
				scenarioOf(t, fmt.Sprintf("end: 9 s\nfunctions:\n  f(x): %s\nplatforms: [{template: a}]\ntemplates: {a: {rules: [{when: f(%s), do: pass}]}}", body, argument)).Refused(want)
			}
		}
	}
}

func TestCallsThatDoubleAtEachLevelAreRefusedQuickly(t *testing.T) {
	tier.Full(t)
	text := "end: 1 s\nplatforms: [{template: a}]\ntemplates: {a: {rules: [{when: %q, do: pass}]}}\nfunctions:\n  f0(x): x + x\n"
	for i := 1; i < 18; i++ {
		text += fmt.Sprintf("  f%d(x): f%d(x) + f%[2]d(x)\n", i, i-1)
	}
	scenarioOf(t, fmt.Sprintf(text, "f17(now) > 1 s")).Refused("too many function calls to compile")
	scenarioOf(t, fmt.Sprintf(text, strings.Repeat("f0(", 40)+"now"+strings.Repeat(")", 40)+" > 1 s")).Refused("too many function calls to compile")
}

func TestAFunctionThatFailsInTheRunNamesItsLine(t *testing.T) {
	_, err := scenarioOf(t, computing("functions:\n  f(x): |\n    y = x - 1\n    return 1 / y", "observe(x, f(one))")).Try(node.Options{})
	if !strings.Contains(fmt.Sprint(err), "s.yaml:6:14: division by zero") {
		t.Errorf("got error %v, want a division by zero at s.yaml:6:14", err)
	}
}

func TestAVariableThatAFunctionChangesGivesNoBound(t *testing.T) {
	text := strings.NewReplacer("{seen: 0}", "{seen: 0, pace: params.pace}", "speed: params.pace", "speed: pace", "seen += 1", "f()").Replace(validScenario)
	scenarioOf(t, text+"functions:\n  f(): g()\n  g(): pace *= 2").Refused("the maximum value must be known")
}
