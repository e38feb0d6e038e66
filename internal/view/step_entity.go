package view

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/sim"
)

// entityStepOrder returns the order to step by the events of one entity.
func (v *Viewer) entityStepOrder(c Command, count int, d *description) (func(context.Context) error, error) {
	switch {
	case !slices.Contains([]string{"", "event", "events"}, strings.ToLower(strings.TrimSpace(c.By))):
		return nil, errorf(Invalid, "an entity can only be stepped by events: omit either %q or the entity", clip(c.By))
	case !d.mayExist(c.Entity):
		return nil, d.noEntity(c.Entity)
	case max(count, -count) > maxListed:
		return nil, errorf(Invalid, "%d steps of an entity: at most %d can be taken at once", max(count, -count), maxListed)
	}
	return func(ctx context.Context) error {
		at, _, err := v.pauseForMove(ctx)
		if err != nil {
			return err
		}
		// A scan finds the event first, so that the view stays where it is if there is none.
		to, err := v.eventOfEntity(ctx, v.identify(ctx, d, c.Entity).Brief, at, count)
		if err != nil {
			return err
		}
		r, err := v.seek(ctx, position{to.time, to.done - 1})
		if err != nil {
			return err
		}
		last, err := v.library.step(ctx, r, 1)
		if err != nil {
			return err
		}
		v.locked(func() { v.last = last })
		return v.follow(ctx)
	}, nil
}

// eventOfEntity returns the position of the event that is count of an entity's events away from at.
func (v *Viewer) eventOfEntity(ctx context.Context, entity Brief, at position, count int) (_ position, err error) {
	f := &filter{entities: []sim.EntityID{entity.ID}, kinds: sim.AnyKind, event: -1, matches: recent[position]{most: 1}}
	left, side := max(count, -count), "later"
	if count > 0 {
		f.after, f.enough = at, count
		_, err = v.scan(ctx, v.library.origins(ctx, at.time), position{time: sim.Never}, f)
	} else {
		side = "earlier"
		_, err = v.scanBack(ctx, position{at.time, max(at.done, 1) - 1}, func() visitor {
			if f.matches.count >= left {
				return nil
			}
			left -= f.matches.count
			f.matches = recent[position]{most: left}
			return f
		})
	}
	switch {
	case err != nil:
		return at, err
	case f.matches.count >= left:
		return f.matches.list()[0], nil
	case max(count, -count) == 1:
		return at, fmt.Errorf("%s has no %s event, so the view stays at %v", entity.Name, side, at.time)
	}
	return at, fmt.Errorf("%s has fewer than %d %s events, so the view stays at %v",
		entity.Name, max(count, -count), side, at.time)
}
