package orbit

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// laterSet returns a set for the same orbit at a later epoch, ahead of it by an angle.
func laterSet(el Elements, after time.Duration, ahead float64) Elements {
	el.shape = el.after(after.Minutes(), New(el, el.Epoch).rate)
	el.anomaly += ahead
	el.Epoch = el.Epoch.Add(after)
	return el
}

// The oracle is the nearest set on its own.
func TestASatelliteFollowsItsNearestSetWithoutAJump(t *testing.T) {
	for seed := range tier.Pick(10, 50) {
		r := rand.New(rand.NewPCG(uint64(seed), 1))
		sets := []Elements{parsed(t, station)}
		for range 1 + r.IntN(6) {
			after := time.Duration((2 + 20*r.Float64()) * float64(time.Hour))
			sets = append(sets, laterSet(sets[len(sets)-1], after, (r.Float64()-0.5)*55*degree))
		}
		start := sets[0].Epoch.Add(time.Duration(r.IntN(20)-5) * time.Hour)
		history := History(append(sets[:0:0], sets...))
		history = append(history, laterSet(sets[len(sets)-1], time.Second, 0))
		r.Shuffle(len(history), func(i, j int) { history[i], history[j] = history[j], history[i] })
		f := history.Flight(start)
		if f.Strays != nil {
			t.Fatalf("seed %d: %d sets are not used", seed, len(f.Strays))
		}
		for seconds := 3600.0; seconds < 6*86400; seconds += 600 {
			nearest := func(seconds float64) (best Elements) {
				at := start.Add(time.Duration(seconds) * time.Second)
				best = sets[0]
				for _, el := range sets {
					if el.Epoch.Sub(at).Abs() < best.Epoch.Sub(at).Abs() {
						best = el
					}
				}
				return best
			}
			want, _ := New(nearest(seconds), start).TEME(seconds)
			got, err := f.TEME(seconds)
			before, _ := f.TEME(seconds - 1)
			after, _ := f.TEME(seconds + 1)
			isHandover := nearest(seconds-3600) != nearest(seconds+3600)
			switch acceleration := before.Plus(after).Plus(got.Times(-2)).Length(); {
			case err != nil || (!isHandover && apart(got, want) > 10):
				t.Fatalf("seed %d at %g s: %g m from the nearest set (%v)", seed, seconds, apart(got, want), err)
			case math.Abs(got.Length()-want.Length()) > 20e3 || acceleration > 11.8:
				t.Fatalf("seed %d at %g s: %g m too high, at %g m/s²",
					seed, seconds, got.Length()-want.Length(), acceleration)
			}
		}
	}
}

func TestASetOfAnotherOrbitIsAStray(t *testing.T) {
	first := parsed(t, station)
	stray, last := laterSet(first, 8*time.Hour, 90*degree), laterSet(first, 16*time.Hour, degree)
	f := History{first, stray, last}.Flight(first.Epoch)
	got, _ := f.TEME(86400)
	want, _ := New(last, first.Epoch).TEME(86400)
	if len(f.Strays) != 1 || f.Strays[0].Elements != stray || got != want {
		t.Errorf("got the strays %v and the position %v, want one and %v", f.Strays, got, want)
	}
}

// withColumn returns stationOMM with a further column.
func withColumn(heading, cell string) string {
	header, row, _ := strings.Cut(strings.TrimSpace(stationOMM), "\n")
	return header + "," + heading + "\n" + row + "," + cell + "\n"
}

func TestASatelliteIsGoneAfterItsDateOfDecay(t *testing.T) {
	start := time.Date(2008, 9, 21, 0, 0, 0, 0, time.UTC)
	for cell, hours := range map[string]int64{
		"2008-09-20": 0, "2008-09-21": 24, "2008-09-22 00:00:00": 48, "2008-09-21T05:00:00Z": 5,
	} {
		// The set that does not know of the decay is the nearer one.
		informed := parsed(t, withColumn("DECAY_DATE", cell))
		f := History{laterSet(parsed(t, station), time.Hour, 0), informed}.Flight(start)
		gone := sim.Time(sim.Hour.Mul(hours))
		_, before := f.Position(gone - Tick)
		if _, after := f.Position(gone); before != nil || after == nil {
			t.Errorf("%s: got %v before %v and %v from then on", cell, before, gone, after)
		}
	}
	for _, cell := range []string{"", "null", "NaT"} {
		if got := parsed(t, withColumn("DECAY_DATE", cell)); got != parsed(t, station) {
			t.Errorf("%q: got %+v", cell, got)
		}
	}
}

func TestTheMicrosecondsOfAnEpochMayHaveAColumn(t *testing.T) {
	split := strings.Replace(withColumn("EPOCH_MICROSECONDS", "104192"), "T12:25:40.104192", " 12:25:40", 1)
	for _, text := range []string{split, withColumn("EPOCH_MICROSECONDS", "104192")} {
		if got := parsed(t, text); got != parsed(t, station) {
			t.Errorf("%s: got the epoch %v", text, got.Epoch)
		}
	}
}

func TestFieldsThatRuleOutSGP4AreRefused(t *testing.T) {
	for _, c := range [][3]string{
		{"EPHEMERIS_TYPE", "4", "SGP4-XP"},
		{"EPHEMERIS_TYPE", "4.0", "SGP4-XP"},
		{"MEAN_ELEMENT_THEORY", "SGP4-XP", "not SGP4"},
		{"MEAN_ELEMENT_THEORY", "DSST", "not SGP4"},
		{"MEAN_ELEMENT_THEORY", "SGP/SGP4", ""},
		{"TIME_SYSTEM", "TAI", `line 2: TIME_SYSTEM is "TAI", not UTC`},
		{"REF_FRAME", "EME2000", "not TEME"},
		{"CENTER_NAME", "MOON", "not EARTH"},
		{"CENTER_NAME", "Earth", ""},
		{"DECAY_DATE", "10/11/2008", "expected a date"},
		{"LAUNCH_DATE", "1998", "expected a date"},
	} {
		f, err := Read([]byte(withColumn(c[0], c[1])))
		if err != nil || !strings.Contains(f.Refusal, c[2]) || (c[2] == "" && f.Refusal != "") {
			t.Errorf("%s %s: got %q and %v, want %q", c[0], c[1], f.Refusal, err, c[2])
		}
	}
}
