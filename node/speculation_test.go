package node_test

import (
	"fmt"
	"maps"
	"math"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
	"unsafe"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// hashedTape is a cheaper tape, which tells only whether observations differ.
type hashedTape struct{ hash uint64 }

func (s *hashedTape) Observe(obs []sim.Observation) error {
	for i := range obs {
		o := &obs[i]
		s.hash = sim.Digest(sim.Digest(s.hash, uint64(o.Time), o.Key), o.Seq^uint64(o.Series)<<48, math.Float64bits(o.Value))
		s.hash = sim.DigestBytes(s.hash, o.Row)
	}
	return nil
}

// TestRandomModelsSpeculate compares windows of any length with one region. It leaves out the
// reference, checkpoints and clusters, so that SIMNODE_SEEDS=0-100000 takes minutes.
func TestRandomModelsSpeculate(t *testing.T) {
	t.Parallel()
	speculateOnSeeds(t, 150, func(r *sim.Rand) func() *sim.Program {
		p := &recipe{}
		for p.Limits.Lookahead == 0 || p.Layers != nil {
			p = oneOf(r, drawRecipe, drawRecipe, drawReachRecipe, drawGrowingRecipe)(r.Uint64() >> 1)
		}
		p.Entities, p.End = min(p.Entities+1, 24), min(p.End, sim.Time(8*sim.Second))
		return func() *sim.Program { return p.program(t) }
	})
}

// speculateOnSeeds returns the error of the last model that has broken a rule.
func speculateOnSeeds(t *testing.T, seeds uint64, draw func(r *sim.Rand) func() *sim.Program) (failure error) {
	var all lbts.Speculation
	first, end := tier.Seeds(seeds)
	for seed := first; seed < end; seed++ {
		r := new(sim.NewRand(seed, 8))
		program := draw(r)
		answer := func(o node.Options) string {
			sink := new(hashedTape)
			o.Sink, o.ChainLimit = sink, chainLimit
			out, err := node.Run(t.Context(), program(), o)
			if err != nil {
				failure = err
				return fmt.Sprint(sink.hash, err)
			}
			all = all.Plus(out.Speculation)
			return fmt.Sprint(sink.hash, out.Digest, out.Events, out.Dropped, out.End, out.Warnings)
		}
		o := node.Options{Regions: oneOf(r, 2, 3, 4, 7), Workers: oneOf(r, 1, 1, 2), Sync: lbts.Speculative}
		o.Freedom.Windows = seed % 8 * seed
		if got, want := answer(o), answer(node.Options{}); got != want {
			t.Fatalf("seed %d in %d regions: %s\nwant %s", seed, o.Regions, got, want)
		}
	}
	if t.Logf("%+v", all); end-first >= 50 && min(all.Kept, all.Undone) < all.Rounds/4 {
		t.Error("the seeds must keep and undo events")
	}
	return failure
}

// warned returns a model in which entity 1 calls fail at 2 s, unless entity 2 has warned it. One
// worker runs the region of entity 1 first, and so too early.
func warned(t *testing.T, warns bool, fail func()) *sim.Program {
	return loadProgram(t, 10*sim.Second, func(b *sim.Builder) {
		b.SetLimits(sim.Limits{Lookahead: 1})
		k := sim.DefineKind[bool](b, "post", "")
		idle, act := sim.DefineEvent[sim.None](b, "idle", sim.Planned), sim.DefineEvent[sim.None](b, "act", sim.Planned)
		warn := sim.DefineEvent[sim.None](b, "warn", sim.Planned)
		sim.Handle(k, idle, func(c *sim.Context, _ *bool, _ sim.None) { c.Again(sim.Millisecond) })
		sim.Handle(k, warn, func(_ *sim.Context, isWarned *bool, _ sim.None) { *isWarned = true })
		sim.Handle(k, act, func(c *sim.Context, isWarned *bool, _ sim.None) {
			if c.Self() == 2 && warns {
				warn.Send(c, 1, 1, sim.None{})
			} else if c.Self() == 1 && !*isWarned {
				fail()
			}
		})
		act.Init(b, sim.Add(k, sim.Vec{}, false), sim.Time(2*sim.Second), sim.None{})
		act.Init(b, sim.Add(k, sim.Vec{}, false), sim.Time(2*sim.Second)-2, sim.None{})
		idle.Init(b, 2, 7, sim.None{})
	})
}

func TestAHandlerThatFailsTooEarlyHasNotFailed(t *testing.T) {
	for reason, end := range map[string]func(){"panicked: unwarned": func() { panic("unwarned") }, "exited its goroutine": runtime.Goexit} {
		for workers := 1; workers <= 2; workers++ {
			var calls atomic.Int32
			fail := func() { calls.Add(1); end() }
			o := node.Options{Regions: 2, Workers: workers, Sync: lbts.Speculative}
			compareOutcomes(t, reason, mustRun(t, warned(t, true, fail), o), mustRun(t, warned(t, true, fail), node.Options{}))
			if workers == 1 && calls.Load() == 0 {
				t.Errorf("%s: the handler never ran too early", reason)
			}
			if _, err := node.Run(t.Context(), warned(t, false, fail), o); err == nil || !strings.Contains(err.Error(), reason) {
				t.Errorf("without a warning, %d workers end with %v, want %q", workers, err, reason)
			}
		}
	}
}

// allowing adds the declaration to a setup.
func allowing(setup func(*sim.Builder)) func(*sim.Builder) {
	return func(b *sim.Builder) {
		b.AllowSpeculation()
		setup(b)
	}
}

// holding returns a handler that changes one byte of a table.
func holding(size int64) func(*sim.Context, *[]byte) {
	return func(c *sim.Context, table *[]byte) {
		if len(*table) == 0 {
			*table = make([]byte, size)
		}
		(*table)[c.Rand().IntN(size)]++
	}
}

// meters returns the setup of 1,000 entities that act at random, and then tell another entity with
// the given probability.
func meters[S any](tells float64, act func(*sim.Context, *S)) func(*sim.Builder) {
	const count, pause = 1000, 200 * sim.Second
	return func(b *sim.Builder) {
		b.SetLimits(sim.Limits{Lookahead: sim.Microsecond})
		k := sim.DefineKind[S](b, "meter", "")
		call := sim.DefineEvent[sim.None](b, "call", sim.Planned)
		ring := sim.DefineEvent[sim.None](b, "ring", sim.Planned)
		sim.OnStart(k, func(c *sim.Context, _ *S) { call.Schedule(c, c.Rand().ExpDuration(pause), sim.None{}) })
		sim.Handle(k, ring, func(*sim.Context, *S, sim.None) {})
		sim.Handle(k, call, func(c *sim.Context, s *S, _ sim.None) {
			act(c, s)
			if c.Rand().Bernoulli(tells) {
				ring.Send(c, sim.EntityID(1+c.Rand().IntN(count)), sim.Microsecond, sim.None{})
			}
			c.Again(c.Rand().ExpDuration(pause))
		})
		for range count {
			sim.Add(k, sim.Vec{}, *new(S))
		}
	}
}

func TestUndoRestoresTheSpareCapacityOfASlice(t *testing.T) {
	t.Parallel()
	setup := meters(0.2, func(c *sim.Context, bySecond *[]int64) {
		second := int64(c.Now().Seconds())
		*bySecond = lengthen(*bySecond, second+1-int64(len(*bySecond)))
		(*bySecond)[second]++
	})
	out := mustRun(t, loadProgram(t, sim.Hour, setup), node.Options{Regions: 2, Workers: 1, Sync: lbts.Speculative})
	calls := int64(0)
	out.States(func(_ sim.EntityID, _ uint16, state unsafe.Pointer) bool {
		for _, n := range *(*[]int64)(state) {
			calls += n
		}
		return true
	})
	if calls != 18_096 || out.Speculation.Undone == 0 {
		t.Errorf("%d calls with %+v, want 18,096 and some undone events", calls, out.Speculation)
	}
}

func TestAStateTooLargeToSaveNeverRunsTooEarly(t *testing.T) {
	calls := func(o node.Options) (n int) {
		setup := meters(0.2, func(c *sim.Context, table *[]byte) {
			if len(*table) > 0 {
				n++
			} else if c.Self()%100 == 0 {
				*table = make([]byte, 1, 1<<20)
			}
		})
		mustRun(t, loadProgram(t, sim.Hour, setup), o)
		return n
	}
	got := calls(node.Options{Regions: 2, Workers: 1, Sync: lbts.Speculative})
	if want := calls(node.Options{}); got != want || want == 0 {
		t.Errorf("%d calls with large states, want %d", got, want)
	}
}

func TestAModelWithoutTheDeclarationOnlyLearnsWhetherSpeculationWouldPay(t *testing.T) {
	for _, c := range []struct {
		name  string
		setup func(*sim.Builder)
		end   sim.Duration
		pays  bool
	}{
		{"rare messages", meters(0.005, drawOne), 3 * sim.Hour, true},
		{"large states", meters(0.005, holding(20<<10)), 3 * sim.Hour, false},
		{"frequent messages", meters(1, drawOne), sim.Hour, false},
		{"full lookaheads", tickers(1200, always, drawOne), sim.Minute, false},
		{"nothing can be undone", meters(0, func(*sim.Context, *lossy) {}), sim.Hour, false},
	} {
		for _, chooses := range tier.Pick([]bool{true}, []bool{true, false}) {
			synctest.Test(t, func(t *testing.T) {
				o := node.Options{Regions: 2, Workers: 2, Sync: lbts.Auto, ChooseRegions: chooses}
				out := mustRun(t, loadProgram(t, c.end, c.setup), o)
				if out.Speculation.Rounds > 0 || out.SpeculationWouldPay != c.pays {
					t.Errorf("%s in %d regions: %+v; speculation would pay: %t, "+
						"want no rounds and %t",
						c.name, len(out.Regions), out.Speculation, out.SpeculationWouldPay, c.pays)
				}
			})
		}
	}
}

func TestTheRunChoosesItsSynchronization(t *testing.T) {
	chatter := func(c *sim.Context, _ *lossy) { c.Rand().Uint64() }
	for i, c := range []struct {
		name         string
		setup        func(*sim.Builder)
		fixed        bool
		regions      int
		tried, stays bool
	}{
		{"distinct times", tickers(2000, never, drawOne), false, 2, true, true},
		{"given regions", tickers(2000, never, drawOne), true, 4, true, true},
		{"shared instants", tickers(1200, always, drawOne), false, 2, false, false},
		{"busy later", tickers(2000, func(s int64) bool { return s > 12 }, drawOne), true, 4, true, false},
		{"nothing can be undone", tickers(2000, never, chatter), false, 1, true, false},
		{"states that take long to save", tickers(200, never, holding(30<<10)), true, 4, true, false},
		{"such states in chosen regions", tickers(400, never, holding(30<<10)), false, 1, true, false},
		{"states too large to save", tickers(200, never, holding(100<<10)), true, 4, true, false},
		{"turns", turns(400), false, 1, false, false},
	} {
		if tier.IsReduced() && i%4 != 0 {
			continue
		}
		synctest.Test(t, func(t *testing.T) {
			end, o := 60*sim.Second, choosing()
			o.Sync = lbts.Auto
			o.ChooseRegions = !c.fixed
			o.Bins = 7
			got := mustRun(t, loadProgram(t, end, allowing(c.setup)), o)
			want := mustRun(t, loadProgram(t, end, c.setup), node.Options{Bins: o.Bins})
			compareOutcomes(t, c.name, got, want)
			if len(got.Regions) != c.regions || got.Speculation.Rounds > 0 != c.tried || got.Speculative != c.stays {
				t.Errorf("%s: %d regions, %+v, speculative at the end: %t; "+
					"want %d regions, any rounds: %t, at the end: %t",
					c.name, len(got.Regions), got.Speculation, got.Speculative, c.regions, c.tried, c.stays)
			}
			bins := make([]uint64, o.Bins)
			for _, r := range got.Regions {
				for i, n := range r.Bins {
					bins[i] += n
				}
			}
			if !slices.Equal(bins, want.Regions[0].Bins) {
				t.Errorf("%s: the loads add up to %v, want %v", c.name, bins, want.Regions[0].Bins)
			}
		})
	}
}

// These regions are large enough for the pipeline, and for days that follow the events.
func TestLargeRegionsSpeculate(t *testing.T) {
	t.Parallel()
	program := func() *sim.Program { return pholdWithLookahead(t, 41_000, sim.Microsecond, 3*sim.Second) }
	got := mustRun(t, program(), node.Options{Regions: 2, Sync: lbts.Speculative})
	if compareOutcomes(t, "PHOLD", got, mustRun(t, program(), node.Options{})); got.Speculation.Kept < got.Events/2 {
		t.Errorf("got %+v for %d events, want at least half of them kept",
			got.Speculation, got.Events)
	}
}

func TestASlowEventIsUndoneAtMostOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		calls := map[sim.Time]int{}
		setup := meters(1, func(c *sim.Context, _ *int) {
			if c.Self() == 1 || c.Self() == 51 {
				calls[c.Now()]++
				time.Sleep(time.Second)
			}
		})
		mustRun(t, loadProgram(t, 5*sim.Minute, setup), node.Options{Regions: 20, Workers: 1, Sync: lbts.Speculative})
		if most := slices.Max(slices.Collect(maps.Values(calls))); most != 2 {
			t.Errorf("a slow event ran %d times, want 2", most)
		}
	})
}
