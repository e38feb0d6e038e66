package node

import (
	"time"

	"github.com/simnode/simnode/internal/base/cputime"
	"github.com/simnode/simnode/internal/base/paging"
)

// pagingMark is a reading from which the cost of paging is measured. It is zero without paging.
type pagingMark struct {
	file     *paging.File
	usage    paging.Usage
	runnable time.Duration
}

func (w *world) markPaging() pagingMark {
	file := w.declared.Paging
	if file == nil {
		return pagingMark{}
	}
	return pagingMark{file, file.Usage(), cputime.Runnable()}
}

// cost takes the mean time that the workers have spent in handlers since the mark. They were
// blocked for as much of it as exceeds the time in which any thread could run. Other threads, such
// as those that write checkpoints, make that an underestimate.
func (m pagingMark) cost(handlers time.Duration, workers int) paging.Cost {
	if m.file == nil {
		return paging.Cost{}
	}
	blocked := handlers*time.Duration(workers) - (cputime.Runnable() - m.runnable)
	return m.file.Usage().CostSince(m.usage, blocked, workers)
}

// appendPaging appends what paging has cost the member. Like appendSpent, it has no figures without
// Start or with a fixed budget.
func (p *Part) appendPaging(dst []byte) []byte {
	var c paging.Cost
	if p.workersStarted && p.slices.fixedBudget == 0 {
		c = p.delays.paging.cost(p.spent().Handlers, p.workers)
	}
	for _, n := range []int64{c.Bytes, c.ReadBack, int64(c.Waited)} {
		dst = le.AppendUint64(dst, uint64(n))
	}
	return dst
}

func (d *reader) paging() paging.Cost {
	return paging.Cost{Bytes: int64(d.Uint64()), ReadBack: int64(d.Uint64()), Waited: time.Duration(d.Uint64())}
}
