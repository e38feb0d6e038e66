package epidemic

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/models/internal/modeltest"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// finalSizes returns the exact probability of each final size after one case, from the chain of
// infections and recoveries.
func finalSizes(n int, beta, gamma float64) []float64 {
	// visit is indexed by the number of infectious people.
	sizes, visit := make([]float64, n+1), make([]float64, n+2)
	visit[1] = 1
	for s := n - 1; s >= 0; s-- {
		recovery, next := gamma/(gamma+beta*float64(s)/float64(n-1)), make([]float64, n+2)
		for i := n; i > 0; i-- {
			visit[i-1] += visit[i] * recovery
			next[i+1] = visit[i] * (1 - recovery)
		}
		sizes[n-s], visit = visit[0], next
	}
	return sizes
}

func TestFinalSizeDistribution(t *testing.T) {
	tier.Full(t)
	const runs = 1500
	// In a town of 2, a rate divided by n instead of n-1 would show.
	// A latent period changes when people are infected, but not how many.
	for n, latent := range map[int]string{2: "0 d", 50: "0 d", 6: "12 h"} {
		v, counts := modeltest.Open(t, Model(), "epidemic-town", fmt.Sprint("params.population=", n), "params.latent="+latent), make([]float64, n+1)
		for seed := range runs {
			r, _ := modeltest.Run(t, v, seed, 1)
			size := r["final_size"].(int64)
			if counts[size]++; r["no_spread"] != (size == 1) || r["ended"] != true || r["peak"].(int64) > size {
				t.Fatalf("seed %d: %v", seed, r)
			}
		}
		want, gap := finalSizes(n, 2, 1), 0.0
		if math.Abs(want[1]-1.0/3) > 1e-12 {
			t.Fatalf("no spread has the probability %v", want[1])
		}
		for size, p := range want {
			// Kolmogorov's test at the level 0.001.
			if gap += counts[size]/runs - p; math.Abs(gap) > 1.95/math.Sqrt(runs) {
				t.Errorf("town of %d: the fraction of sizes up to %d is off by %v", n, size, gap)
			}
		}
	}
}

func TestLeapsAgreeWithTheLargeTownLimit(t *testing.T) {
	r, _ := modeltest.Run(t, modeltest.Open(t, Model(), "epidemic-town", "params.population=100000000", "params.infected=100", "end=100 d"), 1, 1)
	const attack, peak = 0.796812, 1e8 * (1 - math.Ln2) / 2 // attack = 1 - exp(-2 attack)
	if math.Abs(r["attack_rate"].(float64)-attack) > 0.0005 || math.Abs(float64(r["peak"].(int64))/peak-1) > 0.01 {
		t.Errorf("%v, want attack rate %v and peak %v", r, attack, peak)
	}
}

func TestTravelFollowsGravity(t *testing.T) {
	towns := modeltest.Table(t, "towns", "name,lat,lon,population\nnear,0,1,1000000\nLondon,0,0,1000000\nfar,0,-3,8000000")
	_, f := modeltest.Run(t, modeltest.Open(t, Model(), "epidemic-world", towns,
		"params.infected=1000000", "params.beta=0", "params.gamma=1", "params.travel=0.05", "params.reach=111.2 km"), 1, 1)
	// A million people are infectious for a day each; the reach is one degree.
	want := map[sim.EntityID]float64{1: 1e6 * 0.05 * 0.1 / (2 * 2), 3: 1e6 * 0.05 * 0.8 / (4 * 4)}
	sim.Each(f, sim.Kind[town]{}, func(id sim.EntityID, s *town) {
		if n, ok := want[id]; ok && math.Abs(float64(s.Recovered)-n) > 4*math.Sqrt(n) {
			t.Errorf("town %d had %d visitors, want about %v", id, s.Recovered, n)
		}
		delete(want, id)
	})
	if len(want) > 0 {
		t.Errorf("towns not seen: %v", want)
	}
}

func TestPeopleAreConserved(t *testing.T) {
	r, f := modeltest.Run(t, modeltest.Open(t, Model(), "epidemic-world", "end=30 d", "params.travel=0.2"), 1, 4)
	if r["people"] != int64(1_117_559_233) || r["towns_reached"].(int64) < 20 || r["ended"] != false {
		t.Error(r)
	}
	pictures, err := f.Program.Pictures(f)
	if err != nil || len(pictures) != 1 || strings.Count(string(pictures[0].SVG), "<circle") < 500 {
		t.Errorf("no map of 500 towns: %v", err)
	}
}

func TestBadParameters(t *testing.T) {
	for set, want := range map[string]string{
		"params.infected=51":     "use at most 50",
		"params.origin=Atlantis": `unknown town "Atlantis"`,
		"params.gamma=0":         "params.gamma",
		modeltest.Table(t, "towns", "name,lat,lon,population\na,0,0,5\nb,91,0,5"): "towns.csv:3",
	} {
		_, err := scenario.Load("epidemic-town", scenario.Options{Models: []sim.Model{Model()}, Set: []string{set}})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", set, err, want)
		}
	}
}
