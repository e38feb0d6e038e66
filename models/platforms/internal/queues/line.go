package queues

import (
	"iter"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// lineSettings holds the settings that a resource and a dispatcher share.
type lineSettings struct {
	Queue platform.Number `min:"0" enum:"unlimited" default:"unlimited" read:"use" doc:"the maximum queue length; when it is exceeded, the latest arrival is refused"`
	labelSettings
}

// terms are the arguments with which a job joins a line.
type terms struct {
	Priority float64      `param:"priority" default:"0" doc:"the lowest number is served first; ties are served in order of arrival"`
	Patience sim.Duration `param:"patience" min:"0 s" default:"inf" doc:"the maximum time to wait"`
}

// job is a request or a task.
type job[T any] struct {
	What T
	// Arrival numbers the jobs in the order in which they joined the line.
	Arrival         int64
	Priority        float64
	Since, Deadline sim.Time
	Expiry          sim.Ref
	// Served is set once the job's wait has been counted.
	Served bool
}

func (j *job[T]) rank() rank { return rank{j.Priority, j.Arrival} }

// IsGapInState reports whether the job has left its jobList.
func (j *job[T]) IsGapInState() bool { return j.Since == gapSince }

func (j *job[T]) BecomeGap() { j.Since = gapSince }

type lineState[T any] struct {
	// Jobs holds the waiting jobs, sorted by rank. It may have gaps; see jobList.
	Jobs     []job[T]
	Arrivals int64
	// Gauged is what the platform has added to the gauges.
	Gauged lineLevels
	// Due is set while a review is scheduled.
	Due bool
}

type lineLevels struct{ Waiting, Busy, Capacity int }

// server is the part that has a line.
type server[T any] interface {
	// serve takes the jobs that can start now. It is also called while the part is not working.
	serve(p *platform.Platform)
	// refuse is called for a job that has left the line without being served.
	refuse(p *platform.Platform, j *job[T], reason platform.Text)
	// load returns a capacity of 0 while the part is not working.
	load(p *platform.Platform) (busy, capacity int)
	// spare returns the capacity that new jobs can use. It is negative if more is in use than there
	// is.
	spare(p *platform.Platform) int
	// paused counts the jobs that were interrupted and are back in the line. They do not count as
	// waiting. While there are any, they are exactly the jobs in the line that have Served set.
	paused(p *platform.Platform) int
}

// line holds the jobs that wait for a resource or a dispatcher, and keeps the statistics.
type line[T any] struct {
	lineSettings
	slot   *platform.Slot
	server server[T]
	state  platform.State[lineState[T]]
	list   jobList[job[T], *job[T]]
	// review serves the line after all arrivals of one instant, so that their order does not
	// matter.
	review sim.Event[sim.None]
	// expire refuses a job at its deadline. The refusal follows review, so that the job can still be
	// served at that instant.
	expire sim.Event[int64]
	// overdue is nil unless judgesLast holds; see ties.go.
	overdue *platform.State[overdueState]
	// hurry, unless nil, does the work of a review at once if the rest of the instant cannot change
	// its outcome, and reports whether it has.
	reviewAtOnce func(p *platform.Platform) bool
	// full and tooLate are reasons for which a job is refused.
	full, tooLate platform.Text
	series        lineStatistics
	posted        struct{ waiting, busy, capacity *platform.Posting }
}

func newLine[T any](slot *platform.Slot, set lineSettings, s server[T]) *line[T] {
	l := &line[T]{
		lineSettings: set,
		slot:         slot,
		server:       s,
		state:        platform.DefineState[lineState[T]](slot),
	}
	set.applyLabels(slot)
	slot.HasQueue()
	slot.Later(func() { l.series = defineLineStatistics(slot) })
	slot.OnResults(l.warnOfLeftOut)
	slot.WarnsIfAsked(warning.Unserved, func() bool { return l.series.hidesRefused(slot.World()) }, l.mayRefuseMany)
	w := slot.World()
	ownerGone := w.Text("gone")
	l.tooLate = w.Text("patience")
	l.full = w.Text("full")
	if judgesLast(w) {
		l.defineLateEvents()
	} else {
		l.review = platform.DefineEvent(slot, "review", sim.Planned,
			func(p *platform.Platform, _ sim.None) { l.serve(p) })
		l.expire = platform.DefineEvent(slot, "expire", sim.Statistics, l.refuseLate)
	}
	l.declareAttributes()
	slot.Follow("queue", set.Queue, l.changed)
	slot.OnSwitch(func(p *platform.Platform, _ bool) { l.changed(p) })
	builtin.Removal(slot).Listen(slot, func(p *platform.Platform, _ *sim.None) {
		for len(l.jobs(p)) > 0 {
			l.refuse(p, 0, ownerGone)
		}
		l.gauge(p, lineLevels{})
	})
	return l
}

func (l *line[T]) declareAttributes() {
	l.posted.waiting = l.slot.Post("waiting", "the length of the queue",
		func(p *platform.Platform) int { return l.waiting(p) - l.overdueJobs(p) })
	l.posted.busy = l.slot.Post("busy", "the capacity in use",
		func(p *platform.Platform) int { return l.levels(p).Busy })
	l.posted.capacity = l.slot.Post("capacity",
		"the total capacity, in use or free; 0 while the part is not working",
		func(p *platform.Platform) int {
			_, capacity := l.server.load(p)
			return capacity
		})
	l.slot.Post("free", "the capacity that is not in use", func(p *platform.Platform) int {
		return max(l.server.spare(p), 0)
	})
}

func (l *line[T]) waiting(p *platform.Platform) int { return l.count(p) - l.server.paused(p) }

// jobs returns the jobs with the gaps between them.
func (l *line[T]) jobs(p *platform.Platform) []job[T] { return l.state.Of(p).Jobs }

func (l *line[T]) count(p *platform.Platform) int { return l.list.count(p, l.jobs(p)) }

// each yields the jobs in order. The caller must not add or remove any meanwhile.
func (l *line[T]) each(p *platform.Platform) iter.Seq[*job[T]] {
	return func(yield func(*job[T]) bool) {
		jobs := l.jobs(p)
		for i := range jobs {
			if !jobs[i].IsGapInState() && !yield(&jobs[i]) {
				return
			}
		}
	}
}

// add puts a new job into the line.
func (l *line[T]) add(p *platform.Platform, what T, t terms) {
	state := l.state.Of(p)
	state.Arrivals++
	l.insert(p, &job[T]{
		What:     what,
		Arrival:  state.Arrivals,
		Priority: t.Priority,
		Since:    p.Now(),
		Deadline: p.Now().Add(t.Patience),
	})
}

// insert puts a job into the line in order. A job that returns to the line gets its old place.
func (l *line[T]) insert(p *platform.Platform, j *job[T]) {
	state := l.state.Of(p)
	at := len(state.Jobs)
	if at > 0 && j.rank().compare(state.Jobs[at-1].rank()) < 0 {
		at = l.list.after(state.Jobs, j.rank())
	}
	if len(state.Jobs) >= longList {
		l.noteArrival(p, j)
	}
	state.Jobs, at = l.list.insert(p, state.Jobs, at, j)
	l.scheduleExpiry(p, &state.Jobs[at])
	l.changed(p)
}

func (l *line[T]) scheduleExpiry(p *platform.Platform, j *job[T]) {
	if j.Deadline != sim.Never {
		j.Expiry = l.expire.ScheduleAt(p.Context(), max(j.Deadline, p.Now()), j.Arrival)
	}
}

func (l *line[T]) cancelExpiry(p *platform.Platform, j *job[T]) {
	if j.Deadline == overdue {
		j.Deadline = p.Now()
		l.overdue.Of(p).Jobs--
	}
	if j.Expiry != (sim.Ref{}) {
		p.Context().Cancel(j.Expiry)
		j.Expiry = sim.Ref{}
	}
}

// remove moves a job out of the line into j. Returning a job would copy it several times.
func (l *line[T]) remove(p *platform.Platform, at int, j *job[T]) {
	state := l.state.Of(p)
	*j = state.Jobs[at]
	l.cancelExpiry(p, j)
	wasLong := len(state.Jobs) >= longList
	state.Jobs = l.list.remove(p, state.Jobs, at)
	if wasLong && len(state.Jobs) < longList {
		sim.ForgetMemo(p.Context(), l)
	}
}

// take moves a job into j in order to serve it, and returns how long the job has waited.
func (l *line[T]) take(p *platform.Platform, at int, j *job[T]) sim.Duration {
	l.remove(p, at, j)
	waited := p.Now().Sub(j.Since)
	if !j.Served {
		j.Served = true
		l.series.wait.write(p, waited.Seconds())
		l.series.delayed.write(p, float64(min(waited, 1)))
	}
	return waited
}

// drop removes a job that leaves unserved. The job counts as delayed if it has waited, or if its
// patience has run out, which may be at once.
func (l *line[T]) drop(p *platform.Platform, at int, outOfPatience bool) job[T] {
	var j job[T]
	l.remove(p, at, &j)
	l.series.refused.write(p, 1)
	if !j.Served && (j.Since < p.Now() || outOfPatience) {
		l.series.delayed.write(p, 1)
	}
	return j
}

func (l *line[T]) refuse(p *platform.Platform, at int, reason platform.Text) {
	j := l.drop(p, at, reason == l.tooLate)
	l.server.refuse(p, &j, reason)
}

func (l *line[T]) refuseLate(p *platform.Platform, arrival int64) {
	l.refuse(p, l.indexOfArrival(p, arrival), l.tooLate)
	l.changed(p)
}

// changed is called after each change of the jobs or of the load.
func (l *line[T]) changed(p *platform.Platform) {
	switch {
	case l.state.Of(p).Due || p.Removed():
	case len(l.jobs(p)) > 0 && (l.reviewAtOnce == nil || !l.reviewAtOnce(p)):
		l.scheduleReview(p)
	default:
		l.gauge(p, l.levels(p))
	}
}

func (l *line[T]) scheduleReview(p *platform.Platform) {
	if state := l.state.Of(p); !state.Due && !p.Removed() {
		state.Due = true
		l.review.Schedule(p.Context(), 0, sim.None{})
	}
}

func (l *line[T]) serve(p *platform.Platform) {
	l.server.serve(p)
	for l.Queue.Word() == "" && float64(l.waiting(p)) > l.Queue.Of(p) {
		l.refuse(p, l.latestWaiting(p), l.full)
	}
	l.state.Of(p).Due = false
	l.gauge(p, l.levels(p))
}

func (l *line[T]) levels(p *platform.Platform) lineLevels {
	busy, capacity := l.server.load(p)
	return lineLevels{l.waiting(p), busy, capacity}
}

// gauge brings the gauges up to date.
func (l *line[T]) gauge(p *platform.Platform, now lineLevels) {
	old := &l.state.Of(p).Gauged
	l.series.waiting.change(p, now.Waiting-old.Waiting)
	l.series.busy.change(p, now.Busy-old.Busy)
	l.series.capacity.change(p, now.Capacity-old.Capacity)
	*old = now
}
