package crowd

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// load loads the model with overrides of its parameters, separated by spaces.
func load(seed int, end, params string) (*scenario.Scenario, error) {
	o := scenario.Options{Models: []sim.Model{Model()}, Seed: fmt.Sprint(seed), End: end}
	for set := range strings.FieldsSeq(params) {
		o.Set = append(o.Set, "params."+set)
	}
	return scenario.Load("testdata/defaults.yaml", o)
}

func run(t *testing.T, seed int, end, params string, o node.Options) (*node.Outcome, map[string]any) {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	s, err := load(seed, end, params)
	check(err)
	rec, err := record.New(s.Program, record.Options{Level: record.Off})
	check(err)
	o.Sink = rec
	out, err := node.Run(t.Context(), s.Program, o)
	check(err)
	check(rec.Finish(out.End))
	results, err := s.Program.Results(out.Final(rec))
	check(err)
	return out, results
}

func TestVicsekOrderParameter(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	const runs = 4
	var sum, squares float64
	for seed := 1; seed <= runs; seed++ {
		_, results := run(t, seed, "1200s", "people=300 groups=0 width=7m height=7m speed=0.03m/s radius=1m noise=2 warmup=400s", node.Options{Regions: 1})
		order := results["order"].(float64)
		sum, squares = sum+order, squares+order*order
	}
	mean := sum / runs
	t.Logf("order parameter %.4f, standard error %.4f", mean, math.Sqrt((squares/runs-mean*mean)/(runs-1)))
	if math.Abs(mean-0.820) > 0.006 {
		t.Errorf("order parameter %.4f, want 0.820 +- 0.006", mean)
	}
}

func TestOneDigestHoweverBalanced(t *testing.T) {
	t.Parallel()
	const small = "people=400 width=160m height=120m group_radius=8m spacing=15m surveyed=20"
	want, results := run(t, 1, "40s", small, node.Options{Regions: 1})
	for _, balance := range []string{"off", "auto", "every=cut"} {
		policy, err := loadbalance.ParsePolicy(balance)
		if err != nil {
			t.Fatal(err)
		}
		for _, regions := range tier.Pick([]int{4}, []int{1, 2, 3, 4, 8, 16}) {
			got, r := run(t, 1, "40s", small, node.Options{Regions: regions, Workers: min(regions, 2), Balance: policy})
			if got.Digest != want.Digest || r["order"] != results["order"] {
				t.Errorf("%s, %d regions: digest %x and %v, want %x and %v", balance, regions, got.Digest, r, want.Digest, results)
			}
			if balance == "every=cut" && regions >= 4 && got.Balanced.Moved == 0 {
				t.Errorf("%s, %d regions: nothing moved", balance, regions)
			}
		}
	}
}

// A group neither collapses nor dissolves, also after several laps.
func TestGroupKeepsItsDensity(t *testing.T) {
	_, results := run(t, 1, "300s", "people=300 groups=1 grouped=1 width=60m height=50m group_radius=12m warmup=250s", node.Options{Regions: 1})
	const even = 300.0 * 3 * 3 / (12 * 12)
	if n := results["neighbours"].(float64); n < 0.7*even || n > 1.3*even {
		t.Errorf("%.1f neighbours, want about %.1f", n, even)
	}
}

func TestDefaultRouteUnbalancesTheFirstMap(t *testing.T) {
	out, _ := run(t, 1, "", "people=1000 surveyed=1", node.Options{Regions: 4, Bins: 20})
	uneven := 0
	for bin := range 20 {
		var all, most float64
		for _, r := range out.Regions {
			all, most = all+float64(r.Bins[bin]), max(most, float64(r.Bins[bin]))
		}
		if most > all/2 {
			uneven++
		}
	}
	if uneven <= 10 {
		t.Errorf("one region has most of the events in %d of 20 intervals, want more than half", uneven)
	}
}

func TestBadParameters(t *testing.T) {
	for _, params := range []string{"radius=180m", "speed=200m/s", "people=1000000 radius=50m", "group_radius=1m", "drift=2m/s",
		"route_x=[]", "route_y=[0.5]", "route_y=[2] route_x=[0]"} {
		name, _, _ := strings.Cut(params, "=")
		if _, err := load(1, "", params); err == nil || !strings.Contains(err.Error(), "params."+name) {
			t.Errorf("%s: got %v, want an error that names the parameter", params, err)
		}
	}
}
