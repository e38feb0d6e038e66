package resultpath

import "testing"

func TestOnlyUnambiguousNamesArePercentiles(t *testing.T) {
	for name, want := range map[string]float64{"median": 0.5, "p05": 0.05, "p90": 0.9, "p999": 0.999} {
		if p, ok := Percentile(name); !ok || p != want {
			t.Errorf("%s is %v, %v", name, p, ok)
		}
	}
	for _, name := range []string{"", "p", "p5", "p100", "p9x", "mean"} {
		if p, ok := Percentile(name); ok {
			t.Errorf("%q is the percentile %v", name, p)
		}
	}
}
