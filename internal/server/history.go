package server

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
)

// history looks after the results on a node's disk. It copies them to the archive, if there is one.
// It removes a job's results once they are copied and the cluster has forgotten the job.
type history struct {
	node *Node
	loop *wait.Loop
	// settled holds, by job, the stored result that needs no further copy. Only the loop uses it.
	settled map[string]*result
}

// startHistory starts a history, which works whenever its loop is woken, until the node stops.
func startHistory(n *Node) *history {
	h := &history{node: n, settled: map[string]*result{}}
	pause := n.config.ArchiveTiming.withDefaults().Pause
	h.loop = wait.Start(wait.Schedule{Backoff: pause, MaxBackoff: maxRetryDelay}, h.catchUp)
	n.group.Go(func() {
		<-n.ctx.Done()
		<-h.loop.Stop()
	})
	return h
}

// tidy hands the results of ended jobs to the history, and removes the checkpoints of forgotten
// ones, until the node stops.
func (n *Node) tidy() {
	var seen []*control.Job
	counted, isPruned := uint64(0), false
	n.machine.await(n.ctx, func(state *control.State) bool {
		// A job that is deleted, or resumed to end again, leaves the count as it was.
		listed := slices.DeleteFunc(slices.Clone(state.Jobs), func(j *control.Job) bool { return !j.Phase.Ended() })
		unfinished := len(state.Jobs) - len(listed)
		ended := state.NextJob - uint64(unfinished) // forgotten jobs included
		if ended != counted || !slices.Equal(listed, seen) {
			seen, counted = listed, ended
			isPruned = false
			n.history.loop.Wake()
			n.progressSource.last.forgetEnded(state)
			n.ended.follow(state)
		}
		if isPruned {
			return false
		}
		err := n.exec.prune(state)
		if isPruned = err == nil; !isPruned {
			n.log.Warn("checkpoints of deleted jobs cannot be removed", "error", err)
		}
		return false
	})
}

// errLeftToRecorder says that this node keeps its copy of results until their recorder has put them
// into the archive.
var errLeftToRecorder = errors.New("the recorder has yet to archive the results")

// catchUp archives or removes the results of every ended job. It returns the first error, and logs
// that error unless it repeats the previous one.
func (h *history) catchUp(previous error) error {
	n := h.node
	state := n.machine.state.Load()
	ids, first := n.store.jobs()
	var awaited error
	for _, id := range ids {
		job := state.Job(id)
		if !wasAssigned(id, state) || (job != nil && !job.Phase.Ended()) {
			continue
		}
		err := h.archive(id, job)
		if n.ctx.Err() != nil {
			return nil
		}
		if err == nil && job == nil {
			delete(h.settled, id)
			err = n.store.remove(id)
		}
		if errors.Is(err, errLeftToRecorder) {
			awaited = err
		} else if err != nil {
			first = cmp.Or(first, fmt.Errorf("%s: %w", id, err))
		}
	}
	if first != nil && (previous == nil || previous.Error() != first.Error()) {
		n.log.Warn("results cannot be archived or removed; the node keeps them and will retry", "error", first)
	}
	return cmp.Or(first, awaited)
}

// archive copies the results of a job that has ended, if this node has them and the archive does
// not. job is nil if the cluster has forgotten the job.
func (h *history) archive(id string, job *control.Job) error {
	n := h.node
	if n.exec.archive == nil || n.config.disposable != nil { // ranks deliver their results themselves
		return nil
	}
	from, own, err := h.unsettled(id, job)
	if own == nil || own.is(h.settled[id]) {
		return err
	}
	record, err := n.archivedRecord(n.ctx, id)
	if err != nil {
		return err
	}
	if record != nil && job == nil {
		return nil
	}
	isArchived := record != nil && own.is(record.Result)
	if isArchived && record.Job.EndOrder == job.EndOrder {
		h.settled[id] = own
		return nil
	}
	if h.isAtRecorder(id, own) {
		return errLeftToRecorder
	}
	if job == nil { // it was deleted while this node or the archive was down
		job = &control.Job{ID: id}
		if err := endByResult(job, own); err != nil {
			return err
		}
	}
	if isArchived { // by archiveBeforeEnd
		err = n.putRecord(n.ctx, *job, own, record.Hashes)
	} else {
		err = n.putResults(n.ctx, from, *job, own)
	}
	if err != nil {
		return err
	}
	h.settled[id] = own
	n.log.Info("results archived", "job", id, "run", n.exec.runName(id))
	return nil
}

// unsettled returns this node's result of a job that has ended, and the store that has it. The result
// is nil if this node has none, or knows that the archive has it.
func (h *history) unsettled(id string, job *control.Job) (store, *result, error) {
	n := h.node
	if job == nil {
		return n.store.newest(id)
	}
	logged := n.ended.describe(job).result
	if !logged.hasFiles() || logged.is(h.settled[id]) {
		return store{}, nil, nil
	}
	return n.store.find(resultRef{Job: id, Result: logged.id()})
}

// isAtRecorder reports whether another node has recorded a result, is running and still has it.
func (h *history) isAtRecorder(id string, r *result) bool {
	n := h.node
	if r.Recorder == n.config.Name || !n.nodes.isAlive(r.Recorder) {
		return false
	}
	_, err := backend{n}.resultAt(n.ctx, r.Recorder, id, r)
	return err == nil
}

// endByResult gives a job the end that its result alone suggests.
func endByResult(job *control.Job, r *result) (err error) {
	job.Phase = control.Done
	job.Spec.Sweep = r.Sweep != api.SweepProgress{}
	switch {
	case r.Sweep.Left > 0:
		job.Reason = "it ended with partial results"
	case r.Summary == "" && !job.Spec.Sweep:
		job.Phase = control.Failed
		job.Reason = "the reason was not kept"
	}
	job.Result, err = json.Marshal(r)
	return err
}
