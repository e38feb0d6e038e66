package swarm

import (
	"cmp"
	"fmt"

	"github.com/simnode/simnode/sim"
)

// show makes everything outside the model show the agents instead of their blocks, whose state is B.
func show[S, B any](spec *Spec[S], blocks sim.Kind[B], blockOf func(*B) *block[S]) {
	holdAgents(spec, blocks, blockOf)
	sim.Draw(blocks, sim.Style[B]{
		Label:  func(id sim.EntityID, _ *B) string { return fmt.Sprintf("block %d", id) },
		Colour: cmp.Or(spec.Colour, "kind"),
	})
}
