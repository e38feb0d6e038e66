package chaos

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/protocol/control"
)

// checkTransition checks a transition of the replicated state: the jobs that ended, new epochs and
// commits.
func (w *world) checkTransition(before, after *control.State) {
	w.checkQueueMoves(before, after)
	for _, job := range after.Jobs {
		was := before.Job(job.ID)
		if !job.Phase.Ended() || was == nil || was.Phase.Ended() {
			continue
		}
		x := w.user.of(job)
		if x == nil {
			w.fail("%s ended, which nobody wants", job.ID)
			return
		}
		switch {
		case w.checkRefusal(job, x):
			w.failed++
		case job.Phase == control.Failed:
			w.failed++
			w.checkFailed(job, x)
		case !x.isSweep():
			w.checkDone(job, x)
		}
		w.checkLeft(was, job, x)
		x.done = !w.user.followUp(x, job)
	}
	w.checkNewEpoch(before, after)
	w.checkCommit(before, after)
	w.checkResumable(after)
}

// checkCommit checks that every part of a newly committed checkpoint is durable on both its member
// and that member's partner, except on a disk that a fault has damaged. If the job has instead
// fallen back to an older checkpoint, it calls checkFallback.
func (w *world) checkCommit(before, after *control.State) {
	for _, job := range after.Jobs {
		was, n := before.Job(job.ID), job.Newest()
		if was == nil || n == nil || (was.Newest() != nil && was.Newest().Number == n.Number) {
			continue
		}
		if old := was.Newest(); old != nil && job.Restore != nil && job.Restore.Number == n.Number && job.Epoch != was.Epoch {
			w.checkFallback(job, old)
			continue
		}
		w.truth.commits++
		w.archive.committed(job.ID, n.Number)
		if old := was.Newest(); old != nil && (n.Number < old.Number || n.At < old.At || n.Epoch < old.Epoch) {
			w.fail("checkpoint %d at %v of epoch %d is committed after %d at %v of epoch %d", n.Number, n.At, n.Epoch, old.Number, old.At, old.Epoch)
		}
		for i := range n.Parts {
			p := &n.Parts[i]
			for _, name := range []string{p.Member, p.Partner} {
				if name == "" {
					continue
				}
				d := w.hosts[w.byName(name)].disk
				key := partKey{job.ID, n.Number, i}
				err := d.good(key, p.Root, n.Chain)
				if err == nil && !d.parts[key].synced {
					err = errors.New("it is not durable")
				}
				if err != nil && !d.damagedByFault {
					w.fail("checkpoint %d is committed, and part %d on %s is not good: %v", n.Number, i, name, err)
				}
			}
			if len(job.Members) > 1 && p.Partner == "" {
				w.fail("checkpoint %d is committed, and part %d has no copy", n.Number, i)
			}
		}
	}
}

// checkFallback checks that a job fell back to an older checkpoint only because the newest one was
// unreadable.
func (w *world) checkFallback(job *control.Job, newest *control.Checkpoint) {
	if w.readable(job, newest) {
		w.fail("checkpoint %d of %s is given up for %d, and good copies of all of its parts are there", newest.Number, job.ID, job.Restore.Number)
	}
	w.lost++
}

// hadToFail reports whether a job had to fail because each of its checkpoints has a part
// without a good copy.
func (w *world) hadToFail(job *control.Job) bool {
	if job.Newest() == nil || !strings.Contains(job.Reason, diagnosis.NoGoodCopyMark) {
		return false
	}
	return !slices.ContainsFunc(job.Checkpoints, func(c control.Checkpoint) bool { return w.readable(job, &c) })
}

// readable reports whether every part of a checkpoint has a good copy, either in the archive or on
// a steady node, whichever doubtful node is avoided.
func (w *world) readable(job *control.Job, c *control.Checkpoint) bool {
	needed := func(node string) bool { return !w.readableWithout(node, job, c) }
	return !slices.ContainsFunc(append(w.doubtful(), ""), needed)
}

// steady reports whether a host has been running and connected to the leader for more than twice
// maxUnheard.
func (w *world) steady(h *host) bool {
	since := w.truth.well[max(w.log.leader, 0)][h.i]
	return h.running() && since >= 0 && w.now-since > 2*maxUnheard
}

func (w *world) readableWithout(avoided string, job *control.Job, c *control.Checkpoint) bool {
	for i := range c.Parts {
		there := w.archive.good(job.ID, c, i)
		for _, name := range []string{c.Parts[i].Member, c.Parts[i].Partner} {
			if name == "" || name == avoided {
				continue
			}
			h := w.hosts[w.byName(name)]
			if w.steady(h) && h.disk.good(partKey{job.ID, c.Number, i}, c.Parts[i].Root, c.Chain) == nil {
				there = true
			}
		}
		if !there {
			return false
		}
	}
	return true
}

// checkNewEpoch counts a job's new epoch by its cause, and checks it if it is a handover.
func (w *world) checkNewEpoch(before, after *control.State) {
	for _, job := range after.Jobs {
		was := before.Job(job.ID)
		switch {
		case was == nil || was.Epoch == 0 || was.Epoch == job.Epoch:
		case was.Away || job.Recoveries > was.Recoveries:
			w.recoveries++
		case job.Hop > was.Hop:
			w.widenings++
		default:
			w.checkHandover(was, job)
		}
	}
}

// checkFailed checks that a job failed only because its model fails, or because none of its
// checkpoints is readable.
func (w *world) checkFailed(job *control.Job, x *wanted) {
	if job.Result != nil {
		w.checkModelFailure(job, x)
		return
	}
	if w.hadToFail(job) {
		w.surrendered++
		return
	}
	w.fail("%s failed without need: %s", job.ID, job.Reason)
}

// checkModelFailure compares a job whose model failed with the reference.
func (w *world) checkModelFailure(job *control.Job, x *wanted) {
	o, ref := w.outcomeOf(job, x)
	if o == nil {
		return
	}
	switch {
	case ref.failure == nil:
		w.fail("%s failed (%s), the undisturbed run does not", job.ID, job.Reason)
	case job.Reason != ref.failure.Error():
		w.fail("%s failed with %q, the undisturbed run with %q", job.ID, job.Reason, ref.failure.Error())
	case o.Seen != ref.below(ref.failure.Time):
		w.fail("%s failed at %v with %d observations before, the undisturbed run had %d", job.ID, ref.failure.Time, o.Seen, ref.below(ref.failure.Time))
	}
}

// checkDone compares a finished job with the reference.
func (w *world) checkDone(job *control.Job, x *wanted) {
	if job.Result == nil || job.Away { // a resumed job may still have its earlier result
		if !x.stopped || (job.Epoch != 0 && !job.Away && !x.endedAside) {
			w.fail("%s is done without a result: %s", job.ID, job.Reason)
		}
		return
	}
	o, ref := w.outcomeOf(job, x)
	if o == nil {
		return
	}
	w.checkLastCheckpoint(job, x, o, ref)
	switch {
	case o.How == control.EndInterrupted && !x.stopped:
		w.fail("%s was interrupted at %v, though nobody stopped it", job.ID, o.End)
		return
	case o.Uneven:
		if want := ref.below(o.End); o.Seen != want {
			w.fail("%s stopped at %v with %d observations, the undisturbed run had %d", job.ID, o.End, o.Seen, want)
		}
		return
	case o.How == control.EndInterrupted:
		var err error
		if ref, err = runProgram(x.program, o.End, x.trace, x.journal(), nil); err != nil {
			w.fail("%v", err)
			return
		}
	case ref.failure == nil && (o.How == control.EndStopped) != ref.stopped:
		w.fail("%s ended at %v by %v, the undisturbed run at %v (stopped by an entity: %t)", job.ID, o.End, o.How, ref.end, ref.stopped)
		return
	}
	if ref.failure != nil {
		w.fail("%s is done, the undisturbed run fails: %v", job.ID, ref.failure)
		return
	}
	got := fmt.Sprintf("digest %016x, %d events (%d dropped), %d entities, results %s, %d observations up to %v", o.Digest, o.Events, o.Dropped, o.Entities, o.Results, o.Seen, o.End)
	want := fmt.Sprintf("digest %016x, %d events (%d dropped), %d entities, results %s, %d observations up to %v", ref.digest, ref.events, ref.dropped, ref.entities, ref.results, len(ref.obs), ref.end)
	if got != want {
		w.fail("%s ended with %s; the undisturbed run with %s", job.ID, got, want)
	}
}

func (w *world) outcomeOf(job *control.Job, x *wanted) (*outcome, *reference) {
	o := &outcome{}
	if err := json.Unmarshal(job.Result, o); err != nil {
		w.fail("result of %s: %v", job.ID, err)
		return nil, nil
	}
	ref, err := w.referenceOf(x)
	if err != nil {
		w.fail("%v", err)
		return nil, nil
	}
	return o, ref
}

// maxUnheard is how long a running, reachable node may remain unheard, since links and pings take
// time.
const maxUnheard = 2 * time.Second

// checkNote checks a coordinator's note that a node is lost, and ignores other notes. The node must
// have been silent for long enough, and must not have been running, reachable and yet unheard for
// more than maxUnheard.
func (t *truth) checkNote(p *process, n control.Note) {
	text := n.Text
	name, rest, _ := strings.Cut(strings.TrimPrefix(text, "node "), " ")
	m := t.w.byName(name)
	if m < 0 || !strings.Contains(rest, diagnosis.LostMark) || !strings.Contains(rest, diagnosis.RollBackMark) {
		return
	}
	now, cfg := t.w.now, &t.w.settings.config
	job := t.w.log.lastOf(n.Fields[slices.Index(n.Fields, "job")+1])
	silent := now - t.w.user.of(job).heard[p.i][m]
	least := scaled(cfg.LostAfter, 1/p.rate) - scaled(cfg.SilentAfter, float64(p.clockJumps)/p.rate)
	if silent < least-t.w.settings.tick {
		t.w.fail("%s calls %s lost, which it heard %v ago: %s", p.boot, name, silent, text)
	}
	if since := t.well[p.i][m]; since >= 0 && min(now-since, silent) > maxUnheard {
		t.w.fail("%s calls %s lost, which has run and been reachable for %v: %s", p.boot, name, now-since, text)
	}
}
