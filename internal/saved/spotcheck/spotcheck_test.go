package spotcheck

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// edit changes a model's states, observations or results.
type edit struct {
	state, observed, result float64
	panics                  bool
	// slowAt is the time of an event that takes a minute.
	slowAt sim.Time
	// declares selects a further declaration.
	declares   string
	correction string
}

func program(t *testing.T, e edit, end sim.Time) *sim.Program {
	model := sim.Define(sim.Model{Name: "m", Version: 1}, func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		switch e.declares {
		case "series":
			sim.DefineCounter(b, "visits", "1", "")
		case "float":
			sim.DefineKind[struct{ Level float64 }](b, "tank", "")
		case "old", "young old":
			sim.DefineLabeledCounter(b, "cases", "1", "", strings.Fields(e.declares))
		case "bool":
			sim.DefineKind[struct{ Level bool }](b, "tank", "")
		}
		kind := sim.DefineKind[struct{ X float64 }](b, "k", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		seen := sim.DefineSample(b, "seen", "1", "")
		sim.OnStart(kind, func(c *sim.Context, _ *struct{ X float64 }) { tick.Schedule(c, sim.Second, sim.None{}) })
		sim.Handle(kind, tick, func(c *sim.Context, s *struct{ X float64 }, _ sim.None) {
			if e.panics {
				panic("edited")
			}
			if c.Now() == e.slowAt && c.Self() == 1 {
				time.Sleep(time.Minute)
			}
			s.X += e.state
			seen.Observe(c, e.observed)
			tick.Schedule(c, sim.Second, sim.None{})
		})
		for range 777 { // so that a turn ends in the middle of an instant
			sim.Add(kind, sim.Vec{}, struct{ X float64 }{})
		}
		b.Results(func(*sim.Final) (map[string]any, error) { return map[string]any{"r": e.result}, nil })
		return nil
	})
	model.Corrections = strings.Fields(e.correction)
	p, err := sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, end)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func scenario(t *testing.T, e edit, end sim.Time) *Scenario {
	setUp := func(end sim.Time) (*sim.Program, error) { return program(t, e, end), nil }
	return &Scenario{Program: program(t, e, end), SetUp: setUp}
}

func TestSampleTellsChangedModelsFromRebuiltOnes(t *testing.T) {
	tier.Full(t)
	for _, end := range []sim.Time{sim.Time(5 * sim.Second), sim.Time(1000 * sim.Hour)} {
		was := sampleOf(t, edit{}, end)
		if was.At == 0 || was.At > sim.Time(100*sim.Hour) {
			t.Fatalf("sample of a run until %v: %+v", end, was)
		}
		for _, c := range []struct {
			edit    edit
			purpose Purpose
			want    string
		}{
			{edit{}, Report, ""},
			{edit{state: 1}, Run, "different events or states"},
			{edit{panics: true}, Run, "different events or states"},
			{edit{observed: 1}, Run, "different recorded values"},
			{edit{result: 1}, Report, "different results"},
			{edit{result: 1}, Run, ""},
		} {
			v, err := scenario(t, c.edit, end).Check(t.Context(), was, c.purpose)
			matches := err == nil && strings.Contains(v.Note, "found no difference, but would miss")
			if matches != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
				t.Errorf("%+v: %q, %v", c, v.Note, err)
			}
		}
	}
}

func TestFailingModelGivesAnEmptySample(t *testing.T) {
	s := sampleOf(t, edit{panics: true}, short)
	if v := accepted(t, scenario(t, edit{}, short), s, Report); !strings.Contains(v.Note, "no sample") {
		t.Errorf("%+v: %q", s, v.Note)
	}
}

func TestASampleEndsBeforeASlowHandler(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const slowAt, end = sim.Time(9 * sim.Second), sim.Time(10 * sim.Second)
		was := accepted(t, scenario(t, edit{slowAt: slowAt}, end), nil, Run).Sample
		was.Build = "other"
		if was.At < slowAt/2 || was.At > slowAt {
			t.Errorf("the sample ends at %v, want shortly before %v", was.At, slowAt)
		}
		for _, e := range []edit{{}, {state: 1}} {
			if _, err := scenario(t, e, end).Check(t.Context(), was, Run); (err == nil) != (e == edit{}) {
				t.Errorf("with the edit %+v, got the error %v", e, err)
			}
		}
		time.Sleep(time.Hour) // for the handler that was left behind
	})
}

func TestTheWarningSaysIfNothingWasCompared(t *testing.T) {
	for _, at := range []sim.Time{0, 5} {
		s := &Sample{Build: "b", Start: Start{At: 5}}
		s.inheritBuilds(&Sample{Build: "a", Start: Start{At: at}}, 10)
		if got := s.buildsWarning(nil); strings.Contains(got, "because there is no sample") != (at == 0) {
			t.Errorf("after a sample up to %v, got %q", at, got)
		}
	}
}
