// Package resultstore does for results in an object store what package written does for a
// directory: it replaces and removes only what simnode has written as it is.
package resultstore

import (
	"context"
	"errors"
	"io"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

const parallelDeletes = 16

// Store is the place for new results.
type Store struct {
	*archive.Archive
	// Where is the place's URL.
	Where string
	// outdated lists the earlier results that the new ones do not replace.
	outdated []string
}

// Open returns the place for results with the named files: where, or its folder written.Aside if
// they are less complete than the results there.
func Open(ctx context.Context, where string, extent written.Extent, names []string) (*Store, error) {
	s, earlier, err := open(ctx, where, names)
	if err != nil || extent >= earlier {
		return s, err
	}
	if err := s.Close(); err != nil {
		return nil, err
	}
	s, _, err = open(ctx, archive.Join(where, written.Aside), names)
	return s, err
}

func open(ctx context.Context, where string, names []string) (*Store, written.Extent, error) {
	a, err := archive.OpenResults(ctx, where)
	if err != nil {
		return nil, 0, usage.Wrap(err)
	}
	earlier, err := Check(ctx, a, where, names)
	if err != nil {
		return nil, 0, errors.Join(err, a.Close())
	}
	s := &Store{Archive: a, Where: where}
	tables, _ := a.List(ctx, dataset.Root) // A run can do without the right to list.
	for name := range tables {
		if key := dataset.Root + "/" + name; dataset.IsKey(key) {
			s.outdated = append(s.outdated, key)
		}
	}
	if earlier.Extent != written.NoSummary {
		earlier.Names = append(earlier.Names, asrun.Inputs)
	}
	for _, name := range earlier.Names {
		if !slices.Contains(names, name) && !isUsers(ctx, a, name, earlier) {
			s.outdated = append(s.outdated, name)
		}
	}
	return s, earlier.Extent, nil
}

// Check returns the results in a store. It returns a usage error if one of the named objects is the
// user's.
func Check(ctx context.Context, a *archive.Archive, where string, names []string) (written.Results, error) {
	earlier := read(ctx, a)
	for _, name := range names {
		if isUsers(ctx, a, name, earlier) {
			return earlier, usage.Errorf("%s was edited or is not known to be simnode's, and would be replaced: "+
				"rename or remove it, or %w", archive.Join(archive.Shown(where), name), diagnosis.OtherOut())
		}
	}
	return earlier, nil
}

// RemoveEarlier removes the earlier results that the new ones lack. tables has the keys of the
// tables that a new sweep has kept. Call it once the new files are there, before their summary
// replaces the list of the earlier ones.
func (s *Store) RemoveEarlier(ctx context.Context, tables map[string]bool) {
	var group errgroup.Group
	group.SetLimit(parallelDeletes)
	for _, name := range s.outdated {
		if !tables[name] {
			group.Go(func() error { return s.Delete(ctx, name) })
		}
	}
	_ = group.Wait() // A run can do without the right to delete.
}

// read transfers no more of the summary than is needed.
func read(ctx context.Context, a *archive.Archive) written.Results {
	r, w := io.Pipe()
	done := wait.Go(func() { w.CloseWithError(a.Get(ctx, summary.File, w)) })
	results := written.ReadResults(r)
	r.Close()
	<-done
	return results
}

func has(ctx context.Context, a *archive.Archive, name string) bool {
	var probe firstByte
	return a.Get(ctx, name, &probe) == nil || probe.hasCome
}

// firstByte ends a transfer as soon as it has begun.
type firstByte struct{ hasCome bool }

func (f *firstByte) Write([]byte) (int, error) {
	f.hasCome = true
	return 0, io.ErrClosedPipe
}
