package saved

import (
	"context"
	"sync"
	"time"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/wait"
)

// heldCheckpoint is a checkpoint that is protected from pruning until release is called.
type heldCheckpoint struct {
	*checkpoint.Manifest
	release func()
}

// copyQueue holds the checkpoints that wait to be copied to the archive, oldest first.
type copyQueue struct {
	mu   sync.Mutex
	list []heldCheckpoint
}

// push adds c. It replaces the last checkpoint, unless Policy.KeepEvery retains that one.
func (q *copyQueue) push(c heldCheckpoint, keepEvery uint64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if n := len(q.list); n > 0 {
		if last := q.list[n-1]; keepEvery == 0 || last.Number/keepEvery == last.Parent/keepEvery {
			last.release()
			q.list = q.list[:n-1]
		}
	}
	q.list = append(q.list, c)
}

func (q *copyQueue) pop() (c heldCheckpoint, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.list) == 0 {
		return c, false
	}
	c, q.list = q.list[0], q.list[1:]
	return c, true
}

// dropOlder removes all checkpoints but the newest, and returns their number.
func (q *copyQueue) dropOlder() (dropped int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for ; len(q.list) > 1; dropped++ {
		q.list[0].release()
		q.list = q.list[1:]
	}
	return dropped
}

func (q *copyQueue) len() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.list)
}

func (q *copyQueue) endsWithClosing() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.list) > 0 && q.list[len(q.list)-1].Closing
}

// await reports whether the queue shrinks to at most n checkpoints within the timeout.
func (q *copyQueue) await(n int, timeout time.Duration) bool {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	for q.len() > n {
		if wait.Sleep(ctx, 10*time.Millisecond) != nil {
			return false
		}
	}
	return true
}
