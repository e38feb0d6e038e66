// Package replicate runs one replication of a scenario in memory: from its start, as a fork of a
// checkpoint, or as an estimate of a rare event's probability. It also compares runs that should be
// equal. It writes no files but the tables and checkpoints that are asked for, and draws no
// pictures.
package replicate

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"

	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/live/stretched"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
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
	// From is the checkpoint to fork from, or nil.
	From *Snapshot
	// Split, if not nil, replaces the model's results with the probability of a rare event.
	Split *scenario.Split
	// Early, if it is within the run, asks for Result.Early.
	Early sim.Time
	// Tables may be nil. Split ignores it.
	Tables *Tables
	// Spare, unless nil, hands memory from one replication to the next. It is for simnode's own
	// workers, and no promise.
	Spare *node.SpareMemory
	// Checkpoints may be nil. Split ignores it.
	Checkpoints *Checkpoints
}

// Result is the outcome of a replication.
type Result struct {
	End            sim.Time
	Events, Digest uint64
	// Entities is the number at the end.
	Entities int
	// Results are as in summary.json.
	Results json.RawMessage
	// Infinite holds the sign of each infinite result, which appears as null in Results. Its keys
	// are paths such as queues.2.wait.
	Infinite map[string]int
	// NullBooleans names the results that are booleans without a value.
	NullBooleans []string
	// WarmUp is the time from which the statistics count.
	WarmUp sim.Time
	// Warnings are those of node.Outcome, and then those about the results.
	Warnings []string
	// Series has the statistics by name; it is empty with Options.Split.
	Series   map[string]sim.Stats
	Timeline Timeline
	// Early has the End, Series and Timeline of the run up to Options.Early, whose bins are finer
	// than those of the whole run. It is nil unless that time is within the run.
	Early *Result
	// Flows has the totals of each network that has sim.Flows, by the name of the network.
	Flows map[string][]float64
	// Trips has the trips of those networks that report any.
	Trips map[string]Trips
	// Margins is what the function of sim.Builder.Margins has returned.
	Margins map[string]sim.Margin
	// FlowMargins has the margins of those networks that report any.
	FlowMargins map[string]FlowMargins
}

// Run runs one replication. If ctx is done before the end, it returns the error of ctx.
func Run(ctx context.Context, setup Setup, o Options) (Result, error) {
	if o.From != nil {
		setup = o.From.withInputs(setup)
	}
	if o.Split != nil {
		return split(ctx, setup, o)
	}
	r, err := o.run(ctx, setup, false)
	if errors.Is(err, errReplayFirst) {
		return o.run(ctx, setup, true)
	}
	return r, err
}

// run runs a replication that is not split. readsPast is set for a fork whose results are known to
// read rows from before its checkpoint.
func (o *Options) run(ctx context.Context, setup Setup, readsPast bool) (Result, error) {
	simulation, image, err := o.open(setup, o.Seed, dropStates)
	if err != nil {
		return Result{}, err
	}
	p, recorder := simulation.Program, simulation.Recorder
	defer func() { _ = recorder.Discard() }() // for the unfinished tables of a run that fails
	if !readsPast {
		o.From.replayIfLikely(ctx, simulation)
	} else if _, err := o.From.replay(ctx, p); err != nil {
		return Result{}, err
	}
	if err := o.Tables.begin(p, recorder); err != nil {
		return Result{}, err
	}
	early, err := o.recordEarly(simulation)
	if err != nil {
		return Result{}, err
	}
	o.branch(simulation, image, o.Seed)
	regions := o.Regions
	if p.IsSequential() {
		regions = 1
	}
	out, err := o.Checkpoints.complete(ctx, simulation, early, node.Options{Regions: regions, Spare: o.Spare})
	if err != nil {
		return Result{}, err
	}
	r := Result{End: out.End, Events: out.Events, Digest: out.Digest, Series: seriesOf(p, recorder)}
	if r.Early, err = early.finish(out.End); err != nil {
		return Result{}, err
	}
	m := &measured{Recorder: recorder}
	if o.From.countsPast(p) {
		m.past = func() (*record.Recorder, error) { return o.From.pastRows(ctx, p) }
	}
	r.WarmUp = p.WarmUp
	r.Entities = out.Entities
	r.Timeline = timelineOf(p, recorder)
	final := out.Final(m)
	r.Results, r.Infinite, r.NullBooleans, err = summary.ResultsAndNulls(final)
	r.Warnings = append(o.stretchWarnings(p, out.End), simulation.Warnings(out, final)...)
	if err == nil {
		err = r.readFlows(final)
	}
	if err == nil {
		err = r.readMargins(final)
	}
	return r, cmp.Or(m.err, err)
}

// stretchWarnings returns the warning of a run that has given up detail before a time, or none.
func (o Options) stretchWarnings(p *sim.Program, end sim.Time) []string {
	account := stretched.Of(p, end)
	switch {
	case account == nil:
		return nil
	case o.From != nil:
		return []string{account.ForkWarning(o.From.At)}
	}
	return []string{account.Warning()}
}

func seriesOf(p *sim.Program, recorder *record.Recorder) map[string]sim.Stats {
	series := make(map[string]sim.Stats, len(p.Series))
	for i, s := range p.Series {
		stats := recorder.Stats(i)
		// All replications have one timeline, even if some last longer than planned.
		if p.Horizon(0) < p.End {
			n, _ := recorder.Intervals(p.Horizon(0))
			stats = firstBins(n, stats)
		}
		series[s.Name] = stats
	}
	return series
}

// open sets a run up. The checkpoint is nil unless the run is a fork, for which trim is as in
// Snapshot.open.
func (o *Options) open(setup Setup, seed uint64, trim func(*sim.Program)) (*host.Simulation, checkpoint, error) {
	if o.From != nil {
		simulation, err := o.From.open(setup, trim)
		return simulation, o.From.regions, err
	}
	p, err := setup(seed, o.Antithetic)
	if err != nil {
		return nil, nil, err
	}
	simulation, err := host.New(p)
	return simulation, nil, err
}

// branch makes a simulation continue from a checkpoint, if there is one, with new random streams.
func (o *Options) branch(simulation *host.Simulation, from checkpoint, seed uint64) {
	if from != nil {
		simulation.Branch(from, seed)
		simulation.Program.Antithetic = o.Antithetic
	}
}
