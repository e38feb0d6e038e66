// Package builtin holds what all families of built-in parts declare and treat alike.
package builtin

import (
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// Author is that of the built-in parts and services.
const Author = "simnode"

// Whom is the argument of a function or command that is about one platform.
type Whom struct {
	ID sim.EntityID `param:"platform"`
}

// Removal returns the signal of a platform that leaves the run.
func Removal(slot *platform.Slot) platform.Signal[sim.None] {
	return platform.DefineCommonSignal[sim.None](slot, "removed", "")
}

// Bounded returns the value nearest to x that a setting allows. After a fork, a state or a variable
// may hold one beyond the range that was declared to the engine.
func Bounded(x float64, setting platform.Number) float64 {
	low, high := setting.Range()
	return max(low, min(x, high))
}

// Retime moves the event that ref refers to. A zero ref stands for a wait that never ends.
func Retime(p *platform.Platform, e sim.Event[sim.None], ref *sim.Ref, to platform.Retime) {
	due := sim.Never
	if *ref != (sim.Ref{}) {
		due = ref.At
	}
	platform.Reschedule(p, e, ref, to(due))
}

// Memo is sim.Memo, but returns a new value outside an event, as in the live view.
func Memo[T any](p *platform.Platform, owner any) *T {
	if p.Context() == nil {
		return new(T)
	}
	return sim.Memo[T](p.Context(), owner)
}
