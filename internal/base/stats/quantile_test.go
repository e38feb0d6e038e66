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

// The values are from mpmath, which has integrated the density with 40 digits.
func TestQuantilesHaveTwelveDigitsForAnyDegreesOfFreedom(t *testing.T) {
	for nu, want := range map[float64][3]float64{
		3:     {0.27667066233268983, 3.1824463052837086, 47.927728376006705},
		7.5:   {0.26250189880429464, 2.333039626864974, 9.440923217897762},
		30:    {0.2556053649519127, 2.0422724563012378, 5.054032421448105},
		999:   {0.2534145833303673, 1.9623414611334495, 4.2854583373882456},
		2999:  {0.2533695791584453, 1.9607553192053149, 4.271722721816044},
		3001:  {0.2533695641786327, 1.9607547916155343, 4.2717181622923395},
		10000: {0.2533538434457268, 1.960201239890626, 4.266937665767679},
		1e+06: {0.2533471705378416, 1.9599663568141066, 4.264911254070676},
		1e+09: {0.25334710320320175, 1.959963986912325, 4.264890814383901},
	} {
		for i, p := range []float64{0.6, 0.975, 0.99999} {
			wantQuantile(t, nu, p, studentQuantile(nu)(p), want[i], 1e-12)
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
