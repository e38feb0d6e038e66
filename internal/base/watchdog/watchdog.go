// Package watchdog detects calls that hang without returning an error, such as I/O on a failing
// disk.
package watchdog

import (
	"sync"
	"time"
)

// steps is the number of consecutive timers into which a limit is divided.
const steps = 8

// Watch calls late, once and on a separate goroutine, unless end is called within limit.
//
// If the process is suspended, by SIGSTOP, a debugger or a frozen container, its timers expire
// although the watched call was not slow. A suspension therefore counts for at most an eighth of
// the limit.
func Watch(limit time.Duration, late func()) (end func()) {
	w := &watch{step: limit / steps, left: steps, late: late}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.timer = time.AfterFunc(limit-(steps-1)*w.step, w.onTimer)
	return w.end
}

type watch struct {
	step time.Duration
	late func()

	mu    sync.Mutex
	timer *time.Timer
	left  int // steps remaining; 0 once the watch has ended
}

// onTimer runs when a step's timer expires, and calls late after the last step.
func (w *watch) onTimer() {
	if w.advance() {
		w.late()
	}
}

func (w *watch) advance() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.left == 0 {
		return false
	}
	if w.left--; w.left > 0 {
		w.timer.Reset(w.step)
	}
	return w.left == 0
}

func (w *watch) end() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.left = 0
	w.timer.Stop()
}
