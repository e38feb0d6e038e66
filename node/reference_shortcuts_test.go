package node_test

import (
	"slices"

	"github.com/simnode/simnode/internal/base/condition"
	"github.com/simnode/simnode/internal/base/exactsum"
	"github.com/simnode/simnode/internal/base/profile"
	"github.com/simnode/simnode/sim"
)

// The reference derives the faster queries from Near.

func (r *reference) NearWhere(radius float64, kinds sim.KindSet, where []sim.Condition) []sim.Seen {
	near := r.Near(radius, kinds)
	for _, w := range where {
		near = slices.DeleteFunc(near, func(s sim.Seen) bool { return !r.holdsFor(w, &s) })
	}
	return near
}

func (r *reference) holdsFor(w sim.Condition, s *sim.Seen) bool {
	switch c := condition.Condition(w); c.Subject() {
	case condition.ID:
		return c.HoldsForID(uint64(s.ID))
	case condition.Motion:
		return r.msg.Time < s.Motion.Stop
	default:
		return c.HoldsForAttributes((*condition.Public)(&s.Public), s.PublicType)
	}
}

func (r *reference) CountNear(radius float64, kinds sim.KindSet, where []sim.Condition) int {
	return len(r.NearWhere(radius, kinds, where))
}

func (r *reference) Gather(radius float64, kinds sim.KindSet, publicType uint16) (terms []exactsum.Term) {
	at := r.Position()
	for _, s := range r.Near(radius, kinds) {
		term := exactsum.Term{Offset: r.ctx.Offset(at, s.Position), Distance: s.Distance}
		if s.PublicType == publicType {
			term.Public = s.Public
		}
		terms = append(terms, term)
	}
	return terms
}

// The reference keeps no memos, and is neither traced nor profiled.

func (*reference) Memos() map[any]any          { return map[any]any{} }
func (*reference) Revision(sim.KindSet) uint64 { return 0 }
func (*reference) Logging() bool               { return false }
func (*reference) Log(string)                  {}
func (*reference) Timer() *profile.Timer       { return nil }
