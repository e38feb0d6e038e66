package sweep

import (
	"context"
	"fmt"

	"github.com/simnode/simnode/sweep/internal/workers"
)

func runOf(r Row) workers.RunID { return workers.RunID{Point: r.Point, Replication: r.Replication} }

// keepSuspects has the guard of the workers name, in a file of the ledger, the runs that fill
// the memory. If this process is killed, the file tells the next one which runs to blame.
func (e *execution) keepSuspects(ctx context.Context) error {
	file := fmt.Sprintf("%s-%dof%d%s%s", e.id, e.Part.Index, e.Part.Of, e.buildSuffix(), suspectsSuffix)
	var earlier workers.Record
	if _, exists := e.store.sizes[file]; exists {
		// A file that is damaged or has just been removed costs at most another kill.
		if err := e.store.read(ctx, file, &earlier); isStoreFailure(err) {
			return err
		}
	}
	if len(earlier.Runs) > 0 {
		run := earlier.Runs[0]
		e.Notify(fmt.Sprintf("an earlier process was killed while replication %d of point %d was filling its memory: "+
			"such a run is repeated alone, and fails if that kills the process again", run.Replication, run.Point))
	}
	store := func(ctx context.Context, r workers.Record) error {
		if len(r.Runs) == 0 {
			return e.store.Delete(ctx, ledgerDir+"/"+file)
		}
		return e.store.write(ctx, file, r)
	}
	e.pool.workers.Guard.KeepSuspects(earlier, store, e.Notify)
	return nil
}

// settleSuspects must be called only when all rows of the ledger are stored.
func (e *execution) settleSuspects() {
	e.pool.workers.Guard.SettleSuspects(func(run workers.RunID) bool {
		rows, _ := e.ledger.Read(run.Point, run.Replication, run.Replication+1)
		return len(rows) > 0
	})
}
