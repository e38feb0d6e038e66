package chaos

import (
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
)

// replog models a replicated log with the guarantees of hashicorp/raft, and no others. Each term
// has one leader. A partitioned leader believes that it leads until its lease ends, and a stopped
// leader until it learns otherwise. The next leader may commit or lose an old leader's proposals.
// Followers may lag.
type replog struct {
	w      *world
	r      *stream
	voters []int
	term   uint64
	leader int // -1 if there is none
	// weak is the time since which there has been no leader with a majority, or negative if there
	// is one.
	weak time.Duration
	// patience is the election timeout. It is drawn anew each time that the leader is lost.
	patience time.Duration
	// states[k] is the state after k commands.
	states  []*control.State
	answers []control.Answered
	// pending holds the uncommitted proposals of the current or the previous leader.
	pending []proposal
	// believes[i] is the term in which node i believes that it leads, or 0.
	believes []uint64
	// alone[i] is the time since which node i has lacked a majority, or negative if it has one.
	alone     []time.Duration
	elections int
	// advances counts the accepted commands, except those that log a job's account, which are
	// logged even without progress.
	advances uint64
}

type proposal struct {
	command control.Command
	by      int
	term    uint64
	// spread is set if the proposal has reached another voter.
	spread bool
}

func newReplog(w *world, seed uint64) *replog {
	l := &replog{w: w, r: newStream(seed, streamLog), leader: -1, states: []*control.State{{}}, answers: []control.Answered{{}}}
	for i, role := range w.settings.roles {
		if role != control.Works {
			l.voters = append(l.voters, i)
		}
		l.believes = append(l.believes, 0)
		l.alone = append(l.alone, -1)
	}
	l.patience = w.settings.election
	return l
}

// last returns the newest committed state.
func (l *replog) last() *control.State { return l.states[len(l.states)-1] }

// reaches reports whether node i is running and reaches a majority of the voters, counting itself.
func (l *replog) reaches(i int) bool {
	if !l.w.hosts[i].running() || !l.w.hosts[i].storesLog() {
		return false
	}
	n := 0
	for _, v := range l.voters {
		if v == i || (l.w.net.connected(i, v) && l.w.hosts[v].storesLog()) {
			n++
		}
	}
	return 2*n > len(l.voters)
}

// beat runs one heartbeat: it holds an election if one is due, makes deposed leaders step down, and
// lets followers catch up.
func (l *replog) beat() {
	now := l.w.now
	switch {
	case l.leader >= 0 && l.w.hosts[l.leader].p != nil && l.believes[l.leader] == l.term && l.reaches(l.leader):
		l.weak = -1
	case l.weak < 0:
		l.weak, l.patience = now, l.w.settings.election/2+l.r.in(0, l.w.settings.election)
	case now-l.weak > l.patience:
		l.elect()
	}
	for i := range l.believes {
		l.checkDeposed(i)
	}
	for i := range l.w.hosts {
		l.replicateTo(i)
	}
	l.w.after(l.w.settings.heartbeat, l.beat)
}

// checkDeposed makes node i step down once it learns that it was deposed, or its lease expires.
func (l *replog) checkDeposed(i int) {
	h := l.w.hosts[i]
	if l.believes[i] == 0 || !h.running() {
		return
	}
	h.ledAt = l.w.now
	deposed := l.believes[i] != l.term || l.leader != i
	if l.reaches(i) {
		l.alone[i] = -1
	} else if l.alone[i] < 0 {
		l.alone[i] = l.w.now
	}
	// Every majority includes a voter that knows the later term.
	learned := deposed && (l.reaches(i) || (l.leader >= 0 && l.w.net.connected(i, l.leader)))
	if learned || (l.alone[i] >= 0 && l.w.now-l.alone[i] > l.w.settings.lease) {
		l.stepDown(i)
	}
}

func (l *replog) stepDown(i int) {
	l.believes[i], l.alone[i] = 0, -1
	l.w.hosts[i].input(control.Follow{})
}

// elect makes a random voter that reaches a majority the leader, if there is such a voter.
func (l *replog) elect() {
	var able []int
	for _, v := range l.voters {
		if l.reaches(v) && l.w.hosts[v].p != nil {
			able = append(able, v)
		}
	}
	if len(able) == 0 {
		return
	}
	l.elections++
	l.w.disturbedAt = l.w.now
	l.term += 1 + uint64(l.r.n(2))
	l.leader, l.weak = pick(l.r, able...), -1
	l.w.note("log: %s leads in term %d", nodeName(l.leader), l.term)
	if l.believes[l.leader] != 0 {
		l.stepDown(l.leader)
	}
	l.inherit()
	term := l.term
	i := l.leader
	p := l.w.hosts[l.leader].p
	l.believes[i], p.ledAt = term, l.w.now
	// The new leader applies the whole log before it starts to lead.
	l.w.after(l.r.exp(l.w.settings.commit), func() {
		if p.over || l.believes[i] != term {
			return
		}
		l.catchUp(i)
		p.put(control.Lead{Term: term})
	})
}

// inherit commits a random prefix of the previous leader's pending proposals, and drops the rest.
// The prefix ends before any proposal that the new leader cannot have received.
func (l *replog) inherit() {
	list := l.pending
	l.pending = nil
	most := 0
	for most < len(list) && (list[most].spread || list[most].by == l.leader) {
		most++
	}
	for _, p := range list[:l.r.n(most+1)] {
		l.commit(p.command)
	}
}

// propose adds node i's command to the pending proposals, or drops it if i is not the current
// leader. The node is not notified of the outcome.
func (l *replog) propose(i int, c control.Command) {
	if l.believes[i] == 0 || l.believes[i] != l.term || l.leader != i {
		return
	}
	c.At = l.w.hosts[i].wallTime()
	p := proposal{command: c, by: i, term: l.term, spread: len(l.voters) == 1}
	for _, v := range l.voters {
		p.spread = p.spread || (v != i && l.w.net.connected(i, v))
	}
	l.pending = append(l.pending, p)
	l.w.after(l.r.exp(l.w.settings.commit), func() { l.complete(i, p.term) })
}

// complete commits the pending proposals once node i reaches a majority, retrying every heartbeat.
// It gives up if i is no longer the leader in term.
func (l *replog) complete(i int, term uint64) {
	if l.term != term || l.leader != i || len(l.pending) == 0 {
		return
	}
	if !l.reaches(i) {
		l.w.after(l.w.settings.heartbeat, func() { l.complete(i, term) })
		return
	}
	list := l.pending
	l.pending = nil
	for _, p := range list {
		l.commit(p.command)
	}
}

// user proposes a user's command, and reports whether there was a leader to accept it.
func (l *replog) user(c control.Command) bool {
	if l.leader < 0 || l.believes[l.leader] != l.term || !l.reaches(l.leader) {
		return false
	}
	l.propose(l.leader, c)
	return true
}

// commit appends a command to the log and applies it.
func (l *replog) commit(c control.Command) {
	data, err := control.MarshalCommand(c)
	if err != nil {
		l.w.fail("a command cannot be written: %v", err)
		return
	}
	if c, err = control.UnmarshalCommand(data); err != nil {
		l.w.fail("a command that was proposed is refused: %v", err)
		return
	}
	before := l.last()
	after, answer := before.Apply(l.w.mutant.logged(c, before))
	after = l.w.mutant.applied(before, after)
	if answer.Error == "" && (c.Team == nil || (c.Team.Charge == nil && c.Team.Form == nil)) {
		l.advances++
	}
	l.states, l.answers = append(l.states, after), append(l.answers, answer)
	l.w.note("log: %d %s %s", len(l.states)-1, c.Key, answer.Error)
	l.w.trace.fold(uint64(len(l.states)), uint64(len(data)))
	l.w.user.learned(answer, after == before)
	if c.Team != nil && c.Team.SetLimits != nil && after != before {
		l.w.user.limited(c.Team.SetLimits)
	}
	if c.Take != nil {
		l.w.checkTake(c.Take, answer)
	}
	if c.SetAside != nil && answer.Error == "" {
		l.w.checkSetAside(c.SetAside, before.Job(answer.Job), after.Job(answer.Job))
	}
	if after != before {
		l.w.checkKept(c, before, after)
	}
	l.w.checkTransition(before, after)
	l.w.checkShares(c.Key, before, after)
	for i := range l.w.hosts {
		l.w.after(l.r.exp(l.w.settings.replicate), func() { l.replicateTo(i) })
	}
}

// lastOf returns a job as the log has it or, if it is gone, last had it. It returns nil if there was
// no such job.
func (l *replog) lastOf(id string) *control.Job {
	for i := len(l.states) - 1; i >= 0 && control.IsJobID(id); i-- {
		if job := l.states[i].Job(id); job != nil {
			return job
		}
	}
	return nil
}

// replicateTo gives node i the committed commands that it lacks, unless i is dead, under a lag
// fault or not connected to a leader.
func (l *replog) replicateTo(i int) {
	h := l.w.hosts[i]
	if h.p == nil || h.lag > 0 || !h.storesLog() || h.p.applied == len(l.states)-1 {
		return
	}
	if i != l.leader && (l.leader < 0 || !l.w.net.connected(l.leader, i)) {
		return
	}
	l.catchUp(i)
}

// catchUp makes node i apply all committed commands, in one or more batches.
func (l *replog) catchUp(i int) {
	p := l.w.hosts[i].p
	for p.applied < len(l.states)-1 {
		step := 1
		if l.r.Bernoulli(0.5) {
			step = len(l.states) - 1 - p.applied
		}
		p.applied += step
		p.put(control.Applied{State: l.states[p.applied]})
	}
}

// died clears node i's belief that it leads, because its process has died.
func (l *replog) died(i int) {
	l.believes[i], l.alone[i] = 0, -1
}

// started gives a new process the state after a random prefix of the commands on its disk.
func (l *replog) started(p *process, durable int) {
	p.applied = l.r.n(durable + 1)
	data, err := control.MarshalState(l.states[p.applied])
	if err != nil {
		l.w.fail("a snapshot cannot be written: %v", err)
		return
	}
	state, err := control.UnmarshalState(data)
	if err != nil {
		l.w.fail("a snapshot cannot be read: %v", err)
		return
	}
	p.put(control.Applied{State: state})
}

func (l *replog) String() string {
	return fmt.Sprintf("term %d, leader %d, %d commands", l.term, l.leader, len(l.states)-1)
}
