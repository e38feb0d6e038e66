package node

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/stuck"
	"github.com/simnode/simnode/sim"
)

// deepStack is a number of frames that only a model's recursion reaches. A profile omits the outer
// frames of such a stack.
const deepStack = 100

// watchedRegion implements stuck.Region.
type watchedRegion struct{ *region }

// Preempt implements stuck.Region.
func (r watchedRegion) Preempt() { r.sliceEnd.Store(0) }

// Describe implements stuck.Region.
func (r watchedRegion) Describe(stack stuck.Stack) stuck.Call {
	frames, inEvent := stack.Inside("node.(*region).handle", "node.(*region).deliver", "node.(*speculator).handle")
	unnamed := fmt.Sprintf("an event in region %d", r.id)
	switch {
	case !inEvent && len(stack) >= deepStack:
		return stuck.Call{What: unnamed, Stack: stack.String(), IsHandler: true}
	case len(frames) == 0:
		return stuck.Call{}
	case !isHandler(frames[len(frames)-1]): // such as a state's AppendState
		return stuck.Call{What: unnamed, Stack: frames.String(), IsHandler: true}
	}
	id, kind, m := r.heldEvent()
	p := r.world.prog
	what := fmt.Sprintf("the handler of entity %d%s of kind %s for event %s at simulated time %v",
		id, r.world.nameOf(id), p.Kinds[kind].Name, p.EventName(m.Event()), m.Time)
	return stuck.Call{What: what, Stack: frames.String(), IsHandler: true}
}

// isHandler tells a handler from the other functions that region.handle and region.deliver call.
// The engine's own handlers are closures.
func isHandler(f stuck.Frame) bool {
	if strings.Contains(f.Function, ".func") {
		return true
	}
	name, own := strings.CutPrefix(f.Function, stuck.Module)
	engine := []string{"runtime.", "sync/"}
	if own {
		engine = []string{"node.", "node/", "sim.", "internal/base/", "internal/recovery/"}
	}
	return !slices.ContainsFunc(engine, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// heldEvent returns the event of a worker whose stack has shown it inside a handler.
//
// No write can coincide with these reads. The worker wrote the fields before it called the handler,
// and the runtime has stopped the worker since, to take its stack. If the handler returns, the
// worker waits in Probe.AwaitReader before it writes them again. The race detector does not know
// that the runtime's stop orders memory, so the function is exempt from it.
//
//go:norace
func (r *region) heldEvent() (id sim.EntityID, kind uint16, m sim.Message) {
	return r.self.id, r.self.kind, sim.Message{Time: r.msg.Time, Seq: r.msg.Seq}
}
