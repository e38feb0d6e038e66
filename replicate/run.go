// Package replicate runs one replication of a scenario in memory: from its start, as a fork of a checkpoint, or as
// an estimate of a rare event's probability. It also compares runs that should be equal. It writes no files and draws no pictures.
package replicate

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// Setup returns a new program each time it is called.
type Setup func(seed uint64, antithetic bool) (*sim.Program, error)

// Options describe a replication.
type Options struct {
	Seed       uint64
	Antithetic bool
	// Regions does not affect the result; 0 means 1, which Split always uses.
	Regions int
	// From is the checkpoint to begin from, or nil.
	From *Snapshot
	// Split, if not nil, replaces the model's results with the probability of a rare event.
	Split *scenario.Split
}

// Result is the end of a replication.
type Result struct {
	End            sim.Time
	Events, Digest uint64
	// Results are as in summary.json.
	Results json.RawMessage
	// Infinite has the sign of each result that is infinite, and so null in Results. Its keys are
	// such as queues.2.wait.
	Infinite map[string]int
	// Warnings are those of node.Outcome.
	Warnings []string
	// Series has the statistics by name; it is empty with Options.Split.
	Series map[string]sim.Stats
}

// Run runs one replication. If ctx is done before the end, it returns the error of ctx.
func Run(ctx context.Context, setup Setup, o Options) (Result, error) {
	if o.Split != nil {
		return split(ctx, setup, o)
	}
	p, recorder, image, err := o.open(setup, o.Seed)
	if err != nil {
		return Result{}, err
	}
	out, err := complete(ctx, p, recorder, o.Regions, o.fork(p, image, o.Seed))
	if err != nil {
		return Result{}, err
	}
	r := Result{End: out.End, Events: out.Events, Digest: out.Digest, Series: make(map[string]sim.Stats, len(p.Series))}
	for i, s := range p.Series {
		r.Series[s.Name] = recorder.Stats(i)
	}
	m := &measured{Recorder: recorder, past: func() (*record.Recorder, error) { return o.From.replay(ctx, p.Model) }}
	r.Warnings = out.Warnings
	r.Results, r.Infinite, err = summary.ResultsAndInfinities(out.Final(m))
	return r, cmp.Or(m.err, err)
}

// complete runs a program to its end and finishes the recording.
func complete(ctx context.Context, p *sim.Program, recorder *record.Recorder, regions int, from *node.Restore) (*node.Outcome, error) {
	out, err := node.Run(ctx, p, node.Options{Regions: regions, Sink: recorder, Restore: from})
	if err := cmp.Or(err, ctx.Err()); err != nil {
		return nil, err
	}
	return out, recorder.Finish(out.End)
}

// open returns what a run begins with. The image is nil unless it is a fork.
func (o *Options) open(setup Setup, seed uint64) (p *sim.Program, r *record.Recorder, image *node.Image, err error) {
	if o.From != nil {
		p, r, err = o.From.open(setup)
		return p, r, &o.From.image.Image, err
	}
	if p, err = setup(seed, o.Antithetic); err == nil {
		r, err = record.New(p, record.Options{})
	}
	return p, r, nil, err
}

// fork makes the program continue from an image, if there is one, with new random streams.
func (o *Options) fork(p *sim.Program, from *node.Image, seed uint64) *node.Restore {
	if from == nil {
		return nil
	}
	// Scrambled, or the seed of the original run would repeat the numbers that it began with.
	p.Seed, p.Antithetic = sim.Finish(seed, 1), o.Antithetic
	return from.Fork()
}
