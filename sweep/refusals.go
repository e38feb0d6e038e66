package sweep

import (
	"context"

	"github.com/simnode/simnode/internal/compat/ruleset"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// LoadFor is Load for a sweep that will run in an output directory or object store, which out
// chooses. A sweep that an earlier release has begun there continues, even if a new one would be
// refused.
func LoadFor(ctx context.Context, s Spec, models []sim.Model, out func(*Sweep) string) (*Sweep, error) {
	loaded, refusal := Load(ctx, s, models)
	if !scenario.RefusesOnlyNewWork(refusal) {
		return loaded, refusal
	}
	s.Rules = ruleset.Spared
	loaded, err := Load(ctx, s, models)
	if err != nil || !loaded.isBegunIn(ctx, out(loaded)) {
		return nil, refusal
	}
	return loaded, nil
}

// isBegunIn reports whether out can be read, and has rows of the sweep.
func (s *Sweep) isBegunIn(ctx context.Context, out string) bool {
	store, _ := openIfUsed(ctx, out)
	if store == nil {
		return false
	}
	defer store.Close()
	if store.hasRows(s.id) {
		return true
	}
	found, _ := s.findByOrigin(ctx, store, nil, func(string) {})
	return found != nil
}
