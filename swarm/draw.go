package swarm

import (
	"cmp"
	"fmt"
	"maps"
	"math"

	"github.com/simnode/simnode/sim"
)

// draw makes the live view show the agents instead of their blocks. Until the total number of
// initial agents exists, it shows the middle of each block.
func (s *Swarm[S]) draw(total int) {
	attributes := map[string]func(Agent[S]) float64{
		"kind": func(a Agent[S]) float64 { return float64(a.Kind()) },
	}
	maps.Copy(attributes, s.spec.Attributes)
	style := sim.Style[block[S]]{
		Label: func(id sim.EntityID, b *block[S]) string {
			return fmt.Sprintf("block %d, with %d agents", id-s.first, len(b.Agents))
		},
		Derived: map[string]func(*block[S]) float64{},
		Colour:  cmp.Or(s.spec.Colour, "kind"),
	}
	for name, read := range attributes {
		style.Derived[name] = func(b *block[S]) float64 { return mean(b.Agents, read) }
	}
	sim.Draw(s.blocks, style)
	holdAgents(&s.spec, s.blocks, func(b *block[S]) *block[S] { return b })

	reader := func(name string) func(Agent[S]) float64 {
		if read := attributes[name]; read != nil {
			return read
		}
		return func(Agent[S]) float64 { return math.NaN() }
	}
	sim.DrawDots(s.blocks, func(b *block[S], colour, size string, draw func(sim.Dot)) {
		if !b.Started {
			number := int(b.NextID) - total - 1
			draw(sim.Dot{At: s.layout.middle(number), Colour: math.NaN(), Size: math.NaN()})
		}
		colourOf, sizeOf := reader(colour), reader(size)
		for _, a := range b.Agents {
			draw(sim.Dot{At: a.Position, Colour: colourOf(a), Size: sizeOf(a)})
		}
	})
}

func mean[S any](agents []Agent[S], read func(Agent[S]) float64) float64 {
	sum := 0.0
	for _, a := range agents {
		sum += read(a)
	}
	return sum / float64(len(agents))
}
