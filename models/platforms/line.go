package platforms

import (
	"cmp"
	"slices"
	"sort"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// lineSettings holds the settings that a resource and a dispatcher share.
type lineSettings struct {
	Queue platform.Number `min:"0" enum:"unlimited" default:"unlimited" doc:"how many may wait; the latest to come is refused"`
}

// terms are the arguments with which a job joins a line.
type terms struct {
	Priority float64      `param:"priority" default:"0" doc:"the lowest number is served first, and of equals the first to come"`
	Patience sim.Duration `param:"patience" min:"0 s" default:"inf" doc:"how long it waits at most"`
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

func (j job[T]) compare(o job[T]) int {
	return cmp.Or(cmp.Compare(j.Priority, o.Priority), cmp.Compare(j.Arrival, o.Arrival))
}

// endOfPriority returns the index after the last job that has the priority of jobs[first]. It uses
// exponential search, which is fast for both short and long runs of one priority.
func endOfPriority[T any](jobs []job[T], first int) int {
	differs := func(ahead int) bool {
		return first+ahead >= len(jobs) || cmp.Less(jobs[first].Priority, jobs[first+ahead].Priority)
	}
	ahead := 1
	for !differs(ahead) {
		ahead *= 2
	}
	return first + sort.Search(ahead, differs)
}

// latestOf returns the index of the job that arrived last.
func latestOf[T any](jobs []job[T]) (latest int) {
	for end := 0; end < len(jobs); {
		end = endOfPriority(jobs, end)
		if jobs[end-1].Arrival > jobs[latest].Arrival {
			latest = end - 1
		}
	}
	return latest
}

// indexOfArrival returns the index of the job with the given Arrival, or -1.
func indexOfArrival[T any](jobs []job[T], arrival int64) int {
	for first := 0; first < len(jobs); {
		equals := jobs[first:endOfPriority(jobs, first)]
		at := sort.Search(len(equals), func(i int) bool { return equals[i].Arrival >= arrival })
		if at < len(equals) && equals[at].Arrival == arrival {
			return first + at
		}
		first += len(equals)
	}
	return -1
}

type lineState[T any] struct {
	// Jobs holds the waiting jobs, sorted by job.compare.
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
	// serve takes the jobs that can start now.
	serve(p *platform.Platform)
	// refuse is called for a job that has left the line without being served.
	refuse(p *platform.Platform, j *job[T], reason platform.Text)
	load(p *platform.Platform) (busy, capacity int)
}

// line holds the jobs that wait for a resource or a dispatcher, and keeps the statistics.
type line[T any] struct {
	lineSettings
	slot   *platform.Slot
	server server[T]
	state  platform.State[lineState[T]]
	// review serves the line after all arrivals of one instant, so that their order does not
	// matter.
	review sim.Event[sim.None]
	// expire refuses a job at its deadline. It runs after review, so that the job can still be
	// served at that instant.
	expire sim.Event[int64]
	// full is the reason given to a job that is refused because the line is full.
	full platform.Text
	// Each of these functions writes the series of the same name.
	wait, delayed, refused, waiting, busy, capacity func(p *platform.Platform, x float64)
}

func newLine[T any](slot *platform.Slot, set lineSettings, s server[T]) *line[T] {
	l := &line[T]{
		lineSettings: set,
		slot:         slot,
		server:       s,
		state:        platform.DefineState[lineState[T]](slot),
	}
	slot.Later(l.defineSeries)
	w := slot.World()
	tooLate, ownerGone := w.Text("patience"), w.Text("gone")
	l.full = w.Text("full")
	l.review = platform.DefineEvent(slot, "review", sim.Planned,
		func(p *platform.Platform, _ sim.None) { l.serve(p) })
	l.expire = platform.DefineEvent(slot, "expire", sim.Statistics,
		func(p *platform.Platform, arrival int64) {
			l.refuse(p, indexOfArrival(l.jobs(p), arrival), tooLate)
			l.changed(p)
		})
	platform.Attribute(slot, "waiting", "", "how many wait", func(p *platform.Platform) int {
		return len(l.jobs(p))
	})
	platform.Attribute(slot, "busy", "", "how much of the capacity is in use",
		func(p *platform.Platform) int {
			busy, _ := s.load(p)
			return busy
		})
	platform.Attribute(slot, "capacity", "", "how much there is, in use or free",
		func(p *platform.Platform) int {
			_, capacity := s.load(p)
			return capacity
		})
	platform.Attribute(slot, "free", "", "how much is not in use", func(p *platform.Platform) int {
		busy, capacity := s.load(p)
		return max(capacity-busy, 0)
	})
	slot.OnSwitch(func(p *platform.Platform, _ bool) { l.changed(p) })
	removal(slot).Listen(slot, func(p *platform.Platform, _ *sim.None) {
		for len(l.jobs(p)) > 0 {
			l.refuse(p, 0, ownerGone)
		}
		l.gauge(p, lineLevels{})
	})
	return l
}

func (l *line[T]) defineSeries() {
	define := func(kind sim.SeriesKind, name, unit, doc string) func(*platform.Platform, float64) {
		if l.slot.Single() {
			return seriesWriter(l.slot, kind, name, unit, doc, func(*platform.Platform) sim.None {
				return sim.None{}
			})
		}
		return seriesWriter(l.slot, kind, name, unit, doc, (*platform.Platform).ID)
	}
	l.wait = define(sim.SampleSeries, "wait", "s", "the time in the queue of those that were served")
	l.delayed = define(sim.SampleSeries, "delayed", "",
		"1 for each that was served after a wait, and 0 if at once")
	l.refused = define(sim.CounterSeries, "refused", "", "those that were not served")
	l.waiting = define(sim.GaugeSeries, "waiting", "", "the length of the queue")
	l.busy = define(sim.GaugeSeries, "busy", "", "the capacity in use")
	l.capacity = define(sim.GaugeSeries, "capacity", "", "the capacity, in use or free")
}

// seriesWriter declares a series, and returns the function that observes a value or adds a change.
func seriesWriter[L sim.None | sim.EntityID](slot *platform.Slot, kind sim.SeriesKind, name, unit, doc string,
	label func(*platform.Platform) L) func(*platform.Platform, float64) {
	s := platform.DefineSeries[L](slot, kind, name, unit, doc)
	return func(p *platform.Platform, x float64) {
		if kind == sim.SampleSeries {
			s.Set(p.Context(), label(p), x)
		} else if x != 0 {
			s.Add(p.Context(), label(p), x)
		}
	}
}

func (l *line[T]) jobs(p *platform.Platform) []job[T] { return l.state.Of(p).Jobs }

// add puts a new job into the line.
func (l *line[T]) add(p *platform.Platform, what T, t terms) {
	state := l.state.Of(p)
	state.Arrivals++
	l.insert(p, job[T]{
		What:     what,
		Arrival:  state.Arrivals,
		Priority: t.Priority,
		Since:    p.Now(),
		Deadline: p.Now().Add(t.Patience),
	})
}

// insert puts a job into the line in order. A job that returns to the line gets its old place.
func (l *line[T]) insert(p *platform.Platform, j job[T]) {
	l.scheduleExpiry(p, &j)
	state := l.state.Of(p)
	at, _ := slices.BinarySearchFunc(state.Jobs, j, job[T].compare)
	state.Jobs = slices.Insert(state.Jobs, at, j)
	l.changed(p)
}

func (l *line[T]) scheduleExpiry(p *platform.Platform, j *job[T]) {
	if j.Deadline != sim.Never {
		j.Expiry = l.expire.ScheduleAt(p.Context(), max(j.Deadline, p.Now()), j.Arrival)
	}
}

func (j *job[T]) cancelExpiry(p *platform.Platform) {
	if j.Expiry != (sim.Ref{}) {
		p.Context().Cancel(j.Expiry)
		j.Expiry = sim.Ref{}
	}
}

// remove takes a job out of the line.
func (l *line[T]) remove(p *platform.Platform, at int) job[T] {
	state := l.state.Of(p)
	j := state.Jobs[at]
	j.cancelExpiry(p)
	state.Jobs = deleteAt(state.Jobs, at)
	return j
}

// take removes a job in order to serve it, and returns the job and how long it has waited.
func (l *line[T]) take(p *platform.Platform, at int) (job[T], sim.Duration) {
	j := l.remove(p, at)
	waited := p.Now().Sub(j.Since)
	if !j.Served {
		j.Served = true
		l.wait(p, waited.Seconds())
		l.delayed(p, float64(min(waited, 1)))
	}
	return j, waited
}

func (l *line[T]) refuse(p *platform.Platform, at int, reason platform.Text) {
	j := l.remove(p, at)
	l.refused(p, 1)
	l.server.refuse(p, &j, reason)
}

// changed is called after each change of the jobs or of the load.
func (l *line[T]) changed(p *platform.Platform) {
	state := l.state.Of(p)
	switch {
	case state.Due || p.Removed():
	case len(state.Jobs) > 0:
		state.Due = true
		l.review.Schedule(p.Context(), 0, sim.None{})
	default:
		l.gauge(p, l.levels(p))
	}
}

func (l *line[T]) serve(p *platform.Platform) {
	if l.slot.Working(p) {
		l.server.serve(p)
	}
	for l.Queue.Word() == "" && float64(len(l.jobs(p))) > l.Queue.Of(p) {
		l.refuse(p, latestOf(l.jobs(p)), l.full)
	}
	l.state.Of(p).Due = false
	l.gauge(p, l.levels(p))
}

func (l *line[T]) levels(p *platform.Platform) lineLevels {
	busy, capacity := l.server.load(p)
	return lineLevels{len(l.jobs(p)), busy, capacity}
}

// gauge brings the gauges up to date.
func (l *line[T]) gauge(p *platform.Platform, now lineLevels) {
	old := &l.state.Of(p).Gauged
	l.waiting(p, float64(now.Waiting-old.Waiting))
	l.busy(p, float64(now.Busy-old.Busy))
	l.capacity(p, float64(now.Capacity-old.Capacity))
	*old = now
}
