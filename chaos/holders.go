package chaos

import (
	"cmp"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/holders"
	"github.com/simnode/simnode/internal/protocol/team"
)

// This file models the copies on nodes that are no members. They travel as requests between nodes
// do, outside the protocol: a transfer takes time, and fails if the nodes cannot talk for long.

const (
	// transferPatience is how long a process waits for a node that does not answer.
	transferPatience = time.Second
	transferRetry    = 50 * time.Millisecond
)

// transfer calls done once a transfer between p and another node has ended, which needs the disks
// of both, and a link at its start and end.
func (p *process) transfer(other *host, done func(reached bool)) {
	w := p.w
	deadline := w.now + transferPatience
	var attempt func()
	attempt = func() {
		peer, pause := other.p, transferRetry
		isLinked := w.net.connected(p.i, other.i)
		if isLinked {
			pause = min(scaled(w.work.exp(w.settings.sync), max(p.diskSlow, other.diskSlow)), maxSliceTime)
		}
		p.later(pause, func() {
			switch {
			case isLinked && other.p == peer && w.net.connected(p.i, other.i):
				done(true)
			case w.now >= deadline:
				done(false)
			default:
				attempt()
			}
		})
		w.snipe()
	}
	attempt()
}

// since returns the numbers of a chain from base on.
func since(chain []uint64, base uint64) []uint64 {
	return slices.DeleteFunc(slices.Clone(chain), func(n uint64) bool { return n < base })
}

// copyTo asks one node after another to copy a part, with the increments in chain, from p. It calls
// done with the first node that succeeds, or with "". Like a real holder, a node accepts no damaged
// data.
func (p *process) copyTo(nodes []control.Node, key partKey, root string, chain []uint64, done func(holder string)) {
	if len(nodes) == 0 {
		done("")
		return
	}
	e, h := p.exec, p.w.hosts[p.w.byName(nodes[0].Name)]
	p.transfer(h, func(reached bool) {
		if reached && h.storesCheckpoints() && !h.p.draining && p.disk.good(key, root, chain) == nil {
			h.disk.take(p.disk, key.job, key.part, chain)
			h.p.exec.startMending()
			done(h.name)
			return
		}
		e.choice.Failed(nodes[0], p.w.now)
		if e.refused == nil {
			e.refused = map[string]time.Duration{}
		}
		e.refused[h.name] = p.w.now
		p.copyTo(nodes[1:], key, root, chain, done)
	})
}

// findHolder has the part of a job's only member copied to another node, if there is one.
func (s *task) findHolder(v *saving) {
	p, w := s.p, s.p.w
	nodes := p.exec.choice.Next(p.exec.state.Job(s.job.ID), p.name, w.gossip.view(p.i), w.now)
	steady := p.steadyHolders()
	chain := append(since(s.chain, v.part.base), v.key.number)
	p.copyTo(nodes, v.key, v.part.root, chain, func(holder string) {
		if s.gone || v.over {
			return
		}
		steady = slices.DeleteFunc(steady, p.wasRefusedLately)
		if holder == "" && len(steady) > 0 && len(nodes) < holders.MostTried {
			w.fail("part %d of checkpoint %d has no copy, though %s is steady", v.key.part, v.key.number, steady[0])
		}
		v.holder, v.copied = holder, true
		s.saved(v)
		w.snipe()
	})
}

// steadyHolders lists the other nodes that p has reached for long enough to know of them, and of
// which it has heard nothing bad. A part may stay without a copy only if they all fail.
func (p *process) steadyHolders() (names []string) {
	w := p.w
	for i, h := range w.hosts {
		linked := w.truth.well[p.i][i]
		isSteady := h != p.host && linked >= 0 && w.now-linked > 2*w.settings.gossipEvery
		isWilling := !w.gossip.draining[p.i][i] && !w.gossip.leaving[p.i][i]
		isHealthy := w.gossip.health[p.i][i] == control.Health{} && w.gossip.health[p.i][p.i] == control.Health{}
		if isSteady && isWilling && isHealthy && !p.wasRefusedLately(h.name) {
			names = append(names, h.name)
		}
	}
	return names
}

func (p *process) wasRefusedLately(node string) bool {
	at, ok := p.exec.refused[node]
	return ok && p.w.now-at < holders.Pause
}

// startMending lets a process that has parts give a second copy to those that have lost one.
func (e *executor) startMending() {
	if !e.mends {
		e.mends = true
		e.mend(nil)
	}
}

// mend has a copy made of the first part that has lacked its second copy in this round and in the
// last. It then schedules the next round.
func (e *executor) mend(seen []team.MoveCopy) {
	p, w := e.p, e.w
	var gaps []team.MoveCopy
	again := func() { p.later(w.settings.config.ArchiveAfter, func() { e.mend(gaps) }) }
	for _, job := range cmp.Or(e.state, new(control.State)).Jobs {
		if job.Phase.Ended() || job.Newest() == nil {
			continue
		}
		for _, gap := range holders.Gaps(job, p.name, w.gossip.view(p.i)) {
			if slices.Contains(seen, gap) {
				e.fill(job, gap, again)
				return
			}
			gaps = append(gaps, gap)
		}
	}
	again()
}

func (e *executor) fill(job *control.Job, gap team.MoveCopy, done func()) {
	p, w := e.p, e.w
	c := job.Newest()
	part := &c.Parts[gap.Part]
	nodes := e.choice.Further(job, gap.Part, p.name, w.gossip.view(p.i), w.now)
	p.copyTo(nodes, partKey{job.ID, c.Number, gap.Part}, part.Root, since(c.Chain, part.Base), func(holder string) {
		if holder != "" {
			gap.To = holder
			w.user.ask(control.Command{Team: &team.Command{MoveCopy: &gap}}, nil)
		}
		done()
	})
}

// pruneCopies removes what the retained checkpoints do not need from a member, and from the running
// nodes that hold no part of them.
func (w *world) pruneCopies(member *host, job string, newest uint64, kept []control.Checkpoint) {
	member.disk.prune(job, newest, control.Needed(kept))
	now := w.log.last().Job(job)
	if now == nil || now.Newest() == nil {
		return
	}
	for _, h := range w.hosts {
		if h.running() && !slices.Contains(now.Members, h.name) {
			needed := append(control.Needed(holders.HeldBy(now, h.name)), now.Newest().Chain...)
			h.disk.prune(job, now.Newest().Number, needed)
		}
	}
}
