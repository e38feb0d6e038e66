package record

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/sim"
)

func warmProgram(t testing.TB, end, warmUp sim.Time) *sim.Program {
	p := program(t, end)
	p.WarmUp = warmUp
	return p
}

// figures returns the statistics of a series without its bins, as a text in which NaN equals NaN.
func figures(r *Recorder, series int) string {
	st := r.Stats(series)
	st.Bins, st.BinCounts = nil, nil
	return fmt.Sprintf("%+v", st)
}

// A run with a warm-up has the statistics of a run that starts then, and the bins of one without.
func TestWarmUpIsLikeALaterStart(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		const end = 200
		warmUp := sim.Time(rapid.Int64Range(1, end-1).Draw(rt, "warm-up"))
		obs := stream(rt, t, end)
		o := Options{Bins: 7}
		got := record(t, warmProgram(t, end, warmUp), o, end, obs)
		whole := record(t, program(t, end), o, end, obs)

		late := program(t, end-warmUp)
		var shifted []sim.Observation
		for _, o := range obs {
			if o.Time -= warmUp; o.Time >= 0 {
				shifted = append(shifted, o)
			} else if o.Series == airborne {
				late.Series[airborne].Start = apply(late.Series[airborne].Start, o)
			}
		}
		want := record(t, late, o, end-warmUp, shifted)
		for i, info := range late.Series {
			if got, want := figures(got, i), figures(want, i); got != want {
				rt.Errorf("%s: got %s, want %s", info.Name, got, want)
			}
			if got, want := fmt.Sprint(got.Stats(i).Bins), fmt.Sprint(whole.Stats(i).Bins); got != want {
				rt.Errorf("%s: got the bins %s, want %s", info.Name, got, want)
			}
		}
	})
}

// savedAfter returns the state of a recording without files.
func savedAfter(t testing.TB, p *sim.Program, obs []sim.Observation) []byte {
	r, err := New(p, Options{Resumable: true})
	if err != nil {
		t.Fatal(err)
	}
	if err := r.Observe(obs); err != nil {
		t.Fatal(err)
	}
	state, err := r.Save()
	if err != nil {
		t.Fatal(err)
	}
	return state
}

func TestWarmUpSurvivesAResumeAndAForkMayPostponeIt(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		const end = 200
		warmUp := sim.Time(rapid.Int64Range(1, end-1).Draw(rt, "warm-up"))
		other := sim.Time(rapid.Int64Range(0, end-1).Filter(func(n int64) bool {
			return sim.Time(n) != warmUp
		}).Draw(rt, "other warm-up"))
		obs := stream(rt, t, end)
		cut := rapid.IntRange(0, len(obs)).Draw(rt, "cut")
		p := warmProgram(t, end, warmUp)
		want := record(t, p, Options{}, end, obs)
		compare := func(how string, r *Recorder, err error) {
			if err != nil {
				rt.Fatalf("%s: %v", how, err)
			}
			if err := errors.Join(r.Observe(obs[cut:]), r.Finish(end)); err != nil {
				rt.Fatalf("%s: %v", how, err)
			}
			for i := range p.Series {
				if got, want := fmt.Sprint(r.Stats(i)), fmt.Sprint(want.Stats(i)); got != want {
					rt.Errorf("%s: got %s, want %s", how, got, want)
				}
			}
		}
		resumed, err := Resume(p, Options{}, savedAfter(t, p, obs[:cut]))
		compare("resume", resumed, err)

		state := savedAfter(t, warmProgram(t, end, other), obs[:cut])
		if _, err := Resume(p, Options{}, state); !errors.As(err, new(*ChangeError)) {
			rt.Errorf("a resume with another warm-up: got %v, want a ChangeError", err)
		}
		forked, err := Fork(p, state)
		if !slices.ContainsFunc(obs[:cut], func(o sim.Observation) bool { return o.Time >= warmUp }) {
			compare("fork", forked, err)
		} else if !errors.As(err, new(*ChangeError)) {
			rt.Errorf("a fork with a warm-up that has passed: got %v, want a ChangeError", err)
		}
	})
}

func TestPeakCountsFromTheWarmUp(t *testing.T) {
	var obs []sim.Observation
	for i, value := range []float64{9, 5, 3} { // at the times 0, 10 and 20
		at := sim.Time(10 * i)
		obs = append(obs, sim.Observation{Time: at, Series: departures, Op: sim.OpAdd, Value: value},
			sim.Observation{Time: at, Series: airborne, Op: sim.OpSet, Value: value},
			sim.Observation{Time: at, Series: wait, Op: sim.OpSet, Value: value})
	}
	for warmUp, want := range map[sim.Time][3]float64{
		0:  {17, 9, 9},
		10: {8, 5, 5},
		15: {3, 5, 3},
		25: {0, 3, math.Inf(-1)},
	} {
		r, err := New(warmProgram(t, 30, warmUp), Options{})
		if err != nil {
			t.Fatal(err)
		}
		var got [3]float64
		for series := range got {
			peak := r.Peak(series)
			if err := peak.Observe(obs); err != nil {
				t.Fatal(err)
			}
			peak.Reach(30)
			got[series] = peak.Max
		}
		if got != want {
			t.Errorf("after %v: got the peaks %v, want %v", warmUp, got, want)
		}
	}
}
