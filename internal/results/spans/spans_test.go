package spans

import (
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestEachFigureNamesItsIterations(t *testing.T) {
	run := Run{
		{Count: 10, Period: sim.Hour, Results: map[string]int{"city": 10, "city.gap": 9}},
		{Count: 3, Period: sim.Hour, Series: map[string]int{"town_trips": 3}},
	}
	sources := map[string][]string{
		"platforms": nil,
		"speed":     {"city.distance", "city.trip_time", "platforms.bus"},
		"mixed":     {"city.gap", "response"},
	}
	for path, want := range map[string]string{
		"city.flow.bridge": "iteration 10 of 10",
		"city.gap":         "iteration 9 of 10",
		"cityhall.mean":    "all 10 iterations",
		"platforms.bus":    "",
		"speed":            "iteration 10 of 10",
		"mixed":            "iteration 9 of 10 and all 10 iterations",
	} {
		if got := run.Result(path, sources); got != want {
			t.Errorf("%s covers %q, want %q", path, got, want)
		}
		if got := Run(nil).Result(path, sources); got != "" {
			t.Errorf("without iterations, %s covers %q", path, got)
		}
	}
	if got := run.Series("town_trips"); got != "iteration 3 of 3" {
		t.Errorf("the series of the second service covers %q", got)
	}
}

func TestTheLastIterationLastsUntilTheEnd(t *testing.T) {
	run := Run{{Count: 2, Period: sim.Hour}}
	name, within := run.At(sim.Time(5 * sim.Hour))
	if name != "iteration 2 of 2" || within != sim.Time(4*sim.Hour) {
		t.Errorf("5 h is %v of %s", within, name)
	}
}

func TestOnlyLastAppliesToAllThatIsNotListed(t *testing.T) {
	run := Run{{
		Count: 3, Period: sim.Hour, OnlyLast: true,
		Results:    map[string]int{"city": 3, "city.gridlocks": 3},
		Throughout: []string{"city.gridlocks", "city.abandoned"},
	}}
	const last, all = "iteration 3 of 3", "all 3 iterations"
	for name, want := range map[string][2]string{
		"response":       {last, last},
		"city.gridlocks": {last, all},
		"city.abandoned": {all, all},
	} {
		if got := [2]string{run.Result(name, nil), run.Series(name)}; got != want {
			t.Errorf("the result and the series %s cover %q, want %q", name, got, want)
		}
	}
}
