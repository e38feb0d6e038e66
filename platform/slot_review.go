package platform

import (
	"math"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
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
	if s.part.SkipsEach {
		panic(&sim.Breach{Reason: "part " + s.part.Name + " calls Slot.Each: remove SkipsEach from its About"})
	}
	s.template.each(f, yield)
}

func (t *template) each(f *sim.Final, yield func(p *Platform)) {
	sim.Each(f, t.kind, func(id sim.EntityID, state *core) {
		if state.Started {
			yield(&Platform{world: t.world, template: t, core: state, watched: id})
		}
	})
}

// At computes the number for a platform of Slot.Each, from its final state but at another time.
// Each call draws new random numbers. next is the time of the number's next step, or sim.Never.
// The value is NaN if it can be computed only in an event.
func (n Number) At(p *Platform, t sim.Time) (value float64, next sim.Time) {
	value, next = math.NaN(), sim.Never
	p.suppose(t, func(f *script.Frame) {
		if n.expr != nil && n.expr.Clocked && n.expr.Next != nil {
			next = max(n.expr.Next(f), t+1)
		}
		value = n.Of(p)
	})
	return value, next
}

// suppose evaluates expressions in a platform of Slot.Each. It gives up at one that fails, or that
// needs the context of an event, since a warning must not cost a run its results.
func (p *Platform) suppose(now sim.Time, evaluate func(*script.Frame)) {
	defer func() { _ = recover() }()
	if p.frame.Rand == nil {
		p.frame.Rand = new(sim.NewRand(0, p.ID()))
		p.frame.Slots = make([]uint64, p.world.frameSlots)
		p.frame.Self = unsafe.Pointer(p.core)
	}
	p.frame.Now = now
	p.frame.Steps = 0
	evaluate(&p.frame)
}

// Describe names a platform for a warning, with its template unless the scenario has named it.
func (w *World) Describe(f *sim.Final, id sim.EntityID) string {
	text := w.PlatformName(id)
	if w.named[id] != nil {
		return text
	}
	f.Sent(func(other sim.EntityID, kind uint16, _ unsafe.Pointer) bool {
		if other == id && w.byKind[kind] != nil {
			text = w.byKind[kind].name + " " + text
		}
		return other < id
	})
	return text
}
