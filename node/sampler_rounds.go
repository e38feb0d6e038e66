package node

import (
	"slices"
	"unsafe"

	"github.com/simnode/simnode/sim"
)

// This file finds what would end the rounds of speculating regions.

// probedSends is the number of sends of one event that a probe keeps.
const probedSends = 16

// probedEffects is what an event has done that could end a round.
type probedEffects struct {
	sends             []probedSend
	publishes, spawns bool
	// final is set if the event cannot be undone.
	final bool
}

type probedSend struct {
	to    probedEntity
	delay sim.Duration
}

// probingEngine is a region that notes the effects of an event.
type probingEngine struct {
	*region
	sampler *Sampler
	// isProbe is set during a probe. effects is valid only while isProbe is set.
	isProbe bool
	effects probedEffects
	// changes and patches count the writes of the current period, whether or not in a probe.
	changes, patches writeCount
}

// noteEffects puts a probingEngine between the handlers and the region. No event may have run yet.
func (s *Sampler) noteEffects() {
	r := s.r
	s.engine = probingEngine{region: r, sampler: s}
	r.ctx = sim.NewContext(&s.engine)
	states := r.ctx.Bind(r.world.prog)
	copy(states, r.tiles.states)
	r.tiles.states = states
}

func (p *probingEngine) noteSend(to sim.EntityID, d sim.Duration) {
	if e := &p.effects; to != p.self.id && len(e.sends) < probedSends {
		if there, slot := p.world.locate(to); there != nil {
			e.sends = append(e.sends, probedSend{p.sampler.describe(slot, p.now), d})
		}
	}
}

func (p *probingEngine) Send(to sim.EntityID, d sim.Duration, event uint16, priority sim.Priority, b sim.Body) {
	p.region.Send(to, d, event, priority, b)
	if p.isProbe {
		p.noteSend(to, d)
	}
}

func (p *probingEngine) Post(to sim.EntityID, d sim.Duration, key uint64, event uint16, b sim.Body) uint64 {
	seq := p.region.Post(to, d, key, event, b)
	if p.isProbe {
		p.noteSend(to, d)
	}
	return seq
}

func (p *probingEngine) Spawn(kind uint16, at sim.Vec) (sim.EntityID, unsafe.Pointer) {
	p.effects.final, p.effects.spawns = true, true
	return p.region.Spawn(kind, at)
}

func (p *probingEngine) Change(ch *sim.Change) {
	p.effects.final = true
	p.changes.add(p.world.prog, ch.Tile, usualChangeSize)
	p.region.Change(ch)
}

func (p *probingEngine) Patch(patch sim.Patch) {
	p.patches.add(p.world.prog, patch.Tile, 8*len(patch.Words))
	p.region.Patch(patch)
}

// roundEnds returns forecast.Division.RoundEnds. owner has the regions of the scenario's entities
// if there is no space.
func (w *world) roundEnds(probes []probe, owner []uint16) (ends []sim.Duration) {
	crosses := func(a, b probedEntity) bool {
		if w.space != nil {
			return w.placement.Map.Region(w.space.Wrap(a.at)) != w.placement.Map.Region(w.space.Wrap(b.at))
		}
		return max(a.id, b.id) <= sim.EntityID(len(owner)) && owner[a.id-1] != owner[b.id-1]
	}
	list := make(regionSet, (w.regions+63)/64)
	for _, p := range probes {
		end := sim.Forever
		if p.final {
			end = 0
		} else if p.publishes {
			clear(list)
			at := w.space.Wrap(p.to.at)
			w.addGhostRegions(p.to.id, p.to.kind, at, list)
			if list.add(w.placement.Map.Region(at)); slotSet(list).len() > 1 {
				end = w.visibility
			}
		}
		for _, send := range p.sends {
			if send.delay < end && crosses(p.to, send.to) {
				end = send.delay
			}
		}
		if end != sim.Forever {
			ends = append(ends, end)
		}
	}
	slices.Sort(ends)
	return ends
}
