package plan

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"

	"github.com/simnode/simnode/internal/base/garbage"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// Forked is the run whose checkpoint the forks of a sweep start from.
type Forked struct {
	Image  *saved.Image
	Models []sim.Model
	// Rules is the rule version that the sweep has stored, or 0 to take it from the image.
	Rules ruleset.Version
	// Tables has the large tables of the run.
	Tables scenario.TableStore
	// Cache, unless nil, shares the parsed tables between setups.
	Cache *scenario.TableCache
}

// Program sets the run up as it was.
func (f Forked) Program() (*sim.Program, error) { return f.programUntil(f.Image.End) }

// programUntil sets the run up with an end in the syntax of a scenario.
func (f Forked) programUntil(end string) (*sim.Program, error) {
	options := scenario.Options{Models: f.Models, Tables: f.Tables, Cache: f.Cache,
		Seed: f.Image.Seed, End: end, Set: f.Image.Set}
	options.Rules = cmp.Or(f.Rules, f.Image.Sample.RuleVersion())
	s, err := scenario.LoadBundle(f.Image.Bundle, options)
	if err != nil {
		return nil, fmt.Errorf("this program cannot set up the scenario of its run: %w", err)
	}
	return s.Program, nil
}

// SpotCheck returns a usage error if this program must not fork the run, or else a note for the user.
func (f Forked) SpotCheck(ctx context.Context) (note string, err error) {
	hasModel := slices.ContainsFunc(f.Models, func(m sim.Model) bool {
		return m.Name == f.Image.Model && m.Version == f.Image.ModelVersion
	})
	if !hasModel {
		return "", nil // replicate.Snapshot.Check refuses the fork.
	}
	original := spotcheck.Scenario{SetUp: func(end sim.Time) (*sim.Program, error) {
		if garbage.IsHeapLarge() {
			runtime.GC() // for the previous program
		}
		p, err := f.programUntil(exactly(end))
		return p, usage.Wrap(err)
	}}
	if original.Program, err = f.Program(); err != nil {
		return "", usage.Wrap(err)
	}
	original.Bundled = scenario.BundledCorrections(f.Image.Bundle)
	if err := f.checkCorrections(original.Program, original.Bundled); err != nil {
		return "", err
	}
	verdict, err := original.Check(ctx, f.Image.Sample, spotcheck.Fork)
	if errors.As(err, new(*spotcheck.Refusal)) {
		return "", usage.Errorf("%w: use that program, or fork from a run of this one", err)
	}
	return verdict.Note, err
}

// checkCorrections refuses to fork a run that is to be computed again.
func (f Forked) checkCorrections(p *sim.Program, bundled []string) error {
	stored := f.Image.Sample.Stored(p.Model, bundled)
	_, forgotten, _ := record.Journal(f.Image.Recording) // The fork reports a damaged recording.
	stored.IsUnrepeatable = stored.IsUnrepeatable || forgotten.Before > 0
	decision := compat.Decide(stored, p)
	if decision.Action != compat.Repeat {
		return nil
	}
	how := "resume " + usage.Quote(f.Image.Source)
	if !saved.HoldsRun(f.Image.Source) {
		how = "checkpoint import " + usage.Quote(f.Image.Source) + " DIR, and then resume DIR"
	}
	return usage.Errorf("its states are out of date, because %s: compute the run again with %s, and "+
		"fork from one of the new checkpoints", decision.Cause(), how)
}
