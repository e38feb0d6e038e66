package platform

import (
	"github.com/simnode/simnode/internal/program/schema"
)

// Birth is a platform's place in the order of spawns. Its method Compare puts listed platforms
// first, which all have the zero Birth.
type Birth = schema.Birth

// ordersByBirth reports whether the engine orders the ties of the template's platforms by birth.
func (t *template) ordersByBirth() bool {
	return t.spawned && t.world.instant
}

// HasBirths reports whether platforms of the slot's template can have a Birth that is not zero. They
// must be spawned, and the lookahead must be 0. It is for Slot.Later.
func (s *Slot) HasBirths() bool { return s.template.ordersByBirth() }

// Birth returns the platform's place in the order of spawns; see Slot.HasBirths.
func (p *Platform) Birth() Birth {
	if p.template.birth.template == nil {
		return Birth{}
	}
	return *p.template.birth.Of(p)
}
