package sweep

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// knownFunctions has results whose sensitivities and optima are known.
func knownFunctions() sim.Model {
	type params struct {
		A, B, C float64 `default:"0"`
	}
	return sim.Define(sim.Model{Name: "formulas", Version: 1}, func(b *sim.Builder, p *params) error {
		b.SetEnd(sim.Time(sim.Second))
		sim.Add(sim.DefineKind[struct{ X int64 }](b, "idle", ""), sim.Vec{}, struct{ X int64 }{})
		b.Results(func(*sim.Final) (map[string]any, error) {
			return map[string]any{
				"ishigami": math.Sin(p.A)*(1+0.1*math.Pow(p.C, 4)) + 7*math.Pow(math.Sin(p.B), 2),
				"bowl":     math.Pow(p.A-1, 2) + 10*math.Pow(p.B+2*p.A, 2),
				"plane":    p.A - 2*p.B, "root": math.Sqrt(p.A), "one": 1,
			}, nil
		})
		return nil
	})
}

// designed loads a scenario beside a file data.csv, and removes both: the bundle must do.
func designed(t *testing.T, text, data string, set ...string) *Sweep {
	t.Helper()
	dir := t.TempDir()
	file := filepath.Join(dir, "s.yaml")
	check(t, errors.Join(os.WriteFile(file, []byte(text), 0o600), os.WriteFile(filepath.Join(dir, "data.csv"), []byte(data), 0o600)))
	s, err := Load(t.Context(), Spec{Name: file, Set: set}, testModels())
	check(t, errors.Join(err, os.RemoveAll(dir)))
	return s
}

func resultText(t *testing.T, dir, name string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(dir, name))
	check(t, err)
	return string(data)
}

func sameDesignResults(t *testing.T, s *Sweep, how, got, want string) {
	t.Helper()
	for _, name := range s.Files() {
		if resultText(t, got, name) != resultText(t, want, name) {
			t.Errorf("%s: %s differs", how, name)
		}
	}
}

func mentions(t *testing.T, text any, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !strings.Contains(fmt.Sprint(text), want) {
			t.Errorf("%q is not in %.2000s", want, fmt.Sprint(text))
		}
	}
}

const meanRange = "vary: {params.mean: {from: 1, to: 9}}"

func TestExtendedDesignReusesEqualRuns(t *testing.T) {
	tier.Full(t)
	for _, c := range []struct {
		before, after, set string
		reused             int
	}{
		{"vary: {params.mean: [1, 2]}", "vary: {params.mean: {from: 1.0, to: 3, step: 1}}", "seed=1", 2},
		{"vary: {params.mean: [1, 2]}", "vary: {params.mean: [1, 2, 3]}", "seed=2", 0},
		{"vary: {params.mean: [1, 2]}", "vary: {params.mean: [1, 2, 3]}", "params.mark=other", 0},
		{"vary: {params.mean: [1, 2]}", "vary: {params.mean: [3, 2, 1]}", "sweep.common=false", 0},
		{"common: false, vary: {params.mean: [1, 2]}", "common: false, vary: {params.mean: [3, 2, 1]}", "seed=1", 1},
		{"vary: {params.mean: [1, 2], end: [1 s, 1 min]}", "vary: {params.mean: [3, 2, 1], end: [60 s, 1 s]}", "seed=1", 4},
		{"design: sobol, points: 256, " + meanRange, "design: sobol, points: 512, " + meanRange, "seed=1", 256},
		{"design: saltelli, points: 4, " + meanRange, "design: saltelli, points: 8, " + meanRange, "seed=1", 12},
		{"fit: {minimize: x, rounds: 2}, " + meanRange, "fit: {minimize: x, rounds: 3}, " + meanRange, "seed=1", 20},
		{"fit: {minimize: x, rounds: 2}, " + meanRange, "fit: {maximize: x, rounds: 2}, " + meanRange, "seed=1", 16},
	} {
		const rest = ", replications: 1, outputs: [x]"
		out, want, s := "file://"+t.TempDir(), t.TempDir(), diceSweep(t, c.after+rest, c.set)
		ran(t, diceSweep(t, c.before+rest, "seed=1"), Options{Out: out, Workers: 1})
		if _, p := ran(t, s, Options{Out: out, Workers: 1}); p.Reused != c.reused || p.Left != 0 {
			t.Errorf("%+v: %+v", c, p)
		}
		if c.reused > 0 {
			ran(t, s, Options{Out: want, Workers: 1})
			sameDesignResults(t, s, c.after, strings.TrimPrefix(out, "file://"), want)
		}
	}
}

func TestReleasedLedgersKeepTheirNames(t *testing.T) {
	s := designed(t, "model: epidemic\nend: 10 d\nsweep: {replications: 2, design: sobol, points: 3, "+
		"vary: {params.beta: {from: 1, to: 3}, params.infected: [1, 2]}}", "")
	if s.id != "17a21e3c6b2bc423" || s.rule != "d6d53ac5e4461b5b" {
		t.Errorf("id %s, rule %s", s.id, s.rule)
	}
}

func TestDesignsGiveTheSameFilesHoweverTheyRun(t *testing.T) {
	sections := []string{
		"table: data.csv",
		"design: saltelli, points: 4, vary: {params.mean: {distribution: lognormal, median: 2, sigma: 1}}",
		"design: morris, points: 4, " + meanRange,
		"design: sobol, points: 8, vary: {params.mean: {distribution: exponential, mean: 2}, params.mark: [a, b]}",
		"fit: {maximize: x, survey: 3, rounds: 6}, " + meanRange,
	}
	for _, section := range tier.Pick(sections[:1], sections) {
		s := designed(t, "model: dice\nsweep: {replications: 2, outputs: [x], "+section+"}", "mean\n1\n5\n1\n")
		want, out := t.TempDir(), t.TempDir()
		whole, _ := ran(t, s, Options{Out: want, Workers: 1})
		// Another process does not know where this one has placed its points.
		anew := func() *Sweep {
			again, err := Open(s.Spec, testModels())
			check(t, err)
			return again
		}
		for i := range 2 {
			ran(t, anew(), Options{Out: out, Workers: 1, Part: Part{i, 2}})
		}
		parts, err := FindParts(t.Context(), []string{out}, testModels())
		check(t, err)
		_, err = parts.Merge(t.Context(), Options{Out: out, Brief: true})
		check(t, err)
		parts.Close()
		sameDesignResults(t, s, section+" in parts", out, want)

		killed := t.TempDir()
		files, _ := filepath.Glob(filepath.Join(want, ledgerDir, "*.rows"))
		rows := resultText(t, "", files[0])
		check(t, os.Mkdir(filepath.Join(killed, ledgerDir), 0o700))
		check(t, os.WriteFile(strings.Replace(files[0], want, killed, 1), []byte(rows[:len(rows)/2]), 0o600))
		if _, p := ran(t, anew(), Options{Out: killed, Workers: 3}); p.Reused < whole.Runs/3 || p.Reused == whole.Runs {
			t.Errorf("%s: %+v", section, p)
		}
		sameDesignResults(t, s, section+" after a kill, on 3 workers", killed, want)
	}
}

const ishigamiRanges = "model: formulas\nsweep:\n  replications: 1\n  vary:\n" +
	"    params.a: {from: -3.14159265359, to: 3.14159265359}\n" +
	"    params.b: {from: -3.14159265359, to: 3.14159265359}\n" +
	"    params.c: {distribution: uniform, from: -3.14159265359, to: 3.14159265359}\n"

func TestSobolIndicesAreInEveryResult(t *testing.T) {
	out := t.TempDir()
	got, _ := ran(t, designed(t, ishigamiRanges+"  design: saltelli\n  points: 256\n  outputs: [ishigami, root, one]", ""), Options{Out: out, Brief: true})
	for i, want := range [][2]Number{{0.3139, 0.5576}, {0.4424, 0.4424}, {0, 0.2437}} {
		e := got.Sensitivity[0].Effects[i]
		for k, m := range []*Estimate{e.First, e.Total} {
			if e.Parameter != "params."+"abc"[i:i+1] || !(m.Interval[0] < want[k] && want[k] < m.Interval[1] && m.StdErr < 0.1) {
				t.Errorf("%s: %v, want %v", e.Parameter, m, want[k])
			}
		}
	}
	var text bytes.Buffer
	check(t, got.Print(&text, "text"))
	top := got.Sensitivity[0].Effects[0].Total.String()
	mentions(t, &text, "What matters for ishigami", top, "bias the sensitivity of: root", "observable effect on: one")
	mentions(t, resultText(t, out, "report.html"), "What matters most", top, "Effects on ishigami")
	mentions(t, resultText(t, out, "summary.json"), `"parameter": "params.a"`, `"first": {`)
	mentions(t, resultText(t, out, sensitivityFile), "n,total,total_low,total_high,first,", "ishigami,params.a,256,0.")
}

func TestMorrisFindsTheSlopesOfAPlane(t *testing.T) {
	got, _ := ran(t, designed(t, ishigamiRanges+"  design: morris\n  points: 6\n  outputs: [plane]", ""), Options{})
	for i, want := range []float64{-4 * math.Pi, 2 * math.Pi, 0} {
		e := got.Sensitivity[0].Effects[i]
		if off := math.Abs(float64(e.Mu.Mean)-want) + math.Abs(float64(e.MuStar.Mean)-math.Abs(want)) + float64(*e.Sigma); !(off < 1e-6) {
			t.Errorf("%s: mu %v, mu* %v, want %v", e.Parameter, e.Mu, e.MuStar, want)
		}
	}
}

func TestChanceIsNotTakenForAnEffect(t *testing.T) {
	for _, name := range []string{saltelliDesign, morrisDesign} {
		got, _ := ran(t, diceSweep(t, "design: "+name+", points: 8, replications: 1, outputs: [x], vary: {params.mark: [a, b], params.mean: [1, 9]}"), Options{})
		if e := got.Sensitivity[0].Effects[1]; e.Parameter != "params.mark" || e.weight().Mean != 0 {
			t.Errorf("%s: %s has %v", name, e.Parameter, e.weight())
		}
	}
}

const fitRanges = "model: formulas\nsweep:\n  replications: 1\n  outputs: [one]\n  vary: {params.a: {from: -3, to: 3}, params.b: {from: -3, to: 3}}\n  fit: "

func TestFitFindsOptimaAndNamesDoubts(t *testing.T) {
	tier.Full(t)
	for goal, want := range map[string][2]float64{"{minimize: bowl}": {1, -2}, "{maximize: plane}": {3, -3}} {
		got, _ := ran(t, designed(t, fitRanges+goal, ""), Options{})
		at := []float64{got.Fit.Params["params.a"].(float64), got.Fit.Params["params.b"].(float64)}
		if farthest(at, want[:]) > 0.01 || !got.Fit.Settled || got.Partial || strings.Contains(fmt.Sprint(got.Warnings), "end of its range") != (want[0] == 3) {
			t.Errorf("%s: %v after %d rounds, %q", goal, at, got.Fit.Rounds, got.Warnings)
		}
	}
	got, _ := ran(t, designed(t, fitRanges+"{minimize: root, rounds: 9}", ""), Options{})
	mentions(t, got.Warnings, "did not converge in 9 rounds")
	got, _ = ran(t, designed(t, fitRanges+"{minimize: root}", "", "sweep.vary.params.a.to=-1"), Options{})
	mentions(t, got.Warnings, "nothing was fitted")
}

func TestStoppedFitGivesItsBestSoFar(t *testing.T) {
	s := designed(t, fitRanges+"{minimize: bowl, survey: 4}", "")
	ledger, closeFiles := NewScratchLedger(t.TempDir(), nil)
	defer closeFiles()
	d := &Drive{Sweep: s, Ledger: ledger, Runner: func(ctx context.Context, point int, _ []int, done func(Row) error) error {
		if point == 9 {
			return context.Canceled
		}
		return done(s.Replicate(ctx, point, 0, 1))
	}}
	mentions(t, d.Run(t.Context()), "canceled")
	got, err := d.Write(t.Context(), t.TempDir())
	if check(t, err); !got.Partial || got.Runs != 9 || got.Fit.Settled {
		t.Errorf("%+v", got)
	}
	mentions(t, s.Replicate(t.Context(), 10, 0, 1).Error, "command in fit.csv")
}

// The fit gives 1.503 and 0.500 for a beta of 1.5 and a gamma of 0.5.
func TestFitRecoversTheRatesOfAnEpidemic(t *testing.T) {
	const town = "model: epidemic\nend: 8 d\nparams: {population: 1000000, infected: 20000, exact: 50}\n"
	truth := designed(t, town+"seed: 7\nsweep: {over_time: [infectious]}", "", "params.beta=1.5", "params.gamma=0.5")
	curve, data := truth.Replicate(t.Context(), 0, 0, 1).Curves["infectious"], "Day;Infectious\r\n0;NA\r\n"
	for day := 1; day <= 8; day++ {
		data += fmt.Sprintf("%d;%.0f\r\n", day, curve.At(float64(day)*86400))
	}
	const fit = town + "sweep:\n  replications: 1\n  outputs: [peak]\n  fit: {observed: data.csv, series: [infectious], starts: 1}\n" +
		"  vary: {params.beta: {from: 0.5, to: 4}, params.gamma: {from: 0.1, to: 2, scale: log}}"
	out := t.TempDir()
	got, _ := ran(t, designed(t, fit, data), Options{Out: out})
	beta, gamma := got.Fit.Params["params.beta"].(float64), got.Fit.Params["params.gamma"].(float64)
	if t.Log(beta, gamma, got.Runs); math.Abs(beta/1.5-1) > 0.02 || math.Abs(gamma/0.5-1) > 0.02 || len(got.Warnings) > 0 {
		t.Errorf("want 1.5 and 0.5; warnings %q", got.Warnings)
	}
	mentions(t, resultText(t, out, "report.html"), "Best fit", "Fitted and observed infectious")
	_, err := designed(t, fit, data+"9;1\r\n").Run(t.Context(), Options{Out: out})
	mentions(t, err, "after the end of the runs")
}

func TestFitNamesWhatWouldBiasIt(t *testing.T) {
	const fit = "model: epidemic\nstart: 2020-03-01\nparams: {population: 100}\nsweep:\n  replications: 1\n" +
		"  vary: {params.beta: {from: 1, to: 4}}\n  fit: {observed: data.csv, series: [infectious], survey: 2, rounds: 1}"
	got, _ := ran(t, designed(t, fit, "date,infectious\n2020-03-02,5\n2020-03-03,9\n"), Options{})
	if strings.Contains(fmt.Sprint(got.Warnings), "not used") {
		t.Errorf("the dates count from the start: %q", got.Warnings)
	}
	t.Chdir(t.TempDir())
	check(t, errors.Join(os.WriteFile("s.yaml", []byte(fit), 0o600), os.WriteFile("data.csv", []byte("day,infectious,exposed\n1,5,0\n"), 0o600)))
	_, err := Load(t.Context(), Spec{Name: "s.yaml", Set: []string{"sweep.fit.series=[infectious,exposed]"}}, testModels())
	mentions(t, err, "all its values are 0")
}

func TestFitCountsTheRunsThatItsBestPointLacks(t *testing.T) {
	s := designed(t, fitRanges+"{minimize: bowl, survey: 2, rounds: 1}", "", "sweep.replications=3")
	ledger, closeFiles := NewScratchLedger(t.TempDir(), nil)
	defer closeFiles()
	d := &Drive{Sweep: s, Ledger: ledger, Runner: func(_ context.Context, point int, _ []int, done func(Row) error) (err error) {
		for i, value := range []any{1.0, nil, nil} {
			err = errors.Join(err, done(Row{Point: point, Replication: i, Outputs: map[string]any{"bowl": value, "one": 1.0}}))
		}
		return err
	}}
	check(t, d.Run(t.Context()))
	got, err := d.Write(t.Context(), t.TempDir())
	check(t, err)
	mentions(t, got.Warnings, "2 of the 3 runs at the best point")
}
