package control

import (
	"fmt"
	"slices"
	"time"

	"github.com/simnode/simnode/sim"
)

// maxUnspent is the most time that a job with a time limit has the nodes before that is logged. A
// new coordinator does not know of the rest.
const maxUnspent = 10 * time.Second

// turns is the coordinator's state for keeping the queue moving.
type turns struct {
	// known is set while the fields up to next are valid for the replicated state and the nodes.
	known bool
	// deferred lists the jobs that should be deferred, and differs is set if others are.
	deferred []string
	differs  bool
	// recoverable is a job that was set aside and whose nodes are back, or nil.
	recoverable *Job
	// next is the first job in the queue if it can start, or else nil.
	next *Job

	// job is the job that had the nodes at the last tick, or nil.
	job *Job
	// zero is when the job would have got the nodes, had it never given them up.
	zero time.Duration
	// busy is when the job was last seen to do something, or no other job to wait for it. at is its
	// simulated time then.
	busy time.Duration
	at   sim.Time

	deferring, spending, moving, resuming proposal
}

// watchQueue runs on each tick. It lets jobs pass those that cannot start, and takes the nodes
// from the active job if it has had its time.
func (c *Coordinator) watchQueue() {
	t, now := &c.turns, c.clock.now
	if !t.known {
		t.survey(c.state, c.nodes, c.expectedNodes())
	}
	if t.differs {
		c.proposeBy(&t.deferring, fmt.Sprintf("defer/%d", c.state.Applied), Command{Defer: &Defer{t.deferred}})
	}
	if j := t.recoverable; j != nil {
		resume := Command{Move: &Move{Job: j.ID, To: Running, Cause: LacksNodes}}
		c.proposeBy(&t.resuming, fmt.Sprintf("resume/%s/%d", j.ID, j.Epoch), resume)
	}
	job := c.state.Current()
	if job != nil && !job.Active() {
		job = nil
	}
	if t.job != nil && (job == nil || job.ID != t.job.ID) {
		if left := c.state.Job(t.job.ID); left != nil && left.Away && left.Spec.TimeLimit > 0 {
			c.spend(left)
		}
		t.job = nil
	}
	if job == nil {
		return
	}
	if t.job == nil {
		t.zero, t.busy = now-millis(job.Spent), now
	}
	// A view may be moving a paused job.
	if at := c.Position().Now; job.Phase != Paused || t.next == nil || at != t.at {
		t.busy, t.at = now, at
	}
	t.job = job
	c.endTurn(job)
}

func millis(n int64) time.Duration { return time.Duration(n) * time.Millisecond }

// survey finds out which of the waiting jobs can start on nodes.
func (t *turns) survey(s *State, nodes []Node, expected int) {
	queue := Queue(s.Jobs)
	t.known = true
	t.deferred = nil
	t.next = nil
	t.recoverable = firstRecoverable(s.Jobs, nodes)
	for i, j := range queue {
		if j.Obstacle(nodes, expected) != "" {
			t.deferred = append(t.deferred, j.ID)
		} else if i == 0 {
			t.next = j
		}
	}
	if len(t.deferred) == len(queue) {
		t.deferred = nil // there is nobody to let pass
	}
	t.differs = slices.ContainsFunc(queue, func(j *Job) bool { return j.Deferred != slices.Contains(t.deferred, j.ID) })
}

// endTurn stops the active job at its time limit, or suspends it for the next job.
func (c *Coordinator) endTurn(job *Job) {
	t, now := &c.turns, c.clock.now
	limit, spent := millis(job.Spec.TimeLimit), now-t.zero
	if limit > 0 && spent-millis(job.Spent) >= min(maxUnspent, max(limit/10, c.cfg.AskEvery)) {
		c.spend(job)
	}
	move := &Move{Job: job.ID, To: Suspending}
	outranked := t.next != nil && t.next.Spec.Priority > job.Spec.Priority
	// A suspension that cannot store its checkpoint must not outlast the time limit.
	hindered := c.run != nil && (c.abandoned.why != "" || c.run.rollback.lacks != "")
	switch {
	case job.Phase == Stopping || (job.Phase == Suspending && !hindered):
		return
	case limit > 0 && spent >= limit:
		move.To, move.Cause = Stopping, OutOfTime
	case job.Phase == Running && outranked:
		move.Cause, move.By = Outranked, t.next.ID
	case job.Phase == Paused && (outranked || (t.next != nil && now-t.busy >= c.cfg.PauseLimit)):
		move.Cause, move.By = LeftPaused, t.next.ID
	default:
		return
	}
	what := fmt.Sprintf("%s/%s/%d", move.Cause, job.ID, job.Epoch)
	if t.moving.what != what {
		moved := *job
		moved.Cause, moved.By = move.Cause, move.By
		c.note(Info, fmt.Sprintf("%s is %s: %s", job.ID, move.To, moved.Explanation()), "job", job.ID)
	}
	c.proposeBy(&t.moving, what, Command{Move: move})
}

// spend proposes to log how long a job has had the nodes.
func (c *Coordinator) spend(job *Job) {
	t := &c.turns
	c.proposeBy(&t.spending, fmt.Sprintf("spend/%s/%d/%t", job.ID, job.Spent, job.Away), Command{Spend: &Spend{job.ID, (c.clock.now - t.zero).Milliseconds()}})
}
