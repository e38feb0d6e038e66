package command

import (
	"errors"
	"fmt"
	"slices"
	"time"
	"unsafe"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// outline is the size of a program before it runs.
type outline struct {
	// entities omits the tiles. holders counts those of them that hold agents.
	entities, holders, agents int
	// bytes includes agentBytes.
	bytes, agentBytes uint64
	paging            pagingJSON
	// saves is set if paging is worth recommending.
	saves bool
}

func outlineOf(p *sim.Program) outline {
	o := outline{
		entities: len(p.EntityKind) - len(p.Tiles), agents: footprint.Agents(p),
		bytes: footprint.Of(p), agentBytes: footprint.OfAgents(p),
		paging: pagingJSON{
			Bytes: footprint.PageableOf(p).Bytes, Unpaged: footprint.UnpagedOf(p), Growing: footprint.GrowingOf(p),
		},
		saves: footprint.Saving(p) > 0,
	}
	d := p.Declared()
	for kind, table := range d.Agents {
		if table != nil {
			o.holders += int(d.Entities[kind].Count)
		}
	}
	return o
}

// noteUnstarted reports whether the error of a sample means that the model is too large to be
// sampled. In a smaller model, a first instant that does not end is more likely an endless loop.
func (r *sampledRun) noteUnstarted(err error, grown uint64) bool {
	u, ok := errors.AsType[*forecast.Unstarted](err)
	if !ok || !(u.InStart || r.outline.agents > 0 || errors.Is(u, footprint.ErrFull)) {
		return false
	}
	r.tooLarge, r.unstarted = u, u
	r.grown = grown
	return true
}

// expectMemory sets the population and what is assumed about it, and returns its bytes.
func (r *sampledRun) expectMemory(p *planJSON) uint64 {
	o, u := r.outline, r.unstarted
	p.Entities, p.Agents = o.entities, o.agents
	p.holders = o.holders
	add := func(format string, args ...any) {
		p.Assumptions = append(p.Assumptions, fmt.Sprintf(format, args...))
	}
	switch {
	case o.agents > 0:
		add("The agents stay as many as at the start, and take %d bytes each. Crowds, other strings "+
			"and slices, ghosts and checkpoints need extra memory.", o.agentBytes/uint64(o.agents))
		if errors.Is(r.tooLarge, footprint.ErrFull) && r.grown > o.bytes {
			add("But the sample has taken %s, so that is used instead.", bytesize.Format(r.grown))
			return r.grown
		}
		return o.bytes
	case u == nil:
		add("Each entity has its state and one pending event. Strings, slices, ghosts, " +
			"spawned entities and checkpoints need extra memory.")
		return o.bytes
	case u.Share < 1:
		add("The handlers of OnStart have taken %s when %.2g %% of them had begun, and the others "+
			"create as much. The population does not grow after that.", bytesize.Format(r.grown), 100*u.Share)
	default:
		add("The handlers create no more than the %s that they had taken when they were stopped. "+
			"They may need far more.", bytesize.Format(r.grown))
	}
	p.Entities += int(float64(u.Spawned) / u.Share)
	return o.bytes + uint64(float64(r.grown)/u.Share)
}

// describeMemory is describe for a model that is too large to be sampled. It recommends the fewest
// nodes that need no more than the given bytes each.
func (r *sampledRun) describeMemory(latency time.Duration, room uint64) *planJSON {
	program, memory := r.plan.Program, r.memory
	p := &planJSON{
		Scenario: r.plan.Name, Model: program.Model.Name, EndTime: program.Horizon(0).Seconds(),
		Lookahead: program.Limits.Lookahead.Seconds(), Setup: r.setup.Seconds(), Latency: latency.Seconds(), run: r,
		Warnings: warning.Unaccepted(r.plan.Warnings, r.plan.AcceptWarnings), Paging: r.outline.paging,
	}
	memory.Empty = r.resident
	memory.Peak = memory.Empty + memory.Undivided + r.expectMemory(p)
	if r.sweep != "" {
		p.Assumptions = append(p.Assumptions, r.sweep+". A sweep needs the memory of one process for each of its workers.")
	}
	idle := forecast.Sample{Periods: make([]forecast.Period, 1)}
	for _, l := range r.layouts {
		row := layoutJSON{Nodes: l.Nodes, Workers: l.Workers, Regions: l.Regions, Memory: idle.PerNode(l, memory)}
		row.PagedMemory = idle.PerNode(l, r.withPaging(memory))
		if l.Nodes == 1 {
			garbage := r.outline.agentBytes / 2 // that of their steps, as on nodes
			row.Memory += garbage
			row.PagedMemory += garbage
		}
		p.Layouts = append(p.Layouts, row)
	}
	isSlow := errors.Is(r.tooLarge, node.ErrSampleTooShort)
	fewest := slices.IndexFunc(p.Layouts, func(l layoutJSON) bool { return (l.Nodes > 1 || isSlow) && l.Memory <= room })
	switch p.Recommended = len(p.Layouts) - 1; {
	case fewest == 0:
		p.Recommended = 0
		p.Advice = "That fits into one process on this machine. For time estimates, use a longer --sample."
		return p
	case fewest >= 0:
		p.Recommended = fewest
		p.Advice = fmt.Sprintf("Use at least %d nodes like this machine.", p.Layouts[fewest].Nodes)
	case program.NeedsOneRegion():
		p.Advice = "Use a larger machine. " + oneRegionAdvice(program)
	default:
		p.Advice = "Use larger machines, or try a larger --nodes."
	}
	p.Advice += p.pagingAdvice(room)
	p.Advice += " For time estimates, make the model smaller with --set, or run plan with more memory."
	return p
}

// undividedBytes returns the size of the lists of all entities that each node makes during setup.
func undividedBytes(p *sim.Program) uint64 {
	return bytesOf(p.EntityKind) + bytesOf(p.EntityState) + bytesOf(p.EntityPos) + bytesOf(p.EntityWeight) + bytesOf(p.Initial)
}

func bytesOf[T any](list []T) uint64 { return uint64(len(list)) * uint64(unsafe.Sizeof(list[0])) }
