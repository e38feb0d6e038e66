package stats

import (
	"math"
	"math/rand/v2"
	"testing"

	"gonum.org/v1/gonum/mathext"
	"gonum.org/v1/gonum/stat/distuv"
)

func TestQuantilesHaveTheBitsOfDistuv(t *testing.T) {
	// The ends occur too: (1+confidence)/2 rounds to 0.5 or to 1.
	ps := []float64{0.5, 0.9, 0.95, 0.975, 0.995, 1}
	for exponent := -53; exponent < -1; exponent++ {
		ps = append(ps, 0.5+math.Ldexp(1, exponent), 1-math.Ldexp(1, exponent))
	}
	r := rand.New(rand.NewPCG(1, 2))
	for range 100 {
		ps = append(ps, (1+r.Float64())/2)
	}
	same := func(d distuv.Quantiler, quantile func(float64) float64) {
		for _, p := range ps {
			if got, want := quantile(p), d.Quantile(p); math.Float64bits(got) != math.Float64bits(want) {
				t.Fatalf("%+v: the %v-quantile is %v, want %v", d, p, got, want)
			}
		}
	}
	same(distuv.UnitNormal, mathext.NormalQuantile)
	for nu := 1.0; nu < 1e10; nu += 1 + math.Floor(nu/8) {
		same(distuv.StudentsT{Sigma: 1, Nu: nu}, studentQuantile(nu))
	}
}
