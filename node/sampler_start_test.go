package node_test

import (
	"errors"
	"runtime/debug"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

// nests has 100 entities that call start, and then 900 of another kind. hatch spawns 4 kB.
func nests(start func(hatch func())) func(*sim.Builder) {
	return func(b *sim.Builder) {
		nest, chick := sim.DefineKind[sim.None](b, "nest", ""), sim.DefineKind[[4096]byte](b, "chick", "")
		tree := sim.DefineKind[sim.None](b, "tree", "")
		sim.OnStart(nest, func(c *sim.Context, _ *sim.None) {
			start(func() { sim.Spawn(c, chick, sim.Vec{}, [4096]byte{}) })
		})
		sim.OnStart(tree, func(*sim.Context, *sim.None) {})
		for range 100 {
			sim.Add(nest, sim.Vec{}, sim.None{})
		}
		for range 900 {
			sim.Add(tree, sim.Vec{}, sim.None{})
		}
	}
}

// founder returns the setup of a swarm in 64 blocks, which doubles in each step that grows. The
// turn of each agent takes a wall time, and the run stops after 550 steps.
func founder(grows func(step int64) bool, turn time.Duration) func(*sim.Builder) {
	return func(b *sim.Builder) {
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1000, Y: 1000}}})
		b.SetSteps(sim.Second, sim.AllAtOnce)
		b.SetStopEvery(550 * sim.Second)
		step := func(t *swarm.Turn[bool], _ *swarm.Agent[bool]) {
			time.Sleep(turn)
			t.Context().Stop()
			if grows(t.Context().Step()) {
				t.Spawn(0, sim.Vec{X: t.Rand().Uniform(0, 1000), Y: t.Rand().Uniform(0, 1000)}, true)
			}
		}
		kinds := []swarm.Kind[bool]{{Name: "cell", Count: 1, Step: step}}
		if _, err := swarm.Define(b, swarm.Spec[bool]{Name: "cells", Sight: 1, Blocks: 64, Kinds: kinds}); err != nil {
			panic(err)
		}
	}
}

// hoarder has one entity whose state grows by so many bytes each second, which takes a wall time.
func hoarder(bytes int, wall time.Duration) func(*sim.Builder) {
	return tickers(1, always, func(_ *sim.Context, s *struct{ Hoard [][]byte }) {
		time.Sleep(wall)
		s.Hoard = append(s.Hoard, make([]byte, bytes))
	})
}

func TestASampleObeysItsTimeDuringTheStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		_, err := sampleOf(t, sampledProgram(t, sim.Hour, nests(func(hatch func()) {
			hatch()
			time.Sleep(210 * time.Millisecond)
		})), 2*time.Second)
		want := forecast.Unstarted{Reason: node.ErrSampleTooShort, InStart: true, Share: 0.1, Spawned: 10}
		if got, _ := errors.AsType[*forecast.Unstarted](err); got == nil || *got != want {
			t.Errorf("got %#v, want %#v", err, want)
		}
		if took := time.Since(began); took > 2100*time.Millisecond {
			t.Errorf("the sample took %v", took)
		}

		began = time.Now()
		_, err = sampleOf(t, sampledProgram(t, sim.Hour, nests(func(func()) { time.Sleep(time.Minute) })), 2*time.Second)
		if took := time.Since(began); !errors.Is(err, node.ErrSampleTooShort) || took > 3*time.Second {
			t.Errorf("with a handler that takes a minute, got %v after %v", err, took)
		}
		time.Sleep(time.Hour) // for the handler that was left behind
	})
}

func sampleInLittleRoom(t *testing.T, setup func(*sim.Builder)) (*forecast.Sample, error) {
	s, err := node.NewSampler(t.Context(), sampledProgram(t, sim.Hour, setup), node.Options{})
	if err != nil {
		t.Fatal(err)
	}
	debug.FreeOSMemory()
	s.LimitRoom(16 << 20)
	return s.Run(t.Context(), time.Hour)
}

//simnode:race
func TestASampleEndsWhenTheMemoryRunsOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, err := sampleInLittleRoom(t, nests(func(hatch func()) {
			for i := range 50_000 {
				if hatch(); i%100 == 0 {
					time.Sleep(time.Millisecond)
				}
			}
			panic("one handler has spawned 200 MB")
		}))
		u, _ := errors.AsType[*forecast.Unstarted](err)
		if !errors.Is(err, footprint.ErrFull) || u.Share != 0.01 || u.Spawned < 1000 || u.Spawned > 10_000 {
			t.Errorf("got %v: %#v", err, u)
		}
	})
}

func TestASampleSaysWhatWasStillGrowing(t *testing.T) {
	for want, setup := range map[string]func(*sim.Builder){
		"agents":             founder(func(int64) bool { return true }, time.Millisecond),
		"":                   founder(func(step int64) bool { return step < 7 }, 100*time.Microsecond),
		"kilobytes of state": hoarder(1000, time.Millisecond),
		"entities": func(b *sim.Builder) {
			k := sim.DefineKind[sim.None](b, "child", "")
			tickers(1, always, func(c *sim.Context, _ *sim.None) {
				time.Sleep(time.Millisecond)
				sim.Spawn(c, k, sim.Vec{}, sim.None{})
			})(b)
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			s, err := sampleOf(t, sampledProgram(t, sim.Day, setup), 500*time.Millisecond)
			if err != nil {
				t.Fatal(err)
			}
			if got, _ := s.StillGrowing(); got.What != want {
				t.Errorf("got %+v, want %q", got, want)
			}
			if last := s.Periods[len(s.Periods)-1]; want == "" && (last.Agents != 128 || last.Holders != 64) {
				t.Errorf("got %+v, want 128 agents in 64 blocks", last.Population)
			}
		})
	}
}

func TestASwarmThatSuddenlyGrowsGetsItsRegionsBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := choosing()
		o.Workers = 1 // a worker that spins would stop the bubble's clock
		// The regular reviews come after 512 and 1,024 steps.
		setup := founder(func(step int64) bool { return step >= 520 && step < 530 }, 20*time.Microsecond)
		got := mustRun(t, loadProgram(t, 10*sim.Day, setup), o)
		compareOutcomes(t, "growth", got, mustRun(t, loadProgram(t, 10*sim.Day, setup), node.Options{}))
		if ch := got.Choice; len(got.Regions) != 4 || ch.Changes != 2 || ch.At > sim.Time(540*sim.Second) {
			t.Errorf("%d regions, %+v", len(got.Regions), *ch)
		}
	})
}
