package sweep

import (
	"math"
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
			return map[string]any{"lost": n, "gain": -n, "unused": 0}, nil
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

func TestAnAnswerThatIsAlwaysZeroShowsOnlyABound(t *testing.T) {
	const bound = "0 (up to 3.7 % of runs may differ)"
	out := t.TempDir()
	result, _ := ran(t, diceSweep(t, twoRisks+", outputs: [lost]", "model=rare"), Options{Out: out})
	wantTexts(t, "text", printed(t, result), bound, "unclear, since both are 0 in every run", "sweep.split")
	pageWith(t, result, "<span>in every run<", "no run differs", "up to 3.7 % of runs may differ", "sweep.split",
		`"notes":[`) // The last is for notebooks.
	wantTexts(t, summary.File, string(content(t, out, summary.File)), `"nonzero_share_high": 0.03699`, `"unseen": true`)
	for _, c := range [][3]string{
		{pointsFile, "low", ""}, {pointsFile, "high", ""}, {compareFile, "joint_high", ""}, {compareFile, "verdict", "unclear"},
	} {
		if got := cellOf(t, out, c[0], "lost", c[1]); got != c[2] {
			t.Errorf("%s has %s = %q, want %q", c[0], c[1], got, c[2])
		}
	}
	wantTexts(t, pointsFile, cellOf(t, out, pointsFile, "lost", "nonzero_share_high"), "0.03699")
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
	if found := result.unseenFindings(result.Outputs); len(found) != 1 || len(found[0].Rows) != 1 {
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
	var count, gain outputStats
	for i := range 30 {
		x := float64(i / 28) // 1 in the last two runs
		count.add(i, x)
		gain.add(i, x-1e-9)
	}
	if got := count.estimate(0.95).String(); got != "0.067 [0.000, 0.161]" {
		t.Errorf("a count has %s", got)
	}
	if got := gain.estimate(0.95).String(); got != "0.067 [-0.028, 0.161]" {
		t.Errorf("an output with negative values has %s", got)
	}
}

func TestCuttingAnIntervalDoesNotMakeItPrecise(t *testing.T) {
	tally := diceSweep(t, "until: {output: x, absolute: 0.09}").newTally()
	for i := range 30 {
		tally.add(Row{Replication: i, Outputs: map[string]any{"x": float64(i / 28)}})
	}
	if got := tally.excess(); math.Abs(got-0.0947/0.09) > 0.01 {
		t.Errorf("the half-width is %g times its target", got)
	}
}

func TestASweepOfAnEarlierReleaseKeepsItsTableOfPoints(t *testing.T) {
	for _, c := range []struct {
		random     *bool
		isNegative bool
	}{{nil, true}, {new(true), false}} {
		rows := make([]Row, 30)
		for i := range rows {
			rows[i] = Row{Replication: i, Outputs: map[string]any{"x": float64(i / 28)}}
		}
		rows[0].Random = c.random
		out := t.TempDir()
		d := &Drive{Sweep: diceSweep(t, "replications: 30"), Ledger: tableLedger{rows}}
		check(t, d.Run(t.Context()))
		result, err := d.Write(t.Context(), out)
		check(t, err)
		low := cellOf(t, out, pointsFile, "x", "low")
		if strings.HasPrefix(low, "-") != c.isNegative || result.Points[0].Outputs["x"].Interval[0] != 0 {
			t.Errorf("earlier %v: the table has %s, the summary %v", c.random == nil, low, result.Points[0].Outputs["x"])
		}
	}
}
