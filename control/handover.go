package control

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/loadbalance"
)

// handOver is what a coordinator knows of a planned change of members.
type handOver struct {
	// answered is when each process that is not a member last said that it is idle, by bootOf; never iterated.
	answered map[string]time.Duration
	pinged   time.Duration
	// movers are the nodes that are to join or leave. They were first seen at since and last changed at changed.
	movers         []string
	since, changed time.Duration
	// due asks for the checkpoint, stored says that it is committed, and next is the epoch that starts from it.
	due, stored bool
	next        *Recover
	// failures counts the checkpoints that could not be stored for these movers.
	failures  int
	notBefore time.Duration
}

// backOff doubles a delay n times, up to a limit.
func backOff(d time.Duration, n int) time.Duration { return d << min(max(n, 0), 8) }

// draining lists the members that want to give up their regions.
func (c *Coordinator) draining() (names []string) {
	for _, n := range c.nodes {
		if n.Draining && n.Able() && c.run.find(n.Name) >= 0 {
			names = append(names, n.Name)
		}
	}
	return names
}

// candidates lists the nodes that are not members and that the job has a use for.
func (c *Coordinator) candidates() []Node {
	r := c.run
	policy, _ := loadbalance.ParsePolicy(r.job.Spec.Balance) // checked at submission
	if (policy.Mode == loadbalance.Off || len(r.members) >= r.job.RegionLimit()) && len(c.draining()) == 0 {
		return nil
	}
	return slices.DeleteFunc(r.job.Takers(c.nodes), func(n Node) bool { return r.find(n.Name) >= 0 })
}

// movers returns the nodes that are to join and to leave; none if a hand-over would achieve nothing. A node joins only
// if it answers: gossip also vouches for nodes that this coordinator cannot reach, or that have yet to read the log.
func (c *Coordinator) movers() (joining, leaving []string) {
	r := c.run
	for _, n := range c.candidates() {
		if at, ok := r.handOver.answered[bootOf(n)]; ok && c.clock.now-at < c.cfg.SilentAfter {
			joining = append(joining, n.Name)
		}
	}
	leaving = c.draining()
	if r.job.RegionLimit() == 1 || len(leaving) == len(r.members)+len(joining) {
		return nil, nil
	}
	return joining, leaving
}

// watchMovers pings the candidates and decides whether a hand-over is due.
func (c *Coordinator) watchMovers() {
	h, now := &c.run.handOver, c.clock.now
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
		h.movers, h.changed, h.failures, h.notBefore = movers, now, 0, 0
	}
	if len(h.movers) == 0 || now < h.notBefore {
		h.due = false
		return
	}
	wait := c.cfg.GatherFor / 2
	if len(leaving) == 0 {
		// A node that fails whenever it gets work must not keep stopping the job.
		steadiest := slices.MinFunc(joining, func(a, b string) int { return c.strikes[a] - c.strikes[b] })
		wait = backOff(c.cfg.GatherFor, c.strikes[steadiest]-1)
	}
	h.due = now-h.changed >= wait || now-h.since >= 10*wait
}

// handOverDue reports whether the next checkpoint is one to hand over from.
func (r *run) handOverDue() bool {
	return r.handOver.due && (r.job.Phase == Running || r.job.Phase == Paused)
}

// heldForHandOver reports whether the run must stay at its last cut, since the next epoch starts there.
func (r *run) heldForHandOver() bool {
	return r.saves.open != nil && r.saves.open.handOver || r.handOver.next != nil
}

// postponeHandOver lets the job run on after a hand-over that could not be stored.
func (c *Coordinator) postponeHandOver() {
	h := &c.run.handOver
	h.due, h.notBefore = false, c.clock.now+backOff(c.cfg.RetryAfter, h.failures)
	h.failures++
}

// handingOver proposes the next epoch once its checkpoint is committed, and reports whether this one is over.
func (c *Coordinator) handingOver() bool {
	r := c.run
	h := &r.handOver
	if h.stored {
		h.stored = false
		if h.next = c.planHandOver(); h.next == nil {
			c.postponeHandOver()
			return false
		}
		c.note(Info, fmt.Sprintf("handing over at %v: %d regions on %s", h.next.Restore.At, len(h.next.Owner), strings.Join(h.next.Members, ", ")), "job", r.job.ID)
	}
	if h.next != nil {
		c.propose(fmt.Sprintf("hand-over/%s/%d", r.job.ID, r.job.Epoch), Command{Recover: h.next})
	}
	return h.next != nil
}

// planHandOver returns the next epoch, or nil if the hand-over is no longer wanted or a member is in doubt.
func (c *Coordinator) planHandOver() *Recover {
	r := c.run
	joining, leaving := c.movers()
	able := slices.DeleteFunc(ableOf(c.nodes), func(n Node) bool {
		if i := r.find(n.Name); i >= 0 {
			return n.Boot != r.members[i].boot
		}
		return !slices.Contains(joining, n.Name)
	})
	if len(joining)+len(leaving) == 0 || len(able) < len(r.members)+len(joining) || r.job.Phase == Stopping || r.failure != nil {
		return nil
	}
	from := r.job.Newest()
	restore, missing := sourcesOf(r.job, from, able, nil, patience{})
	if missing != nil {
		return nil
	}
	return nextEpoch(r.job, able, from, restore, r.job.regionsFor)
}

// proven reports whether a member's process has run the job before: it wrote a part of the newest checkpoint.
func (r *run) proven(m member) bool {
	c := r.job.Newest()
	return c != nil && slices.ContainsFunc(c.Parts, func(p CheckpointPart) bool { return p.Member == m.name && p.Boot == m.boot })
}

// newcomer reports whether member i is new to a job that other members have run. If it cannot set the job up as they
// do, it is at fault and not the job.
func (r *run) newcomer(i int) bool {
	return !r.proven(r.members[i]) && slices.ContainsFunc(r.members, r.proven)
}

// exclude has the job go on without the process of member i, for good.
func (c *Coordinator) exclude(i int, reason string) {
	r := c.run
	r.losing.excluded = appendNew(r.losing.excluded, bootOf(Node{Name: r.members[i].name, Boot: r.members[i].boot}))
	c.lose(i, reason)
}

// Uses reports whether a node is a member of the job or holds a copy of a part of its newest checkpoint.
func (j *Job) Uses(node string) bool {
	c := j.Newest()
	return slices.Contains(j.Members, node) ||
		c != nil && slices.ContainsFunc(c.Parts, func(p CheckpointPart) bool { return p.HeldBy(node) })
}

// HeldBy reports whether a node has stored the part or its copy.
func (p *CheckpointPart) HeldBy(node string) bool { return p.Member == node || p.Partner == node }
