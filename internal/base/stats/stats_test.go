package stats

import (
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"gonum.org/v1/gonum/stat"
)

func near(t *testing.T, what string, got, want, tolerance float64) {
	t.Helper()
	if !(math.Abs(got-want) <= tolerance) {
		t.Errorf("%s = %v, want %v", what, got, want)
	}
}

// ar1 returns n steps from x of an autoregressive process with mean 0.
func ar1(seed uint64, n int, phi, x float64) []float64 {
	r := rand.New(rand.NewPCG(seed, 1))
	out := make([]float64, n)
	for i := range out {
		x = float64(phi*x) + r.NormFloat64()
		out[i] = x
	}
	return out
}

func TestMomentsAgreeWithGonum(t *testing.T) {
	values := ar1(1, 1000, 1, 1e6)
	m := momentsOf(values)
	mean, variance := stat.MeanVariance(values, nil)
	near(t, "mean", m.Mean, mean, 1e-7)
	near(t, "variance", m.Variance(), variance, 1e-6)
	near(t, "standard error", m.StdErr(), stat.StdErr(math.Sqrt(variance), 1000), 1e-8)
	near(t, "min", m.Min, slices.Min(values), 0)
	near(t, "max", m.Max, slices.Max(values), 0)
}

func TestIntervalAgreesWithStudentsTable(t *testing.T) {
	for n, want := range map[int]float64{2: 12.706, 3: 4.303, 11: 2.228, 31: 2.042, 100000: 1.960} {
		m := momentsOf(ar1(1, n, 0, 0))
		low, high := m.Interval(0.95)
		near(t, "t", (high-low)/2/m.StdErr(), want, 5e-4)
	}
}

// The examples are from Newcombe, Statistics in Medicine 17 (1998).
func TestWilsonAgreesWithNewcombe(t *testing.T) {
	for _, c := range [][4]float64{{81, 263, .2553, .3662}, {15, 148, .0624, .1605}, {0, 20, 0, .1611}, {1, 29, .0061, .1718}} {
		low, high := Wilson(c[0]/c[1], c[1], 0.95)
		near(t, "low", low, c[2], 5e-5)
		near(t, "high", high, c[3], 5e-5)
	}
}

func TestQuantileInterpolates(t *testing.T) {
	for p, want := range map[float64]float64{0: 1, 0.25: 1.75, 0.5: 3, 1: 8} {
		near(t, "quantile", Quantile([]float64{1, 2, 4, 8}, p), want, 0)
	}
}

func TestBadInputGivesNaN(t *testing.T) {
	one, two := momentsOf([]float64{1}), momentsOf([]float64{1, 2})
	single, _ := one.Interval(0.95)
	percent, _ := two.Interval(95)
	empty, _ := Wilson(0, 0, 0.95)
	for i, x := range []float64{single, percent, empty, one.StdErr(), Quantile(nil, 0.5), Quantile([]float64{1}, 2)} {
		if !math.IsNaN(x) {
			t.Errorf("case %d = %v, want NaN", i, x)
		}
	}
}

func TestBatchMeansCoverTheMeanAfterWarmup(t *testing.T) {
	covered, refused := 0, 0
	for seed := range uint64(1000) {
		values := ar1(seed, 8000, 0.9, 200)
		cut, unsettled := MSER(values)
		m, err := BatchMeans(values[cut:])
		if unsettled != nil || err != nil {
			refused++
		} else if low, high := m.Interval(0.95); low < 0 && high > 0 {
			covered++
		}
		if unsettled == nil && cut < 20 {
			t.Fatalf("seed %d: a warm-up of %d leaves the transient in", seed, cut)
		}
	}
	t.Logf("%d covered, %d refused", covered, refused)
	near(t, "coverage", float64(covered)/float64(1000-refused), 0.95, 0.02)
	near(t, "refusals", float64(refused), 0, 20)
}

func TestUnfitRunsAreRefused(t *testing.T) {
	_, short := BatchMeans(ar1(1, 50, 0, 0))
	_, correlated := BatchMeans(ar1(1, 1000, 0.99, 0))
	_, unsettled := MSER(ar1(1, 1000, 0.999, 1e4))
	for want, got := range map[error]error{ErrTooShort: short, ErrCorrelated: correlated, ErrUnsettled: unsettled} {
		if !errors.Is(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}

func TestHistogramOfEvenlySpacedValuesIsLevel(t *testing.T) {
	var values []float64
	for i := range 5000 {
		values = append(values, float64(i/100)/50)
	}
	h := NewHistogram(values, 30)
	near(t, "first", h.First, 0.01, 1e-9)
	near(t, "width", h.Width, 0.04, 1e-9)
	for _, n := range h.Counts {
		near(t, "count", float64(n), 200, 0)
	}
}
