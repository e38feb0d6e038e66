package node_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"unsafe"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// restThenHop returns a model in which one entity rests for 50 s and then jumps 78 m, to 2 m from
// another. All entities query every quarter of a second, and count the neighbours in N.
func restThenHop(l sim.Limits) *script {
	watch := func(c *sim.Context, s *actorState, p *modelDefs, n int64) {
		if c.Self() == 1 && c.Now() == sim.Time(50*sim.Second) {
			c.Publish(sim.At(at(88, 5)))
		}
		s.N += int64(len(c.Near(5, sim.AnyKind)))
		p.note(c, s.N)
		c.Again(250 * sim.Millisecond)
	}
	start := func(c *sim.Context, _ *actorState, p *modelDefs) {
		c.Publish(sim.At(c.Position()))
		p.cue.Schedule(c, 0, 0)
	}
	y := &script{Space: sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: at(100, 10)}}, Limits: l}
	for _, x := range []float64{10, 90, 12} {
		y.Actors = append(y.Actors, actor{Pos: at(x, 5), Start: start, Cue: watch})
	}
	return y
}

var hopLimits = sim.Limits{Lookahead: 300 * sim.Millisecond, Range: 5, Speed: 2}

func counts(out *node.Outcome) (list []int64) {
	out.States(func(_ sim.EntityID, _ uint16, s unsafe.Pointer) bool {
		list = append(list, (*actorState)(s).N)
		return true
	})
	return list
}

func TestAJumpAfterARestIsSeenInAnyLayout(t *testing.T) {
	for _, declared := range []float64{0, 20, 78} {
		l := hopLimits
		l.Hop = declared
		for _, regions := range []int{1, 2, 4, 8} {
			p := restThenHop(l).program(t, 60*sim.Second)
			out := mustRun(t, p, node.Options{Regions: regions})
			// All look from 0.5 s on; the jump is at 50 s, and is seen from 50.5 s on.
			if got, want := counts(out), []int64{238, 38, 200}; !slices.Equal(got, want) {
				t.Errorf("hop %g, %d regions: they saw %v, want %v", declared, regions, got, want)
			}
			hinted := len(out.Warnings) == 1 && strings.HasSuffix(out.Warnings[0], "declare Hop: 78 [speed: Limits.Hop]")
			if hinted != (declared < 78) {
				t.Errorf("hop %g, %d regions: warnings %q", declared, regions, out.Warnings)
			}
			if wentBack := out.Final(nil).Program != p; wentBack != (declared < 78 && regions > 1) {
				t.Errorf("hop %g, %d regions: went back: %t", declared, regions, wentBack)
			}
		}
	}
}

func TestTheLedgerTimesEventsAfterARollback(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		y := restThenHop(hopLimits)
		watch := y.Actors[0].Cue
		y.Actors[0].Cue = func(c *sim.Context, s *actorState, p *modelDefs, n int64) {
			if c.Now() == sim.Time(55*sim.Second) {
				time.Sleep(time.Second)
			}
			watch(c, s, p, n)
		}
		ledger := parallel.NewLedger(2)
		mustRun(t, y.program(t, 60*sim.Second), node.Options{Regions: 2, Ledger: ledger})
		if got := ledger.Close(0)[0].Times[parallel.Events]; got != time.Second {
			t.Errorf("the events took %v, want 1s", got)
		}
	})
}

// The checkpoint holds a jump that is not visible yet: the entity is still seen where it was.
func TestAResumeJustAfterAJump(t *testing.T) {
	program := func() *sim.Program { return restThenHop(hopLimits).program(t, 60*sim.Second) }
	s := &memoryStore{}
	want, err := node.RunPatient(t.Context(), program(), node.Options{Checkpoints: &node.Checkpoints{
		Every: 50*sim.Second + 1, Number: s.next, Save: func(k *node.Capture, _ []byte) error { return s.save(k, 0, false) },
	}})
	if err != nil || len(s.taken) != 1 {
		t.Fatal(err, len(s.taken))
	}
	got := mustRun(t, program(), node.Options{Regions: 3, Restore: s.restore(s.taken[0])})
	if compareOutcomes(t, "one process", got, want); !slices.Equal(got.Warnings, want.Warnings) {
		t.Errorf("warnings %q, want %q", got.Warnings, want.Warnings)
	}
	for hop, attempts := 0.0, 0; attempts < 2; attempts++ {
		c := newTestClusterWith(t, 1, 3, 1, program, &tape{}, func(_ int, o *node.PartOptions) {
			o.Restore, o.Hop = &node.RestoredFrom{At: s.taken[0].at}, hop
		})
		c.restore(s, s.taken[0])
		if got, hop = c.tryRun(), c.hop; (got == nil) != (attempts == 0) {
			t.Fatalf("attempt %d asks for a hop of %g m", attempts, hop)
		}
	}
	compareOutcomes(t, "three members", got, want)
}

func TestRollbackStartsFromTheNewestCheckpoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		y, s, starts := restThenHop(hopLimits), &memoryStore{}, 0
		start := y.Actors[0].Start
		y.Actors[0].Start = func(c *sim.Context, s *actorState, p *modelDefs) { starts++; start(c, s, p) }
		out := mustRun(t, y.program(t, 60*sim.Second), node.Options{Regions: 2, Workers: 1, Pace: 10, Checkpoints: &node.Checkpoints{
			Every: 11 * sim.Second, Number: s.next, Save: func(k *node.Capture, _ []byte) error { return s.save(k, 0, false) },
			Newest: func(read func(*node.Restore) error) error { return read(s.restore(s.taken[len(s.taken)-1])) },
		}})
		if starts != 1 || len(s.taken) != 5 || counts(out)[1] != 38 {
			t.Errorf("%d starts, %d checkpoints, counts %v", starts, len(s.taken), counts(out))
		}
		if out.Elapsed < 5900*time.Millisecond || out.Elapsed > 6200*time.Millisecond {
			t.Errorf("it took %v: only what is repeated may ignore the pace", out.Elapsed)
		}
	})
}

func TestPauseTimeSurvivesARollback(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const until = sim.Time(55 * sim.Second)
		steer := make(chan node.Speed, 1)
		steer <- node.Speed{Paused: true, Until: until}
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		var last sim.Time
		out, err := node.Run(ctx, restThenHop(hopLimits).program(t, 60*sim.Second), node.Options{
			Regions: 2, Paused: true, Steer: steer, Progress: func(p node.Progress) {
				if p.Now < last {
					t.Errorf("progress goes back from %v to %v", last, p.Now)
				}
				if last = p.Now; p.Held && p.Now > 0 {
					stop()
				}
			},
		})
		if err != nil || out.End != until {
			t.Fatalf("it ended at %v: %v", out.End, err)
		}
		if want := mustRun(t, restThenHop(hopLimits).program(t, sim.Duration(until)), node.Options{}); out.Digest != want.Digest {
			t.Errorf("digest %x, want %x", out.Digest, want.Digest)
		}
	})
}

//simnode:race
func TestInterruptDuringRollback(t *testing.T) {
	for _, wait := range []time.Duration{0, time.Minute} {
		ctx, stop := context.WithCancel(t.Context())
		y, starts, got, whole := restThenHop(hopLimits), 0, &tape{}, &tape{}
		start := y.Actors[0].Start
		y.Actors[0].Start = func(c *sim.Context, s *actorState, p *modelDefs) {
			if start(c, s, p); starts > 0 {
				stop()
			}
			starts++
		}
		out, err := node.Run(ctx, y.program(t, 1000*sim.Hour), node.Options{Regions: 2, Sink: got, StopWait: wait})
		if err != nil || !out.Interrupted || out.End < sim.Time(50*sim.Second) {
			t.Fatalf("waiting %v: %+v, %v", wait, out, err)
		}
		want := mustRun(t, restThenHop(hopLimits).program(t, sim.Duration(out.End)), node.Options{Sink: whole})
		if !slices.Equal(got.lines, whole.lines) || wait == 0 && out.Digest != want.Digest {
			t.Errorf("waiting %v: %d observations and digest %x, want %d and %x", wait, len(got.lines), out.Digest, len(whole.lines), want.Digest)
		}
	}
}

// Each generation walks for most of the time between two cuts, and leaves a child that publishes
// only after the next cut. So no entity that has published is ever outside its region at a cut.
func TestChildrenThatHaveNotPublishedChangeRegion(t *testing.T) {
	y := &script{Space: torus(100, 10), Limits: sim.Limits{Lookahead: sim.Millisecond, Range: 4, Speed: 1}}
	y.Child = actor{
		Start: func(c *sim.Context, _ *actorState, p *modelDefs) {
			p.cue.Schedule(c, 1050*sim.Millisecond-sim.Duration(c.Now())%sim.Second, 0)
		},
		Cue: func(c *sim.Context, s *actorState, p *modelDefs, walked int64) {
			if walked == 0 {
				c.Publish(sim.Motion{Start: c.Now(), From: c.Position(), Vel: sim.Vec{X: 1}, Stop: sim.Never})
				p.cue.Schedule(c, 850*sim.Millisecond, 1)
				return
			}
			sim.Spawn(c, p.kind, c.Position(), actorState{N: s.N + int64(len(c.Near(4, sim.AnyKind)))})
			c.Remove()
		},
	}
	y.Actors = []actor{y.Child}
	for i := range 100 { // stationary entities, whose events keep cuts on whole seconds
		y.Actors = append(y.Actors, actor{Pos: at(float64(i), 0),
			Start: func(c *sim.Context, _ *actorState, p *modelDefs) {
				c.Publish(sim.At(c.Position()))
				p.cue.Schedule(c, 0, 0)
			},
			Cue: func(c *sim.Context, _ *actorState, _ *modelDefs, _ int64) { c.Again(sim.Second) }})
	}
	want := mustRun(t, y.program(t, 60*sim.Second), node.Options{})
	compareOutcomes(t, "4 regions", mustRun(t, y.program(t, 60*sim.Second), node.Options{Regions: 4}), want)
}

// In an Earth space, each publication may be 2 m off. Here that adds up to a hundred times the
// declared speed.
func TestTheToleranceForRoundingCannotOutrunTheMargins(t *testing.T) {
	tier.Full(t)
	y := &script{
		Space:  sim.Space{Kind: sim.Earth, Dims: 3, Bounds: sim.Box{Max: at(0.1, 0.001)}},
		Limits: sim.Limits{Lookahead: sim.Millisecond, Range: 100, Speed: 1},
	}
	for i := range 40 {
		y.Actors = append(y.Actors, actor{Pos: at(float64(i)/400, 0), Start: func(c *sim.Context, _ *actorState, p *modelDefs) { p.cue.Schedule(c, 0, 0) },
			Cue: func(c *sim.Context, s *actorState, _ *modelDefs, _ int64) {
				c.Publish(sim.At(at(c.Position().X+float64(1-i%2*2)*1.9/metresPerDegree, 0)))
				s.N += int64(len(c.Near(100, sim.AnyKind)))
				c.Again(19 * sim.Millisecond)
			}})
	}
	want := mustRun(t, y.program(t, 15*sim.Second), node.Options{})
	compareOutcomes(t, "4 regions", mustRun(t, y.program(t, 15*sim.Second), node.Options{Regions: 4}), want)
}
