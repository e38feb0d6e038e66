package control

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/live/gate"
)

// Limits of the inputs in the replicated state, as gate.SizeOf counts them.
const (
	// maxGates bounds those of the jobs that may still run.
	maxGates = 2 * gate.MaxJournal
	// keptGates bounds those of other jobs, which serve only their views.
	keptGates = 32 << 20
)

// roomFor returns an error unless the state can hold the gate of j, in place of its earlier one.
func (s *State) roomFor(j *Job) error {
	size := j.Gate.Size
	for _, other := range s.Jobs {
		if other.Gate != nil && other.ID != j.ID && other.mayRun() {
			size += other.Gate.Size
		}
	}
	if size > maxGates {
		return fmt.Errorf("the cluster holds at most %d MiB of inputs for all its jobs: "+
			"stop a job with participants that is queued or suspended, or delete one that has ended", maxGates>>20)
	}
	return nil
}

// dropGates drops the gates of the ended jobs that do not fit into keptGates, the jobs that ended
// last coming first.
func (s *State) dropGates() {
	room := keptGates
	for _, j := range slices.Backward(s.endedJobs()) {
		switch {
		case j.Gate == nil:
		case j.Gate.Size <= room:
			room -= j.Gate.Size
		default:
			without := *j
			without.Gate = nil
			s.put(&without)
		}
	}
}

// seedGate gives a new job the packed gate that was uploaded as a bundle, and drops the bundle.
func (s *State) seedGate(j *Job, hash string) (err error) {
	b := s.Bundle(hash)
	if b == nil || !b.Complete {
		return fmt.Errorf("bundle %s %s: upload it before the job", short(hash), noBundle)
	}
	if j.Gate, err = gate.Unpack(b.Data); err != nil {
		return err
	}
	if j.From != nil && j.Gate.Fence() < j.From.Checkpoint.At {
		return fmt.Errorf("the participants are at %v, before the checkpoint at %v", j.Gate.Fence(), j.From.Checkpoint.At)
	}
	s.dropBundle(hash)
	return s.roomFor(j)
}
