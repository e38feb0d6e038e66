package client

import (
	"context"
	"encoding/json"
	"path"
	"slices"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/scenario"
)

// Pruned is what Prune has removed. Its JSON is the output of simnode k8s prune.
type Pruned struct {
	turns.Pruning
	// Programs measures the earlier executables of --build that no other study uses.
	Programs tablestore.Amount `json:"programs,omitzero"`
}

// PruneRequest is what Prune asks of a transfer pod.
type PruneRequest struct {
	// Work is the directory of the place that holds the work and the turns.
	Work string `json:"work"`
	// Named lists the builds whose work goes even if nothing has replaced it.
	Named []string `json:"named"`
	// Pinned lists the hashes of the executables that Jobs run at the place.
	Pinned   []string `json:"pinned"`
	OnlyShow bool     `json:"only_show"`
}

// Prune removes the work of other programs from the place of a job, as turns.Prune decides, and the
// executables that neither the remaining work nor the results need. With onlyShow it removes nothing.
// The ranks of the job itself may be running.
func (c *Client) Prune(ctx context.Context, j *Job, named []string, onlyShow bool) (p Pruned, _ error) {
	err := c.withTransferPod(ctx, j.place, func(t transfer) error {
		var stored *Stored
		if err := t.ask(ctx, &stored, "show", j.place.where()); err != nil {
			return err
		}
		if stored == nil {
			return nothingAt(j.place)
		}
		pinned, err := c.pinnedAt(ctx, j.place)
		if err != nil {
			return err
		}
		r := PruneRequest{Work: workOf(j.place, stored.Shape), Named: named, Pinned: pinned, OnlyShow: true}
		if p, err = t.prune(ctx, j.place, r); err != nil || onlyShow {
			return err
		}
		if len(p.Removed) > 0 {
			err = c.checkPrunable(ctx, j, stored.Shape, p.Pruning)
		}
		if err != nil || (len(p.Removed) == 0 && p.Programs.Files == 0) {
			return err
		}
		r.OnlyShow = false
		p, err = t.prune(ctx, j.place, r)
		return err
	})
	return p, err
}

// prune passes a request to the pod. The images of the releases that would remove unreplaced work
// lack this command, and so are refused.
func (t transfer) prune(ctx context.Context, at place, r PruneRequest) (p Pruned, _ error) {
	request, err := json.Marshal(r)
	if err != nil {
		return p, err
	}
	err = t.ask(ctx, &p, "prune-study", at.where(), string(request))
	return p, err
}

// pinnedAt returns the hashes of the executables that the Jobs at a place run from the store.
func (c *Client) pinnedAt(ctx context.Context, p place) (hashes []string, _ error) {
	listed, err := c.List(ctx)
	for _, j := range listed {
		if j.place.String() != p.String() {
			continue
		}
		_, program := commandOf(j.object)
		for _, arg := range program {
			hashes = append(hashes, path.Base(archive.Shown(arg)))
		}
	}
	return slices.DeleteFunc(hashes, func(word string) bool { return !scenario.IsTableHash(word) }), err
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
