package node_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// TestPace checks, under a fake clock, that a paced run takes the expected wall time and has the
// same result as an unpaced one.
func TestPace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for name, program := range scenarios() {
			want := mustRun(t, program(t, 1), node.Options{})
			for i, pace := range []float64{0.5, 1, 20, 1e9} {
				start := time.Now()
				got := mustRun(t, program(t, 1), node.Options{Regions: 1 + 3*i, Workers: 2, Pace: pace})
				compareOutcomes(t, fmt.Sprintf("%s at pace %g", name, pace), got, want)
				least := time.Duration(want.End.Seconds() / pace * float64(time.Second))
				if took := time.Since(start); took < least || took > least+20*time.Millisecond {
					t.Errorf("%s at pace %g takes %v, not %v", name, pace, took, least)
				}
			}
		}
	})
}

// ticker returns a program with one event per second, whose wall time work gives.
func ticker(t testing.TB, end sim.Duration, work func(at sim.Time) time.Duration) *sim.Program {
	y := &script{Limits: sim.Limits{Lookahead: sim.Second}, Actors: []actor{{
		Start: func(c *sim.Context, _ *actorState, p *modelDefs) { p.cue.Schedule(c, sim.Second, 0) },
		Cue: func(c *sim.Context, _ *actorState, _ *modelDefs, _ int64) {
			time.Sleep(work(c.Now()))
			c.Again(sim.Second)
		}}, {}}}
	return y.program(t, end)
}

// TestTooSlowForPace checks that a run that falls behind its pace runs at full speed, and later
// catches up by at most one second.
func TestTooSlowForPace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		mustRun(t, ticker(t, 40*sim.Second, func(at sim.Time) time.Duration {
			if at <= sim.Time(10*sim.Second) {
				return 3 * time.Second
			}
			return 0
		}), node.Options{Regions: 2, Pace: 1})
		// Ten events take 3 s each, and the other 30 s run at the pace. The second that is caught
		// up offsets the second before the first event.
		if took := time.Since(start); took < 59*time.Second || took > 61*time.Second {
			t.Errorf("the run takes %v", took)
		}
	})
}

// TestPacedCheckpoints checks that, in a long gap between events, checkpoints and an interrupt
// happen at the time that the pace has reached, and that a resumed run keeps the pace from there.
//
//simnode:race
func TestPacedCheckpoints(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lonely := func() *sim.Program {
			y := &script{Limits: sim.Limits{Lookahead: sim.Second}, Actors: []actor{{
				Start: func(c *sim.Context, _ *actorState, p *modelDefs) { p.cue.Schedule(c, sim.Hour, 0) },
				Cue:   func(c *sim.Context, _ *actorState, _ *modelDefs, _ int64) {}}, {}}}
			return y.program(t, 2*sim.Hour)
		}
		want := mustRun(t, lonely(), node.Options{})
		s := &memoryStore{}
		started, asked := time.Now(), false
		due := func() bool {
			if asked || time.Since(started) < 10*time.Second {
				return false
			}
			asked = true
			return true
		}
		ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
		defer cancel()
		out, err := node.Run(ctx, lonely(), node.Options{Regions: 2, Pace: 60, Checkpoints: &node.Checkpoints{
			Final: true, Due: due, Number: s.next, Save: func(k *node.Capture, _ []byte) error { return s.save(k, 0, false) },
		}})
		if err != nil || !out.Interrupted || len(s.taken) != 2 {
			t.Fatalf("interrupted: %+v, %v; %d checkpoints", out, err, len(s.taken))
		}
		near := func(what string, at sim.Time, minutes sim.Duration) {
			t.Helper()
			if off := at.Sub(sim.Time(minutes * sim.Minute)); off < -10*sim.Second || off > 10*sim.Second {
				t.Errorf("%s is at %v, not at %d min", what, at, minutes)
			}
		}
		near("the checkpoint after 10 s", s.taken[0].at, 10)
		near("the last checkpoint", s.taken[1].at, 20)
		near("the end", out.End, 20)
		start := time.Now()
		got := mustRun(t, lonely(), node.Options{Regions: 3, Pace: 60, Restore: s.restore(s.taken[1])})
		compareOutcomes(t, "resumed", got, want)
		if took := time.Since(start); took < 99*time.Second || took > 101*time.Second {
			t.Errorf("the other 100 minutes take %v at 60 a second", took)
		}
	})
}

func TestEventsRunWhenTheyAreDue(t *testing.T) {
	for i, lookahead := range []sim.Duration{0, 1, sim.Millisecond, sim.Hour} {
		for _, pace := range []float64{0.7, 1, 60} {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				start := func(c *sim.Context, _ *actorState, p *modelDefs) { p.cue.Schedule(c, 0, 0) }
				cue := func(c *sim.Context, _ *actorState, p *modelDefs, _ int64) {
					late := time.Since(began) - time.Duration(float64(c.Now())/pace)
					if late < 0 || late > time.Millisecond/2 {
						t.Errorf("lookahead %v, pace %g: the event at %v is %v late", lookahead, pace, c.Now(), late)
					}
					p.cue.Schedule(c, sim.FromSeconds(c.Rand().Uniform(0, 0.07)), 0)
				}
				a := actor{Start: start, Cue: cue}
				y := &script{Limits: sim.Limits{Lookahead: lookahead}, Actors: []actor{a, a, a}}
				o := node.Options{Regions: i + 1, Workers: 2, Pace: pace, ChooseRegions: pace == 1}
				timing := mustRun(t, y.program(t, 3*sim.Second), o).Timing
				if timing.Pace != pace || timing.Worst > time.Millisecond/2 || timing.Busy > 0 {
					t.Errorf("lookahead %v: %+v", lookahead, timing)
				}
			})
		}
	}
}

func TestTimingOfARunWhoseEventsTakeAKnownTime(t *testing.T) {
	const ms, s = time.Millisecond, time.Second
	for pace, want := range map[float64]lbts.Timing{
		2: {Busy: 10 * s, ForPace: 40500 * ms, Median: 100 * ms, Worst: 100 * ms},
		// Event n is due after 50n ms, and ends after 100n + 50 ms.
		20: {Busy: 10 * s, ForPace: 50 * ms, Median: 2550 * ms, Worst: 5050 * ms},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := ticker(t, 101*sim.Second, func(sim.Time) time.Duration { return 100 * ms })
			got := mustRun(t, p, node.Options{Regions: 2, Pace: pace}).Timing
			near := func(a, b time.Duration) bool { return (a - b).Abs() <= b/20 }
			if got.Covered != 101*sim.Second || !near(got.Busy, want.Busy) || !near(got.ForPace, want.ForPace) ||
				!near(got.Median, want.Median) || !near(got.Worst, want.Worst) {
				t.Errorf("pace %g: got %+v, not about %+v", pace, got, want)
			}
		})
	}
}
