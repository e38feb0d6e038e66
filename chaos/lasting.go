package chaos

import (
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/protocol/control"
)

// A lasting fault harms one node or one link, and leaves a majority of the voters and a worker
// healthy. Those must finish all jobs. An operator repairs the fault only for a job that provably
// cannot do without the node, and that says so.

const (
	// lastingShare is the probability that a seed has a lasting fault, if it can spare a node.
	lastingShare = 0.3
	// noticedAfter is how long a node takes to notice that a link is down.
	noticedAfter = 4 * time.Second
	// namedWithin is how long a job may stand still before its status must name the cause.
	namedWithin = 30 * time.Second
)

// LastingCounts counts faults that do not end by themselves.
type LastingCounts struct {
	// Faults counts those that began, and Repaired those that a job had to wait for.
	Faults, Repaired uint64
	// SetAside counts the times that a job gave up its nodes because it could not continue.
	SetAside uint64
}

func (c *LastingCounts) add(o LastingCounts) {
	c.Faults += o.Faults
	c.Repaired += o.Repaired
	c.SetAside += o.SetAside
}

// lasting is a lasting fault that has started.
type lasting struct {
	*fault
	began time.Duration
	// end repairs the fault. It is nil once it has been called, which was at the time ended.
	end   func()
	ended time.Duration
}

// drawLasting may add a lasting fault to a plan in which no node is lost permanently.
func (p *plan) drawLasting(r *stream, s *settings) {
	workers, voters := s.countRoles()
	losesNode := slices.ContainsFunc(p.faults, func(f fault) bool { return f.kind == crash && f.lasts == 0 })
	if !r.Bernoulli(lastingShare) || workers < 2 || losesNode {
		return
	}
	nodes := len(s.roles)
	f := fault{kind: pick(r, full, cramped, lag, apart, oneWay), lasting: true}
	f.at = r.in(0, pick(r, 100*time.Millisecond, 2*time.Second))
	f.a = r.n(nodes)
	f.b = (f.a + 1 + r.n(nodes-1)) % nodes
	// Gossip needs a third node to get around a broken link.
	if (s.roles[f.a] != control.Works && voters < 3) || (f.breaksLink() && nodes < 3) {
		return
	}
	p.faults = append(p.faults, f)
	p.settle(s)
}

func (f *fault) breaksLink() bool { return f.kind == apart || f.kind == oneWay }

// beginLasting starts a lasting fault.
func (w *world) beginLasting(f *fault) {
	w.lasting = &lasting{fault: f, began: w.now, end: func() {}}
	w.lastingCounts.Faults++
	if f.breaksLink() {
		w.lasting.end = w.cause(f, f.a)
	}
}

// suffers reports whether the host has a lasting fault of one of the given kinds.
func (h *host) suffers(kinds ...kind) bool {
	l := h.w.lasting
	return l != nil && l.end != nil && l.a == h.i && slices.Contains(kinds, l.kind)
}

func (h *host) storesLog() bool { return !h.suffers(full, lag) }

func (h *host) storesCheckpoints() bool { return h.disk.full == 0 && !h.suffers(full, cramped) }

// health returns what the host announces, as package cluster would. Other faults are too short.
func (h *host) health() control.Health {
	w := h.w
	l := w.lasting
	switch {
	case l == nil || l.end == nil || w.mutant.says("always healthy"):
	case h.suffers(full):
		return control.Health{Faults: control.DiskFull}
	case h.suffers(cramped):
		return control.Health{Faults: control.LowSpace}
	case w.now-l.began < noticedAfter:
	case h.suffers(lag):
		return control.Health{Faults: control.CutOff}
	case !l.breaksLink() || h.i == w.log.leader:
	case h.i == l.a && l.b == w.log.leader, h.i == l.b && l.a == w.log.leader:
		return control.Health{Faults: control.CutOff}
	case h.i == l.a:
		return control.Health{Unreached: nodeName(l.b)}
	}
	return control.Health{}
}

// doubtful lists the nodes of which a coordinator may rightly avoid one.
func (w *world) doubtful() []string {
	switch l := w.lasting; {
	case l == nil || (l.end == nil && w.now-l.ended > 2*maxUnheard):
		return nil
	case l.breaksLink():
		return []string{nodeName(l.a), nodeName(l.b)}
	default:
		return []string{nodeName(l.a)}
	}
}

// checkSetAside checks that a job gives up its nodes only if the healthy nodes cannot continue it,
// and that it keeps its checkpoints.
func (w *world) checkSetAside(c *control.SetAside, was, job *control.Job) {
	w.lastingCounts.SetAside++
	if x := w.user.of(job); x != nil && was.Phase == control.Stopping && job.Phase == control.Done {
		x.endedAside = true
	}
	// No fault keeps a process from running a job, so it can only be a lack of nodes.
	if c.Cause != control.LacksNodes || strings.Contains(c.Reason, diagnosis.NotRestoredMark) {
		w.fail("%s was set aside without need: %s", job.ID, c.Reason)
	}
	if newest := job.Newest(); newest != nil && w.readable(job, newest) && w.hasWorkerFor(was) {
		w.fail("%s was set aside, though healthy nodes have its checkpoint: %s", job.ID, c.Reason)
	}
	if len(job.Checkpoints) != len(was.Checkpoints) {
		w.fail("%s was set aside, and has lost checkpoints", job.ID)
	}
}

// hasWorkerFor reports whether a steady, healthy worker is the job's own, or has long been idle and
// is within its owner's limit.
func (w *world) hasWorkerFor(job *control.Job) bool {
	state := w.log.last()
	hasRoom := w.room(w.user.limits[job.User].Nodes) > nodesOf(state, job.User)
	isSettled := !slices.ContainsFunc(w.user.wanted, func(x *wanted) bool {
		return x.job != job.ID && w.now-x.epochAt < 2*maxUnheard
	})
	return slices.ContainsFunc(w.workersFor(job), func(h *host) bool {
		return slices.Contains(job.Nodes(), h.name) || (hasRoom && isSettled && state.JobOn(h.name) == nil)
	})
}

// operate plays the operator once all other faults are over. If a job reports that it needs a node,
// the operator starts the dead nodes and repairs the lasting fault, but never resumes the job.
func (w *world) operate() {
	if !w.faultsEnded() || w.now-w.healed < namedWithin || !w.asksForRepair() {
		return
	}
	for _, h := range w.hosts {
		h.revive()
	}
	if l := w.lasting; l != nil && l.end != nil {
		w.note("REPAIR: %s", l.fault)
		w.lastingCounts.Repaired++
		l.end()
		l.end = nil
		l.ended, w.disturbedAt = w.now, w.now
	}
}

// asksForRepair reports whether a job lacks a node with its checkpoint or one that a new
// cluster expects, or waits for a checkpoint that it reports it cannot store.
func (w *world) asksForRepair() bool {
	state := w.log.last()
	for _, job := range state.Jobs {
		if job.Away && !job.Phase.Ended() && job.Newest() != nil && !w.readable(job, job.Newest()) {
			return true
		}
		if job.Waiting() && job.Spec.Nodes == 0 && !w.wasWhole && !state.Team.Formed {
			return true
		}
	}
	return slices.ContainsFunc(activeJobs(state), func(job *control.Job) bool {
		waits := job.Phase == control.Suspending || (job.Asked && job.Gate != nil)
		return waits && w.statusOf(job).Unsaved != ""
	})
}
