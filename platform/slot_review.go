package platform

import "github.com/simnode/simnode/sim"

// This file lets a part look at a finished run, to warn of results that mislead.

// OnResults calls review when the results are computed, so that it can call Final.Warnf.
func (s *Slot) OnResults(review func(f *sim.Final)) {
	w := s.compiler.world
	w.reviews = append(w.reviews, review)
}

// Each calls yield for the platforms of the slot's template that have started and exist at the
// end. It runs outside any event, so yield can only read states.
func (s *Slot) Each(f *sim.Final, yield func(p *Platform)) {
	t := s.template
	sim.Each(f, t.kind, func(id sim.EntityID, state *core) {
		if state.Started {
			yield(&Platform{world: t.world, template: t, core: state, watched: id})
		}
	})
}

// InResults reports whether the scenario's section results uses the series. It is for OnResults.
func (s Series[L]) InResults() bool { return s.of.inResults }
