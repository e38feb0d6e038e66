package sweep

import (
	"context"
	"errors"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// LoadFor is Load for a sweep that will run in an output directory or object store, which out
// chooses. A sweep that an earlier release has begun there continues, even if a new one would be
// refused.
func LoadFor(ctx context.Context, s Spec, models []sim.Model, out func(*Sweep) string) (*Sweep, error) {
	loaded, refusal := Load(ctx, s, models)
	if !scenario.RefusesOnlyNewWork(refusal) && !errors.Is(refusal, errLostFork) {
		return loaded, refusal
	}
	s.Rules = ruleset.Spared
	loaded, err := Load(ctx, s, models)
	isSpared := false
	if err == nil {
		isSpared, err = loaded.isSparedIn(ctx, out(loaded))
	}
	switch {
	case isStoreFailure(err), errors.Is(err, archive.ErrUnavailable):
		return nil, err
	case !isSpared:
		return nil, refusal
	}
	return loaded, nil
}

// isSparedIn reports whether an earlier release has begun the sweep in out.
func (s *Sweep) isSparedIn(ctx context.Context, out string) (bool, error) {
	store, err := openIfUsed(ctx, out)
	if store == nil {
		return false, err
	}
	defer store.Close()
	if s, err = s.withStoredSeeds(ctx, store, nil); err != nil {
		return false, err
	}
	if store.hasRows(s.id) {
		return store.hasOnlySparedRows(ctx, s.id)
	}
	found, err := s.findByOrigin(ctx, store, nil, func(string) {})
	if found == nil {
		return false, err
	}
	return store.hasOnlySparedRows(ctx, found.id)
}

// hasOnlySparedRows reports whether a sweep has successful runs, and all were spared the refusals.
// The runs of one build have the same rules, so it reads one of each.
func (p *outputStore) hasOnlySparedRows(ctx context.Context, id string) (bool, error) {
	spared := map[string]bool{}
	for _, name := range p.rowFiles(id, Part{}) {
		if spared[buildOf(name)] {
			continue
		}
		row, found, err := p.firstSuccess(ctx, name)
		if err != nil || (found && !row.ruleVersion().IsSpared()) {
			return false, err
		}
		if found {
			spared[buildOf(name)] = true
		}
	}
	return len(spared) > 0, nil
}

// errLostFork refuses a sweep of forks that is repeated without its checkpoint.
var errLostFork = errors.New("the runs would start at time 0")

// checkLostFork refuses the as-run.yaml of a sweep of forks, for a sweep without a checkpoint.
func (s *Sweep) checkLostFork() error {
	from := scenario.ForkedFrom(s.Spec.Name)
	if from == "" {
		return nil
	}
	err := usage.Errorf("%w, but %s describes forks: add --from %s, or remove as_run.from there",
		errLostFork, s.Spec.Name, usage.Quote(from))
	if !s.rules().IsSpared() {
		return err
	}
	line := warning.Mark(warning.Refused, "--from", err.Error())
	s.Template.Warnings = append(s.Template.Warnings, line)
	return nil
}

// isRefusal reports whether the error of a run says that its input or its model must be changed.
// A setup that merely fails is no refusal, since that may depend on the seed.
func isRefusal(err error) bool {
	if errors.As(err, new(scenario.Problems)) {
		return scenario.RefusesOnlyNewWork(err)
	}
	return usage.Is(err)
}

// refusal returns the error with which a refused run ends the sweep.
func (s *Sweep) refusal(r Row) error {
	if r.Unrepeatable != nil {
		return usage.Errorf("%s does not repeat: %s. The model may depend on the clock, the order of a "+
			"map, or random numbers other than those of c.Rand: find the cause with %s check, and start "+
			"over with sweep --fresh", r.name(), r.Error, s.Program)
	}
	return usage.Errorf("%s: %s\nrepeat it with: %s",
		r.name(), r.Error, s.Command(r.Point, r.Replication))
}
