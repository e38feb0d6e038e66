package platform

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// This file has what a run needs of compile_first_look.go.

func (w *Watch) isEmptyWhileWorking(p *Platform) bool {
	isInside := func(o watched) bool { return o.Inside }
	return w.slot.Working(p) && !slices.ContainsFunc(w.state.Of(p).Others, isInside)
}

// parents holds how the platforms of an entry start.
type parents struct {
	template  *template
	first     sim.EntityID
	positions []sim.Vec
	publicOf  func(i int) public
}

func (p *Platform) seeUnnamedParent(id sim.EntityID) (sim.Seen, bool) {
	for _, group := range p.world.unnamedParents {
		if id >= group.first && id-group.first < sim.EntityID(len(group.positions)) {
			i := int(id - group.first)
			start := &named{template: group.template, motion: sim.At(group.positions[i]), public: group.publicOf(i)}
			return p.seeAtStart(id, start), true
		}
	}
	return sim.Seen{}, false
}
