package sweeps

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/server/internal/calls"
)

// Before the leader gives a run to other workers, it has the former workers stop at a checkpoint,
// and finds out which runs have checkpoints. It passes that on with those runs, so that no other run
// pays for a search. It deletes the checkpoints of a run once the row is in the Raft log.

// askStop stops the runs of a job on a node, and waits a while for their checkpoints.
var askStop = calls.Kind[stopRequest, stopResponse]{Name: "stop-runs"}

type stopRequest struct {
	Job string
	// Crew is the crew to stop, or "" for any.
	Crew string
}

type stopResponse struct {
	// HasWorked is set if the node's process has worked on any sweep.
	HasWorked bool
}

var errStillStopping = errors.New("its runs are still storing their checkpoints")

func (w *Workers) serveStop(ctx context.Context, q stopRequest) (stopResponse, error) {
	w.mu.Lock()
	c := w.current
	w.mu.Unlock()
	if c == nil {
		return stopResponse{}, nil
	}
	over := c.formerOver
	if c.job == q.Job && (q.Crew == "" || q.Crew == c.id) {
		c.end(errors.New("the coordinator has stopped its runs"))
		over = c.over
	}
	if !wait.Within(ctx, calls.Timeout/2, over) {
		return stopResponse{}, errStillStopping
	}
	return stopResponse{HasWorked: true}, nil
}

// stopRuns returns when a node's runs have stored their checkpoints, or it is of no use to wait.
func (d *dispatcher) stopRuns(ctx context.Context, node, crew string) (a stopResponse, err error) {
	err = d.host.insist(ctx, place(node), func(ctx context.Context) (err error) {
		a, err = askStop.Ask(ctx, d.host.Peers, node, stopRequest{Job: d.job.ID, Crew: crew})
		return err
	})
	return a, err
}

// recallAll prepares to continue a sweep that has run before. isInherited is set if the sweep has
// had its nodes under another leader.
func (d *dispatcher) recallAll(ctx context.Context, isInherited bool) {
	var group sync.WaitGroup
	for _, node := range d.host.Nodes() {
		if !d.host.isAlive(node) {
			continue
		}
		group.Go(func() {
			a, err := d.stopRuns(ctx, node.Name, "")
			if err == nil && !a.HasWorked && isInherited && slices.Contains(d.job.Nodes(), node.Name) {
				d.noteLoss(node.Name, "was restarted")
			}
			d.survey(ctx, place(node.Name))
		})
	}
	group.Wait()
	// A node that is leaving may have passed its checkpoints to one that had been asked already.
	d.survey(ctx, d.host.places()...)
}

// survey notes the checkpoints in some places.
func (d *dispatcher) survey(ctx context.Context, places ...place) {
	d.surveys.Add(1)
	defer d.surveys.Add(-1)
	found := d.host.list(ctx, d.job.ID, places)
	d.noteCheckpoints(found)
	if len(found) > 0 {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.putBegunFirst()
	}
}

func (d *dispatcher) noteCheckpoints(found []placed) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, c := range found {
		if run := c.run(); !slices.Contains(d.checkpoints[run], c) {
			d.checkpoints[run] = append(d.checkpoints[run], c)
		}
	}
}

// putBegunFirst moves the runs with checkpoints to the front of the queue, so that interruptions do
// not leave ever more runs half done. d.mu must be held.
func (d *dispatcher) putBegunFirst() {
	var begun, others []runKey
	for _, run := range d.queue {
		if d.checkpoints[run] != nil {
			begun = append(begun, run)
		} else {
			others = append(others, run)
		}
	}
	d.queue = append(begun, others...)
}

// checkpointsOf returns what the leader knows of the checkpoints of some runs.
func (d *dispatcher) checkpointsOf(runs []runKey) (all []placed) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, run := range runs {
		all = append(all, d.checkpoints[run]...)
	}
	return all
}

// releaseCheckpoints forgets and returns the checkpoints of a run that has a row.
func (d *dispatcher) releaseCheckpoints(run runKey) []placed {
	d.mu.Lock()
	defer d.mu.Unlock()
	all := d.checkpoints[run]
	delete(d.checkpoints, run)
	return all
}

// deleteCheckpoints ignores errors, since all checkpoints go with the job.
func (d *dispatcher) deleteCheckpoints(ctx context.Context, spent []placed) {
	var group sync.WaitGroup
	for _, c := range spent {
		if d.deletions.Acquire(ctx, 1) != nil {
			break
		}
		group.Go(func() {
			defer d.deletions.Release(1)
			_ = d.host.delete(ctx, d.job.ID, c)
		})
	}
	group.Wait()
}
