package sweep

import (
	"context"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/simnode/simnode/sim"
)

// typedSweep loads a sweep of a model that has six parameters of each type, such as params.real.0.
// The model never runs: see driven.
func typedSweep(t *testing.T, seed uint64, section string) *Sweep {
	t.Helper()
	type params struct {
		Real  []float64      `default:"[0, 0, 0, 0, 0, 0]"`
		Whole []int          `default:"[0, 0, 0, 0, 0, 0]"`
		Flag  []bool         `default:"[false, false, false, false, false, false]"`
		Text  []string       `default:"[a, a, a, a, a, a]"`
		Wait  []sim.Duration `default:"[1 s, 1 s, 1 s, 1 s, 1 s, 1 s]"`
	}
	model := sim.Define(sim.Model{Name: "typed", Version: 1}, func(*sim.Builder, *params) error { return nil })
	file := filepath.Join(t.TempDir(), "s.yaml")
	text := fmt.Sprintf("model: typed\nend: 1 s\nseed: %d\nsweep: {replications: 1, %s}\n", seed, section)
	check(t, os.WriteFile(file, []byte(text), 0o600))
	s, err := Load(t.Context(), Spec{Name: file}, []sim.Model{model})
	check(t, err)
	return s
}

// numbersAt returns the values of a point. A boolean is 0 or 1, and a letter counts from a as 0.
func numbersAt(s *Sweep, point int) (x []float64) {
	for k, v := range s.Template.Point(point) {
		switch {
		case s.Template.Factors[k].Numeric:
		case v.Text == "true":
			v.Number = 1
		case v.Text != "false":
			v.Number = float64(v.Plain()[0] - 'a')
		}
		x = append(x, v.Number)
	}
	return x
}

// driven returns the summary of a sweep whose output y is a function of the values.
func driven(t *testing.T, s *Sweep, y func(x []float64) float64) *Summary {
	t.Helper()
	dir := t.TempDir()
	ledger, closeFiles := NewScratchLedger(dir, nil)
	defer closeFiles()
	d := &Drive{Sweep: s, Ledger: ledger, Runner: func(_ context.Context, point int, _ []int, done func(Row) error) error {
		return done(Row{Point: point, Outputs: map[string]any{"y": y(numbersAt(s, point))}})
	}}
	check(t, d.Run(t.Context()))
	got, err := d.write(t.Context(), dir)
	check(t, err)
	return got
}

// ranked is like driven for a design for sensitivity, but is quicker and has only the findings.
func ranked(t *testing.T, s *Sweep, y func(x []float64) float64) *Summary {
	t.Helper()
	means := make([]float64, s.Template.Points)
	for point := range means {
		means[point] = y(numbersAt(s, point))
	}
	got := &Summary{Design: s.Design, Outputs: []string{"y"}, Warnings: s.Template.Warnings}
	w := &writer{Drive: &Drive{Sweep: s, counts: make([]int32, len(means))}, summary: got}
	check(t, (&sensitivityWriter{writer: w, means: map[string][]float64{"y": means}}).finish(t.Context(), t.TempDir()))
	return got
}

func TestMorrisScalesByTheStepItTook(t *testing.T) {
	const z = 1.1503493803760079 // the normal quantile of 7/8
	for _, c := range []struct {
		vary    string
		want    float64
		warning string
	}{
		{"real.0: {from: 1, to: 4}", 3, ""},
		{"real.0: {from: 1, to: 1000, scale: log}", math.Log(1000), ""},
		{"real.0: {from: 1, to: 16, count: 5, scale: log}", math.Log(16), ""},
		{"real.0: {from: 0, to: 1, step: 0.4}", 0.8, ""},
		{"real.0: [1, 2]", 1, ""},
		{"real.0: [2, 1]", 1, ""},
		{"real.0: [1, 2, 10]", 9, ""},
		{"real.0: [10, 1, 5]", 9, ""},
		{"real.0: [50, 8, 4, 2, 1, 0]", 50, ""},
		{"real.0: [5, 1, 100, 3, 4]", 99, "compares only \"5\" with \"3\", and \"1\" with \"4\""},
		{"real.0: [7]", 0, "keeps one value of: params.real.0"},
		{"whole.0: {from: 1, to: 2}", 1, ""},
		{"whole.0: {from: 1, to: 3}", 2, ""},
		{"whole.0: {from: -50, to: 51}", 101, ""},
		{"whole.0: {from: 1, to: 5, scale: log}", math.Log(5), ""},
		{"whole.0: {distribution: uniform, from: 1, to: 2}", 1, ""},
		{"whole.0: {distribution: normal, mean: 5.2, sd: 0.4}", 1, ""},
		{"whole.0: {distribution: normal, mean: 5, sd: 0.4}", 0, "keeps one value of: params.whole.0"},
		{"real.0: {distribution: normal, mean: 5, sd: 2}", 4 * z, ""},
		{"real.0: {distribution: exponential, mean: 1}", math.Log(7), ""},
		{"wait.0: [30 s, 1 min, 1 h]", 3570, ""},
		{"flag.0: [false, true]", 1, ""},
		{"text.0: [a, c]", 2, ""},
	} {
		s := typedSweep(t, 1, "design: morris, points: 12, vary: {params.real.5: {from: 0, to: 1000}, params."+c.vary+"}")
		got := ranked(t, s, func(x []float64) float64 {
			if s.Template.Factors[1].Log {
				return 100*x[0] - math.Log(x[1])
			}
			return 100*x[0] - x[1]
		})
		e := got.Sensitivity[0].Effects[1]
		if off := math.Abs(float64(e.Mu.Mean)+c.want) + math.Abs(float64(e.MuStar.Mean)-c.want) + float64(*e.Sigma); !(off < 1e-6) {
			t.Errorf("%s: mu %v, mu* %v, sigma %v, want %v", c.vary, e.Mu, e.MuStar, *e.Sigma, c.want)
		}
		mentions(t, got.Warnings, c.warning)
		if len(got.Warnings) != min(len(c.warning), 1) {
			t.Errorf("%s: got warnings %q, want only %q", c.vary, got.Warnings, c.warning)
		}
	}
}

func TestMorrisTakesAChangeOfTextAsItIs(t *testing.T) {
	s := typedSweep(t, 1, "design: morris, points: 12, vary: {params.text.0: [a, b, c]}")
	e := ranked(t, s, func(x []float64) float64 { return 5 * math.Floor(x[0]/2) }).Sensitivity[0].Effects[0]
	if e.MuStar.Mean != 5 || *e.Sigma != 0 {
		t.Errorf("got mu* %v and sigma %v, want 5 and 0", e.MuStar, *e.Sigma)
	}
	mentions(t, s.Template.Warnings, `of these 3 values, design morris compares only "a" with "c", and "b" with "c"`)
	if got := (Estimate{Mean: 60.00000000003, Interval: [2]Number{60.00000000002, 60.00000000004}}).String(); got != "60" {
		t.Errorf("got %s, want 60, without rounding errors", got)
	}
	s = typedSweep(t, 1, "design: morris, points: 12, vary: {params.text.0: [a, b, c, d, e]}")
	mentions(t, s.Template.Warnings, `of these 5 values, design morris compares only "a" with "d", and "b" with "e"`)
}

func TestLinkedFactorsTakeOneStep(t *testing.T) {
	s := typedSweep(t, 1, "design: morris, points: 12, linked: [[params.real.0, params.real.1]], "+
		"vary: {params.real.0: [1, 2, 3], params.real.1: [30, 20, 10]}")
	e := ranked(t, s, func(x []float64) float64 { return x[0] + x[1] }).Sensitivity[0].Effects[0]
	if e.Mu.Mean != -18 || *e.Sigma != 0 {
		t.Errorf("got mu %v and sigma %v, want -18 and 0", e.Mu, *e.Sigma)
	}
}

func TestLeadIsClearOnlyOverAllOthers(t *testing.T) {
	s := typedSweep(t, 1, "design: morris, points: 10, vary: {params.real.0: [1, 2], params.real.1: {from: 0, to: 1}}")
	for slope, want := range map[float64]string{12: "clear", 10: "not certain"} {
		row := ranked(t, s, func(x []float64) float64 { return 10*x[0] + slope*x[1] }).Sensitivity[0].leaders("y")
		if row[5] != want || slope == 12 && row[1] != "real.1" {
			t.Errorf("slope %v: got row %q, want %q in column 5", slope, row, want)
		}
	}
	effect := func(low, high Number) Effect {
		return Effect{Total: &Estimate{Mean: (low + high) / 2, Interval: [2]Number{low, high}}}
	}
	if row := (Sensitivity{Effects: []Effect{effect(8, 9), effect(6, 7), effect(0, 10)}}).leaders("y"); row[5] != "not certain" {
		t.Errorf("got row %q, want \"not certain\", since the third may lead", row)
	}
}

func TestFitWarningsFollowTheValuesOfWholeNumbers(t *testing.T) {
	s := typedSweep(t, 1, "fit: {minimize: y, starts: 4}, vary: {params.whole.0: {from: 1, to: 3}, params.real.0: {from: 0, to: 1}}")
	got := driven(t, s, func(x []float64) float64 { return x[0] + math.Pow(x[1]-0.4, 2) })
	mentions(t, got.Warnings, "the best params.whole.0 is at an end")
	if len(got.Warnings) != 1 {
		t.Errorf("got warnings %q, want only 1, since the searches agree", got.Warnings)
	}
}

func TestColumnsKeepTheirTypesWithoutValues(t *testing.T) {
	const text = `model: platforms
end: 1 s
params: {n: 1}
templates:
  t:
    vars: {zero: 0}
    rules: [{on: start, if: params.n > 0, do: count(hits)}, {on: start, if: params.n < 0, do: "observe(y, 1 / zero)"}]
platforms: [{template: t}]
results: {share: 1 / hits, good: 1 / hits > 0.5}
sweep: {replications: 1, on_error: skip, outputs: [share, good]}
`
	types := func(values string) string {
		out := t.TempDir()
		ran(t, designed(t, text, "", "sweep.vary.params.n="+values), Options{Out: out, Workers: 1})
		data := resultText(t, out, runsFile)
		f, err := parquet.OpenFile(strings.NewReader(data), int64(len(data)))
		check(t, err)
		return f.Schema().String()
	}
	want := types("[1]")
	mentions(t, want, "double share", "boolean good")
	for _, values := range []string{"[0]", "[-1, 0, 1]"} {
		if got := types(values); got != want {
			t.Errorf("%s: %s, want %s", values, got, want)
		}
	}
	// Runs that all fail do not tell which outputs are booleans.
	if got := types("[-1]"); got != strings.Replace(want, "boolean good", "double good", 1) {
		t.Errorf("all runs failed: got %s, want %s with good as a double", got, want)
	}
}
