package sweep

import (
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// Parts are the parts of one sweep, in one or more places.
type Parts struct {
	Sweep *Sweep
	// Unfinished are those that are missing or have not finished.
	Unfinished []Part
	places     []*place
}

// FindParts opens directories and object stores that parts have written to. Where a place was used for several sweeps, the
// latest counts.
func FindParts(ctx context.Context, sources []string, models []sim.Model) (_ *Parts, err error) {
	p := &Parts{}
	defer func() {
		if err != nil {
			p.Close()
		}
	}()
	var first marker
	done := map[Part]bool{}
	for i, where := range sources {
		if _, err := os.Stat(filepath.Join(where, ledgerDir)); err != nil && !archive.IsURL(where) {
			return nil, noParts(where)
		}
		at, err := openPlace(ctx, where)
		if err != nil {
			return nil, err
		}
		p.places = append(p.places, at)
		markers, err := at.markers(ctx)
		if err != nil {
			return nil, err
		}
		latest := slices.MaxFunc(markers, func(a, b marker) int { return a.Started.Compare(b.Started) })
		if i == 0 {
			first = latest
		}
		if latest.Rule != first.Rule {
			return nil, usage.Errorf("%s and %s hold parts of different sweeps: all parts need the same scenario, input files, seed and sweep settings", p.places[0], at)
		}
		for _, m := range markers {
			done[m.Part] = done[m.Part] || m.Done && m.Rule == first.Rule
		}
	}
	if len(sources) == 0 {
		return nil, usage.Errorf("nothing to merge: specify the directories of the parts")
	}
	for i := range min(first.Part.Of, maxParts) {
		if part := (Part{i, first.Part.Of}); !done[part] {
			p.Unfinished = append(p.Unfinished, part)
		}
	}
	var spec Spec
	if err := p.places[0].read(ctx, first.Rule+".sweep", &spec); err != nil {
		return nil, err
	}
	if p.Sweep, err = Open(spec, models); err == nil && p.Sweep.rule != first.Rule {
		err = usage.Errorf("this program sets up the sweep in %s differently, perhaps with another version of the model: merge with the program that ran the parts", p.places[0])
	}
	return p, err
}

// ErrNoParts is in the error for a place that no part has written to.
var ErrNoParts = errors.New("holds no part of a sweep")

func noParts(where string) error {
	return usage.Errorf("%s %w: specify what was passed as --out to sweep --part", where, ErrNoParts)
}

func (p *place) markers(ctx context.Context) (list []marker, err error) {
	for _, name := range slices.Sorted(maps.Keys(p.sizes)) {
		if strings.HasSuffix(name, ".part") {
			list = append(list, marker{})
			if err := p.read(ctx, name, &list[len(list)-1]); err != nil {
				return nil, err
			}
		}
	}
	if len(list) == 0 {
		return nil, noParts(p.String())
	}
	return list, nil
}

// Merge collects the rows in o.Out, runs those that are missing, and writes the results of the whole sweep.
func (p *Parts) Merge(ctx context.Context, o Options) (*Summary, error) {
	o.Part, o.Fresh = Part{}, false
	return p.Sweep.run(ctx, o.withDefaults(), p.places)
}

// Close closes the places.
func (p *Parts) Close() {
	for _, at := range p.places {
		_ = at.Close() // they were only read
	}
}
