package server

import (
	"bytes"
	"compress/gzip"
	"context"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/sweep"
)

// openSweep opens the sweep of a job. Its first successful row decides the rule version, so that the
// coordinator and all workers follow the same one.
func (n *Node) openSweep(ctx context.Context, job *control.Job) (*sweep.Sweep, error) {
	s, err := n.unpackSweep(n.bundle(job.Bundle))
	if err != nil {
		return nil, err
	}
	for _, batch := range job.Rows {
		if row := firstSuccess(batch); row != nil {
			return s.Following(ctx, *row), nil
		}
	}
	return s, nil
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
