package sweep

import (
	"errors"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// curveOf returns the curve of a run with a bin for each second, which stopped at reached.
func curveOf(kind sim.SeriesKind, reached int, st sim.Stats) Curve {
	end := sim.Time(sim.Second.Mul(int64(len(st.Bins))))
	return newCurve(sim.SeriesInfo{Kind: kind}, replicate.Result{
		End: sim.Time(sim.Second.Mul(int64(reached))), Series: map[string]sim.Stats{"": st},
		Timeline: replicate.Timeline{End: end, Span: end},
	})
}

func TestCurvesOfEveryKindOfSeries(t *testing.T) {
	nan := math.NaN()
	stopped := sim.Stats{Bins: []float64{2, 4, nan, nan}, BinCounts: []int64{1, 1, 0, 0}, Last: 7}
	long := sim.Stats{Bins: slices.Repeat([]float64{1, 5}, 501), BinCounts: slices.Repeat([]int64{3, 1}, 501)}
	for i, c := range []struct {
		curve Curve
		at    map[float64]float64
	}{
		{curveOf(sim.GaugeSeries, 2, stopped), map[float64]float64{-1: nan, 0: 2, 1: 3, 1.5: 4, 4: 7, 5: nan}},
		{curveOf(sim.CounterSeries, 2, stopped), map[float64]float64{0: 0, 1: 2, 1.5: 4, 4: 6}},
		{curveOf(sim.SampleSeries, 2, stopped), map[float64]float64{1: 3, 1.9: 4, 3: nan}},
		{curveOf(sim.TableSeries, 1002, long), map[float64]float64{500: 1500, 1002: 3006}},
		{curveOf(sim.GaugeSeries, 1002, long), map[float64]float64{500: 3, 1002: 3}},
		{curveOf(sim.SampleSeries, 1002, long), map[float64]float64{500: 2}},
		{Curve{End: 1, Values: make([]byte, 7)}, map[float64]float64{0: nan}},
	} {
		for at, want := range c.at {
			if got := c.curve.At(at); got != want && !(math.IsNaN(got) && math.IsNaN(want)) {
				t.Errorf("curve %d is %v at %v, want %v", i, got, at, want)
			}
		}
	}
}

func TestBandsTakeBoundedMemoryAndRunsOfAnyLength(t *testing.T) {
	var b bandTally
	for i := range 2 * maxBandSample {
		bins := []float64{1, 2, 3}[:2-i%2]
		b.add(i, curveOf(sim.GaugeSeries, len(bins), sim.Stats{Bins: bins}), false)
	}
	at := b.distributions(0.95)
	if len(b.samples[0]) != maxBandSample || at[0].N != 2*maxBandSample || at[1].N != maxBandSample || at[1].Mean != 2 {
		t.Errorf("%d values kept for %+v", len(b.samples[0]), at)
	}
}

// With enough servers, the number in the system at time t is Poisson with mean 10 (1 - exp(-t)).
func TestBandsOfAQueueAgreeWithTheory(t *testing.T) {
	tier.Full(t)
	out := t.TempDir()
	ran(t, diceSweep(t, "replications: 400, over_time: [in_system], outputs: [series.in_system.max]", "model=queue", "end=3 s",
		"params={arrival_rate: 10 1/s, service: 1 s, transit: 0 s, servers: 100}"), Options{Out: out})
	rows, err := parquet.ReadFile[struct {
		Time   float64 `parquet:"time_s,optional"`
		N      int64   `parquet:"n,optional"`
		Mean   float64 `parquet:"mean,optional"`
		StdErr float64 `parquet:"stderr,optional"`
		P05    float64 `parquet:"p05,optional"`
		P95    float64 `parquet:"p95,optional"`
	}](filepath.Join(out, bandsFile))
	if check(t, err); len(rows) != maxIntervals {
		t.Fatalf("%d rows", len(rows))
	}
	for _, r := range rows {
		if want := 10 * (1 - math.Exp(-r.Time)); r.N != 400 || math.Abs(r.Mean-want) > 4*r.StdErr {
			t.Fatalf("%+v, want a mean of %v", r, want)
		}
	}
	if last := rows[len(rows)-1]; math.Abs(last.P05-5) > 1 || math.Abs(last.P95-15) > 1 {
		t.Errorf("%+v, want 5 to 15", last)
	}
}

func TestUnknownSeriesOverTimeIsNamed(t *testing.T) {
	_, err := loadDice(t, "over_time: [drawm], on_error: skip")
	if !errors.As(err, new(scenario.Problems)) || !strings.Contains(err.Error(), `did you mean "drawn"`) {
		t.Error(err)
	}
}
