package eventqueue

import (
	"math/rand/v2"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestAQueueThatSwellsAndShrinksKeepsItsOrder(t *testing.T) {
	q, r := New(sim.Second), rand.New(rand.NewPCG(1, 1))
	q.FollowEvents(true)
	var plain plainQueue
	var now sim.Time
	changes, wasShort := 0, false
	for seq := range uint64(40_000) {
		m := sim.Message{Time: now + sim.Time(r.IntN(500))*sim.Time(sim.Second), Key: r.Uint64N(3), Seq: seq}
		switch isSwelling := seq/2000%2 == 0; {
		case q.Len() == 0 || isSwelling == (r.IntN(5) < 3):
			q.Push(&m)
			plain.push(m)
		default:
			q.PutBack(new(*q.Take(sim.Never)))
			want, _ := plain.pop(sim.Never)
			if got := q.Pop(sim.Never); *got != want {
				t.Fatalf("got %+v, want %+v", got, want)
			}
			now = want.Time
		}
		if q.Peek() != plain.peek() || q.Len() != len(plain.list) {
			t.Fatalf("got %d events from %v on, want %d from %v", q.Len(), q.Peek(), len(plain.list), plain.peek())
		}
		if q.isShort != wasShort {
			changes, wasShort = changes+1, q.isShort
		}
	}
	if changes < 10 {
		t.Errorf("the queue has changed its form %d times, want at least 10", changes)
	}
}
