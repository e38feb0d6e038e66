package stats

import (
	"math"
	"testing"
)

// The data are Student's, and the intervals those of t.test(extra ~ group, sleep) in R.
func TestDifferencesAgreeWithR(t *testing.T) {
	var a, b, pairs Moments
	second := []float64{1.9, 0.8, 1.1, 0.1, -0.1, 4.4, 5.5, 1.6, 4.6, 3.4}
	for i, x := range []float64{0.7, -1.6, -0.2, -1.2, -0.1, 3.4, 3.7, 0.8, 0, 2} {
		for _, d := range []Difference{Welch(a, b), Paired(pairs)} {
			if low, _ := d.Interval(0.95); math.IsNaN(low) != (i < 2) {
				t.Errorf("%d values give %v", i, low)
			}
		}
		a.Add(x)
		b.Add(second[i])
		pairs.Add(x - second[i])
	}
	for d, want := range map[Difference][2]float64{
		Welch(a, b): {-3.3654832, 0.2054832}, Paired(pairs): {-2.4598858, -0.7001142},
	} {
		if low, high := d.Interval(0.95); !(math.Abs(low-want[0])+math.Abs(high-want[1]) < 1e-6) {
			t.Errorf("%v to %v, want %v", low, high, want)
		}
	}
}

func TestFormatHidesErrorsOfRounding(t *testing.T) {
	mean, low, high := Format(19.999999999999915, 19.999999999999886, 19.999999999999943)
	if mean != "20" || low != "20" || high != "20" {
		t.Errorf("got %s [%s, %s], want 20 for each", mean, low, high)
	}
}

func TestFormatHasNoNegativeZero(t *testing.T) {
	if _, low, _ := Format(0.05, -0.00001, 0.1); low != "0.000" {
		t.Error(low)
	}
}
