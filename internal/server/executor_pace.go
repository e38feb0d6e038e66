package server

import (
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/lbts"
)

var _ control.Pacer = (*executor)(nil)

// SetOnPace implements control.Pacer.
func (e *executor) SetOnPace(on bool) {
	if s, err := e.current(); err == nil {
		s.part.SetOnPace(on)
	}
}

// SetTiming implements control.Pacer.
func (e *executor) SetTiming(t lbts.Timing) {
	if s, err := e.current(); err == nil && s.recording != nil {
		s.recording.timing.Set(t)
	}
}
