package swarm

import (
	"cmp"
	"fmt"

	"github.com/simnode/simnode/sim"
)

// draw makes everything outside the model show the agents instead of their blocks.
func (s *Swarm[S]) draw(int) {
	show(&s.spec, s.blocks, func(b *block[S]) *block[S] { return b })
}

// show is draw for blocks whose state is B.
func show[S, B any](spec *Spec[S], blocks sim.Kind[B], blockOf func(*B) *block[S]) {
	holdAgents(spec, blocks, blockOf)
	sim.Draw(blocks, sim.Style[B]{
		Label:  func(id sim.EntityID, _ *B) string { return fmt.Sprintf("block %d", id) },
		Colour: cmp.Or(spec.Colour, "kind"),
	})
}
