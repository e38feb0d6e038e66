package control

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/sim"
)

// handover is the coordinator's state for a planned change of members.
type handover struct {
	// answered holds the time of the last idle Pong from each process that is not a member, keyed
	// by processID. It is never iterated.
	answered map[string]time.Duration
	pinged   time.Duration
	// movers lists the nodes that are to join or leave.
	movers []string
	// since is when movers became non-empty, and changed is when it last changed.
	since, changed time.Duration
	// due is set while the handover needs a checkpoint. stored is set from the commit of that
	// checkpoint until the next epoch is planned.
	due, stored bool
	// next is the command for the epoch that resumes from the handover's checkpoint, or nil.
	next *Recover
	// failures counts the handovers postponed since movers last changed. Each doubles the delay
	// before the next attempt.
	failures  int
	notBefore time.Duration
	// fixedUntil is when the schedule may again count on the job to give up nodes, after a failure.
	fixedUntil time.Duration
	// isStalled is set while the run stands at the floor stalledAt, short of the handover's cut.
	isStalled bool
	stalledAt sim.Time
}

// backOff doubles d n times, but at most 8 times.
func backOff(d time.Duration, n int) time.Duration { return d << min(max(n, 0), 8) }

// candidates lists the nodes that are not members and that the schedule offers to the job.
func (c *conductor) candidates() (list []Node) {
	for _, name := range c.share().Ready {
		if c.run.find(name) >= 0 {
			continue
		}
		if i := named(c.nodes, name); i >= 0 {
			list = append(list, c.nodes[i])
		}
	}
	return list
}

// unwanted lists the members that are draining, or that the schedule takes from the job.
func (c *conductor) unwanted() []string {
	kept := make([]bool, len(c.run.members))
	for _, name := range c.share().Ready {
		if i := c.run.find(name); i >= 0 {
			kept[i] = true
		}
	}
	var names []string
	for i, name := range c.run.job.Members {
		if !kept[i] {
			names = append(names, name)
		}
	}
	return names
}

// movers returns the nodes that are to join and to leave, or none if a handover would achieve
// nothing. A node joins only if it answers pings, because gossip also lists nodes that this
// coordinator cannot reach, or that have not caught up with the log.
func (c *conductor) movers() (joining, leaving []string) {
	r := c.run
	for _, n := range c.candidates() {
		if at, ok := r.handover.answered[processID(n)]; ok && c.clock.now-at < c.cfg.SilentAfter {
			joining = append(joining, n.Name)
		}
	}
	leaving = c.unwanted()
	if len(leaving) == len(r.members)+len(joining) {
		return nil, nil
	}
	return joining, leaving
}

// watchMovers pings the candidates and decides whether a handover is due.
func (c *conductor) watchMovers() {
	h, now := &c.run.handover, c.clock.now
	if now-h.pinged >= c.cfg.PingEvery {
		h.pinged = now
		for _, n := range c.candidates() {
			c.out = append(c.out, Send{To: n.Name, Message: &Ping{c.header()}})
		}
	}
	joining, leaving := c.movers()
	if len(h.movers) == 0 {
		h.since = now
	}
	if movers := slices.Concat(joining, leaving); !slices.Equal(movers, h.movers) {
		h.movers = movers
		h.changed = now
		h.failures = 0
		h.notBefore = 0
	}
	if len(h.movers) == 0 || now < h.notBefore {
		h.due = false
		return
	}
	wait := c.cfg.GatherFor / 2
	if len(leaving) == 0 {
		// A node that fails whenever it gets work must not keep stopping the job.
		steadiest := slices.MinFunc(joining, func(a, b string) int { return c.losses[a] - c.losses[b] })
		wait = backOff(c.cfg.GatherFor, c.losses[steadiest]-1)
		if now-c.run.began < c.run.job.growthPause() {
			h.due = false
			return
		}
	}
	h.due = now-h.changed >= wait || now-h.since >= 10*wait
}

// watchStall notes whether the run fails to reach the cut of a handover, as it does in a handler
// that does not return. The schedule must then suspend the job, or find nodes elsewhere.
func (c *conductor) watchStall() {
	r := c.run
	h := &r.handover
	isAwaitingCut := h.due && r.step == stepRunning && !r.heldForHandover()
	switch {
	case h.isStalled && r.floor != h.stalledAt:
		h.isStalled, c.planKnown = false, false
	case !h.isStalled && isAwaitingCut && c.clock.now-max(h.changed, h.notBefore, r.checkpoints.notBefore) >= 5*c.cfg.SilentAfter:
		h.isStalled, h.stalledAt = true, r.floor
		c.planKnown = false
	}
}

// growthPause returns how long an epoch lasts before the job takes further nodes. It keeps a job
// from spending its time on handovers while short jobs come and go.
func (j *Job) growthPause() time.Duration {
	const checkpoints, longest = 10, 10 * time.Minute
	if newest := j.Newest(); newest != nil {
		return min(checkpoints*millis(newest.Cost), longest)
	}
	return 0
}

// handoverDue reports whether the next checkpoint is for a handover.
func (r *run) handoverDue() bool {
	return r.handover.due && (r.job.Phase == Running || r.job.Phase == Paused)
}

// heldForHandover reports whether the run must stay at its last cut because a handover's next epoch
// will start from the checkpoint taken there.
func (r *run) heldForHandover() bool {
	return (r.checkpoints.open != nil && r.checkpoints.open.handover) || r.handover.next != nil
}

// postponeHandover delays the next attempt at a handover, with exponential backoff. The job runs in
// the meantime.
func (c *conductor) postponeHandover() {
	h := &c.run.handover
	h.due = false
	h.notBefore = c.clock.now + backOff(c.cfg.RetryAfter, h.failures)
	h.fixedUntil = h.notBefore
	h.failures++
	c.planKnown = false
}

// advanceHandover proposes the next epoch once the handover's checkpoint is committed or
// needless, and reports whether the current epoch is over.
func (c *conductor) advanceHandover() bool {
	r := c.run
	h := &r.handover
	if h.stored || (h.next == nil && r.handoverDue() && r.heldAtStart()) {
		h.stored = false
		if h.next = c.planHandover(); h.next == nil {
			c.postponeHandover()
			return false
		}
		c.note(Info, fmt.Sprintf("handing over at %v: %d regions on %s", max(r.lastCheckpointTime(), 0), len(h.next.Owner), strings.Join(h.next.Members, ", ")), "job", r.job.ID)
	}
	if h.next != nil && !c.mayHave(h.next.Members) {
		h.next = nil // the log would refuse it
		c.postponeHandover()
	}
	if h.next != nil {
		c.propose(fmt.Sprintf("hand-over/%s/%d", r.job.ID, r.job.Epoch), Command{Recover: h.next, Turn: c.turn()})
	}
	return h.next != nil
}

// mayHave reports whether the log would give these nodes to the job.
func (c *conductor) mayHave(nodes []string) bool {
	job := *c.run.job
	return c.state.allotNodes(&job, nodes, c.turn()) == nil
}

// planHandover returns the next epoch. It returns nil if the handover is no longer wanted, or if
// gossip does not show every member as able to work.
func (c *conductor) planHandover() *Recover {
	r := c.run
	joining, leaving := c.movers()
	able := slices.DeleteFunc(r.job.usableOf(c.nodes), func(n Node) bool {
		if i := r.find(n.Name); i >= 0 {
			return n.Boot != r.members[i].boot
		}
		return !slices.Contains(joining, n.Name)
	})
	if len(joining)+len(leaving) == 0 || len(able) < len(r.members)+len(joining) || r.job.Phase == Stopping || r.failure != nil {
		return nil
	}
	stays := func(n Node) bool { return !slices.Contains(leaving, n.Name) }
	return planMove(r.job, c.poolOf(able, stays))
}

// proven reports whether the process of member m wrote a part of the newest checkpoint, which shows
// that it can run the job.
func (r *run) proven(m member) bool {
	c := r.job.Newest()
	return c != nil && slices.ContainsFunc(c.Parts, func(p CheckpointPart) bool { return p.Member == m.name && p.Boot == m.boot })
}

// newcomer reports whether member i wrote no part of the newest checkpoint while another member
// did. If a newcomer's setup fails or differs from the others', it is excluded and the job does not
// fail.
func (r *run) newcomer(i int) bool {
	return !r.proven(r.members[i]) && slices.ContainsFunc(r.members, r.proven)
}

// exclude permanently bars the process of member i from the job, and starts a recovery.
func (c *conductor) exclude(i int, reason string) {
	r := c.run
	r.rollback.excluded = appendNew(r.rollback.excluded, processID(Node{Name: r.members[i].name, Boot: r.members[i].boot}))
	c.lose(i, reason)
}

// Uses reports whether a node is a member of the job or holds a copy of a part of its newest
// checkpoint.
func (j *Job) Uses(node string) bool {
	c := j.Newest()
	return slices.Contains(j.Members, node) ||
		(c != nil && slices.ContainsFunc(c.Parts, func(p CheckpointPart) bool { return p.HeldBy(node) }))
}

// HeldBy reports whether a node has stored the part or its copy.
func (p *CheckpointPart) HeldBy(node string) bool { return p.Member == node || p.Partner == node }
