package sweep

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/scenarios"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// origin records the command that first stored rows under a sweep id. An id also depends on the
// program: on the parameters and defaults of the model, and on the built-in scenarios. So another
// program may compute another id for the same command, and needs the origin to find the rows.
type origin struct {
	// Spec has no Fork.
	Spec Spec `json:"spec"`
	// Fork is the hash of the checkpoint that the replications start from.
	Fork string `json:"fork"`
}

// Identity returns what identifies the sweep among the given models, apart from its Fork.
func (s *Spec) Identity(models []sim.Model) scenario.Identity {
	return scenario.Identity{Bundle: s.Bundle, Options: s.options(models)}
}

// setID sets s.id, and derives s.rule from it and from the settings that shape the results.
func (s *Sweep) setID(id string) {
	s.id = id
	s.rule = fingerprint(id, s.Fewest, s.Most, s.Round, s.Until, s.Confidence, s.Outputs)
	// Sweeps without these settings keep the rule under which their parts were stored.
	if s.Baseline != nil || len(s.OverTime) > 0 || s.Fit != nil {
		s.rule = fingerprint(s.rule, s.Baseline, s.OverTime, s.Fit)
	}
	if s.Choose != nil {
		s.rule = fingerprint(s.rule, s.Choose)
	}
	if len(s.KeepTables) > 0 {
		s.rule = fingerprint(s.rule, s.KeepTables)
	}
}

// restoreRule reports whether s.rule equals the rule under which the sweep was stored. If it does
// not at first, and the template keeps its defaults, restoreRule tries the ids of the stored
// origins until one gives that rule.
func (s *Sweep) restoreRule(rule string, stores []*outputStore) bool {
	for _, store := range stores {
		for _, id := range store.stems(originSuffix) {
			if s.rule != rule && s.Template.KeepsDefaults {
				s.setID(id)
			}
		}
	}
	return s.rule == rule
}

// stems returns the names of the ledger's files with a suffix, sorted and without the suffix.
func (p *outputStore) stems(suffix string) (stems []string) {
	for _, name := range slices.Sorted(maps.Keys(p.sizes)) {
		if stem, ok := strings.CutSuffix(name, suffix); ok {
			stems = append(stems, stem)
		}
	}
	return stems
}

func (p *outputStore) hasRows(id string) bool { return len(p.rowFiles(id, Part{})) > 0 }

func (p *outputStore) hasOrigin(id string) bool {
	_, exists := p.sizes[id+originSuffix]
	return exists
}

func (e *execution) putOrigin(ctx context.Context) error {
	name := e.id + originSuffix
	if e.store.hasOrigin(e.id) {
		return e.narrowSpecs()
	}
	began := origin{Spec: e.Spec, Fork: e.Spec.forkHash()}
	began.Spec.Fork = nil
	return e.writeSpec(ctx, name, began, false)
}

// asStored chooses whose rows count in o.Out, and returns the sweep to run. If another program has
// begun the same command there and its rows count, that is the sweep as that program stored it.
// Otherwise it is s.
func (s *Sweep) asStored(ctx context.Context, o Options) (*Sweep, *counted, error) {
	var store *outputStore
	var err error
	if !o.Fresh {
		if store, err = openIfUsed(ctx, o.Out); err != nil {
			return nil, nil, err
		}
	}
	if store != nil {
		defer store.Close()
	}
	c, err := s.chooseRows(ctx, store, o)
	if err != nil || store == nil {
		return s, c, err
	}
	seeded, err := s.withStoredSeeds(ctx, store, c)
	if err != nil {
		return nil, nil, err
	}
	found, err := seeded.findStored(ctx, store, c, o)
	if err != nil {
		return nil, nil, err
	}
	found = cmp.Or(found, seeded)
	found.announce(ctx, store, c, o)
	if found == s {
		return s, c, nil
	}
	for i, line := range found.Template.Warnings {
		// --fresh would remove the work of all programs.
		if c != nil && !slices.Contains(s.Template.Warnings, line) {
			found.Template.Warnings[i] = warning.WithStartOver(line, "start over without --resume")
		}
	}
	found.Template.AcceptWarnings = s.Template.AcceptWarnings
	for _, line := range warning.Unaccepted(found.Template.Warnings, s.Template.AcceptWarnings) {
		if !slices.Contains(s.Template.Warnings, line) {
			o.Notify(diagnosis.WarningMark + line)
		}
	}
	return found, c, nil
}

// findStored returns s as another program has stored it, or nil if none has.
func (s *Sweep) findStored(ctx context.Context, store *outputStore, c *counted, o Options) (*Sweep, error) {
	if c != nil && len(c.Adopted()) == 0 {
		return nil, nil
	}
	// A program with a user's model may have begun anew before its adoption, with its own defaults.
	isContinued := func(build string) bool { return c == nil || slices.Contains(c.Adopted(), build) }
	hasRows := slices.ContainsFunc(buildsOf(store.rowFiles(s.id, Part{})), isContinued)
	if hasRows {
		return s.followingStored(ctx, store)
	}
	found, err := s.findByOrigin(ctx, store, c, o.Notify)
	if found == nil && err == nil {
		found, err = s.findExample(ctx, store, o.Out)
	}
	if found != nil {
		return found.followingStored(ctx, store)
	}
	if err != nil || c == nil || s.hasAdoptedRows(store, c) {
		return nil, err
	}
	return s.findByFamily(ctx, store, c)
}

// findByFamily looks for stored defaults with which s belongs to the family of a sweep whose rows
// this program has adopted. It returns s with those defaults, or nil if there are none.
func (s *Sweep) findByFamily(ctx context.Context, store *outputStore, c *counted) (*Sweep, error) {
	rows, err := store.newestRules(ctx)
	if err != nil {
		return nil, err
	}
	for _, id := range store.origins(c) {
		if row, exists := rows[id]; !exists || !s.servesOtherDesign(row) {
			continue
		}
		var began origin
		if err := store.read(ctx, id+originSuffix, &began); isStoreFailure(err) {
			return nil, err
		} else if err != nil { // findByOrigin has warned
			continue
		}
		if now := s.withDefaultsOf(began.Spec.Bundle); now != nil && now.hasAdoptedRows(store, c) {
			return now, nil
		}
	}
	return nil, nil
}

// origins returns the ids that have an origin and rows, those of the preferred build first.
func (p *outputStore) origins(c *counted) []string {
	ids := slices.DeleteFunc(p.stems(originSuffix), func(id string) bool { return !p.hasRows(id) })
	position := map[string]int{}
	for _, id := range ids {
		builds := buildsOf(p.rowFiles(id, Part{}))
		c.sort(builds)
		position[id] = c.position(builds[0])
	}
	slices.SortStableFunc(ids, func(a, b string) int { return position[a] - position[b] })
	return ids
}

// findByOrigin returns s under the id of a stored sweep that it continues, or nil. Among several, it
// takes that of the preferred build.
func (s *Sweep) findByOrigin(ctx context.Context, store *outputStore, c *counted, notify func(string)) (*Sweep, error) {
	for _, id := range store.origins(c) {
		if id == s.id {
			continue
		}
		var began origin
		if err := store.read(ctx, id+originSuffix, &began); isStoreFailure(err) {
			return nil, err
		} else if err != nil {
			notify(diagnosis.WarningMark + err.Error())
			continue
		}
		found, err := s.continuing(began, id)
		if err != nil {
			return nil, usage.Errorf("%s has runs of this sweep that this program cannot continue: %v", store, err)
		}
		if found != nil {
			return found, nil
		}
	}
	return nil, nil
}

// continuing returns s with the defaults and the id of a stored sweep, or nil if it is another sweep.
func (s *Sweep) continuing(began origin, id string) (*Sweep, error) {
	models := []sim.Model{s.Template.Model}
	_, differs := scenario.Match(began.Spec.Identity(models), s.Spec.Identity(models), scenario.SameValues)
	if differs != nil || began.Fork != s.Spec.forkHash() {
		return nil, nil
	}
	began.Spec.Fork = s.Spec.Fork
	began.Spec.forkFile = s.Spec.forkFile
	began.Spec.LargeTables = s.Spec.LargeTables
	was, err := Open(began.Spec, models)
	if err != nil {
		// Only the same command is refused. Another design may do without what the model has lost.
		if _, differs := scenario.Match(began.Spec.Identity(models), s.Spec.Identity(models), scenario.SameText); differs != nil {
			return nil, nil
		}
		return nil, err
	}
	now := s.withDefaultsOf(began.Spec.Bundle)
	if now == nil || now.id != was.id || (was.id != id && !was.Template.KeepsDefaults) {
		return nil, nil
	}
	now.setID(id)
	return now, nil
}

// withDefaultsOf returns s as scenario.Continued changes it, or nil if it is then not valid.
func (s *Sweep) withDefaultsOf(run []byte) *Sweep {
	bundle, err := scenario.Continued(run, s.Spec.Bundle)
	if err != nil {
		return nil
	}
	spec := s.Spec
	spec.Bundle = bundle
	return s.withSpec(spec)
}

// withSpec returns the sweep with another specification, or nil if that cannot be opened.
func (s *Sweep) withSpec(spec Spec) *Sweep {
	other, err := Open(spec, []sim.Model{s.Template.Model})
	if err != nil {
		return nil
	}
	other.Program = s.Program
	other.AsRun = s.AsRun
	other.isLoaded = s.isLoaded
	return other
}

// findExample continues a sweep of a built-in scenario from a release that stored no origins. It
// returns s with the defaults of the scenario's copy in the store, if the store has rows for that
// copy, and otherwise nil.
func (s *Sweep) findExample(ctx context.Context, store *outputStore, out string) (*Sweep, error) {
	if _, isExample := scenarios.Find(s.Spec.Name); !isExample || len(store.stems(originSuffix)) > 0 {
		return nil, nil
	}
	var copies [][]byte
	for _, rule := range store.stems(".sweep") {
		var spec Spec
		if err := store.read(ctx, rule+".sweep", &spec); isStoreFailure(err) {
			return nil, err
		} else if err == nil {
			copies = append(copies, spec.Bundle)
		}
	}
	bundle, err := s.exampleOfResults(ctx, store, out)
	if err != nil {
		return nil, err
	}
	if bundle != nil {
		copies = append(copies, bundle)
	}
	for _, bundle := range copies {
		if now := s.withDefaultsOf(bundle); now != nil && store.hasRows(now.id) {
			return now, nil
		}
	}
	return nil, nil
}

// exampleOfResults packs the scenario's copy in a directory whose summary names the sweep's
// scenario. It returns nil if there is no such copy.
func (s *Sweep) exampleOfResults(ctx context.Context, store *outputStore, out string) ([]byte, error) {
	if archive.IsURL(out) {
		return nil, nil
	}
	var text bytes.Buffer
	if err := store.Get(ctx, summary.File, &text); isStoreFailure(err) {
		return nil, err
	}
	var about struct{ Scenario string }
	if json.Unmarshal(text.Bytes(), &about) != nil || about.Scenario != s.Spec.Name {
		return nil, nil
	}
	options := scenario.Options{Models: []sim.Model{s.Template.Model}}
	bundle, err := scenario.PackSweep(filepath.Join(out, asrun.Scenario), options)
	if err != nil {
		return nil, nil // The user may have edited or removed the copy.
	}
	return bundle, nil
}
