package sweep

import (
	"cmp"
	"context"
	"slices"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// Parts are the parts of one sweep, in one or more directories or object stores.
type Parts struct {
	Sweep *Sweep
	// Unfinished lists the parts that are missing or have not finished.
	Unfinished []Part
	// Outdated lists those of them that have last worked on another sweep.
	Outdated []Part
	// Replaced lists those of them that only a replaced program has finished: one whose work another
	// program has begun anew, as after an edit of the model.
	Replaced []Part
	// HaveClaimed is set if the parts have claimed their runs. They then count as a single part.
	HaveClaimed bool
	stores      []*outputStore
	counted     *counted
}

// FindParts opens the directories and object stores that parts have written to. If one was used for
// several sweeps, the latest sweep is chosen.
func FindParts(ctx context.Context, sources []string, models []sim.Model) (_ *Parts, err error) {
	p := &Parts{}
	defer func() {
		if err != nil {
			p.Close()
		}
	}()
	var first marker
	// current says of each part that has started whether it has worked on the chosen sweep.
	current := map[Part]bool{}
	var chosen []marker
	for i, where := range sources {
		at, err := openIfUsed(ctx, where)
		if at == nil {
			return nil, cmp.Or(err, noParts(where))
		}
		p.stores = append(p.stores, at)
		markers, err := at.markers(ctx)
		if err != nil {
			return nil, err
		}
		latest := slices.MaxFunc(markers, func(a, b marker) int { return a.Started.Compare(b.Started) })
		if i == 0 {
			first = latest
		}
		if latest.Rule != first.Rule {
			return nil, usage.Errorf("%s and %s contain parts of different sweeps: all parts need the same scenario, input files, "+
				"defaults of the model, seed and sweep settings", p.stores[0], at)
		}
		for _, m := range markers {
			current[m.Part] = current[m.Part] || m.Rule == first.Rule
			if m.Rule == first.Rule {
				chosen = append(chosen, m)
			}
		}
	}
	if len(sources) == 0 {
		return nil, usage.Errorf("nothing to merge: specify the directories of the parts")
	}
	if err := p.open(ctx, sources, first.Rule, models); err != nil {
		return p, err
	}
	finishes, err := p.chooseRows(ctx, chosen)
	if err == nil && p.counted != nil {
		// Rows that are now hidden may have given the sweep its rule version.
		err = p.open(ctx, sources, first.Rule, models)
	}
	if err != nil {
		return p, err
	}
	n := first.Part.Of
	if p.HaveClaimed = first.Claims; p.HaveClaimed {
		n = wholeInParts().Of
	}
	p.Unfinished = unfinished(p.stores, first.Rule, n, finishes)
	neverFinished := unfinished(p.stores, first.Rule, n, func(string) bool { return true })
	for _, part := range p.Unfinished {
		if is, started := current[part]; started && !is {
			p.Outdated = append(p.Outdated, part)
		}
		if _, isNew := slices.BinarySearchFunc(neverFinished, part, byIndex); !isNew {
			p.Replaced = append(p.Replaced, part)
		}
	}
	return p, nil
}

func byIndex(a, b Part) int { return a.Index - b.Index }

// open sets p.Sweep to the sweep that the parts have stored under a rule.
func (p *Parts) open(ctx context.Context, sources []string, rule string, models []sim.Model) (err error) {
	var spec Spec
	if err := p.stores[0].read(ctx, rule+".sweep", &spec); err != nil {
		return err
	}
	for _, where := range sources {
		spec.LargeTables.Stores = append(spec.LargeTables.Stores, parcelStore(where))
	}
	if p.Sweep, err = Open(spec, models); err != nil {
		return err
	}
	if !p.Sweep.restoreRule(rule, p.stores) {
		return usage.Errorf("this program sets up the sweep in %s differently, perhaps with another version "+
			"of the model: merge with the program that ran the parts", p.stores[0])
	}
	for _, store := range p.stores {
		if p.Sweep, err = p.Sweep.followingStored(ctx, store); err != nil {
			return err
		}
	}
	return nil
}

// unfinished lists those of the n parts of a sweep that no accepted build has finished in one of
// the stores.
func unfinished(stores []*outputStore, rule string, n int, accepts func(build string) bool) (parts []Part) {
	finished := map[Part]bool{}
	for _, store := range stores {
		for part, builds := range store.finishers(rule) {
			if slices.ContainsFunc(builds, accepts) {
				finished[part] = true
			}
		}
	}
	if finished[wholeInParts()] {
		return nil
	}
	for i := range min(n, maxParts) {
		if part := (Part{i, n}); !finished[part] {
			parts = append(parts, part)
		}
	}
	return parts
}

func noParts(where string) error {
	return usage.Errorf("%s contains no part of a sweep: specify what was passed as --out to sweep --part", where)
}

func (p *outputStore) markers(ctx context.Context) (list []marker, err error) {
	for _, stem := range p.stems(".part") {
		var m marker
		if err := p.read(ctx, stem+".part", &m); err != nil {
			return nil, err
		}
		list = append(list, m)
	}
	if len(list) == 0 {
		return nil, noParts(p.String())
	}
	return list, nil
}

// Merge collects the rows in o.Out, runs those that are missing, and writes the results of the
// whole sweep.
func (p *Parts) Merge(ctx context.Context, o Options) (*Summary, error) {
	o.Part, o.Fresh = Part{}, false
	o.Merge = false
	o.counted = p.counted
	if err := p.Sweep.checkOptions(o, true); err != nil {
		return nil, err
	}
	e := p.Sweep.newExecution(p.Sweep.completeOptions(o))
	e.announceSeeds(e.Options)
	e.completes = p.Unfinished
	return e.run(ctx, p.stores, true)
}

// finishParts marks the parts whose missing runs this merge has computed as finished, so that a
// later merge does not report them as unfinished. It does so only if Out is the parts' own store
// and, for a user's model, has this build's turn, without which the marks would not count.
func (e *execution) finishParts(ctx context.Context) error {
	if e.hasCopies || (e.counted != nil && !e.counted.isStored) {
		return nil
	}
	for _, part := range e.completes {
		if err := e.store.finish(ctx, e.Sweep, part); err != nil {
			return err
		}
	}
	return nil
}

// Close closes the directories and object stores.
func (p *Parts) Close() {
	for _, at := range p.stores {
		_ = at.Close() // they were only read
	}
}
