package queue

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/models/internal/modeltest"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// agrees compares the means of independent runs with exact values.
func agrees(t *testing.T, want map[string]float64, set ...string) {
	t.Helper()
	v := modeltest.Open(t, Model(), "queue-mm1", append(set, "end=90 min")...)
	var runs []map[string]any
	for seed := range 12 {
		r, _ := modeltest.Run(t, v, seed, 1)
		if rates, ok := r["throughput_per_s"].(map[string]any); ok {
			r["disk"] = rates["disk"]
		}
		runs = append(runs, r)
	}
	for name, exact := range want {
		var got stats.Moments
		for _, r := range runs {
			got.Add(r[name].(float64))
		}
		t.Logf("%.60s: %s is %.4g ± %.2g, in theory %.4g", set, name, got.Mean, got.StdErr(), exact)
		if !(math.Abs(got.Mean-exact) <= 4*got.StdErr() && got.StdErr() <= 0.05*exact) {
			t.Errorf("%s differs from theory", name)
		}
	}
}

func TestServiceTimesAgreeWithPollaczekKhinchine(t *testing.T) {
	tier.Full(t)
	for formula, moments := range map[string][2]float64{
		"service":                       {1, 1},
		"uniform(0 s, 2 * service)":     {1, 4.0 / 3},
		"gamma(250 ms, 4)":              {1, 1.25},
		"lognormal(1 s, 0.5)":           {math.Exp(0.125), math.Exp(0.5)},
		"3 s if chance(0.2) else 0.5 s": {1, 2},
	} {
		load := 0.5 * moments[0]
		agrees(t, map[string]float64{"wait_s": 0.5 * moments[1] / (2 * (1 - load)), "delayed": load},
			"params.service_time="+formula, "params.arrival_rate=0.5 1/s")
	}
}

func TestLimitedRoomAgreesWithTheory(t *testing.T) {
	// Erlang B for 2 erlangs on 3 servers, which holds for any distribution of service.
	agrees(t, map[string]float64{"blocked": 4.0 / 19, "in_system": 30.0 / 19, "wait_s": 0},
		"params.servers=3", "params.capacity=3", "params.service_time=uniform(2 s, 3 s)")
	// In M/M/1/3 at load 2, the states have the weights 1, 2, 4 and 8.
	agrees(t, map[string]float64{"blocked": 8.0 / 15, "in_system": 34.0 / 15, "delayed": 6.0 / 7}, "params.capacity=3", "params.service=2.5 s")
}

const closedRoutes = "from,to,probability\ncpu,disk,0.7\ncpu,tape,0.3\ndisk,cpu,1\ntape,cpu,1"

func TestClosedNetworkAgreesWithMeanValueAnalysis(t *testing.T) {
	const transit = 2 // seconds in each cycle
	demands, present := []float64{1, 0.7 * 2, 0.3 * 3}, make([]float64, 3)
	for n := 1; n <= 6; n++ {
		cycle := float64(transit)
		for i, d := range demands {
			cycle += d * (1 + present[i])
		}
		rate := float64(n) / cycle
		for i, d := range demands {
			present[i] = rate * d * (1 + present[i])
		}
		if n == 1 || n == 6 {
			agrees(t, map[string]float64{"disk": 0.7 * rate, "in_system": float64(n) - rate*transit}, fmt.Sprint("params.customers=", n),
				"params.transit=1 s", modeltest.Table(t, "stations", "name,service\ncpu,1 s\ndisk,2 s\ntape,3 s"), modeltest.Table(t, "routes", closedRoutes))
		}
	}
}

func TestAClosedNetworkMustStateItsTransit(t *testing.T) {
	set := []string{"params.customers=1", modeltest.Table(t, "routes", closedRoutes),
		modeltest.Table(t, "stations", "name,service\ncpu,1 s\ndisk,2 s\ntape,3 s")}
	o := scenario.Options{Models: []sim.Model{Model()}, Set: set}
	if _, err := scenario.Load("queue-mm1", o); !strings.Contains(fmt.Sprint(err), `"transit: 0 s"`) {
		t.Errorf("got the error %v", err)
	}
	o.Rules = ruleset.Spared
	if _, err := scenario.Load("queue-mm1", o); err != nil {
		t.Errorf("a stored run is refused: %v", err)
	}
	agrees(t, map[string]float64{"in_system": 1}, append(set, "params.transit=0 s")...)
}

func TestRegionsChangeNothing(t *testing.T) {
	modeltest.SameInRegions(t, modeltest.Open(t, Model(), "queue-mm1", "end=15 min", "params.customers=9", "params.urgent=0.3",
		"params.transit=1 s", `params.service_time=weibull(service, 2)`, modeltest.Table(t, "routes", closedRoutes), modeltest.Table(t, "stations",
			"name,service,service_time,capacity,arrival_rate\ncpu,1 s,,,0.1 1/s\ndisk,,2 s,3,\ntape,,\"gamma(1 s, 3)\",2,")))
}

func TestBadAndDoubtfulStations(t *testing.T) {
	stations := func(csv string) string { return modeltest.Table(t, "stations", csv) }
	for want, set := range map[string][]string{
		"lognormal":            {"params.service_time=lognorml(1 s, 1)"},
		"a length":             {"params.service_time=uniform(1 m, 2 m)"},
		"low <= high":          {"params.service_time=uniform(exponential(1 s), 1 s)"},
		"never negative":       {"params.service_time=normal(1 s, 1 s)"},
		"takes no time":        {"params.service_time=0 s"},
		"use at least 3":       {"params.servers=3", "params.capacity=2"},
		"do not fit":           {"params.customers=3", "params.capacity=2"},
		"has no service":       {stations("name\na")},
		"stations.csv:3":       {stations("name,service_time\na,1 s\nb,gamma(")},
		"does not refer to it": {"params.service=2 s", "params.service_time=1 s"},
		"has its own":          {"params.service_time=1 s", stations("name,service_time\na,2 s")},
		"routes add up to 1":   {"params.customers=3", stations("name,service\na,2 s")},
	} {
		s, err := scenario.Load("queue-mm1", scenario.Options{Models: []sim.Model{Model()}, Set: set})
		said := fmt.Sprint(err)
		if err == nil {
			said = fmt.Sprint(s.Warnings)
		}
		if t.Log(said); !strings.Contains(said, want) {
			t.Errorf("%s: %q is missing", set, want)
		}
	}
}
