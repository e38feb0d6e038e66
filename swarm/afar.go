package swarm

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// Blocks hold copies of the agents around them only for the shortest sight. A block with far-sighted
// agents asks for what those can see, just before their turns. So a few of them cost little.

// lookAfar asks the blocks around the far-sighted agents that act in a phase for their agents.
func (s *Swarm[S]) lookAfar(c *sim.Context, b state[S], p *phase[S]) {
	if s.sitsOut(c, b, p.stage) {
		return
	}
	t := s.borrow(c, b)
	defer s.release(t)
	area, isAny := t.areaInSight(p)
	if !isAny {
		return
	}
	quarter := s.untilNext(c) / 4
	look := letter[box]{c.Self(), c.Now().Add(2 * quarter), []box{area}}
	delay := 2 * quarter
	if s.divides() {
		delay = quarter
	}
	t.receivers = s.layout.appendBlocks(t.receivers[:0], s.first, area)
	for _, root := range t.receivers {
		s.events.look.Send(c, root, delay, look)
	}
}

// areaInSight returns a box that holds all that the block's far-sighted agents can see in a phase.
func (t *Turn[S]) areaInSight(p *phase[S]) (area box, isAny bool) {
	s := t.swarm
	var farKinds uint64
	for kind, sight := range s.sights {
		if sight.outlook > 0 && p.acts[kind] != nil {
			farKinds |= 1 << kind
		}
	}
	for _, list := range append(t.block.Parcels, t.block.Agents) {
		for i := range list {
			a := &list[i]
			if farKinds>>a.Kind()&1 == 0 || !t.owned.contains(&a.Position) {
				continue
			}
			inSight := around(a.Position, s.sights[a.Kind()].metres+s.layout.slack)
			if !isAny {
				area, isAny = inSight, true
			}
			area = area.joined(inSight)
		}
	}
	if len(s.layout.axes) == 2 {
		area.low.Z, area.high.Z = -maxCoordinate, maxCoordinate // heights do not count
	}
	return area, isAny
}

// answerLook sends the block's agents in an area to the block that has asked for them.
func (s *Swarm[S]) answerLook(c *sim.Context, b *richBlock[S], look letter[box]) {
	t := s.borrow(c, b.state())
	defer s.release(t)
	area := look.Items[0]
	if c.Now() < look.Due {
		for _, to := range t.partsIn(c, area) {
			s.events.look.Send(c, to, look.Due.Sub(c.Now()), look)
		}
		return
	}
	t.laps = s.layout.appendLaps(t.laps[:0], area)
	if look.From != c.Self() {
		t.laps = append(t.laps, sim.Vec{})
	}
	t.others = t.others[:0]
	for _, lap := range t.laps {
		if there := t.owned.shifted(lap); there.overlaps(&area) {
			t.collect(area, lap)
		}
	}
	for agents := range slices.Chunk(t.others, perEvent[Agent[S]]()) {
		s.events.seen.Send(c, look.From, s.untilNext(c), agents)
	}
}

// collect appends to t.others the block's own agents that a lap brings into an area.
func (t *Turn[S]) collect(area box, lap sim.Vec) {
	owned, found := t.owned, t.others
	for _, list := range append(t.block.Parcels, t.block.Agents) {
		for i := range list {
			a := &list[i]
			if at := a.Position.Plus(lap); area.contains(&at) && owned.contains(&a.Position) {
				found = append(found, Agent[S]{a.key, at, a.State})
			}
		}
	}
	t.others = found
}

// gatherAfar fills the outlooks of the far-sighted kinds.
func (t *Turn[S]) gatherAfar(own []Agent[S]) {
	agents := own
	if len(t.extra.Seen) > 0 {
		agents = append(t.afar[:0], own...)
		for _, list := range t.extra.Seen {
			agents = append(agents, list...)
		}
		t.afar, t.extra.Seen = agents, nil
	}
	for i := 1; i < len(t.outlooks); i++ {
		t.outlooks[i].reset(agents)
	}
}
