package sweep

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/summary"
)

// tableLedger holds rows by point and replication.
type tableLedger [][]Row

func (l tableLedger) Append(Row) error { return errors.ErrUnsupported }

func (l tableLedger) Read(point, from, to int) (map[int]Row, error) {
	rows := map[int]Row{}
	for i := from; i < min(to, len(l[point])); i++ {
		rows[i] = l[point][i]
	}
	return rows, nil
}

// compared returns the comparison of output x over the given numbers of runs, and keeps no files.
func compared(t *testing.T, s *Sweep, dir string, counts []int32, run func(Row) Row) ([]*Output, *Summary) {
	ledger := make(tableLedger, len(counts))
	for point, n := range counts {
		for i := range int(n) {
			ledger[point] = append(ledger[point], run(Row{Point: point, Replication: i}))
		}
	}
	w := (&Drive{Sweep: s, Ledger: ledger, counts: counts, columns: map[string]outputType{"x": numericOutput}}).newWriter()
	c, err := w.newComparer(t.Context(), dir)
	check(t, err)
	defer c.table.Close(context.Canceled)
	var outputs []*Output
	for i := range w.summary.Points {
		p := &w.summary.Points[i]
		for _, r := range ledger[p.Point] {
			c.addRow(r)
		}
		p.N = c.current["x"].runs.N
		p.Outputs = map[string]*Output{"x": {Estimate: Estimate{N: p.N}}}
		check(t, c.addPoint(t.Context(), p))
		outputs = append(outputs, p.Outputs["x"])
	}
	check(t, c.finish(t.Context(), dir))
	return outputs, w.summary
}

func covers(interval [2]Number, x Number) int {
	if interval[0] <= x && x <= interval[1] {
		return 1
	}
	return 0
}

// checkCoverage checks the intervals of many sweeps of two points whose true means differ by 1.
func checkCoverage(t *testing.T, keys string, sweeps int, counts []int32, run func(*replicator, Row) Row) {
	checkCoverageOf(t, diceSweep(t, "baseline: 0, vary: {params.mean: [10, 11]}, "+keys), keys, sweeps, counts, run)
}

func checkCoverageOf(t *testing.T, s *Sweep, keys string, sweeps int, counts []int32, run func(*replicator, Row) Row) {
	// As in a worker process, ballast spares each run its own garbage collections.
	defer runtime.KeepAlive(make([]byte, 32<<20))
	r, covered, dir := &replicator{Sweep: s}, 0, t.TempDir()
	for seed := range uint64(sweeps) {
		s.Template.Seed = seed
		outputs, _ := compared(t, s, dir, counts, func(row Row) Row { return run(r, row) })
		covered += covers(outputs[1].Difference.Interval, 1)
	}
	if t.Logf("%s: %d of %d", keys, covered, sweeps); 100*covered < 92*sweeps || 100*covered > 98*sweeps {
		t.Errorf("%s: expected 92 to 98 %%", keys)
	}
}

func TestDifferencesCoverTheTruthIn200Sweeps(t *testing.T) {
	tier.Full(t)
	if testing.Short() {
		t.Skip("12,000 runs")
	}
	checkCoverage(t, "common: true", 200, []int32{30, 30}, func(r *replicator, row Row) Row {
		return r.run(t.Context(), row)
	})
}

// With enough servers, the mean number in the system at time t is rate s (1 - exp(-t/s)), for a mean
// service time s.
func TestDifferencesOfAQueueCoverTheTruth(t *testing.T) {
	tier.Full(t)
	if testing.Short() {
		t.Skip("4,000 runs")
	}
	const output = "series.in_system.last"
	s := diceSweep(t, "baseline: 0, common: true, vary: {params.service: [1 s, 2 s]}, outputs: ["+output+"]",
		"model=queue", "end=3 s", "params={arrival_rate: 4 1/s, transit: 0 s, servers: 100}")
	truth := 8*(1-math.Exp(-1.5)) - 4*(1-math.Exp(-3))
	checkCoverageOf(t, s, "queue", 200, []int32{10, 10}, func(r *replicator, row Row) Row {
		row.Outputs = map[string]any{"x": number(r.run(t.Context(), row).Outputs[output]) / truth}
		return row
	})
}

// Student's intervals cover only 87 to 90 % of the paired ones.
func TestSkewedDifferencesCoverTheTruth(t *testing.T) {
	for _, keys := range []string{"common: true, antithetic: true", "antithetic: true"} {
		for _, n := range tier.Pick([]int32{20}, []int32{20, 40}) {
			checkCoverage(t, keys, 400, []int32{n, n}, func(r *replicator, row Row) Row {
				seed, mirrored := r.Seed(row.Point, row.Replication)
				u := rand.New(rand.NewPCG(seed, 1)).Float64()
				if mirrored {
					u = 1 - u
				}
				row.Outputs = map[string]any{"x": -math.Log(u) * (0.1 + float64(row.Point))}
				return row
			})
		}
	}
}

// The output is normal, so that a miss is due to the pairing and not to skewness. Its terms cancel
// between points with common seeds, cancel between mirrored runs, and are equal in mirrored runs.
func TestDifferencesCoverTheTruthWithFailuresAndUnequalCounts(t *testing.T) {
	tier.Full(t)
	for _, keys := range []string{"common: false", "common: true", "antithetic: true", "common: true, antithetic: true"} {
		luck := rand.New(rand.NewPCG(1, 1))
		checkCoverage(t, keys, 500, []int32{40, 20}, func(r *replicator, row Row) Row {
			if luck.Float64() < 0.1 {
				return row.failedWith("unlucky")
			}
			seed, mirrored := r.Seed(row.Point, row.Replication)
			draw, point := rand.New(rand.NewPCG(seed, 1)).NormFloat64, float64(row.Point)
			shared, odd, even := draw(), draw(), draw()
			if mirrored {
				odd = -odd
			}
			row.Outputs = map[string]any{"x": point + 3*shared + (1+3*point)*(odd/2+even)}
			return row
		})
	}
}

// Eight points are equal, which is the hardest case for keeping the best, and the ninth is higher.
func TestJointIntervalsAndCandidatesHoldTogether(t *testing.T) {
	tier.Full(t)
	for _, common := range []bool{true, false} {
		s := diceSweep(t, fmt.Sprint("baseline: 0, vary: {params.mean: {from: 1, to: 9, step: 1}}, common: ", common))
		dir, noise := t.TempDir(), rand.New(rand.NewPCG(1, 1))
		plain, joint, kept, alone := 0, 0, 0, 0
		for range 500 {
			outputs, result := compared(t, s, dir, slices.Repeat([]int32{10}, 9), func(r Row) Row {
				r.Outputs = map[string]any{"x": noise.NormFloat64() + float64(r.Point/8*5)}
				return r
			})
			allPlain, allJoint := 1, 1
			for i := 1; i < 9; i++ {
				allPlain *= covers(outputs[i].Difference.Interval, Number(i/8*5))
				allJoint *= covers(outputs[i].Difference.Joint, Number(i/8*5))
			}
			if plain, joint = plain+allPlain, joint+allJoint; outputs[3].MayBeLowest {
				kept++
			}
			best := result.Comparison.Best["x"]
			if !outputs[8].MayBeHighest || outputs[8].MayBeLowest {
				t.Fatalf("%+v", best)
			}
			if best.Highest.Count == 1 {
				alone++
			}
		}
		t.Logf("common %v: of 500, all plain hold in %d, all joint in %d, a best is kept in %d, the ninth is alone in %d",
			common, plain, joint, kept, alone)
		// The test of a verdict has two sides, so it drops a best point in at most 2.5 % of the sweeps.
		if plain > 425 || joint < 465 || joint > 495 || kept < 480 || kept > 496 || alone < 499 {
			t.Fail()
		}
	}
}

func TestDifferencesOfAwkwardOutputs(t *testing.T) {
	s := diceSweep(t, "baseline: 1, vary: {params.mean: [1, 2]}, common: true")
	for _, c := range []struct {
		values        [2][]any
		want, warning string
	}{
		{[2][]any{{2.0, nil, 31.0, 41.0, 9.0}, {1.0, 20.0, 30.0, 40.0}}, "3 1 up to 56.1 % of runs may differ higher", "could not be paired with the baseline's; the differences in x exclude"},
		{[2][]any{{1.0, 2.0}, {1.0, 2.0}}, "2 0 up to 65.8 % of runs may differ unclear, since no run differs", ""},
		{[2][]any{{5.0}, {1.0}}, "1 4 - unclear", ""},
		{[2][]any{{true, true}, {false, false}}, "2 1.0 [-1.0, 1.0] [-1.0, 1.0] unclear", ""},
		{[2][]any{{1.0, 2.0}, nil}, "0 - - unclear", "no successful run"},
		{[2][]any{{math.MaxFloat64, -math.MaxFloat64}, {0.0, 0.0}}, "2 - - unclear", ""},
	} {
		outputs, result := compared(t, s, t.TempDir(), []int32{int32(len(c.values[0])), int32(len(c.values[1]))}, func(r Row) Row {
			r.Outputs = map[string]any{"x": c.values[r.Point][r.Replication]}
			return r
		})
		got, warned := strings.Join(result.asInFiles().differenceCells(0, outputs[0].Difference), " "), strings.Join(result.Warnings, "")
		if got != c.want || !strings.Contains(warned, c.warning) || c.warning == "" && warned != "" {
			t.Errorf("%v: %q with warning %q", c.values, got, warned)
		}
	}
}

const answering = "replications: 20, vary: {params.mean: [10, 11, 12]}, common: true, on_error: skip, outputs: [x]"

func TestAnswersAreTheSameHoweverTheSweepRuns(t *testing.T) {
	s, want := diceSweep(t, answering+", baseline: {params.mean: 11}, over_time: [drawn]", "params.fault=panic"), t.TempDir()
	ran(t, s, Options{Out: want, Workers: 1})
	same := func(how, out string) {
		for _, name := range append(new(Sweep).Files(), compareFile, bandsFile) {
			if !bytes.Equal(content(t, out, name), content(t, want, name)) {
				t.Errorf("%s: %s differs", how, name)
			}
		}
	}
	out := t.TempDir()
	for i := range 2 {
		ran(t, s, Options{Out: "file://" + out, Part: Part{i, 2}, Merge: true, Workers: 2, Brief: true})
	}
	same("parts in a store", out)

	files, _ := filepath.Glob(filepath.Join(out, ledgerDir, "*.rows"))
	size := func(path string) int { return len(content(t, filepath.Dir(path), filepath.Base(path))) }
	largest := slices.MaxFunc(files, func(a, b string) int { return size(a) - size(b) })
	check(t, os.Truncate(largest, int64(size(largest)/3))) // as a kill leaves it
	if _, last := ran(t, s, Options{Out: out, Workers: 3}); last.Reused == 0 || last.Reused == last.Done {
		t.Errorf("%+v", last)
	}
	same("continued", out)

	var result Summary
	var text strings.Builder
	check(t, json.Unmarshal(content(t, want, summary.File), &result))
	check(t, result.Print(&text, "text"))
	for in, marks := range map[string][]string{
		text.String():                         {"Differences from mean=11", "lower\n", "higher\n", "MAY BE LOWEST", "mean=10", "mean=12"},
		string(content(t, want, compareFile)): {"lower,true,false", "baseline,false,false", "higher,false,true"},
		string(content(t, want, summary.Page)): {"mean = 11 <span>baseline", "Warning: ", "drawn over time",
			">Outputs<", "Differences from mean=11", "data-run=\"2:", "--view", "successful runs per point"},
	} {
		for _, mark := range marks {
			var found bool
			if _, in, found = strings.Cut(in, mark); !found {
				t.Fatalf("%q is missing or out of order", mark)
			}
		}
	}
}

func TestAnswersComeAndGoWithTheirKeys(t *testing.T) {
	tier.Full(t)
	plain := diceSweep(t, answering)
	full := diceSweep(t, answering+", baseline: 0, over_time: [drawn]")
	for _, how := range []string{"directory", "store", "killed"} {
		dir := t.TempDir()
		o := Options{Out: dir, Workers: 1}
		if how == "store" {
			o.Out = "file://" + dir
		}
		if ran(t, full, o); how == "killed" {
			check(t, os.Remove(filepath.Join(dir, summary.File)))
		}
		if _, last := ran(t, plain, o); last.Reused != last.Done {
			t.Errorf("%s: %+v", how, last)
		}
		for _, name := range []string{compareFile, bandsFile} {
			if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
				t.Errorf("%s: %s is left", how, name)
			}
		}
	}
	o := Options{Out: t.TempDir(), Workers: 1}
	check(t, os.WriteFile(filepath.Join(o.Out, compareFile), []byte("mine"), 0o600))
	ran(t, plain, o)
	if ran(t, plain, o); string(content(t, o.Out, compareFile)) != "mine" {
		t.Error("the user's file was replaced")
	}
	if err := full.CheckOutput(o.Out); err == nil {
		t.Error("a sweep with a baseline would replace the user's file")
	}
	check(t, os.Remove(filepath.Join(o.Out, compareFile)))
	for _, reused := range []int{0, 60} { // rows without curves are repeated once
		if _, last := ran(t, full, o); last.Reused != reused {
			t.Errorf("%+v, want %d reused", last, reused)
		}
	}
}

func TestRoundingIsNoDifference(t *testing.T) {
	for _, common := range []string{"true", "false"} {
		s := designed(t, "model: formulas\nsweep: {baseline: 0, vary: {params.a: [1, 2, 3]}}", "", "sweep.common="+common)
		outputs, _ := compared(t, s, t.TempDir(), []int32{5, 5, 5}, func(r Row) Row {
			r.Outputs = map[string]any{"x": []float64{0.1, math.Nextafter(0.1, 1), 0.1 + 1e-12}[r.Point]}
			r.Random = new(false)
			return r
		})
		if a, b := outputs[1].Difference.verdict(), outputs[2].Difference.verdict(); a != "same" || b != "higher" {
			t.Errorf("common %s: the verdicts are %s and %s", common, a, b)
		}
	}
}
