package sweep

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"
	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"
	"pgregory.net/rapid"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

type diceParams struct {
	Mean float64 `default:"10"`
	// Fault is how one run in five fails. With "flaky", runs fail only until the file Mark exists.
	Fault string `default:"none" enum:"none,panic,overflow,exit,goroutine,print,flaky,killed"`
	Mark  string `default:""`
	// Work is the wall time for which a run computes.
	Work sim.Duration `default:"0 s"`
}

// dice draws an exponential number x.
func dice() sim.Model {
	return sim.Define(sim.Model{Name: "dice", Version: 1}, func(b *sim.Builder, p *diceParams) error {
		type state struct{ X float64 }
		b.SetEnd(sim.Time(sim.Second))
		kind, drawn := sim.DefineKind[state](b, "die", ""), sim.DefineSample(b, "drawn", "1", "")
		sim.Add(kind, sim.Vec{}, state{})
		sim.OnStart(kind, func(c *sim.Context, s *state) {
			for began := time.Now(); time.Since(began) < time.Duration(p.Work); {
			}
			s.X = c.Rand().Exp(p.Mean)
			if drawn.Observe(c, s.X); c.Rand().Bernoulli(0.2) {
				misbehave(p)
			}
		})
		b.Results(func(f *sim.Final) (map[string]any, error) {
			x := drawn.Of(f).Last + float64(len(os.Getenv("DICE_EDIT")))
			return map[string]any{"x": x, "high": x > p.Mean, "zero": 0, "text": "no number", "=list": []float64{math.NaN()}}, nil
		})
		return nil
	})
}

func misbehave(p *diceParams) {
	switch p.Fault {
	case "panic":
		panic("=unlucky")
	case "overflow":
		debug.SetMaxStack(1 << 20)
		var deeper func() int
		deeper = func() int { return deeper() + 1 }
		deeper()
	case "exit":
		os.Exit(0)
	case "goroutine":
		go panic("elsewhere")
		select {}
	case "print":
		fmt.Print("{chatter")
	case "flaky", "killed":
		if os.Mkdir(p.Mark, 0o700) != nil {
			return
		}
		if self, _ := os.FindProcess(os.Getpid()); p.Fault == "killed" {
			_ = self.Kill()
			select {}
		}
		panic("once")
	}
}

func testModels() []sim.Model {
	return append(models.All(), dice(), depot(), odd(), hog(), knownFunctions(), leaky(), diary(), clinic(), rare(), tripwire(), marathon())
}

func TestMain(m *testing.M) {
	checkpoint.Probing()
	Init(testModels())
	runAsChild()
	tier.CollectLess()
	os.Exit(m.Run())
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func diceSweep(t testing.TB, section string, set ...string) *Sweep {
	t.Helper()
	s, err := loadDice(t, section, set...)
	check(t, err)
	return s
}

func loadDice(t testing.TB, section string, set ...string) (*Sweep, error) {
	file := filepath.Join(t.TempDir(), "s.yaml")
	check(t, os.WriteFile(file, []byte("model: dice\nsweep: {"+section+"}\n"), 0o600))
	return Load(t.Context(), Spec{Name: file, Set: set}, testModels())
}

// ran runs a sweep, by default in a new directory, and returns its summary and last progress.
func ran(t testing.TB, s *Sweep, o Options) (result *Summary, last Progress) {
	t.Helper()
	// The start of a worker costs more than most sweeps, so the usual tier has several only on request.
	o.Workers = cmp.Or(o.Workers, tier.Pick(1, 0))
	o.Out, o.Progress = cmp.Or(o.Out, t.TempDir()), func(p Progress) { last = p }
	result, err := s.Run(t.Context(), o)
	check(t, err)
	return result, last
}

func sameResults(t *testing.T, how, got, want string) {
	t.Helper()
	for _, name := range new(Sweep).Files() {
		a, errA := os.ReadFile(filepath.Join(got, name))
		b, errB := os.ReadFile(filepath.Join(want, name))
		if err := errors.Join(errA, errB); err != nil || !bytes.Equal(a, b) {
			t.Errorf("%s: %s differs (%v)", how, name, err)
		}
	}
}

func TestSameResultsOnAnyWorkersAndParts(t *testing.T) {
	sections := []string{
		"replications: 50, vary: {params.mean: [1, 2, 3]}, common: true",
		"until: [{output: x, relative: 0.1}, {output: high, absolute: 0.1}], round: 20, vary: {params.mean: [1, 2, 3, 4]}, antithetic: true",
	}
	for _, section := range tier.Size(sections[:1], sections) {
		s, want := diceSweep(t, section+", on_error: skip", "params.fault=panic"), t.TempDir()
		ran(t, s, Options{Out: want, Workers: 1})
		for _, workers := range tier.Sizes([]int{2}, []int{2}, []int{2, 4}) {
			out := t.TempDir()
			ran(t, s, Options{Out: out, Workers: workers})
			sameResults(t, fmt.Sprint(workers, " workers"), out, want)
		}
		for _, n := range tier.Sizes([]int{3}, []int{3}, []int{1, 3, 7}) {
			places, out := []string{t.TempDir(), "file://" + t.TempDir()}[:min(n, 2)], t.TempDir()
			for i := range n {
				ran(t, s, Options{Out: places[i%2], Part: Part{i, n}, Workers: 1})
			}
			parts, err := FindParts(t.Context(), places, testModels())
			check(t, err)
			var last Progress
			_, err = parts.Merge(t.Context(), Options{Out: "file://" + out, Progress: func(p Progress) { last = p }})
			check(t, err)
			if parts.Close(); len(parts.Unfinished) > 0 || last.Reused < last.Done*8/10 || n < 7 && last.Reused != last.Done {
				t.Errorf("%d parts: unfinished %v, the merge has %+v", n, parts.Unfinished, last)
			}
			sameResults(t, fmt.Sprint(n, " parts"), out, want)
		}
	}
}

func TestStatisticsAgreeWithGonumAndStopAtTheFirstPreciseRound(t *testing.T) {
	out := t.TempDir()
	result, _ := ran(t, diceSweep(t, "until: {output: x, relative: 0.05}, fewest: 30, round: 70"), Options{Out: out})
	rows, err := parquet.ReadFile[struct {
		Replication int64   `parquet:"replication,optional"`
		X           float64 `parquet:"x,optional"`
	}](filepath.Join(out, runsFile))
	check(t, err)
	var xs []float64
	var mean, reach float64
	for i, r := range rows {
		if xs = append(xs, r.X); r.Replication != int64(i) {
			t.Fatalf("row %d is replication %d", i, r.Replication)
		}
		if n := float64(len(xs)); len(xs)%70 == 30 {
			mean = stat.Mean(xs, nil)
			// Willink's upper end, which is the farther one for an exponential output.
			a := stat.Skew(xs, nil) / (6 * math.Sqrt(n))
			quantile := distuv.StudentsT{Sigma: 1, Nu: n - 1}.Quantile(0.975)
			reach = (1 - math.Cbrt(1-6*a*(quantile+a))) / (2 * a) * stat.StdErr(stat.StdDev(xs, nil), n)
			if (reach <= 0.05*mean) != (len(xs) == len(rows)) {
				t.Errorf("%v ± %v after %d of %d runs", mean, reach, len(xs), len(rows))
			}
		}
	}
	slices.Sort(xs)
	p, n := result.Points[0], len(xs)
	x, high := p.Outputs["x"], p.Outputs["high"]
	got := []float64{float64(x.Mean), float64(x.Interval[1]), float64(x.Quantiles.P50), float64(x.Max)}
	if want := []float64{mean, mean + reach, (xs[n/2-1] + xs[n/2]) / 2, xs[n-1]}; !floats.EqualApprox(got, want, 1e-9) || p.N != n || n <= mostRowsAtOnce || !*p.Precise {
		t.Errorf("%v of %d runs, not %v of %d", got, p.N, want, n)
	}
	if low, _ := stats.Wilson(float64(high.Mean), float64(n), 0.95); !high.Proportion || float64(high.Interval[0]) != low || math.Abs(float64(high.Mean)-1/math.E) > 0.05 {
		t.Errorf("high: %+v", high)
	}
	if text, _ := os.ReadFile(filepath.Join(out, pointsFile)); !bytes.Contains(text, []byte("\n0,'=list.0,0,0,,,")) {
		t.Errorf("an output without values, named like a formula:\n%s", text)
	}
}

func TestVarianceReduction(t *testing.T) {
	runs := tier.Pick(100, 400)
	x := func(section string, point int) *Output {
		keys := fmt.Sprintf("replications: %d, vary: {params.mean: [1, 2]}", runs)
		result, _ := ran(t, diceSweep(t, keys+section), Options{})
		return result.Points[point].Outputs["x"]
	}
	plain := x("", 0)
	if 2*plain.Mean != x("", 1).Mean || 2*plain.Mean == x(", common: false", 1).Mean {
		t.Error("points share their random numbers if and only if these are common")
	}
	// Antithetic exponentials have the correlation 1 - π²/6.
	want := math.Sqrt((2 - math.Pi*math.Pi/6) / float64(runs))
	if got := float64(x(", antithetic: true", 0).StdErr); math.Abs(got/want-1) > 0.25 {
		t.Errorf("standard error %v, not about %v", got, want)
	}
}

func TestAllZerosAreNotPrecise(t *testing.T) {
	result, _ := ran(t, diceSweep(t, "until: {output: zero, absolute: 1}, most: 75"), Options{})
	if p := result.Points[0]; p.N != 75 || *p.Precise || len(result.Warnings) != 1 {
		t.Errorf("%+v, %q", p, result.Warnings)
	}
}

//simnode:race
func TestACrashTakesOnlyItsOwnRun(t *testing.T) {
	want, _ := ran(t, diceSweep(t, "replications: 15, on_error: skip", "params.fault=panic"), Options{})
	for fault, reason := range map[string]string{"panic": "unlucky", "overflow": "stack overflow", "exit": "exit status 0", "goroutine": "panic: elsewhere"} {
		if !tier.IsFull() && (fault == "overflow" || fault == "exit") {
			continue
		}
		out := t.TempDir()
		_, err := diceSweep(t, "replications: 15", "params.fault="+fault).Run(t.Context(), Options{Out: out})
		if f, ok := errors.AsType[*Failure](err); !ok || f.Seed != want.Failures[0].Seed || !strings.Contains(f.Reason, reason) || !strings.HasSuffix(f.Command, fmt.Sprint("--seed ", f.Seed)) {
			t.Errorf("%s: %v", fault, err)
		}
		got, _ := ran(t, diceSweep(t, "replications: 15, on_error: retry(1)", "params.fault="+fault), Options{Out: out})
		if got.Failed != want.Failed || got.Points[0].Outputs["x"].Estimate != want.Points[0].Outputs["x"].Estimate {
			t.Errorf("%s: %+v", fault, got)
		}
	}
	for fault, policy := range map[string]string{"print": "stop", "killed": "stop", "flaky": "retry(1)"} {
		s := diceSweep(t, "replications: 15, on_error: "+policy, "params.fault="+fault, "params.mark="+filepath.Join(t.TempDir(), "mark"))
		if got, _ := ran(t, s, Options{}); got.Points[0].N != 15 {
			t.Errorf("%s: %+v", fault, got)
		}
	}
}

func TestStoredRowsAreReusedOnlyIfTheyFit(t *testing.T) {
	out := t.TempDir()
	for i, c := range []struct {
		section, set string
		fresh        bool
		reused       int
	}{
		{"replications: 10", "seed=1", false, 0}, {"replications: 20, outputs: [x]", "seed=1", false, 10},
		{"replications: 20", "seed=2", false, 0}, {"replications: 20", "params.mean=3", false, 0},
		{"replications: 20, outputs: [series.drawn.max]", "seed=1", false, 0}, {"replications: 20, outputs: [series.drawn.max]", "seed=1", false, 20},
		{"replications: 5", "seed=1", false, 5}, {"replications: 5", "seed=1", true, 0},
	} {
		s, want := diceSweep(t, c.section, c.set), t.TempDir()
		if _, p := ran(t, s, Options{Out: out, Fresh: c.fresh}); p.Reused != c.reused || p.Left != 0 {
			t.Errorf("step %d: %+v", i, p)
		}
		ran(t, s, Options{Out: want, Workers: tier.Size(1, 0)})
		sameResults(t, fmt.Sprint("step ", i), out, want)
	}
	attribute(t, out, "a")
	files, _ := filepath.Glob(filepath.Join(out, ledgerDir, "*.rows"))
	data, err := os.ReadFile(files[0])
	check(t, err)
	if at := bytes.Index(data, []byte(`"confirms":`)); at >= 0 { // The rows of repeated runs come last.
		data = data[:bytes.LastIndexByte(data[:at], '\n')+1]
	}
	data[20] ^= 1
	check(t, os.WriteFile(files[0], data[:len(data)-1], 0o600))
	s := diceSweep(t, "replications: 5")
	if _, p := ran(t, s, Options{Out: out, Resume: true}); p.Reused != 3 {
		t.Errorf("rows of another build, one damaged and one torn: %+v", p)
	}
	attribute(t, out, "b")
	t.Setenv("DICE_EDIT", "yes")
	if _, err := s.Run(t.Context(), Options{Out: out, Resume: true}); !usage.Is(err) || !strings.Contains(err.Error(), "different results") {
		t.Errorf("rows of a model that has been edited: %v", err)
	}
}

func TestLedgerReturnsWhatWasAppended(t *testing.T) {
	dir := t.TempDir()
	rapid.Check(t, func(r *rapid.T) {
		l, want := newFileLedger(dir, ""), map[int]Row{}
		from, to := rapid.IntRange(0, 700).Draw(r, "from"), rapid.IntRange(0, 700).Draw(r, "to")
		for _, i := range rapid.SliceOfDistinct(rapid.IntRange(0, 1399), rapid.ID).Draw(r, "rows") {
			row := Row{Point: i % 2, Replication: i / 2, Outputs: map[string]any{rapid.String().Draw(r, "name"): rapid.Float64().Draw(r, "x")}}
			if check(t, l.Append(row)); row.Point == 0 && from <= i/2 && i/2 < to {
				want[i/2] = row
			}
			if i%10 == 3 {
				check(t, l.flush())
			}
		}
		check(t, l.flush())
		again := newFileLedger(dir, "")
		for _, name := range l.closedFiles() {
			_, err := again.load(name)
			check(t, err)
		}
		for _, l := range []Ledger{l, again} {
			if got, err := l.Read(0, from, to); err != nil || !reflect.DeepEqual(got, want) {
				r.Fatalf("%v, not %v (%v)", got, want, err)
			}
		}
	})
}

func FuzzLedgerLine(f *testing.F) {
	line, _ := encodeLine(Row{Point: 1, Replication: 2, Error: "a\nb"})
	f.Add(line)
	f.Fuzz(func(t *testing.T, line []byte) {
		if _, _, _, ok := decodeLine(line); ok {
			if _, _, _, ok := decodeLine(line[:len(line)-1]); ok {
				t.Errorf("%q is taken although it is torn", line)
			}
		}
	})
}
