package node

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/node/internal/eventqueue"
	"github.com/simnode/simnode/sim"
)

// TestRollingShares compares each checkpoint's base with when each slot was last written. Nothing
// older than the base may be needed, and the base must advance although most slots never change.
func TestRollingShares(t *testing.T) {
	t.Parallel()
	const checkpoints = 800
	for seed := range tier.Pick[uint64](3, 20) {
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

func TestOnlyEachThirdAttemptInARowIsAFullCheckpoint(t *testing.T) {
	const used = 1000
	var k tracker
	var queue eventqueue.Queue
	k.startIncrement(1, 1, &queue, used)
	k.keep()
	for n := uint64(2); n <= 8; n++ {
		k.startIncrement(n, sim.Time(n), &queue, used)
		want := n == 4 || n == 7
		if (k.base() == n) != want || (k.due.len() == used) != want {
			t.Errorf("checkpoint %d has %d slots and the base %d", n, k.due.len(), k.base())
		}
		k.abandon()
	}
}
