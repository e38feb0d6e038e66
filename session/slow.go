package session

import (
	"fmt"
	"sync"
	"time"
)

// slowAfter is how long the writing of a checkpoint may take until it is told.
const slowAfter = 10 * time.Second

// patience tells of something that takes long: after slowAfter, and again whenever it has taken twice as long as when
// it was told last. A disk that does not answer gives no error, so that nothing else would tell.
type patience struct {
	mu    sync.Mutex
	timer *time.Timer
	took  time.Duration
	ended bool
}

// watchSlow calls say until the function that it returns was called; meanwhile says what else goes on.
func watchSlow(what, meanwhile string, say func(line string)) (end func()) {
	p := &patience{took: slowAfter}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.timer = time.AfterFunc(p.took, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.ended {
			return
		}
		say(fmt.Sprintf("%s (%v so far): the disk is very slow or unresponsive%s", what, p.took, meanwhile))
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
