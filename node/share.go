package node

import (
	"context"

	"github.com/simnode/simnode/sim"
)

// Share returns which states a member needs at the start of a run: those of the entities in its
// regions. p may be partial, and is left as it is.
func Share(ctx context.Context, p *sim.Program, o PartOptions) (sim.Keep, error) {
	m, err := newMembers(o)
	if err != nil {
		return nil, err
	}
	options := Options{Regions: len(o.Owner)}
	if err := Check(p, options); err != nil {
		return nil, err
	}
	w, owner, err := partitioned(ctx, p, options.withDefaults(), m)
	if err != nil {
		return nil, err
	}
	own := make(slotSet, len(owner)/64+1)
	for i, region := range owner {
		if w.isLocal(int(region)) {
			own.add(uint32(i))
		}
	}
	return func(id sim.EntityID, _ uintptr) bool { return own.has(uint32(id - 1)) }, nil
}
