package platform

import (
	"slices"
	"unsafe"

	"github.com/simnode/simnode/sim"
)

// This file lets a part look at a finished run, to warn of results that mislead.

// OnResults calls review when the results are computed, so that it can call Final.Warn.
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

// Describe names a platform for a warning, with its template unless the scenario has named it.
func (w *World) Describe(f *sim.Final, id sim.EntityID) string {
	text := w.PlatformName(id)
	if w.named[id] != nil {
		return text
	}
	f.States(func(other sim.EntityID, kind uint16, _ unsafe.Pointer) bool {
		if other == id && w.byKind[kind] != nil {
			text = w.byKind[kind].name + " " + text
		}
		return other < id
	})
	return text
}

// MeasuredTimes calls yield for each sample of times that the scripts of the chosen templates compute
// from now.
func (w *World) MeasuredTimes(
	f *sim.Final, chosen func(Template) bool, yield func(name string, s sim.Stats),
) {
	for _, o := range w.series {
		if slices.ContainsFunc(o.timedBy, chosen) {
			yield(o.name, f.Measured.Stats(o.index(f)))
		}
	}
}
