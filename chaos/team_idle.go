package chaos

import (
	"cmp"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
)

// nodesWithin is how long a job may go without nodes that it should have, while no fault begins or
// ends. The time in which a job is on its way to a checkpoint or to its end does not count.
const nodesWithin = 10 * time.Second

// waits holds for how long a job has lacked nodes that it should have.
type waits struct {
	// idle counts while idle nodes could serve it, and starved while other jobs should make way.
	idle, starved time.Duration
	// saving is the checkpoint that the job was taking when it was last looked at, or 0.
	saving uint64
}

// isCalm reports whether there is a leader, and no fault but a lasting one has been at work lately.
func (w *world) isCalm() bool {
	return w.log.weak < 0 && w.activeFaults == 0 && w.now-w.disturbedAt > 2*maxUnheard
}

// isUntroubled reports whether no fault can have hindered a job from giving up nodes.
func (w *world) isUntroubled() bool {
	return w.begunFaults == 0 || (w.lasting == nil && w.isCalm() && w.now-w.disturbedAt > nodesWithin)
}

// watchNodes is called at an interval. It checks that no node idles while a job could use it, and
// that the first job in the queue does not wait for jobs that should make way.
func (w *world) watchNodes(every time.Duration) {
	state := w.log.last()
	w.wasWhole = w.wasWhole || (w.isCalm() && len(w.workersFor(new(control.Job))) >= w.settings.config.ExpectedNodes)
	var moving []*control.Job
	for _, job := range activeJobs(state) {
		if w.isOnItsWay(job) {
			moving = append(moving, job)
		}
	}
	for _, job := range state.Jobs {
		x := w.user.of(job)
		lacks := func(wait *time.Duration, holds bool) time.Duration {
			switch {
			case !holds || !w.isCalm():
				*wait = 0
			case len(moving) == 0 || (job.Active() && !slices.Contains(moving, job)):
				*wait += every
			}
			return *wait
		}
		idle := slices.DeleteFunc(w.workersFor(job), func(h *host) bool { return state.JobOn(h.name) != nil })
		spare := min(len(idle), w.room(w.user.limits[x.owner].Nodes)-nodesOf(state, x.owner))
		couldUse := (w.couldStart(job) && spare >= w.least(job)) || (w.couldGrow(job) && spare > 0)
		if d := lacks(&x.waits.idle, couldUse); d > nodesWithin+w.growthDelay(job) {
			w.fail("%s has idled for %v, though %s could use it: %s", idle[0].name, d, job.ID, w.status())
		}
		if d := lacks(&x.waits.starved, w.isOwedNodes(job)); d > nodesWithin {
			w.fail("%s has waited for %v for jobs that should make way: %s", job.ID, d, w.status())
		}
	}
}

// isOnItsWay reports whether a job cannot change its nodes before it has reached a checkpoint or
// its end, or before it can store a checkpoint again.
func (w *world) isOnItsWay(job *control.Job) bool {
	s, x := w.statusOf(job), w.user.of(job)
	isSaving := s.Saving != 0 && s.Saving == x.waits.saving
	x.waits.saving = s.Saving
	ends := slices.ContainsFunc(s.Regions, func(r control.RegionStatus) bool { return r.Given >= s.End })
	ends = ends || job.Phase == control.Stopping || s.Failure != nil || s.Finish != nil || x.waitedAtEnd
	return isSaving || ends || s.Unsaved != ""
}

// workersFor returns the steady, healthy workers that have not failed a job.
func (w *world) workersFor(job *control.Job) []*host {
	return slices.DeleteFunc(slices.Clone(w.hosts), func(h *host) bool {
		isWell := h.role != control.Coordinates && w.steady(h) && !slices.Contains(w.doubtful(), h.name)
		return !isWell || h.p.draining || h.p.leaving || slices.Contains(job.Excluded, h.name+"/"+h.p.boot)
	})
}

// couldStart reports whether a job is in the queue, and nothing but other jobs can keep it there.
func (w *world) couldStart(job *control.Job) bool {
	if !job.Waiting() || job.Phase == control.Paused {
		return false
	}
	if !job.Away {
		return len(w.workersFor(job)) >= w.awaitedNodes(job)
	}
	return job.Newest() == nil || w.readable(job, job.Newest())
}

// couldGrow reports whether an active job has a use for one more node. Without a greatest number,
// it has as many as the log says pay.
func (w *world) couldGrow(job *control.Job) bool {
	x, has := w.user.of(job), len(job.Nodes())
	most := cmp.Or(x.maxNodes, job.Team.Pays.Nodes, len(w.hosts))
	switch {
	case has >= most, w.keepsToOne(job), !job.Active(), job.Phase != control.Running && job.Phase != control.Paused:
		return false
	case job.Spec.Sweep:
		return has < cmp.Or(job.Team.Need, len(w.hosts))
	}
	return x.balance != "off" && has < cmp.Or(x.regions, len(w.hosts)) && w.statusOf(job).Running
}

// growthDelay returns how long an active run may put off its growth: after a costly checkpoint, for
// a node that it has lost repeatedly, and after handovers that have failed.
func (w *world) growthDelay(job *control.Job) (d time.Duration) {
	if !job.Active() || job.Spec.Sweep {
		return 0
	}
	if newest := job.Newest(); newest != nil {
		d = 10 * time.Duration(newest.Cost) * time.Millisecond
	}
	d += w.settings.config.GatherFor << min(job.Recoveries, 8)
	return d + max(w.disturbedAt-w.user.of(job).epochAt, 0)
}

// isOwedNodes reports whether a job is the first in the queue, and could start if the jobs of a
// lower priority and those that have passed it were suspended, and the others kept their least
// numbers.
func (w *world) isOwedNodes(job *control.Job) bool {
	if !w.couldStart(job) {
		return false
	}
	free, room := len(w.workersFor(job)), w.room(w.user.limits[job.User].Nodes)
	for _, other := range w.log.last().Jobs {
		y := w.user.of(other)
		if other.Waiting() && y.nodes != tooManyNodes && standsBefore(other, job) {
			return false
		}
		hasPassed := slices.Contains(y.owed, job.ID) && standsBefore(job, other)
		if !other.Active() || other.Spec.Priority < job.Spec.Priority || hasPassed {
			continue
		}
		free -= w.least(other)
		if other.User == job.User {
			room -= w.least(other)
		}
	}
	return min(free, room) >= w.least(job)
}
