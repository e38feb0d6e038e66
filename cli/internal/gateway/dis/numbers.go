package dis

import (
	"cmp"
	"sync"

	"github.com/simnode/simnode/sim"
)

// numbers holds the entity numbers that the run's entities have in the exercise. The sender gives
// them out, and the receiver looks up the targets of shots.
type numbers struct {
	mu      sync.Mutex
	holders [maxSent + 1]sim.EntityID
}

// usualNumber follows from the ID, so it outlasts a resume and is the same by DIS and by HLA.
func usualNumber(id sim.EntityID) uint16 { return uint16((id-1)%maxSent + 1) }

// take returns the usual number of an entity, or else the next free one, which must exist.
func (all *numbers) take(id sim.EntityID) uint16 {
	all.mu.Lock()
	defer all.mu.Unlock()
	n := usualNumber(id)
	for all.holders[n] != 0 {
		n = n%maxSent + 1
	}
	all.holders[n] = id
	return n
}

func (all *numbers) free(n uint16) {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.holders[n] = 0
}

// entity returns the holder of a number. A number that was not given out is taken for an ID, since
// another gateway may have sent that entity.
func (all *numbers) entity(n uint16) sim.EntityID {
	if n > maxSent {
		return 0
	}
	all.mu.Lock()
	defer all.mu.Unlock()
	return cmp.Or(all.holders[n], sim.EntityID(n))
}
