package client

import (
	"context"
	"slices"

	"github.com/simnode/simnode/internal/run/turns"
)

// Prune removes the work of other programs than the last from the place of a job, and keeps the
// study. With onlyShow it removes nothing. The ranks of the job itself may be running.
func (c *Client) Prune(ctx context.Context, j *Job, onlyShow bool) (p turns.Pruning, _ error) {
	err := c.withTransferPod(ctx, j.place, func(t transfer) error {
		var stored *Stored
		if err := t.ask(ctx, &stored, "show", j.place.where()); err != nil {
			return err
		}
		if stored == nil {
			return nothingAt(j.place)
		}
		where := workOf(j.place, stored.Shape)
		if err := t.ask(ctx, &p, "prune", where, "--dry-run"); err != nil || onlyShow || len(p.Removed) == 0 {
			return err
		}
		if err := c.checkPrunable(ctx, j, stored.Shape, p); err != nil {
			return err
		}
		return t.ask(ctx, &p, "prune", where)
	})
	return p, err
}

// checkPrunable refuses to prune while pods may need the files that would be removed. The job's own
// ranks may keep running if they have stored their turn: they need only the work that the turn
// names, which is kept. So a full store can be pruned without stopping them.
func (c *Client) checkPrunable(ctx context.Context, j *Job, shape string, p turns.Pruning) error {
	if err := c.checkNoForks(ctx, j.place); err != nil {
		return err
	}
	all, err := c.users(ctx)
	if err != nil {
		return err
	}
	isAlone := slices.Equal(releasesOf(all[j.place.String()]), []string{j.Name})
	hasTurn := !j.Gone && p.Kept[0].Started.After(j.Created)
	if shape == "run" && isAlone && hasTurn {
		return nil
	}
	return c.checkUnused(ctx, j.place)
}

// workOf returns the directory of a place that holds the work and the turns of a run or a sweep.
func workOf(p place, shape string) string {
	if shape == "sweep" {
		return within(p.where(), resultsDir)
	}
	return within(p.where(), checkpointsDir)
}
