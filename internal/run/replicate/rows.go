package replicate

import (
	"context"
	"fmt"

	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// measured holds a run's observations. In a fork, it fetches the rows from before the checkpoint on
// demand.
type measured struct {
	*record.Recorder
	// past is nil unless rows from before a checkpoint count.
	past func() (*record.Recorder, error)
	err  error
}

// Rows implements sim.Measured.
func (m *measured) Rows(series int, yield func(sim.Time, sim.EntityID, []byte) bool) {
	if m.past != nil && m.LacksRows(series) && m.err == nil {
		var past *record.Recorder
		if past, m.err = m.past(); m.err == nil {
			m.PrependRows(series, past)
		}
	}
	m.Recorder.Rows(series, yield)
}

// countsPast reports whether the statistics of a fork include time before the checkpoint. s may be nil.
func (s *Snapshot) countsPast(fork *sim.Program) bool { return s != nil && fork.WarmUp < s.At }

// pastRows is replay for the results of a fork, which still holds its final states.
func (s *Snapshot) pastRows(ctx context.Context, fork *sim.Program) (*record.Recorder, error) {
	if s.isLarge.Load() && !s.HasReplayed() {
		return nil, errReplayFirst
	}
	return s.replay(ctx, fork)
}

// replay repeats the original run up to the checkpoint, once. That is the only source of its rows
// that always exists: checkpoints leave them to a file that is removed when the run finishes.
func (s *Snapshot) replay(ctx context.Context, fork *sim.Program) (*record.Recorder, error) {
	s.replaying.Lock()
	defer s.replaying.Unlock()
	if s.past != nil {
		return s.past, nil
	}
	if s.gone.Before > 0 {
		return nil, fmt.Errorf("the model's results read the rows of a table from before checkpoint %d, which requires all "+
			"inputs since the start, but the run's journal has rolled over: use results that need no table", s.Number)
	}
	defer s.collect()
	p, err := s.originalProgram(fork)
	if err != nil {
		return nil, err
	}
	p.End, p.Journal = s.At, p.Journal.With(s.sent)
	original, err := host.New(p)
	if err != nil {
		return nil, err
	}
	if _, err := original.Complete(ctx, node.Options{}); err != nil {
		return nil, fmt.Errorf("repeating the run up to checkpoint %d for the rows of its tables: %w", s.Number, err)
	}
	s.past = original.Recorder
	return s.past, nil
}
