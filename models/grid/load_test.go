package grid

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/models/internal/modeltest"
	"github.com/simnode/simnode/sim"
)

// randomLoad returns a peak of any size, with up to three days of factors of both signs.
func randomLoad(r *rand.Rand) *Params {
	p := &Params{Peak: float64(r.IntN(10)) * math.Pow10(r.IntN(13)-6)}
	for range r.IntN(72) {
		p.Load = append(p.Load, Hour{Factor: 1 - r.Float64()*math.Pow10(r.IntN(3)-1)})
	}
	return p
}

func plainLoad(p *Params, hour int) float64 {
	if len(p.Load) == 0 {
		return p.Peak
	}
	return p.Peak * p.Load[hour%len(p.Load)].Factor
}

func TestTheDailyPeakIsTheHighestLoadOfItsHours(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 1000 {
		p := randomLoad(r)
		curve := newLoadCurve(p)
		for day := range 5 {
			want := math.Inf(-1)
			for hour := range 24 {
				want = max(want, plainLoad(p, 24*day+hour))
			}
			got := curve.dailyPeak(sim.Time(sim.Day.Mul(int64(day))))
			if math.Float64bits(got) != math.Float64bits(want) {
				t.Fatalf("day %d of %g MW times %v: %g MW, want %g", day, p.Peak, p.Load, got, want)
			}
		}
	}
}

// The shares have both signs, and some are so large that the demand does not fit into watts.
func TestNoHourExceedsTheBoundOfTheDemand(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for range 10_000 {
		p := randomLoad(r)
		m := &model{network: &network{shares: 0.1 + r.Float64()}, load: newLoadCurve(p)}
		shares := r.NormFloat64() * math.Pow10(r.IntN(16))
		most := watts(math.MinInt64)
		for hour := range 72 {
			most = max(most, fromMW(plainLoad(p, hour)*shares/m.shares))
		}
		if bound := m.mostDemandOf(shares); bound != most && bound != math.MaxInt64 {
			t.Fatalf("%g of %g shares of %g MW times %v: the bound is %d W, want %d",
				shares, m.shares, p.Peak, p.Load, bound, most)
		}
	}
}

// A huge load after the end of the run leaves no island with a load ample, so that every hour is
// balanced.
func TestSkippingAmpleHoursChangesNothing(t *testing.T) {
	const hours = "0.01\n0.01\n0.005\n-0.002\n0\n0.008\n0.009\n0.01\n"
	load := "factor\n" + strings.Repeat(hours, 500)
	digest := func(load string) uint64 {
		v := modeltest.Open(t, Model(), emptyScenario(t), "end=3990 h", "params.peak=1000 MW",
			"params.repair_time=5 h", modeltest.Table(t, "load", load),
			modeltest.Table(t, "buses", "name,share\ntown,3\nfarm,-1\nmill,2"),
			modeltest.Table(t, "lines", "name,from,to,faults_per_year\na,town,farm,200\nb,farm,mill,200"),
			modeltest.Table(t, "profiles", "name,factor\nsun,1\nsun,0.5\nsun,0"),
			modeltest.Table(t, "units", "bus,mw,count,mttf_h,mttr_h,profile\n"+
				"town,2,4,20,6,\nmill,1,4,20,6,\nmill,2,2,20,6,sun"))
		if results, _ := modeltest.Run(t, v, 1, 1); results["lolf"].(int64) < 100 {
			t.Errorf("too few shortages to show anything: %v", results)
		}
		return modeltest.Digest(t, v)
	}
	if skipping, plain := digest(load), digest(load+"1\n"); skipping != plain {
		t.Errorf("the digest is %#x, and %#x if every hour is balanced", skipping, plain)
	}
}
