package chaos

import (
	"cmp"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
)

// tooManyNodes is more nodes than any simulated cluster has.
const tooManyNodes = 30

// QueueCounts counts how the nodes passed from one job to another.
type QueueCounts struct {
	// Passed counts the times that a job got the nodes while one that could not start waited.
	Passed uint64
	// Outranked and LeftPaused count the suspensions by the coordinator, by their cause.
	Outranked, LeftPaused uint64
	// OutOfTime counts the stops at a time limit.
	OutOfTime uint64
}

func (t *QueueCounts) add(o QueueCounts) {
	*t = QueueCounts{t.Passed + o.Passed, t.Outranked + o.Outranked, t.LeftPaused + o.LeftPaused, t.OutOfTime + o.OutOfTime}
}

// drawQueue adds jobs that compete for the nodes. They have two programs between them, so that a
// job which resumed from another's checkpoint would be noticed.
func (s *settings) drawQueue(r, ofTeam *stream) {
	first := s.jobs[0]
	for n := 3 + r.n(2); len(s.jobs) < n; {
		j := first
		j.program += uint64(len(s.jobs) % 2)
		j.regions, j.nodes = pick(r, 0, 1+r.n(8)), 1+r.n(first.nodes)
		j.checkpoints = pick(r, first.checkpoints, first.checkpoints, control.Checkpoints{})
		s.jobs = append(s.jobs, j)
	}
	at := first.at
	for i := range s.jobs {
		j := &s.jobs[i]
		j.at, at = at, at+r.in(0, pick(r, time.Second, 3*time.Second))
		j.priority, j.leftPaused = pick(r, i, i, 0, -1), r.Bernoulli(0.2)
		if r.Bernoulli(0.15) {
			j.timeLimit = r.in(time.Millisecond, pick(r, time.Second, 20*time.Second))
		}
	}
	s.drawTeam(ofTeam)
	if r.Bernoulli(0.5) {
		s.jobs = append(s.jobs, jobSettings{program: first.program, nodes: tooManyNodes, priority: pick(r, 0, 9), at: r.in(0, first.at)})
	}
	s.config.PauseLimit = r.in(50*time.Millisecond, 3*time.Second)
}

// tendQueue leaves a job waiting for too many nodes for as long as others have work to do.
func (u *user) tendQueue() {
	for _, x := range u.wanted {
		others := slices.ContainsFunc(u.wanted, func(y *wanted) bool { return !y.done && y.nodes != tooManyNodes })
		if x.nodes == tooManyNodes && x.job != "" && !x.stopped && !others {
			x.stopped = true
			u.ask(control.Command{Move: &control.Move{Job: x.job, To: control.Stopping, Cause: control.Requested}}, nil)
		}
	}
}

// leavesPaused reports whether the user keeps a job paused because another waits. Unless the
// coordinator moves the queue, no job may advance.
func (u *user) leavesPaused(x *wanted, job *control.Job) bool {
	return x.leftPaused && job.Active() && slices.ContainsFunc(u.w.log.last().Jobs, func(j *control.Job) bool {
		return j.Waiting() && j.Phase != control.Paused && j.Spec.Nodes != tooManyNodes
	})
}

// checkQueueMoves checks that the coordinator takes the nodes from a job only for a reason.
func (w *world) checkQueueMoves(before, after *control.State) {
	for _, job := range after.Jobs {
		was := before.Job(job.ID)
		if was == nil {
			continue
		}
		if job.Active() && !was.Active() && slices.ContainsFunc(after.Jobs, func(j *control.Job) bool { return j.Waiting() && j.Deferred }) {
			w.queueCounts.Passed++
		}
		if job.Cause != was.Cause {
			w.checkCause(job, w.log.lastOf(job.By))
		}
	}
}

// checkCause checks why a job is stopped or suspended. next is the job that it makes way for.
func (w *world) checkCause(job, next *control.Job) {
	x := w.user.of(job)
	switch job.Cause {
	case control.Outranked:
		w.queueCounts.Outranked++
		if slices.Contains(x.passed, next.ID) {
			w.shares.GaveWay++
		} else if !x.yieldsTo(job, next) {
			w.fail("%s makes way for %s, whose priority is no higher, and which it has not passed", job.ID, next.ID)
		}
	case control.LeftPaused:
		w.queueCounts.LeftPaused++
		x.leftPaused = false
		if !x.yieldsTo(job, next) {
			w.checkLongPause(job, w.now-x.pausedAt)
		}
	case control.OutOfTime:
		w.queueCounts.OutOfTime++
		x.stopped = true
		if x.isResumed {
			w.fail("%s is out of time again, though it has got a new limit", job.ID)
		}
		if job.Spec.TimeLimit == 0 {
			w.fail("%s is out of time, and has no limit", job.ID)
		}
	default:
		return
	}
	if next != nil && next.Spec.Nodes == tooManyNodes {
		w.fail("%s makes way for %s, which cannot start", job.ID, next.ID)
	}
}

// yieldsTo reports whether a job that has got its nodes as t describes must make way for another,
// even while it runs.
func (t *timeOnNodes) yieldsTo(job, next *control.Job) bool {
	return next.Spec.Priority > job.Spec.Priority || slices.Contains(t.passed, next.ID)
}

// checkLongPause checks that a job has been paused for Config.PauseLimit by the leader's clock.
func (w *world) checkLongPause(job *control.Job, paused time.Duration) {
	cfg := &w.settings.config
	limit := cmp.Or(cfg.PauseLimit, time.Minute)
	for _, h := range w.hosts {
		jumped := time.Duration(h.clockJumps) * cfg.SilentAfter
		if h.ledAt != never && scaled(paused+w.settings.tick, h.rate)+jumped >= limit {
			return
		}
	}
	w.fail("%s is suspended after a pause of only %v", job.ID, paused)
}
