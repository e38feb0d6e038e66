package server

import "github.com/simnode/simnode/lbts"

// SetOnPace implements control.Executor.
func (e *executor) SetOnPace(on bool) {
	if s, err := e.current(); err == nil {
		s.part.SetOnPace(on)
	}
}

// SetTiming implements control.Executor.
func (e *executor) SetTiming(t lbts.Timing) {
	if s, err := e.current(); err == nil && s.recording != nil {
		s.recording.timing.Set(t)
	}
}
