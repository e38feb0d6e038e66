package wait

import "time"

// Schedule says when a Loop makes attempts, in addition to the attempts requested by Wake.
type Schedule struct {
	// Period, unless 0, is the interval between regular attempts.
	Period time.Duration
	// Backoff, unless 0, is the delay before a failed attempt is repeated. The delay doubles with
	// each further failure, up to MaxBackoff.
	Backoff, MaxBackoff time.Duration
}

// Loop does work in the background that may fail and is then tried again, such as copying to an
// archive. Its attempts never overlap.
type Loop struct {
	wake, stop chan struct{}
	done       <-chan struct{}
}

// Start starts a Loop, which first waits for Wake or Period. attempt is given the error of the
// attempt before, so that it can tell the user when trouble begins and when it ends.
func Start(s Schedule, attempt func(previous error) error) *Loop {
	l := &Loop{wake: make(chan struct{}, 1), stop: make(chan struct{})}
	l.done = Go(func() {
		var err error
		var retry <-chan time.Time
		tick := time.Tick(s.Period)
		delay := s.Backoff
		for l.awaitTurn(tick, retry) {
			err = attempt(err)
			if err == nil || s.Backoff == 0 {
				retry = nil
				delay = s.Backoff
			} else {
				retry = time.After(delay)
				delay = min(2*delay, s.MaxBackoff)
			}
		}
	})
	return l
}

// awaitTurn waits until an attempt is due. It reports false if the loop is to end.
func (l *Loop) awaitTurn(tick, retry <-chan time.Time) bool {
	select {
	case <-l.wake:
		return true
	case <-tick:
	case <-retry:
	case <-l.stop:
	}
	stopped := IsClosed(l.stop) // read first, so that no Wake before Stop is missed
	select {
	case <-l.wake:
		return true
	default:
		return !stopped
	}
}

// Wake requests an attempt, which starts immediately or when the running attempt ends. Several
// pending requests cause only one attempt.
func (l *Loop) Wake() { Signal(l.wake) }

// Woken returns the channel on which Wake signals. A running attempt can receive from it to handle
// a request itself, in place of a further attempt.
func (l *Loop) Woken() <-chan struct{} { return l.wake }

// Stop ends the loop after the running attempt and any attempt that Wake has requested. The
// returned channel is closed when the loop has ended. Stop must be called exactly once.
func (l *Loop) Stop() (done <-chan struct{}) {
	close(l.stop)
	return l.done
}
