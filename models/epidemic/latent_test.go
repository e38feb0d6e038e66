package epidemic

import (
	"math"
	"testing"

	"github.com/simnode/simnode/models/internal/modeltest"
)

func TestLatentPeriodSlowsGrowthAsInTheory(t *testing.T) {
	// The rate r solves (1 + r latent) (1 + r / gamma) = beta / gamma.
	const want = (4.1231056256 - 3) / 4 // the root of 17
	for _, exact := range []string{"params.exact=1000", "params.exact=1000000"} {
		peak := func(end string) float64 {
			r, _ := modeltest.Run(t, modeltest.Open(t, Model(), "epidemic-town", "params.latent=2 d",
				"params.population=10000000000", "params.infected=5000", exact, end), 1, 1)
			return float64(r["peak"].(int64))
		}
		got := math.Log(peak("end=11 d")/peak("end=5 d")) / 6
		if t.Logf("%s: %.4f a day, in theory %.4f", exact, got, want); math.Abs(got/want-1) > 0.03 {
			t.Error("the growth differs from theory")
		}
	}
}

func TestLatentPeriodKeepsTheFinalSize(t *testing.T) {
	for _, latent := range []string{"1 ns", "1 h", "5 d"} {
		r, _ := modeltest.Run(t, modeltest.Open(t, Model(), "epidemic-town", "params.latent="+latent,
			"params.population=100000000", "params.infected=100", "end=1000 d"), 1, 1)
		if math.Abs(r["attack_rate"].(float64)-0.796812) > 0.0005 || r["ended"] != true {
			t.Errorf("%s: %v", latent, r)
		}
	}
}

func TestExposedPeopleKeepAnEpidemicAlive(t *testing.T) {
	r, _ := modeltest.Run(t, modeltest.Open(t, Model(), "epidemic-town", "params.latent=100000 d", "params.beta=1000", "params.infected=5"), 1, 1)
	if r["ended"] != false || r["final_size"] != int64(50) || r["peak"] != int64(5) {
		t.Error(r)
	}
}

func TestRegionsChangeNothingWithALatentPeriod(t *testing.T) {
	v := modeltest.Open(t, Model(), "epidemic-world", "params.latent=1 d", "end=20 d", "params.infected=200", "params.travel=0.2")
	if r := modeltest.SameInRegions(t, v); r["people"] != int64(1_117_559_233) || r["towns_reached"].(int64) < 5 {
		t.Error(r)
	}
}
