package sweeps

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/internal/calls"
	"github.com/simnode/simnode/sweep"
)

// The tables that a sweep keeps are too large for the Raft log. While the job may run, its tables
// stay on the node that wrote them, and the leader copies them before it counts the run. The next
// leader looks for them on all nodes, and repeats the runs whose tables it does not find.

const (
	// TablesDir is the subdirectory of the data directory with a dataset.Store for each job.
	TablesDir = "sweep-tables"
	// parallelTableCopies is how many tables the leader copies at once. It is well below the
	// limit of calls.Quick.
	parallelTableCopies = 8
)

// deliveredRow is a row and the name of the node that has computed it.
type deliveredRow struct {
	sweep.Row
	node string
}

func (h *Host) keptTables(job string) dataset.Store {
	return dataset.Store(filepath.Join(h.Dir, TablesDir, job))
}

// askKept reads up to calls.MaxData bytes of a table that a node keeps.
var askKept = calls.Kind[keptRequest, []byte]{Name: "kept"}

type keptRequest struct {
	Job, Hash string
	Offset    int64
}

func (w *Workers) serveKeptTable(_ context.Context, q keptRequest) ([]byte, error) {
	if !control.IsJobID(q.Job) {
		return nil, calls.ErrIncomplete
	}
	f, err := os.Open(w.host.keptTables(q.Job).Path(dataset.File{Hash: q.Hash}))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.NewSectionReader(f, q.Offset, calls.MaxData))
}

// fetchTable is sweep.Drive.FetchTable. It looks for a lost file only once, so that all passes over
// the rows of a stopped sweep count the same runs.
func (d *dispatcher) fetchTable(ctx context.Context, f dataset.File) (bool, error) {
	if _, lost := d.lostTables.Load(f); lost {
		return false, nil
	}
	for _, node := range d.host.Nodes() {
		if found, err := d.copyTable(ctx, node.Name, f); found || err != nil {
			return found, err
		}
	}
	d.lostTables.Store(f, true)
	return false, nil
}

// collectTables copies the tables of a new row to this node. If they are lost, it queues the run
// again, for a row on the same channel, and returns false.
func (d *dispatcher) collectTables(ctx context.Context, r deliveredRow, rows chan<- deliveredRow) (bool, error) {
	for _, f := range r.Tables {
		found, err := d.copyTable(ctx, r.node, f)
		if err != nil {
			return false, err
		}
		if !found {
			d.host.Log.Warn("a run's table cannot be copied; repeating the run",
				"job", d.job.ID, "node", r.node, "point", r.Point, "replication", r.Replication)
			d.enqueueRuns(r.Point, []int{r.Replication}, rows)
			return false, nil
		}
	}
	return true, nil
}

// copyTable copies a file from a node unless this node has it, and reports whether this node has
// it afterwards. A failure of the other node is no error.
func (d *dispatcher) copyTable(ctx context.Context, node string, f dataset.File) (bool, error) {
	if err := d.tableCopies.Acquire(ctx, 1); err != nil {
		return false, err
	}
	defer d.tableCopies.Release(1)
	store := d.host.keptTables(d.job.ID)
	if store.Has(f) {
		return true, nil
	}
	nodes := d.host.Nodes()
	i := slices.IndexFunc(nodes, func(n control.Node) bool { return n.Name == node && n.Alive })
	if i < 0 || node == d.host.Name {
		return false, nil
	}
	err := store.Receive(f, func(w io.Writer) error { return d.readKeptTable(ctx, nodes[i], f, w) })
	if errors.As(err, new(*fs.PathError)) || errors.As(err, new(*os.LinkError)) {
		return false, fmt.Errorf("storing table %s of a run: %w", f.Table, err)
	}
	return err == nil, ctx.Err()
}

func (d *dispatcher) readKeptTable(ctx context.Context, node control.Node, f dataset.File, w io.Writer) error {
	for at := int64(0); at < f.Size; at += calls.MaxData {
		d.awaitLink(ctx, node)
		data, err := askKept.Ask(ctx, d.host.Peers, node.Name, keptRequest{Job: d.job.ID, Hash: f.Hash, Offset: at})
		if err != nil {
			return err
		}
		if _, err := w.Write(data); err != nil {
			return err
		}
	}
	return nil
}
