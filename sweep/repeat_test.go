package sweep

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// leaky keeps values for as long as its process lives, as package variables do. In a fresh process,
// its result deaths is the parameter of that name.
func leaky() sim.Model {
	type params struct {
		Leak   string       `default:"result" enum:"result,state,cache,failure"`
		Deaths int          `default:"10"`
		Sleep  sim.Duration `default:"0 s"`
	}
	var runs, cached int
	return sim.Define(sim.Model{Name: "leaky", Version: 1}, func(b *sim.Builder, p *params) error {
		type state struct{ N int }
		b.SetEnd(sim.Time(sim.Second))
		kind := sim.DefineKind[state](b, "town", "")
		sim.Add(kind, sim.Vec{}, state{})
		sim.OnStart(kind, func(_ *sim.Context, s *state) {
			time.Sleep(time.Duration(p.Sleep))
			runs++
			if runs == 1 {
				cached = p.Deaths
			}
			if p.Leak == "state" {
				s.N = runs
			}
		})
		b.Results(func(*sim.Final) (map[string]any, error) {
			deaths := cached
			if p.Leak == "result" {
				deaths *= runs
			}
			if p.Leak == "failure" && runs > 1 {
				return nil, errors.New("registered twice")
			}
			return map[string]any{"cases": 10, "deaths": deaths}, nil
		})
		return nil
	})
}

func wantUnrepeatable(t *testing.T, s *Summary, want ...string) {
	t.Helper()
	if !slices.Equal(s.Unrepeatable, want) {
		t.Errorf("got the differences %q, want %q", s.Unrepeatable, want)
	}
}

func TestValuesCarriedFromRunToRunAreFound(t *testing.T) {
	for _, c := range []struct{ leak, section, want string }{
		{"result", "replications: 30", "deaths"},
		{"state", "replications: 20", "the digest"},
		{"cache", "replications: 10, vary: {params.deaths: [1, 2]}", "deaths"},
		{"failure", "replications: 20, on_error: skip", "whether it fails"},
	} {
		got, _ := ran(t, diceSweep(t, c.section, "model=leaky", "params.leak="+c.leak), Options{Workers: 1})
		wantUnrepeatable(t, got, c.want)
		warns(t, got, "differs in "+c.want, "package variable", "--fresh")
	}
}

func TestTheMarkSurvivesPartsAndAResume(t *testing.T) {
	s, out := diceSweep(t, "replications: 40", "model=leaky"), t.TempDir()
	for i := range 2 {
		ran(t, s, Options{Out: out, Part: Part{i, 2}, Workers: 1})
	}
	got, last := ran(t, s, Options{Out: out})
	if last.Reused != 40 || got.Points[0].Warned != 38 {
		t.Errorf("%d runs are reused and %d marked, want 40 and 38", last.Reused, got.Points[0].Warned)
	}
	var printed strings.Builder
	check(t, got.Print(&printed, "text"))
	for want, text := range map[string]string{
		"] (unreliable)":                   printed.String(),
		`"unrepeatable"`:                   string(content(t, out, summary.File)),
		"(unreliable: runs do not repeat)": string(content(t, out, summary.Page)),
	} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing from %.1000s", want, text)
		}
	}
}

func TestFewRunsAreRightOrMarked(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	cheap, _ := ran(t, diceSweep(t, "replications: 5", "model=leaky"), Options{Workers: 2})
	if cheap.Points[0].Outputs["deaths"].Mean != 10 {
		wantUnrepeatable(t, cheap, "deaths")
	}
	costly, last := ran(t, diceSweep(t, "replications: 2", "model=leaky", "params.sleep=1s"), Options{Workers: 1})
	wantUnrepeatable(t, costly)
	if mean := costly.Points[0].Outputs["deaths"].Mean; mean != 10 || last.Timing.Finished != 2 {
		t.Errorf("got %v deaths from %d runs, want 10 from 2", mean, last.Timing.Finished)
	}
}

func TestRepetitionsAreASmallShareOfTheWork(t *testing.T) {
	const runs = 1000
	for cost, want := range map[time.Duration]int{time.Second: 6, time.Minute: 1} {
		c, r := newRepetitions(), reply{past: beganAtThisPoint}
		for c.runs = 1; c.runs <= runs; c.runs++ {
			if c.due(r, time.Duration(c.runs)*time.Second) {
				c.note(r, cost)
			}
		}
		if got := int(c.spent / cost); got != want {
			t.Errorf("%d runs of 1s have %d repetitions of %v, want %d", runs, got, cost, want)
		}
	}
}

func TestFewCostlyRunsAreNotRepeatedAndTheUserIsTold(t *testing.T) {
	for section, want := range map[string]int{"replications: 9": 1, "replications: 10": 0} {
		told := 0
		p := diceSweep(t, section).NewPool(1, 1)
		p.guard.notify = func(string) { told++ }
		costly := reply{Wall: time.Minute}
		p.skipsRepetition(costly)
		if p.skipsRepetition(costly) != (want == 1) || p.skipsRepetition(reply{}) || told != want {
			t.Errorf("%s: %d notices, want %d and as many kinds of run skipped", section, told, want)
		}
		p.Close()
	}
}

func TestForksThatAreRepeatedWithoutTheirCheckpointGetAWarning(t *testing.T) {
	file := filepath.Join(t.TempDir(), "as-run.yaml")
	check(t, os.WriteFile(file, []byte("model: dice\nas_run:\n  from: base@2\n"), 0o600))
	s, err := Load(t.Context(), Spec{Name: file, Replications: 2}, testModels())
	check(t, err)
	got, _ := ran(t, s, Options{})
	warns(t, got, "start at time 0", "base@2")
}
