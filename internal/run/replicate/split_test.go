package replicate_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

func levels(series string, effort int, levels ...float64) *scenario.Split {
	return &scenario.Split{Series: series, Levels: levels, Effort: effort, Every: 100 * sim.Millisecond}
}

// overflow is the probability that an empty M/M/1 queue with service rate 1 reaches n customers in
// time, by uniformization.
func overflow(arrivals, seconds float64, n int) (total float64) {
	p, mean := make([]float64, n+1), (arrivals+1)*seconds
	p[0] = 1
	for k, weight := 1.0, math.Exp(-mean); k < 10*mean; k++ {
		next := make([]float64, n+1)
		next[n] = p[n]
		for i := range n {
			next[i+1] += p[i] * arrivals / (arrivals + 1)
			next[max(i-1, 0)] += p[i] / (arrivals + 1)
		}
		p, weight = next, weight*mean/k
		total += weight * p[n]
	}
	return total
}

// Estimates are skewed, so they are compared by ratio. Each stage may add an error of a tenth.
func TestSplittingMatchesTheory(t *testing.T) {
	tier.Slow(t)
	setup := load(t, "{model: queue, end: 150 s, params: {arrival_rate: 0.6 1/s, transit: 0 s}}")
	split := levels("in_system", 1200, 9, 12, 15, 18, 21, 24, 27, 30)
	got := run(t, setup, replicate.Options{Split: split})
	for i, p := range append(got.Reached, got.Probability) {
		want := overflow(0.6, 150, int(split.Levels[i]))
		t.Logf("level %g: got %.3g, exact %.4g", split.Levels[i], p, want)
		if math.Abs(math.Log(p/want)) > 0.1*float64(i+1) {
			t.Fail()
		}
	}
}

// Even three trials a stage, with rare forks, must be right on average.
func TestSplittingIsUnbiasedAndRepeatable(t *testing.T) {
	if testing.Short() {
		t.Skip("takes a thousand runs or more")
	}
	setup := load(t, "{model: queue, end: 10 s, params: {arrival_rate: 0.6 1/s, transit: 0 s}}")
	o := replicate.Options{Split: levels("in_system", 3, 2, 3, 4)}
	o.Split.Every = 2 * sim.Second
	var m stats.Moments
	var last outcome
	for o.Seed = range tier.Pick[uint64](100, 500) {
		o.Antithetic = o.Seed%2 == 1
		last = run(t, setup, o)
		m.Add(last.Probability)
	}
	if want := overflow(0.6, 10, 4); math.Abs(m.Mean-want) > 3*m.StdErr() {
		t.Errorf("got %.3g ± %.3g, exact %.3g", m.Mean, m.StdErr(), want)
	}
	if again := run(t, setup, o); fmt.Sprint(again) != fmt.Sprint(last) {
		t.Errorf("one seed gave %s and %s", last.Results, again.Results)
	}
}

func TestSplittingSeesExactlyTheRun(t *testing.T) {
	for _, c := range []struct {
		series, quirk string
		peak          float64
	}{{"level", "none", 10}, {"ticks", "none", 10}, {"log", "none", 10}, {"sides", "none", 19}, {"level", "stop", 4}} {
		setup := load(t, clocks, "params.quirk="+c.quirk)
		for _, every := range []sim.Duration{1, 3 * sim.Second, sim.Hour} {
			for last, want := range map[float64]float64{c.peak: 1, c.peak + 1: 0} {
				split := levels(c.series, 2, 1, 2, 3, last)
				split.Every = every
				if got := run(t, setup, replicate.Options{Split: split}); got.Probability != want {
					t.Errorf("%+v, every %v, level %g: %s", c, every, last, got.Results)
				}
			}
		}
	}
	_, err := replicate.Run(t.Context(), load(t, clocks), replicate.Options{Split: levels("lever", 1, 1)})
	wantError(t, err, `no series "lever"`)
}

func TestSplittingRefusesTheDrawsThatItsTrialsWouldShare(t *testing.T) {
	const pump = `{model: platforms, end: 5 s, platforms: [{template: pump}],
  templates: {pump: {vars: {life: exponential(1 h)}, rules: [{every: 1 s, do: count(ticks)}, {every: "%s", do: count(faults)}]}}}`
	const unforkable = "{model: clocks, params: {quirk: unforkable}}"
	for _, c := range []struct {
		scenario string
		split    *scenario.Split
		want     string
	}{
		{unforkable, levels("ticks", 2, 1, 2, 3), "sim.OnFork"},
		{unforkable, levels("ticks", 2, 3), ""}, // no trial is forked
		{clocks, levels("ticks", 2, 1, 2, 3), ""},
		{"{model: queue, end: 10 s, params: {transit: 0 s}}", levels("in_system", 2, 1, 2), ""},
		{fmt.Sprintf(pump, "life"), levels("ticks", 2, 1, 2), "kept in life"},
		{fmt.Sprintf(pump, "1 min + exponential(life)"), levels("ticks", 2, 1, 2), ""},
		{fmt.Sprintf(pump, "exponential(1 h)"), levels("ticks", 2, 1, 2), ""},
	} {
		got, err := replicate.Run(t.Context(), load(t, c.scenario), replicate.Options{Split: c.split})
		isRefused := usage.Is(err) && strings.Contains(err.Error(), c.want)
		if isRefused != (c.want != "") || (err != nil && !isRefused) || len(got.Warnings) > 0 {
			t.Errorf("%s, levels %v: got %v and %q, want %q", c.scenario, c.split.Levels, err, got.Warnings, c.want)
		}
	}
}
