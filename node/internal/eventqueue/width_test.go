package eventqueue

import (
	"math"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/sim"
)

// With days as short as a tiny lookahead, all events would be far and be moved again and again.
func TestDaysWidenBeyondATinyLookahead(t *testing.T) {
	for _, lookahead := range []sim.Duration{1, sim.Microsecond, 20 * sim.Microsecond} {
		const pending = 50_000
		q, r := New(lookahead), sim.NewRand(1, 1)
		for i := range uint64(pending) {
			q.Push(&sim.Message{Time: sim.Time(r.ExpDuration(sim.Second)), Seq: i})
		}
		windows := 0
		for range 3 * pending {
			limit := q.limit
			m := *q.Pop(sim.Never)
			if q.limit != limit {
				windows++
			}
			m.Time += sim.Time(lookahead + r.ExpDuration(sim.Second))
			q.Push(&m)
		}
		if windows > 20 {
			t.Errorf("lookahead %v: the far events were moved %d times, with days of %v", lookahead, windows, q.Width())
		}
	}
}

// TestDays checks that days.of equals a plain division for every width and time.
func TestDays(t *testing.T) {
	check := func(t interface{ Fatalf(string, ...any) }, width sim.Duration, at sim.Time) {
		d := daysOf(width)
		if got, want := d.of(at), int64(at)/int64(width); got != want {
			t.Fatalf("time %d lies in day %d of width %d, not in %d", at, want, width, got)
		}
		if start := d.start(d.of(at)); start > at || int64(at-start) >= int64(width) {
			t.Fatalf("the day of time %d, of width %d, begins at %d", at, width, start)
		}
	}
	for _, width := range []sim.Duration{1, 2, 3, 4, 5, 7, 1<<49 - 1, 1<<49 + 1, widestDay - 1, widestDay} {
		last := int64(math.MaxInt64) / int64(width) * int64(width)
		for _, at := range []int64{0, 1, int64(width) - 1, int64(width), int64(width) + 1, last - 1, last, math.MaxInt64 - 1, math.MaxInt64} {
			check(t, width, sim.Time(at))
		}
	}
	rapid.Check(t, func(t *rapid.T) {
		width := rapid.Int64Range(1, widestDay).Draw(t, "width")
		day := rapid.Int64Range(0, math.MaxInt64/width-1).Draw(t, "day")
		check(t, sim.Duration(width), sim.Time(day*width))
		check(t, sim.Duration(width), sim.Time(day*width+width-1))
		check(t, sim.Duration(width), sim.Time(rapid.Int64Range(0, math.MaxInt64).Draw(t, "time")))
	})
}

func TestDaysFollowTheEvents(t *testing.T) {
	const pending = 16_384
	q, r := New(sim.Microsecond), sim.NewRand(1, 1)
	q.FollowEvents(true)
	for i := range uint64(pending) {
		q.Push(&sim.Message{Time: sim.Time(r.ExpDuration(sim.Second)), Seq: i})
	}
	for range 20 * pending {
		m := *q.Pop(sim.Never)
		m.Time += sim.Time(r.ExpDuration(sim.Second))
		q.Push(&m)
	}
	if per := q.Width().Seconds() * pending; per < 200 || per > 1200 {
		t.Errorf("a day of %v holds %.0f events, want 200 to 1200", q.Width(), per)
	}
}
