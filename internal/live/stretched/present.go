package stretched

import (
	"slices"

	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/sim"
)

// Present returns the factor that holds at a time, or 0 if that is 1. The lists of inputs follow
// each other. It reads them from their end, so it is quick for a run that has just reached now.
func Present(now sim.Time, lists ...[]sim.Input) int {
	for _, inputs := range slices.Backward(lists) {
		for i := len(inputs) - 1; i >= 0; i-- {
			in := &inputs[i]
			if !journal.IsStretch(in) || in.Time > now {
				continue
			}
			if factor := int(in.Values[0].Whole); factor > 1 {
				return factor
			}
			return 0
		}
	}
	return 0
}
