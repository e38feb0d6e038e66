package sim

import (
	"math"
	"runtime"
	"testing"
)

// The digests are those of a default build of release 9c528e1 on a processor with FMA.
func TestDrawsStay(t *testing.T) {
	r, h := NewRand(1, 1), uint64(0)
	for i := range 20_000 {
		x := float64(i+1) / 997
		for _, draw := range []float64{
			r.Uniform(0.9*x, 1.1*x), x + r.Exp(x), float64(r.ExpDuration(1000 * Hour)), r.Normal(0.3*x, x), x + r.LogNormal(1, x),
			x + r.Weibull(3, x), r.Triangular(0, x, 30), x + r.Gamma(x, 3), float64(r.Poisson(x)), float64(r.Poisson(x * 1e10)),
			float64(r.Pick([]float64{x, 3})),
		} {
			h = mix64(h ^ math.Float64bits(draw))
		}
	}
	if want, known := map[string]uint64{"amd64": 0x70e40863b6d43e69, "arm64": 0x4895b95ac9f428b}[runtime.GOARCH]; known && h != want {
		t.Errorf("digest %#x, want %#x", h, want)
	}
}
