package chaos

import (
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/sim"
)

// Counters implements control.Executor.
func (e *executor) Counters() []loadbalance.Counters {
	if s := e.current("count"); s.part != nil {
		return s.part.Counters()
	}
	return nil
}

// Remap implements control.Executor.
func (e *executor) Remap(encoded []byte) error {
	s := e.current("adopt a map")
	if s.part == nil {
		return nil
	}
	err := s.part.Remap(encoded)
	s.truth.remapped(s, encoded)
	return err
}

// Samples implements control.Executor.
func (e *executor) Samples(t sim.Time) [][]loadbalance.Sample {
	if s := e.current("take samples"); s.part != nil {
		return s.part.Samples(t)
	}
	return nil
}

// remapped notes that a member adopts a map at the cut that it is about to begin.
func (j *jobTruth) remapped(s *share, encoded []byte) {
	if !j.cutting {
		j.t.balances++
		j.adopting = string(encoded)
	}
	if j.adopting != string(encoded) {
		j.t.w.fail("%s adopts another map than the others at the cut at %v", s.p.boot, j.cutAt)
	}
}
