package session

import (
	"cmp"
	"context"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/limits"
)

// teamFor returns the workers that set a run up in this process, and write its results. By
// default there is one worker per processor, but at most one per region, as for the events.
func teamFor(ctx context.Context, spec control.Spec) parallel.Team {
	processors := limits.Processors()
	workers := min(cmp.Or(spec.Workers, spec.Regions, processors), processors)
	return parallel.Team{Workers: workers, Ledger: parallel.LedgerOf(ctx)}
}
