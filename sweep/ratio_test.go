package sweep

import (
	"math"
	"math/rand/v2"
	"testing"
)

// feederYear returns a year with few faults, whose durations have the given mean. Its first fault
// interrupts few customers for long, so that the mean of the years' ratios is far too high.
func feederYear(r Row, random *rand.Rand, hours float64) Row {
	var saifi, saidi float64
	if random.Float64() < 0.8 {
		saifi += 0.125
		saidi += 0.125 * 4 * hours * random.ExpFloat64()
	}
	if random.Float64() < 0.3 {
		saifi++
	}
	r.Outputs = map[string]any{"saifi": saifi, "saidi": saidi, "caidi": nil}
	if saifi > 0 {
		r.Outputs["caidi"] = saidi / saifi
	}
	return r
}

func TestARatioOfSumsAndItsDifferencesCoverTheTruth(t *testing.T) {
	const sweeps, runs = 400, 100
	for _, common := range []string{"true", "false"} {
		s := shipped(t, "grid-rbts2", Spec{Set: []string{"sweep.common=" + common}})
		var ofMean, ofDifference int
		for seed := range uint64(sweeps) {
			sums := s.newTally()
			short, long := s.newObservations([]string{"caidi"}), s.newObservations([]string{"caidi"})
			random, other := rand.New(rand.NewPCG(seed, 1)), rand.New(rand.NewPCG(seed, 2))
			if s.Common {
				other = rand.New(rand.NewPCG(seed, 1))
			}
			for i := range runs {
				year := feederYear(Row{Replication: i}, random, 10)
				sums.add(year)
				s.observe(short, year)
				s.observe(long, feederYear(Row{Replication: i}, other, 13))
			}
			ofMean += covers(sums.estimate("caidi").Interval, 10)
			ofDifference += covers(s.difference(long["caidi"], short["caidi"]).Interval, 3)
		}
		if min(ofMean, ofDifference) < sweeps*92/100 || max(ofMean, ofDifference) > sweeps*99/100 {
			t.Errorf("common %s: %d means and %d differences of %d", common, ofMean, ofDifference, sweeps)
		}
	}
}

func TestCAIDIOfShortRunsIsTheRatioOfTheMeans(t *testing.T) {
	outputsOf := func(set ...string) map[string]*Output {
		set = append(set, "end=365 d", "sweep.most=40", "sweep.replications=null", "sweep.until={output: caidi, relative: 0.01}")
		result, _ := ran(t, shipped(t, "grid-rbts2", Spec{Set: set}), Options{})
		if len(result.Warnings) != 1 {
			t.Errorf("expected only a warning about the precision: %q", result.Warnings)
		}
		return result.Points[0].Outputs
	}
	all := outputsOf()
	caidi := all["caidi"]
	if want := all["saidi"].Mean / all["saifi"].Mean; math.Abs(float64(caidi.Mean/want-1)) > 1e-12 || caidi.N != 40 {
		t.Errorf("caidi is %v from %d runs, want %g", caidi.Estimate, caidi.N, want)
	}
	if alone := outputsOf("sweep.outputs=[caidi]")["caidi"]; alone.Estimate != caidi.Estimate {
		t.Errorf("as the only output, caidi is %v and not %v", alone.Estimate, caidi.Estimate)
	}
}
