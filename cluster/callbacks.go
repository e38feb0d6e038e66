package cluster

import (
	"sync"

	"github.com/simnode/simnode/internal/base/wait"
)

// callbackQueue calls functions sequentially on its own goroutine. The queue is unbounded because
// callers may hold locks and must not block.
type callbackQueue struct {
	mu     sync.Mutex
	queue  []func()
	single func() // called once, after the queued functions
	wake   chan struct{}
	done   chan struct{}
	ended  chan struct{}
}

func newCallbackQueue() *callbackQueue {
	d := &callbackQueue{wake: make(chan struct{}, 1), done: make(chan struct{}), ended: make(chan struct{})}
	go d.run()
	return d
}

func (d *callbackQueue) push(f func()) {
	d.mu.Lock()
	d.queue = append(d.queue, f)
	d.mu.Unlock()
	wait.Signal(d.wake)
}

// once schedules f to run after the queued functions. It replaces the function of an earlier call
// of once, if that is still waiting.
func (d *callbackQueue) once(f func()) {
	d.mu.Lock()
	d.single = f
	d.mu.Unlock()
	wait.Signal(d.wake)
}

func (d *callbackQueue) run() {
	defer close(d.ended)
	for {
		select {
		case <-d.done:
			return
		case <-d.wake:
		}
		d.mu.Lock()
		queue := d.queue
		if d.single != nil {
			queue = append(queue, d.single)
		}
		d.queue, d.single = nil, nil
		d.mu.Unlock()
		for _, f := range queue {
			if wait.IsClosed(d.done) {
				return
			}
			f()
		}
	}
}

func (d *callbackQueue) stop() {
	close(d.done)
	<-d.ended
}
