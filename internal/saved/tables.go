package saved

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/scenario"
)

// TableDir returns the directory that has a copy of each large table of the run's bundle.
func (d *Dir) TableDir() string { return d.file(tablesName) }

// Tables returns the store of those copies.
func (d *Dir) Tables() scenario.TableStore { return scenario.TablesIn(d.TableDir()) }

// KeepTables copies the large tables of a bundle into the directory. A new run calls it before
// Begin.
func (d *Dir) KeepTables(ctx context.Context, bundle []byte, from scenario.TableStore) error {
	return d.writeTables(bundle, func(t scenario.LargeTable, w io.Writer) error {
		return t.Copy(cancellableWriter{ctx, w}, from)
	})
}

// VerifyTables reads the copies of a bundle's large tables. IsDamage holds for its error.
func (d *Dir) VerifyTables(bundle []byte) error {
	for _, t := range distinct(scenario.LargeTables(bundle)) {
		if t.Copy(io.Discard, d.Tables()) != nil {
			return damagedFile{d.Errorf("file %s cannot be read or has changed: restore it with a copy of the large table %s",
				filepath.Join(tablesName, t.SHA256), t.Shown)}
		}
	}
	return nil
}

// writeTables creates the file of each large table of a bundle. fill verifies what it writes.
func (d *Dir) writeTables(bundle []byte, fill func(scenario.LargeTable, io.Writer) error) error {
	for _, t := range distinct(scenario.LargeTables(bundle)) {
		if err := WriteTable(d.TableDir(), t, func(w io.Writer) error { return fill(t, w) }); err != nil {
			return err
		}
	}
	return nil
}

// distinct returns one table of each content.
func distinct(tables []scenario.LargeTable) []scenario.LargeTable {
	slices.SortFunc(tables, func(a, b scenario.LargeTable) int { return cmp.Compare(a.SHA256, b.SHA256) })
	return slices.CompactFunc(tables, func(a, b scenario.LargeTable) bool { return a.SHA256 == b.SHA256 })
}

// WriteTable creates a table's file in dir for scenario.TablesIn, atomically and durably.
func WriteTable(dir string, t scenario.LargeTable, write func(io.Writer) error) error {
	path, err := filepath.Join(dir, t.SHA256), os.MkdirAll(dir, 0o700)
	if err == nil {
		o := atomicfile.Options{Suffix: stored.TempSuffix, Mode: 0o600, Sync: (*os.File).Sync}
		err = atomicfile.Write(path, o, func(f *os.File) error { return write(f) })
	}
	if err != nil {
		return fmt.Errorf("writing %s: %w", path, err)
	}
	return stored.SyncDir(dir)
}

type cancellableWriter struct {
	ctx context.Context
	to  io.Writer
}

func (w cancellableWriter) Write(p []byte) (int, error) {
	if err := w.ctx.Err(); err != nil {
		return 0, err
	}
	return w.to.Write(p)
}

// archiveTables copies the run's large tables to an archive that lacks them.
func (r *Run) archiveTables(ctx context.Context, to *archive.Archive) error {
	for _, t := range scenario.LargeTables(r.Bundle) {
		err := to.PutTable(ctx, t.SHA256, t.Bytes, func(w io.Writer) error {
			return t.Copy(cancellableWriter{ctx, w}, r.Tables)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// tableBytes returns the size of the run's large tables.
func (r *Run) tableBytes() (n int64) {
	for _, t := range scenario.LargeTables(r.Bundle) {
		n += t.Bytes
	}
	return n
}
