package queue

import (
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/models/internal/modeltest"
	"github.com/simnode/simnode/sim"
)

// finish runs a shipped scenario.
func finish(t *testing.T, name string, seed int, set string) *sim.Final {
	t.Helper()
	_, f := modeltest.Run(t, modeltest.Open(t, Model(), "../../scenarios/queue-"+name+".yaml", strings.Fields(set)...), seed, 1)
	return f
}

// run returns the results of a shipped scenario, and the mean of each label as "series/label".
func run(t *testing.T, name string, seed int, set string) map[string]any {
	t.Helper()
	f := finish(t, name, seed, set)
	results, err := f.Program.Results(f)
	if err != nil {
		t.Fatal(err)
	}
	for i, info := range f.Program.Series {
		for j, label := range info.Labels {
			results[info.Name+"/"+label] = f.Measured.Stats(i).ByLabel[j].Mean
		}
	}
	return results
}

// erlangA solves the birth and death process of a station with the given rates.
func erlangA(arrive, serve, renege, servers float64) map[string]float64 {
	var total, present, waiting, full float64
	for n, p := 0.0, 1.0; n < 1000; n++ {
		total, present = total+p, present+n*p
		if n >= servers {
			full, waiting = full+p, waiting+(n-servers)*p
		}
		p *= arrive / (min(n+1, servers)*serve + max(n+1-servers, 0)*renege)
	}
	return map[string]float64{"in_system": present / total, "delayed": full / total, "reneged": renege * waiting / total / arrive}
}

func TestAgreesWithTheory(t *testing.T) {
	tier.Full(t)
	if testing.Short() {
		t.Skip("takes a hundred runs or more")
	}
	t.Parallel()
	for _, c := range []struct {
		name, scenario, set string
		want                map[string]float64
	}{
		{"M/M/1", "mm1", "", map[string]float64{"in_system": 4, "wait_s": 4, "delayed": 0.8, "reneged": 0}},
		{"Erlang C", "mm1", "params.servers=3 params.service=2.5s", map[string]float64{"in_system": 26.0 / 9, "wait_s": 10.0 / 9, "delayed": 4.0 / 9}},
		{"Erlang A", "mm1", "params.servers=3 params.service=4s params.patience=10s", erlangA(0.8, 0.25, 0.1, 3)},
		{"Cobham", "mm1", "params.urgent=0.25", map[string]float64{"wait_urgent_s": 0.8 / (1 - 0.2), "wait_ordinary_s": 0.8 / (1 - 0.2) / (1 - 0.8)}},
		{"Jackson", "network", "", map[string]float64{
			"in_system": 1 + 24.0/7 + 1.5 + 2.0/3, "station_busy/repair": 1.5, "station_wait/intake": 300,
			"station_waiting/intake": 0.5, "station_waiting/repair": 27.0 / 14, "station_waiting/test": 0.9, "station_waiting/packing": 4.0 / 15,
		}},
	} {
		var runs []map[string]any
		for seed := range 24 {
			runs = append(runs, run(t, c.scenario, seed, c.set))
		}
		for name, want := range c.want {
			var sum, squares float64
			for _, r := range runs {
				x := r[name].(float64)
				sum, squares = sum+x, squares+x*x
			}
			n := float64(len(runs))
			mean, stderr := sum/n, math.Sqrt((squares-sum*sum/n)/(n-1)/n)
			if !(math.Abs(mean-want) <= 4*stderr && stderr <= 0.05*want) {
				t.Errorf("%s: %s is %g ± %g, want %g", c.name, name, mean, stderr, want)
			}
		}
	}
}

func TestIntervalsOfOneRunCoverTheTruth(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	const runs = 200
	cases := []struct {
		series         sim.SeriesIndex
		warmup         sim.Duration
		truth, least   float64
		given, covered float64
	}{
		{series: 0, warmup: 10 * sim.Minute, truth: 4, least: 0.92},         // in_system
		{series: 1, warmup: 10 * sim.Minute, truth: 4, least: 0.92},         // wait
		{series: 2, warmup: 10 * sim.Minute, truth: 0.8 * 0.8, least: 0.92}, // delayed
		{series: 0, warmup: sim.AutoWarmup, truth: 4, least: 0.9},
		{series: 2, warmup: sim.AutoWarmup, truth: 0.8 * 0.8, least: 0.9},
	}
	for seed := range runs {
		f := finish(t, "mm1", seed, "end=3h")
		for k, c := range cases {
			i := f.Interval(c.series, c.warmup, 0.95)
			if i.Err == nil {
				cases[k].given++
			}
			if i.Low < c.truth && c.truth < i.High {
				cases[k].covered++
			}
		}
	}
	for _, c := range cases {
		t.Logf("%+v", c)
		if share := c.covered / c.given; c.given < 0.9*runs || share < c.least || share > 0.98 {
			t.Errorf("series %d: %g of %g intervals hold the true mean", c.series, c.covered, c.given)
		}
	}
}

func TestOverloadGetsNoInterval(t *testing.T) {
	for seed := range 10 {
		f := finish(t, "mm1", seed, "params.traffic=1.3")
		for _, warmup := range []sim.Duration{0, sim.AutoWarmup} {
			if i := f.Interval(sim.SeriesIndex(0), warmup, 0.95); i.Err == nil {
				t.Errorf("seed %d: %v", seed, i)
			}
		}
	}
}

func TestCommonRandomNumbersPay(t *testing.T) {
	tier.Full(t)
	for seed := range 10 {
		slow, fast := run(t, "mm1", seed, "")["in_system"].(float64), run(t, "mm1", seed, "params.service=0.98s")["in_system"].(float64)
		if fast >= slow {
			t.Errorf("seed %d: %g in the system with 2 %% faster service, %g without", seed, fast, slow)
		}
	}
}

func TestNothingToMeasure(t *testing.T) {
	for _, set := range []string{"end=20s", "end=1ns", "params.traffic=0", "params.traffic=1e-310",
		"params.service=100000d params.patience=100000d", "params.transit=106751d"} {
		if r := run(t, "mm1", 1, set); r["wait_s"] != nil {
			t.Errorf("%s: %v", set, r)
		}
	}
}

func TestBadRoutes(t *testing.T) {
	for want, routes := range map[string][]Route{
		`row 1: unknown station "x"`:                                    {{"x", "a", 1}},
		`row 1: unknown station "y"`:                                    {{"a", "y", 1}},
		`row 2: the probabilities of the routes from "a" add up to 1.1`: {{"a", "a", 0.5}, {"a", "b", 0.6}},
	} {
		_, err := sim.NewProgram(Model(), &Params{Stations: []Station{{Name: "a"}, {Name: "b"}}, Routes: routes}, sim.Space{}, 1, 0)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
