package eventqueue

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/sim"
)

// Days of any width are filled up to their last tick, with few or many ties. Two days follow each
// other, so that the second one meets the counts that the first has left.
func TestDaysOfAnyWidthComeOutSorted(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		q := New(sim.Duration(rapid.Int64Range(1, firstDay).Draw(t, "width")))
		r := sim.NewRand(rapid.Uint64().Draw(t, "seed"), 1)
		var want []sim.Message
		for day := range int64(2) {
			lastTick := q.days.start(day+1) - 1
			spread := max(int64(q.Width())>>rapid.IntRange(0, 8).Draw(t, "crowding"), 1)
			for range rapid.IntRange(1, 600).Draw(t, "events") {
				m := sim.Message{Time: lastTick - sim.Time(r.IntN(spread)), Key: r.Uint64() % 3, Seq: r.Uint64()}
				q.Push(&m)
				want = append(want, m)
			}
		}
		slices.SortFunc(want, compareMessages)
		for i, m := range want {
			if got := q.Pop(sim.Never); got == nil || *got != m {
				t.Fatalf("event %d is %+v, want %+v", i, got, m)
			}
		}
	})
}
