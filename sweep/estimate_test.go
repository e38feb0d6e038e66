package sweep

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/base/tier"
)

// tallyOf sums up runs whose output x has the given values.
func tallyOf(s *Sweep, values ...float64) *tally {
	t := s.newTally()
	for i, x := range values {
		t.add(Row{Replication: i, Outputs: map[string]any{"x": x}})
	}
	return t
}

// writtenSweep loads a scenario from its text.
func writtenSweep(t *testing.T, text string) *Sweep {
	t.Helper()
	file := filepath.Join(t.TempDir(), "s.yaml")
	check(t, os.WriteFile(file, []byte(text), 0o600))
	s, err := Load(t.Context(), Spec{Name: file}, testModels())
	check(t, err)
	return s
}

// knownOutput is a distribution whose mean is known.
type knownOutput struct {
	name string
	draw func(*rand.Rand) float64
	mean float64
	// target is the precision that until asks for.
	target string
}

func knownOutputs() []knownOutput {
	rareLoss := func(r *rand.Rand) float64 {
		if r.Float64() < 0.02 {
			return 200 * r.ExpFloat64()
		}
		return 0
	}
	return []knownOutput{
		{"normal", func(r *rand.Rand) float64 { return 10 + 3*r.NormFloat64() }, 10, "relative: 0.05"},
		{"exponential", (*rand.Rand).ExpFloat64, 1, "relative: 0.2"},
		{"rare", rareLoss, 4, "absolute: 5"},
	}
}

// sweptBy returns the output of a point that gets its runs in rounds, as from Drive.
func (k knownOutput) sweptBy(s *Sweep, random *rand.Rand) *Output {
	t := s.newTally()
	row := Row{Outputs: map[string]any{}}
	for due := s.Fewest; t.n < due; {
		row.Replication = t.n
		row.Outputs["x"] = k.draw(random)
		t.add(row)
		if t.n == due && t.excess() > 1 {
			due = min(due+s.Round, s.Most)
		}
	}
	o := &Output{Estimate: t.estimate("x")}
	(&writer{Drive: &Drive{Sweep: s}}).boundIfUnseen("x", o, t)
	return o
}

// The full tier prints the table of docs/reference/sweep-statistics.md. A point that has a bound in
// place of an interval is neither a hit nor a miss.
func TestIntervalsOfMeansCoverTheTruth(t *testing.T) {
	sweeps := tier.Size(1000, 4000)
	for _, k := range knownOutputs() {
		until := "until: {output: x, " + k.target + "}"
		for _, section := range []string{"replications: 10", "replications: 100", until} {
			s := diceSweep(t, section)
			random := rand.New(rand.NewPCG(1, 1))
			var intervals, covered int
			for range sweeps {
				if o := k.sweptBy(s, random); !o.isUnseen() {
					intervals++
					covered += covers(o.Interval, Number(k.mean))
				}
			}
			share := 100 * float64(covered) / float64(intervals)
			t.Logf("%s, %s: %.1f %% of %d intervals in %d sweeps", k.name, section, share, intervals, sweeps)
			if !(share >= 92) {
				t.Errorf("%s, %s: expected at least 92 %%", k.name, section)
			}
		}
	}
}

// The points share their noise, and only the second has a rare loss.
func TestIntervalsOfARareDifferenceCoverTheTruth(t *testing.T) {
	s := diceSweep(t, "common: true")
	random, loss := rand.New(rand.NewPCG(1, 1)), knownOutputs()[2]
	var intervals, covered int
	for range tier.Size(1000, 4000) {
		base, here := s.newObserved(), s.newObserved()
		for i := range 100 {
			noise := random.NormFloat64()
			base.observe(i, 1000+noise)
			here.observe(i, 1000+noise+loss.draw(random))
		}
		if d := s.difference(here, base); !d.Unseen {
			intervals++
			covered += covers(d.Interval, Number(loss.mean))
		}
	}
	t.Logf("%d of %d", covered, intervals)
	if intervals == 0 || 100*covered < 92*intervals {
		t.Error("expected at least 92 %")
	}
}

func TestATargetNeedsThirtyRunsThatDifferFromItsCommonestValue(t *testing.T) {
	s := diceSweep(t, "until: {output: x, absolute: 1000}")
	for _, usual := range []float64{0, 1, -7.5} {
		var values []float64
		for differing := 1; differing <= fewestDiffering; differing++ {
			// The usual value comes late, and the others lie on both sides of it.
			values = append(values, usual+float64(2*differing-31), usual, usual)
			if got := tallyOf(s, values...).precise(); got != (differing == fewestDiffering) {
				t.Errorf("with %d runs that differ from %g, precise is %v", differing, usual, got)
			}
		}
	}
	var distinct []float64
	for i := range fewestDiffering {
		distinct = append(distinct, float64(i))
	}
	if !tallyOf(s, distinct...).precise() || tallyOf(s, distinct[1:]...).precise() {
		t.Error("an output whose runs all differ does not need just 30 of them")
	}
}

func TestNumbersThatAreZeroOrOneGetWilsonsInterval(t *testing.T) {
	got := tallyOf(diceSweep(t, ""), 1, 1, 1, 1, 0, 1, 1, 1, 1, 1).estimate("x")
	if got.String() != "0.90 [0.60, 0.98]" {
		t.Errorf("nine in ten give %v", got)
	}
	got = tallyOf(diceSweep(t, ""), 100, 100, 100, 100, 0, 100, 100, 100, 100, 100).estimate("x")
	if got.String() != "90 [60, 98]" {
		t.Errorf("nine in ten, in percent, give %v", got)
	}
}

func TestADifferenceOfSharesIsTheSameInPercent(t *testing.T) {
	for _, section := range []string{"", "common: true"} {
		s := diceSweep(t, section)
		intervalWith := func(yes float64) [2]Number {
			here, base := s.newObserved(), s.newObserved()
			for i, x := range []float64{yes, yes, 0, yes, yes, yes} {
				here.observe(i, x)
				base.observe(i, 0.0)
			}
			return s.difference(here, base).Interval
		}
		share, percent := intervalWith(1), intervalWith(100)
		for end := range share {
			if !(math.Abs(float64(100*share[end]-percent[end])) < 1e-9) {
				t.Errorf("with %q, a share has %v, and in percent %v", section, share, percent)
			}
		}
	}
}

func TestTheIntervalOfAShareEndsAtTheWhole(t *testing.T) {
	for _, c := range []struct {
		unit  string
		whole float64
		isCut bool
	}{{"", 1, true}, {"%", 100, true}, {"s", 1, false}, {"", 100, false}} {
		sums := tallyOf(diceSweep(t, ""), c.whole, 0.99*c.whole, 0.8*c.whole)
		sums.units = map[string]string{"x": c.unit}
		high := float64(sums.estimate("x").Interval[1])
		if high < c.whole || (high == c.whole) != c.isCut {
			t.Errorf("values up to %g %s have an interval up to %g", c.whole, c.unit, high)
		}
	}
}

func TestTheRunningSkewnessIsThatOfTheValues(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	var m outputStats
	var values []float64
	for i := range 200 {
		values = append(values, 1e6-random.ExpFloat64())
		m.add(i, values[i])
		want := stats.Skewness(values) / math.Sqrt(float64(len(values)))
		if got := m.skewness(); !(math.Abs(got-want) < 1e-6) {
			t.Fatalf("%d values give %g, want %g", len(values), got, want)
		}
	}
}

func TestAConstantDifferenceOfRandomRunsGetsABound(t *testing.T) {
	s := diceSweep(t, "baseline: 0, vary: {params.mean: [1, 2]}, common: true")
	for _, c := range []struct {
		shift   float64
		random  bool
		verdict string
		isBound bool
	}{
		{0, true, "unclear", true}, {100, true, "higher", true}, {-0.1, true, "lower", true},
		{-5e-13, true, "same", false}, {0, false, "same", false}, {100, false, "higher", false},
	} {
		outputs, _ := compared(t, s, t.TempDir(), []int32{100, 100}, func(r Row) Row {
			x := 3.3
			if c.random {
				x += float64(r.Replication) / 7
			}
			r.Random = &c.random
			r.Outputs = map[string]any{"x": x + float64(r.Point)*c.shift}
			return r
		})
		d := outputs[1].Difference
		hasBound := fmt.Sprintf("%.3f", d.NonzeroShareHigh) == "0.037"
		if d.verdict() != c.verdict || hasBound != c.isBound || finite(float64(d.Interval[0])) == c.isBound {
			t.Errorf("%+v: the verdict is %s, of %+v", c, d.verdict(), d)
		}
	}
}
