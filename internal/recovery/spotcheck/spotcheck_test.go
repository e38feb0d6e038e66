package spotcheck

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/sim"
)

// edit changes a model's states, observations or results.
type edit struct {
	state, observed, result float64
	panics                  bool
	// slowAt is the time of an event that takes a minute.
	slowAt sim.Time
}

func program(t *testing.T, e edit, end sim.Time) *sim.Program {
	model := sim.Define(sim.Model{Name: "m", Version: 1}, func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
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
	p, err := sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, end)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestSampleTellsChangedModelsFromRebuiltOnes(t *testing.T) {
	for _, end := range []sim.Time{sim.Time(5 * sim.Second), sim.Time(1000 * sim.Hour)} {
		was := Take(t.Context(), program(t, edit{}, end), noProgram)
		if !was.IsOwn() || was.At == 0 || was.At > sim.Time(100*sim.Hour) {
			t.Fatalf("sample of a run until %v: %+v", end, was)
		}
		if was.At <= sim.Time(sim.Second) {
			t.Skip("the machine is too busy to run a tick within the time for a sample")
		}
		for _, c := range []struct {
			edit     edit
			finished bool
			want     string
		}{
			{edit{}, true, ""},
			{edit{state: 1}, false, "different events or states"},
			{edit{panics: true}, false, "different events or states"},
			{edit{observed: 1}, false, "different recorded values"},
			{edit{result: 1}, true, "different results"},
			{edit{result: 1}, false, ""},
		} {
			again, err := was.Repeat(t.Context(), program(t, c.edit, end))
			if err != nil {
				t.Fatal(err)
			}
			note, err := was.Compare(again, c.finished)
			agrees := err == nil && strings.Contains(note, "agrees")
			if agrees != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
				t.Errorf("%+v: %q, %v", c, note, err)
			}
		}
	}
}

func TestFailingModelGivesAnEmptySample(t *testing.T) {
	s := Take(t.Context(), program(t, edit{panics: true}, sim.Time(sim.Hour)), noProgram)
	if note, err := s.Compare(nil, true); err != nil || !strings.Contains(note, "no sample") {
		t.Errorf("%+v: %q, %v", s, note, err)
	}
}

func noProgram() *sim.Program { return nil }

func TestASampleEndsBeforeASlowHandler(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const slowAt, end = sim.Time(9 * sim.Second), sim.Time(10 * sim.Second)
		setUp := func() *sim.Program { return program(t, edit{slowAt: slowAt}, end) }
		was := Take(t.Context(), setUp(), setUp)
		if was.At < slowAt/2 || was.At > slowAt {
			t.Errorf("the sample ends at %v, want shortly before %v", was.At, slowAt)
		}
		for _, e := range []edit{{}, {state: 1}} {
			again, _ := was.Repeat(t.Context(), program(t, e, end))
			if _, err := was.Compare(again, false); (err == nil) != (e == edit{}) {
				t.Errorf("with the edit %+v, got the error %v", e, err)
			}
		}
		time.Sleep(time.Hour) // for the handler that was left behind
	})
}

func TestTheWarningSaysIfNothingWasCompared(t *testing.T) {
	for _, at := range []sim.Time{0, 5} {
		s := &Sample{Build: "b", At: 5}
		s.InheritBuilds(&Sample{Build: "a", At: at}, 10)
		if got := s.BuildsWarning(nil); strings.Contains(got, "because there is no sample") != (at == 0) {
			t.Errorf("after a sample up to %v, got %q", at, got)
		}
	}
}
