package record

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"sort"
	"testing"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/results/sums"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// countingSeries are the series of countingProgram.
type countingSeries struct {
	plain   sim.Counter
	labeled sim.LabeledCounter
	keyed   sim.KeyedSeries
	sample  sim.Sample
	byLabel sim.LabeledSample
	byKey   sim.KeyedSeries
	levels  sim.KeyedSeries
	heads   sim.SummedGauge
}

// countingProgram has entities that count at each event, and also call extra.
func countingProgram(t *testing.T, extra func(*sim.Context, *countingSeries)) *sim.Program {
	m := sim.Define(sim.Model{Name: "counting"}, func(b *sim.Builder, _ *struct{}) error {
		bounds := sim.Box{Max: sim.Vec{X: 100, Y: 100}}
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: bounds})
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 1})
		s := &countingSeries{
			sim.DefineCounter(b, "plain", "", ""),
			sim.DefineLabeledCounter(b, "labeled", "", "", []string{"a", "b"}),
			sim.DefineKeyedSeries(b, sim.CounterSeries, "keyed", "", "", func(uint64) string { return "" }),
			sim.DefineSample(b, "sample", "", ""),
			sim.DefineLabeledSample(b, "by label", "", "", []string{"a", "b", "c"}),
			sim.DefineKeyedSeries(b, sim.SampleSeries, "by key", "", "", func(uint64) string { return "" }),
			sim.DefineKeyedSeries(b, sim.GaugeSeries, "levels", "", "", func(uint64) string { return "" }),
			sim.DefineSummedGauge(b, "heads", "", "", 700*sim.Millisecond),
		}
		kind := sim.DefineKind[sim.None](b, "meter", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		wait := func(c *sim.Context, _ *sim.None) {
			tick.Schedule(c, c.Rand().ExpDuration(sim.Second), sim.None{})
		}
		sim.OnStart(kind, wait)
		sim.Handle(kind, tick, func(c *sim.Context, _ *sim.None, _ sim.None) {
			n := int64(c.Rand().Uniform(-3, 9))
			s.sample.Observe(c, c.Rand().Uniform(0, 1))
			s.plain.Add(c, n)
			s.heads.Add(c, n-2)
			s.labeled.Add(c, int(n&1), n)
			s.keyed.Add(c, uint64(n&1), float64(n))
			s.byLabel.Observe(c, int(n&1), c.Rand().Uniform(-1, 1))
			s.byKey.Set(c, uint64(n)<<40, c.Rand().Uniform(0, 1e9))
			extra(c, s)
			wait(c, nil)
		})
		for i := range 100 {
			sim.Add(kind, sim.Vec{X: float64(i)}, sim.None{})
		}
		return nil
	})
	p, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, sim.Time(40*sim.Second))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// summedRegions stands for the regions of a process. It deals observations to them, and passes what
// their sums leave on to a recorder.
type summedRegions struct {
	sums *sums.Sums
	// waiting holds what the floor has not passed yet.
	waiting []sim.Observation
}

const testRegions = 4

func newSummedRegions(r sums.Recording) *summedRegions {
	return &summedRegions{sums: sums.New(r, sums.Process{Regions: testRegions, IsLocal: func(int) bool { return true }, Workers: 3})}
}

func (s *summedRegions) keep(obs []sim.Observation) {
	var regions [testRegions][]sim.Observation
	for _, o := range obs {
		regions[o.Entity%testRegions] = append(regions[o.Entity%testRegions], o)
	}
	for region, own := range regions {
		s.waiting = append(s.waiting, s.sums.Keep(region, own)...)
	}
}

// take returns what stands for the observations before the floor, in event order.
func (s *summedRegions) take(floor sim.Time, all bool) []sim.Observation {
	s.sums.Raise(floor)
	s.waiting = append(s.waiting, slices.Concat(s.sums.Take(all, parallel.Team{Workers: 2})...)...)
	sortAsEvents(s.waiting)
	n := sort.Search(len(s.waiting), func(i int) bool { return s.waiting[i].Time >= floor })
	due := s.waiting[:n:n]
	s.waiting = s.waiting[n:]
	return due
}

func sortAsEvents(obs []sim.Observation) {
	slices.SortFunc(obs, func(a, b sim.Observation) int {
		return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.Key, b.Key), cmp.Compare(a.Seq, b.Seq), cmp.Compare(a.Index, b.Index))
	})
}

// keptObservations is a sink that keeps copies.
type keptObservations []sim.Observation

func (k *keptObservations) Observe(obs []sim.Observation) error {
	for _, o := range obs {
		o.Row = bytes.Clone(o.Row)
		*k = append(*k, o)
	}
	return nil
}

// recordInRandomSteps records a run through sums whose regions are ahead of the floor by chance. The
// engine's steps depend on timing. It returns the share of the observations that reach the recorder.
func recordInRandomSteps(t *testing.T, r *Recorder, seed uint64) (share float64, err error) {
	var all keptObservations
	_, failure := node.Run(t.Context(), r.prog, node.Options{Regions: 1, Sink: &all})
	random, regions := rand.New(rand.NewPCG(seed, 0)), newSummedRegions(r.Summing(r))
	kept, received := 0, 0
	for floor := sim.Time(0); floor < r.prog.End && err == nil; {
		floor = floor.Add(sim.Duration(random.Int64N(int64(6 * sim.Second))))
		reached := floor.Add(sim.Duration(random.Int64N(int64(2 * sim.Second))))
		n := max(kept, sort.Search(len(all), func(i int) bool { return all[i].Time >= reached }))
		regions.keep(all[kept:n])
		if kept = n; floor < r.prog.End && random.IntN(3) == 0 {
			regions.sums.Raise(floor)
			continue
		}
		due := regions.take(floor, random.IntN(5) == 0)
		received += len(due)
		err = r.Observe(due)
	}
	return float64(received) / float64(len(all)), cmp.Or(err, failure)
}

// orderedStatistics is Statistics, but does not show the order in which a sample got its few values.
func orderedStatistics(r *Recorder) []byte {
	for _, s := range r.series {
		meters := []meter{total(s.meter)}
		if l, ok := s.meter.(*labeled); ok {
			meters = append(meters, l.each...)
		}
		for _, m := range meters {
			if values, ok := m.(*sample); ok {
				inOrder := values.quantiles.exact
				values.quantiles.exact = slices.Sorted(slices.Values(inOrder))
				defer func() { values.quantiles.exact = inOrder }()
			}
		}
	}
	return r.Statistics()
}

//simnode:race
func TestSummingChangesNoBit(t *testing.T) {
	late := func(c *sim.Context) bool { return c.Now() > sim.Time(25*sim.Second) }
	rarely := func(c *sim.Context) bool { return late(c) && c.Rand().Bernoulli(0.005) }
	for name, extra := range map[string]func(*sim.Context, *countingSeries){
		"whole numbers": func(*sim.Context, *countingSeries) {},
		"huge numbers": func(c *sim.Context, s *countingSeries) {
			s.labeled.Add(c, 0, 1<<44)
			if rarely(c) {
				s.plain.Add(c, 1<<54)
			}
		},
		"fractions": func(c *sim.Context, s *countingSeries) {
			if rarely(c) {
				s.keyed.Add(c, 0, 0.1)
			}
		},
		"too many keys": func(c *sim.Context, s *countingSeries) {
			if late(c) {
				s.keyed.Add(c, uint64(c.Now()), 1)
			}
		},
		"a rejected value": func(c *sim.Context, s *countingSeries) {
			if rarely(c) {
				s.sample.Observe(c, math.NaN())
			}
		},
		"a rejected level": func(c *sim.Context, s *countingSeries) {
			if rarely(c) {
				s.levels.Set(c, 0, math.Inf(1))
			}
		},
		"too many levels": func(c *sim.Context, s *countingSeries) {
			if late(c) {
				s.levels.Set(c, uint64(c.Now()), 1)
			}
		},
		"zeros with a sign": func(c *sim.Context, s *countingSeries) {
			s.byLabel.Observe(c, 2, math.Copysign(0, c.Rand().Uniform(-1, 9)))
		},
		"a stop": func(c *sim.Context, _ *countingSeries) {
			if rarely(c) {
				c.Stop()
			}
		},
		"a failure": func(c *sim.Context, _ *countingSeries) {
			if rarely(c) {
				panic("on purpose")
			}
		},
	} {
		t.Run(name, func(t *testing.T) { compareSummed(t, Options{Bins: 7}, 0, extra) })
	}
	t.Run("a warm-up that ends within a bin", func(t *testing.T) {
		compareSummed(t, Options{Bins: 7}, sim.Time(13*sim.Second), func(*sim.Context, *countingSeries) {})
	})
}

func TestOneProcessSumsNothingThatItMustKeep(t *testing.T) {
	p := countingProgram(t, nil)
	r, err := New(p, Options{Level: Summary, Dir: t.TempDir(), Resumable: true, Rebin: true})
	noError(t, err)
	defer mustClose(t, r)
	if r.Summing(r) != nil {
		t.Error("values that a later end needs are summed")
	}
	if r, err = New(p, Options{}); err != nil || r.Summing(new(keptObservations)) != nil {
		t.Errorf("values for another sink are summed; error %v", err)
	}
}

func compareSummed(t *testing.T, o Options, warmUp sim.Time, extra func(*sim.Context, *countingSeries)) {
	start := func() *Recorder {
		o.Dir = t.TempDir()
		p := countingProgram(t, extra)
		p.WarmUp, p.ByLabel = warmUp, []string{"labeled", "by key"}
		r, err := New(p, o)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { mustClose(t, r) })
		r.SetWorkers(t.Context(), 3)
		return r
	}
	want := start()
	want.SetWorkers(t.Context(), 1)
	_, wantErr := node.Run(t.Context(), want.prog, node.Options{Regions: 1, Sink: want})
	check := func(layout string, got *Recorder, err error) {
		if fmt.Sprint(err) != fmt.Sprint(wantErr) || !bytes.Equal(orderedStatistics(got), orderedStatistics(want)) {
			t.Errorf("%s: the statistics differ; error %v, want %v", layout, err, wantErr)
		}
	}
	for seed := range uint64(4) {
		r := start()
		share, err := recordInRandomSteps(t, r, seed)
		check(fmt.Sprint("seed ", seed), r, err)
		if share > 0.7 {
			t.Errorf("seed %d: %.2f of the observations reach the recorder", seed, share)
		}
	}
	for _, sync := range []lbts.Sync{lbts.Conservative, lbts.Speculative} {
		r := start()
		layout := node.Options{Regions: 5, Workers: 2, Sync: sync, Sink: r, Reducer: r}
		_, err := node.Run(t.Context(), r.prog, layout)
		check(fmt.Sprint(sync), r, err)
	}
}

func TestMemberKnowsOfFractionsFromBeforeAResume(t *testing.T) {
	for _, v := range []float64{3, 0.5, 1 << 53} {
		p := summingProgram(1000)
		r, err := New(p, Options{})
		noError(t, err)
		noError(t, r.Observe([]sim.Observation{{Value: v}}))
		adder, err := NewAdder(p, Options{}, 1)
		noError(t, err)
		if adder.CountRecorded(r); adder.IsExact() != (v == 3) || newSummedRegions(r.Summing(r)).sums.IsInexact() == (v == 3) {
			t.Errorf("after %v: exact is %v", v, adder.IsExact())
		}
	}
}

func TestLeastRanksLeaveThePlacesAsTheyAre(t *testing.T) {
	sample := func(regions int) []sim.Vec {
		// So many observations make the regions wait for a delivery.
		p := countingProgram(t, func(c *sim.Context, s *countingSeries) {
			for range 90 {
				s.plain.Add(c, 1)
			}
		})
		r, err := New(p, Options{Places: true})
		if err != nil {
			t.Fatal(err)
		}
		o := node.Options{Regions: regions, Sink: r, Places: true}
		if regions > 1 {
			o.Reducer = r
		}
		if _, err := node.Run(t.Context(), p, o); err != nil {
			t.Fatal(err)
		}
		positions, _ := r.Places(0)
		return positions
	}
	if got, want := sample(6), sample(1); !slices.Equal(got, want) || len(want) < 500 {
		t.Errorf("got %d places, want the same %d as in one region, and at least 500",
			len(got), len(want))
	}
}

func TestRecordingEndsAtARejectedObservation(t *testing.T) {
	finish := func(reached sim.Time) string {
		p := &sim.Program{End: 100, Series: []*sim.SeriesInfo{{Name: "level", Kind: sim.GaugeSeries}}}
		r, err := New(p, Options{Bins: 10})
		noError(t, err)
		if r.Observe([]sim.Observation{{Time: 10, Value: 4}, {Time: 30, Value: math.NaN()}}) == nil {
			t.Fatal("NaN is accepted")
		}
		noError(t, r.Finish(reached))
		return fmt.Sprint(r.Stats(0))
	}
	if got, want := finish(80), finish(30); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
