package node

import (
	"github.com/simnode/simnode/internal/base/exactsum"
	"github.com/simnode/simnode/sim"
)

// This file implements the part of sim.Engine that concerns the space, in a window.

func (s *speculator) Publish(m sim.Motion, public sim.Body) {
	defer s.logPublication(s.logOwner()) // also if the model recovers from a breach
	s.region.Publish(m, public)
}

func (s *speculator) Hide() {
	defer s.logPublication(s.logOwner())
	s.region.Hide()
}

func (s *speculator) Position() sim.Vec { return s.region.Position() }

func (s *speculator) See(id sim.EntityID) (sim.Seen, bool) {
	return s.look(s.region.sight(), sim.AnyKind, id).See(id)
}

func (s *speculator) SeeNear(id sim.EntityID, radius float64, kinds sim.KindSet) (sim.Seen, bool) {
	return s.look(min(radius, s.region.sight()), kinds, id).SeeNear(id, radius, kinds)
}

func (s *speculator) Near(radius float64, kinds sim.KindSet) []sim.Seen {
	return s.look(radius, kinds, 0).Near(radius, kinds)
}

func (s *speculator) Nearest(k int, kinds sim.KindSet) []sim.Seen {
	logged := len(s.queries)
	found := s.look(s.region.sight(), kinds, 0).Nearest(k, kinds)
	if k > 0 && len(found) == k && len(s.queries) > logged {
		s.queries[logged].radius = found[k-1].Distance // nobody farther away matters
	}
	return found
}

func (s *speculator) Within(box sim.Box, kinds sim.KindSet) []sim.Seen {
	return s.look(s.region.sight(), kinds, 0).Within(box, kinds)
}

func (s *speculator) Gather(radius float64, kinds sim.KindSet, publicType uint16) []exactsum.Term {
	return s.look(radius, kinds, 0).Gather(radius, kinds, publicType)
}

func (s *speculator) NearWhere(radius float64, kinds sim.KindSet, where []sim.Condition) []sim.Seen {
	return s.look(radius, kinds, 0).NearWhere(radius, kinds, where)
}

func (s *speculator) CountNear(radius float64, kinds sim.KindSet, where []sim.Condition) int {
	return s.look(radius, kinds, 0).CountNear(radius, kinds, where)
}

// Revision counts as a query of the whole range, since it lets a memo stand in for one.
func (s *speculator) Revision(kinds sim.KindSet) uint64 {
	return s.look(s.region.sight(), kinds, 0).Revision(kinds)
}
