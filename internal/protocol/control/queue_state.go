package control

import (
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/protocol/team"
)

// replanEvery is the longest that a plan lasts while some claim depends on the time.
const replanEvery = time.Second

// queueState is the coordinator's state for keeping the queue moving.
type queueState struct {
	// planKnown is set while the fields up to withoutProgram are valid for the state and the nodes.
	planKnown bool
	plan      team.Plan
	plannedAt time.Duration
	// isAwaited is set if a queued job lacks only nodes that other jobs have.
	isAwaited bool
	// deferred lists the jobs that should be deferred. differs is set if the replicated state
	// defers other jobs than those.
	deferred []string
	differs  bool
	// recoverable is a job that was set aside and whose nodes are back, or nil.
	recoverable *Job
	// withoutProgram is a job whose program no worker has, or nil.
	withoutProgram *Job

	// obstacle is the last note on why the first job in the queue cannot start.
	obstacle                                    string
	deferring, takingUp, forming, losingProgram proposal
}

// sameClaims reports whether two states are sure to give the same plan. Most commands, such as
// those with inputs or rows, change nothing that matters to it.
func sameClaims(a, b *State) bool {
	same := func(x, y *Job) bool {
		if x == y {
			return true
		}
		sameStanding := x.ID == y.ID && x.Phase == y.Phase && x.Away == y.Away && x.Deferred == y.Deferred
		sameNodes := x.Epoch == y.Epoch && x.Team.Need == y.Team.Need && slices.Equal(x.Team.Nodes, y.Team.Nodes)
		sameNodes = sameNodes && x.Cause == y.Cause && slices.Equal(x.Programs, y.Programs)
		sameNodes = sameNodes && x.KeepsToOneNode() == y.KeepsToOneNode()
		return sameStanding && sameNodes && x.Team.Account == y.Team.Account && x.Pace == y.Pace
	}
	if a == nil || b == nil {
		return false
	}
	return a.Team.Formed == b.Team.Formed && slices.EqualFunc(a.Jobs, b.Jobs, same) &&
		reflect.DeepEqual(a.Team.Policy, b.Team.Policy)
}

// refreshPlan runs on each tick, and replaces a plan that time may have outdated.
func (c *Coordinator) refreshPlan() {
	if c.clock.now-c.plannedAt >= replanEvery && slices.ContainsFunc(c.conductors, (*conductor).isUnsettled) {
		c.planKnown = false
	}
	c.schedule()
}

// schedule makes the plan unless it is known, and gives a conductor to each job that needs one.
func (c *Coordinator) schedule() {
	if c.planKnown {
		return
	}
	c.planKnown, c.plannedAt = true, c.clock.now
	cluster := c.state.claims(c.nodes, c.expectedNodes(), c.surveyStranded())
	for _, claim := range cluster.Claims {
		if j := c.find(claim.ID); j != nil && claim.Standing != team.Queued {
			j.amend(claim)
		}
	}
	c.plan = team.Schedule(cluster)
	for _, job := range c.state.Jobs {
		if job.Active() || len(c.plan.Of(job.ID).Ready) > 0 {
			c.conduct(job.ID).hasNews = true
		}
	}
	c.surveyQueue(cluster.Claims)
}

// surveyStranded marks the queued runs that cannot resume from their newest checkpoints. It returns
// those that have waited for long enough to fall back to older ones.
func (c *Coordinator) surveyStranded() (overdue []string) {
	for _, j := range c.conductors {
		j.isStranded = false
	}
	for _, job := range c.state.Jobs {
		resumes := job.Waiting() && job.Away && !job.Spec.Sweep && job.Phase != Paused
		if !resumes || job.Obstacle(c.nodes, c.awaitedNodes()) == "" {
			continue
		}
		j := c.conduct(job.ID)
		j.isStranded, j.hasNews = true, true
		if j.resuming != nil && c.clock.now-j.resuming.since >= c.cfg.HolderWait {
			overdue = append(overdue, job.ID)
		}
	}
	return overdue
}

// isUnsettled reports whether time may have changed the job's claim since the last plan.
func (c *conductor) isUnsettled() bool {
	if job := c.state.Job(c.id); job != nil && (job.Phase == Paused || job.Phase == Suspending) {
		return true
	}
	if c.run == nil {
		return c.isStranded
	}
	return c.run.step == stepRecovering || c.run.handover.fixedUntil > c.plannedAt
}

// amend adds to the claim of an active job what only its conductor knows.
func (c *conductor) amend(claim *team.Claim) {
	job, r := c.state.Job(c.id), c.run
	claim.LeftPaused = job.Phase == Paused && c.account.isOpen && c.clock.now-c.account.busy >= c.cfg.PauseLimit
	switch {
	case r == nil || r.job.Epoch != job.Epoch:
	case r.step == stepRecovering:
		there := slices.DeleteFunc(slices.Clone(c.nodes), func(n Node) bool {
			return c.absent(n) || r.rollback.excludes(n)
		})
		p := job.prospect(there, nil)
		claim.Usable, claim.Wanted = p.usable, p.wanted
		claim.Standing = team.Running
		isHeld := func(node string) bool { return slices.Contains(claim.Holds, node) }
		if job.Phase == Stopping && slices.ContainsFunc(claim.Usable, isHeld) {
			claim.Standing = team.Fixed // without nodes, it would end without results
		}
		claim.Most = max(claim.Least, job.mostNodes(c.nodes, claim.Pays))
	case c.clock.now < r.handover.fixedUntil, job.Phase == Suspending && c.abandoned.why != "":
		claim.Standing = team.Fixed
	case r.handover.isStalled:
		kept := count(claim.Holds, func(node string) bool { return slices.Contains(claim.Usable, node) })
		claim.Least = max(claim.Least, kept)
		claim.Most = max(claim.Most, kept)
	}
}

// surveyQueue finds out which of the waiting jobs cannot start, and so have no claim.
func (c *Coordinator) surveyQueue(claims []*team.Claim) {
	queue := Queue(c.state.Jobs)
	c.recoverable = firstRecoverable(c.state.Jobs, c.nodes)
	c.withoutProgram = firstWithoutProgram(c.state.Jobs, c.nodes)
	c.isAwaited = slices.ContainsFunc(claims, func(claim *team.Claim) bool { return claim.Standing == team.Queued })
	c.deferred = nil
	hasClaim := make(map[string]bool, len(claims)) // looked up, never iterated
	for _, claim := range claims {
		hasClaim[claim.ID] = true
	}
	for _, j := range queue {
		if !hasClaim[j.ID] {
			c.deferred = append(c.deferred, j.ID)
		}
	}
	if !c.isAwaited {
		c.deferred = nil // there is nobody to let pass
		c.noteObstacle(queue)
	}
	c.differs = slices.ContainsFunc(queue, func(j *Job) bool { return j.Deferred != (c.isAwaited && !hasClaim[j.ID]) })
}

// noteObstacle tells the operator, once, why the first job of a queue cannot start.
func (c *Coordinator) noteObstacle(queue []*Job) {
	if len(queue) == 0 || !c.haveGossip {
		return
	}
	if why := queue[0].ID + " is " + queue[0].Obstacle(c.nodes, c.awaitedNodes()); why != c.obstacle {
		c.obstacle = why
		c.note(Info, why)
	}
}

// watchQueue runs on each tick. It moves the jobs that cannot start to the end of the queue, and
// returns those to it that were set aside for lack of nodes. It also logs that the cluster has
// formed. The ranks of one run wait for each other at every start.
func (c *Coordinator) watchQueue() {
	if n := c.awaitedNodes(); n > 1 && !c.cfg.Disposable && present(c.nodes) >= n {
		c.proposeBy(&c.forming, "form", Command{Team: &team.Command{Form: &team.Form{}}})
	}
	if c.differs {
		c.proposeBy(&c.deferring, fmt.Sprintf("defer/%d", c.state.Applied), Command{Defer: &Defer{c.deferred}})
	}
	if j := c.withoutProgram; j != nil && !c.cfg.Disposable {
		c.setAsideWithoutProgram(j)
	}
	if j := c.recoverable; j != nil {
		resume := Command{Move: &Move{Job: j.ID, To: Running, Cause: LacksNodes}}
		c.proposeBy(&c.takingUp, fmt.Sprintf("resume/%s/%d", j.ID, j.Epoch), resume)
	}
}

// recovers reports whether the job is rolling back, and has no new epoch yet.
func (c *conductor) recovers() bool {
	job := c.state.Job(c.id)
	return job != nil && c.run != nil && c.run.job.Epoch == job.Epoch && c.run.step == stepRecovering
}

// yieldsTo returns the job for which this one is to be suspended now, or "". One that has just lost
// its nodes waits a little, since gossip may be about to show that they have been restarted.
func (c *conductor) yieldsTo() string {
	id := c.share().YieldsTo
	next := c.find(id)
	if next != nil && next.recovers() && c.clock.now-next.run.rollback.since < c.cfg.SilentAfter {
		return ""
	}
	return id
}

// stopOrSuspend stops an active job at its time limit, or suspends it for another job.
func (c *conductor) stopOrSuspend(job *Job) {
	limit, next := millis(job.Spec.TimeLimit), c.yieldsTo()
	move := &Move{Job: job.ID, To: Suspending}
	// A suspension that cannot store its checkpoint must not outlast the time limit.
	hindered := c.run != nil && (c.abandoned.why != "" || c.run.rollback.lacks != "")
	switch {
	case next != "" && c.recovers() && (job.Phase == Suspending || job.Phase == Initialising):
		// The job gets no nodes to recover on, and has nothing to save.
		move.To, move.Overdue = Suspended, true
		move.Epoch = job.Epoch
		c.proposeBy(&c.moving, fmt.Sprintf("make way/%s/%d", job.ID, job.Epoch), Command{Move: move})
		return
	case job.Phase == Stopping || (job.Phase == Suspending && !hindered):
		return
	case limit > 0 && c.account.spent-millis(job.Team.LimitFrom) >= limit:
		move.To, move.Cause = Stopping, OutOfTime
	case next != "" && job.Phase == Running:
		move.Cause, move.By = Outranked, next
	case next != "" && job.Phase == Paused:
		move.Cause, move.By = LeftPaused, next
	default:
		return
	}
	what := fmt.Sprintf("%s/%s/%d", move.Cause, job.ID, job.Epoch)
	if c.moving.what != what {
		moved := *job
		moved.Cause, moved.By = move.Cause, move.By
		c.note(Info, fmt.Sprintf("%s is %s: %s", job.ID, move.To, moved.Explanation()), "job", job.ID)
	}
	c.proposeBy(&c.moving, what, Command{Move: move})
}
