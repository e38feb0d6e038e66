package cli

import (
	"context"
	"fmt"
	"time"

	"github.com/simnode/simnode/api"
)

// askEvery is between questions to the nodes whether something is wrong with their checkpoints.
const askEvery = 2 * time.Second

// watchOver looks after the checkpoints while the nodes carry out the job, until ctx is done.
func (r *nodesRun) watchOver(ctx context.Context, p *pack, id string) {
	asked := time.Now()
	for {
		select {
		case <-time.After(lookEvery):
		case <-ctx.Done():
			return
		}
		if r.look != nil {
			r.look(ctx)
		}
		if time.Since(asked) >= askEvery {
			r.tellTrouble(p.job(ctx, id))
			asked = time.Now()
		}
	}
}

// tellTrouble tells what is wrong with the checkpoints of a job, once: that one could not be stored by the nodes, or that
// they cannot be copied from there to the run's folder.
func (r *nodesRun) tellTrouble(j *api.JobStatus) {
	text, after := "", uint64(0)
	switch {
	case j == nil:
	case j.Progress != nil && j.Progress.CheckpointTrouble != "":
		text = visible(j.Progress.CheckpointTrouble) + "; the run continues and will retry"
		if j.Checkpoint != nil {
			after = j.Checkpoint.Number
		}
	case j.ArchiveTrouble != "" && r.trouble == "": // its words change while it lasts
		text = fmt.Sprintf("cannot copy checkpoints to the run directory: %s; the run continues and will retry", visible(j.ArchiveTrouble))
	}
	if text != "" && text != r.trouble {
		r.trouble, r.afterwards = text, after
		r.progress.say(text)
	}
}

// job is the status of a job, nil if no node tells it soon.
func (p *pack) job(ctx context.Context, id string) *api.JobStatus {
	ctx, cancel := context.WithTimeout(ctx, askEvery)
	defer cancel()
	c, err := p.client()
	if err != nil {
		return nil
	}
	defer c.Close()
	_, jobs, err := c.Status(ctx, id)
	if err != nil || len(jobs) != 1 {
		return nil
	}
	return &jobs[0]
}
