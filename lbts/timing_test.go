package lbts

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/internal/live/governor"
	"github.com/simnode/simnode/sim"
)

func TestPercentilesAgreeWithSorting(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		list := rapid.SliceOfN(rapid.Int64Min(0), 1, 300).Draw(t, "durations")
		var h histogram
		for _, d := range list {
			h.add(time.Duration(d), 3)
		}
		slices.Sort(list)
		for _, percent := range []int{50, 99} {
			want := time.Duration(list[(len(list)*percent+99)/100-1])
			if got := h.percentile(uint64(percent)); got < want || got-want > want/32 {
				t.Fatalf("percentile %d is %d, not %d", percent, got, want)
			}
		}
	})
}

func TestNextMoveIsFarOffAtExtremePaces(t *testing.T) {
	for _, factor := range []float64{1e-30, 1e-9, 1, 1e9} {
		p := NewPace(factor, 0, time.Hour)
		at, needed := p.NextMove(Standing{Floor: sim.Never, Cut: sim.Never - 1, Fence: sim.Never})
		if !needed || at < time.Hour+time.Second {
			t.Errorf("pace %g: the next move is at %v", factor, at)
		}
	}
}

// The run is quick, and has an event every 0.1 s. A participant, if any, lets only that much pass.
func TestARunThatMayStretchMakesUpForAStandstill(t *testing.T) {
	const period = 100 * sim.Millisecond
	for _, c := range []struct {
		role             governor.Role
		standstill, lost time.Duration
	}{
		{governor.Absent, 900 * time.Millisecond, 0},
		{governor.Absent, 4 * time.Second, 3 * time.Second},
		{governor.Fencing, 4 * time.Second, 0},
		{governor.Beside, 4 * time.Second, 0},
		{governor.Fencing, 25 * time.Second, 15 * time.Second},
	} {
		var k Timekeeper
		p := NewPace(1, 0, 0)
		s := Standing{Floor: sim.Time(period), Cut: sim.Never - 1, Fence: sim.Time(period), Governor: c.role}
		now := time.Duration(0)
		for now < time.Minute {
			if now += 10 * time.Millisecond; now == 5*time.Second {
				now += c.standstill
			}
			k.Move(&p, now, s)
			for s.Floor < p.Line() {
				s.Floor = s.Floor.Add(period)
				s.Fence = s.Floor
				k.Note(&p, now, s)
			}
		}
		behind, told := now-time.Duration(p.Line()), time.Duration(k.Timing().Lost)
		if (behind-c.lost).Abs() > 50*time.Millisecond || (told-behind).Abs() > time.Millisecond {
			t.Errorf("%+v: the run ends %v behind, and says that it has lost %v", c, behind, told)
		}
	}
}
