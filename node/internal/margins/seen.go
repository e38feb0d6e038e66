package margins

import (
	"math"
	"math/bits"
	"slices"

	"github.com/simnode/simnode/sim"
)

// An entity needs ghosts only in the regions from which it is looked at. This file holds what a
// model expects with sim.Kind.ExpectSeenWithin. The engine checks each query against that.

// Entity is what the margins know of an entity, apart from its position.
type Entity struct {
	Kind      uint16
	IsSpawned bool
}

// seen is zero unless the margins follow such hints.
type seen struct {
	// within holds, by kind, from how far its entities are looked at.
	within []float64
	// limited holds the kinds that are not looked at from the longest range.
	limited sim.KindSet
	// spawnable holds the kinds that are expected to be spawned. A spawned entity of another kind is
	// not limited, so that a lookup of an unknown ID has only these kinds to allow for.
	spawnable sim.KindSet
	// listed holds the kinds of the scenario's entities, by ID - 1.
	listed []uint8
}

func expectedSeen(p *sim.Program) (s seen) {
	longest := p.LongestRange()
	for kind, k := range p.Kinds {
		metres := p.SeenWithin(uint16(kind))
		if metres > 0 && metres >= longest {
			metres = math.Inf(1)
		} else {
			s.limited |= 1 << kind
		}
		s.within = append(s.within, metres)
		if near, distant, known := p.Parents(uint16(kind)); !k.Tiles && (!known || near|distant != 0) {
			s.spawnable |= 1 << kind
		}
	}
	if s.limited == 0 {
		return seen{}
	}
	return s
}

// listKinds notes the kinds of the scenario's entities, which the program will release.
func (s *seen) listKinds(p *sim.Program) {
	if s.limited == 0 {
		return
	}
	s.listed = make([]uint8, len(p.EntityKind))
	for i, kind := range p.EntityKind {
		s.listed[i] = uint8(kind)
	}
}

// TreatsAllAlike reports whether the ghosts of an entity depend only on its position.
func (s *seen) TreatsAllAlike() bool { return s.limited == 0 }

// seenWithin returns from how far the margins allow for looks at an entity.
func (s *seen) seenWithin(e Entity) float64 {
	if s.limited>>e.Kind&1 == 0 || (e.IsSpawned && s.spawnable>>e.Kind&1 == 0) {
		return math.Inf(1)
	}
	return s.within[e.Kind]
}

// PossibleKinds returns the kinds that a lookup must allow for if it does not find an entity.
func (s *seen) PossibleKinds(id sim.EntityID, isSpawned bool) sim.KindSet {
	switch {
	case isSpawned:
		return s.spawnable
	case id == 0 || uint64(id) > uint64(len(s.listed)):
		return 0
	}
	return 1 << s.listed[id-1]
}

// KindsSeenWithin returns up to which radius the hints allow a query for some kinds. It is negative
// if they allow none.
func (s *seen) KindsSeenWithin(kinds sim.KindSet) float64 {
	least := math.Inf(1)
	for rest := uint64(kinds & s.limited); rest != 0; rest &= rest - 1 {
		if metres := s.within[bits.TrailingZeros64(rest)]; metres < least {
			least = metres
		}
	}
	if least == 0 {
		return -1
	}
	return least
}

// localSight returns the range for which the slack is chosen. That is the usual one, unless it
// exceeds a region, and some kinds are looked at only from nearby.
func (m *Margins) localSight() float64 {
	isFar := func(metres float64) bool { return metres > m.width }
	near := slices.DeleteFunc(slices.Clone(m.within), isFar)
	if !isFar(m.UsualSight) || len(near) == 0 {
		return m.UsualSight
	}
	return slices.Max(near)
}
