package wholerun

import (
	"context"
	"time"

	"github.com/simnode/simnode/internal/run/host"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/node"
)

// sampleTime and roundTrip are the defaults of the command plan.
const sampleTime, roundTrip = 5 * time.Second, 200 * time.Microsecond

// planned is what plan --workers 1 estimates for the events.
type planned struct{ alone, onNodes forecast.Time }

func (p planned) speedup() float64 { return p.alone.Total() / p.onNodes.Total() }

// estimate returns the estimate for each number of nodes.
func estimate(ctx context.Context, request plan.Request, counts []int) (all []planned, err error) {
	p, err := request.Load(ctx, nil)
	if err != nil {
		return nil, err
	}
	o := node.Options{Trace: p.Traces(), Tracks: p.Program.Tracks}
	if p.IsObserved() {
		s, err := host.New(p.Program)
		if err != nil {
			return nil, err
		}
		o.Sink = s.Sink
	}
	layouts := make([]forecast.Layout, len(counts))
	for i, nodes := range counts {
		layouts[i] = forecast.Layout{Nodes: nodes, Workers: 1, Regions: choice.FirstRegions(p.Program, nodes, 1)}
	}
	sampler, err := node.NewSampler(ctx, p.Program, o)
	if err != nil {
		return nil, err
	}
	sample, err := sampler.Run(ctx, sampleTime)
	if err != nil {
		return nil, err
	}
	costs := choice.Usual(roundTrip)
	alone := sample.Time(forecast.Layout{Nodes: 1, Workers: 1, Regions: 1}, costs)
	for _, l := range layouts {
		if err := sampler.Divide(ctx, l); err != nil {
			return nil, err
		}
		all = append(all, planned{alone, sample.Time(l, costs)})
	}
	return all, nil
}
