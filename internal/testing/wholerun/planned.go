package wholerun

import (
	"cmp"
	"context"
	"time"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/node"
)

// sampleTime and roundTrip are the defaults of the command plan.
const sampleTime, roundTrip = 5 * time.Second, 200 * time.Microsecond

// planned is what plan estimates for the events.
type planned struct {
	layout         forecast.Layout
	alone, onNodes forecast.Time
}

func (p planned) speedup() float64 { return p.alone.Total() / p.onNodes.Total() }

// estimate does what plan --workers does, and returns the estimate for each number of nodes.
func estimate(ctx context.Context, request plan.Request, counts []int, workers int) (all []planned, err error) {
	p, err := request.Load(ctx, nil)
	if err != nil {
		return nil, err
	}
	layoutOf := func(nodes int) forecast.Layout {
		regions := cmp.Or(request.Spec.Regions, p.RegionsOn(nodes, workers))
		return forecast.Layout{Nodes: nodes, Workers: workers, Regions: regions}
	}
	process := layoutOf(1)
	var layouts []forecast.Layout
	for _, nodes := range counts {
		layouts = append(layouts, layoutOf(nodes))
	}
	o, err := sampleOptions(p, nil)
	if err != nil {
		return nil, err
	}
	sampler, err := node.NewSampler(ctx, p.Program, o)
	if err != nil {
		return nil, err
	}
	sample, err := sampler.Run(ctx, sampleTime)
	if err != nil {
		return nil, err
	}
	for _, l := range append(layouts, process) {
		if err := sampler.Divide(ctx, l); err != nil {
			return nil, err
		}
	}
	costs := choice.Usual(roundTrip)
	if process.Regions > 1 {
		if o, err = sampleOptions(p, parallel.NewLedger(workers)); err != nil {
			return nil, err
		}
		if trial := sampler.Try(ctx, process, o, sampleTime/4); trial != nil {
			costs = sample.Measured(costs, trial)
		}
	}
	alone := sample.Time(forecast.Layout{Nodes: 1, Workers: 1, Regions: 1}, costs)
	for _, l := range layouts {
		all = append(all, planned{l, alone, sample.Time(l, costs)})
	}
	return all, nil
}

// sampleOptions returns the options for node.NewSampler or, if ledger is not nil, for Sampler.Try.
func sampleOptions(p *plan.Plan, ledger *parallel.Ledger) (node.Options, error) {
	o := node.Options{Trace: p.Traces(), Tracks: p.Program.Tracks, Ledger: ledger}
	if !p.IsObserved() {
		return o, nil
	}
	s, err := host.New(p.Program)
	if err != nil {
		return o, err
	}
	s.Recorder.SetTeam(parallel.Team{Workers: 1, Ledger: ledger})
	o.Sink = s.Sink
	o.Reducer = s.Recorder
	return o, nil
}
