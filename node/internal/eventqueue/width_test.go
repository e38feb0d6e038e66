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

// TestSparseEventsShareChunksAndKeepTheirOrder has handlers that schedule bursts over thousands of
// days, so that the days widen while one of them is open.
func TestSparseEventsShareChunksAndKeepTheirOrder(t *testing.T) {
	for seed := range uint64(60) {
		r := sim.NewRand(seed, 0)
		width := sim.Duration(1 + r.IntN(1000))
		q, want := New(width), new(plainHeap)
		seq, most := uint64(0), 0
		push := func(now sim.Time, days int64) {
			seq++
			m := sim.Message{Time: now.Add(sim.Duration(r.IntN(days * int64(width)))), Seq: seq}
			if seq%2 == 0 {
				q.Push(&m)
			} else {
				q.Put(m.Time, 0, seq, 0, sim.Body{})
			}
			want.push(m)
			most = max(most, q.Len())
		}
		for range 40 {
			push(0, 1+r.IntN(20))
		}
		for bursts := 4; q.Len() > 0; {
			m := *q.Pop(sim.Never)
			if first := want.pop(); m.Time != first.Time || m.Seq != first.Seq {
				t.Fatalf("seed %d: got event %d at %d, want %d at %d", seed, m.Seq, m.Time, first.Seq, first.Time)
			}
			if bursts > 0 && r.Bernoulli(0.2) {
				bursts--
				for range 600 {
					push(m.Time, 4000)
				}
				for range 20 {
					push(m.Time, 1+r.IntN(4))
				}
			}
		}
		if chunks := len(q.pool) + len(q.open.chunks); chunks > sparseDays+most/4 {
			t.Errorf("seed %d: %d chunks for at most %d events", seed, chunks, most)
		}
	}
}

func TestAnEventThatWidensTheOpenDayIsLate(t *testing.T) {
	q := New(1)
	q.Push(&sim.Message{Seq: 1})
	q.Push(&sim.Message{Seq: 2})
	q.Pop(sim.Never)
	for day := range sim.Time(sparseDays) {
		q.Push(&sim.Message{Time: 100 + day})
	}
	if q.Put(1, 0, 3, 0, sim.Body{}); q.Width() != 2 || len(q.late) != 1 {
		t.Fatalf("days of %v, and %d late events", q.Width(), len(q.late))
	}
	for _, want := range []uint64{2, 3} {
		if got := q.Pop(sim.Never).Seq; got != want {
			t.Errorf("got event %d, want %d", got, want)
		}
	}
}
