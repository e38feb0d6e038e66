package sweep

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

type rareParams struct {
	// Draws says who draws the random number that decides on a loss.
	Draws string  `default:"entity" enum:"nobody,setup,entity,removed"`
	Risk  float64 `default:"0"`
}

// rare has a loss with the probability Risk. Without a loss, nothing differs between its runs.
func rare() sim.Model {
	return sim.Define(sim.Model{Name: "rare", Version: 1}, func(b *sim.Builder, p *rareParams) error {
		b.SetEnd(sim.Time(sim.Second))
		kind := sim.DefineKind[sim.None](b, "parcel", "")
		lost := sim.DefineCounter(b, "lost", "1", "")
		lostInSetup := p.Draws == "setup" && b.Stream("fate").Bernoulli(p.Risk)
		sim.Add(kind, sim.Vec{}, sim.None{})
		sim.OnStart(kind, func(c *sim.Context, _ *sim.None) {
			draws := p.Draws == "entity" || p.Draws == "removed"
			if lostInSetup || (draws && c.Rand().Bernoulli(p.Risk)) {
				lost.Add(c, 1)
			}
			if p.Draws == "removed" {
				c.Remove()
			}
		})
		b.Results(func(f *sim.Final) (map[string]any, error) {
			n := lost.Of(f).Sum
			return map[string]any{"lost": n, "gain": -n, "kept": 1 - n, "unused": 0}, nil
		})
		return nil
	})
}

const twoRisks = "replications: 100, vary: {params.risk: [1e-9, 1e-12]}, baseline: 0"

// cellOf returns a cell of points.csv or compare.csv, in the last row about an output.
func cellOf(t *testing.T, dir, file, output, column string) (cell string) {
	t.Helper()
	heading, _, _ := strings.Cut(string(content(t, dir, file)), "\n")
	columns := strings.Split(heading, ",")
	for _, row := range csvRows(t, dir, file) {
		if row[slices.Index(columns, "output")] == output {
			cell = row[slices.Index(columns, column)]
		}
	}
	return cell
}

func TestAConstantAnswerShowsOnlyABound(t *testing.T) {
	expectOnlyABound(t, "lost", "0 (up to 3.7 % of runs may differ)")
	expectOnlyABound(t, "kept", "1 (up to 3.7 % of runs may differ)")
}

func expectOnlyABound(t *testing.T, output, bound string) {
	out := t.TempDir()
	result, _ := ran(t, diceSweep(t, twoRisks+", outputs: ["+output+"]", "model=rare"), Options{Out: out})
	wantTexts(t, "text", printed(t, result), bound, "unclear, since no run differs", "sweep.split")
	pageWith(t, result, "“in every run”", "no run differs", "up to 3.7 % of runs may differ", "sweep.split",
		`"notes":[`) // The last is for notebooks.
	wantTexts(t, summary.File, string(content(t, out, summary.File)), `"nonzero_share_high": 0.03699`, `"unseen": true`)
	for _, c := range [][3]string{
		{pointsFile, "low", ""}, {pointsFile, "high", ""}, {compareFile, "joint_high", ""}, {compareFile, "verdict", "unclear"},
	} {
		if got := cellOf(t, out, c[0], output, c[1]); got != c[2] {
			t.Errorf("%s has %s = %q, want %q", c[0], c[1], got, c[2])
		}
	}
	for _, file := range []string{pointsFile, compareFile} {
		wantTexts(t, file, cellOf(t, out, file, output, "nonzero_share_high"), "0.03699")
	}
	if len(result.Warnings) > 0 {
		t.Errorf("--strict would fail: %q", result.Warnings)
	}
}

func TestZerosAreCertainOnlyWithoutRandomNumbers(t *testing.T) {
	for draws, want := range map[string]string{"nobody": "same", "setup": "unclear", "entity": "unclear", "removed": "unclear"} {
		s := diceSweep(t, "replications: 2, vary: {params.risk: [1e-9, 1e-12]}, baseline: 1", "model=rare", "params.draws="+draws)
		result, _ := ran(t, s, Options{})
		o := result.Points[0].Outputs["lost"]
		if got := o.Difference.verdict(); got != want || o.isUnseen() != (want == "unclear") {
			t.Errorf("if %s draws, the verdict is %s, and the bound %g", draws, got, o.NonzeroShareHigh)
		}
	}
}

func TestZerosThatNobodyAskedAboutGetABoundButNoAdvice(t *testing.T) {
	file := filepath.Join(t.TempDir(), "s.yaml")
	check(t, os.WriteFile(file, []byte(`
model: platforms
end: 1 h
templates:
  pump: {rules: [{rate: 20/h, do: count(starts)}, {rate: 1e-9/h, do: count(faults); count(leaks)}]}
platforms: [{template: pump}]
results: {broken: faults}
sweep: {replications: 3}
`), 0o600))
	s, err := Load(t.Context(), Spec{Name: file}, testModels())
	check(t, err)
	result, _ := ran(t, s, Options{})
	if !result.Points[0].Outputs["leaks"].isUnseen() {
		t.Errorf("of the outputs %q, leaks has no bound", result.Outputs)
	}
	if found := result.asInFiles().unseenFindings(result.Outputs); len(found) != 1 || len(found[0].Rows) != 1 {
		t.Errorf("got %+v, want only a row for broken", found)
	}
}

func TestSplittingThatFindsNothingHasNeitherIntervalNorBound(t *testing.T) {
	s := diceSweep(t, "replications: 3, split: {series: lost, levels: [1], effort: 5, every: 100 ms}", "model=rare")
	result, _ := ran(t, s, Options{})
	if o := result.Points[0].Outputs["probability"]; o.isUnseen() || finite(float64(o.Interval[1])) {
		t.Errorf("the interval is %v, and the bound %g", o.Interval, o.NonzeroShareHigh)
	}
}

func TestAnIntervalEndsAtZeroUnlessARunIsNegative(t *testing.T) {
	s := diceSweep(t, "")
	count := tallyOf(s, append(make([]float64, 28), 2, 2)...).estimate("x")
	gain := tallyOf(s, append(make([]float64, 27), -1e-9, 2, 2)...).estimate("x")
	if count.Interval[0] != 0 || fmt.Sprintf("%.3f", gain.Interval[0]) != "-0.056" {
		t.Errorf("a count has %v, and an output with a negative value %v", count, gain)
	}
}

func TestCuttingAnIntervalDoesNotMakeItPrecise(t *testing.T) {
	values := []float64{0.01}
	for i := range 40 {
		values = append(values, 1-float64(i)/1e6)
	}
	sums := tallyOf(diceSweep(t, "until: {output: x, absolute: 0.01}"), values...)
	e := sums.estimate("x")
	if got, want := sums.excess(), float64(e.Mean-e.Interval[0])/0.01; e.Interval[1] != 1 || got != want {
		t.Errorf("%v is %g times as wide as its target, want %g", e, got, want)
	}
}

func TestASweepOfAnEarlierReleaseGetsTodaysIntervals(t *testing.T) {
	rows := make([]Row, 30)
	for i := range rows {
		rows[i] = Row{Replication: i, Outputs: map[string]any{"x": float64(i / 28 * 2)}}
	}
	out := t.TempDir()
	d := &Drive{Sweep: diceSweep(t, "replications: 30"), Ledger: tableLedger{rows}}
	check(t, d.Run(t.Context()))
	_, err := d.Write(t.Context(), out)
	check(t, err)
	if low := cellOf(t, out, pointsFile, "x", "low"); low != "0" {
		t.Errorf("the interval begins at %s", low)
	}
}
