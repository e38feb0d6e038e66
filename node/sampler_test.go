package node_test

import (
	"errors"
	"math"
	"runtime"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// These tests run in a bubble, where a handler's sleep is all the wall time that passes.

func sampledProgram(t *testing.T, end sim.Duration, setup func(b *sim.Builder)) *sim.Program {
	t.Helper()
	model := sim.Define(sim.Model{Name: "sampled"}, func(b *sim.Builder, _ *struct{}) error {
		setup(b)
		return nil
	})
	p, err := sim.NewProgram(model, &struct{}{}, sim.Space{}, 1, sim.Time(end))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func sampleOf(t *testing.T, p *sim.Program, limit time.Duration, layouts ...forecast.Layout) (*forecast.Sample, error) {
	t.Helper()
	s, err := node.NewSampler(t.Context(), p, node.Options{})
	if err != nil {
		t.Fatal(err)
	}
	sample, err := s.Run(t.Context(), limit)
	for _, l := range layouts {
		if err == nil {
			err = s.Divide(t.Context(), l)
		}
	}
	return sample, err
}

// rushHour has visitors who stay an hour and look every ten seconds. Ten times as many come in the
// second half of the day.
func rushHour(look func(c *sim.Context)) func(b *sim.Builder) {
	return func(b *sim.Builder) {
		b.SetLimits(sim.Limits{Lookahead: sim.Minute})
		gates, visitors := sim.DefineKind[struct{}](b, "gate", ""), sim.DefineKind[struct{}](b, "visitor", "")
		come, leave := sim.DefineEvent[sim.None](b, "come", sim.Planned), sim.DefineEvent[sim.None](b, "leave", sim.Planned)
		looks := sim.DefineEvent[sim.None](b, "look", sim.State)
		sim.Handle(gates, come, func(c *sim.Context, _ *struct{}, _ sim.None) {
			sim.Spawn(c, visitors, sim.Vec{}, struct{}{})
			if c.Now() < sim.Time(12*sim.Hour) {
				c.Again(170 * sim.Second)
			} else {
				c.Again(17 * sim.Second)
			}
		})
		sim.OnStart(visitors, func(c *sim.Context, _ *struct{}) {
			looks.Schedule(c, c.Rand().ExpDuration(sim.Second), sim.None{})
			leave.Schedule(c, sim.Hour, sim.None{})
		})
		sim.Handle(visitors, looks, func(c *sim.Context, _ *struct{}, _ sim.None) {
			look(c)
			c.Again(10 * sim.Second)
		})
		sim.Handle(visitors, leave, func(c *sim.Context, _ *struct{}, _ sim.None) { c.Remove() })
		come.Init(b, sim.Add(gates, sim.Vec{}, struct{}{}), 0, sim.None{})
	}
}

func eventsOf(t *testing.T, p *sim.Program) float64 {
	t.Helper()
	out, err := node.Run(t.Context(), p, node.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return float64(out.Events)
}

func TestSamplerSeesALoadThatComesLaterBySkippingOnlookers(t *testing.T) {
	want := eventsOf(t, sampledProgram(t, sim.Day, rushHour(func(*sim.Context) {})))
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		s, err := sampleOf(t, sampledProgram(t, sim.Day, rushHour(func(*sim.Context) { time.Sleep(100 * time.Microsecond) })), 2*time.Second)
		if err != nil {
			t.Fatal(err)
		}
		got, _ := s.Events()
		if !slices.Equal(s.Skipped, []string{"look"}) || math.Abs(got/want-1) > 0.15 || s.Covered() > 3*sim.Hour {
			t.Errorf("%.0f events expected from %v, without %q; the run has %.0f", got, s.Covered(), s.Skipped, want)
		}
		if took := time.Since(began); took > 2200*time.Millisecond {
			t.Errorf("the sample took %v", took)
		}
	})
}

func TestSamplerKeepsItsPeriodsIfSkippingBreaksTheModel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var last sim.Time
		s, err := sampleOf(t, sampledProgram(t, sim.Day, rushHour(func(c *sim.Context) {
			if time.Sleep(time.Millisecond); c.Now().Sub(last) > 10*sim.Minute {
				panic("nobody has looked")
			}
			last = c.Now()
		})), 2*time.Second)
		if err != nil || s.Reached() == 0 || s.Covered() != s.Reached().Sub(0) {
			t.Errorf("sample %+v, error %v", s, err)
		}
	})
}

// relayRing has 64 entities. Each handles an event every second, and passes it on by the given number
// of places.
func relayRing(places sim.EntityID, handle func(c *sim.Context)) func(b *sim.Builder) {
	return func(b *sim.Builder) {
		b.SetLimits(sim.Limits{Lookahead: 250 * sim.Millisecond})
		kind, pass := sim.DefineKind[struct{}](b, "place", ""), sim.DefineEvent[sim.None](b, "pass", sim.Planned)
		sim.Handle(kind, pass, func(c *sim.Context, _ *struct{}, _ sim.None) {
			handle(c)
			pass.Send(c, (c.Self()-1+places)%64+1, sim.Second, sim.None{})
		})
		for i := range 64 {
			pass.Init(b, sim.Add(kind, sim.Vec{}, struct{}{}), sim.Time(sim.Second*sim.Duration(i)/64), sim.None{})
		}
	}
}

func TestSamplerCountsEventsWindowsAndThoseFromOtherNodes(t *testing.T) {
	two, four := forecast.Layout{Nodes: 2, Workers: 1, Regions: 4}, forecast.Layout{Nodes: 4, Workers: 1, Regions: 8}
	for _, end := range []sim.Duration{20 * sim.Second, sim.Day} {
		synctest.Test(t, func(t *testing.T) {
			s, err := sampleOf(t, sampledProgram(t, end, relayRing(16, func(*sim.Context) { time.Sleep(100 * time.Microsecond) })), time.Second, two, four)
			if err != nil {
				t.Fatal(err)
			}
			all, per := s.Events()
			if s.Skipped != nil || math.Abs(all/(64*end.Seconds())-1) > 0.01 || math.Abs(per-16) > 1 || (s.Reached() == s.End) != (end < sim.Day) {
				t.Errorf("%v: %.0f events, %.1f per lookahead, up to %v without %q", end, all, per, s.Reached(), s.Skipped)
			}
			last := s.Periods[len(s.Periods)-2].Divisions
			if a, b := last[two], last[four]; math.Abs(a.RemoteEvents-0.5) > 0.15 || b.RemoteEvents < 0.999 || a.Busiest > 0.65 || b.Busiest > 0.4 {
				t.Errorf("%v: on two nodes %+v, on four %+v", end, a, b)
			}
		})
	}
}

func TestSamplerEndsPeriodsBetweenCrowdedInstants(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, err := sampleOf(t, sampledProgram(t, sim.Day, func(b *sim.Builder) {
			kind, tick := sim.DefineKind[struct{}](b, "clock", ""), sim.DefineEvent[sim.None](b, "tick", sim.Planned)
			sim.Handle(kind, tick, func(c *sim.Context, _ *struct{}, _ sim.None) {
				time.Sleep(10 * time.Microsecond)
				c.Again(sim.Second)
			})
			for range 10_007 {
				tick.Init(b, sim.Add(kind, sim.Vec{}, struct{}{}), 0, sim.None{})
			}
		}), 500*time.Millisecond)
		if err != nil {
			t.Fatal(err)
		}
		if all, _ := s.Events(); math.Abs(all/(10_007*86400)-1) > 0.01 {
			t.Errorf("%.0f events expected", all)
		}
	})
}

func TestSamplerReportsWhatKeepsItFromASample(t *testing.T) {
	for name, handle := range map[string]func(*sim.Context){
		"panic": func(*sim.Context) { panic("broken") }, "exit": func(*sim.Context) { runtime.Goexit() },
	} {
		if _, err := sampleOf(t, sampledProgram(t, sim.Hour, relayRing(1, handle)), time.Minute); !errors.As(err, new(*node.Failure)) {
			t.Errorf("%s: %v", name, err)
		}
	}
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		_, err := sampleOf(t, sampledProgram(t, sim.Hour, relayRing(1, func(c *sim.Context) {
			time.Sleep(time.Millisecond)
			c.Again(0)
		})), time.Second)
		if took := time.Since(began); !errors.Is(err, node.ErrSampleTooShort) || took > 2010*time.Millisecond {
			t.Errorf("an endless instant: %v after %v", err, took)
		}
	})
}

// slowSink takes a millisecond for each observation.
type slowSink struct{}

func (slowSink) Observe(obs []sim.Observation) error {
	time.Sleep(time.Duration(len(obs)) * time.Millisecond)
	return nil
}

func TestSpentTellsHandlersFromRecording(t *testing.T) {
	for _, o := range []node.Options{{}, {Sink: slowSink{}, Trace: true}} {
		synctest.Test(t, func(t *testing.T) {
			out, err := node.Run(t.Context(), sampledProgram(t, 10*sim.Second, relayRing(1, func(*sim.Context) { time.Sleep(100 * time.Microsecond) })), o)
			if err != nil {
				t.Fatal(err)
			}
			want := node.Spent{Wall: out.Elapsed, Handlers: 64 * time.Millisecond, Entities: 64}
			if o.Trace {
				want.Recording = 640 * time.Millisecond
			}
			if !slices.Equal(out.Spent, []node.Spent{want}) {
				t.Errorf("spent %+v, want %+v", out.Spent, want)
			}
		})
	}
}
