// Package resultstore does for results in an object store what package written does for a
// directory: it replaces and removes only what simnode has written as it is.
//
// Only the answer "not found" makes an object absent. Any other failure to read a result, a mark or
// a listing is an error, and all of them are read before the first result is replaced.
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
// they are less complete than the results there. It keeps the recorded inputs of those results.
func Open(ctx context.Context, where string, extent written.Extent, names []string) (*Store, error) {
	s, err := choosePlace(ctx, where, extent, names)
	if err != nil {
		return nil, err
	}
	if err := s.keepInputs(ctx, names); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

func choosePlace(ctx context.Context, where string, extent written.Extent, names []string) (*Store, error) {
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
	s := &Store{Archive: a, Where: where}
	earlier, err := Check(ctx, a, where, names)
	if err == nil {
		s.outdated, err = outdated(ctx, a, earlier, names)
	}
	if err != nil {
		return nil, 0, errors.Join(err, a.Close())
	}
	return s, earlier.Extent, nil
}

// outdated lists simnode's earlier results that are not among the names of the new ones.
func outdated(ctx context.Context, a *archive.Archive, earlier written.Results, names []string) (list []string, _ error) {
	tables, err := a.List(ctx, dataset.Root)
	if err != nil {
		return nil, err
	}
	for name := range tables {
		if key := dataset.Root + "/" + name; dataset.IsKey(key) {
			list = append(list, key)
		}
	}
	if earlier.Extent != written.NoSummary {
		earlier.Names = append(earlier.Names, asrun.Inputs)
	}
	for _, name := range earlier.Names {
		if slices.Contains(names, name) {
			continue
		}
		mustStay, err := isUsers(ctx, a, name, earlier)
		if err != nil {
			return nil, err
		}
		if !mustStay {
			list = append(list, name)
		}
	}
	return list, nil
}

// Check is Read, and returns a usage error if one of the named objects is the user's.
func Check(ctx context.Context, a *archive.Archive, where string, names []string) (written.Results, error) {
	earlier, err := Read(ctx, a)
	if err != nil {
		return earlier, err
	}
	for _, name := range names {
		mustStay, err := isUsers(ctx, a, name, earlier)
		if err != nil {
			return earlier, err
		}
		if mustStay {
			return earlier, usage.Errorf("%s was edited or is not known to be simnode's, and would be replaced: "+
				"rename or remove it, or %w", archive.Join(archive.Shown(where), name), diagnosis.OtherOut())
		}
	}
	return earlier, nil
}

// RemoveEarlier removes the earlier results that the new ones lack. tables has the keys of the
// tables that a new sweep has kept. Call it once the new files are there. After an error, the new
// summary must not replace the earlier one, whose list the next attempt needs.
func (s *Store) RemoveEarlier(ctx context.Context, tables map[string]bool) error {
	var group errgroup.Group
	group.SetLimit(parallelDeletes)
	for _, name := range s.outdated {
		if !tables[name] {
			group.Go(func() error { return s.Delete(ctx, name) })
		}
	}
	return group.Wait()
}

// errEnough ends the transfer of a summary whose start has told all.
var errEnough = errors.New("the rest is not needed")

// Read returns the results in a store. It transfers no more of the summary than is needed.
func Read(ctx context.Context, a *archive.Archive) (written.Results, error) {
	var err error
	r, w := io.Pipe()
	done := wait.Go(func() {
		err = a.Get(ctx, summary.File, w)
		w.CloseWithError(err)
	})
	results := written.ReadResults(r)
	r.CloseWithError(errEnough)
	<-done
	if err == nil || errors.Is(err, errEnough) || archive.IsMissing(err) {
		return results, nil
	}
	return written.Results{}, unknownOwner(summary.File, err)
}
