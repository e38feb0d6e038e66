package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sweep"
)

// A bundle names its large tables by their hashes, so they never enter the Raft log. A client puts
// them into the archive through any node before it submits, and every node reads them there.

const (
	// tablesDir is the subdirectory of the data directory with the copies of tables that are in an
	// object store. A setup reads a table several times.
	tablesDir = "tables"
	// keepTable is how long a copy that no job needs is kept after it was last opened.
	keepTable = time.Hour
)

// unpacker returns what sets up the bundles of jobs on this node.
func (n *Node) unpacker() plan.Unpacker {
	if own := n.config.ownTables; own != nil {
		return plan.Unpacker{Tables: own}
	}
	return plan.Unpacker{Tables: n.archivedTable}
}

// archivedTable is the scenario.TableStore of a standing cluster.
func (n *Node) archivedTable(t scenario.LargeTable) (io.ReaderAt, error) {
	a, err := n.exec.archive.all(n.ctx)
	if err != nil {
		return nil, err
	}
	if dir := a.TableDir(); dir != "" {
		content, err := scenario.TablesIn(dir)(t)
		if err != nil {
			return nil, fmt.Errorf("it is not in the archive of node %s, which all nodes must share", n.config.Name)
		}
		return content, nil
	}
	n.tableCopies.Lock()
	defer n.tableCopies.Unlock()
	dir, now := filepath.Join(n.config.Dir, tablesDir), time.Now()
	if os.Chtimes(filepath.Join(dir, t.SHA256), now, now) != nil {
		n.pruneTables(dir, now)
		if err := saved.WriteTable(dir, t, func(w io.Writer) error { return a.GetTable(n.ctx, t.SHA256, w) }); err != nil {
			return nil, err
		}
	}
	return scenario.TablesIn(dir)(t)
}

// unpackSweep opens the bundle of a sweep, once its large tables are files that the worker
// processes of this node can read.
func (n *Node) unpackSweep(bundle []byte) (*sweep.Sweep, error) {
	tables := session.SweepTables(bundle)
	if len(tables) == 0 {
		return session.UnpackSweep(bundle, n.config.Models)
	}
	store, err := n.storeOf(tables)
	if err != nil {
		return nil, err
	}
	return session.UnpackSweepFrom([]string{store}, bundle, n.config.Models)
}

// storeOf returns a directory in whose tablesDir other processes can read large tables.
func (n *Node) storeOf(tables []scenario.LargeTable) (string, error) {
	if len(tables) == 0 {
		return n.config.Dir, nil
	}
	a, err := n.exec.archive.all(n.ctx)
	if err != nil {
		return "", err
	}
	for _, t := range tables {
		if _, err := n.archivedTable(t); err != nil {
			return "", fmt.Errorf("the job's %s/%s cannot be read: %w", tablesDir, t.SHA256, err)
		}
	}
	if dir := a.TableDir(); dir != "" {
		return filepath.Dir(dir), nil
	}
	return n.config.Dir, nil
}

// pruneTables removes the copies that no job needs and that have not been opened lately.
func (n *Node) pruneTables(dir string, now time.Time) {
	var needed []string
	for _, b := range n.machine.state.Load().Bundles {
		for _, t := range append(scenario.LargeTables(b.Data), session.SweepTables(b.Data)...) {
			needed = append(needed, t.SHA256)
		}
	}
	entries, _ := os.ReadDir(dir) // There is none before the first copy.
	for _, e := range entries {
		if info, err := e.Info(); err == nil && now.Sub(info.ModTime()) > keepTable && !slices.Contains(needed, e.Name()) {
			_ = os.Remove(filepath.Join(dir, e.Name())) // The next copy tries again.
		}
	}
}

func (b backend) tableArchive(ctx context.Context) (*archive.Archive, error) {
	if b.exec.archive == nil {
		return nil, api.Errorf(api.Conflict, "the job has a large table or checkpoint, which nodes read "+
			"from their archive, and node %s has none: start all nodes with the same --archive, "+
			"a shared directory or an object store", b.config.Name)
	}
	a, err := b.exec.archive.all(ctx)
	return a, b.tableError(err)
}

func (b backend) tableError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, archive.ErrOtherContent):
		return api.Errorf(api.Invalid, "the table was not stored: %v", archive.ErrOtherContent)
	}
	return api.Errorf(api.Unavailable, "the archive of node %s cannot store the table: %v", b.config.Name, err)
}

// HasTable implements api.ClusterBackend.
func (b backend) HasTable(ctx context.Context, hash string) (bool, error) {
	a, err := b.tableArchive(ctx)
	if err != nil {
		return false, err
	}
	has, err := a.HasTable(ctx, hash)
	return has, b.tableError(err)
}

// PutTable implements api.ClusterBackend.
func (b backend) PutTable(ctx context.Context, hash string, size int64, content io.Reader) error {
	a, err := b.tableArchive(ctx)
	if err != nil {
		return err
	}
	tried := false
	return b.tableError(a.PutTable(ctx, hash, size, func(w io.Writer) error {
		if tried {
			return errors.New("the transfer was interrupted")
		}
		tried = true
		_, err := io.Copy(w, content)
		return err
	}))
}

// adoptTables copies the large tables of an archived run to where the nodes read those of jobs.
func (b backend) adoptTables(ctx context.Context, run *archive.Archive, bundle []byte) error {
	if b.config.ownTables != nil {
		return nil
	}
	all, err := b.exec.archive.all(ctx)
	for _, t := range scenario.LargeTables(bundle) {
		if err == nil {
			err = all.PutTable(ctx, t.SHA256, t.Bytes, func(w io.Writer) error { return run.GetTable(ctx, t.SHA256, w) })
		}
	}
	return err
}
