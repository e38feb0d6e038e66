package server

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/stuck"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/internal/calls"
)

// A member that is stuck in a call of the model cannot play its part in ending or suspending the
// job. So the member logs the end or the suspension itself, and abandons the stuck goroutine.
// Only the end of its process stops that goroutine, so a node with a monitor then restarts.

const (
	// makeWayFactor multiplies the grace period for a call that holds up a suspension. Nobody has
	// asked for the job to end, and giving up loses the work since its newest checkpoint.
	makeWayFactor = 10
	// stuckReportLife is how long the leader shows a member's warning after its last report.
	stuckReportLife = 6 * stuck.PollEvery
	// stuckAtExit is how long a call must have run for a stopping node to abandon it.
	stuckAtExit = 5 * time.Second
	// stuckStopWait is how long a node with a stuck call waits for its other goroutines to end.
	stuckStopWait = 2 * time.Second
	// quietPolls is the number of polls in a row that must find no call before an ended job's watch
	// is dropped.
	quietPolls = int(stuck.FoundWithin / stuck.PollEvery)
)

// modelWatches holds the watches of the jobs whose code may be running on this node.
type modelWatches struct {
	mu    sync.Mutex
	byJob map[string]*jobWatch
	// current is the warning about the active job, or nil.
	current atomic.Pointer[string]
	// leftBehind is set while a call of a job that has lost the nodes is still running.
	leftBehind atomic.Bool
	// restarting is set once the node has decided to end such a call by a restart.
	restarting atomic.Bool
}

// jobWatch covers all epochs of a job. Only Node.watchModels uses its fields.
type jobWatch struct {
	*stuck.Watch
	timer stuck.Timer
	// epoch is the epoch that timer measures. Each epoch gets the whole grace period.
	epoch uint64
	// quiet counts the polls in a row at which the job had neither the nodes nor a call.
	quiet int
}

// of returns the watch of a job, which it creates if necessary.
func (m *modelWatches) of(job string) *stuck.Watch {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.byJob == nil {
		m.byJob = map[string]*jobWatch{}
	}
	if m.byJob[job] == nil {
		m.byJob[job] = &jobWatch{Watch: stuck.NewWatch()}
	}
	return m.byJob[job].Watch
}

func (m *modelWatches) all() map[string]*jobWatch {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.byJob)
}

// prune drops the watches of ended jobs that have left nothing behind.
func (m *modelWatches) prune(state *control.State) {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.byJob, func(id string, w *jobWatch) bool {
		job := state.Job(id)
		return w.quiet >= quietPolls && (job == nil || job.Phase.Ended())
	})
}

// note returns the warning about the active job as a further clause of a message, or "".
func (m *modelWatches) note() string {
	if warning := m.current.Load(); warning != nil {
		return "; " + *warning
	}
	return ""
}

// watchModels polls the watches until the node stops.
func (n *Node) watchModels() {
	watches := &n.exec.watches
	for wait.Sleep(n.ctx, stuck.PollEvery) == nil {
		state := n.machine.state.Load()
		var current *string
		leftBehind := false
		watches.prune(state)
		for id, w := range watches.all() {
			if job := state.Job(id); job != nil && job.Active() {
				current = n.pollActive(state, job, w)
			} else if w.quiet < quietPolls && n.pollInactive(id, w) {
				leftBehind = true
			}
		}
		watches.current.Store(current)
		watches.leftBehind.Store(leftBehind)
	}
}

// pollInactive reports whether a job that does not have the nodes has left a call behind.
func (n *Node) pollInactive(id string, w *jobWatch) bool {
	isUrgent := w.timer.Call.Found() && n.monitor != nil // a call that has returned needs no restart
	call := w.Poll(isUrgent)
	if !call.Found() {
		call = w.Excluded().Poll(isUrgent) // the job's sample may have got further than the job
	}
	if w.timer.Note(call, false) && n.monitor == nil {
		n.log.Warn("model code from an earlier job is still running; restart this node to free its resources",
			"job", id, "call", w.timer.Warning)
	}
	if call.Found() && call.Age >= n.stuckGrace() {
		n.restartAfter(id, call, func() {})
	}
	w.quiet++
	if w.timer.Call.Found() {
		w.quiet = 0
	}
	return w.quiet == 0
}

// pollActive returns the warning about the active job, or nil. If the job must give up the nodes
// and a call has outlasted the grace period, pollActive aborts or suspends the job.
func (n *Node) pollActive(state *control.State, job *control.Job, w *jobWatch) *string {
	w.quiet = 0
	if w.epoch != job.Epoch {
		w.epoch = job.Epoch
		w.timer = stuck.Timer{}
	}
	demand := n.demandOn(state, job)
	stopping := demand != "" || n.windingDown.Load()
	if w.timer.Note(w.Poll(stopping), stopping) {
		n.log.Warn(w.timer.Warning, "job", job.ID)
	}
	call := w.timer.Call
	grace := n.stuckGrace()
	if job.Phase != control.Stopping {
		grace *= makeWayFactor
	}
	// The parent of a local run has its own deadline for the final checkpoint.
	enforced := demand != "" && (!n.config.isLocal() || job.Phase == control.Stopping)
	if enforced && w.timer.Overdue(grace) {
		reason := fmt.Sprintf("%s did not release the nodes within %v (%s): on node %s, %v",
			job.ID, grace, demand, n.Name(), call)
		n.restartAfter(job.ID, call, func() {
			if job.Phase == control.Stopping {
				n.abort(job, errors.New(reason))
			} else {
				n.suspendOverdue(job, reason)
			}
		})
	}
	if w.timer.Warning == "" {
		return nil
	}
	warning := fmt.Sprintf("on node %s, %s", n.Name(), w.timer.Warning)
	ctx, cancel := context.WithTimeout(n.ctx, stuck.PollEvery)
	defer cancel()
	report := stuckRequest{Job: job.ID, From: n.Name(), Warning: warning}
	_, _ = askLeader(ctx, n, askStuck, report) // the next poll sends the warning again
	return &warning
}

func (n *Node) stuckGrace() time.Duration { return cmp.Or(n.config.Grace, stuck.DefaultGrace) }

// restartAfter calls release, which takes the nodes from a job that is stuck in a call. A node with
// a monitor then shuts down gracefully, and is restarted. The node first stops taking jobs, since
// the next job would otherwise get it at once.
func (n *Node) restartAfter(job string, call stuck.Call, release func()) {
	isLeaving := n.windingDown.Load() || n.drain.started()
	if n.monitor == nil || isLeaving || n.exec.watches.restarting.Swap(true) {
		release()
		return
	}
	n.cluster.SetDraining(true)
	release()
	n.log.Warn("the node restarts to end a call of the model", "job", job, "call", call.String())
	n.monitor.Return()
	n.drain.release()
}

// demandOn says why the active job is to give up the nodes, or returns "".
func (n *Node) demandOn(state *control.State, job *control.Job) string {
	switch job.Phase {
	case control.Stopping, control.Suspending:
		return cmp.Or(job.Explanation(), string(job.Phase))
	case control.Initialising: // the coordinator suspends a job only once it runs
		if next := n.awaiterOf(state, job); next != "" {
			outranked := control.Job{Cause: control.Outranked, By: next, Team: job.Team}
			return outranked.Explanation()
		}
	}
	return ""
}

// awaiterOf returns a queued job that waits for the suspension of job, or that has a higher
// priority and waits for some of its nodes. It returns "" if there is none.
func (n *Node) awaiterOf(state *control.State, job *control.Job) string {
	plan := n.plan()
	isHeld := func(node string) bool { return slices.Contains(job.Members, node) }
	for _, next := range control.Queue(state.Jobs) {
		if next.Spec.Priority > job.Spec.Priority && slices.ContainsFunc(plan.Of(next.ID).Nodes, isHeld) {
			return next.ID
		}
	}
	return plan.Of(job.ID).YieldsTo
}

// suspendOverdue suspends a job without a final checkpoint, so that the job resumes as it would
// after losing a node. If the command is not committed, the job stays active and the caller tries
// again.
func (n *Node) suspendOverdue(job *control.Job, reason string) {
	// Nothing repeats the note, so both commands must outlast an election on busy disks.
	ctx, cancel := context.WithTimeout(n.ctx, n.config.OrderFor)
	defer cancel()
	move := &control.Move{Job: job.ID, To: control.Suspended, Epoch: job.Epoch, Overdue: true}
	if n.commitCommand(ctx, control.Command{Move: move}) != nil {
		return
	}
	n.log.Warn(reason, "job", job.ID)
	note := &control.NoteStop{Job: job.ID, Text: stopNote("suspended without a final checkpoint: %s", reason)}
	if err := n.commitCommand(ctx, control.Command{NoteStop: note}); err != nil {
		n.log.Warn("the job's status will not show this suspension", "job", job.ID, "error", err)
	}
}

// abort fails a job without waiting for its members, and keeps its checkpoints. If the log does not
// take the command, the job stays active and the caller tries again.
func (n *Node) abort(job *control.Job, why error) {
	reason := why.Error()
	if c := job.Newest(); c != nil && !n.config.isLocal() {
		reason += fmt.Sprintf("; checkpoint %d at %v is kept", c.Number, wording.SpokenTime(c.At))
	}
	ctx, cancel := context.WithTimeout(n.ctx, proposeTimeout)
	defer cancel()
	p := backend{n}.progressOf(ctx, job)
	reached := result{Reached: p.Now, End: p.End, Events: p.Events, Wall: p.Wall, Aborted: true, Diagnosis: diagnosis.Of(why)}
	end := &control.End{Job: job.ID, Epoch: job.Epoch, Phase: control.Failed, Reason: reason}
	end.Result, _ = json.Marshal(reached) // never fails
	if n.commitCommand(ctx, control.Command{End: n.withOutcome(end)}) == nil {
		n.log.Error(reason, "job", job.ID)
	}
}

// awaitUnlessStuck waits for done, but gives up if a call is stuck. It polls the watches itself,
// because the node is stopping and Node.watchModels has returned.
func (e *executor) awaitUnlessStuck(ctx context.Context, done <-chan struct{}) error {
	if e.watches.restarting.Load() {
		wait.Within(ctx, stuck.PollEvery, done)
		return nil
	}
	for waited := time.Duration(0); !wait.Within(ctx, stuck.PollEvery, done); waited += stuck.PollEvery {
		if ctx.Err() != nil {
			return fmt.Errorf("model code is still running: %w%s", ctx.Err(), e.watches.note())
		}
		for id, w := range e.watches.all() {
			if call := w.Poll(false); call.Age >= stuckAtExit && waited >= stuckStopWait {
				e.log.Warn(fmt.Sprint("the node is exiting although ", call), "job", id)
				return nil
			}
		}
	}
	return nil
}

// askStuck tells the leader about a call of the model that has not returned.
var askStuck = calls.Kind[stuckRequest, struct{}]{Name: "stuck"}

type stuckRequest struct {
	Job string
	// From is the member that sends the warning.
	From    string
	Warning string
}

// stuckReport is the leader's copy of one member's warning.
type stuckReport struct {
	mu       sync.Mutex
	latest   stuckRequest
	received time.Time
}

func (r *stuckReport) serveCalls(p *calls.Peers) {
	askStuck.Serve(p, func(_ context.Context, q stuckRequest) (struct{}, error) {
		r.put(q)
		return struct{}{}, nil
	})
}

// put takes a warning. As long as one member repeats its warning, the warnings of other members are
// ignored.
func (r *stuckReport) put(q stuckRequest) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if q.From == r.latest.From || time.Since(r.received) > stuckReportLife {
		r.latest = q
		r.received = time.Now()
	}
}

// about returns the warning about a job, or "".
func (r *stuckReport) about(job string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.latest.Job != job || time.Since(r.received) > stuckReportLife {
		return ""
	}
	return r.latest.Warning
}
