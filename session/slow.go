package session

import (
	"fmt"
	"sync"
	"time"
)

// slowAfter is how long writing a checkpoint may take before the user is warned.
const slowAfter = 10 * time.Second

// slowWarning warns of a slow operation: after slowAfter, and again each time the elapsed time has
// doubled. An unresponsive disk returns no error, so the user would otherwise see nothing.
type slowWarning struct {
	mu    sync.Mutex
	timer *time.Timer
	took  time.Duration
	ended bool
}

// watchSlow calls warn while an operation is slow, until end is called. what describes the
// operation, and meanwhile is appended to each warning.
func watchSlow(what, meanwhile string, warn func(line string)) (end func()) {
	p := &slowWarning{took: slowAfter}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.timer = time.AfterFunc(p.took, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.ended {
			return
		}
		warn(fmt.Sprintf("%s (%v so far): the disk is very slow or unresponsive%s", what, p.took, meanwhile))
		p.timer.Reset(p.took)
		p.took *= 2
	})
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.ended = true
		p.timer.Stop()
	}
}
