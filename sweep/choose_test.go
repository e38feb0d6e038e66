package sweep

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/tier"
)

const threeDice = "vary: {params.mean: [1, 2, 3]}, "

// statuses returns the status of each alternative, with the limit that it breaks.
func statuses(s *Summary) string {
	var list []string
	for _, a := range s.Choice.Alternatives {
		list = append(list, strings.TrimSpace(a.Status+" "+a.Limit))
	}
	return strings.Join(list, ", ")
}

// driveHere returns a drive that computes rows in this process.
func driveHere(t testing.TB, s *Sweep, compute func(ctx context.Context, point, replication int) (Row, error)) *Drive {
	ledger, closeFiles := NewScratchLedger(t.TempDir(), nil)
	t.Cleanup(closeFiles)
	d := &Drive{Sweep: s, Ledger: ledger}
	d.Runner = func(ctx context.Context, point int, replications []int, done func(Row) error) error {
		for _, i := range slices.Backward(replications) {
			row, err := compute(ctx, point, i)
			if err == nil {
				err = done(row)
			}
			if err != nil {
				return err
			}
		}
		return nil
	}
	return d
}

func sameChoice(t *testing.T, s *Sweep, how, got, want string) {
	t.Helper()
	for _, name := range s.Files() {
		a, errA := os.ReadFile(filepath.Join(got, name))
		b, errB := os.ReadFile(filepath.Join(want, name))
		if err := errors.Join(errA, errB); err != nil || string(a) != string(b) {
			t.Errorf("%s: %s differs (%v)", how, name, err)
		}
	}
}

func TestChoiceIsTheSameOnAnyWorkersAndParts(t *testing.T) {
	const section = "vary: {params.mean: [1, 2, 4, 9]}, on_error: skip, " +
		"choose: {maximize: x, within: 1, limits: {x: {at_most: 6, within: 2}}}"
	for _, more := range []string{", antithetic: true", "", ", common: false"}[:tier.Sizes(1, 1, 3)] {
		s, want, out := diceSweep(t, section+more, "params.fault=panic"), t.TempDir(), t.TempDir()
		result, _ := ran(t, s, Options{Out: want, Workers: 1})
		if got := statuses(result); got != "beaten, beaten, chosen, breaks_limit x" || result.Failed == 0 {
			t.Fatalf("%s, with %d failed runs", got, result.Failed)
		}
		ran(t, s, Options{Out: out, Workers: 2})
		sameChoice(t, s, "2 workers", out, want)

		place, out, inParts := t.TempDir(), t.TempDir(), 0
		for i := range 3 {
			_, last := ran(t, s, Options{Out: place, Part: Part{i, 3}, Workers: 1})
			inParts += last.Done
		}
		parts, err := FindParts(t.Context(), []string{place}, testModels())
		check(t, err)
		var last Progress
		_, err = parts.Merge(t.Context(), Options{Out: out, Workers: 1, Progress: func(p Progress) { last = p }})
		check(t, err)
		parts.Close()
		sameChoice(t, s, "3 parts", out, want)
		if inParts != 4*s.Fewest || last.Reused != inParts {
			t.Errorf("the parts have %d runs, and the merge has used %d", inParts, last.Reused)
		}
	}
}

func TestUndecidedChoiceContinuesWithItsRuns(t *testing.T) {
	const section = threeDice + "choose: {minimize: x, within: 0.5}"
	out, want := t.TempDir(), t.TempDir()
	first, _ := ran(t, diceSweep(t, section, "sweep.replications=7"), Options{Out: out})
	mentions(t, first.Conclusion, "More runs are needed to find the lowest x: 3 alternatives are undecided after 7 runs")
	mentions(t, first.Warnings, "raise sweep.most")
	if first.Choice.Point != nil || first.Partial || firstMarks(NewDecision(first)) != "undecided undecided undecided" {
		t.Errorf("%+v", first.Choice)
	}
	second, last := ran(t, diceSweep(t, section), Options{Out: out})
	if last.Reused != first.Runs || last.Left != 0 || firstMarks(NewDecision(second)) != "chosen beaten beaten" {
		t.Errorf("%s after %+v", statuses(second), last)
	}
	ran(t, diceSweep(t, section), Options{Out: want})
	if _, last = ran(t, diceSweep(t, section, "sweep.choose.within=0.6"), Options{Out: want}); last.Reused != last.Done {
		t.Errorf("a wider within has needed new runs: %+v", last)
	}
}

func TestStoppedChoiceChoosesNothingAndResumes(t *testing.T) {
	s, want, out := diceSweep(t, threeDice+"choose: {minimize: x, within: 0.5}"), t.TempDir(), t.TempDir()
	var budget int
	compute := func(ctx context.Context, point, replication int) (Row, error) {
		if budget--; budget == 0 {
			return Row{}, context.Canceled
		}
		return s.Replicate(ctx, point, replication, 1), nil
	}
	whole, stopped := driveHere(t, s, compute), driveHere(t, s, compute)
	check(t, whole.Run(t.Context()))
	_, err := whole.Write(t.Context(), want)
	check(t, err)
	for _, budget = range []int{1, 4, 20} {
		mentions(t, stopped.Run(t.Context()), "canceled")
		mentions(t, s.Status(stopped.Progress(), "1s"), "3 of 3 alternatives undecided")
		got, err := stopped.Write(t.Context(), t.TempDir())
		if check(t, err); !got.Partial || got.Choice.Point != nil || got.Choice.Undecided != 3 {
			t.Errorf("%+v", got.Choice)
		}
	}
	check(t, stopped.Run(t.Context()))
	_, err = stopped.Write(t.Context(), out)
	check(t, err)
	sameChoice(t, s, "after three stops", out, want)
}

func TestChoiceOnLeakingModelIsThatOfFreshProcesses(t *testing.T) {
	const section = "vary: {params.deaths: [1, 2, 3]}, fewest: 2, most: 4, choose: {maximize: deaths, within: 0.5}"
	for _, leak := range []string{"cache", "result"}[:tier.Sizes(1, 2, 2)] {
		s := diceSweep(t, section, "model=leaky", "params.leak="+leak)
		got, want := leakCase{workers: 1}.complete(t, s, t.TempDir()), inFreshModels(t, s)
		for i, p := range want.Points {
			if mean := got.Points[i].Outputs["deaths"].Mean; got.Points[i].N != p.N || mean != p.Outputs["deaths"].Mean {
				t.Errorf("%s: point %d has %v deaths in %d runs", leak, i, mean, got.Points[i].N)
			}
		}
		if statuses(got) != statuses(want) || got.Choice.Rounds != want.Choice.Rounds {
			t.Errorf("%s: got %+v, want %+v", leak, got.Choice, want.Choice)
		}
	}
}

// madeUpShop fills the rows of a shop whose cost is 10, 20 or 30, and whose wait is about 180, 120 or 60 s.
func madeUpShop(r *Row) {
	noise := rand.New(rand.NewPCG(uint64(r.Point), uint64(r.Replication))).NormFloat64()
	r.Units = map[string]string{"wait": "s", "served": "%"}
	r.Fixed = []string{"cost"}
	r.Outputs["cost"] = 10 * float64(r.Point+1)
	r.Outputs["wait"] = 60*float64(3-r.Point) + noise
	r.Outputs["served"] = 90 + 4*float64(r.Point) + noise/10
	r.Outputs["late"] = r.Point == 0
}

func TestChoiceSaysWhatBecameOfEachAlternative(t *testing.T) {
	lose := func(r *Row) {
		if r.Point == 0 {
			r.Outputs["cost"] = nil
		}
	}
	loseSome := func(r *Row) {
		if r.Fixed = nil; r.Point == 0 && r.Replication%2 == 1 {
			r.Outputs["cost"] = nil
		}
	}
	tie := func(r *Row) { r.Outputs["cost"] = 10 * float64(max(r.Point, 1)) }
	// The first runs of the cheapest shop look harmless.
	lateLoss := func(output string) func(*Row) {
		return func(r *Row) {
			r.Fixed = nil
			r.Outputs["cost"] = r.Outputs["cost"].(float64) + float64(r.Replication%7*(r.Point+1))/100
			if r.Point == 0 && r.Replication%20 == 19 {
				r.Outputs[output] = r.Outputs[output].(float64) + 1000
			}
		}
	}
	endless := func(r *Row) {
		if r.Point == 0 {
			r.Outputs["wait"] = nil
			r.setInfinite("wait", 1)
		}
	}
	for _, c := range []struct {
		limits           string
		change           func(*Row)
		want, conclusion string
	}{
		{"", nil, "chosen, beaten, beaten", "at 95 % confidence, it has the lowest cost to within 1."},
		{"wait: {at_most: 2.5 min, within: 5 s}", nil, "breaks_limit wait, chosen, beaten", "among those that keep wait at most 2.5 min (give or take 5 s)."},
		{"served: {at_least: 95 %, within: 1 %}", nil, "breaks_limit served, breaks_limit served, chosen", "served at least 95 %"},
		{"late: {at_most: 10 %, within: 5 %}", nil, "breaks_limit late, chosen, beaten", "with 20"},
		{"cost: {at_least: 20, at_most: 20, within: 1}", nil, "breaks_limit cost, chosen, breaks_limit cost", "with 20"},
		{"wait: {at_most: 30 s, within: 5 s}", nil, "breaks_limit wait, breaks_limit wait, breaks_limit wait",
			"at 95 % confidence, none keeps wait at most 30 s with 5 s to spare."},
		{"wait: {at_most: 1 h, within: 5 s}", endless, "breaks_limit wait, chosen, beaten", "with 20"},
		{"", loseSome, "chosen, beaten, beaten", "may mislead, since “mean = 1” has no value of cost in "},
		{"", tie, "chosen, beaten, beaten", "; it is tied in cost with “mean = 2”."},
		{"", lateLoss("cost"), "beaten, chosen, beaten", "Choose “mean = 2”"},
		{"wait: {at_most: 200 s, within: 10 s}", lateLoss("wait"), "breaks_limit wait, chosen, beaten", "Choose “mean = 2”"},
		{"", lose, "no_value, chosen, beaten", "among those with a value."},
		{"", func(r *Row) { r.Error = "broken" }, "no_value, no_value, no_value", "No alternative has a value of cost"},
	} {
		s := diceSweep(t, threeDice+"on_error: skip, choose: {minimize: cost, within: 1, limits: {"+c.limits+"}}")
		got := writtenWith(t, s, t.TempDir(), func(r *Row) {
			if madeUpShop(r); c.change != nil {
				c.change(r)
			}
		})
		if statuses(got) != c.want || !strings.Contains(got.Conclusion, c.conclusion) || got.Best != nil {
			t.Errorf("%s: %s: %s", c.limits, statuses(got), got.Conclusion)
		}
	}
}

func TestChoiceAmongManyListsTheChosenFirst(t *testing.T) {
	s := diceSweep(t, "vary: {params.mean: {from: 1, to: 200, step: 1}}, choose: {minimize: x, within: 1}")
	d := driveHere(t, s, func(_ context.Context, point, replication int) (Row, error) {
		x := math.Abs(float64(point-151)) + rand.New(rand.NewPCG(uint64(point), uint64(replication))).Float64()
		return Row{Point: point, Replication: replication, Outputs: map[string]any{"x": x}}, nil
	})
	d.Brief = true
	check(t, d.Run(t.Context()))
	got, err := d.Write(t.Context(), t.TempDir())
	check(t, err)
	rows := NewDecision(got).Rows
	lacksValue := func(row DecisionRow) bool { return row.Cells[0].Value == noValue }
	if len(rows) != mostClosest || rows[0].Point != 151 || rows[0].Cells[0].Mark != chosenMark || slices.ContainsFunc(rows, lacksValue) {
		t.Errorf("%+v", rows)
	}
}

func TestBadChoiceIsRefused(t *testing.T) {
	const good = threeDice + "choose: {minimize: cost, within: 1}"
	for set, want := range map[string]string{
		"sweep.choose.within=null":                                               "within is missing",
		"sweep.choose.within=0":                                                  "expected more than 0",
		"sweep.choose.within=-2":                                                 "expected more than 0",
		"sweep.choose.within=1e-999":                                             "too small",
		"sweep.choose.within=2 min":                                              "write it without a unit",
		"sweep.choose.maximize=wait":                                             "exactly one of",
		"sweep.choose.minimize=cots":                                             `no output "cots"`,
		"sweep.choose.limits=[wait]":                                             "expected a mapping",
		"sweep.choose.limits.wait.within=1 s":                                    "expected at_most or at_least",
		"sweep.choose.limits.series.a.mean.at_most=1 s":                          "limits.series.a.mean: within is missing",
		"sweep.choose.limits={wait: {at_most: 2, within: 1 s}}":                  "has no unit",
		"sweep.choose.limits={wait: {at_most: 2 km, within: 1 s}}":               "not a duration",
		"sweep.choose.limits={served: {at_least: 0.95, within: 1 %}}":            "has no unit",
		"sweep.choose.within=5%":                                                 "cost is no share; within and limits are absolute",
		"sweep.choose={minimize: wait, within: 5 %}":                             "wait is no share",
		"sweep.choose={minimize: late, within: 5}":                               "such as 5 %",
		"sweep.choose={minimize: late, within: 1}":                               "such as 1 %",
		"sweep.choose.limits={late: {at_least: 80, within: 5 %}}":                "such as 80 %",
		"sweep.choose.limits.wait={at_least: 2 min, at_most: 90 s, within: 1 s}": "2 min is more than at_most (90 s)",
		"sweep.until={output: cost, relative: 0.1}":                              "cannot be combined with choose",
		"sweep.baseline=0":                                                       "cannot be combined with choose",
		"sweep.round=10":                                                         "no effect",
		"sweep.most=200000":                                                      "too many",
		"sweep.vary.params.mean=[1]":                                             "only one point",
		"sweep.vary.params.mean={from: 1, to: 2001, step: 1}":                    "2001 alternatives are too many",
	} {
		s, err := loadDice(t, good, set)
		if err == nil {
			err = driveHere(t, s, func(_ context.Context, point, replication int) (Row, error) {
				r := Row{Point: point, Replication: replication, Outputs: map[string]any{}}
				madeUpShop(&r)
				return r, nil
			}).Run(t.Context())
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", set, err, want)
		}
	}
}

// Each iteration is the whole choice with another seed, as the command makes it but in one process.
// In 400 runs of each plan, the lowest totals are 3,479, 3,521, 3,562 and 3,606, so three are right.
//
//	go test ./sweep -run XXX -bench ChoiceAmongFortyPlans -benchtime 400x -timeout 1h
func BenchmarkChoiceAmongFortyPlans(b *testing.B) {
	rightPlans := []string{"agents=5, experts=6", "agents=6, experts=6", "agents=5, experts=7"}
	var runs []int
	right := 0
	for b.Loop() {
		spec := Spec{Name: "testdata/staffing.yaml", Seed: fmt.Sprint(len(runs) + 1)}
		spec.Set = []string{"sweep.choose={minimize: total, within: 100}"}
		s, err := Load(b.Context(), spec, testModels())
		check(b, err)
		var computed atomic.Int64
		d := driveHere(b, s, func(ctx context.Context, point, replication int) (Row, error) {
			computed.Add(1)
			return s.Replicate(ctx, point, replication, 1), nil
		})
		d.Parallel = limits.Processors()
		check(b, d.Run(b.Context()))
		runs = append(runs, int(computed.Load()))
		if chosen := d.newWriter().newChoice().Point; chosen != nil && slices.Contains(rightPlans, s.PointLabel(*chosen)) {
			right++
		}
	}
	slices.Sort(runs)
	b.ReportMetric(float64(runs[len(runs)/2]), "median-runs")
	b.ReportMetric(float64(runs[len(runs)-1]), "most-runs")
	b.ReportMetric(100*float64(right)/float64(len(runs)), "%right")
}
