package feed

import (
	"context"
	"sync"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/participant"
)

// outlet writes each row to a destination once, and in order. Rows reach it in two ways. An
// emitter's steps bring all rows, and keep the run from outrunning the reader. In a paced run, a
// watch brings them sooner, since it waits for neither a journal nor a disk.
type outlet struct {
	format *format
	to     destination

	// mu is held during a write, so a slow reader holds up the steps too.
	mu     sync.Mutex
	counts Emitted
	// next is the number of the next row.
	next int64
	// failure is the error of a write. Nothing is written after it.
	failure error
}

func (o *outlet) nextRow() int64 {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.next
}

// write writes those of the rows that are new. last is set at the end of the run.
func (o *outlet) write(ctx context.Context, h *Host, rows *record.Rows, last bool) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	rows = rows.From(o.next)
	n := int64(len(rows.Times))
	if o.failure != nil || (n == 0 && !last) { // a table without rows still gets its header
		return o.failure
	}
	if rows.First > o.next && o.counts.Lost == 0 {
		h.Say("rows %d to %d were lost because a run keeps only its last %d: "+
			"to avoid this, shorten the step with every=T; the table's own file has them all",
			o.next, rows.First-1, record.RecentRows)
	}
	o.counts.Lost += rows.First - o.next
	delivered, err := o.to.write(ctx, o.format.lines(rows))
	switch {
	case err != nil:
		o.failure = err
		return err
	case delivered:
		o.counts.Rows += n
	default:
		o.counts.Unread += n
	}
	o.next = rows.First + n
	return nil
}

// watch writes the rows of a table as soon as a paced run has them, until ctx is done. It leaves
// errors to the steps, which meet them too.
func (o *outlet) watch(ctx context.Context, h *Host, table string) {
	for ctx.Err() == nil {
		if h.Pace() == 0 || o.to.isCongested() || !o.passOn(ctx, h, table) {
			_ = wait.Sleep(ctx, StepWall) // the loop sees the end of ctx
		}
	}
}

// passOn waits a few seconds for rows, and writes them. It reports false after an error.
func (o *outlet) passOn(ctx context.Context, h *Host, table string) bool {
	from := &participant.RowsFrom{Table: table, From: o.nextRow()}
	r, err := h.Run.Exchange(ctx, participant.Request{Participant: h.Name, Watch: from})
	if err != nil || len(r.Rows) != 1 || r.Rows[0] == nil {
		return false
	}
	return o.write(ctx, h, r.Rows[0], false) == nil
}
