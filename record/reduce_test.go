package record

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"testing"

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
			s.labeled.Add(c, int(n&1), n)
			s.keyed.Add(c, uint64(n&1), float64(n))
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

// periodSink deals the observations of a run to regions, and has a recorder reduce them in periods
// of a fixed size. The engine's periods depend on timing.
type periodSink struct {
	*Recorder
	obs     []sim.Observation
	reduced int
}

func (s *periodSink) Observe(obs []sim.Observation) error {
	for _, o := range obs {
		o.Row = bytes.Clone(o.Row)
		o.Index = uint32(len(s.obs))
		s.obs = append(s.obs, o)
		if len(s.obs) < 1000 {
			continue
		}
		if err := s.endPeriod(); err != nil {
			return err
		}
	}
	return nil
}

func (s *periodSink) endPeriod() error {
	regions := make([][]sim.Observation, 5) // the last one stays empty
	for _, o := range s.obs {
		regions[o.Entity%4] = append(regions[o.Entity%4], o)
	}
	s.Reduce(regions)
	rest := slices.Concat(regions...)
	slices.SortFunc(rest, func(a, b sim.Observation) int { return cmp.Compare(a.Index, b.Index) })
	s.reduced += len(s.obs) - len(rest)
	s.obs = nil
	return s.Recorder.Observe(rest)
}

//simnode:race
func TestReducingChangesNoBit(t *testing.T) {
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
		"a failure": func(c *sim.Context, _ *countingSeries) {
			if rarely(c) {
				panic("on purpose")
			}
		},
	} {
		t.Run(name, func(t *testing.T) { compareReduced(t, Options{Bins: 7}, 0, extra) })
	}
	t.Run("a warm-up that ends within a bin", func(t *testing.T) {
		compareReduced(t, Options{Bins: 7}, sim.Time(13*sim.Second), func(*sim.Context, *countingSeries) {})
	})
	t.Run("rebin", func(t *testing.T) {
		o := Options{Level: Summary, Resumable: true, Rebin: true}
		compareReduced(t, o, 0, func(*sim.Context, *countingSeries) {})
	})
}

func compareReduced(t *testing.T, o Options, warmUp sim.Time, extra func(*sim.Context, *countingSeries)) {
	start := func() *Recorder {
		o.Dir = t.TempDir()
		p := countingProgram(t, extra)
		p.WarmUp = warmUp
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
		if (err == nil) != (wantErr == nil) || !bytes.Equal(got.Statistics(), want.Statistics()) {
			t.Errorf("%s: the statistics differ; error %v, want %v", layout, err, wantErr)
		}
	}
	periods := &periodSink{Recorder: start()}
	_, err := node.Run(t.Context(), periods.prog, node.Options{Regions: 1, Sink: periods})
	check("periods", periods.Recorder, errors.Join(err, periods.endPeriod()))
	if o.Rebin && periods.reduced > 0 || !o.Rebin && periods.reduced < 4000 {
		t.Errorf("%d increments are reduced, want none with Rebin, and otherwise at least 4000",
			periods.reduced)
	}
	checkSubtotals(t, start, want, wantErr)
	for _, sync := range []lbts.Sync{lbts.Conservative, lbts.Speculative} {
		r := start()
		// New keys would keep a short run from reducing anything.
		for _, key := range want.series[2].meter.(*labeled).keys[:2] {
			r.series[2].meter.(*labeled).labelFor(key)
		}
		layout := node.Options{Regions: 5, Workers: 2, Sync: sync, Sink: r, Reducer: r}
		_, err := node.Run(t.Context(), r.prog, layout)
		check(fmt.Sprint(sync), r, err)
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
