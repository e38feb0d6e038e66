package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/simnode/simnode/internal/formats/dataset"
)

const (
	// tablesDir is the dataset.Store within a ledger.
	tablesDir = "tables"
	// parallelCopies is how many files travel to or from an object store at once.
	parallelCopies = 8
)

// ledgerTables holds the files that the rows of an execution name.
type ledgerTables struct {
	// local is in the ledger's directory. If out is an object store, a file stays there only until
	// it is uploaded.
	local dataset.Store
	out   *outputStore
	// sources are the stores that are being merged.
	sources []*outputStore
	// sent holds the names of the files that were uploaded.
	sent sync.Map
}

func ledgerKeyOfTable(name string) string { return ledgerDir + "/" + tablesDir + "/" + name }

// hasTable reports whether the store had a file when it was opened.
func (p *outputStore) hasTable(f TableFile) bool {
	size, has := p.sizes[tablesDir+"/"+f.Name()]
	return has && size == f.Size
}

func (p *outputStore) downloadTable(ctx context.Context, f TableFile, to dataset.Store) error {
	return to.Receive(f, func(w io.Writer) error { return p.Get(ctx, ledgerKeyOfTable(f.Name()), w) })
}

// keepTables connects the drive and the pool to the tables in the ledger.
func (e *execution) keepTables(d *Drive, merging bool) {
	if !merging && !e.shared() {
		e.tables.local.RemoveScratch()
	}
	d.TableDir = string(e.tables.local)
	d.FetchTable = e.tables.fetch
	d.lacksTables = sync.OnceFunc(func() {
		e.Notify(e.Out + " has runs without the tables of sweep.keep_tables: repeating those runs")
	})
	e.pool.SetTableDir(d.TableDir)
}

// fetch is Drive.FetchTable, except that a file in the sweep's own object store is left there.
func (t *ledgerTables) fetch(ctx context.Context, f TableFile) (bool, error) {
	if _, sent := t.sent.Load(f.Name()); sent || t.out.hasTable(f) {
		return true, nil
	}
	for _, source := range t.sources {
		if !source.hasTable(f) {
			continue
		}
		if err := source.downloadTable(ctx, f, t.local); !errors.Is(err, dataset.ErrDamaged) {
			return err == nil, err
		}
	}
	return false, nil
}

// send moves the local files to the object store.
func (t *ledgerTables) send(ctx context.Context) error {
	entries, err := os.ReadDir(string(t.local))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	group, sending := errgroup.WithContext(ctx)
	group.SetLimit(parallelCopies)
	for _, entry := range entries {
		name := entry.Name()
		if filepath.Ext(name) != dataset.Suffix {
			continue
		}
		group.Go(func() error {
			path := filepath.Join(string(t.local), name)
			if err := t.out.putFile(sending, ledgerKeyOfTable(name), path); err != nil {
				return err
			}
			t.sent.Store(name, true)
			return os.Remove(path)
		})
	}
	return group.Wait()
}

// exportTables makes the data sets in dir from the runs that count.
func (e *execution) exportTables(ctx context.Context, d *Drive, dir string) error {
	if len(e.KeepTables) == 0 {
		return nil
	}
	t := e.tables
	return d.eachTable(ctx, func(key string, f TableFile) error {
		return t.dropIfDamaged(ctx, key, f, t.local.Export(f, dir, key))
	})
}

// publishObjects is exportTables for a folder of an object store, which is "" or ends with a slash.
// It returns the keys.
func (t *ledgerTables) publishObjects(ctx context.Context, d *Drive, folder string) (map[string]bool, error) {
	if len(d.Sweep.KeepTables) == 0 {
		return nil, nil
	}
	group, copying := errgroup.WithContext(ctx)
	group.SetLimit(parallelCopies)
	published := map[string]bool{}
	err := d.eachTable(copying, func(key string, f TableFile) error {
		published[key] = true
		group.Go(func() error { return t.dropIfDamaged(ctx, key, f, t.copyObject(copying, folder+key, f)) })
		return copying.Err()
	})
	return published, cmp.Or(group.Wait(), err)
}

// copyObject copies a file from the ledger to a data set in the object store.
func (t *ledgerTables) copyObject(ctx context.Context, key string, f TableFile) error {
	if t.local.Has(f) {
		return t.out.putFile(ctx, key, t.local.Path(f))
	}
	scratch, err := t.local.NewScratch()
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	passing := dataset.Store(scratch)
	if err := t.out.downloadTable(ctx, f, passing); err != nil {
		return err
	}
	return t.out.putFile(ctx, key, passing.Path(f))
}

// dropIfDamaged passes on the error of copying a file. If the file is damaged, it first removes the
// file from the ledger.
func (t *ledgerTables) dropIfDamaged(ctx context.Context, key string, f TableFile, err error) error {
	if !errors.Is(err, dataset.ErrDamaged) {
		return err
	}
	if err := t.out.Delete(ctx, ledgerKeyOfTable(f.Name())); err != nil {
		return err
	}
	return fmt.Errorf("the ledger's copy of %s in %s is damaged: the same command repeats that run",
		key, t.out)
}
