package node

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
)

// TestRollingShares compares each checkpoint's base with when each slot was last written. Nothing
// older than the base may be needed, and the base must advance although most slots never change.
func TestRollingShares(t *testing.T) {
	t.Parallel()
	const checkpoints = 800
	for seed := range uint64(20) {
		draw := sim.NewRand(seed, 1)
		var k tracker
		var written []uint64 // by slot, the last checkpoint that holds it
		for n := uint64(1); n <= checkpoints; n++ {
			if n == 1 || n < 300 && draw.Bernoulli(0.1) {
				written = append(written, make([]uint64, draw.IntN(300))...)
			}
			used := uint32(len(written))
			due := newSlotSet(used)
			for slot, last := range written {
				if last == 0 || draw.Bernoulli(0.01) {
					due.add(uint32(slot))
				}
			}
			before := k.rolling
			if n == 1 {
				due.addRange(0, used)
				k.wrote(n, lastSlot)
			} else {
				k.roll(due, n, used)
			}
			if n > 1 && draw.Bernoulli(0.1) { // the checkpoint is abandoned
				k.rolling = before
				continue
			}
			for slot := range used {
				if due.has(slot) {
					written[slot] = n
				}
			}
			if used > 0 && k.base() > slices.Min(written) {
				t.Fatalf("seed %d: the base of %d is %d, and a slot was written last by %d", seed, n, k.base(), slices.Min(written))
			}
		}
		if k.base() < checkpoints-3*rollingShare/2 {
			t.Errorf("seed %d: after %d checkpoints the base is %d", seed, checkpoints, k.base())
		}
	}
}

// TestErasAreNumberedAnew pushes near and far events in several eras while popping others. After
// renumbering, the events that a checkpoint holds must still be distinguishable from the rest.
func TestErasAreNumberedAnew(t *testing.T) {
	t.Parallel()
	for seed := range uint64(50) {
		draw := sim.NewRand(seed, 1)
		q := newQueue(sim.Millisecond)
		q.era = lastEra - 4*firstEra
		held := q.era + place(draw.IntN(4))*firstEra
		since := map[uint64]place{} // the era of each event, by its sequence
		now := sim.Time(0)
		for q.era != lastEra {
			for range draw.IntN(3000) {
				seq := uint64(len(since) + 1)
				later := draw.ExpDuration([]sim.Duration{sim.Microsecond, sim.Second, 100 * sim.Second}[draw.IntN(3)])
				q.push(&sim.Message{Time: now.Add(later), Seq: seq, Dst: uint64(makePlace(5, uint32(seq), 7))})
				since[seq] = q.era
				if m := q.pop(now.Add(10 * sim.Microsecond)); m != nil {
					now = m.Time
				}
			}
			q.era += firstEra
		}
		q.renumber(held)
		if q.era != firstEra {
			t.Fatalf("seed %d: the present era is %d", seed, q.era/firstEra)
		}
		for m := q.pop(sim.Never); m != nil; m = q.pop(sim.Never) {
			want := makePlace(0, uint32(m.Seq), 7)
			if since[m.Seq] > held {
				want = want.in(firstEra)
			}
			if place(m.Dst) != want {
				t.Fatalf("seed %d: an event of era %d is of %d, where %d is held", seed, since[m.Seq]/firstEra, place(m.Dst).era()/firstEra, held/firstEra)
			}
		}
	}
}
