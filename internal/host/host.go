// Package host opens a program together with its recorder, and runs the two in this process: from
// the start, from a checkpoint or as a fork, and either to the end or in steps. Only the members of
// a cluster job start the engine elsewhere.
//
// It imports only sim, node and record, so that the view and the tests of models stay light.
package host

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// Simulation is a program that is ready to run once.
type Simulation struct {
	Program *sim.Program
	// Recorder is nil after Unrecorded.
	Recorder *record.Recorder
	// Sink receives the observations, or is nil if none are wanted. It starts as the recorder, and
	// the caller may replace it until the simulation runs.
	Sink sim.Sink
	// From holds the regions with which the engine starts, or is nil for the program's own start.
	From *node.Restore
	// Agents, unless nil, writes agents and fields during Run. It needs the recorder as its sink.
	Agents *agents.Export
}

// New opens a program at its start, with a recorder that writes no files.
func New(p *sim.Program) (*Simulation, error) { return Open(p, record.Options{}, nil, nil) }

// Open opens a program to continue a checkpoint exactly, with all that it has recorded. from and
// recording are the checkpoint's regions and the state of its recorder, or nil for a new run.
func Open(
	p *sim.Program, o record.Options, from *node.Restore, recording []byte,
) (_ *Simulation, err error) {
	var r *record.Recorder
	if recording == nil {
		r, err = record.New(p, o)
	} else {
		r, err = record.Resume(p, o, recording)
	}
	if err != nil {
		return nil, err
	}
	return &Simulation{Program: p, Recorder: r, Sink: r, From: from}, nil
}

// Fork opens a program to continue a checkpoint without its files. The statistics continue, but
// tables have only later rows; see record.Fork. Without a recording, the statistics start empty.
func Fork(p *sim.Program, from *node.Restore, recording []byte) (*Simulation, error) {
	if recording == nil {
		return Open(p, record.Options{}, from, nil)
	}
	r, err := record.ForkAt(p, recording, from.At)
	if err != nil {
		return nil, err
	}
	return &Simulation{Program: p, Recorder: r, Sink: r, From: from}, nil
}

// Unrecorded opens a program without a recorder. sink may be nil.
func Unrecorded(p *sim.Program, sink sim.Sink) *Simulation {
	return &Simulation{Program: p, Sink: sink}
}

// Branch makes the simulation continue from an image with the random streams of another seed.
func (s *Simulation) Branch(image interface{ Fork() *node.Restore }, seed uint64) {
	// Scramble the seed: otherwise the original run's seed would repeat that run's first random
	// numbers.
	s.Program.Seed = sim.Finish(seed, 1)
	s.From = image.Fork()
}

// Run runs the engine until the program ends or ctx is done; see node.Run. It leaves the recording
// open. o.Sink and o.Restore must be nil, since the simulation has both.
func (s *Simulation) Run(ctx context.Context, o node.Options) (*node.Outcome, error) {
	if o.Sink != nil || o.Restore != nil {
		return nil, errors.New("internal error: the options have a sink or a checkpoint: set Simulation.Sink or From")
	}
	o.Sink = s.Sink
	o.Restore = s.From
	o.Export = s.Agents
	return node.Run(ctx, s.Program, o)
}

// Complete runs the program to its end, and finishes the recording if there is one. If ctx is done
// before the end, it returns the error of ctx.
func (s *Simulation) Complete(ctx context.Context, o node.Options) (*node.Outcome, error) {
	out, err := s.Run(ctx, o)
	if err := cmp.Or(err, ctx.Err()); err != nil {
		return nil, err
	}
	if s.Recorder == nil {
		return out, nil
	}
	return out, s.Finish(out)
}

// Finish finishes the recording of a run that has not failed.
func (s *Simulation) Finish(out *node.Outcome) error { return s.Recorder.Complete(s.Final(out)) }

// RunUntil runs one region until reached returns true, which it asks at multiples of every. The
// image is that of this moment, or nil if the run ends first.
func (s *Simulation) RunUntil(
	ctx context.Context, every sim.Duration, reached func() bool,
) (*node.Outcome, *node.Image, error) {
	until := node.Until{Restore: s.From, Sink: s.Sink, Every: every, Reached: reached}
	return node.RunUntil(ctx, s.Program, until)
}

// Final returns what the model computes its results from. The recording must be finished.
func (s *Simulation) Final(out *node.Outcome) *sim.Final { return out.Final(s.Recorder) }

// Warnings returns those of the engine, the recorder and the results, which must have been computed.
func (s *Simulation) Warnings(out *node.Outcome, final *sim.Final) []string {
	return slices.Concat(out.Warnings, s.Recorder.Warnings(), final.Warnings())
}
