package platform_test

import "testing"

func TestAVariableNamedLikeAUnitKeepsItsMeaning(t *testing.T) {
	const text = `
end: 1 s
platforms: [{template: a}]
templates:
  a:
    vars: {yr: 4, hours: 2}
    rules: [{at: 2/yr * 1 s, do: "observe(x, 8/yr + 6/hours); observe(t, now)"}]`
	r := scenarioOf(t, text).Run()
	r.Expect("x.mean", 5, 0)
	r.Expect("t.mean", 0.5, 0)
	scenarioOf(t, computing("", "hours = 2 h; observe(x, 6 km/hours + 1 km / hours)")).
		Refused("hours is both a unit and a name")
	scenarioOf(t, computing("", "observe(x, one / days)")).Refused(`"days"`)
}

func TestInfinityIsNotInterpolated(t *testing.T) {
	scenarioOf(t, computing("tables: {d: {between: linear, rows: {0: 1, 1: inf}}}", "observe(x, d(0))")).
		Refused("inf cannot be interpolated")
}
