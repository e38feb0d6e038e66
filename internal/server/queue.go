package server

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
)

// stopWait is how long the stop of a sweep waits for the sweep to write its results and end.
const stopWait = 2 * time.Second

// Move implements api.Backend.
func (b backend) Move(ctx context.Context, id string, to control.Phase) error {
	if to == control.Running {
		_, err := b.Resume(ctx, id, api.Resumption{}, false)
		return err
	}
	if b.Steer(ctx, id, to) {
		return nil
	}
	move := &control.Move{Job: id, To: to}
	if to == control.Stopping {
		move.Cause, move.By = control.Requested, api.Caller(ctx)
	}
	if _, err := b.commitCommand(ctx, control.Command{Move: move}); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, stopWait)
	defer cancel()
	writing, release := b.while(ctx, id, func(job *control.Job) bool { return job.Spec.Sweep && job.Phase == control.Stopping })
	defer release()
	<-writing.Done()
	return nil
}

// waits describes what a job in the queue is waiting for.
func (n *Node) waits(job *control.Job) (string, diagnosis.Cause) {
	awaited := n.machine.state.Load().Team.Awaited(n.jobNodes())
	if why := job.Obstacle(n.nodes.except(""), awaited); why != "" {
		cause := diagnosis.LacksNodes
		if job.Phase == control.Paused { // a user holds it
			cause = ""
		}
		return why + n.adviceOnMissingNodes(job), cause
	}
	planned := n.plan().Of(job.ID)
	return cmp.Or(planned.Waits, "waiting for the coordinator"), planned.Cause
}

// plan returns the schedule as far as this node can tell it. The coordinator also knows which
// members are lost, and which jobs have been paused for long.
func (n *Node) plan() team.Plan {
	n.lastPlan.mu.Lock()
	defer n.lastPlan.mu.Unlock()
	state, last := n.machine.state.Load(), &n.lastPlan
	if state != last.state || time.Since(last.at) >= cacheTTL {
		last.state, last.at = state, time.Now()
		last.plan = team.Schedule(state.Claims(n.nodes.except(""), n.jobNodes()))
	}
	return last.plan
}

// lastPlan briefly caches the plan, since a status needs the plan for each queued job.
type lastPlan struct {
	mu    sync.Mutex
	state *control.State
	at    time.Time
	plan  team.Plan
	// outlook is cached like the plan. It is computed only on request, since that takes many plans.
	outlook outlook
}

// adviceOnMissingNodes returns how a job with an obstacle can start on the nodes that are
// available, as a clause to append. It returns "" if fewer nodes would not help, and for ranks and
// local runs, whose jobs no user submits.
func (n *Node) adviceOnMissingNodes(job *control.Job) string {
	available := len(job.Takers(n.nodes.except("")))
	submitted := n.config.disposable == nil && !n.config.isLocal()
	if !submitted || available == 0 || job.Away || job.Phase == control.Paused {
		return ""
	}
	const advice = "; to start without the missing nodes, stop it and submit it with --nodes %d"
	return fmt.Sprintf(advice, available)
}

// withOutcome returns a copy of an End that says how its job ends in the eyes of users.
func (n *Node) withOutcome(end *control.End) *control.End {
	var ended control.Job
	if job := n.machine.state.Load().Job(end.Job); job != nil {
		ended = *job
	}
	ended.Phase = end.Phase
	ended.Reason = end.Reason
	ended.Result = end.Result
	counted := *end
	counted.Outcome = displayedJob(&ended).Outcome()
	return &counted
}

// while returns a context that is also canceled as soon as a job is forgotten, or holds returns
// false for it.
func (n *Node) while(ctx context.Context, id string, holds func(*control.Job) bool) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	over := func(state *control.State) bool {
		job := state.Job(id)
		return job == nil || !holds(job)
	}
	if over(n.machine.state.Load()) {
		cancel()
	}
	go func() {
		defer cancel()
		n.machine.await(ctx, over)
	}()
	return ctx, cancel
}

// jobs collects the metrics of the queue and of how jobs have ended.
func (c *collector) jobs(s samples) {
	state := c.n.machine.state.Load()
	unfinished := 0
	for _, job := range state.Jobs {
		if !job.Phase.Ended() {
			unfinished++
		}
		s.gauge("job_state", "1 for the state of each job that the cluster keeps.", 1, jobLabel, job.ID, "state", c.n.ended.displayed(job).Status(), "owner", job.User)
	}
	s.gauge("jobs", "Unfinished jobs.", float64(unfinished))
	s.gauge("jobs_queued", "Jobs waiting in the queue.", float64(len(control.Queue(state.Jobs))))
	// A restarted node that has not read its log would show the counts as reset.
	if (backend{c.n}).checkJoined() != nil {
		return
	}
	const ended = "Jobs that have ended, by outcome."
	s.counter("jobs_ended_total", ended, state.Outcomes.Done, "outcome", string(control.OutcomeDone))
	s.counter("jobs_ended_total", ended, state.Outcomes.Stopped, "outcome", string(control.OutcomeStopped))
	s.counter("jobs_ended_total", ended, state.Outcomes.TimedOut, "outcome", string(control.OutcomeTimedOut))
	s.counter("jobs_ended_total", ended, state.Outcomes.Failed, "outcome", string(control.OutcomeFailed))
}
