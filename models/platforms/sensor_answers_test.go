package platforms_test

import (
	"math"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

func searchAnswer(t *testing.T, name string, set ...string) *platformtest.Result {
	if testing.Short() && name != "radar-horizon" {
		t.Skip("it takes many samples")
	}
	return platformtest.Open(t, platforms.Model(), "testdata/answers/"+name+".yaml", set...).Run()
}

// expectShare checks that a share of n samples is within three standard errors of p.
func expectShare(t *testing.T, r *platformtest.Result, name string, p, n float64) {
	t.Helper()
	interval := 3 * math.Sqrt(p*(1-p)/n)
	t.Logf("%s is %.5f; expected %g ± %.5f", name, r.Number(name), p, interval)
	r.Expect(name, p, interval)
}

func TestTheRadarHorizonIsTheKnownOne(t *testing.T) {
	searchAnswer(t, "radar-horizon").Expect("horizon", 28405, 0.5)
}

func TestARandomSearchFindsTheKnownShare(t *testing.T) {
	tier.Full(t)
	expectShare(t, searchAnswer(t, "random-search", "params.rafts=3000"), "share", 0.632121, 3000)
}

func TestAParallelSweepFindsTheKnownShare(t *testing.T) {
	tier.Full(t)
	expectShare(t, searchAnswer(t, "parallel-sweep", "params.rafts=1000"), "share", 0.789909, 1000)
}

func TestContactsOnATorusHaveTheKnownRateAndScansSeeTheKnownShares(t *testing.T) {
	tier.Full(t)
	r := searchAnswer(t, "torus-contacts", "end=15 min")
	n := r.Number("contacts") / 2
	t.Logf("%.5f contacts an hour, from %g", r.Number("per_hour"), n)
	r.Expect("per_hour", 0.28648, 3*0.28648/math.Sqrt(n))
	for name, p := range map[string]float64{"share_1s": 0.996, "share_5s": 0.867, "share_10s": 0.532} {
		expectShare(t, r, name, p, n)
	}
}
