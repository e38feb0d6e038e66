package platform_test

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

const fares = `
end: 1 min
params: {step: 1}
include: lib.yaml
functions: {twice(x): 2 * x}
services: {fares: {is: tariff, base: 5}}
templates:
  base: {vars: {trips: 0}}
  taxi:
    extends: base
    parts: {meter: {is: meter, tariff: fares}, sign: {is: sign, prices: fares}}
    accepts: [meter.reset]
    rules:
      - {on: start, do: "trips = twice(half(fares.base())); meter.reset(); count(starts)"}
      - {on: meter.full, if: self == first or self == second, do: "count(fills, params.step)"}
platforms:
  - {template: taxi, name: first, at: [0 m, 0 m]}
  - {template: taxi, table: taxis.csv}
results: {a: fares.income, b: taxi.meter.reading.mean, c: starts.total + fills.total}
`

// faresModel has a service and a part that give up before they have defined their names.
func faresModel() sim.Model {
	type tariffName string
	sign := platform.DefinePart(platform.About{Name: "sign"},
		func(s *platform.Slot, set *struct {
			Prices scenario.Node `names:"service"`
		}) {
			if tariffName(set.Prices.Text()) != *platform.Shared[tariffName](s) {
				set.Prices.Errorf("", "it is neither a service nor a file")
			}
		})
	tariff := platform.DefineService(platform.About{Name: "tariff", Role: "tariff"},
		func(s *platform.Slot, set *struct{ Base float64 }) {
			*platform.Shared[tariffName](s) = tariffName(s.Name())
			if set.Base < 0 {
				s.Errorf("", "the base is negative")
				return
			}
			s.Provide(set.Base)
			s.Result("income", "", func(*sim.Final) float64 { return 0 })
			platform.Function(s, "base", "", "", func(*platform.Platform, sim.None) float64 { return 0 })
		})
	meter := platform.DefinePart(platform.About{Name: "meter"},
		func(s *platform.Slot, _ *struct {
			Tariff string `default:""`
		}) {
			if _, ok := platform.Need[float64](s, "tariff", "tariff"); !ok {
				return
			}
			platform.DefineSignal[sim.None](s, "full", "")
			platform.Command(s, "reset", "", func(*platform.Platform, sim.None) {})
			s.Outcome("reading", "", func(*platform.Platform, sim.Time) float64 { return 0 })
		})
	return platform.NewModel(sim.Model{Name: "platforms"}, tariff, meter, sign)
}

func TestNamesOfAFailedDeclarationAreNotCalledUnknown(t *testing.T) {
	with := func(t *testing.T, changes ...string) *platformtest.Case {
		return platformtest.New(t, faresModel(), strings.NewReplacer(changes...).Replace(fares),
			"lib.yaml", "functions: {half(x): x / 2}", "taxis.csv", "name,x,y\nsecond,0,0\n")
	}
	with(t).Load()
	for _, c := range [][3]string{
		{"base: 5", "base: -5", "the base is negative"},
		{"is: tariff", "is: tarif", `unknown service "tarif"`},
		{"is: meter", "is: metre", `unknown part "metre"`},
		{"step: 1", "step: [[1]]", "params.step"},
		{"2 * x", "[x]", "expected a name with its parameters"},
		{"twice(x)", "twice(x", "expected a name with its parameters"},
		{"{vars: {trips: 0}}", "5", "templates.base: expected"},
		{"{vars: {trips: 0}}", "{var: {trips: 0}}", "unknown key"},
		{"extends: base", "extends: {base: 1}", "extends"},
		{"count(starts)", "count(starts) +", "rules[0].do"},
		{"at: [0 m, 0 m]", "at: {file: nope.geojson}", "there is no file"},
		{"taxis.csv", "nope.csv", "there is no file"},
		{"lib.yaml", "nope.yaml", "there is no file"},
	} {
		t.Run(c[1], func(t *testing.T) { with(t, c[0], c[1]).Refused(c[2]) })
	}
	t.Run("other names are still checked", func(t *testing.T) {
		with(t, "base: 5", "base: -5", "starts.total", "stars.total").
			Refused("the base is negative", `unknown name "stars"`)
	})
}
