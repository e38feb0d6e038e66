package chaos

import (
	"slices"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/sim"
)

// Counters implements control.Executor.
func (e *executor) Counters() []loadbalance.Counters {
	return e.current("count").part.Counters()
}

// Remap implements control.Executor.
func (e *executor) Remap(encoded []byte) error {
	s := e.current("adopt a map")
	if s.me == 1 && e.w.mutant.says("old map") {
		return nil
	}
	err := s.part.Remap(encoded)
	s.truth.remapped(s, encoded)
	return err
}

// Samples implements control.Executor.
func (e *executor) Samples(t sim.Time) [][]loadbalance.Sample {
	return e.current("take samples").part.Samples(t)
}

// remapped records that a member adopts a map at the cut that it is about to start, and checks that
// all members adopt the same map.
func (j *jobTruth) remapped(s *task, encoded []byte) {
	if !j.cutting {
		j.t.balances++
		j.adopting = string(encoded)
	}
	if j.adopting != string(encoded) {
		j.t.w.fail("%s adopts another map than the others at the cut at %v", s.p.boot, j.cutAt)
	}
}

func balanceMutants() []*Mutant {
	return []*Mutant{
		{Name: "an entity that a new map moves is kept twice", lie: "kept twice"},
		{Name: "a member keeps the old map", lie: "old map"},
		{Name: "gaps are not recomputed for a new map", send: func(p *process, m control.Message) control.Message {
			if done, ok := m.(*control.CutDone); ok && done.Lookahead != nil {
				done.Lookahead = slices.Clone(p.exec.task.truth.firstLookahead)
			}
			return m
		}},
	}
}
