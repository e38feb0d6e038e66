package node

import (
	"fmt"
	"sync/atomic"
	"time"
)

// Regions save entities before they change, and can do so faster than a disk takes them. This file
// bounds the memory of those copies: the workers wait for the writer, between time slices.

const (
	// mostBacklog is the size in bytes of a backlog at which the workers wait. The writer may hold
	// as much again.
	mostBacklog = 8 << 20
	// writerPatience is how long workers wait for a writer that writes nothing. Then they give the
	// checkpoint up, so that a disk that hangs does not stop the run.
	writerPatience = 30 * time.Second
)

var errStalled = fmt.Errorf("its store took no data for %v while the run waited for it", writerPatience)

// backlog counts the full chunks that the regions of a capture hold for its writer.
type backlog struct {
	// bytes is the memory of those chunks, and most the value from which the backlog is full.
	bytes atomic.Int64
	most  int64
	// preempt ends all time slices.
	preempt func()
	// written counts the chunks that the writer has written.
	written atomic.Uint64
	// isGivenUp is set once the capture cannot succeed. The regions then discard their chunks.
	isGivenUp atomic.Bool

	// writtenSeen is the value of written that a waiting worker saw last, and deadline the time by
	// which it must rise. Both are guarded by scheduler.mu.
	writtenSeen uint64
	deadline    time.Time
}

func (b *backlog) isFull() bool { return b.bytes.Load() >= b.most && !b.isGivenUp.Load() }

// add counts a chunk, and reports whether the writer still wants it.
func (b *backlog) add(chunk []byte) bool {
	if b.isGivenUp.Load() {
		return false
	}
	if b.bytes.Add(int64(cap(chunk))) >= b.most {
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

// awaitWriter blocks a worker until the next change, or gives the checkpoint up if its writer has
// stalled.
func (c *scheduler) awaitWriter() {
	b := c.capture.active.backlog
	if written := b.written.Load(); b.deadline.IsZero() || written != b.writtenSeen {
		b.writtenSeen = written
		b.deadline = time.Now().Add(writerPatience)
	}
	left := time.Until(b.deadline)
	if left <= 0 {
		b.isGivenUp.Store(true)
		c.changed()
		return
	}
	defer time.AfterFunc(left, c.announceChange).Stop()
	began := time.Now()
	c.sleep()
	c.delays.cuts += time.Since(began) / time.Duration(c.workers)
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
