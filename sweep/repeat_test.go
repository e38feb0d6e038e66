package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// leaky keeps values for as long as its process lives, as package variables do. In a fresh process,
// its result deaths is the parameter of that name.
func leaky() sim.Model {
	type params struct {
		Leak   string `default:"result" enum:"result,state,cache,failure,crash,once,process,edit,none"`
		Deaths int    `default:"10"`
		// Share is that of the runs which leave something behind.
		Share float64 `default:"1"`
	}
	var runs, cached, left int
	return sim.Define(sim.Model{Name: "leaky", Version: 1}, func(b *sim.Builder, p *params) error {
		type state struct{ N int }
		b.SetEnd(sim.Time(sim.Second))
		kind := sim.DefineKind[state](b, "town", "")
		sim.Add(kind, sim.Vec{}, state{})
		ticks := sim.DefineCounter(b, "ticks", "", "")
		found := 0
		sim.OnStart(kind, func(c *sim.Context, s *state) {
			ticks.Add(c, 1)
			found = left
			if c.Rand().Bernoulli(p.Share) {
				left++
			}
			runs++
			if runs == 1 {
				cached = p.Deaths
			}
			if p.Leak == "state" {
				s.N = runs
			}
		})
		b.Results(func(*sim.Final) (map[string]any, error) {
			deaths := p.Deaths
			if p.Leak == "cache" {
				deaths = cached
			}
			if p.Leak == "result" {
				deaths += found
			}
			if p.Leak == "once" && runs == 3 {
				deaths++
			}
			if p.Leak == "process" {
				deaths = os.Getpid()
			}
			if p.Leak == "edit" && os.Getenv("LEAKY_EDIT") == strconv.Itoa(p.Deaths) {
				deaths++
			}
			if p.Leak == "crash" && found > 0 {
				os.Exit(1)
			}
			if p.Leak == "failure" && found > 0 {
				return nil, errors.New("registered twice")
			}
			return map[string]any{"cases": 10, "deaths": deaths}, nil
		})
		return nil
	})
}

// wantFreshResults checks that all runs of leaky have the result of a fresh process.
func wantFreshResults(t *testing.T, s *Summary, runs int, deaths ...float64) {
	t.Helper()
	if s.Runs != runs || s.Failed != 0 {
		t.Errorf("got %d runs and %d failures, want %d and none", s.Runs, s.Failed, runs)
	}
	for i, want := range deaths {
		if o := s.Points[i].Outputs["deaths"]; float64(o.Min) != want || float64(o.Max) != want {
			t.Errorf("point %d has %v to %v deaths, want %v", i, o.Min, o.Max, want)
		}
	}
}

// fails runs a sweep that must be refused with a text, and write no results.
func fails(t *testing.T, s *Sweep, o Options, want string) {
	t.Helper()
	o.Workers = cmp.Or(o.Workers, 1)
	result, err := s.Run(t.Context(), o)
	if result != nil || !usage.Is(err) || !strings.Contains(err.Error(), want) {
		t.Errorf("got the error %v, want no results and a refusal with %q", err, want)
	}
}

//simnode:race
func TestValuesCarriedFromRunToRunReachNoResult(t *testing.T) {
	for _, c := range []struct {
		leak, section, differs string
		deaths                 []float64
	}{
		{"result", "replications: 6", "deaths", []float64{10}},
		{"state", "replications: 6", "the digest", []float64{10}},
		{"cache", "replications: 3, vary: {params.deaths: [1, 2]}", "deaths", []float64{1, 2}},
		{"failure", "replications: 6", "whether it fails", []float64{10}},
		{"failure", "replications: 6, on_error: skip", "whether it fails", []float64{10}},
	} {
		s := diceSweep(t, c.section, "model=leaky", "params.leak="+c.leak)
		got, last, said := told(t, s, Options{Workers: 1})
		wantFreshResults(t, got, 6, c.deaths...)
		if !strings.Contains(said, "differs in "+c.differs) || last.Done != 6 || last.Reused != 0 {
			t.Errorf("%s: got %+v and %q, want 6 new runs and a notice of %s", c.leak, last, said, c.differs)
		}
	}
	got, _ := ran(t, diceSweep(t, "replications: 8", "model=leaky"), Options{Workers: 3})
	wantFreshResults(t, got, 8, 10)
}

// foundLeak stores the row with which a check reports the leak, as if a kill had followed it.
func foundLeak(t *testing.T, s *Sweep, out string) {
	t.Helper()
	ledger := newFileLedger(filepath.Join(out, ledgerDir), s.id+"-"+version.Build()+"-0of0-")
	row := Row{Replication: 99, Key: s.pointKey(0), Unrepeatable: []string{"deaths"}}
	check(t, ledger.Append(row.ofThisBuild()))
	check(t, ledger.flush())
}

func TestStoredRunsOfUsedWorkersNeverCountAgain(t *testing.T) {
	const section = "replications: 5, vary: {params.deaths: [1]}"
	s, out := diceSweep(t, section, "model=leaky", "params.leak=once"), t.TempDir()
	if got, _ := ran(t, s, Options{Out: out, Workers: 1}); got.Points[0].Outputs["deaths"].Max != 2 {
		t.Fatal("the last run has shown the leak, which this test must hide")
	}
	foundLeak(t, s, out)
	// Another design must not copy the runs either.
	wider := diceSweep(t, strings.Replace(section, "[1]", "[1, 5]", 1), "model=leaky", "params.leak=once")
	got, _ := ran(t, wider, Options{Out: out})
	wantFreshResults(t, got, 10, 1, 5)
	for range 2 {
		got, _ = ran(t, s, Options{Out: out})
		wantFreshResults(t, got, 5, 1)
	}
	if _, last := ran(t, s, Options{Out: out}); last.Reused != 5 {
		t.Errorf("%d runs are reused, want 5", last.Reused)
	}
}

func TestAMergeReplacesTheRunsOfAPartThatHasMissedTheLeak(t *testing.T) {
	s := diceSweep(t, "replications: 10", "model=leaky", "params.leak=once")
	outs := []string{t.TempDir(), t.TempDir()}
	for i, out := range outs {
		ran(t, s, Options{Out: out, Part: Part{i, 2}, Workers: 1})
	}
	foundLeak(t, s, outs[1])
	parts, err := FindParts(t.Context(), outs, testModels())
	check(t, err)
	defer parts.Close()
	got, err := parts.Merge(t.Context(), Options{Out: t.TempDir(), Workers: 1})
	check(t, err)
	wantFreshResults(t, got, 10, 10)
}

func TestAFitStartsAgainWithAWorkerForEachRun(t *testing.T) {
	s := diceSweep(t, "replications: 2, vary: {params.deaths: {from: 1, to: 9}}, "+
		"fit: {minimize: deaths, survey: 3, starts: 1, rounds: 2}", "model=leaky", "params.leak=cache")
	got, _ := ran(t, s, Options{Workers: 1})
	for _, p := range got.Points {
		want := s.Template.Point(p.Point)[0].Text
		if mean := fmt.Sprint(float64(p.Outputs["deaths"].Mean)); mean != want {
			t.Errorf("point %d has %s deaths, want %s", p.Point, mean, want)
		}
	}
}

func TestARunThatDiffersInFreshWorkersEndsTheSweepForGood(t *testing.T) {
	s := diceSweep(t, "replications: 6, on_error: skip", "model=leaky", "params.leak=process")
	o := Options{Out: t.TempDir()}
	for range 2 {
		fails(t, s, o, "does not repeat: two fresh workers differ in deaths")
	}
}

func TestOnlyTheLastRunOfAUsedWorkerIsRepeated(t *testing.T) {
	for _, c := range []struct {
		section       string
		work          time.Duration
		runs, repeats int
	}{
		{"replications: 3", time.Hour, 3, 0},
		{"replications: 20, vary: {params.mean: [1, 2, 3]}", 0, 60, 1},
		{"until: {output: x, relative: 0.001}, fewest: 2, round: 1, most: 40", 0, 40, 1},
	} {
		o := Options{Workers: 1, measureCost: func(reply) runCost { return runCost{work: c.work} }}
		got, last := ran(t, diceSweep(t, c.section), o)
		if got.Runs != c.runs || last.Timing.Finished != c.runs+c.repeats {
			t.Errorf("%+v: %d runs were performed for %d rows", c, last.Timing.Finished, got.Runs)
		}
	}
}

func TestAStopKeepsFinishedRunsAndTheNextCommandChecksThem(t *testing.T) {
	const runs = 4
	for leak, wantReused := range map[string]int{"none": runs, "result": 1} {
		s, out := diceSweep(t, fmt.Sprint("replications: ", runs), "model=leaky", "params.leak="+leak), t.TempDir()
		ctx, stop := context.WithCancel(t.Context())
		said := ""
		o := Options{Out: out, Workers: 1, Notify: func(text string) { said += text }}
		o.measureCost = func(r reply) runCost {
			if r.Row.Replication == runs-1 {
				stop()
			}
			return runCost{}
		}
		stopped, err := s.Run(ctx, o)
		stop()
		if !errors.Is(err, context.Canceled) || stopped.Runs != runs || !strings.Contains(said, "not checked") {
			t.Fatalf("%s: the stopped sweep gives %v, and has said %q", leak, err, said)
		}
		got, last := ran(t, s, Options{Out: out, Workers: 1})
		if wantFreshResults(t, got, runs, 10); last.Reused != wantReused {
			t.Errorf("%s: %d runs are reused, want %d", leak, last.Reused, wantReused)
		}
	}
}

//simnode:race
func TestTheSpotCheckFindsAnEditAtAnyPoint(t *testing.T) {
	const section = "replications: 20, vary: {params.deaths: [1, 2, 3]}"
	s, out := diceSweep(t, section, "model=leaky", "params.leak=edit"), t.TempDir()
	other := diceSweep(t, strings.Replace(section, "3]", "3, 4]", 1), "model=leaky", "params.leak=edit")
	ran(t, s, Options{Out: out})
	attribute(t, out, "a")
	o := Options{Out: out, Resume: true, Workers: 2}
	t.Setenv("LEAKY_EDIT", "2")
	for range 2 { // The points that have passed do not vouch for the other one.
		fails(t, s, o, "of point 1)")
	}
	fails(t, other, o, "of point 1)")
	t.Setenv("LEAKY_EDIT", "")
	if _, last := ran(t, s, o); last.Reused != 60 {
		t.Errorf("%d runs are reused, want 60", last.Reused)
	}
}

func TestTheSpotCheckPassesOverRunsThatThisProgramHasReplaced(t *testing.T) {
	const section = "replications: 2, vary: {params.deaths: [1, 2, 3]}"
	s, out := diceSweep(t, section, "model=leaky", "params.leak=edit"), t.TempDir()
	ran(t, s, Options{Out: out})
	attribute(t, out, "a")
	t.Setenv("LEAKY_EDIT", "2")
	fewer := strings.Replace(section, ", 3]", "]", 1)
	ran(t, diceSweep(t, fewer, "model=leaky", "params.leak=edit"), Options{Out: out})
	if _, last := ran(t, s, Options{Out: out, ResumeBuild: buildNamed("a")}); last.Reused != 6 {
		t.Errorf("%d runs are reused, want 6", last.Reused)
	}
}

func TestALongSpotCheckIsASmallShareAndSpreadsOverThePoints(t *testing.T) {
	c := &checker{execution: &execution{ledger: &fileLedger{loaded: 100}}, spent: time.Minute}
	c.verdicts = map[checkKey]func() error{}
	var checked []int
	for _, point := range spreadOut([]int{0, 1, 2, 3, 4, 5, 6, 7, 8}) {
		if c.affords("a") {
			c.verdicts[checkKey{"a", point}] = nil
			checked = append(checked, point)
		}
	}
	if want := []int{0, 8, 4, 2, 6}; !slices.Equal(checked, want) || !c.affords("b") {
		t.Errorf("got the points %v, want %v and one of any other build", checked, want)
	}
}

func TestAFinishedSweepWhoseRunsHaveChangedIsRefused(t *testing.T) {
	s, o := diceSweep(t, "replications: 2"), Options{Out: t.TempDir()}
	ran(t, s, o)
	if _, last := ran(t, s, o); last.Reused != 2 {
		t.Errorf("%d runs are reused, want 2", last.Reused)
	}
	t.Setenv("DICE_EDIT", "1")
	fails(t, s, o, "sim.File")
	o.Fresh = true
	ran(t, s, o)
}

func TestARunIsCostlyIfTheStartOfAWorkerIsASmallShare(t *testing.T) {
	const runs, ms = 30, time.Millisecond
	for name, c := range map[string]struct {
		// first is the reply of a fresh worker, and later that of a used one.
		first, later reply
		wantFresh    int
	}{
		"cheap":           {reply{Wall: 50 * ms, startup: ms}, reply{Wall: 50 * ms}, 1},
		"costly":          {reply{Wall: time.Second, startup: ms}, reply{Wall: time.Second}, runs - 1},
		"slow process":    {reply{Wall: time.Second, startup: time.Second}, reply{Wall: time.Second}, 1},
		"large input":     {reply{Wall: time.Minute + ms, Setup: time.Minute}, reply{Wall: ms}, 1},
		"replay of a run": {reply{Wall: time.Minute, Replayed: true}, reply{Wall: ms, Replayed: true}, 1},
		"lazy table":      {reply{Wall: time.Minute}, reply{Wall: ms}, trialAfter},
	} {
		costs, fresh := newRunCosts(1), 0
		for i := range runs {
			r := c.later
			isFresh, isTrial := costs.choose(0)
			if isFresh || i == 0 {
				r = c.first
				r.Row.Isolated = true
				fresh++
			}
			costs.note(r, isTrial)
		}
		if fresh != c.wantFresh {
			t.Errorf("%s: %d runs have fresh workers, want %d", name, fresh, c.wantFresh)
		}
	}
}
