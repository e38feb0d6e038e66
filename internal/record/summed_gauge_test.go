package record

import (
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/sim"
)

const summedGaugeBins = 4

// summedGaugeRun is a run of a few ticks that has only a summed gauge.
type summedGaugeRun struct {
	resolution  sim.Duration
	warmUp, end sim.Time
	changes     []sim.Observation
}

func drawSummedGaugeRun(t *rapid.T) summedGaugeRun {
	end := summedGaugeBins * rapid.Int64Range(1, 20).Draw(t, "ticks in a bin")
	run := summedGaugeRun{end: sim.Time(end)}
	run.resolution = sim.Duration(rapid.Int64Range(1, end+1).Draw(t, "resolution"))
	run.warmUp = sim.Time(rapid.Int64Range(0, end-1).Draw(t, "warm-up"))
	times := rapid.SliceOfN(rapid.Int64Range(0, end-1), 0, 60).Draw(t, "times")
	for i, at := range slices.Sorted(slices.Values(times)) {
		run.changes = append(run.changes, sim.Observation{
			Time: sim.Time(at), Seq: uint64(i) << 16, Entity: sim.EntityID(i + 1),
			Op: sim.OpAdd, Value: float64(rapid.IntRange(-3, 3).Draw(t, "change")),
		})
	}
	return run
}

func (run summedGaugeRun) program(t *testing.T, end sim.Time) *sim.Program {
	m := sim.Define(sim.Model{Name: "test"}, func(b *sim.Builder, _ *struct{}) error {
		sim.DefineSummedGauge(b, "heads", "", "", run.resolution)
		sim.Add(sim.DefineKind[sim.None](b, "meter", ""), sim.Vec{}, sim.None{})
		return nil
	})
	p, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, end)
	noError(t, err)
	p.WarmUp = run.warmUp
	return p
}

// bruteForce returns the statistics of the gauge from its level at each tick.
func (run summedGaugeRun) bruteForce() sim.Stats {
	var st sim.Stats
	levels := make([]float64, run.end)
	for _, o := range run.changes {
		if o.Time >= run.warmUp {
			st.Count++
		}
		multiples := o.Time / sim.Time(run.resolution)
		for tick := multiples * sim.Time(run.resolution); tick < run.end; tick++ {
			levels[tick] += o.Value
		}
	}
	mean := func(values []float64) (sum float64) {
		for _, v := range values {
			sum += v
		}
		return sum / float64(len(values))
	}
	for bin := range slices.Chunk(levels, len(levels)/summedGaugeBins) {
		st.Bins = append(st.Bins, mean(bin))
	}
	counted := levels[run.warmUp:]
	st.Mean = mean(counted)
	st.Min, st.Max = slices.Min(counted), slices.Max(counted)
	st.Last = levels[run.end-1]
	for _, level := range counted {
		st.Variance += math.Pow(level-st.Mean, 2) / float64(len(counted))
	}
	return st
}

// observeBefore passes the changes before floor to the recorder, through sums if it allows them.
func (x *interrupted) observeBefore(floor sim.Time) {
	n := 0
	for x.at+n < len(x.obs) && x.obs[x.at+n].Time < floor {
		n++
	}
	summing := x.r.Summing(x.r)
	if summing == nil {
		x.observe(n)
		return
	}
	regions := newSummedRegions(summing)
	regions.keep(slices.Clone(x.obs[x.at : x.at+n]))
	x.must(x.r.Observe(regions.take(floor, true)))
	x.at += n
}

func TestSummedGaugeEqualsBruteForceAcrossResumes(t *testing.T) {
	base, n := t.TempDir(), 0
	rapid.Check(t, func(rt *rapid.T) {
		n++
		run := drawSummedGaugeRun(rt)
		o := Options{Dir: filepath.Join(base, fmt.Sprint(n)), Level: Summary, Bins: summedGaugeBins, Resumable: true}
		firstEnd := run.end
		if o.Rebin = rapid.Bool().Draw(rt, "has another end at first"); o.Rebin {
			firstEnd += 7
		}
		x := &interrupted{t: rt, p: run.program(t, firstEnd), o: o, obs: run.changes}
		var err error
		x.r, err = New(x.p, o)
		x.must(err)
		cuts := rapid.SliceOfN(rapid.Int64Range(0, int64(run.end)), 1, 3).Draw(rt, "cuts")
		for _, cut := range slices.Sorted(slices.Values(cuts)) {
			x.observeBefore(sim.Time(cut))
			x.save()
			x.must(x.r.Close())
			x.p = run.program(t, run.end)
			x.resume()
		}
		x.observeBefore(run.end)
		x.must(x.r.Finish(run.end))
		got, want := x.r.Stats(0), run.bruteForce()
		exact := func(s sim.Stats) string { return fmt.Sprint(s.Count, s.Mean, s.Min, s.Max, s.Last, s.Bins) }
		if exact(got) != exact(want) || math.Abs(got.Variance-want.Variance) > 1e-9 {
			rt.Fatalf("got\n%+v\nwant\n%+v", got, want)
		}
	})
}
