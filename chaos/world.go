package chaos

import (
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
)

// world is one simulated cluster, with its faults, its user and its checks.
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

	// healed is the time at which the last fault ends. It is negative until the faults are
	// scheduled.
	healed time.Duration

	// begunFaults and activeFaults count the faults so far and at present, except those of users.
	begunFaults, activeFaults int
	// wasWhole is set once all expected nodes have been steady together.
	wasWhole bool
	// disturbedAt is when a fault other than a user's last began or ended, or the leader last
	// changed.
	disturbedAt time.Duration

	// snipers are the faults that are waiting to kill a process.
	snipers []*sniper
	// shots is the random stream for the decisions that faults make while the run is in progress.
	shots *stream
	// shooting is the sniper that is killing processes right now, or nil.
	shooting *sniper
	// awaited holds the actions, other than snipers, that are waiting for a phase of a job.
	awaited []*awaited

	// ambushes is how many more times the start of a cut, or of a run's end, triggers an election.
	ambushes int

	// lasting is nil until a lasting fault begins.
	lasting       *lasting
	lastingCounts LastingCounts

	moves       moves
	queueCounts QueueCounts
	inputs      InputCounts
	// partialSums counts the partial sums that were recorded, and killedWithValues the processes
	// that died while they held values in their sums.
	partialSums, killedWithValues int

	shares Shares
	// proposedStarts maps the key of a command that gives a queued job nodes to the jobs that this
	// job passes. It is never iterated.
	proposedStarts map[string]timeOnNodes

	steps uint64
	// recoveries counts the epochs that followed a loss or a suspension, and failed the failed
	// jobs.
	recoveries, failed uint64
	// widenings counts the epochs that followed a jump beyond the ghost margins.
	widenings uint64
	// surrendered counts the jobs that failed because a checkpoint part had no good copy left.
	surrendered uint64
	// refusals is Counts.Refusals.
	refusals uint64
	// lost counts the fallbacks to an older checkpoint because a part of the newest had no good
	// copy.
	lost uint64
	// wrong describes the first failed check. wrongStep and wrongAt say when it failed.
	wrong     string
	wrongStep uint64
	wrongAt   time.Duration
}

const (
	// patience is how long a run may make no progress after the last fault has ended.
	patience = 90 * time.Second
	// A run fails if it exceeds maxSteps steps or maxTime of simulated time. Only a livelocked run
	// comes near them.
	maxSteps = 20_000_000
	maxTime  = 4 * time.Hour
	// settleFor is how long the simulation continues after all jobs and faults have ended, so that
	// nodes can drop their jobs before truth.rest checks that they have.
	settleFor = 2 * time.Second
	// never is the time of something that has not happened.
	never = -maxTime
)

func newWorld(seed uint64, s *settings, p *plan, m *Mutant, refs *references) *world {
	w := &world{seed: seed, settings: s, plan: p, mutant: m, references: refs, work: newStream(seed, streamWork), shots: newStream(seed, streamShots)}
	for i, role := range s.roles {
		w.hosts = append(w.hosts, &host{
			w:        w,
			i:        i,
			name:     nodeName(i),
			ledAt:    never,
			backAt:   never,
			role:     role,
			workers:  s.workers[i],
			rate:     s.rates[i],
			slow:     1,
			diskSlow: 1,
			disk:     newDisk(),
		})
	}
	w.proposedStarts = map[string]timeOnNodes{}
	w.net = newNetwork(w, seed, len(w.hosts))
	w.truth = newTruth(w)
	w.log = newReplog(w, seed)
	w.gossip = newGossip(w, seed)
	w.user = newUser(w, seed)
	w.archive = newArchive(w, seed)
	return w
}

// at schedules do for time t, or for now if t has passed.
func (w *world) at(t time.Duration, do func())    { w.agenda.add(max(t, w.now), do) }
func (w *world) after(d time.Duration, do func()) { w.agenda.add(w.now+d, do) }

// scaled returns d multiplied by f.
func scaled(d time.Duration, f float64) time.Duration { return time.Duration(float64(d) * f) }

func (w *world) byName(name string) int {
	return slices.IndexFunc(w.hosts, func(h *host) bool { return h.name == name })
}

// fail records a failed check. Only the first failure is kept.
func (w *world) fail(format string, args ...any) {
	if w.wrong == "" {
		w.wrong = fmt.Sprintf(format, args...)
		w.wrongStep = w.steps
		w.wrongAt = w.now
		w.note("WRONG: %s", w.wrong)
	}
}

// changed must be called whenever connectivity changes or a process starts or stops running.
func (w *world) changed() {
	w.disturbedAt = w.now
	w.truth.survey()
}

// run simulates the cluster until settleFor after all jobs and faults have ended, or until a check
// fails.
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
		w.after(latestJob, w.scheduleFaults)
	} else {
		w.scheduleFaults()
	}
	w.after(time.Second, w.watchProgress)
	w.play(func() bool { return w.user.satisfied() && w.faultsEnded() })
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

// scheduleFaults schedules the plan's faults. Only its first call has an effect.
func (w *world) scheduleFaults() {
	if w.healed >= 0 {
		return
	}
	w.healed = w.now + w.plan.length
	for i := range w.plan.faults {
		w.begin(&w.plan.faults[i])
	}
}

// faultsEnded reports whether all faults have ended, except for a lasting one.
func (w *world) faultsEnded() bool { return w.healed >= 0 && w.now >= w.healed }

// play runs the agenda's events until done returns true or a check fails.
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
		if w.steps > maxSteps || w.now > maxTime {
			w.fail("no end after %d steps: %s", w.steps, w.status())
		}
	}
}

// watchProgress fails the run if all faults but a lasting one have ended, and unfinished jobs then
// make no progress for longer than patience. It reschedules itself every second.
func (w *world) watchProgress() {
	w.operate()
	w.watchNodes(time.Second)
	t := w.truth
	now := t.slicesRun + t.taken + w.log.advances
	if now != t.progress || !w.faultsEnded() {
		t.progress, t.progressAt = now, w.now
	}
	if w.now-t.progressAt > patience && !w.user.satisfied() {
		w.fail("nothing has gone on for %v though a majority is healthy: %s", patience, w.status())
	}
	w.after(time.Second, w.watchProgress)
}

// status describes the state of the log and of every node, for a failure message.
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
			s += fmt.Sprintf(", leads in term %d", c.Term)
		}
	}
	for _, job := range w.log.last().Jobs {
		if !job.Phase.Ended() {
			s += fmt.Sprintf("; %s is %s on %v", job.ID, job.Status(), job.Nodes())
		}
		if awaited := w.statusOf(job).Awaited; awaited != "" {
			s += " and awaits " + awaited
		}
	}
	return s
}

// statusOf returns what the leader's coordinator knows of a job, or nothing if there is no leader.
func (w *world) statusOf(job *control.Job) control.CoordinatorStatus {
	if w.log.leader < 0 || w.hosts[w.log.leader].p == nil {
		return control.CoordinatorStatus{}
	}
	return w.hosts[w.log.leader].p.coord.StatusOf(job.ID)
}

// activeJobs returns the jobs that have nodes.
func activeJobs(s *control.State) []*control.Job {
	return slices.DeleteFunc(slices.Clone(s.Jobs), func(j *control.Job) bool { return !j.Active() })
}
