package sweep

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/results/formulas"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep/internal/workers"
)

// An edit of the section results gives a sweep another id, but hardly ever other runs. So the family
// also takes the rows of an edition: a stored sweep that would be a member but for that section.
// Each row is rewritten as a worker would write it now. If anything about that is in doubt, the run
// is computed again.

// edition is a stored sweep with another section results.
type edition struct {
	*Sweep
	// placing guards the positions of a fit's points.
	placing sync.Mutex
}

// editions returns the editions of the sweep that have rows in a store, by id.
func (s *Sweep) editions(ctx context.Context, store *outputStore) (map[string]*edition, error) {
	// The warm-up of a fork, on which formulas depend, is not known from its setup.
	if !compat.IsPlatforms(s.Template.Model) || s.fork != nil || s.Split != nil {
		return nil, nil
	}
	found := map[string]*edition{}
	members := s.otherMembers(store)
	for _, id := range store.stems(originSuffix) {
		if id == s.id || slices.Contains(members, id) || !store.hasRows(id) {
			continue
		}
		var began origin
		if err := store.read(ctx, id+originSuffix, &began); isStoreFailure(err) {
			return nil, err
		} else if err != nil || began.Fork != s.Spec.forkHash() {
			continue
		}
		if was := s.openEdition(began.Spec); was != nil && was.id == id {
			found[id] = &edition{Sweep: was}
		}
	}
	return found, nil
}

// openEdition returns the sweep of a stored spec, or nil if it is no edition of s.
func (s *Sweep) openEdition(spec Spec) *Sweep {
	models := []sim.Model{s.Template.Model}
	spec.LargeTables = s.Spec.LargeTables
	withoutResults := func(spec Spec) scenario.Identity {
		spec.Set = append(slices.Clip(spec.Set), formulas.Key+"={}")
		return spec.Identity(models)
	}
	// Comparing the texts spares a setup for each of the other scenarios in the store.
	if _, differs := scenario.Match(withoutResults(spec), withoutResults(s.Spec), scenario.SameValues); differs != nil {
		return nil
	}
	was, err := Open(spec, models)
	if err != nil || was.Antithetic != s.Antithetic || was.Split != nil {
		return nil
	}
	if was.Template.FamilyOfRuns() != s.Template.FamilyOfRuns() || was.Template.Family() == s.Template.Family() {
		return nil
	}
	return was
}

// editionFiles lists the files of rows of some editions, sorted.
func (p *outputStore) editionFiles(editions map[string]*edition) (names []string) {
	for _, id := range slices.Sorted(maps.Keys(editions)) {
		names = append(names, p.rowFiles(id, Part{})...)
	}
	return names
}

// hasAdoptedEdition reports whether an adopted build has rows of an edition of the sweep.
func (s *Sweep) hasAdoptedEdition(ctx context.Context, store *outputStore, c *counted) bool {
	editions, _ := s.editions(ctx, store) // openFamily reports a store that fails.
	return slices.ContainsFunc(store.editionFiles(editions), c.isAdopted)
}

// formulasOf returns the section results of a variant at a point, or nil if its setup fails.
func (s *Sweep) formulasOf(ctx context.Context, v *scenario.Variant, point int) *formulas.Section {
	section, _ := workers.CallWithTimeout(ctx, s.Timeout, func() *formulas.Section {
		return v.Formulas(s.Seed(point, 0))
	})
	return section
}

// variantOf returns the scenario of one of the edition's rows.
func (e *edition) variantOf(r Row) (*scenario.Variant, error) {
	e.placing.Lock()
	defer e.placing.Unlock()
	if r.At != nil {
		if err := e.Template.Place(r.Point, r.At); err != nil {
			return nil, err
		}
	}
	return e.Template.At(r.Point)
}

// rewriter rewrites the rows that an edition has of one point.
type rewriter struct {
	sweep   *Sweep
	edition *edition
	// was and now are nil if their setup has failed.
	was, now *formulas.Section
}

// newRewriter sets up a point of the sweep, and the point of an edition's row that equals it.
func (s *Sweep) newRewriter(ctx context.Context, point int, e *edition, stored Row) *rewriter {
	w := &rewriter{sweep: s, edition: e}
	if v, err := e.variantOf(stored); err == nil {
		w.was = e.formulasOf(ctx, v, stored.Point)
	}
	if v, err := s.Template.At(point); err == nil {
		w.now = s.formulasOf(ctx, v, point)
	}
	return w
}

// rewrite returns a successful row with the present entries. If it cannot, it says why.
func (w *rewriter) rewrite(r Row) (_ Row, obstacle string) {
	if w.was == nil || w.now == nil {
		return r, "the scenario could not be set up to compare its results with the stored ones"
	}
	s, info := w.sweep, w.now.Info
	run := formulas.Run{Results: r.Outputs, Margins: r.Margins, MayStop: s.isOwnModel()}
	run.IsWhole = !r.OnlyOwn && !slices.ContainsFunc(w.now.Standard, func(path string) bool { return !s.has(r, path) })
	values, obstacle := w.values(r, run)
	if obstacle == "" {
		obstacle = w.otherChange(r, run)
	}
	if obstacle == "" {
		r.Warnings, obstacle = w.warnings(r.Warnings, run)
	}
	if obstacle != "" {
		return r, obstacle
	}
	w.replaceEntries(&r, values)
	r.Units = nil
	r.Own = nil
	r.Fixed = nil
	if s.describesPoint(r.Replication) {
		r.Units, r.Own = info.Units, info.Own
		r.Fixed = fixedResults(info)
	}
	if r.OnlyOwn {
		r.Own = info.Own
	}
	s.narrowRow(&r, info.Own)
	return r, ""
}

// values returns the present entries by name. A formula that the edition had too, under any name,
// keeps its stored value.
func (w *rewriter) values(r Row, run formulas.Run) (values map[string]formulas.Value, obstacle string) {
	values = map[string]formulas.Value{}
	keepsOnlyNamed := !run.IsWhole && !r.OnlyOwn
	var needs []string
	held := ", which they do not hold"
	for _, entry := range w.now.Entries {
		isStored := func(was formulas.Entry) bool { return was.Formula == entry.Formula && w.sweep.has(r, was.Name) }
		if i := slices.IndexFunc(w.was.Entries, isStored); i >= 0 {
			values[entry.Name] = r.entry(w.was.Entries[i].Name)
		} else if value, lacks := entry.Compute(run); lacks == "" {
			values[entry.Name] = value
		} else if !keepsOnlyNamed || w.sweep.shows(entry.Name) {
			needs = append(needs, fmt.Sprintf("%s.%s needs %s", formulas.Key, entry.Name, lacks))
			if w.hasUsed(r, run, lacks) {
				held = ", which they hold at most within another formula"
			}
		}
	}
	if needs != nil {
		return nil, strings.Join(needs, ", and ") + held
	}
	return values, ""
}

// hasUsed reports whether a stored entry was computed from something that the row lacks.
func (w *rewriter) hasUsed(r Row, run formulas.Run, lacking string) bool {
	return slices.ContainsFunc(w.was.Entries, func(was formulas.Entry) bool {
		_, lacks := was.Compute(run)
		return lacks == lacking && w.sweep.has(r, was.Name)
	})
}

// entry returns the stored value of an entry.
func (r Row) entry(name string) formulas.Value {
	v := formulas.Value{Result: r.Outputs[name], IsNullBoolean: slices.Contains(r.NullBooleans, name)}
	if m, has := r.Margins[name]; has {
		v.Margin = &m
	}
	return v
}

// replaceEntries puts the values in place of the edition's entries.
func (w *rewriter) replaceEntries(r *Row, values map[string]formulas.Value) {
	for _, was := range w.was.Entries {
		delete(r.Outputs, was.Name)
		delete(r.Margins, was.Name)
	}
	r.NullBooleans = nil // Only an entry can be a boolean.
	if r.Outputs == nil {
		r.Outputs = map[string]any{}
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		v := values[name]
		r.Outputs[name] = v.Result
		if v.IsNullBoolean {
			r.NullBooleans = append(r.NullBooleans, name)
		}
		if v.Margin != nil && finite(v.Margin.Size) { // It comes from other margins of the row.
			r.Margins[name] = *v.Margin
		}
	}
}

// otherChange says how the edit may change the row besides its entries and warnings, or returns "".
func (w *rewriter) otherChange(r Row, run formulas.Run) string {
	for _, effect := range slices.Concat(w.was.Effects, w.now.Effects) {
		if slices.Contains(w.was.Effects, effect) != slices.Contains(w.now.Effects, effect) {
			return "the edit of " + formulas.Key + " changes whether " + effect
		}
	}
	if w.sweep.isOwnModel() && !slices.Equal(w.was.Asked, w.now.Asked) {
		return formulas.Key + " now names other series, on which the warnings of your own parts may depend"
	}
	// A row that has lost outputs stands only for a run that would still have too many.
	wouldKeepMore := len(w.now.Entries) < len(w.was.Entries) || (!r.OnlyOwn && len(w.sweep.Outputs) == 0)
	if !run.IsWhole && wouldKeepMore {
		return "they hold only some of their results, and after the edit of " + formulas.Key + " they may need all"
	}
	return ""
}

// warnings returns the warnings that the row would have now.
func (w *rewriter) warnings(stored []string, run formulas.Run) (_ []string, obstacle string) {
	lines := slices.Clone(stored)
	for i, now := range w.now.Warnings {
		isIt := func(line string) bool {
			read := warning.Read(line)
			return read.Code == now.Code && read.Subject == now.Subject
		}
		isNew := now.IsAsked && !w.was.Warnings[i].IsAsked && !slices.ContainsFunc(lines, isIt)
		if isNew && now.MayApply(run) {
			return nil, fmt.Sprintf("with these %s they may warn of %s [%s]", formulas.Key, now.Subject, now.Code)
		}
		if !now.IsAsked {
			lines = slices.DeleteFunc(lines, isIt)
		}
	}
	// The warnings of the setup come last. They name lines of the file, which the edit may have moved.
	was := w.edition.keptWarnings(nil, slices.Clone(w.was.AboutInput))
	now := w.sweep.keptWarnings(nil, slices.Clone(w.now.AboutInput))
	if len(lines) == len(stored) && slices.Equal(was, now) {
		return stored, ""
	}
	ofRun := len(lines) - len(was)
	mayLackSome := len(stored) >= maxRowWarnings
	if mayLackSome || ofRun < 0 || !slices.Equal(lines[ofRun:], was) {
		return nil, "the edit of " + formulas.Key + " changes their warnings"
	}
	return w.sweep.keptWarnings(lines[:ofRun], slices.Clone(w.now.AboutInput)), ""
}
