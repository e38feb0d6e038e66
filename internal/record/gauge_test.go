package record

import (
	"errors"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// Most events here are simultaneous with others, some at time 0. The recording goes on from a saved
// state at a random event, and is compared with the levels of two labels in each second.
func TestLabeledGaugeAgainstEverySecond(t *testing.T) {
	first, end := tier.Seeds(200)
	for seed := first; seed < end; seed++ {
		rand := new(sim.NewRand(seed, 1))
		var obs []sim.Observation
		var level [2]float64
		var held [3][]float64 // of each label, and of the total
		seconds := 1 + sim.Duration(rand.IntN(8))
		for second := range seconds {
			for rand.Bernoulli(0.7) {
				label := rand.IntN(2)
				op := sim.Op(rand.IntN(2))
				v := float64(rand.IntN(20) - 5)
				obs = append(obs, byLabel(second, 1, byte(label), op, v))
				if op == sim.OpAdd {
					v += level[label]
				}
				level[label] = v
			}
			for i, v := range []float64{level[0], level[1], level[0] + level[1]} {
				held[i] = append(held[i], v)
			}
		}
		p := labeledProgram(seconds*sim.Second, "a", "b")
		cut := rand.IntN(int64(len(obs) + 1))
		before, err := New(p, Options{})
		if err != nil {
			t.Fatal(err)
		}
		err = before.Observe(obs[:cut])
		r, forkErr := Fork(p, before.Statistics())
		if err := errors.Join(err, forkErr); err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(r.Observe(obs[cut:]), r.Finish(p.End)); err != nil {
			t.Fatal(err)
		}
		for i, st := range append(r.Stats(1).ByLabel, r.Stats(1)) {
			sum := 0.0
			for _, v := range held[i] {
				sum += v
			}
			if st.Min != slices.Min(held[i]) || st.Max != slices.Max(held[i]) || !near(st.Mean, sum/float64(seconds)) {
				t.Fatalf("seed %d, series %d: got min %g, mean %g and max %g, "+
					"want those of the levels %v",
					seed, i, st.Min, st.Mean, st.Max, held[i])
			}
		}
	}
}

func TestGaugesOfEarlierReleasesEndAsTheyBegan(t *testing.T) {
	p := labeledProgram(2*sim.Second, "a")
	r, err := New(p, Options{})
	if err != nil {
		t.Fatal(err)
	}
	countEveryLevel(r.series[1].meter) // so that the state is that of an earlier release
	for _, o := range []sim.Observation{byLabel(0, 1, 0, sim.OpSet, 4), byLabel(1, 1, 0, sim.OpSet, 9), byLabel(1, 1, 0, sim.OpSet, 5)} {
		if r, err = Fork(p, r.Statistics()); err != nil {
			t.Fatal(err)
		}
		if err := r.Observe([]sim.Observation{o}); err != nil {
			t.Fatal(err)
		}
	}
	if err := r.Finish(p.End); err != nil {
		t.Fatal(err)
	}
	for _, st := range append(r.Stats(1).ByLabel, r.Stats(1)) {
		if st.Min != 0 || st.Max != 9 {
			t.Errorf("min %g and max %g, want 0 and 9", st.Min, st.Max)
		}
	}
}
