package eventqueue

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestUndoneOperationsLeaveNoTrace(t *testing.T) {
	for seed := range uint64(60) {
		r, seq := sim.NewRand(seed, 1), uint64(0)
		q, plain := New(1<<r.IntN(20)), plainQueue{}
		draw := func(now sim.Time) sim.Message {
			seq++
			return sim.Message{Time: now + sim.Time(r.IntN(1<<r.IntN(24))), Key: uint64(r.IntN(3)), Seq: seq}
		}
		for range 1 << (1 + r.IntN(10)) {
			m := draw(0)
			q.Push(&m)
			plain.push(m)
		}
		for round := range 200 {
			q.FollowEvents(round%100 < 80)
			var popped, pushed []sim.Message
			for range 1 + r.IntN(80) {
				m := *q.Pop(sim.Never)
				popped, pushed = append(popped, m), append(pushed, draw(m.Time))
				q.Push(&pushed[len(pushed)-1])
			}
			kept := int(r.IntN(int64(len(popped))))
			for _, m := range slices.Backward(popped[kept:]) {
				q.Unpop(&m, false)
			}
			for _, m := range slices.Backward(pushed[kept:]) {
				q.Unpush(sim.Ref{At: m.Time, Key: m.Key, Seq: m.Seq})
				seq--
			}
			for i, got := range popped[:kept] {
				if want, _ := plain.pop(sim.Never); got != want {
					t.Fatalf("seed %d, round %d: popped %+v, want %+v", seed, round, got, want)
				}
				plain.push(pushed[i])
			}
			if q.Len() != len(plain.list) || q.Peek() != plain.peek() {
				t.Fatalf("seed %d, round %d: %d events from %v, want %d from %v", seed, round, q.Len(), q.Peek(), len(plain.list), plain.peek())
			}
		}
	}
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
