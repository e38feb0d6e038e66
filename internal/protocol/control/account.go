package control

import (
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/sim"
)

const (
	// maxUnspent is the most time that a job with a time limit has nodes before that is logged. A new
	// coordinator does not know of the rest.
	maxUnspent = 10 * time.Second
	// maxUncharged replaces maxUnspent for a job without a time limit. A job that has only just got
	// its nodes is charged more often.
	maxUncharged = 5 * time.Minute
)

// account is a conductor's count of what its job has used.
type account struct {
	// isOpen is set while the job has nodes.
	isOpen bool
	// at is the time up to which the other fields count, and nodes is the number of nodes that the
	// job has had since then.
	at    time.Duration
	nodes int
	// spent and nodeTime are team.Account.Millis and NodeMillis. nodeTime is in seconds.
	spent    time.Duration
	nodeTime float64
	done     float64
	delayed  bool
	// steadySince is when the number of nodes last changed, and steady the longest time between two
	// changes.
	steadySince, steady time.Duration
	counts              team.Counts
	// counted is the last reading in counts, and charged the first since the last charge.
	counted, charged reading
	// busy is when the job was last seen to do something, or no other job to wait. reached is its
	// simulated time then.
	busy     time.Duration
	reached  sim.Time
	charging proposal
}

// reading is the state of a run's counters, which start again with each epoch.
type reading struct {
	epoch uint64
	at    time.Duration
	now   sim.Time
	work  choice.Work
}

// follow brings the account of an active job up to date.
func (a *account) follow(job *Job, now time.Duration) {
	if !a.isOpen {
		logged := job.Team.Account
		*a = account{isOpen: true, at: now, busy: now, done: logged.Done, delayed: logged.Delayed}
		a.spent = millis(job.Spent)
		a.nodeTime = millis(logged.NodeMillis).Seconds()
		a.steady, a.counts = millis(logged.SteadyMillis), logged.Counts
	}
	a.pass(now)
	if nodes := len(job.Nodes()); nodes != a.nodes {
		a.nodes, a.steadySince = nodes, now
	}
	a.delayed = a.delayed || job.Pace > 0 || job.Gate != nil || job.Phase == Paused
}

func (a *account) pass(now time.Duration) {
	a.spent += now - a.at
	a.nodeTime += float64(float64(a.nodes) * (now - a.at).Seconds())
	a.at = now
	if a.nodes > 0 {
		a.steady = max(a.steady, now-a.steadySince)
	}
}

// count adds what the members of a run have done since the last reading.
func (a *account) count(r *run, now sim.Time) {
	last := a.counted
	next := reading{r.job.Epoch, a.at, now, r.countsSince(choice.Period{}).Work}
	if next.epoch != last.epoch || next.work.Events < last.work.Events {
		a.counted, a.charged = next, next
		return
	}
	if now <= last.now {
		return
	}
	events, workers := next.work.Events-last.work.Events, 0
	for i := range r.members {
		workers += r.members[i].workers
	}
	a.counts.Windows += min(r.windowsBefore(now)-r.windowsBefore(last.now), events)
	a.counts.Events += events
	a.counts.Seconds += r.shape.Clock.Even(now).Sub(r.shape.Clock.Even(last.now)).Seconds()
	a.counts.BusyMicros += max(next.work.Busy-last.work.Busy, 0).Microseconds()
	a.counts.Workers = max(workers/len(r.members), 1)
	a.counted = next
}

// windowsBefore estimates how often the regions wait before a time, since members do not count that.
// They wait after each phase, or in each lookahead if the model has events of its own.
func (r *run) windowsBefore(t sim.Time) uint64 {
	if c := r.shape.Clock; c.Step > 0 && c.Weight == 1 {
		return uint64(t/sim.Time(c.Step))*uint64(c.Phases) + uint64(c.PhasesBefore(t))
	}
	return uint64(t / sim.Time(max(r.balance.lookahead, 1)))
}

// isBehind reports whether a run has clearly not kept a pace since the last charge.
func (a *account) isBehind(pace float64) bool {
	took, covered := a.counted.at-a.charged.at, a.counted.now.Sub(a.charged.now)
	return took >= maxUnspent/2 && covered.Seconds() < 0.8*pace*took.Seconds()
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
	if at.Job != "" {
		a.count(c.run, at.Now)
		if from, end := job.From.at(), c.run.shape.End; end > from && end != sim.Never {
			a.done = c.run.shape.Clock.Done(from, at.Now, end)
		}
	}
	if job.Phase == Paused || job.Pace != job.Team.Pays.Pace {
		a.charged = a.counted
	}
	if job.Spec.Sweep {
		a.done = job.Team.Swept
	}
	every := min(max(a.spent/10, maxUnspent), maxUncharged)
	if limit := millis(job.Spec.TimeLimit); limit > 0 {
		every = min(maxUnspent, max(limit/10, c.cfg.AskEvery))
	}
	hasSwept := job.Spec.Sweep && a.done != job.Team.Account.Done
	if hasSwept || a.spent-millis(job.Spent) >= every {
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
	charged := *job
	charged.Team.Account = team.Account{
		Millis:       a.spent.Milliseconds(),
		NodeMillis:   int64(a.nodeTime * 1000),
		Done:         a.done,
		Delayed:      a.delayed,
		SteadyMillis: a.steady.Milliseconds(),
		Behind:       a.isBehind(job.Pace),
		Counts:       a.counts,
	}
	predicted := charged.predict(c.state.predictor(c.nodes, c.expectedNodes()), c.nodes)
	charge := &team.Charge{Job: job.ID, Account: charged.Team.Account}
	charge.Pays = job.Team.Pays.Revise(predicted)
	what := fmt.Sprintf("charge/%s/%d", job.ID, job.Spent)
	c.proposeBy(&a.charging, what, Command{Team: &team.Command{Charge: charge}})
	a.charged = a.counted
}
