package control

import (
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/team"
	"github.com/simnode/simnode/sim"
)

const (
	// maxUnspent is the most time that a job with a time limit has nodes before that is logged. A new
	// coordinator does not know of the rest.
	maxUnspent = 10 * time.Second
	// maxUncharged is that time for an old job without a limit. A young one is charged more often.
	maxUncharged = 5 * time.Minute
)

// account is a conductor's count of what its job has used.
type account struct {
	// isOpen is set while the job has nodes.
	isOpen bool
	// at is the time up to which the other fields count, and nodes is the job's number since then.
	at    time.Duration
	nodes int
	// spent and nodeTime are team.Account.Millis and NodeMillis. nodeTime is in seconds.
	spent    time.Duration
	nodeTime float64
	done     float64
	delayed  bool
	// busy is when the job was last seen to do something, or no other job to wait. reached is its
	// simulated time then.
	busy     time.Duration
	reached  sim.Time
	charging proposal
}

// follow brings the account of an active job up to date.
func (a *account) follow(job *Job, now time.Duration) {
	if !a.isOpen {
		logged := job.Team.Account
		*a = account{isOpen: true, at: now, busy: now, done: logged.Done, delayed: logged.Delayed}
		a.spent = millis(job.Spent)
		a.nodeTime = millis(logged.NodeMillis).Seconds()
	}
	a.pass(now)
	a.nodes = len(job.Nodes())
	a.delayed = a.delayed || job.Pace > 0 || job.Gate != nil || job.Phase == Paused
}

func (a *account) pass(now time.Duration) {
	a.spent += now - a.at
	a.nodeTime += float64(float64(a.nodes) * (now - a.at).Seconds())
	a.at = now
}

func millis(n int64) time.Duration { return time.Duration(n) * time.Millisecond }

// keepAccount runs on each tick of an active job, and logs its account from time to time.
func (c *conductor) keepAccount(job *Job) {
	a, now := &c.account, c.clock.now
	a.follow(job, now)
	at := c.position()
	if job.Phase != Paused || !c.isAwaited || at.Now != a.reached { // a view may be moving a paused job
		a.busy, a.reached = now, at.Now
	}
	if at.Job != "" && c.run.shape.End > 0 && c.run.shape.End != sim.Never {
		a.done = min(max(float64(at.Now)/float64(c.run.shape.End), 0), 1)
	}
	every := min(max(a.spent/10, maxUnspent), maxUncharged)
	if limit := millis(job.Spec.TimeLimit); limit > 0 {
		every = min(maxUnspent, max(limit/10, c.cfg.AskEvery))
	}
	if a.spent-millis(job.Spent) >= every {
		c.charge(job)
	}
}

// closeAccount logs the account of a job that has just given up its nodes. job may be nil.
func (c *conductor) closeAccount(job *Job) {
	if a := &c.account; a.isOpen && job != nil {
		a.pass(c.clock.now)
		a.charging = proposal{}
		c.charge(job)
	}
	c.account.isOpen = false
}

// charge proposes to log the job's account. A cluster for one run needs it only for a time limit.
func (c *conductor) charge(job *Job) {
	if c.cfg.Disposable && job.Spec.TimeLimit == 0 {
		return
	}
	a := &c.account
	charge := &team.Charge{Job: job.ID, Account: team.Account{
		Millis:     a.spent.Milliseconds(),
		NodeMillis: int64(a.nodeTime * 1000),
		Done:       a.done,
		Delayed:    a.delayed,
	}}
	what := fmt.Sprintf("charge/%s/%d", job.ID, job.Spent)
	c.proposeBy(&a.charging, what, Command{Team: &team.Command{Charge: charge}})
}
