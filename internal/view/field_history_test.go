package view

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestAThinnedHistoryKeepsTheEndsAndPeaksOfEveryInterval(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var f thinnedField
	var all []timedValue
	for now := sim.Time(0); len(all) < 50_000; now += sim.Time(random.IntN(3) * random.IntN(1000)) {
		all = append(all, timedValue{now, float64(random.IntN(3) * random.IntN(1000))})
		f.add(all[len(all)-1])
	}
	outline := func(points []timedValue) (intervals [][4]float64) {
		for i, p := range points {
			if i == 0 || p.time>>f.shift != points[i-1].time>>f.shift {
				intervals = append(intervals, [4]float64{float64(p.time >> f.shift), p.value, p.value})
			}
			last := &intervals[len(intervals)-1]
			*last = [4]float64{last[0], min(last[1], p.value), max(last[2], p.value), p.value}
		}
		return intervals
	}
	got, want := outline(f.points), outline(all)
	if !slices.Equal(got, want) || len(want) < 150 || len(f.points) > maxHistoryPoints {
		t.Errorf("%d points in %d intervals give\n%v, want\n%v", len(f.points), len(want), got, want)
	}
}

func TestATraceHasTheValuesBeforeItsListedEvents(t *testing.T) {
	b := watch(t, walkers(nil), 1)
	b.goTo(seconds(90))
	whole := ask[Trace](b, "trace", "id=1&from=0s&limit=1000").Events
	earlier := ask[Trace](b, "trace", "id=1&from=0s&limit=3&earlier=1").Earlier[0]
	for _, e := range whole[:len(whole)-3] {
		after := slices.IndexFunc(append(earlier.Times, 90), func(at float64) bool { return at > e.Time.Seconds })
		if want := e.State[0]; earlier.Name != want.Name || earlier.Values[after-1] != *want.Number {
			t.Errorf("at %s, %s is %s, but its history is %+v", e.Time.Text, want.Name, want.Value, earlier)
		}
	}
	if last := whole[len(whole)-4].Time.Seconds; slices.Max(earlier.Times) != last {
		t.Errorf("the history %+v does not end at %v s", earlier, last)
	}
}
