package platforms_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

// withParams returns a scenario with params, more keys of its template, and a rule on start. The
// overrides are separated by commas.
func withParams(t *testing.T, params, template, do, overrides string) *platformtest.Case {
	c := platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 10 s
params: {%s}
templates: {a: {rules: [{on: start, do: '%s'}], %s}}
platforms: [{template: a}]`, params, do, template))
	for set := range strings.SplitSeq(overrides, ", ") {
		if set != "" {
			c.Set = append(c.Set, "params."+set)
		}
	}
	return c
}

func TestAParamIsReadAsTheScenarioNeedsIt(t *testing.T) {
	const variable, isCode = "vars: {v: params.p}", `status = params.p; observe(x, 1 if status == "007" else 0)`
	for _, test := range []struct {
		params, template, do, overrides string
		want                            float64
	}{
		{"p: none", "", "observe(x, params.p * 2)", "p=007", 14},
		{"p: none", "", "observe(x, params.p * 2)", "p=3 km", 6000},
		{"p: none", "", "observe(x, params.p * 2)", "p=1h30m", 10800},
		{"p: none", "", "observe(x, params.p * 2)", "p=2*3", 12},
		{"p: auto", "", "observe(x, params.p)", "p=3 km", 3000},
		{"p: none", "", "observe(x, 1 if params.p else 0)", "p=true", 1},
		{"p: none", "", "observe(x, 1 if params.p == 3 else 0)", "p=3", 1},
		{"p: none", "", `observe(x, 1 if params.p == "none" else 0)`, "p=3 km", 0},
		{"p: none", "", "observe(x, params.p + 1); print(params.p)", "p=3", 4},
		{"p: none", variable, "observe(x, v + 1)", "p=3", 4},
		{"p: none", variable, "v = 5; observe(x, v)", "p=3", 5},
		{"p: none, q: params.p", "", "observe(x, params.q + 1)", "p=3", 4},
		{"p: none, q: none", "", "observe(x, 1 if params.p == params.q else 0)", "p=1 km, q=1000 m", 1},
		{"p: none, q: none", "", "observe(x, 1 if params.p == params.q else 0)", "p=7, q=007", 0},
		{"p: none, q: 3.0", "", "observe(x, 1 if params.p == params.q else 0)", "p=3", 1},
		{"p: none, q: none", "", "observe(x, 1 if params.p < params.q else 0)", "p=9, q=10", 1},
		{"p: unlimited", "parts: {r: {is: radio, range: params.p}}", "observe(x, 1)", "p=0", 1},
		{"p: unlimited", "parts: {r: {is: radio, range: params.p * 2}}", "observe(x, 1)", "p=1 km", 1},
		{"p: north", "", isCode, "p=007", 1},
		{"p: north", "", isCode, "p=true", 0},
		{"p: {text: 007}", "", isCode, "", 1},
		{`p: "007"`, "", isCode, "", 1},
		{"p: north, q: none", "", isCode + "; observe(y, params.q + 1)", "p=007, q=3", 1},
		{"p: Smith (Jr)", variable, `observe(x, 1 if v == "Smith (Jr)" else 0)`, "", 1},
	} {
		t.Run(test.params+" "+test.overrides, func(t *testing.T) {
			withParams(t, test.params, test.template, test.do, test.overrides).Run().Expect("x.mean", test.want, 0)
		})
	}
}

func TestAnOverrideThatCouldBeEitherIsATextUnlessItHasAUnit(t *testing.T) {
	for value, declared := range map[string]string{"3 km": "3000 m", "007": "{text: 007}", "555-1234": "{text: 555-1234}"} {
		digest := func(params, overrides string) uint64 {
			return withParams(t, params, "vars: {v: params.p}", "observe(x, params.q + 1)", overrides).Run().Digest
		}
		got := digest("p: none, q: none", "q=3, p="+value)
		if isComputed := got == digest("q: 3, p: "+value, ""); got != digest("q: 3, p: "+declared, "") || isComputed != (value == "3 km") {
			t.Errorf("%s is not read as %s", value, declared)
		}
	}
}

func TestAParamThatFitsInNoReadingIsRefusedForWhatItLooksLike(t *testing.T) {
	withParams(t, "p: unlimited", "parts: {r: {is: radio, range: params.p}}", "count(n)", "p=5").Refused("give it a unit")
	withParams(t, "p: north", "", "status = params.p; count(n, speeed)", "p=007").Refused("speeed")
	withParams(t, "p: exponental(5 min)", "vars: {v: params.p}", "count(n)", "").Refused("exponential")
}
