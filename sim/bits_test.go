package sim

import (
	"math"
	"testing"
)

// The digest is that of a default build of release 9c528e1 on an amd64 processor with FMA.
func TestDrawsStay(t *testing.T) {
	r, h := NewRand(1, 1), uint64(0)
	for i := range 20_000 {
		x := float64(i+1) / 997
		for _, draw := range []float64{
			r.Uniform(float64(0.9*x), float64(1.1*x)), x + r.Exp(x), float64(r.ExpDuration(1000 * Hour)),
			r.Normal(float64(0.3*x), x), x + r.LogNormal(1, x),
			x + r.Weibull(3, x), r.Triangular(0, x, 30), x + r.Gamma(x, 3), float64(r.Poisson(x)), float64(r.Poisson(x * 1e10)),
			float64(r.Pick([]float64{x, 3})),
		} {
			h = mix64(h ^ math.Float64bits(draw))
		}
	}
	if want := uint64(0x70e40863b6d43e69); h != want {
		t.Errorf("digest %#x, want %#x", h, want)
	}
}
