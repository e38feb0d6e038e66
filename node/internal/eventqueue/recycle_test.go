package eventqueue

import (
	"testing"

	"github.com/simnode/simnode/sim"
)

// The events that a burst schedules reuse its memory, unless a snapshot still reads that. Neither
// this nor a burst that is out of order from some point on changes an event.
func TestQueueRecyclesABurst(t *testing.T) {
	const n = 2 * burst
	for _, c := range []struct {
		name    string
		ordered int
		frozen  bool
	}{{"in order", n, false}, {"half in order", n/2 + 5, false}, {"frozen", n, true}} {
		q := New(sim.Second)
		h := &plainHeap{}
		r := sim.NewRand(1, 2)
		q.Prefetch = func(refs []Ref) int { return len(refs) }
		push := func(at sim.Time, source int) {
			m := sim.Message{Time: at, Key: sim.MakeKey(sim.System, sim.EntityID(source+1)), Body: sim.Body{A: r.Uint64()}}
			q.Push(&m)
			h.push(m)
		}
		for i := range n {
			if i < c.ordered {
				push(0, i)
			} else {
				push(0, 2*n-i)
			}
		}
		before := q.bytes()
		var snapshot *Snapshot
		for i := range 2 * n {
			if m, want := q.Pop(sim.Never), h.pop(); m == nil || *m != want {
				t.Fatalf("%s: event %d is %+v, want %+v", c.name, i, m, want)
			}
			if i < n {
				push(sim.Time(sim.Second).Add(r.ExpDuration(sim.Second)), i)
			}
			if i == 100 && c.frozen {
				snapshot = q.Freeze()
			}
			if i == n-1 && c.ordered == n && !c.frozen && q.bytes() > before*3/2 {
				t.Errorf("%s: the queue has grown from %d to %d bytes", c.name, before, q.bytes())
			}
		}
		if snapshot == nil {
			continue
		}
		source := 101
		_ = snapshot.buckets[len(snapshot.buckets)-1].each(func(m *sim.Message) error {
			if source++; m.Time != 0 || m.Key != sim.MakeKey(sim.System, sim.EntityID(source)) {
				t.Fatalf("the snapshot has %+v for source %d", m, source)
			}
			return nil
		})
		if source != n {
			t.Errorf("the snapshot ends at source %d, want %d", source, n)
		}
	}
}
