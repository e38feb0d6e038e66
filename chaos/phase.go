package chaos

import (
	"slices"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
)

// phase is what a job is doing at the moment when a process is killed.
type phase int

const (
	inRunning phase = iota
	inCut
	inWriting
	inCopying
	inCommitting
	inRestoring
	inMigrating // entities are in flight between members, at a cut or in a restore
	phases
)

// role is the role that a killed process has in the job.
type role int

const (
	plainNode role = iota
	coordinatorNode
	partnerNode // the partner of a dead member
	recorderNode
	roles
)

func (p phase) String() string {
	return [phases]string{"running", "cut", "writing", "copying", "committing", "restoring", "migrating"}[p]
}

func (r role) String() string {
	return [roles]string{"a plain node", "the coordinator", "the partner of a dead node", "the recorder"}[r]
}

// Kills counts killed processes by their role and by the job's phase.
type Kills [roles][phases]uint64

// Each calls f for every pair of role and phase.
func (k *Kills) Each(f func(role, phase string, n uint64)) {
	for r := range k {
		for p, n := range k[r] {
			f(role(r).String(), phase(p).String(), n)
		}
	}
}

// phase returns a job's phase. It returns false if the job has no members at present, or one of
// them has not yet started to set it up.
func (w *world) phase(job *control.Job) (phase, bool) {
	if !job.Active() {
		return 0, false
	}
	j := w.truth.jobs[job.Epoch]
	switch {
	case j == nil || slices.Contains(j.procs, nil):
		return 0, false
	case j.migrating():
		return inMigrating, true
	case job.Restore != nil && j.restored < len(job.Members):
		return inRestoring, true
	case j.cutting:
		return inCut, true
	}
	writing := false
	copying := false
	all := true
	for _, s := range j.tasks {
		if s == nil || s.open == nil {
			all = false
			continue
		}
		writing = writing || !s.open.own
		copying = copying || (s.open.own && !s.open.copied)
		all = all && s.open.reported
	}
	switch {
	case all:
		return inCommitting, true
	case copying:
		return inCopying, true
	case writing:
		return inWriting, true
	}
	return inRunning, true
}

// rolesOf returns the roles that a host has in a job.
func (w *world) rolesOf(h *host, job *control.Job) (list []role) {
	if w.log.leader == h.i {
		list = append(list, coordinatorNode)
	}
	n := len(job.Members)
	m := slices.Index(job.Members, h.name)
	if m < 0 {
		return list
	}
	if m == job.Recorder {
		list = append(list, recorderNode)
	}
	if of := w.member(job, (m+n-1)%n); n > 1 && (of.p == nil || of.p.boot != job.Boots[(m+n-1)%n]) {
		list = append(list, partnerNode)
	}
	if len(list) == 0 {
		list = append(list, plainNode)
	}
	return list
}

func (w *world) member(job *control.Job, m int) *host { return w.hosts[w.byName(job.Members[m])] }

// killed counts a process that is about to be killed, under each of its roles in each job, and that
// job's phase.
func (w *world) killed(h *host) {
	for _, job := range w.log.last().Jobs {
		p, ok := w.phase(job)
		if s := w.shooting; s != nil && s.job == job.ID {
			p, ok = s.phase, true // the first of two kills has changed the phase
		}
		if !ok {
			continue
		}
		for _, r := range w.rolesOf(h, job) {
			w.truth.kills[r][p]++
		}
		w.killedOnDuty(h, job)
		if p == inMigrating {
			w.truth.torn(h, job)
		}
	}
}

// sniper waits until any job is in a phase, and then kills a process that has a given role in it.
type sniper struct {
	role  role
	phase phase
	fault *fault
	// job is the job that it has shot at.
	job string
	// forcedRestore is set once a process has been killed to force a restore.
	forcedRestore bool
	// shotSummingMember is set once a process has been killed for the values in its sums.
	shotSummingMember bool
}

// awaited is an action that runs when any job reaches a phase.
type awaited struct {
	phase phase
	do    func()
}

// await schedules do to run once: when a job reaches the phase when, or after atMost if that
// comes first.
func (w *world) await(when phase, atMost time.Duration, do func()) {
	a := &awaited{when, do}
	w.awaited = append(w.awaited, a)
	w.after(atMost, func() { w.come(a) })
}

func (w *world) come(a *awaited) {
	if i := slices.Index(w.awaited, a); i >= 0 {
		w.awaited = slices.Delete(w.awaited, i, i+1)
		a.do()
	}
}

// snipe is called wherever the phase of a job may have changed.
func (w *world) snipe() {
	if len(w.snipers)+len(w.awaited) == 0 {
		return
	}
	for _, job := range w.log.last().Jobs {
		if now, ok := w.phase(job); ok {
			w.snipeAt(job, now)
		}
	}
}

// snipeAt schedules the actions that wait for the phase that a job is in and, each with some
// probability, the snipers that do.
func (w *world) snipeAt(job *control.Job, now phase) {
	for _, a := range w.awaited {
		if a.phase == now {
			w.after(0, func() {
				if now, ok := w.phase(w.log.lastOf(job.ID)); ok && now == a.phase {
					w.come(a)
				}
			})
		}
	}
	saved := job.Newest() != nil
	for _, s := range slices.Clone(w.snipers) {
		if s.phase == inRestoring && now == inRunning {
			w.forceRestore(s, job)
		}
		if s.phase != now || (s.fault.saved && !saved) || !w.shots.Bernoulli(0.4) {
			continue
		}
		w.after(0, func() { w.shoot(s, w.log.lastOf(job.ID)) })
	}
}

// forceRestore may kill a random member of a job that has a checkpoint, to cause the restore that
// sniper s waits for. It does so at most once per sniper.
func (w *world) forceRestore(s *sniper, job *control.Job) {
	if s.forcedRestore || job.Newest() == nil || !w.shots.Bernoulli(0.2) {
		return
	}
	s.forcedRestore = true
	h := w.member(job, w.shots.n(len(job.Members)))
	w.after(0, func() {
		if h.p == nil {
			return
		}
		w.note("SHOT: %s, to have a checkpoint restored", h.name)
		w.after(w.shots.in(10*time.Millisecond, time.Second), w.crash(h, s.fault))
	})
}

// shoot kills a process with the sniper's role, if the job is still in the sniper's phase. For
// partnerNode, it kills a member and then its partner. The processes restart later.
func (w *world) shoot(s *sniper, job *control.Job) {
	now, ok := w.phase(job)
	if !ok || now != s.phase || !slices.Contains(w.snipers, s) {
		return
	}
	n := len(job.Members)
	var targets []*host
	switch s.role {
	case coordinatorNode:
		if w.log.leader >= 0 {
			targets = append(targets, w.hosts[w.log.leader])
		}
	case recorderNode:
		targets = append(targets, w.member(job, job.Recorder))
	case partnerNode:
		if n > 1 {
			m := w.shots.n(n)
			targets = append(targets, w.member(job, m), w.member(job, (m+1)%n))
		}
	case plainNode:
		// The coordinator's node sends its parcels first, so a shot at once would seldom hit a sender.
		needsSender := s.phase == inMigrating && w.shots.Bernoulli(0.7)
		for m := range n {
			if needsSender && slices.Max(w.truth.jobs[job.Epoch].moving[m*n:(m+1)*n]) <= 0 {
				continue
			}
			if h := w.member(job, m); slices.Equal(w.rolesOf(h, job), []role{plainNode}) {
				targets = append(targets, h)
			}
		}
		if len(targets) > 1 {
			targets = []*host{pick(w.shots, targets...)}
		}
	}
	if len(targets) == 0 || slices.ContainsFunc(targets, func(h *host) bool { return h.p == nil }) {
		return
	}
	w.snipers = slices.DeleteFunc(w.snipers, func(x *sniper) bool { return x == s })
	w.shooting, s.job = s, job.ID
	defer func() { w.shooting = nil }()
	for _, h := range targets {
		w.note("SHOT: %s (%s in %s of %s)", h.name, s.role, s.phase, job.ID)
		end := w.crash(h, s.fault)
		w.after(s.fault.lasts, end)
	}
}
