package chaos

import (
	"math"

	"github.com/simnode/simnode/sim"
)

// order is the input of the random model.
type order struct {
	Effect effect
	Amount float64
	Word   string
}

// effect is what an entity does on an order, besides noting and recording it.
type effect uint8

const (
	remark    effect = iota // nothing more
	deed                    // whatever it might do at a tick
	offspring               // it spawns an entity
)

// birth is the spawning of an entity.
type birth struct {
	at sim.Time
	id sim.EntityID
}

func (m *randomDefs) declareInput(b *sim.Builder) {
	input := sim.DefineInput[order](b, "order", "changes the course of an entity")
	for _, k := range []sim.Kind[personState]{m.walker, m.post} {
		sim.Handle(k, input, func(c *sim.Context, s *personState, o order) {
			s.fold(sim.DigestBytes(math.Float64bits(o.Amount), []byte(o.Word)))
			m.distance.Observe(c, o.Amount)
			switch {
			case o.Effect == offspring:
				m.spawn(c, s)
			case o.Effect == deed && m.hops: // more jumps than ticks would break the speed limit
				m.soon.Schedule(c, m.delay(c), sim.None{})
			case o.Effect == deed:
				m.act(c, s)
			}
		})
	}
}
