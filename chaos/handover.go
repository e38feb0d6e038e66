package chaos

import (
	"slices"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

// moves counts planned membership changes; see Counts.
type moves struct{ handovers, joined, drained, upsets uint64 }

// drawCapacities draws the delay before a handover and, for some seeds, a different capacity for
// one node.
func (s *settings) drawCapacities(r *stream) {
	s.config.GatherFor = pick(r, 20*time.Millisecond, 200*time.Millisecond, time.Second)
	if r.Bernoulli(0.2) {
		s.capacities = map[int]float64{r.n(len(s.roles)): pick(r, 0.5, 2, 3)}
	}
}

// drawMoves draws nodes that join and drain, some simultaneously, and faults during the handovers.
func (p *plan) drawMoves(r *stream, s *settings, window time.Duration) {
	if !r.Bernoulli(0.4) {
		return
	}
	at := r.in(0, window)
	for range 1 + r.n(4) {
		at = pick(r, at, r.in(0, window))
		p.faults = append(p.faults, fault{kind: pick(r, drain, drain, join), at: at, a: r.n(len(s.roles)), lasts: r.in(time.Second, 6*time.Second)})
		if r.Bernoulli(0.5) {
			p.faults = append(p.faults, fault{kind: pick(r, upset, unseat), at: at, a: r.n(len(s.roles)+1) - 1, by: 3 * time.Second, lasts: r.in(time.Second/2, 2*time.Second)})
		}
	}
}

func (p *plan) joinsLater(node int) bool {
	return slices.ContainsFunc(p.faults, func(f fault) bool { return f.kind == join && f.a == node })
}

// revive starts a process unless the host has one, running or stopped.
func (h *host) revive() {
	if h.p == nil {
		h.start()
	}
}

// move implements cause for the faults that drawMoves draws.
func (w *world) move(h *host, f *fault) (end func()) {
	switch f.kind {
	case join:
		h.revive()
	case drain:
		return w.drain(h, f)
	case upset, unseat:
		w.when(w.inHandover, w.now+f.by, func() {
			// Strike at any time between the cut and the restore.
			w.after(w.shots.in(0, 2*(w.settings.sync+w.settings.commit)), func() {
				w.moves.upsets++
				if f.kind == unseat {
					w.log.elect()
				} else if end := w.crash(h, f); end != nil {
					w.after(f.lasts, end)
				}
			})
		})
	}
	return nil
}

// when polls holds, and calls do once it returns true, unless the deadline comes first.
func (w *world) when(holds func() bool, deadline time.Duration, do func()) {
	switch {
	case w.now >= deadline:
	case holds():
		do()
	default:
		w.after(10*time.Millisecond, func() { w.when(holds, deadline, do) })
	}
}

// inHandover reports whether any job is held for a handover.
func (w *world) inHandover() bool {
	return slices.ContainsFunc(activeJobs(w.log.last()), func(job *control.Job) bool {
		return w.statusOf(job).HandingOver
	})
}

// drain marks h's process as draining, and kills it if the jobs stop using it while the fault
// lasts. The returned function ends the draining, and restarts the node if it is dead.
func (w *world) drain(h *host, f *fault) func() {
	p := h.p
	if p == nil {
		return nil
	}
	p.draining = true
	used := false
	w.when(func() bool {
		jobs := activeJobs(w.log.last())
		if len(jobs) == 0 || h.p != p {
			return false
		}
		isUsed := slices.ContainsFunc(jobs, func(job *control.Job) bool {
			return job.Uses(h.name) || slices.Contains(job.Nodes(), h.name)
		})
		used = used || isUsed
		return used && !isUsed
	}, w.now+f.lasts, func() {
		w.moves.drained++
		w.crash(h, f)
	})
	return func() {
		p.draining = false
		h.revive()
	}
}

// checkHandover checks that a handover changes the members, and that no member of the previous
// epoch holds a bound beyond the time from which the new epoch resumes.
func (w *world) checkHandover(was, job *control.Job) {
	w.moves.handovers++
	for _, name := range job.Members {
		if !slices.Contains(was.Members, name) {
			w.moves.joined++
		}
	}
	if slices.Equal(was.Members, job.Members) {
		w.fail("%s was handed over to the members that it had: %v", job.ID, job.Members)
	}
	at := sim.Time(0)
	if job.Restore != nil {
		at = job.Restore.At
	}
	for _, h := range w.hosts {
		if h.p == nil {
			continue
		}
		if a := h.p.agent.Status(); a.Epoch == was.Epoch && slices.Max(a.Held) > at {
			w.fail("%s was handed over at %v, but %s was allowed to run to %v", job.ID, at, h.name, slices.Max(a.Held))
		}
	}
}
