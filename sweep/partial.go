package sweep

import (
	"cmp"
	"context"
	"fmt"
)

// recordUnfinished counts the stored rows of the points that Run has not finished. They may have
// gaps: a run that hangs must not hide those after it.
func (d *Drive) recordUnfinished(ctx context.Context) error {
	for point, count := range d.counts {
		if count > 0 {
			continue
		}
		t, n := d.Sweep.newTally(), 0
		err := d.eachRow(ctx, point, d.Sweep.Most, func(r Row) error {
			t.add(r)
			n = r.Replication + 1
			return nil
		})
		if err == nil && n > 0 {
			d.mu.Lock()
			d.unfinished[point] = true
			err = d.recordPoint(point, n, t)
			d.mu.Unlock()
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// eachRow calls f, in order, with the rows of a point before replication n. A finished point must
// have all of these rows. For an unfinished point, f gets the failed and the reusable rows.
func (d *Drive) eachRow(ctx context.Context, point, n int, f func(Row) error) error {
	return d.eachRange(ctx, point, n, func(rows []Row) error {
		for _, r := range rows {
			if err := f(r); err != nil {
				return err
			}
		}
		return nil
	})
}

// eachRange is eachRow, but passes f up to rowsAtOnce rows at a time.
func (d *Drive) eachRange(ctx context.Context, point, n int, f func([]Row) error) error {
	return d.eachRangeFrom(ctx, point, 0, n, f)
}

// gappedLedger is a Ledger whose rows can have gaps of any size, since parts compute them. The rows
// of any other Ledger end at the first range of rowsAtOnce that has none.
type gappedLedger interface {
	// endOf returns the replication after the last one of a point that has a row, or 0.
	endOf(point int) int
}

func (l *fileLedger) endOf(point int) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.ends[point]
}

// eachRangeFrom is eachRange for the replications in [first, n).
func (d *Drive) eachRangeFrom(ctx context.Context, point, first, n int, f func([]Row) error) error {
	s, finished := d.Sweep, d.counts[point] > 0 && !d.unfinished[point]
	gapped, hasGaps := d.Ledger.(gappedLedger)
	if hasGaps && !finished {
		n = min(n, gapped.endOf(point))
	}
	for from := first; from < n; from += s.rowsAtOnce() {
		to := min(from+s.rowsAtOnce(), n)
		rows, err := d.Ledger.Read(point, from, to)
		switch err = cmp.Or(err, ctx.Err()); {
		case err != nil:
			return err
		case finished && len(rows) != to-from:
			return fmt.Errorf("rows of point %d have disappeared from the ledger: run the command again", point)
		case len(rows) == 0 && hasGaps:
			continue
		case len(rows) == 0:
			return nil
		}
		if !finished {
			if err := d.dropRowsWithoutTables(ctx, rows); err != nil {
				return err
			}
		}
		ordered := make([]Row, 0, len(rows))
		for i := from; i < to; i++ {
			if r, have := rows[i]; have && (finished || r.Error != "" || s.reusable(r)) {
				ordered = append(ordered, r)
			}
		}
		if err := f(ordered); err != nil {
			return err
		}
	}
	return nil
}
