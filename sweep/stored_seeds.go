package sweep

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// Up to release 1.4, alternatives had seeds of their own by default. A stored Spec keeps that
// default in its bundle. A command is packed anew, so it looks for such a sweep in its output.

// WithSeedsIn returns the sweep with the seeds that Run would use with these options.
func (s *Sweep) WithSeedsIn(ctx context.Context, o Options) (*Sweep, error) {
	if o.Fresh || !s.Template.SharesByDefault {
		return s, nil
	}
	o = o.withDefaults()
	store, err := openIfUsed(ctx, o.Out)
	if store == nil {
		return s, err
	}
	defer store.Close()
	c, err := s.chooseRows(ctx, store, o)
	if err != nil {
		return nil, err
	}
	if s, err = s.withStoredSeeds(ctx, store, c); err != nil {
		return nil, err
	}
	s.announceSeeds(o)
	return s, nil
}

// withStoredSeeds returns s with a seed for each point if an earlier release has begun it so in the
// store, perhaps with other points or results. Otherwise it returns s.
func (s *Sweep) withStoredSeeds(ctx context.Context, store *outputStore, c *counted) (*Sweep, error) {
	if !s.Template.SharesByDefault {
		return s, nil
	}
	editions, err := s.editions(ctx, store)
	if err != nil {
		return nil, err
	}
	ids := append(s.otherMembers(store), slices.Sorted(maps.Keys(editions))...)
	if c != nil { // A user's model begins anew unless it has adopted the rows.
		ids = slices.DeleteFunc(ids, func(id string) bool { return !store.hasRows(id) })
	}
	for _, id := range ids {
		keeps, err := s.keepsSeeds(ctx, store, id)
		if err != nil {
			return nil, err
		}
		if keeps {
			return s.withEarlierSeeds(), nil
		}
	}
	// The earliest releases have stored nothing but rows.
	lacksOrigin := func(w turns.Work) bool { return !store.hasOrigin(idOf(w.Name)) }
	if !slices.ContainsFunc(store.work(), lacksOrigin) {
		return s, nil
	}
	if earlier := s.withEarlierSeeds(); store.hasRows(earlier.id) && !store.hasOrigin(earlier.id) {
		return earlier, nil
	}
	return s, nil
}

// keepsSeeds reports whether the member of the family with an id has a seed for each point by
// default. That is assumed of a member of an earlier release that has no origin to tell.
func (s *Sweep) keepsSeeds(ctx context.Context, store *outputStore, id string) (bool, error) {
	var began origin
	if store.hasOrigin(id) {
		if err := store.read(ctx, id+originSuffix, &began); isStoreFailure(err) {
			return false, err
		}
	}
	if began.Spec.Bundle == nil {
		return slices.Contains(s.releasedMembers(store), id), nil
	}
	return began.Spec.Identity([]sim.Model{s.Template.Model}).KeepsSeeds(), nil
}

func (s *Sweep) withEarlierSeeds() *Sweep {
	spec := s.Spec
	// Open has read the same bundle. Without one, withSpec returns nil.
	spec.Bundle, _ = scenario.WithEarlierSeeds(spec.Bundle)
	return cmp.Or(s.withSpec(spec), s)
}

// announceSeeds tells the user if the sweep keeps the seeds of an earlier release.
func (s *Sweep) announceSeeds(o Options) {
	if s.Template.KeepsSeeds && s.Template.Points > 1 {
		o.Notify("this sweep keeps a seed for each point, as an earlier release began it; to compute it anew " +
			"with shared seeds, which compare alternatives more precisely, set sweep.common to true")
	}
}
