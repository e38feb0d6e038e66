// Package alarm provides a timer that is as punctual as the operating system.
package alarm

import "time"

// Alarm is a timer for one goroutine.
type Alarm struct {
	// C delivers once the time that was set last has passed, and never earlier.
	C <-chan time.Time

	timer *time.Timer
	waker waker
}

// New returns an alarm that is not set.
func New() *Alarm {
	timer := time.NewTimer(time.Hour)
	timer.Stop()
	return &Alarm{C: timer.C, timer: timer}
}

// Set replaces the time that is left. If d is not positive, the alarm rings at once.
func (a *Alarm) Set(d time.Duration) {
	a.timer.Reset(d)
	if d > 0 {
		a.waker.set(d) // second, so that the timer has expired when the process wakes
	}
}

// Close releases the alarm.
func (a *Alarm) Close() {
	a.timer.Stop()
	a.waker.close()
}
