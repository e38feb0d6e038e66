package server

import (
	"bytes"
	"context"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/compat/ruleset"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/saved"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/usage"
)

// match returns an error unless a stored run is the rank's own. read returns that run's bundle.
func (s *rankStore) match(
	ctx context.Context, run *saved.Settings, read func(context.Context) ([]byte, error),
) error {
	if _, known := s.matched.Load(run.Hash); known || run.Hash == s.given.Hash {
		return nil
	}
	bundle, err := read(ctx)
	if err != nil {
		return err
	}
	note, err := scenario.Match(run.Identity(bundle), s.given, scenario.SameResults)
	if err != nil {
		return s.otherRun("a different scenario (" + err.Error() + ")")
	}
	s.matched.Store(run.Hash, true)
	if note != "" {
		s.log.Warn(note)
	}
	return nil
}

// matchEnding returns an error unless an ending is that of the rank's run.
func (s *rankStore) matchEnding(ctx context.Context, e *ending) error {
	if e.Hash == s.given.Hash {
		return nil
	}
	// Archived runs have the defaults that the results were computed with.
	if runs, err := s.runs(ctx); err != nil || len(runs) > 0 {
		return err
	}
	if e.Run == nil {
		noBundle := func(context.Context) ([]byte, error) { return nil, nil }
		return s.match(ctx, &saved.Settings{Hash: e.Hash}, noBundle)
	}
	return s.match(ctx, e.Run, func(ctx context.Context) ([]byte, error) { return s.scenarioOf(ctx, e) })
}

// putScenario stores the bundle that the final ending names.
func (s *rankStore) putScenario(ctx context.Context) error {
	bundle := bytes.NewReader(s.given.Bundle)
	_, err := callWithTimeout(ctx, ArchiveTiming{}.withDefaults().Copy, func(ctx context.Context) error {
		return s.Put(ctx, scenariosDir+"/"+s.settings.Bundle, bundle, bundle.Size())
	})
	return err
}

// scenarioOf reads the bundle that an ending names.
func (s *rankStore) scenarioOf(ctx context.Context, e *ending) ([]byte, error) {
	var bundle bytes.Buffer
	err := s.Get(ctx, scenariosDir+"/"+e.Run.Bundle, &bundle)
	return bundle.Bytes(), err
}

// storedRun returns the run of the checkpoint from (RUN@NUMBER), or else that of the ending. Either
// may be missing, and so may the Bundle of the result.
func (s *rankStore) storedRun(ctx context.Context, from string, end *ending) (none scenario.Identity, _ error) {
	if from == "" && end != nil && end.Run != nil && end.Run.Bundle != s.settings.Bundle {
		bundle, err := s.scenarioOf(ctx, end)
		return end.Run.Identity(bundle), err
	}
	if from == "" {
		return none, nil
	}
	name, _, _ := api.ParseFrom(from) // rankStore.newest has written it
	a, settings, err := openArchivedRun(ctx, s.Archive, name)
	if err != nil {
		return none, err
	}
	bundle, err := a.Bundle(ctx)
	return settings.Identity(bundle), err
}

// storedPlan returns the plan of the stored run, which may have other defaults and corrections than
// the rank's own. rules is the version of the checkpoint from. It returns own if nothing is stored,
// and after an error.
func (r *rank) storedPlan(
	ctx context.Context, own *plan.Plan, from string, rules ruleset.Version, end *ending,
) (*plan.Plan, error) {
	run, err := r.store.storedRun(ctx, from, end)
	if run.Bundle == nil {
		run = own.Identity(r.config.Models)
	}
	if end != nil && end.Sample != nil {
		rules = end.Sample.RuleVersion()
	}
	isLatest := ruleset.At(rules).Version() == ruleset.Latest
	if err != nil || (isLatest && bytes.Equal(run.Bundle, own.Bundle)) {
		return own, err
	}
	spec := own.Spec
	spec.Rules = rules
	spec.Seed = run.Options.Seed
	spec.End = run.Options.End
	spec.Set = run.Options.Set
	unpacker := plan.Unpacker{Tables: r.config.ownTables}
	p, err := unpacker.UnpackOutline(own.Name, run.Bundle, r.config.Models, spec)
	if err != nil {
		return own, usage.Errorf("%s contains a run that this program cannot continue: %w", r.store, err)
	}
	return p, nil
}
