package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/summary"
)

const (
	// keptPrefix starts the name of a folder with results that have outdated rows.
	keptPrefix = "before-correction-"
	// OutdatedFile is the result in which a job keeps its outdated rows. It is for simnode itself.
	OutdatedFile = "before-correction.json"
)

// computedAgain returns the line that names the corrections for which a sweep's runs are computed
// again, and the place that keeps the old runs.
func computedAgain(corrections []string, place string) string {
	return fmt.Sprintf("stored runs are computed again, because simnode has since been corrected (%s); "+
		"their earlier results are in %s",
		strings.Join(corrections, "; "), place)
}

// reviewPredecessors reviews one row of each other sweep of this scenario in Out. A correction gives
// a sweep another id if it changes a table, or the checkpoint that forks start from.
func (e *execution) reviewPredecessors(ctx context.Context) error {
	if e.store.hasRows(e.id) {
		return nil
	}
	rows, err := e.store.newestRules(ctx)
	if err != nil {
		return err
	}
	for _, id := range slices.Sorted(maps.Keys(rows)) {
		var began origin
		err := e.store.read(ctx, id+originSuffix, &began)
		if isStoreFailure(err) {
			return err
		}
		if err != nil || began.Spec.Name != e.Spec.Name {
			continue
		}
		row := rows[id]
		row.Point = 0
		row.At = e.Template.Position(0)
		e.ledger.review.IsOutdated(row)
	}
	return nil
}

// keeper keeps the results in Out before results without the outdated rows take their place.
type keeper struct {
	*execution

	mu sync.Mutex
	// place has the old results. It is empty until keep has kept them.
	place string
	// named is the number of corrections that the user has been told of.
	named int
	// isKeptByOther is set if an earlier command or another part has kept the results.
	isKeptByOther bool
}

// keep does nothing until the ledger has hidden a row. Then it keeps the results, and says so.
func (k *keeper) keep(ctx context.Context) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	corrections := k.ledger.review.Corrections()
	if k.isKeptByOther || len(corrections) == k.named {
		return nil
	}
	if k.place == "" {
		if err := k.keepOnce(ctx, corrections); err != nil || k.isKeptByOther {
			return err
		}
	}
	k.named = len(corrections)
	k.Notify(computedAgain(corrections, k.place))
	return nil
}

// keepOnce copies the results, unless a mark in the ledger shows that they may be the new ones.
func (k *keeper) keepOnce(ctx context.Context, corrections []string) error {
	occasion := fingerprint(k.id, len(k.Template.Model.Corrections), compat.Current)
	names, err := k.store.List(ctx, ledgerDir)
	if err != nil {
		return err
	}
	if _, k.isKeptByOther = names[occasion+keptSuffix]; k.isKeptByOther {
		return nil
	}
	results, err := k.earlierResults(ctx)
	if err != nil {
		return err
	}
	folder := ledgerDir
	if results.Extent != written.NoSummary {
		folder = keptPrefix + occasion[:8]
		if err := k.copyResults(ctx, results.Names, folder); err != nil {
			return err
		}
	}
	if err := k.store.write(ctx, occasion+keptSuffix, corrections); err != nil {
		return err
	}
	k.place = filepath.Join(k.Out, folder)
	if archive.IsURL(k.Out) {
		k.place = archive.Join(k.shownOut(), folder)
	}
	return nil
}

// copyResults copies the named results, the scenario and the kept tables to a folder of Out.
func (k *keeper) copyResults(ctx context.Context, results []string, folder string) error {
	isSummary := func(name string) bool { return name == summary.File }
	names := slices.DeleteFunc(slices.Clone(results), isSummary)
	names = append(names, asrun.Scenario, asrun.Inputs)
	if k.dir == k.Out {
		names = slices.Concat(names, dataset.Keys(k.dir), []string{summary.File})
		if err := linkInto(k.dir, folder, names); err != nil {
			return &record.DirError{Dir: k.dir, Err: err}
		}
		return nil
	}
	tables, err := k.store.List(ctx, dataset.Root)
	if err != nil {
		return err
	}
	for name := range tables {
		if key := dataset.Root + "/" + name; dataset.IsKey(key) {
			names = append(names, key)
		}
	}
	for _, name := range append(names, summary.File) {
		if err := k.copyObject(ctx, name, folder+"/"+name); err != nil {
			return err
		}
	}
	return nil
}

// copyObject copies an object within Out, if the object exists.
func (k *keeper) copyObject(ctx context.Context, from, to string) error {
	file, err := os.CreateTemp(k.dir, "copy-")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	defer file.Close()
	if err := k.store.Get(ctx, from, file); archive.IsMissing(err) {
		return nil
	} else if err != nil {
		return err
	}
	return k.store.putFile(ctx, to, file.Name())
}

// linkInto makes a folder of dir appear with those of the named files that exist, or not at all. It
// leaves a folder alone that another part has made.
func linkInto(dir, folder string, names []string) error {
	scratch, err := os.MkdirTemp(filepath.Join(dir, ledgerDir), "keep-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	temporary := filepath.Join(scratch, folder) // which, unlike scratch, others may read
	for _, name := range names {
		from := filepath.Join(dir, name)
		if _, err := os.Stat(from); errors.Is(err, os.ErrNotExist) {
			continue
		}
		to, err := dataset.Prepare(temporary, name)
		if err == nil && os.Link(from, to) != nil {
			err = written.Copy(filepath.Dir(from), filepath.Dir(to), filepath.Base(from))
		}
		if err != nil {
			return err
		}
	}
	err = os.Rename(temporary, filepath.Join(dir, folder))
	if _, missing := os.Stat(filepath.Join(dir, folder, summary.File)); missing != nil {
		return cmp.Or(err, missing)
	}
	return nil
}
