package host

import (
	"cmp"
	"context"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// Stepped is a simulation in one region, which its caller advances on the caller's own goroutine.
type Stepped struct {
	*node.Stepper
	Program *sim.Program
	// Recorder is that of the Simulation, and so may be nil.
	Recorder *record.Recorder
}

// InSteps sets the engine up, and runs no event yet.
func (s *Simulation) InSteps(ctx context.Context) (*Stepped, error) { return s.Replace(ctx, nil) }

// Replace sets the engine up for steps in the memory of old, which may be nil. Whether or not that
// succeeds, old can then only tell its time.
func (s *Simulation) Replace(ctx context.Context, old *Stepped) (*Stepped, error) {
	var spare *node.Stepper
	if old != nil {
		spare = old.Stepper
	}
	stepper, err := spare.Renew(ctx, s.Program, s.From, s.Sink)
	if err != nil {
		return nil, err
	}
	return &Stepped{Stepper: stepper, Program: s.Program, Recorder: s.Recorder}, nil
}

// StepTo runs until a time, the end, or a stop by the watcher, which may be nil.
func (s *Stepped) StepTo(ctx context.Context, t sim.Time, w node.Watcher) error {
	for now, _ := s.Now(); now < min(t, s.End()); now, _ = s.Now() {
		stopped, err := s.Run(t, w)
		if err = cmp.Or(err, ctx.Err()); err != nil || stopped {
			return err
		}
	}
	return nil
}

// Finish ends the run where it is, and finishes the recording if there is one. Unlike that of
// Outcome, its outcome has the digest.
func (s *Stepped) Finish() (out *node.Outcome, err error) {
	out = s.Outcome()
	if out.Digest, err = s.Digest(); err != nil || s.Recorder == nil {
		return out, err
	}
	return out, s.Recorder.Complete(out.Final(s.Recorder))
}

// FinalSoFar returns what the model would compute its results from if the run ended now. The run
// can continue, since a copy of the recording is finished. The recorder must be resumable.
func (s *Stepped) FinalSoFar() (*sim.Final, error) {
	recording, err := s.Recorder.Save()
	if err != nil {
		return nil, err
	}
	copied, err := Open(s.Program, record.Options{}, nil, recording)
	if err != nil {
		return nil, err
	}
	out := s.Outcome()
	if err := copied.Finish(out); err != nil {
		return nil, err
	}
	return copied.Final(out), nil
}

// CopyStatistics returns a recorder without files that continues from the statistics so far.
func (s *Stepped) CopyStatistics() (*record.Recorder, error) {
	return record.Fork(s.Program, s.Recorder.Statistics())
}
