//go:build !linux

package alarm

import "time"

// waker does nothing, since Go's timers are not limited to whole milliseconds here.
type waker struct{}

func (waker) set(time.Duration) {}
func (waker) close()            {}
