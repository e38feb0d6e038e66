package chaos

import (
	"slices"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// beginCut records that a member starts a cut. At the first member, it checks that all regions have
// reached the cut and that no event is in flight; at the others, that they cut at the same time.
func (j *jobTruth) beginCut(s *task, at sim.Time) {
	w := j.t.w
	j.t.taken++
	if j.cutting {
		if at != j.cutAt {
			w.fail("%s cuts at %v while others cut at %v", s.p.boot, at, j.cutAt)
		}
		return
	}
	w.user.noteHold(s.p) // a Hold and the cut that it allows may come in one iteration of the message loop
	// Only a job that is held or fenced at a cut, or rests just before its end, may cut there again,
	// to take a checkpoint.
	stays := j.wanted.heldAt[at] || j.wanted.hadFence(at) || at == lbts.ClosingTime(s.prog.End)
	if at < j.cutAt || (at == j.cutAt && !stays) {
		w.fail("%s cuts at %v after a cut at %v", s.p.boot, at, j.cutAt)
	}
	w.triggerAmbush()
	j.cutting = true
	j.cutAt = at
	j.completed = 0
	j.entities = j.count()
	j.reached(at, "the cut")
}

// reached checks that exactly the events before at have run, and that no event is in flight. It
// checks nothing while a member is missing.
func (j *jobTruth) reached(at sim.Time, what string) {
	w := j.t.w
	if !j.survey() {
		return
	}
	for i, list := range j.flights {
		for _, f := range list {
			// A frame without contents only lists removed entities, or tells how far members may run.
			if len(f.contents) > 0 {
				w.fail("%s at %v begins while batch %d of member %d is on the way to member %d", what, at, f.number, i/len(j.job.Members), i%len(j.job.Members))
			}
		}
	}
	for region, next := range j.eff {
		if next < at || j.ran[region] >= at {
			w.fail("%s at %v begins while region %d has run up to %v and has an event at %v", what, at, region, j.ran[region], next)
		}
	}
}

// count returns the number of entities of all members, or -1 if a member is missing.
func (j *jobTruth) count() (n int) {
	for _, s := range j.tasks {
		if s == nil {
			return -1
		}
		for _, x := range s.part.Stats() {
			n += x.Entities
		}
	}
	return n
}

// endCut records that a member has completed a cut. After the last member, it checks that the cut
// left the number of entities unchanged, unless a member was lost.
func (j *jobTruth) endCut(s *task) {
	w := j.t.w
	j.t.taken++
	if j.completed++; j.completed < len(j.job.Members) {
		return
	}
	j.closed = closure(len(j.job.Owner), s.part.Shape().Lookahead) // for a new map, or none
	j.cutting, j.adopting = false, ""
	j.t.cuts++
	if n := j.count(); !j.lost && n != j.entities {
		w.fail("%d entities before the cut at %v, %d after it at %s", j.entities, j.cutAt, n, s.p.boot)
	}
}

// parcels records in j.moving how many entities s sends to each other member at a cut.
func (j *jobTruth) parcels(s *task, parcels [][]byte) {
	n := len(j.job.Members)
	for m, data := range parcels {
		if m == s.me {
			continue
		}
		err := node.Moves(data, func(_ sim.EntityID, to int) {
			if j.job.Owner[to] == m {
				j.moving[s.me*n+m]++
			}
		})
		if err != nil {
			j.t.w.fail("%s made a parcel that cannot be read: %v", s.p.boot, err)
		}
	}
}

// arrived records that a member has accepted another member's parcel.
func (j *jobTruth) arrived(s *task, from int) {
	k := from*len(j.job.Members) + s.me
	j.t.migrated += uint64(j.moving[k])
	j.moving[k] = 0
}

// migrating reports whether entities or restore pieces are in flight.
func (j *jobTruth) migrating() bool {
	return slices.ContainsFunc(j.moving, func(n int) bool { return n > 0 })
}

// torn counts the kill of a host while a job's entities or restore pieces are in flight.
func (t *truth) torn(h *host, job *control.Job) {
	j := t.jobs[job.Epoch]
	n, m := len(j.job.Members), j.member(h.name)
	from, to := false, false
	for k, on := range j.moving {
		from, to = from || (on > 0 && k/n == m), to || (on > 0 && k%n == m)
	}
	if from {
		t.sources++
	}
	if to {
		t.targets++
	}
	if j.job.Restore != nil && j.restored < n {
		t.reads++
	}
}
