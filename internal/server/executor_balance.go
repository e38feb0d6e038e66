package server

import (
	"github.com/simnode/simnode/internal/base/duty"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/sim"
)

// Counters implements control.Executor.
func (e *executor) Counters() []loadbalance.Counters {
	s, err := e.current()
	if err != nil {
		return nil
	}
	list := s.part.Counters()
	if s.recording != nil {
		list[0].Duty = duty.Time(s.recording.working.Elapsed())
	}
	return list
}

// Remap implements control.Executor.
func (e *executor) Remap(encoded []byte) error {
	s, err := e.current()
	if err != nil {
		return err
	}
	return s.part.Remap(encoded)
}

// Samples implements control.Executor.
func (e *executor) Samples(t sim.Time) [][]loadbalance.Sample {
	if s, err := e.current(); err == nil {
		return s.part.Samples(t)
	}
	return nil
}
