package sweep

import (
	"archive/tar"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// A worker writes the tables of sweep.keep_tables to a dataset.Store, and names the files in its
// row. A stored row counts only if its files can be found, and is computed again otherwise. The
// data sets are made with the other results, from the rows that count.

// TableFile identifies the Parquet file of a Table in one run, by its Hash and Size.
type TableFile = dataset.File

// SetTableDir sets the directory to which runs write the tables that the sweep keeps; see
// Drive.TableDir. Without one they write none. SetTableDir must be called before Run.
func (p *Pool) SetTableDir(dir string) {
	if len(p.sweep.KeepTables) > 0 {
		p.tables = dataset.Store(dir)
	}
}

// tableWriter stores the tables of a worker's runs. The zero value stores none.
type tableWriter struct {
	Store dataset.Store
	// Scratch is the worker's own directory for unfinished files.
	Scratch string
}

func newTableWriter(store dataset.Store) (tableWriter, error) {
	if store == "" {
		return tableWriter{}, nil
	}
	scratch, err := store.NewScratch()
	return tableWriter{Store: store, Scratch: scratch}, err
}

// close removes the unfinished files. They are never read, so an error is ignored.
func (t *tableWriter) close() { _ = os.RemoveAll(t.Scratch) }

// request returns the files that the next run is to write, or nil.
func (t *tableWriter) request(tables []string) *replicate.Tables {
	if t.Store == "" {
		return nil
	}
	paths := map[string]string{}
	for i, table := range tables {
		paths[table] = filepath.Join(t.Scratch, fmt.Sprintf("table-%d.parquet", i))
	}
	return &replicate.Tables{Paths: paths}
}

// isAboutOwnFile reports whether the error of a run is about one of the requested files.
func (t *tableWriter) isAboutOwnFile(err error) bool {
	path := ""
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		path = failed.Path
	} else if failed, ok := errors.AsType[*os.LinkError](err); ok {
		path = failed.Old
	}
	return t.Store != "" && filepath.Dir(path) == filepath.Clean(t.Scratch)
}

// setTables stores the files that a run of p has written, and names them in its row.
func (r *replicator) setTables(row *Row, p *sim.Program, written *replicate.Tables) error {
	for _, table := range r.KeepTables {
		if declared := tablesOf(p); !slices.Contains(declared, table) {
			row.DeclaredTables = declared
		} else if written != nil {
			f, err := r.tables.Store.Add(table, written.Paths[table])
			if err != nil {
				return err
			}
			row.Tables = append(row.Tables, f)
		}
	}
	return nil
}

// tablesOf returns the names of a program's tables, and never nil.
func tablesOf(p *sim.Program) []string {
	names := []string{}
	for _, info := range p.Series {
		if info.Kind == sim.TableSeries {
			names = append(names, info.Name)
		}
	}
	return names
}

// checkTables refuses a row whose model lacks a table that the sweep keeps.
func (s *Sweep) checkTables(r Row) error {
	for _, table := range s.KeepTables {
		written := slices.ContainsFunc(r.Tables, func(f TableFile) bool { return f.Table == table })
		if written || r.DeclaredTables == nil || slices.Contains(r.DeclaredTables, table) {
			continue
		}
		return usage.Errorf("%s: sweep.keep_tables: model %s has no table %q at point %d: %sit has %s",
			s.Spec.Name, s.Template.Model.Name, table, r.Point, spelling.DidYouMean(table, r.DeclaredTables),
			cmp.Or(strings.Join(r.DeclaredTables, ", "), "none"))
	}
	return nil
}

// joinTables returns the files of two rows of one run. It keeps different files of one table, such
// as those of two builds, since either may be lost.
func joinTables(a, b []TableFile) []TableFile {
	files := slices.Concat(a, b)
	slices.SortFunc(files, func(a, b TableFile) int {
		return cmp.Or(cmp.Compare(a.Table, b.Table), cmp.Compare(a.Hash, b.Hash))
	})
	return slices.Compact(files)
}

// findTables returns one file for each table that the sweep keeps, and whether none is missing. A
// failed run needs none.
func (d *Drive) findTables(ctx context.Context, r Row) (files []TableFile, all bool, err error) {
	if r.Error != "" || d.TableDir == "" {
		return nil, true, nil
	}
	missing := slices.Clone(d.Sweep.KeepTables)
	for _, f := range r.Tables {
		i := slices.Index(missing, f.Table)
		if i < 0 {
			continue
		}
		found := dataset.Store(d.TableDir).Has(f)
		if !found && d.FetchTable != nil {
			if found, err = d.FetchTable(ctx, f); err != nil {
				return nil, false, err
			}
		}
		if found {
			files = append(files, f)
			missing = slices.Delete(missing, i, i+1)
		}
	}
	return files, len(missing) == 0, nil
}

// dropRowsWithoutTables deletes the rows whose runs must be repeated for their tables.
func (d *Drive) dropRowsWithoutTables(ctx context.Context, rows map[int]Row) error {
	for i, r := range rows {
		if !d.owns(r.Point, i) {
			continue
		}
		_, all, err := d.findTables(ctx, r)
		if err != nil {
			return err
		}
		if all {
			continue
		}
		delete(rows, i)
		if d.lacksTables != nil {
			d.lacksTables()
		}
	}
	return nil
}

// eachTable calls visit, in order, with the files of the runs that count and their keys.
func (d *Drive) eachTable(ctx context.Context, visit func(key string, f TableFile) error) error {
	dirs := dataset.Dirs(d.Sweep.KeepTables)
	visitRow := func(r Row) error {
		files, all, err := d.findTables(ctx, r)
		if !all {
			return cmp.Or(err, fmt.Errorf("a table of replication %d of point %d has disappeared: "+
				"run the command again", r.Replication, r.Point))
		}
		for _, f := range files {
			if err := visit(dataset.Key(dirs[f.Table], r.Point, r.Replication), f); err != nil {
				return err
			}
		}
		return nil
	}
	for point, count := range d.counts {
		if err := d.eachRow(ctx, point, int(count), visitRow); err != nil {
			return err
		}
	}
	return nil
}

// packTables writes the data sets, if the sweep has any, to one tar file in dir.
func (d *Drive) packTables(ctx context.Context, dir string) error {
	if len(d.Sweep.KeepTables) == 0 {
		return nil
	}
	if d.TableDir == "" {
		return errors.New("the sweep keeps tables: set Drive.TableDir, and call Pool.SetTableDir")
	}
	o := atomicfile.Options{Suffix: ".partial", Mode: 0o666, Sync: (*os.File).Sync}
	return atomicfile.Write(filepath.Join(dir, dataset.Packed), o, func(to *os.File) error {
		packed := tar.NewWriter(to)
		err := d.eachTable(ctx, func(key string, f TableFile) error {
			if err := packed.WriteHeader(&tar.Header{Name: key, Mode: 0o644, Size: f.Size}); err != nil {
				return err
			}
			if err := dataset.Store(d.TableDir).Copy(packed, f); err != nil {
				return fmt.Errorf("packing %s: %w", key, err)
			}
			return nil
		})
		return cmp.Or(err, packed.Close())
	})
}
