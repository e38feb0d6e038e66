package sim

import (
	"encoding/json"
	"math"
	"strings"
	"testing"
)

type oneSeries struct {
	Measured
	stats Stats
}

func (m oneSeries) Stats(int) Stats { return m.stats }

// binned is a run of 288 bins of 2 s. A sample has as many values in a bin as their mean.
func binned(kind SeriesKind, value func(bin int) float64) *Final {
	var st Stats
	for bin := range 288 {
		if st.Bins = append(st.Bins, value(bin)); kind == SampleSeries {
			st.BinCounts = append(st.BinCounts, int64(value(bin)))
		}
	}
	end := Time(576 * Second)
	return &Final{End: end, Program: &Program{End: end, Series: []*SeriesInfo{{Kind: kind}}}, Measured: oneSeries{stats: st}}
}

// settling is 100 for 16 s, and then goes round 0, 1, 2, 3, 4.
func settling(bin int) float64 {
	if bin < 8 {
		return 100
	}
	return float64((bin + 4) % 5)
}

func TestIntervalWeighsEachKindOfSeries(t *testing.T) {
	for kind, want := range map[SeriesKind]float64{GaugeSeries: 2, CounterSeries: 1, SampleSeries: 3} {
		for _, warmup := range []Duration{15 * Second, 16 * Second, AutoWarmup} {
			i := binned(kind, settling).Interval(SeriesIndex(0), warmup, 0.95)
			if i.Mean != want || i.Warmup != 16*Second || !(i.Low < want && want < i.High) {
				t.Errorf("%v after %v: %#v, want mean %g", kind, warmup, i, want)
			}
		}
	}
}

func TestIntervalSaysWhyThereIsNone(t *testing.T) {
	steady, stopped := binned(GaugeSeries, settling), binned(GaugeSeries, settling)
	stopped.End = Time(Minute)
	rising := binned(GaugeSeries, func(bin int) float64 { return float64(bin) })
	never := func(int) float64 { return 0 }
	for _, c := range []struct {
		got  Interval
		want string
	}{
		{steady.Interval(Gauge{}, 0, 95), "such as 0.95"},
		{steady.Interval(Gauge{}, 0, math.NaN()), "such as 0.95"},
		{steady.Interval(Gauge{}, -Second, 0.95), "AutoWarmup"},
		{steady.Interval(nil, 0, 0.95), "not recorded"},
		{steady.Interval(SeriesIndex(1), 0, 0.95), "not recorded"},
		{steady.Interval(Gauge{}, Forever, 0.95), "too few"},
		{stopped.Interval(Gauge{}, 0, 0.95), "too few"},
		{rising.Interval(Gauge{}, 0, 0.95), "correlated"},
		{rising.Interval(Gauge{}, AutoWarmup, 0.95), "not settled"},
		{binned(CounterSeries, never).Interval(Counter{}, 0, 0.95), "too rarely"},
		{binned(SampleSeries, never).Interval(Sample{}, AutoWarmup, 0.95), "too few"},
	} {
		data, err := json.Marshal(c.got)
		if text := string(data); !strings.Contains(text, c.want) || !strings.Contains(text, `"low":null`) {
			t.Errorf("got %s, %v, want no interval and %q", text, err, c.want)
		}
	}
}

func TestIntervalOfARareCountEndsAtZero(t *testing.T) {
	for sign, isCut := range map[float64]bool{1: true, -1: false} {
		rare := func(bin int) float64 {
			switch {
			case bin == 100:
				return 500
			case bin%20 == 0:
				return sign
			}
			return 0
		}
		i := binned(CounterSeries, rare).Interval(Counter{}, 0, 0.95)
		if i.Err != nil || i.Low > 0 || (i.Low == 0) != isCut {
			t.Errorf("with values of %g: %#v", sign, i)
		}
	}
}
