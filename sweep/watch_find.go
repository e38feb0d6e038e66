package sweep

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/usage"
)

// anyReplications is more than any sweep has.
const anyReplications = 1<<31 - 1

var (
	errOtherModel = errors.New("this program sets it up differently, perhaps with another version of the model")
	errNoScenario = errors.New("an earlier release has stored it, and this program finds no scenario there that it can open")
)

// found is the latest sweep of a store, as far as this program can open it.
type found struct {
	sweep *Sweep
	rule  string
	// mark is the name of its .results file, or "" in the first release.
	mark       string
	isOwnModel bool
	// lacksModel, unless nil, says why the sweep can only tally rows.
	lacksModel error
	// hasCourse is set if the sweep can tell which runs it needs.
	hasCourse bool
	// isReleased is set if a release up to 1.4 has last worked on it.
	isReleased bool
	// starter is the build that has started it last, if that is known.
	starter string
	// changed and changedForStarter are the results of changedParameters here and in that build.
	changed, changedForStarter []string
}

// find returns the sweep that has started last in the store.
func (w *Watcher) find(ctx context.Context) (f found, err error) {
	if marks := w.store.stems(resultsSuffix); len(marks) > 0 {
		f.mark = marks[0] + resultsSuffix
		f.rule, _, _ = strings.Cut(marks[0], "-")
	}
	if _, exists := w.store.sizes[f.rule+outlineSuffix]; !exists {
		return w.findReleased(ctx, f)
	}
	var o outline
	if err := w.store.read(ctx, f.rule+outlineSuffix, &o); err != nil {
		return f, err
	}
	o.Spec.LargeTables.Stores = w.tableStores()
	f.isOwnModel = o.IsOwnModel
	if f.sweep, f.lacksModel = o.open(f.rule, w.models); f.lacksModel != nil {
		f.sweep = o.withoutModel()
	}
	f.hasCourse = f.lacksModel == nil || o.Settings.Fit == nil
	f.starter = o.Build
	f.changedForStarter = o.Changed
	f.changed = f.sweep.changedParameters()
	return f, nil
}

// tableStores returns the places of the scenario's large tables, besides the user's files.
func (w *Watcher) tableStores() []string {
	if archive.IsURL(w.where) && !w.fetchesTables {
		return nil
	}
	return []string{parcelStore(w.where), w.where}
}

// findReleased is find for a ledger without an outline.
func (w *Watcher) findReleased(ctx context.Context, f found) (_ found, err error) {
	f.isReleased = true
	if f.rule == "" && len(w.store.stems(".part")) > 0 {
		markers, err := w.store.markers(ctx)
		if err != nil {
			return f, err
		}
		f.rule = slices.MaxFunc(markers, func(a, b marker) int { return a.Started.Compare(b.Started) }).Rule
	}
	var ids []string
	for _, file := range w.store.work() {
		ids = append(ids, idOf(file.Name))
	}
	ids = slices.Compact(ids)
	if f.rule == "" && len(ids) == 0 {
		return f, ErrNoSweep
	}
	s, err := w.openReleased(ctx, f.rule, ids)
	if err != nil {
		return f, err
	}
	if s != nil {
		f.isOwnModel = s.isOwnModel()
		f.hasCourse = true
		f.changed = s.changedParameters()
		f.sweep, err = s.followingStored(ctx, w.store)
		return f, err
	}
	if len(ids) > 1 {
		return f, usage.Errorf("%s has runs of several sweeps, and this program cannot tell which belong to the "+
			"latest: %v; repeat the sweep's command with this release, which repeats no finished run", w.store, errNoScenario)
	}
	o := outline{ID: strings.Join(ids, ""), Settings: scenario.Sweep{Most: anyReplications, Skip: true}}
	f.sweep = o.withoutModel()
	f.isOwnModel = true // if the store has turns
	f.lacksModel = errNoScenario
	return f, nil
}

// openReleased returns the sweep with a rule, or nil if no stored scenario gives it. ids are those
// of the rows.
func (w *Watcher) openReleased(ctx context.Context, rule string, ids []string) (*Sweep, error) {
	// A stored scenario with its defaults may have had another id than this program gives it.
	hasRule := func(s *Sweep, ids ...string) bool {
		for _, id := range ids {
			if s.rule != rule && s.Template.KeepsDefaults {
				s.setID(id)
			}
		}
		return s.rule == rule
	}
	if _, isInParts := w.store.sizes[rule+".sweep"]; isInParts {
		var spec Spec
		if err := w.store.read(ctx, rule+".sweep", &spec); err != nil {
			return nil, err
		}
		if s := w.openIfValid(spec); s != nil && hasRule(s, slices.Concat(ids, w.store.stems(originSuffix))...) {
			return s, nil
		}
	}
	for _, id := range w.store.stems(originSuffix) {
		var began origin
		if err := w.store.read(ctx, id+originSuffix, &began); isStoreFailure(err) {
			return nil, err
		} else if err != nil || began.Fork != stored.Hash(nil) {
			continue
		}
		if s := w.openIfValid(began.Spec); s != nil && hasRule(s, id) {
			return s, nil
		}
	}
	for _, s := range w.sweepsOfResults() {
		if s.rule == rule {
			return s, nil
		}
		if len(ids) == 1 && hasRule(s, ids...) {
			// This program has packed the bundle, so only the file knows the parameters of the runs.
			_, s.Template.ChangedParameters = scenario.CompareDefaults(s.Spec.Name, scenario.Options{Models: w.models})
			return s, nil
		}
	}
	return nil, nil
}

// openIfValid returns nil if this program cannot open a stored Spec.
func (w *Watcher) openIfValid(spec Spec) *Sweep {
	spec.LargeTables.Stores = w.tableStores()
	s, err := Open(spec, w.models)
	if err != nil {
		return nil
	}
	return s
}

// sweepsOfResults returns the sweeps that the scenario beside the results may stand for.
func (w *Watcher) sweepsOfResults() []*Sweep {
	if archive.IsURL(w.where) {
		return nil
	}
	name := filepath.Join(w.where, asrun.Scenario)
	bundle, err := scenario.PackSweep(name, scenario.Options{Models: w.models})
	if err != nil {
		return nil
	}
	s := w.openIfValid(Spec{Name: name, Bundle: bundle})
	if s == nil {
		return nil
	}
	if s.Template.SharesByDefault {
		return []*Sweep{s.withEarlierSeeds(), s}
	}
	return []*Sweep{s}
}
