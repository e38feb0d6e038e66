package plan

import (
	"cmp"

	"github.com/simnode/simnode/internal/base/cputime"
	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// MostRegions returns the number of regions that the program allows.
func (p *Plan) MostRegions() int {
	if p.Program.NeedsOneRegion() {
		return 1
	}
	return control.MaxRegions
}

// Regions returns the number of regions with which the run starts in one process, with the given
// number of workers.
func (p *Plan) Regions(workers int) int {
	regions, _ := regionsAndWorkers(control.Spec{Regions: p.Spec.Regions, Workers: workers}, p.Program)
	return regions
}

// RegionsOn returns the default number of regions on nodes with so many workers each.
func (p *Plan) RegionsOn(nodes, workers int) int {
	regions := choice.FirstRegions(p.Program, nodes, workers)
	if nodes > 1 && len(p.Program.Apart) == 0 { // one process measures its ghosts instead
		regions = choice.LimitByGhosts(regions, node.RegionsWithinGhosts(p.Program), nodes, nodes*workers)
	}
	return min(regions, p.MostRegions())
}

// regionsAndWorkers returns the numbers of regions and workers at the start, with defaults applied.
func regionsAndWorkers(spec control.Spec, p *sim.Program) (regions, workers int) {
	regions, workers = spec.Regions, cmp.Or(spec.Workers, limits.Processors())
	if regions == 0 || p.IsSequential() {
		regions = min(choice.FirstRegions(p, 1, workers), node.MaxRegions)
	}
	return regions, min(workers, regions)
}

// Layout returns the options that lay a program of the plan out in this process.
func (p *Plan) Layout(program *sim.Program) node.Options {
	o := node.Options{ChooseRegions: p.Spec.Regions == 0}
	o.Regions, o.Workers = regionsAndWorkers(p.Spec, program)
	return o
}

// TeamFor returns the workers that set a run up in this process, and write its results. By
// default there is one worker per processor, but at most one per region, as for the events.
// ledger is nil unless the run is timed.
func TeamFor(spec control.Spec, ledger *parallel.Ledger) parallel.Team {
	processors := limits.Processors()
	workers := min(cmp.Or(spec.Workers, spec.Regions, processors), processors)
	return parallel.Team{Workers: workers, Ledger: ledger}
}

// EngineOptions returns the options of the engine that follow from the plan. scaling, if not 0, is
// a number of cores: the run gets the regions for so many, but one worker.
func (p *Plan) EngineOptions(scaling int) (o node.Options, err error) {
	o = p.Layout(p.Program)
	if scaling > 0 {
		o.Regions = p.Regions(scaling)
		o.Workers = 1
	}
	if p.Spec.Workers == 0 && scaling == 0 {
		o.FreeProcessors = new(cputime.Supply).Read
	}
	o.Trace = p.Traces()
	o.Tracks = p.Program.Tracks
	o.Places = p.Places()
	o.Bins = p.Bins()
	if o.Balance, err = loadbalance.ParsePolicy(p.Spec.Balance); err != nil {
		return o, err
	}
	o.Sync, err = lbts.ParseSync(p.Spec.Sync)
	return o, err
}
