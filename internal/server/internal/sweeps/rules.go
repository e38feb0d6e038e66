package sweeps

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
)

// openSweep opens the sweep of a job. Its first successful row decides the rule version, so that the
// coordinator and all workers follow the same one.
func (h *Host) openSweep(job *control.Job) (*sweep.Sweep, error) {
	s, err := h.Unpack(job.Bundle)
	if err != nil {
		return nil, err
	}
	for _, batch := range job.Rows {
		if row := firstSuccess(batch); row != nil {
			return s.Following(*row), nil
		}
	}
	return s, nil
}

// keepOutdatedRows writes the rows that a correction has replaced, if any, to the job's results.
func (r *sweepRun) keepOutdatedRows(ctx context.Context, dir string) error {
	review := r.drive.Review
	if len(review.Corrections()) == 0 {
		return nil
	}
	var rows []sweep.Row
	err := replayRows(ctx, r.job.Rows, func(row sweep.Row) error {
		if review.IsOutdated(row) {
			rows = append(rows, row)
		}
		return nil
	})
	if err != nil {
		return err
	}
	data, err := json.Marshal(rows)
	if err != nil {
		return err
	}
	r.drive.HasOutdatedFile = true
	return summary.WriteFile(dir, sweep.OutdatedFile, data)
}

// firstSuccess returns the first successful row of a batch, or nil. replayRows reports damage.
func firstSuccess(batch []byte) (first *sweep.Row) {
	rows, err := gzip.NewReader(bytes.NewReader(batch))
	if err != nil {
		return nil
	}
	_ = readRows(rows, func(r sweep.Row) error {
		if first == nil && r.Error == "" {
			first = &r
		}
		return nil
	})
	return first
}
