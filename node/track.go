package node

import (
	"math"
	"math/bits"

	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/node/internal/eventqueue"
	"github.com/simnode/simnode/sim"
)

// slotSet is a set of slots of a region.
type slotSet []uint64

func (s slotSet) has(slot uint32) bool {
	w := slot >> 6
	return int(w) < len(s) && s[w]&(1<<(slot&63)) != 0
}

func (s slotSet) clear(slot uint32) { s[slot>>6] &^= 1 << (slot & 63) }

// add adds a slot, which must be within the set's capacity.
func (s slotSet) add(slot uint32) { s[slot>>6] |= 1 << (slot & 63) }

func (s slotSet) len() (n int) {
	for _, w := range s {
		n += bits.OnesCount64(w)
	}
	return n
}

// addRange adds the slots in [first, end).
func (s slotSet) addRange(first, end uint32) {
	for slot := first; slot < end; slot++ {
		if slot&63 == 0 && end-slot >= 64 {
			s[slot>>6] = ^uint64(0)
			slot += 63
			continue
		}
		s.add(slot)
	}
}

func newSlotSet(slots uint32) slotSet { return make(slotSet, (slots+63)/64) }

const (
	// rollingShare sets the minimum share of unchanged slots that each checkpoint rewrites: one in
	// rollingShare. An increment is therefore obsolete after at most rollingShare checkpoints.
	rollingShare = 256
	// rollingPart is the number of unchanged slots that a checkpoint rewrites per changed slot, if
	// that comes to more than rollingShare requires. A smaller value spreads the state over more
	// increments.
	rollingPart = 0.18
	// fullEvery makes each third attempt in a row a full checkpoint, which succeeds in a store that
	// has lost the earlier ones. The other attempts stay small, in case the store lacks room.
	fullEvery = 3
	// mostChunkRoom is the most bytes that a chunk starts with. One entity may make a chunk huge.
	mostChunkRoom = 4 * chunkSize
	// mostSpare is the most written chunks that a region keeps for their memory.
	mostSpare = 16
)

// tracker tracks which entities of a region the next checkpoint must save.
type tracker struct {
	// on is set if the run takes checkpoints.
	on bool
	// checkpointedAt is the time of the last checkpoint, but at least 1. Only an entity's first
	// event from that time on has to call touch. Before the first checkpoint it is 0, and no event
	// has to, since that checkpoint saves all entities.
	checkpointedAt sim.Time
	// changed holds the slots whose entity has changed since the last checkpoint. An unchanged
	// entity can only have gained events, which their era identifies.
	changed slotSet
	// due holds the slots that the current capture has yet to save. It is nil without a capture.
	due slotSet
	// scan is the index of the word of due at which the capture continues.
	scan int
	// taken is a copy of due from the start of the capture.
	taken slotSet
	// owed holds the slots that are marked as changed again if the capture is abandoned.
	owed slotSet
	// abandoned counts the checkpoints that were abandoned since the last committed one.
	abandoned int
	// digests holds, by slot, the entity's digest when it was last saved, or 0.
	digests []uint64
	// sum is the sum of the entries of digests.
	sum uint64

	rolling
	before rolling // the value of rolling at the start of the capture

	// held is the last era whose events a committed checkpoint holds, and taking the last era of
	// the capture in progress.
	held, taking uint64

	// buf is the chunk being filled, either by the capture or by a worker that is about to change
	// an entity.
	buf []byte
	// near is the base for delta-encoding the next record.
	near deltaBase
	// sealed holds the chunks that are full.
	sealed [][]byte
	// backlog counts them, with those of the capture's other regions.
	backlog *backlog
	// spare holds chunks that have been written, whose memory serves again.
	spare [][]byte
	// at is the time of the capture.
	at sim.Time
}

// rolling tracks the rewriting of unchanged slots. Each checkpoint rewrites the next range of
// slots, and wraps around after the last slot.
type rolling struct {
	// next is the first slot of the next range.
	next uint32
	// shares lists the ranges that earlier checkpoints rewrote and no later range has covered yet,
	// oldest first. The first includes slot next.
	shares []rolled
}

// rolled is a rewritten range: the checkpoint that wrote it, and its end. The last range of a round
// ends at lastSlot, since any slots added after it are newer.
type rolled struct {
	number uint64
	end    uint32
}

const lastSlot = math.MaxUint32

// wrote records that a checkpoint rewrote the slots up to end, and drops the ranges that this
// supersedes.
func (r *rolling) wrote(number uint64, end uint32) {
	for len(r.shares) > 0 && r.shares[0].end <= end {
		last := r.shares[0].end == lastSlot
		r.shares = r.shares[1:]
		if last {
			break // the remaining ranges belong to the current round
		}
	}
	r.shares = append(r.shares, rolled{number, end})
	r.next = end
	if end == lastSlot {
		r.next = 0
	}
}

// base returns the number of the oldest checkpoint whose increment a restore still needs.
func (r *rolling) base() uint64 { return r.shares[0].number }

// grow extends the tracking state to the given number of slots.
func (t *tracker) grow(slots uint32) {
	for len(t.changed)*64 < int(slots) {
		t.changed = append(t.changed, 0)
	}
	for len(t.digests) < int(slots) {
		t.digests = append(t.digests, 0)
	}
}

// startIncrement starts checkpoint n at time at. It starts a new era, and sets due to the changed
// slots plus the next range of unchanged ones. It costs a few word operations per 64 slots.
func (t *tracker) startIncrement(n uint64, at sim.Time, queue *eventqueue.Queue, used uint32) {
	t.at = at
	t.checkpointedAt = max(at, 1)
	if queue.Era == eventqueue.LastEra {
		queue.Renumber(t.held)
		t.held = 0
	}
	t.taking = queue.Era
	queue.Era += eventqueue.FirstEra
	t.grow(used)
	t.before = t.rolling
	due := t.changed
	t.owed = append(t.owed[:0], due...)
	if len(t.shares) == 0 || t.abandoned%fullEvery == fullEvery-1 {
		due.addRange(0, used)
		t.rolling = rolling{}
		t.wrote(n, lastSlot)
	} else {
		t.roll(due, n, used)
	}
	t.changed = newSlotSet(uint32(len(due) * 64))
	t.due = due
	t.scan = 0
	t.taken = append(t.taken[:0], due...)
}

// roll adds to due the next range of slots, for checkpoint n to rewrite. Slots that are already due
// do not count towards the range's size.
func (t *tracker) roll(due slotSet, n uint64, used uint32) {
	share := max(used/rollingShare+1, uint32(rollingPart*float64(due.len())))
	slot := t.next
	for slot < used && share > 0 {
		if due[slot>>6] == math.MaxUint64 {
			slot = (slot | 63) + 1
			continue
		}
		if !due.has(slot) {
			due.add(slot)
			share--
		}
		slot++
	}
	if slot >= used {
		slot = lastSlot
	}
	t.wrote(n, slot)
}

// keep ends a checkpoint that was committed.
func (t *tracker) keep() {
	t.held = t.taking
	t.abandoned = 0
	t.dropCapture()
}

// dropCapture discards what the current capture has not written.
func (t *tracker) dropCapture() {
	t.due = nil
	t.buf = nil
	t.sealed = nil
	t.spare = nil
}

// abandon ends a checkpoint that was not committed, and restores the tracking state from before it.
func (t *tracker) abandon() {
	t.dropCapture()
	t.abandoned++
	for i, w := range t.owed {
		t.changed[i] |= w
	}
	t.rolling = t.before
}

// touch marks the entity in a slot as about to change, and saves it first if the current capture
// still needs it. It does nothing in a run without checkpoints, where changed is empty.
func (r *region) touch(slot uint32) {
	t := &r.track
	if w := slot >> 6; int(w) < len(t.changed) {
		t.changed[w] |= 1 << (slot & 63)
		if t.due != nil && t.due.has(slot) {
			r.save(slot)
		}
	}
}

// save saves the entity in a slot for the capture under way.
func (r *region) save(slot uint32) {
	t := &r.track
	t.due.clear(slot)
	var digest uint64
	if len(t.buf) == 0 {
		t.buf = t.near.begin(t.buf, t.at)
	}
	t.buf, digest = r.appendSaved(t.buf, &t.near, slot)
	t.sum += digest - t.digests[slot]
	t.digests[slot] = digest
	if len(t.buf) >= chunkSize {
		t.seal()
	}
}

// seal leaves the current chunk to the writer, and starts another.
func (t *tracker) seal() {
	if !t.backlog.add(t.buf) {
		t.buf = t.buf[:0]
		return
	}
	t.sealed = append(t.sealed, t.buf)
	if last := len(t.spare) - 1; last >= 0 {
		t.buf = t.spare[last][:0]
		t.spare = t.spare[:last]
		return
	}
	t.buf = make([]byte, 0, min(cap(t.buf), mostChunkRoom))
}

// saveDue saves up to n entities that are due, and reports whether more remain. It ends early if
// the backlog is urgent.
func (r *region) saveDue(n int, pass *paging.Pass) bool {
	t := &r.track
	for ; t.scan < len(t.due); t.scan++ {
		for t.due[t.scan] != 0 {
			if n--; n < 0 || (len(t.sealed) > 0 && t.backlog.isUrgent()) {
				return true
			}
			slot := uint32(t.scan*64 + bits.TrailingZeros64(t.due[t.scan]))
			r.readAhead(pass, r.ents.at(slot))
			r.save(slot)
		}
	}
	return false
}

// takeChunks removes and returns the full chunks and, if last is set, the unfinished one.
func (t *tracker) takeChunks(last bool) [][]byte {
	if last && len(t.buf) > 0 {
		t.seal()
		t.buf = nil
	}
	out := t.sealed
	t.backlog.remove(out)
	t.sealed = nil
	return out
}
