package stats

import (
	"math"
	"testing"

	"gonum.org/v1/gonum/stat/distuv"
)

func wantQuantile(t *testing.T, nu, p, got, want, tolerance float64) {
	t.Helper()
	if got != want && !(math.Abs(got-want) <= tolerance*want) {
		t.Errorf("%v degrees of freedom: the %v-quantile is %v, want %v", nu, p, got, want)
	}
}

func TestQuantilesAgreeWithGonum(t *testing.T) {
	// The ends occur too: (1+confidence)/2 rounds to 0.5 or to 1.
	for _, p := range []float64{0.5, 0.75, 0.9, 0.95, 0.975, 0.995, 0.9995, 1} {
		wantQuantile(t, math.Inf(1), p, normalQuantile(p), distuv.UnitNormal.Quantile(p), 1e-14)
		for nu := 1.0; nu < 1e8; nu *= 1.1 {
			want := distuv.StudentsT{Sigma: 1, Nu: nu}.Quantile(p)
			// Gonum loses digits as nu grows.
			wantQuantile(t, nu, p, studentQuantile(nu)(p), want, 1e-12+2e-14*nu)
		}
	}
}

func TestExtremeQuantiles(t *testing.T) {
	for exponent := -53; exponent < -1; exponent++ {
		small := math.Ldexp(1, exponent)
		wantQuantile(t, 1, 1-small, studentQuantile(1)(1-small), 1/math.Tan(math.Pi*small), 1e-13)
		for _, p := range []float64{0.5 + small, 1 - small} {
			wantQuantile(t, 2, p, studentQuantile(2)(p), (2*p-1)/math.Sqrt(2*p*(1-p)), 1e-13)
			// The two methods are independent, and meet here.
			wantQuantile(t, 3000, p, studentQuantile(3000)(p), nearlyNormal(normalQuantile(p), 3000), 2e-12)
		}
	}
}

// The digest is that of gonum's quantiles on amd64, which stored tables have.
func TestCriticalValuesStay(t *testing.T) {
	var got, gonum uint64
	for _, confidence := range []float64{0.8, 0.9, 0.95, 0.99, 0.999} {
		for nu := 1.0; nu <= 1000; nu++ {
			got = 31*got + math.Float64bits(critical(studentQuantile(nu), confidence))
			gonum = 31*gonum + math.Float64bits(critical(distuv.StudentsT{Sigma: 1, Nu: nu}.Quantile, confidence))
		}
	}
	if want := uint64(0x1cb24bc534e820e0); got != want {
		t.Errorf("digest %#x, want %#x; gonum gives %#x here", got, want, gonum)
	}
}
