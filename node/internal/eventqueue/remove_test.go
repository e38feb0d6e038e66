package eventqueue

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// extraction applies the same operations to a queue and a plainQueue, and counts the states in which
// it has called ExtractUntil.
type extraction struct {
	t     *testing.T
	r     *rand.Rand
	seed  uint64
	q     *Queue
	plain plainQueue
	now   sim.Time
	seq   uint64
	tally map[string]int
}

// drawTime draws a time that is not before now, mostly at a border of days.
func (x *extraction) drawTime() sim.Time {
	days := []int64{2, 70, ringDays, 3 * ringDays}[x.r.IntN(4)]
	at := x.q.endOf(x.now.Add(x.q.Width().Mul(x.r.Int64N(days))))
	return min(max(x.now, at-sim.Time([]int64{0, 1, x.r.Int64N(int64(x.q.Width()))}[x.r.IntN(3)])), sim.Never-1)
}

func (x *extraction) push() {
	x.seq++
	m := sim.Message{Time: x.drawTime(), Key: x.r.Uint64N(3), Seq: x.seq, Dst: x.seq}
	x.q.Push(&m)
	m.Dst |= x.q.Era
	x.plain.push(m)
	if m.Time > x.now && x.r.IntN(8) == 0 {
		x.plain.cancelled[eventID{m.Key, m.Seq}] = x.q.Cancel(sim.Ref{At: m.Time, Key: m.Key, Seq: m.Seq}, x.now)
	}
}

// pop reports whether there was an event. It may put that back, as a pass does.
func (x *extraction) pop() bool {
	want, ok := x.plain.pop(sim.Never)
	got := x.q.Pop(sim.Never)
	if (got != nil) != ok || (ok && *got != want) {
		x.t.Fatalf("seed %d: pop gives %+v, want %+v %v", x.seed, got, want, ok)
	}
	if ok {
		x.now = want.Time
	}
	if ok && x.r.IntN(8) == 0 {
		x.q.PutBack(&want)
		x.plain.push(want)
	}
	return ok
}

func (x *extraction) drawLast() sim.Time {
	switch list := x.plain.list; {
	case x.r.IntN(8) == 0:
		return []sim.Time{0, max(x.now-1, 0), x.now, sim.Never - 1, sim.Never, sim.Never}[x.r.IntN(6)]
	case len(list) > 0 && x.r.IntN(2) == 0:
		return max(list[x.r.IntN(len(list))].Time-sim.Time(x.r.IntN(2)), 0)
	}
	return x.drawTime()
}

func (x *extraction) noteState(last sim.Time) {
	q := x.q
	lastDay := q.days.of(last)
	for state, holds := range map[string]bool{
		"a short list":       q.isShort,
		"an open day":        q.next < len(q.refs),
		"late events":        !q.isShort && len(q.late) > 0,
		"far events to show": q.far.n > 0 && q.far.min <= last,
		"far events to skip": q.far.n > 0 && q.far.min > last,
		"a wrapped ring":     lastDay > q.day && lastDay < q.limit && lastDay%ringDays < (q.day+1)%ringDays,
		"no limit":           last == sim.Never,
	} {
		n := x.tally[state]
		if holds {
			n++
		}
		x.tally[state] = n
	}
}

// extract takes some of the events up to a random time, and puts most of them back in a later era.
func (x *extraction) extract() {
	last, mod := x.drawLast(), 1+x.r.Uint64N(5)
	x.noteState(last)
	isWanted := func(m *sim.Message) bool { return m.Time <= last && m.Seq%mod == 0 }
	shown := map[uint64]bool{}
	filter := func(m *sim.Message) bool {
		shown[m.Seq] = true
		return isWanted(m)
	}
	if x.r.IntN(4) == 0 {
		filter = nil
	}
	var got, want []sim.Message
	x.q.ExtractUntil(last, filter, func(m *sim.Message, cancelled bool) bool {
		if shown[m.Seq] = true; cancelled != x.plain.cancelled[eventID{m.Key, m.Seq}] {
			x.t.Fatalf("seed %d: ExtractUntil says cancelled %v of %+v", x.seed, cancelled, m)
		}
		if isWanted(m) {
			got = append(got, *m)
		}
		return isWanted(m)
	})
	x.plain.list = slices.DeleteFunc(x.plain.list, func(m sim.Message) bool {
		if m.Time <= last && !shown[m.Seq] {
			x.t.Fatalf("seed %d: ExtractUntil(%d) has not shown %+v", x.seed, last, m)
		}
		if isWanted(&m) {
			want = append(want, m)
		}
		return isWanted(&m)
	})
	if slices.SortFunc(got, compareMessages); !slices.Equal(got, want) {
		x.t.Fatalf("seed %d: ExtractUntil(%d) took %v, want %v", x.seed, last, got, want)
	}
	x.q.Era += FirstEra
	for _, i := range x.r.Perm(len(got)) {
		delete(x.plain.cancelled, eventID{got[i].Key, got[i].Seq})
		if x.r.IntN(16) > 0 {
			x.q.PutBack(&got[i])
			x.plain.push(got[i])
		}
	}
}

func TestExtractUntilAndPutBackEqualASortedSlice(t *testing.T) {
	t.Parallel()
	tally := map[string]int{}
	for seed, end := tier.Seeds(450); seed < end; seed++ {
		r := rand.New(rand.NewPCG(seed, 9))
		x := &extraction{t: t, r: r, seed: seed, plain: plainQueue{cancelled: map[eventID]bool{}}, tally: tally}
		x.q = New([]sim.Duration{1, 7, sim.Second, sim.Forever}[seed%4])
		x.q.FollowEvents(seed%3 == 0)
		if seed%7 == 6 {
			x.now = sim.Never - sim.Time(x.q.Width().Mul(8*ringDays))
		}
		for size, step := 5+r.IntN(200), 0; step < 1000; step++ {
			switch {
			case r.IntN(10) == 0:
				x.extract()
			case r.IntN(2*size) >= len(x.plain.list):
				x.push()
			default:
				x.pop()
			}
			if x.q.Peek() != x.plain.peek() || x.q.Len() != len(x.plain.list) {
				t.Fatalf("seed %d: got %d events from %d on, want %d from %d", seed, x.q.Len(), x.q.Peek(), len(x.plain.list), x.plain.peek())
			}
		}
		for x.pop() {
		}
		if x.q.Len() != 0 || len(x.q.cancelled) != 0 {
			t.Fatalf("seed %d: the empty queue holds %d events, %d cancelled", seed, x.q.Len(), len(x.q.cancelled))
		}
	}
	for state, n := range tally {
		if n < 10 {
			t.Errorf("only %d extractions with %s", n, state)
		}
	}
}

// A pass must not cost more for the events that lie beyond it.
func TestExtractUntilReadsNoLaterDay(t *testing.T) {
	const first = 2*ringDays - 5 // so the days wrap around the ring
	q := New(1)
	q.Push(&sim.Message{Time: first})
	q.Pop(sim.Never)
	const each = 2 * leastPerDay // so that the days keep their width
	for i := range sim.Time(2 * ringDays * each) {
		q.Push(&sim.Message{Time: first + 1 + i/each, Seq: uint64(i)})
	}
	for _, days := range []int{0, 1, 4, 5, 6, 64, 1000} {
		shown := 0
		q.ExtractUntil(sim.Time(first+days), nil, func(*sim.Message, bool) bool {
			shown++
			return false
		})
		if shown != days*each {
			t.Errorf("%d events were shown in %d days with %d each", shown, days, each)
		}
	}
}
