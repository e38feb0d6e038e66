package chaos

import (
	"cmp"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/lbts"
)

// limitChange is an operator's command, and its time relative to the start of the cluster.
type limitChange struct {
	at time.Duration
	team.SetLimits
}

// drawTeam gives the jobs owners and greatest numbers of nodes, and the owners limits.
func (s *settings) drawTeam(r *stream) {
	workers, _ := s.countRoles()
	owners := []string{"ann", "bob", "eve"}[:2+r.n(2)]
	hasStudies := r.Bernoulli(0.5)
	for i := range s.jobs {
		j := &s.jobs[i]
		j.owner = pick(r, owners...)
		if r.Bernoulli(0.6) {
			j.nodes = 1 + r.n(min(workers, 2))
		}
		if r.Bernoulli(0.5) {
			j.maxNodes = j.nodes + r.n(2)
		}
		if hasStudies {
			j.study = drawStudy(r)
		}
	}
	if r.Bernoulli(0.3) {
		s.drawLargeJob(r, workers)
	}
	if r.Bernoulli(0.2) {
		j := &s.jobs[0]
		j.pace = 1
		j.checkpoints.Every *= 10
	}
	if r.Bernoulli(0.3) {
		j := &s.jobs[2]
		j.sweepRuns = 1 + r.n(30)
		j.apart, j.regions = nil, 0
		j.study = team.Study{Model: j.study.Model, Runs: pick(r, 1, j.sweepRuns, 100_000)}
	}
	for range pick(r, 0, 0, 1, 2, 4) {
		s.limits = append(s.limits, drawLimits(r, pick(r, owners...), workers))
	}
}

// drawLargeJob makes the second job need all nodes, and the others one. The third is slow, so that
// it must make way once the first has ended.
func (s *settings) drawLargeJob(r *stream, workers int) {
	at := s.jobs[0].at
	for i := range s.jobs {
		j := &s.jobs[i]
		j.nodes, j.priority = 1, 0
		j.at, at = at, at+r.in(200*time.Millisecond, 700*time.Millisecond)
	}
	large := &s.jobs[1]
	large.nodes = workers
	large.maxNodes, large.regions = 0, 0
	large.owner = s.jobs[2].owner
	s.jobs[2].pace = 3
}

// drawStudy draws a description that has nothing to do with a job, so its predictions are wrong.
func drawStudy(r *stream) team.Study {
	return team.Study{
		Model:    pick(r, "one", "one", "other"),
		Variant:  pick(r, "a", "b"),
		Entities: pick(r, 1, 100, 1_000_000),
		Span:     pick(r, 0, 0.01, 10, 10, 100_000),
	}
}

func drawLimits(r *stream, owner string, workers int) limitChange {
	c := limitChange{at: pick(r, 0, r.in(0, 3*time.Second), r.in(0, 8*time.Second))}
	c.Owner = owner
	c.Limits = team.Limits{Nodes: 1 + r.n(pick(r, 2, workers)), Queued: pick(r, 0, 0, 1)}
	if r.Bernoulli(0.2) {
		c.Limits.Priority = new(r.n(2))
	}
	return c
}

// least returns the number of nodes that the job needs to start, if so many are usable.
func (j *jobSettings) least() int { return max(min(j.nodes, cmp.Or(j.regions, j.nodes)), 1) }

// least is that of the job's settings, unless the job keeps to one node.
func (w *world) least(job *control.Job) int {
	if w.keepsToOne(job) {
		return 1
	}
	return w.user.of(job).least()
}

// keepsToOne reports whether a job should have one node, in order to speculate.
func (w *world) keepsToOne(job *control.Job) bool {
	x := w.user.of(job)
	isTold := w.settings.synchronization == lbts.Speculative && job.Pace == 0
	return (isTold || job.Team.IsSparse) && !x.isSweep() && !w.settings.areLarge && len(control.Labels(x.apart)) == 0
}

func (j *jobSettings) isSweep() bool { return j.sweepRuns > 0 }

func (u *user) setLimits(c team.SetLimits) {
	u.ask(control.Command{Team: &team.Command{SetLimits: &c}}, nil)
}

// tendLimits raises, after a while, a limit under which a job could never start.
func (u *user) tendLimits() {
	for _, x := range u.wanted {
		limits, job := u.limits[x.owner], u.w.log.last().Job(x.job)
		waits := !x.done && x.submitKey != "" && (job == nil || !job.Active())
		if waits && limits.Nodes > 0 && limits.Nodes < x.least() && u.r.Bernoulli(0.2) {
			limits.Nodes = x.least()
			u.setLimits(team.SetLimits{Owner: x.owner, Limits: limits})
		}
	}
}

// limited notes limits that the log has accepted.
func (u *user) limited(c *team.SetLimits) {
	u.limits[c.Owner] = c.Limits
	if c.Limits.Nodes > 0 && c.Limits.Nodes < nodesOf(u.w.log.last(), c.Owner) {
		u.w.shares.Lowered++
	}
}

// submitted handles the log's answer to a submission, which it must refuse if and only if that
// exceeds a limit. A refused job is submitted again.
func (u *user) submitted(x *wanted, answer control.Answered) {
	w, limits := u.w, u.limits[x.owner]
	if control.BundleMissing(answer.Error) { // another job with the same bundle is gone
		w.after(0, func() { u.submit(x) })
		return
	}
	queued := slices.DeleteFunc(control.Queue(w.log.last().Jobs), func(j *control.Job) bool {
		return j.User != x.owner || j.ID == answer.Job
	})
	isTooUrgent := limits.Priority != nil && x.priority > *limits.Priority
	isTooLarge := limits.Nodes > 0 && x.least() > limits.Nodes
	isTooMany := limits.Queued > 0 && len(queued) >= limits.Queued
	switch exceeds := isTooUrgent || isTooLarge || isTooMany; {
	case answer.Error == "":
		x.job = answer.Job
		if exceeds {
			w.fail("%s is accepted beyond the limits of %s", x.job, x.owner)
		}
	case !exceeds:
		w.fail("a job within the limits of %s is refused: %s", x.owner, answer.Error)
	default:
		w.shares.Refused++
		if isTooUrgent {
			x.priority = *limits.Priority
		}
		w.after(u.r.in(time.Second, 2*time.Second), func() { u.submit(x) })
	}
}

// nodesOf returns the number of nodes that an owner's jobs have.
func nodesOf(s *control.State, owner string) (n int) {
	for _, job := range s.Jobs {
		if job.User == owner {
			n += len(job.Nodes())
		}
	}
	return n
}

// sweep stands in for the server that drives a sweep. At each call, each running node of the sweep
// completes a run. It gives back the nodes that have no work, and ends or suspends the sweep.
func (u *user) sweep(x *wanted, job *control.Job) {
	if job.Phase == control.Running {
		for _, name := range job.Nodes() {
			if u.w.hosts[u.w.byName(name)].running() && x.swept < x.sweepRuns {
				x.swept++
				u.w.truth.taken++
			}
		}
	}
	end := &control.End{Job: job.ID, Phase: control.Done}
	switch left := x.sweepRuns - x.swept; {
	case job.Phase == control.Stopping:
		end.Reason = "stopped"
		u.ask(control.Command{End: end}, nil)
	case job.Phase == control.Suspending:
		u.move(x, control.Suspended)
	case !job.Active():
	case left == 0:
		u.ask(control.Command{End: end}, nil)
	case left < len(u.w.hosts) && left != job.Team.Need:
		need := &team.Need{Job: job.ID, Nodes: left, Idle: job.Nodes()[min(left, len(job.Nodes())):]}
		u.ask(control.Command{Team: &team.Command{Need: need}}, nil)
	}
}
