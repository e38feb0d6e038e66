package chaos

import (
	"fmt"
	"runtime/debug"
	"slices"
	"time"
)

// world is a cluster, with all that happens to it.
type world struct {
	seed       uint64
	settings   *settings
	plan       *plan
	mutant     *Mutant
	references *references

	now    time.Duration
	agenda agenda
	trace  trace
	buffer []byte
	work   *stream

	hosts   []*host
	net     *network
	log     *replog
	gossip  *gossip
	user    *user
	truth   *truth
	archive *archive

	// healed is when all faults are over, negative before they have begun.
	healed time.Duration

	// snipers wait to kill somebody; shots decides for them.
	snipers []*sniper
	shots   *stream
	// shooting is the one that kills now.
	shooting *sniper
	// awaited is what else waits for a phase.
	awaited []*awaited

	// ambushes is how many more cuts or ends bring about an election.
	ambushes int

	moves moves

	steps uint64
	// recoveries count epochs that a job began after the loss of a member, failed the jobs that failed as
	// their model does.
	recoveries, failed uint64
	// widenings counts the epochs that began after a jump beyond the ghost margins.
	widenings uint64
	// surrendered counts jobs that failed since nobody had a good copy of a part of their checkpoint.
	surrendered uint64
	// lost counts jobs that went back to an older checkpoint than the newest, for the same reason.
	lost uint64
	// wrong is the first thing that was found wrong; wrongStep and wrongAt when.
	wrong     string
	wrongStep uint64
	wrongAt   time.Duration
}

const (
	// patience is how long a run may stand still when all faults are over.
	patience = 90 * time.Second
	// mostSteps and mostTime bound a run: no run comes near unless it goes round in circles.
	mostSteps = 20_000_000
	mostTime  = 4 * time.Hour
	// settleFor is how long a run goes on after its end, so that what is left of it comes to light.
	settleFor = 2 * time.Second
)

func newWorld(seed uint64, s *settings, p *plan, m *Mutant, refs *references) *world {
	w := &world{seed: seed, settings: s, plan: p, mutant: m, references: refs, work: newStream(seed, streamWork), shots: newStream(seed, streamShots)}
	for i, role := range s.roles {
		w.hosts = append(w.hosts, &host{w: w, i: i, name: nodeName(i), role: role, workers: s.workers[i], rate: s.rates[i], slow: 1, diskSlow: 1, disk: newDisk()})
	}
	w.net = newNetwork(w, seed, len(w.hosts))
	w.truth = newTruth(w)
	w.log = newReplog(w, seed)
	w.gossip = newGossip(w, seed)
	w.user = newUser(w, seed)
	w.archive = newArchive(w, seed)
	return w
}

// at has something happen at a time, after in a while.
func (w *world) at(t time.Duration, do func())    { w.agenda.add(max(t, w.now), do) }
func (w *world) after(d time.Duration, do func()) { w.agenda.add(w.now+d, do) }

// scaled is a duration times a factor.
func scaled(d time.Duration, f float64) time.Duration { return time.Duration(float64(d) * f) }

func (w *world) byName(name string) int {
	return slices.IndexFunc(w.hosts, func(h *host) bool { return h.name == name })
}

// fail notes what is wrong; the first counts.
func (w *world) fail(format string, args ...any) {
	if w.wrong == "" {
		w.wrong, w.wrongStep, w.wrongAt = fmt.Sprintf(format, args...), w.steps, w.now
		w.note("WRONG: %s", w.wrong)
	}
}

// changed is called when what nodes can reach, or whether they run, has changed.
func (w *world) changed() { w.truth.survey() }

// run plays the run to its end, or until something is wrong.
func (w *world) run() {
	for _, h := range w.hosts {
		if !w.plan.joinsLater(h.i) {
			h.start()
		}
	}
	w.after(0, w.log.beat)
	w.after(0, w.gossip.round)
	w.user.begin()
	w.healed = -1
	if w.plan.fromJob {
		w.after(latestJob, w.disturb)
	} else {
		w.disturb()
	}
	w.after(time.Second, w.watchProgress)
	w.play(func() bool { return w.user.satisfied() && w.calm() })
	if w.wrong != "" {
		return
	}
	end := w.now + settleFor
	w.at(end, func() {})
	w.play(func() bool { return w.now >= end })
	if w.wrong == "" {
		w.truth.rest()
	}
}

// disturb has the faults of the plan begin, unless they have.
func (w *world) disturb() {
	if w.healed >= 0 {
		return
	}
	w.healed = w.now + w.plan.length
	for i := range w.plan.faults {
		w.begin(&w.plan.faults[i])
	}
}

// calm reports whether all faults are over.
func (w *world) calm() bool { return w.healed >= 0 && w.now >= w.healed }

// play lets things happen until done.
func (w *world) play(done func() bool) {
	defer func() {
		if v := recover(); v != nil {
			w.fail("panic: %v\n%s", v, debug.Stack())
		}
	}()
	for w.wrong == "" && !done() {
		e, ok := w.agenda.next()
		if !ok {
			w.fail("nothing is left to happen")
			return
		}
		w.now = e.at
		w.steps++
		w.trace.fold(uint64(e.at), e.seq)
		e.do()
		if w.steps > mostSteps || w.now > mostTime {
			w.fail("no end after %d steps: %s", w.steps, w.status())
		}
	}
}

// watchProgress finds a run that stands still when all faults are over.
func (w *world) watchProgress() {
	t := w.truth
	now := t.turns + t.taken + uint64(len(w.log.states))
	if now != t.progress || !w.calm() {
		t.progress, t.progressAt = now, w.now
	}
	if w.now-t.progressAt > patience && !w.user.satisfied() {
		w.fail("nothing has gone on for %v though all faults are over: %s", patience, w.status())
	}
	w.after(time.Second, w.watchProgress)
}

// status tells what everybody waits for.
func (w *world) status() string {
	s := w.log.String()
	for _, h := range w.hosts {
		if h.p == nil {
			s += "; " + h.name + " is dead"
			continue
		}
		a, c := h.p.agent.Status(), h.p.coord.Status()
		s += fmt.Sprintf("; %s: agent %s in epoch %d under %s in term %d at cut %d", h.p.boot, a.Stage, a.Epoch, a.Coordinator, a.Term, a.Cut)
		if c.Leading {
			s += fmt.Sprintf(", leads in term %d and awaits %s", c.Term, c.Awaited)
		}
	}
	return s
}
