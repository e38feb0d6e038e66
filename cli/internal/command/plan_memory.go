package command

import (
	"fmt"
	"slices"
	"time"
	"unsafe"

	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/sim"
)

// describeMemory is describe for a model that is too large to be sampled. It recommends the fewest
// nodes that need no more than the given bytes each.
func (r *sampledRun) describeMemory(latency time.Duration, room uint64) *planJSON {
	program, memory := r.plan.Program, r.memory
	p := &planJSON{
		Scenario: r.plan.Name, Model: program.Model.Name, EndTime: program.Horizon(0).Seconds(), Entities: len(program.EntityKind) - len(program.Tiles),
		Lookahead: program.Limits.Lookahead.Seconds(), Setup: r.setup.Seconds(), Latency: latency.Seconds(), Warnings: r.plan.Warnings, run: r,
		Assumptions: []string{"Each entity has its state and one pending event. Strings, slices, ghosts, " +
			"spawned entities and checkpoints need extra memory."},
	}
	if r.sweep != "" {
		p.Assumptions = append(p.Assumptions, r.sweep+". A sweep needs the memory of one process for each of its workers.")
	}
	memory.Peak = memory.Empty + memory.Undivided + footprint.Of(program)
	idle := forecast.Sample{Periods: make([]forecast.Period, 1)}
	for _, l := range r.layouts {
		p.Layouts = append(p.Layouts, layoutJSON{Nodes: l.Nodes, Workers: l.Workers, Regions: l.Regions, Memory: idle.PerNode(l, memory)})
	}
	fewest := slices.IndexFunc(p.Layouts, func(l layoutJSON) bool { return l.Nodes > 1 && l.Memory <= room })
	switch p.Recommended = len(p.Layouts) - 1; {
	case fewest >= 0:
		p.Recommended = fewest
		p.Advice = fmt.Sprintf("Use at least %d nodes like this machine.", p.Layouts[fewest].Nodes)
	case p.Lookahead == 0:
		p.Advice = "Use a larger machine. A model with lookahead 0 runs in one region only."
	default:
		p.Advice = "Use larger machines, or try a larger --nodes."
	}
	p.Advice += " For time estimates, make the model smaller with --set, or run plan with more memory."
	return p
}

// undividedBytes returns the size of the lists of all entities that each node makes during setup.
func undividedBytes(p *sim.Program) uint64 {
	return bytesOf(p.EntityKind) + bytesOf(p.EntityState) + bytesOf(p.EntityPos) + bytesOf(p.EntityWeight) + bytesOf(p.Initial)
}

func bytesOf[T any](list []T) uint64 { return uint64(len(list)) * uint64(unsafe.Sizeof(list[0])) }
