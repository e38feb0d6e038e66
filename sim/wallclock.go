package sim

import "time"

// Clock is the status of a run, as passed to an OnWallClock function.
type Clock struct {
	// Now is a simulated time that the run has reached: every earlier event has been handled.
	Now    Time
	Paused bool
	// Pace is the limit in simulated seconds a second, or 0 if there is none.
	Pace float64
	// Behind is the wall time that a paced run has lost since its pace was set or a pause ended. It
	// is 0 below a quarter of a second.
	Behind time.Duration
}

// WallClockEvent is a declaration made by OnWallClock.
type WallClockEvent struct {
	Every time.Duration
	Call  func(Clock)
}

// OnWallClock arranges for f to be called when the run starts and then at an interval of wall time,
// even while the run is paused. It is for heartbeats, external connections and noticing that a
// paced run is late.
//
// f runs on its own goroutine, concurrently with handlers, and must share no mutable data with
// them. The run never waits for f: calls are skipped while it is busy, and stop after a panic,
// which is reported as a warning. f is called in only one process of a run, and never in a sweep, a
// check or a replay.
func (b *Builder) OnWallClock(every time.Duration, f func(Clock)) {
	b.shouldBeInSetup("OnWallClock")
	switch {
	case f == nil:
		b.faultf("wall-clock event every %v: it has no function", every)
	case every < time.Millisecond:
		b.errorf("wall-clock event every %v: the interval must be at least 1ms", every)
	}
	b.prog.WallClock = append(b.prog.WallClock, WallClockEvent{every, f})
}
