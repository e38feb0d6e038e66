package swarm

import "github.com/simnode/simnode/sim"

// holdAgents lets everything outside the model read the agents in the blocks, whose state is B.
func holdAgents[S, B any](spec *Spec[S], blocks sim.Kind[B], blockOf func(*B) *block[S]) {
	held := sim.Agents[B, Agent[S]]{
		Rows:       func(b *B) []Agent[S] { return blockOf(b).Agents },
		Identify:   func(a *Agent[S]) (uint64, int) { return a.key >> kindBits, int(a.key % MaxKinds) },
		Attributes: spec.Attributes,
	}
	for _, k := range spec.Kinds {
		held.Kinds = append(held.Kinds, k.Name)
		held.Initial = append(held.Initial, k.Count)
	}
	sim.HoldAgents(blocks, held)
}
