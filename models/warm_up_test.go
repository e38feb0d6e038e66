package models_test

import (
	"math"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/models/airspace"
	"github.com/simnode/simnode/models/internal/modeltest"
	"github.com/simnode/simnode/models/queue"
	"github.com/simnode/simnode/models/traffic"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// warmedUp runs a shipped scenario with a warm-up that is a share of its length.
func warmedUp(t *testing.T, name string, share float64) (digest uint64, warnings []string) {
	p := load(t, name, 1).Program
	p.WarmUp = sim.Time(share * float64(p.End))
	recorder, err := record.New(p, record.Options{})
	if err != nil {
		t.Fatal(err)
	}
	out, err := node.Run(t.Context(), p, node.Options{Regions: 1, Sink: recorder})
	if err == nil {
		err = recorder.Complete(out.Final(recorder))
	}
	if err != nil {
		t.Fatal(err)
	}
	final := out.Final(recorder)
	if _, err := p.Results(final); err != nil {
		t.Fatal(err)
	}
	return out.Digest, final.Warnings()
}

func TestWarmUpKeepsTheDigestAndModelsNameTheResultsThatIncludeIt(t *testing.T) {
	wholeRun := map[string]string{
		"airspace-us":    "detections",
		"cartpole":       "steps, fallen",
		"epidemic-world": "final_size, attack_rate, towns_reached",
		"phold":          "events_held, events_per_entity, least_by_one_entity, most_by_one_entity",
		"wildfire":       "burnt, burnt_share, crossed",
	}
	for name := range shipped() {
		digest, warnings := warmedUp(t, name, 0.25)
		if want, _ := warmedUp(t, name, 0); digest != want {
			t.Errorf("%s: got the digest %x with a warm-up, want %x", name, digest, want)
		}
		named := ""
		for _, text := range warnings {
			if strings.Contains(text, "WholeRun") {
				t.Errorf("%s: got the warning %q, want the names of the results", name, text)
			}
			if _, names, found := strings.Cut(text, "including the warm-up: "); found {
				named = strings.TrimSuffix(names, " [warm-up: results]")
			}
		}
		if named != wholeRun[name] {
			t.Errorf("%s: got %q as including the warm-up, want %q", name, named, wholeRun[name])
		}
	}
}

func TestWarmUpGivesTheResultsOfAModelsOwn(t *testing.T) {
	for _, c := range []struct {
		model         sim.Model
		scenario, end string
		early, warmUp string
	}{
		{queue.Model(), "queue-mm1", "30 min", "1 min", "7 min"},
		{queue.Model(), "queue-network", "2 d", "0 s", "10 h"},
		{traffic.Model(), "traffic-town", "4 min", "0 s", "90 s"},
		{traffic.Model(), "traffic-town", "4 min", "10.5 s", "90.5 s"},
	} {
		run := func(own, key string) (map[string]any, []string) {
			v := modeltest.Open(t, c.model, c.scenario, "end="+c.end, "params.warmup="+own, "warm_up="+key)
			results, final := modeltest.Run(t, v, 1, 1)
			return results, final.Warnings()
		}
		want, _ := run(c.warmUp, "0 s")
		if got, warnings := run(c.early, c.warmUp); !reflect.DeepEqual(got, want) || warnings != nil {
			t.Errorf("%s: got %v with the warnings %q, want %v", c.scenario, got, warnings, want)
		}
	}
}

// The parts of a run before and after the warm-up add up to the whole.
func TestAirspaceExpectsWhatFollowsTheWarmUp(t *testing.T) {
	run := func(set ...string) map[string]any {
		v := modeltest.Open(t, airspace.Model(), "airspace-us", append(set, "params.traffic=0.05")...)
		results, _ := modeltest.Run(t, v, 1, 1)
		return results
	}
	before := run("end=10 min")
	after := run("end=20 min", "warm_up=10 min")
	whole := run("end=20 min")
	for name, weight := range map[string]float64{
		"flights": 1, "flights_expected": 1, "arrivals": 1, "conflicts": 1, "detections_total": 1,
		"mean_airborne": 0.5, "mean_airborne_expected": 0.5,
	} {
		number := func(results map[string]any) float64 {
			return reflect.ValueOf(results[name]).Convert(reflect.TypeFor[float64]()).Float()
		}
		got, want := weight*(number(before)+number(after)), number(whole)
		if math.Abs(got-want) > 1e-9*want {
			t.Errorf("%s: the parts give %g, want %g", name, got, want)
		}
	}
}
