// Package tablestore finds the large tables that a bundle names, and copies them between stores.
//
// A store is a directory, a place in an object store or a ZIP file that has each table as
// tables/SHA256. Run directories, archives and exported checkpoints are stores, and so is the
// directory of a packed scenario. The stores of a study on Kubernetes also have the tables that it
// shares with others; see package sharing.
package tablestore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"path/filepath"
	"strings"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/sharing"
	"github.com/simnode/simnode/scenario"
)

const tablesDir = "tables"

// errMissing means that a store has no intact copy of a table.
var errMissing = errors.New("missing or has changed")

// Places says where a process looks for large tables. The zero value has only the files that a
// bundle was packed from.
type Places struct {
	// Stores has paths and URLs.
	Stores []string
	// OnlyStores forbids opening the paths in the bundle, which somebody else may have sent.
	OnlyStores bool
}

// Beside returns the store of the packed scenario at a path or URL.
func Beside(packed string) string {
	if !archive.IsURL(packed) {
		return filepath.Dir(packed)
	}
	location := archive.Shown(packed)
	parent, _ := path.Split(location)
	return parent + packed[len(location):]
}

// OfScenario returns the places for the scenario that a user has named.
func OfScenario(file string) Places {
	if archive.IsObjectStore(file) || scenario.IsPackedFile(file) {
		return Places{Stores: []string{Beside(file)}, OnlyStores: true}
	}
	return Places{}
}

// Open is a scenario.TableStore.
func (p Places) Open(t scenario.LargeTable) (io.ReaderAt, error) {
	return p.open(context.Background(), t)
}

// Fetch brings the tables of a bundle to this machine, so that a failing store is not taken for a
// fault of the scenario. It leaves a missing table for Open to report.
func (p Places) Fetch(ctx context.Context, bundle []byte) error {
	for _, t := range scenario.LargeTables(bundle) {
		if _, err := p.open(ctx, t); err != nil && !errors.Is(err, errMissing) {
			return err
		}
	}
	return nil
}

// open prefers a store's file, which does not change, to the user's, and that to a download.
func (p Places) open(ctx context.Context, t scenario.LargeTable) (io.ReaderAt, error) {
	if !scenario.IsTableHash(t.SHA256) {
		return nil, fmt.Errorf("%.80q is not the SHA-256 of a table", t.SHA256)
	}
	if len(p.Stores) == 0 && p.OnlyStores {
		return nil, errors.New("it was not sent with the scenario")
	}
	if len(p.Stores) == 0 {
		return scenario.InPlace(t)
	}
	var remote, shown []string
	for _, store := range withShared(p.Stores, t) {
		shown = append(shown, archive.Shown(archive.Join(store, tablesDir)))
		files := scenario.TablesIn(filepath.Join(store, tablesDir))
		if archive.IsURL(store) || isFile(store) {
			remote = append(remote, store)
		} else if isIntact(t, files) {
			return files(t)
		}
	}
	if !p.OnlyStores && isIntact(t, scenario.InPlace) {
		return scenario.InPlace(t)
	}
	for _, store := range remote {
		if content, err := openCached(ctx, store, t); !errors.Is(err, errMissing) {
			return content, err
		}
	}
	return nil, fmt.Errorf("its copy is %w in %s", errMissing, strings.Join(shown, " and "))
}

// withShared adds the shared places that directories among the stores use for a table. Package
// archive finds those of object stores.
func withShared(stores []string, t scenario.LargeTable) (all []string) {
	for _, store := range stores {
		all = append(all, store)
		dir, err := filepath.Abs(store)
		if err != nil || archive.IsURL(store) {
			continue
		}
		if shared := sharing.OnDisk(sharing.PlaceOf(filepath.ToSlash(dir)), t.SHA256); shared != "" {
			all = append(all, shared)
		}
	}
	return all
}

func isIntact(t scenario.LargeTable, in scenario.TableStore) bool {
	return t.Copy(io.Discard, in) == nil
}

// Put copies those tables to a store that it lacks. In a directory, the files follow the umask.
func Put(
	ctx context.Context, store string, tables []scenario.LargeTable, from scenario.TableStore,
) error {
	if len(tables) == 0 {
		return nil
	}
	a, err := archive.OpenResults(ctx, store)
	if err != nil {
		return err
	}
	defer a.Close()
	for _, t := range tables {
		write := func(w io.Writer) error { return t.Copy(w, from) }
		if err := a.PutTable(ctx, t.SHA256, t.Bytes, write); err != nil {
			return err
		}
	}
	return nil
}
