package sweep

import (
	"context"
	"os"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/archive"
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
	stores   []*outputStore
	// builds lists the builds that the parts have counted, those of the latest part first.
	builds []string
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
		if _, err := os.Stat(filepath.Join(where, ledgerDir)); err != nil && !archive.IsURL(where) {
			return nil, noParts(where)
		}
		at, err := openOutputStore(ctx, where)
		if err != nil {
			return nil, err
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
				"seed and sweep settings", p.stores[0], at)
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
	p.noteBuilds(chosen)
	p.Unfinished = unfinished(p.stores, first.Rule, first.Part.Of, func(part Part, build string) bool {
		// A part that another program has begun anew is not finished.
		return !slices.ContainsFunc(chosen, func(m marker) bool {
			return m.Part == part && m.Builds != nil && !slices.Contains(m.Builds, build)
		})
	})
	for _, part := range p.Unfinished {
		if is, started := current[part]; started && !is {
			p.Outdated = append(p.Outdated, part)
		}
	}
	var spec Spec
	if err := p.stores[0].read(ctx, first.Rule+".sweep", &spec); err != nil {
		return nil, err
	}
	for _, where := range sources {
		spec.LargeTables.Stores = append(spec.LargeTables.Stores, parcelStore(where))
	}
	if p.Sweep, err = Open(spec, models); err != nil {
		return p, err
	}
	p.Sweep.warnOfRules(ctx)
	if was := p.Sweep.withStoredRules(ctx, p.stores[0]); was != nil {
		p.Sweep = was
	}
	if !p.Sweep.takeRule(first.Rule, p.stores) {
		err = usage.Errorf("this program sets up the sweep in %s differently, perhaps with another version of the model: merge with the program that ran the parts", p.stores[0])
	}
	return p, err
}

// noteBuilds sets p.builds from the markers of the sweep's parts.
func (p *Parts) noteBuilds(markers []marker) {
	slices.SortStableFunc(markers, func(a, b marker) int { return b.Started.Compare(a.Started) })
	p.builds = []string{}
	for _, m := range markers {
		p.builds = append(p.builds, m.Builds...)
	}
	if slices.ContainsFunc(markers, func(m marker) bool { return m.Builds == nil }) {
		for _, store := range p.stores {
			p.builds = append(p.builds, store.releasedBuilds()...)
		}
	}
}

// unfinished lists those of the n parts of a sweep that no accepted build has finished in one of
// the stores.
func unfinished(stores []*outputStore, rule string, n int, accepts func(part Part, build string) bool) (parts []Part) {
	finished := map[Part]bool{}
	for _, store := range stores {
		for part, builds := range store.finishers(rule) {
			if slices.ContainsFunc(builds, func(build string) bool { return accepts(part, build) }) {
				finished[part] = true
			}
		}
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
	o.ofParts = p.builds
	if err := p.Sweep.checkOptions(o, true); err != nil {
		return nil, err
	}
	return p.Sweep.newExecution(p.Sweep.completeOptions(o)).run(ctx, p.stores, true)
}

// Close closes the directories and object stores.
func (p *Parts) Close() {
	for _, at := range p.stores {
		_ = at.Close() // they were only read
	}
}
