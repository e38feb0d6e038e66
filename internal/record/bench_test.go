package record

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/sim"
)

func BenchmarkEvents(b *testing.B) {
	for name, o := range map[string]Options{
		"csv": {CSV: true}, "parquet": {Parquet: true}, "csv resumable": {CSV: true, Resumable: true}, "parquet resumable": {Parquet: true, Resumable: true},
	} {
		b.Run(name, func(b *testing.B) {
			o.Level, o.Dir = Raw, b.TempDir()
			r, err := New(program(b, 1e15), o)
			if err != nil {
				b.Fatal(err)
			}
			obs := []sim.Observation{{Series: sim.TraceSeries}}
			b.ReportAllocs()
			for i := range b.N {
				obs[0].Time += 977
				obs[0].Key, obs[0].Seq, obs[0].Entity = uint64(i*7919%50000), uint64(i)<<16, sim.EntityID(i*104729%50000)
				if err := r.Observe(obs); err != nil {
					b.Fatal(err)
				}
			}
			if err := r.Finish(1e15); err != nil {
				b.Fatal(err)
			}
		})
	}
}

func BenchmarkSeries(b *testing.B) {
	for name, o := range map[string]Options{
		"plain": {}, "resumable": {Level: Summary, Resumable: true}, "rebin": {Level: Summary, Resumable: true, Rebin: true},
	} {
		b.Run(name, func(b *testing.B) {
			o.Dir = b.TempDir()
			r, err := New(program(b, 1e15), o)
			if err != nil {
				b.Fatal(err)
			}
			obs := []sim.Observation{{Series: departures, Value: 1}, {Series: airborne, Value: 1}, {Series: wait, Op: sim.OpSet, Value: 1}}
			b.ReportAllocs()
			for i := range b.N {
				o := &obs[i%3]
				o.Time = sim.Time(i) * 977
				if err := r.Observe(obs[i%3 : i%3+1]); err != nil {
					b.Fatal(err)
				}
			}
			if r.spool != nil {
				b.ReportMetric(float64(r.spool.out.length)/float64(b.N), "B/op-spool")
			}
			mustClose(b, r)
		})
	}
}

// BenchmarkSample measures the serial part of recording a flock.
func BenchmarkSample(b *testing.B) {
	r, err := New(program(b, 1e15), Options{})
	if err != nil {
		b.Fatal(err)
	}
	obs := make([]sim.Observation, 1<<16)
	for i := range obs {
		obs[i] = sim.Observation{Series: wait, Op: sim.OpSet, Value: float64(i * i % 23)}
	}
	batches := make([]sifted, 1)
	r.sift(&batches[0], obs, 0, nil)
	for b.Loop() {
		if err := r.takeValid(batches, nil); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.Elapsed())/float64(b.N*len(obs)), "ns/observation")
}

// BenchmarkShortRun compares the kinds of sums in a whole recording of 3,000 values, as in a sweep.
func BenchmarkShortRun(b *testing.B) {
	obs := make([]sim.Observation, 3000)
	for i := range obs {
		obs[i] = sim.Observation{Time: sim.Time(i), Op: sim.OpSet, Value: rand.ExpFloat64()}
	}
	for name, exact := range map[string]bool{"exact": true, "rounded": false} {
		p := &sim.Program{End: 3000, ExactSums: exact, Series: []*sim.SeriesInfo{{Kind: sim.SampleSeries}}}
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				r, err := New(p, Options{})
				if err = cmp.Or(err, r.Observe(obs), r.Finish(p.End)); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkJob measures a value on its member and on the recorder of a job with checkpoints, without
// frames and merging. A region has 20,000 values between two releases.
//
// A counter's value takes 30 ns on its worker and under 1 ns on the recorder, and a sample's 47 and
// 2 ns. A change of a gauge takes the recorder about 500 ns on a Xeon, and a row in Parquet 650 ns.
// So a gauge that changes in every event adds half of a run in one region to that node's work.
func BenchmarkJob(b *testing.B) {
	for _, name := range []string{"counter", "sample"} {
		p := summingProgram(1000)
		obs := slices.Repeat([]sim.Observation{{Time: 100, Value: 1}}, 20_000)
		if name != "counter" {
			for i := range obs {
				obs[i] = sim.Observation{Time: 100, Series: 3, Op: sim.OpSet, Value: rand.ExpFloat64()}
			}
		}
		o := Options{Level: Summary, Dir: b.TempDir(), Resumable: true, Rebin: true}
		adder, err := NewAdder(p, o, 2)
		if err != nil {
			b.Fatal(err)
		}
		member := newSummedRegions(newSumming(adder.recorder, adder.grid.Load, 0)).sums
		member.Raise(p.End)
		sum := func() []sim.Observation {
			member.Keep(0, obs)
			return slices.Concat(member.Take(false, parallel.Team{})...)
		}
		sent := sum()
		b.Run(name+"/member", func(b *testing.B) {
			for b.Loop() {
				sum()
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*len(obs)), "ns/value")
		})
		b.Run(name+"/recorder", func(b *testing.B) {
			r, err := New(p, o)
			if err != nil {
				b.Fatal(err)
			}
			for b.Loop() {
				if err := r.Observe(sent); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*len(obs)), "ns/value")
			mustClose(b, r)
		})
	}
}

// BenchmarkSave saves 1,000 new rows in a recording that already has a million.
func BenchmarkSave(b *testing.B) {
	r, err := New(program(b, 1e15), Options{Level: Raw, CSV: true, Resumable: true, Dir: b.TempDir()})
	if err != nil {
		b.Fatal(err)
	}
	obs := make([]sim.Observation, 1000)
	for i := range obs {
		obs[i].Series = sim.TraceSeries
	}
	for range 1000 {
		if err := r.Observe(obs); err != nil {
			b.Fatal(err)
		}
	}
	for b.Loop() {
		if err := r.Observe(obs); err != nil {
			b.Fatal(err)
		}
		if _, err := r.Save(); err != nil {
			b.Fatal(err)
		}
	}
	mustClose(b, r)
}
