package node

import (
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// Regions save entities before they change, and can do so faster than a disk takes them. This file
// bounds those copies. At the bound, the workers wait for the writer between time slices. If they
// have a pace to keep, they use free memory instead, and then put the checkpoint off.

const (
	// backlogStep is the size in bytes that a backlog may always have, and by which it may grow
	// after each look at the memory.
	backlogStep = 8 << 20
	// A backlog grows to at most one part in backlogShare of the memory that is still free.
	backlogShare = 4
	// writerPatience is how long workers wait for a writer that writes nothing. Then they give the
	// checkpoint up, so that a disk that hangs does not stop the run.
	writerPatience = 30 * time.Second
	// pacedPatience is how long workers that keep a pace wait during one checkpoint, in all.
	pacedPatience = 50 * time.Millisecond
)

var (
	errStalled = fmt.Errorf("its store took no data for %v while the run waited for it", writerPatience)
	errPutOff  = errors.New("it was put off to keep the pace, since states change faster than the disk takes them " +
		"and no memory is free for more copies; use more memory, a faster disk or a slower pace")
)

// backlog counts the full chunks that the regions of a capture hold for its writer.
type backlog struct {
	// bytes is the memory of those chunks, and most the value from which the backlog is full.
	bytes, most atomic.Int64
	// step is backlogStep, except in tests.
	step int64
	// lacksMemory is set once most cannot rise, until the writer has taken the chunks.
	lacksMemory atomic.Bool
	// keepsPace is set if the checkpoint matters less than the pace.
	keepsPace bool
	// preempt ends all time slices.
	preempt func()
	// written counts the chunks that the writer has written.
	written atomic.Uint64
	// isGivenUp is set once the capture cannot succeed. The regions then discard their chunks.
	isGivenUp atomic.Bool

	// These are guarded by scheduler.mu.

	// writtenSeen is the value of written that a waiting worker saw last, and deadline the time by
	// which it must rise.
	writtenSeen uint64
	deadline    time.Time
	// waited is the mean time that the workers have waited.
	waited time.Duration
}

// newBacklog returns the backlog of a checkpoint at time t.
func (c *scheduler) newBacklog(t sim.Time) *backlog {
	b := &backlog{step: c.capture.backlogStep, preempt: c.preempt}
	b.keepsPace = c.capture.wasOnPace.Swap(false) && t < lbts.ClosingTime(c.w.prog.End)
	b.shrink()
	return b
}

// isUrgent reports whether the writer must take the chunks before it saves further entities.
func (b *backlog) isUrgent() bool { return b.bytes.Load() >= b.step && !b.isGivenUp.Load() }

// isFull reports whether the workers must save no further entities.
func (b *backlog) isFull() bool { return b.bytes.Load() >= b.most.Load() && !b.isGivenUp.Load() }

// grow makes room for another step if enough memory is free, and reports whether it has. It reads
// the free memory at each step, since other processes and the writer take from the same memory. A
// run without a pace does not grow its backlog, which would only double its peak of memory.
func (b *backlog) grow(freeMemory func() uint64) bool {
	if !b.keepsPace || b.lacksMemory.Load() {
		return false
	}
	most := b.bytes.Load() + b.step
	if uint64(most) > freeMemory()/backlogShare {
		b.lacksMemory.Store(true)
		return false
	}
	b.most.Store(most)
	return true
}

// shrink takes back the room that grow has made.
func (b *backlog) shrink() {
	b.most.Store(b.step)
	b.lacksMemory.Store(false)
}

// patience returns how much longer the workers wait for the writer.
func (b *backlog) patience() time.Duration {
	if b.keepsPace {
		return pacedPatience - b.waited
	}
	if written := b.written.Load(); b.deadline.IsZero() || written != b.writtenSeen {
		b.writtenSeen = written
		b.deadline = time.Now().Add(writerPatience)
	}
	return time.Until(b.deadline)
}

// err says why the workers have given the checkpoint up, or is nil.
func (b *backlog) err() error {
	switch {
	case !b.isGivenUp.Load():
		return nil
	case b.keepsPace:
		return errPutOff
	}
	return errStalled
}

// add counts a chunk, and reports whether the writer still wants it.
func (b *backlog) add(chunk []byte) bool {
	if b.isGivenUp.Load() {
		return false
	}
	if b.bytes.Add(int64(cap(chunk))) >= b.most.Load() {
		b.preempt()
	}
	return true
}

// remove stops counting chunks that the writer has taken.
func (b *backlog) remove(chunks [][]byte) {
	for _, chunk := range chunks {
		b.bytes.Add(-int64(cap(chunk)))
	}
}

// isWriterBehind reports whether workers must wait for the writer of a checkpoint.
func (c *scheduler) isWriterBehind() bool {
	k := c.capture.active
	return k != nil && k.backlog.isFull()
}

// awaitWriter makes room in the backlog if it can. Otherwise it blocks a worker until the next
// change, or gives the checkpoint up once the workers' patience is over.
func (c *scheduler) awaitWriter() {
	b := c.capture.active.backlog
	if b.grow(c.capture.freeMemory) {
		c.changed()
		return
	}
	left := b.patience()
	if left <= 0 {
		b.isGivenUp.Store(true)
		c.changed()
		return
	}
	defer time.AfterFunc(left, c.announceChange).Stop()
	began := time.Now()
	c.sleep()
	share := (time.Since(began) + time.Duration(c.workers-1)) / time.Duration(c.workers)
	b.waited += share
	c.delays.cuts += share
}

// announceChange calls changed for a caller that does not hold mu.
func (c *scheduler) announceChange() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.changed()
}

// writeBacklog takes the full chunks of all regions, which lets the workers continue, and then
// writes them.
func (k *Capture) writeBacklog(put Put) error {
	taken := make([][][]byte, len(k.regions))
	for i, s := range k.regions {
		if _, ok := k.scheduler.reserve(s.r.id); !ok {
			return ErrOver
		}
		taken[i] = s.takeChunks(false)
		k.scheduler.release(s.r.id)
	}
	k.backlog.shrink()
	for i, s := range k.regions {
		if err := k.describe(s, put); err != nil {
			return err
		}
		if err := s.writeChunks(taken[i], put); err != nil {
			return err
		}
	}
	return nil
}
