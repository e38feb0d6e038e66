package sweep

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/results/design"
	"github.com/simnode/simnode/summary"
)

// generator returns the outputs of a run from the values of its point and its random numbers, or nil
// for a run that fails.
type generator func(x []float64, luck *rand.Rand) map[string]any

// generatedRow returns the row of a run, with the seed that the sweep gives to it.
func generatedRow(s *Sweep, g generator, point, replication int) Row {
	seed, _ := s.Seed(point, replication)
	r := Row{Point: point, Replication: replication}
	if r.Outputs = g(numbersAt(s, point), rand.New(rand.NewPCG(seed, 1))); r.Outputs == nil {
		r.Error = "unlucky"
	}
	for name, value := range r.Outputs {
		if value == math.Inf(1) {
			r.setInfinite(name, 1)
		}
		if !finite(number(value)) {
			r.Outputs[name] = nil
		}
	}
	return r
}

// generatedDrive completes a sweep without running its model.
func generatedDrive(t *testing.T, s *Sweep, g generator) *Drive {
	t.Helper()
	ledger, closeFiles := NewScratchLedger(t.TempDir(), nil)
	t.Cleanup(closeFiles)
	d := &Drive{Sweep: s, Ledger: ledger}
	d.Runner = func(_ context.Context, point int, replications []int, done func(Row) error) error {
		for _, i := range replications {
			if err := done(generatedRow(s, g, point, i)); err != nil {
				return err
			}
		}
		return nil
	}
	check(t, d.Run(t.Context()))
	return d
}

func generatedSummary(t *testing.T, section string, g generator, set ...string) (*Summary, string) {
	t.Helper()
	dir := t.TempDir()
	s := designed(t, "model: formulas\nsweep: {on_error: skip, "+section+"}", "", set...)
	got, err := generatedDrive(t, s, g).Write(t.Context(), dir)
	check(t, err)
	return got, dir
}

func wantWithin(t *testing.T, what string, got Number, want, tolerance float64) {
	t.Helper()
	if !(math.Abs(float64(got)-want) <= tolerance) {
		t.Errorf("%s is %v, want %v within %v", what, got, want, tolerance)
	}
}

const (
	billFactors = "vary: {params.a: {distribution: lognormal, median: 20, sigma: 0.3}, " +
		"params.b: {distribution: lognormal, median: 300, sigma: 0.4}}"
	uniformA = "params.a: {distribution: uniform, from: 0, to: 1}"
)

func billOf(x []float64, _ *rand.Rand) map[string]any { return map[string]any{"bill": x[0] * x[1]} }

// The bill is lognormal with the median 6,000 and a sigma of 0.5.
func TestASampleOpensWithItsMeanAndSpread(t *testing.T) {
	got, dir := generatedSummary(t, "design: sobol, points: 256, replications: 2, "+billFactors, billOf, "titles.bill.better=lower")
	o := got.Samples[0].Outputs["bill"]
	wantWithin(t, "the mean", o.Mean, 6799, 100)
	wantWithin(t, "the standard error", o.StdErr, 6799*math.Sqrt(math.Expm1(0.25)/256), 25)
	wantWithin(t, "the 5th percentile", o.Quantiles.P05, 2636, 200)
	wantWithin(t, "the median", o.Quantiles.P50, 6000, 200)
	wantWithin(t, "the 95th percentile", o.Quantiles.P95, 13656, 900)
	if o.N != 256 || got.Best != nil {
		t.Errorf("got %d observations and the best points %v", o.N, got.Best)
	}
	var text bytes.Buffer
	check(t, got.Print(&text, summary.Short))
	sentence := "Over 256 draws, “bill” averages 6,798 [6,356, 7,276], and 90 % of the runs give"
	wantTexts(t, "text", text.String(), sentence, o.Bins.bars(), "draw of a")
	wantTexts(t, "full text", printed(t, got), sentence, "bill 256 "+o.String())
	wantTexts(t, "page", resultText(t, dir, summary.Page), sentence, "bill: single runs of all draws")
	wantTexts(t, sampleFile, resultText(t, dir, sampleFile), "sample,output,n,mean,", fmt.Sprint("0,bill,256,", o.Mean))
	if strings.Contains(text.String(), "lternative") {
		t.Errorf("the draws are called alternatives in %s", &text)
	}
	var fetched Summary
	check(t, json.Unmarshal([]byte(resultText(t, dir, summary.File)), &fetched))
	if overview, want := NewDecision(&fetched), NewDecision(got); !reflect.DeepEqual(overview, want) {
		t.Errorf("the summary's JSON gives %+v, want %+v", overview, want)
	}
}

func TestListedValuesHaveSamplesOfTheirOwn(t *testing.T) {
	sum := func(x []float64, _ *rand.Rand) map[string]any { return map[string]any{"y": x[0] + x[1]} }
	for vary, means := range map[string][]float64{
		"params.a: {from: 0, to: 1}, params.b: [1, 2]":      nil,
		uniformA + ", params.b: [20, 3]":                    {3.5, 20.5},
		uniformA + ", params.b: {from: 0, to: 1}":           {1},
		uniformA + ", params.b: {from: 1, to: 32, step: 1}": {17},
	} {
		got, _ := generatedSummary(t, "design: sobol, points: 32, replications: 1, vary: {"+vary+"}", sum)
		if len(got.Samples) != len(means) || slices.Contains(got.Files(), sampleFile) != (means != nil) {
			t.Fatalf("%s: got %d samples in %v", vary, len(got.Samples), got.Files())
		}
		for i, want := range means {
			wantWithin(t, vary, got.Samples[i].Outputs["y"].Mean, want, 0.05)
		}
		if len(means) == 2 {
			wantTexts(t, "conclusion", got.Conclusion, "averages from 3.", "with b = 3 to 20.", "with b = 20.")
		}
	}
}

func TestASampleSaysWhichAlternativesItCannotTellApart(t *testing.T) {
	for last, want := range map[int]string{
		30: "; no draw falls on 22 of the 30 listed alternatives, so raise sweep.points.",
		31: "; the listed values of b are taken as drawn, since they make more than 30 alternatives.",
		2:  "with b = 2.",
	} {
		vary := fmt.Sprintf("vary: {%s, params.b: {from: 1, to: %d, step: 1}}", uniformA, last)
		got, _ := generatedSummary(t, "design: sobol, points: 8, replications: 1, "+vary, billOf)
		wantTexts(t, "conclusion", got.Conclusion, want)
	}
}

// Half of the draws are noisy, and until gives those more runs.
func TestUntilDoesNotWeighDraws(t *testing.T) {
	got, _ := generatedSummary(t, "design: sobol, points: 8, fewest: 32, most: 132, until: {output: y, absolute: 0.01}, vary: {"+uniformA+"}",
		func(x []float64, luck *rand.Rand) map[string]any {
			if x[0] < 0.5 {
				return map[string]any{"y": 0.001 * luck.Float64()}
			}
			return map[string]any{"y": 9 + 2*luck.Float64()}
		})
	o := got.Samples[0].Outputs["y"]
	wantWithin(t, "the mean", o.Mean, 5, 0.1)
	wantWithin(t, "the lower quartile", o.Quantiles.P25, 0, 0.001)
	if got.Runs != 4*32+4*132 || o.Bins.Counts[0] != 4*32 {
		t.Errorf("got the histogram %v of %d runs", o.Bins.Counts, got.Runs)
	}
}

// With equal numbers of runs, the mean is that of all finite values.
func TestASampleCoversTheRunsThatHaveAValue(t *testing.T) {
	const section = "design: latin, points: 40, replications: 5, vary: {" + uniformA + "}"
	g := func(x []float64, luck *rand.Rand) map[string]any {
		y := x[0]
		if u := luck.Float64(); u < x[0] {
			if u < 0.1 {
				return nil
			}
			y = []float64{math.NaN(), math.Inf(1)}[luck.IntN(2)]
		}
		return map[string]any{"y": y, "never": false, "none": math.NaN(), "one": 1.0}
	}
	got, _ := generatedSummary(t, section, g, "sweep.outputs=[y, never, none, one]")
	var sum float64
	var values, missing, infinite int
	for _, p := range got.Points {
		if o := p.Outputs["y"]; o.N > 0 {
			sum += float64(o.Mean) * float64(o.N)
		}
		values += p.Outputs["y"].N
		missing += p.Outputs["y"].Missing
		infinite += p.Outputs["y"].Infinite
	}
	of := got.Samples[0].Outputs
	wantWithin(t, "the mean", of["y"].Mean, sum/float64(values), 1e-12)
	if y := of["y"]; y.Missing != missing || y.Infinite != infinite || min(missing, infinite, got.Failed) == 0 {
		t.Errorf("got %+v, want %d missing and %d infinite", y, missing, infinite)
	}
	wantWithin(t, "Wilson's bound", of["never"].Interval[1], 3.84/(float64(of["never"].N)+3.84), 1e-3)
	if of["none"].N != 0 || finite(float64(of["none"].Mean)) || of["one"].Mean != 1 || !of["one"].isUnseen() {
		t.Errorf("got %+v without values, and %+v for a constant", of["none"], of["one"])
	}
	wantTexts(t, "conclusion", got.Conclusion, "leaves out the runs that failed")
}

func TestASampleOfARatioDividesItsSums(t *testing.T) {
	s := designed(t, "model: formulas\nsweep: {design: sobol, points: 64, replications: 1, vary: {"+uniformA+"}}", "")
	s.ratios = map[string]ratio{"each": {"time", "events"}}
	got, err := generatedDrive(t, s, func(x []float64, _ *rand.Rand) map[string]any {
		return map[string]any{"each": x[0], "time": x[0] * x[0], "events": x[0]}
	}).Write(t.Context(), t.TempDir())
	check(t, err)
	wantWithin(t, "the mean", got.Samples[0].Outputs["each"].Mean, 2.0/3, 0.01)
	wantWithin(t, "the median", got.Samples[0].Outputs["each"].Quantiles.P50, 0.5, 0.02)
}

func TestDrawsThatShareTheirLuckHaveNoInterval(t *testing.T) {
	got, _ := generatedSummary(t, "design: sobol, points: 8, replications: 2, common: true, vary: {"+uniformA+"}",
		func(x []float64, luck *rand.Rand) map[string]any {
			return map[string]any{"y": x[0] + luck.NormFloat64()}
		})
	if o := got.Samples[0].Outputs["y"]; finite(float64(o.Interval[0])) || finite(float64(o.StdErr)) {
		t.Errorf("got %v", o)
	}
	wantTexts(t, "conclusion", got.Conclusion, "share their luck")
}

func TestAPartialSampleHasOnlyCompleteDraws(t *testing.T) {
	s := designed(t, "model: formulas\nsweep: {design: sobol, points: 4, replications: 2, vary: {"+uniformA+"}}", "")
	d := generatedDrive(t, s, func(x []float64, _ *rand.Rand) map[string]any { return map[string]any{"y": x[0]} })
	d.unfinished[0] = true
	d.finished--
	got, err := d.Write(t.Context(), t.TempDir())
	check(t, err)
	want := (got.mean("y", 1) + got.mean("y", 2) + got.mean("y", 3)) / 3
	wantWithin(t, "the mean", got.Samples[0].Outputs["y"].Mean, want, 1e-12)
	wantTexts(t, "conclusion", got.Conclusion, "Over 3 draws", "not complete")
}

func TestQuantilesOfALargeSampleRestOnBoundedRuns(t *testing.T) {
	for _, size := range [][2]int{{1_000_000, 1}, {150_000, 3}, {1000, 300}} {
		c := &sampler{writer: &writer{Drive: &Drive{Sweep: &Sweep{}}, summary: &Summary{Points: make([]Point, size[0])}}}
		c.Sweep.Fewest = size[1]
		kept := 0
		for run := range size[0] * size[1] {
			if c.keeps(run/size[1], run%size[1]) {
				kept++
			}
		}
		if kept != maxSample {
			t.Errorf("%v: %d runs are kept", size, kept)
		}
	}
}

// sampledOutcomes passes generated rows to a sampler, without a ledger or files.
func sampledOutcomes(s *Sweep, g generator, names []string) (list []*Outcome) {
	w := &writer{Drive: &Drive{Sweep: s}, summary: &Summary{Outputs: names, Points: make([]Point, s.Template.Points)}}
	w.columns = map[string]outputType{"high": booleanOutput}
	c := &sampler{writer: w}
	sample := &sampleStats{outcomes: make([]outcomeStats, len(names))}
	rows := make([][]Row, s.Template.Points)
	for point := range rows {
		for i := range s.Fewest {
			rows[point] = append(rows[point], generatedRow(s, g, point, i))
			c.addTerms(sample, rows[point][i])
			c.addRun(sample, rows[point][i], true)
		}
		sample.endDraw((*outcomeStats).addDraw)
	}
	for _, ofPoint := range rows {
		for _, r := range ofPoint {
			c.addTerms(sample, r)
		}
		sample.endDraw((*outcomeStats).addLinear)
	}
	for i, name := range names {
		list = append(list, c.outcome(name, &sample.outcomes[i], false))
	}
	return list
}

// The parameter a is uniform. "late" has a value with the probability a, which makes its mean 2/3.
func TestIntervalsOfASampleCoverTheTruth(t *testing.T) {
	names, truths := []string{"skewed", "high", "late"}, []Number{1.0 / 3, 0.05, 2.0 / 3}
	g := func(x []float64, luck *rand.Rand) map[string]any {
		outputs := map[string]any{"skewed": x[0] * x[0] * luck.ExpFloat64(), "high": luck.Float64() < 0.1*x[0]}
		if luck.Float64() < x[0] {
			outputs["late"] = x[0] + luck.NormFloat64()
		}
		return outputs
	}
	sweeps := tier.Size(100, 200)
	for _, section := range []string{"design: sobol, replications: 1", "design: latin, replications: 3"} {
		covered := make([]int, len(names))
		for seed := range sweeps {
			s := designed(t, fmt.Sprintf("model: formulas\nseed: %d\nsweep: {%s, points: 64, vary: {%s}}", seed, section, uniformA), "")
			for i, o := range sampledOutcomes(s, g, names) {
				covered[i] += covers(o.Interval, truths[i])
			}
		}
		t.Logf("%s: %v of %d", section, covered, sweeps)
		if 100*slices.Min(covered) < 91*sweeps {
			t.Errorf("%s: expected at least 91 %%", section)
		}
	}
}

// The variances are 1 and 4 from the parameters, and 5 from chance.
func TestSobolsTableHasTheShareOfChance(t *testing.T) {
	const section = "design: saltelli, points: 256, vary: {params.a: {distribution: normal, mean: 0, sd: 1}, " +
		"params.b: {distribution: normal, mean: 0, sd: 2}}"
	g := func(x []float64, luck *rand.Rand) map[string]any {
		return map[string]any{"y": x[0] + x[1] + math.Sqrt(5)*luck.NormFloat64()}
	}
	got, dir := generatedSummary(t, section+", replications: 3", g)
	c := got.Sensitivity[0].Chance
	wantWithin(t, "the share in runs", c.InRuns.Mean, 0.5, 0.06)
	wantWithin(t, "the share in means", c.InMeans.Mean, 0.25, 0.05)
	wantTexts(t, "conclusion", got.Conclusion, "For “y”, the parameter b matters most, and chance causes "+c.percent(c.InRuns))
	wantTexts(t, "text", printed(t, got), "(chance, in a single run) "+c.InRuns.String())
	wantTexts(t, "page", resultText(t, dir, summary.Page), "chance in a single run: "+quantity(c.InRuns.times(100), " %"))
	wantTexts(t, sensitivityFile, resultText(t, dir, sensitivityFile), ",chance,", fmt.Sprint(c.InRuns.Mean))

	got, _ = generatedSummary(t, section+", replications: 1", g)
	c = got.Sensitivity[0].Chance
	if ends := c.InRuns.Interval; c.isMeasured() || covers(ends, 0.5) == 0 || ends[1]-ends[0] > 0.35 {
		t.Errorf("with one replication, got %+v", c)
	}
	wantTexts(t, "text", printed(t, got), "two replications")

	got, _ = generatedSummary(t, section+", replications: 2, common: true", g, "sweep.points=16")
	wantTexts(t, "text", printed(t, got), "The share of chance is unknown")
}

func TestRunsWithoutRandomNumbersLeaveNothingToChance(t *testing.T) {
	got, _ := ran(t, designed(t, ishigamiRanges+"  design: saltelli\n  points: 4\n  outputs: [ishigami]", ""), Options{})
	if c := got.Sensitivity[0].Chance; c.InRuns != (Estimate{N: 4}) {
		t.Errorf("got %+v", c)
	}
	got, _ = ran(t, designed(t, ishigamiRanges+"  design: latin\n  points: 4\n  common: true\n  outputs: [plane]", ""), Options{})
	if sample := got.Samples[0]; sample.SharesLuck || !sample.Outputs["plane"].hasInterval() {
		t.Errorf("got %+v", sample)
	}
}

// generatedChance estimates the share of chance in a + b + mixed·a·b + sd·luck, from 32 blocks with two
// replications. a and b are uniform with the variance 1.
func generatedChance(seed uint64, mixed, sd float64) *Chance {
	random := rand.New(rand.NewPCG(seed, 1))
	var blocks [][]float64
	var noise []blockNoise
	for block := range 32 {
		var means, halves [2]float64 // of the luck of the two runs, at the first two points
		for i := range means {
			first, second := sd*random.NormFloat64(), sd*random.NormFloat64()
			means[i], halves[i] = (first+second)/2, (first-second)/2
		}
		var y []float64
		for member, luck := range []float64{means[0], means[1], means[0], means[0]} {
			at := func(axis int) float64 { return math.Sqrt(12) * (design.Saltelli(seed, 2, 4*block+member, axis) - 0.5) }
			y = append(y, at(0)+at(1)+mixed*at(0)*at(1)+luck)
		}
		square := (halves[0]*halves[0] + halves[1]*halves[1]) / 2
		blocks = append(blocks, y)
		noise = append(noise, blockNoise{ofMean: square, aroundMean: square})
	}
	return estimateChance(design.NewSobolTerms(blocks), noise, 0.95)
}

func TestTheShareOfChanceIsCoveredAndPreciseIfLarge(t *testing.T) {
	const sweeps = 400
	for _, mixed := range []float64{0, 2} {
		for _, sd := range []float64{0.3, 2, 5, 15} {
			inRuns := Number(sd * sd / (sd*sd + 2 + mixed*mixed))
			inMeans := Number(sd * sd / (sd*sd + 4 + 2*mixed*mixed))
			var runsCovered, meansCovered int
			var worst Number
			for seed := range uint64(sweeps) {
				c := generatedChance(seed, mixed, sd)
				runsCovered += covers(c.InRuns.Interval, inRuns)
				meansCovered += covers(c.InMeans.Interval, inMeans)
				worst = max(worst, inMeans-c.InMeans.Mean)
			}
			t.Logf("share %.3f: covered %d and %d times, at worst %.3f too low", inMeans, runsCovered, meansCovered, worst)
			if 100*min(runsCovered, meansCovered) < 91*sweeps || (inMeans > 0.98 && worst > 0.05) {
				t.Errorf("mixed %v, sd %v: expected 91 %% coverage, and a large share within 0.05", mixed, sd)
			}
		}
	}
}

func TestNoParameterMattersForAnOutputThatIsAllChance(t *testing.T) {
	luckOnly := func(_ []float64, luck *rand.Rand) map[string]any { return map[string]any{"y": luck.NormFloat64()} }
	for _, section := range []string{"saltelli, replications: 1", "saltelli, replications: 2", "morris, replications: 2"} {
		got, dir := generatedSummary(t, "design: "+section+", points: 4, vary: {"+uniformA+"}", luckOnly)
		for _, text := range []string{printed(t, got), resultText(t, dir, summary.Page), fmt.Sprint(NewDecision(got))} {
			wantTexts(t, section, text, "No varied parameter has an observable effect on “y”")
			text = strings.Replace(text, "Alternative <select>", "", 1) // chooses a run to open
			if strings.Contains(text, "Alternative") || strings.Contains(text, "a matters most") {
				t.Errorf("%s: the parameter seems to matter in %s", section, text)
			}
		}
		if got.Design == saltelliDesign {
			wantTexts(t, section, got.Conclusion, "chance causes 100 %")
			wantTexts(t, section, resultText(t, dir, sensitivityFile), "y,params.a,4,0,0,0,0,0,0,1,1,1,1,1,1")
		}
	}
}

func TestEqualMeansOfPairsAreNotTheSameInEveryRun(t *testing.T) {
	s := designed(t, "model: formulas\nsweep: {replications: 4, antithetic: true}", "")
	sums := s.newTally()
	for i, y := range []float64{9, 11, 7, 13} {
		sums.add(Row{Replication: i, Outputs: map[string]any{"mirrored": y, "constant": 10.0}})
	}
	for name, want := range map[string]bool{"mirrored": false, "constant": true} {
		o := &Output{Estimate: sums.estimate(name)}
		(&writer{Drive: &Drive{Sweep: s}}).boundIfUnseen(name, o, sums)
		if o.isUnseen() != want || o.hasInterval() {
			t.Errorf("%s: got %+v", name, o)
		}
	}
}
