package sim

import "time"

// Clock tells a function of OnWallClock how the run stands.
type Clock struct {
	// Now is a simulated time that the run has reached: every earlier event has been handled.
	Now    Time
	Paused bool
	// Pace is the limit in simulated seconds a second, or 0 if there is none.
	Pace float64
	// Behind is how much wall time a paced run has lost since its pace was set or it went on after a pause. It is 0 below a
	// quarter of a second.
	Behind time.Duration
}

// WallClockEvent is what OnWallClock has declared.
type WallClockEvent struct {
	Every time.Duration
	Call  func(Clock)
}

// OnWallClock has f called when the run starts and then at an interval of wall time, also while the run is paused. It is for
// heartbeats, outside connections and noticing that a paced run is late.
//
// f runs on a goroutine of its own, at the same time as handlers, and must share nothing with them that either changes.
// The run never waits for it: calls are skipped while it is busy, and end after a panic, which is reported as a warning.
// It is called in one process of a run, and never in a sweep, a check or a replay.
func (b *Builder) OnWallClock(every time.Duration, f func(Clock)) {
	switch {
	case f == nil:
		b.fail("wall-clock event every %v: it has no function", every)
	case every < time.Millisecond:
		b.wrong("wall-clock event every %v: the interval must be at least 1ms", every)
	}
	b.prog.WallClock = append(b.prog.WallClock, WallClockEvent{every, f})
}
