package eventqueue

import (
	"errors"
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
)

// TestErasAreNumberedAnew pushes near and far events in several eras while popping others. After
// renumbering, the events that a checkpoint holds must still be distinguishable from the rest.
func TestErasAreNumberedAnew(t *testing.T) {
	t.Parallel()
	for seed := range uint64(50) {
		draw := sim.NewRand(seed, 1)
		q := New(sim.Millisecond)
		q.Era = LastEra - 4*FirstEra
		held := q.Era + uint64(draw.IntN(4))*FirstEra
		since := map[uint64]uint64{} // the era of each event, by its sequence
		now := sim.Time(0)
		for q.Era != LastEra {
			for range draw.IntN(3000) {
				seq := uint64(len(since) + 1)
				later := draw.ExpDuration([]sim.Duration{sim.Microsecond, sim.Second, 100 * sim.Second}[draw.IntN(3)])
				q.Push(&sim.Message{Time: now.Add(later), Seq: seq, Dst: 5*FirstEra | 7<<28 | seq})
				since[seq] = q.Era
				if m := q.Pop(now.Add(10 * sim.Microsecond)); m != nil {
					now = m.Time
				}
			}
			q.Era += FirstEra
		}
		q.Renumber(held)
		if q.Era != FirstEra {
			t.Fatalf("seed %d: the present era is %d, want 1", seed, q.Era/FirstEra)
		}
		for m := q.Pop(sim.Never); m != nil; m = q.Pop(sim.Never) {
			want := 7<<28 | m.Seq
			if since[m.Seq] > held {
				want |= FirstEra
			}
			if m.Dst != want {
				t.Fatalf("seed %d: an event of era %d is of %d, where %d is held; want %d",
					seed, since[m.Seq]/FirstEra, m.Dst/FirstEra, held/FirstEra, want/FirstEra)
			}
		}
	}
}

// mixedQueue returns a queue with open, late, coming and far events, and their sequence numbers in
// order. The event with number 7 is cancelled.
func mixedQueue() (q *Queue, pending []uint64) {
	q = New(sim.Second)
	day := sim.Time(q.Width())
	for seq, at := range []sim.Time{0, 5, 6, day, 2 * day, 3 * day, 2 * ringDays * day} {
		q.Push(&sim.Message{Time: at, Seq: uint64(seq)})
	}
	q.Pop(sim.Never)
	q.PushPending(&sim.Message{Time: 1, Seq: 7}, true)
	return q, []uint64{1, 2, 3, 4, 5, 6, 7}
}

func TestAllYieldsEveryQueuedEventOnce(t *testing.T) {
	q, want := mixedQueue()
	var got []uint64
	for m := range q.All {
		if got = append(got, m.Seq); q.IsCancelled(m) != (m.Seq == 7) {
			t.Errorf("event %d: cancelled is %t, want true only for event 7",
				m.Seq, q.IsCancelled(m))
		}
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("events %v, want %v", got, want)
	}
	for most := 1; most <= len(want); most++ {
		n := 0
		if q.All(func(*sim.Message) bool { n++; return n < most }); n != most {
			t.Errorf("got %d events, want a stop after %d", n, most)
		}
	}
}

func TestSnapshotKeepsItsEventsWhileTheQueueRuns(t *testing.T) {
	q, want := mixedQueue()
	s := q.Freeze()
	for m := q.Pop(sim.Never); m != nil; m = q.Pop(sim.Never) {
		if m.Seq < 100 {
			q.Push(&sim.Message{Time: m.Time.Add(sim.Second), Seq: m.Seq + 100})
		}
	}
	full := errors.New("the disk is full")
	if done, err := s.Read(1, func(*sim.Message) error { return full }); done || err != full {
		t.Fatalf("a read that fails gives %t, %v; want false and %v", done, err, full)
	}
	var got []uint64
	for done := false; !done; {
		done, _ = s.Read(2, func(m *sim.Message) error {
			if got = append(got, m.Seq); s.IsCancelled(m) != (m.Seq == 7) {
				t.Errorf("event %d: cancelled is %t, want true only for event 7",
					m.Seq, s.IsCancelled(m))
			}
			return nil
		})
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("events %v, want %v", got, want)
	}
}
