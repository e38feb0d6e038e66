package node_test

import (
	"encoding/binary"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// The tests of what is chosen run in a bubble, where handlers take no wall time unless they sleep.

// choosing returns the options of a run on two cores without a given number of regions.
func choosing() node.Options { return node.Options{Regions: 4, Workers: 2, ChooseRegions: true} }

func loadProgram(t testing.TB, end sim.Duration, setup func(b *sim.Builder)) *sim.Program {
	t.Helper()
	m := sim.Define(sim.Model{Name: "load"}, func(b *sim.Builder, _ *struct{}) error { setup(b); return nil })
	p, err := sim.NewProgram(m, &struct{}{}, sim.Space{}, 1, sim.Time(end))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// tickers returns the setup of n entities that act once a second: all at the same instant in the
// seconds that are dense, and otherwise each at its own. The lookahead is one tick.
func tickers[S any](n int, dense func(second int64) bool, act func(*sim.Context, *S)) func(*sim.Builder) {
	return func(b *sim.Builder) {
		b.SetLimits(sim.Limits{Lookahead: 1})
		k, tick := sim.DefineKind[S](b, "ticker", ""), sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		plan := func(c *sim.Context, s *S) {
			act(c, s)
			second := int64(c.Now())/int64(sim.Second) + 1
			at := sim.Time(sim.Second.Mul(second))
			if !dense(second) {
				at += sim.Time(10 * c.Self())
			}
			tick.Schedule(c, at.Sub(c.Now()), sim.None{})
		}
		sim.OnStart(k, plan)
		sim.Handle(k, tick, func(c *sim.Context, s *S, _ sim.None) { plan(c, s) })
		for range n {
			sim.Add(k, sim.Vec{}, *new(S))
		}
	}
}

func always(int64) bool                    { return true }
func never(int64) bool                     { return false }
func drawOne(c *sim.Context, s *[1]uint64) { s[0] += c.Rand().Uint64() }

func turns(n int) func(*sim.Builder) {
	return func(b *sim.Builder) {
		b.SetSteps(sim.Second, sim.AllAtOnce)
		k := sim.DefineKind[[1]uint64](b, "agent", "")
		sim.OnPhase(k, sim.DefinePhase(b, "turn"), drawOne)
		for range n {
			sim.Add(k, sim.Vec{}, [1]uint64{})
		}
	}
}

func TestRegionsFollowTheEventsPerLookahead(t *testing.T) {
	for _, c := range []struct {
		name             string
		setup            func(*sim.Builder)
		seconds          int64
		regions, changes int
		per              uint64
	}{
		{"distinct times", tickers(2000, never, drawOne), 12, 1, 1, 1},
		{"shared instants", tickers(6000, always, drawOne), 12, 4, 0, 6000},
		{"work for two", tickers(600, always, drawOne), 300, 2, 1, 600},
		{"busy later", tickers(2000, func(s int64) bool { return s > 8 }, drawOne), 250, 2, 2, 2000},
		{"quiet later", tickers(2000, func(s int64) bool { return s < 8 }, drawOne), 20, 1, 1, 1},
		{"too short", tickers(2000, never, drawOne), 2, 4, 0, 0},
		{"few turns", turns(400), 100, 1, 1, 400},
		{"many turns", turns(20_000), 5, 4, 0, 20_000},
	} {
		synctest.Test(t, func(t *testing.T) {
			end, o := sim.Second.Mul(c.seconds), choosing()
			o.Bins = 7
			got, want := mustRun(t, loadProgram(t, end, c.setup), o), mustRun(t, loadProgram(t, end, c.setup), node.Options{Bins: o.Bins})
			compareOutcomes(t, c.name, got, want)
			if ch := got.Choice; len(got.Regions) != c.regions || ch.Changes != c.changes || ch.PerLookahead != c.per {
				t.Errorf("%s: %d regions, %+v; want %d after %d changes, for %d events", c.name, len(got.Regions), *ch, c.regions, c.changes, c.per)
			}
			events, bins := uint64(0), make([]uint64, o.Bins)
			for _, r := range got.Regions {
				events += r.Events
				for i, n := range r.Bins {
					bins[i] += n
				}
			}
			if events != want.Events || !slices.Equal(bins, want.Regions[0].Bins) {
				t.Errorf("%s: the loads add up to %d, %v; want %d, %v", c.name, events, bins, want.Events, want.Regions[0].Bins)
			}
		})
	}
}

func TestSlowHandlersKeepTheirRegions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := choosing()
		o.Workers = 1 // a worker that spins would stop the bubble's clock
		slow := tickers(40, always, func(*sim.Context, *sim.None) { time.Sleep(100 * time.Microsecond) })
		if out := mustRun(t, loadProgram(t, 400*sim.Second, slow), o); len(out.Regions) != 4 || out.Choice.PerLookahead != 40 {
			t.Errorf("%d regions, %+v", len(out.Regions), *out.Choice)
		}
	})
}

// lossy does not encode all of its state, and cannot be loaded if it is broken.
type lossy struct {
	kept, lost uint64
	broken     bool
}

func (s *lossy) AppendState(dst []byte) []byte {
	if s.broken {
		dst = append(dst, 0)
	}
	return binary.LittleEndian.AppendUint64(dst, s.kept)
}

func (s *lossy) LoadState(data []byte) error {
	if len(data) != 8 {
		return errors.New("broken")
	}
	*s = lossy{kept: binary.LittleEndian.Uint64(data)}
	return nil
}

func TestAFaultyEncodingDoesNotReachResults(t *testing.T) {
	for _, broken := range []bool{false, true} {
		setup := tickers(1000, never, func(_ *sim.Context, s *[1]lossy) {
			s[0] = lossy{s[0].kept + s[0].lost, s[0].lost + 1, broken}
		})
		got := mustRun(t, loadProgram(t, 20*sim.Second, setup), choosing())
		compareOutcomes(t, fmt.Sprint("broken: ", broken), got, mustRun(t, loadProgram(t, 20*sim.Second, setup), node.Options{}))
		if len(got.Regions) != 1 {
			t.Errorf("broken: %t: %d regions, want 1", broken, len(got.Regions))
		}
	}
}

//simnode:race
func TestPausesAndCheckpointsSurviveAChangeOfRegions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const until = sim.Time(15 * sim.Second)
		program := func() *sim.Program { return loadProgram(t, 20*sim.Second, tickers(1000, never, drawOne)) }
		steer, s, o := make(chan node.Speed, 1), &memoryStore{}, choosing()
		o.Steer, o.Lens, o.Paused = steer, new(node.Lens), true
		o.Checkpoints = &node.Checkpoints{Every: sim.Second, Number: s.next, Save: func(k *node.Capture, _ []byte) error { return s.save(k, 0, false) }}
		go func() {
			for at := sim.Time(0); at <= until; at += sim.Time(sim.Second / 2) {
				steer <- node.Speed{Paused: true, Until: at + 1}
				synctest.Wait()
				if p, _ := o.Lens.Progress(); !p.Held || p.Now != at+1 {
					t.Errorf("paused until %v: %+v", at+1, p)
				}
			}
			if a, err := o.Lens.Look(node.Question{Regions: true}); err != nil || len(a.Regions) != 1 {
				t.Errorf("the look shows %+v, %v", a, err)
			}
			steer <- node.Speed{}
		}()
		want := mustRun(t, program(), node.Options{})
		compareOutcomes(t, "paused", mustRun(t, program(), o), want)
		for i, c := range s.taken[:15] {
			if c.at.Sub(0)/sim.Second != sim.Duration(i+1) {
				t.Errorf("checkpoint %d is at %v", i+1, c.at)
			}
			compareOutcomes(t, "resumed at "+c.at.String(), mustRun(t, program(), node.Options{Restore: s.restore(c)}), want)
		}
	})
}

// Random models change their regions and synchronization again and again, beside checkpoints and rollbacks.
func TestChangesOfRegionsLeaveResultsAlone(t *testing.T) {
	t.Parallel()
	changes := 0
	first, end := tier.Seeds(18)
	for seed := first; seed < end; seed++ {
		recipe := []func(uint64) *recipe{drawRecipe, drawLayeredRecipe, drawReachRecipe}[seed%3](seed)
		if recipe.program(t).Limits.Lookahead == 0 {
			continue
		}
		want, got, s, r := &tape{}, &tape{}, &memoryStore{}, sim.NewRand(seed, 9)
		one, failure := node.Run(t.Context(), recipe.program(t), node.Options{Sink: want, Trace: true, ChainLimit: chainLimit})
		o := choosing()
		o.Sink = got
		o.Trace = true
		o.ChainLimit = chainLimit
		o.Sync = lbts.Auto
		o.Checkpoints = &node.Checkpoints{
			Every: 3 * sim.Second, Number: s.next,
			Snapshot: func() ([]byte, error) { return []byte(strconv.Itoa(len(got.lines))), nil },
			Save: func(k *node.Capture, sink []byte) error {
				lines, _ := strconv.Atoi(string(sink))
				return s.save(k, lines, false)
			},
		}
		x := trial{t: t, recipe: recipe}
		x.drawPaging()
		out, err := node.RunRestless(t.Context(), recipe.programIn(t, x.paging), o, func() int {
			if x.paging != nil && r.Bernoulli(0.3) {
				runtime.GC() // frees any pages that a change has lost
			}
			return 1 + int(r.IntN(4))
		})
		if fmt.Sprint(err) != fmt.Sprint(failure) {
			t.Fatalf("seed %d: %v, want %v", seed, err, failure)
		}
		if changes += out.Choice.Changes; err != nil {
			continue
		}
		name := fmt.Sprint("seed ", seed)
		compareOutcomes(t, name, out, one)
		if i := firstDifference(got.lines, want.lines); i >= 0 || !slices.Equal(out.Warnings, one.Warnings) {
			t.Errorf("%s: observation %d differs, or the warnings: %q, want %q", name, i, out.Warnings, one.Warnings)
		}
		if len(s.taken) > 0 {
			from := s.restore(oneOf(&r, s.taken...))
			compareOutcomes(t, name+", resumed", mustRun(t, recipe.program(t), node.Options{Restore: from, ChainLimit: chainLimit}), one)
		}
	}
	if changes < int(end-first) {
		t.Errorf("only %d changes", changes)
	}
}
