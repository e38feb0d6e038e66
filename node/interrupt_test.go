package node_test

import (
	"context"
	"fmt"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// costlyProgram returns a program of n entities that each handle an event every step from 1 s on.
// cost gives the wall time of an event.
func costlyProgram(t testing.TB, n int, step, end sim.Duration, cost func(i int, at sim.Time) time.Duration) *sim.Program {
	y := &script{Limits: sim.Limits{Lookahead: sim.Second}}
	for i := range n {
		y.Actors = append(y.Actors, actor{
			Start: func(c *sim.Context, _ *actorState, p *modelDefs) { p.cue.Schedule(c, sim.Second, 0) },
			Cue: func(c *sim.Context, _ *actorState, _ *modelDefs, _ int64) {
				time.Sleep(cost(i, c.Now()))
				c.Again(step)
			}})
	}
	return y.program(t, end)
}

func free(int, sim.Time) time.Duration { return 0 }

// interruptAfter runs a program under a fake clock, interrupts it and returns how long it then took
// to end.
func interruptAfter(t *testing.T, after time.Duration, p *sim.Program, o node.Options) (*node.Outcome, time.Duration) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), after)
	defer cancel()
	start := time.Now()
	out, err := node.Run(ctx, p, o)
	if err != nil || !out.Interrupted {
		t.Fatalf("%+v, %v", out, err)
	}
	return out, time.Since(start) - after
}

// TestInterruptIsPrompt checks that checkpoints, progress and the interrupt take effect on time,
// and that all regions end at the same simulated time.
func TestInterruptIsPrompt(t *testing.T) {
	// With a processor of its own, an idle worker would spin before each step of the fake clock.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	for name, c := range map[string]struct {
		step sim.Duration
		cost func(i int, at sim.Time) time.Duration
	}{
		"uneven regions crawl within one lookahead": {1, func(i int, _ sim.Time) time.Duration { return time.Duration(1+i*i) * time.Millisecond / 4 }},
		"expensive handlers":                        {sim.Second, func(int, sim.Time) time.Duration { return 20 * time.Millisecond }},
		"handlers turn expensive": {sim.Second, func(_ int, at sim.Time) time.Duration {
			return 20 * time.Millisecond * time.Duration(min(at/sim.Time(sim.Minute), 1))
		}},
	} {
		for _, regions := range []int{1, 2, 5} {
			t.Run(fmt.Sprint(name, "/", regions), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					s, saved, shown := &memoryStore{}, time.Now(), map[uint64]bool{}
					due := func() bool {
						if time.Since(saved) < time.Second {
							return false
						}
						saved = time.Now()
						return true
					}
					out, took := interruptAfter(t, 3900*time.Millisecond, costlyProgram(t, 5, c.step, sim.Day, c.cost), node.Options{
						Regions: regions, Workers: regions, Progress: func(p node.Progress) { shown[p.Events] = true },
						Checkpoints: &node.Checkpoints{Final: true, Due: due, Number: s.next,
							Save: func(k *node.Capture, _ []byte) error { return s.save(k, 0, false) }},
					})
					if took > 300*time.Millisecond || len(s.taken) != 4 || len(shown) < 35 {
						t.Errorf("it ends after %v, with %d checkpoints and %d steps of progress", took, len(s.taken), len(shown))
					}
					if want := mustRun(t, costlyProgram(t, 5, c.step, sim.Duration(out.End), free), node.Options{}); out.Digest != want.Digest {
						t.Errorf("digest %x at %v, a run that ends there has %x", out.Digest, out.End, want.Digest)
					}
				})
			})
		}
	}
}

// TestInterruptWithinALongInstant checks that an interrupted run does not finish the many events at
// one simulated time, and records exactly those before it.
//
//simnode:race
func TestInterruptWithinALongInstant(t *testing.T) {
	const n, cost, wait = 2000, 20 * time.Millisecond, 100 * time.Millisecond
	for _, regions := range []int{1, 2, 5} {
		synctest.Test(t, func(t *testing.T) {
			got, want := &tape{}, &tape{}
			p := costlyProgram(t, n, sim.Second, sim.Day, func(_ int, at sim.Time) time.Duration { return cost * time.Duration(at/sim.Time(3*sim.Second)) })
			out, took := interruptAfter(t, time.Second, p, node.Options{Regions: regions, Workers: 2, StopWait: wait, Sink: got, Trace: true})
			if took > wait+cost || out.End != sim.Time(3*sim.Second) {
				t.Errorf("%d regions end at %v after %v", regions, out.End, took)
			}
			mustRun(t, costlyProgram(t, n, sim.Second, 3*sim.Second, free), node.Options{Sink: want, Trace: true})
			if len(got.lines) != len(want.lines) || firstDifference(got.lines, want.lines) >= 0 {
				t.Errorf("%d regions: %d observations, want %d", regions, len(got.lines), len(want.lines))
			}
		})
	}
}

// TestHorizonKeepsWorkersBusy checks that expensive events at different times still run in
// parallel.
func TestHorizonKeepsWorkersBusy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		y := &script{Limits: sim.Limits{Lookahead: sim.Hour}}
		for i := range sim.Duration(4) {
			y.Actors = append(y.Actors, actor{
				Start: func(c *sim.Context, _ *actorState, p *modelDefs) { p.cue.Schedule(c, (1+i)*sim.Second, 0) },
				Cue: func(c *sim.Context, _ *actorState, _ *modelDefs, _ int64) {
					time.Sleep(200 * time.Millisecond)
					c.Again(4 * sim.Second)
				}})
		}
		start := time.Now()
		mustRun(t, y.program(t, 1000*sim.Second), node.Options{Regions: 4, Workers: 4})
		if took := time.Since(start); took > 58*time.Second {
			t.Errorf("200 s of work take %v on 4 workers", took)
		}
	})
}
