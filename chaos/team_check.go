package chaos

import (
	"slices"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
)

// timeOnNodes is what the checks know of a job's present or last time on the nodes.
type timeOnNodes struct {
	// epochAt is when the job last got a new epoch or other nodes.
	epochAt time.Duration
	// pausedAt is when the job was first paused since it got its nodes, or 0.
	pausedAt time.Duration
	// passed lists the jobs that stood before this job in the queue when it got its nodes. owed
	// lists the jobs in passed that have since waited for nothing but nodes.
	passed, owed []string
}

// checkShares checks who has which nodes after a command, and why a job has lost some.
func (w *world) checkShares(key string, before, after *control.State) {
	for _, job := range after.Jobs {
		was := before.Job(job.ID)
		if was == nil || was == job {
			continue
		}
		x := w.user.of(job)
		if job.Phase == control.Paused && x.pausedAt == 0 {
			x.pausedAt = w.now
		}
		isSetAside := job.Phase == control.Suspended && job.Cause == control.LacksNodes
		if was.Active() && (job.Recoveries > was.Recoveries || isSetAside) {
			w.checkRollback(was, job)
		}
		if job.Epoch == was.Epoch && job.Active() == was.Active() && slices.Equal(job.Nodes(), was.Nodes()) {
			continue
		}
		if job.Active() && !was.Active() {
			w.noteLeftQueue(job, w.proposedStarts[key])
		}
		x.epochAt = w.now
		x.waits = waits{}
		w.checkNodes(job, after)
		had, has := nodesOf(before, job.User), nodesOf(after, job.User)
		if limit := w.user.limits[job.User].Nodes; limit > 0 && has > max(limit, had) {
			w.fail("with %s, %s goes from %d to %d nodes, beyond the limit of %d", job.ID, job.User, had, has, limit)
		}
		w.countResize(was, job)
	}
}

// noteLeftQueue notes that a job has left the queue.
func (w *world) noteLeftQueue(job *control.Job, t timeOnNodes) {
	w.user.of(job).timeOnNodes = t
	for _, x := range w.user.wanted {
		x.owed = slices.DeleteFunc(x.owed, func(id string) bool { return id == job.ID })
	}
	if len(activeJobs(w.log.last())) > 1 {
		w.shares.Overlapped++
	}
	if len(t.owed) > 0 {
		w.shares.Passed++
	}
	if job.Spec.Sweep {
		w.shares.Sweeps++
	}
}

func (w *world) countResize(was, job *control.Job) {
	switch had, has := len(was.Nodes()), len(job.Nodes()); {
	case had == 0 || has == 0 || job.Recoveries > was.Recoveries:
	case has > had:
		w.shares.Grew++
	case has < had:
		w.shares.Shrank++
	}
}

// checkNodes checks that a job has its nodes to itself, uses each, and has no more than it may.
func (w *world) checkNodes(job *control.Job, s *control.State) {
	for m, node := range job.Nodes() {
		for _, other := range s.Jobs {
			if other != job && slices.Contains(other.Nodes(), node) {
				w.fail("%s and %s both have node %s", other.ID, job.ID, node)
			}
		}
		if !job.Spec.Sweep && !slices.Contains(job.Owner, m) {
			w.fail("%s has node %s, and no region on it", job.ID, node)
		}
	}
	if most := w.user.of(job).maxNodes; most > 0 && len(job.Nodes()) > most {
		w.fail("%s has %d nodes, more than its greatest number, %d", job.ID, len(job.Nodes()), most)
	}
}

// checkRollback checks that a job which has rolled back has had a fault of its own in that epoch:
// of a member, of a node that holds the checkpoint which it restores, or of a link from one of
// these to another or to a coordinator.
func (w *world) checkRollback(was, job *control.Job) {
	w.shares.Spared += uint64(max(len(activeJobs(w.log.last()))-1, 0))
	since := w.user.of(job).epochAt - 2*maxUnheard // gossip may have been old
	j := w.truth.jobs[was.Epoch]
	restores := was.Restore != nil && (j == nil || j.restored < len(was.Members))
	isOwn := func(h *host) bool {
		return slices.Contains(was.Members, h.name) || (restores && was.Uses(h.name))
	}
	for m, boot := range was.Boots {
		if p := w.member(was, m).p; p == nil || p.boot != boot {
			return
		}
	}
	for _, h := range w.hosts {
		if !isOwn(h) {
			continue
		}
		if h.wasTroubled(since) || (restores && h.disk.damagedByFault) {
			return
		}
		for _, other := range w.hosts {
			if (isOwn(other) || other.ledAt >= since) && w.net.wasCut(h.i, other.i, since) {
				return
			}
		}
	}
	w.fail("%s rolls back, though %v have had no fault: %s", job.ID, was.Members, job.LastLoss+job.By)
}

// wasTroubled reports whether the host has been dead or stopped since a time, or has had a lasting
// fault of its own.
func (h *host) wasTroubled(since time.Duration) bool {
	l := h.w.lasting
	suffered := l != nil && l.a == h.i && !l.breaksLink() && (l.end != nil || l.ended >= since)
	return !h.running() || h.backAt >= since || suffered
}
