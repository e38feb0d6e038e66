package parallel

import (
	"math"
	"runtime"
	"time"

	"github.com/simnode/simnode/internal/base/cputime"
)

// Stage is a kind of work in a run.
type Stage int

// The stages, in the order in which they are shown.
const (
	Setup Stage = iota
	Partition
	Events
	Scheduler
	Cuts
	Merging
	Recording
	Files
	Report
	Garbage
	Stages
)

func (s Stage) String() string {
	return [...]string{
		"reading and setup", "partition", "time slices", "scheduler's lock", "cuts",
		"merging", "recording", "files", "results and report", "garbage collection",
	}[s]
}

// unlimited is the number of cores on which a run takes as long as its critical path.
const unlimited = math.MaxInt32

// Ledger times a run that does one thing at a time, and estimates its time on more cores. All work
// counts as serial, except the tasks of a Team and the time slices of a window. It counts
// processor time, so other programs do not lengthen its times. It is not safe for concurrent use.
type Ledger struct {
	// estimates is ordered by the number of cores, from 1 to unlimited.
	estimates []Estimate
	// timelines holds a timeline for each estimate.
	timelines []timeline
	// neighbours is the argument of SetNeighbours.
	neighbours [][]int
	stage      Stage
	clock      *cputime.Clock
	// since is the time up to which work has been booked.
	since time.Duration
	// yielded is when endTask last yielded.
	yielded time.Duration
	// slices holds the total time of each region's time slices in the current window.
	slices []time.Duration
	// locked is the time spent under the scheduler's lock in the current window.
	locked time.Duration
}

// Estimate is the computed time of a run on a number of cores.
type Estimate struct {
	Cores int
	// Times holds how much each stage adds to the time of the run.
	Times [Stages]time.Duration
}

// Total returns the time of the run.
func (e *Estimate) Total() time.Duration { return sum(e.Times[:]) }

// NewLedger starts a ledger in the stage Setup. The ledger estimates times for the given number of
// cores, and for each smaller power of two.
func NewLedger(cores int) *Ledger {
	l := &Ledger{clock: cputime.NewClock()}
	for n := 1; n < cores; n *= 2 {
		l.estimates = append(l.estimates, Estimate{Cores: n})
	}
	l.estimates = append(l.estimates, Estimate{Cores: cores}, Estimate{Cores: unlimited})
	for _, e := range l.estimates {
		l.timelines = append(l.timelines, timeline{cores: e.Cores})
	}
	return l
}

// Cores returns the number that NewLedger was given.
func (l *Ledger) Cores() int { return l.estimates[len(l.estimates)-2].Cores }

// Elapsed estimates how long the work booked so far in the given stages takes on l.Cores() cores.
func (l *Ledger) Elapsed(stages ...Stage) (total time.Duration) {
	for _, stage := range stages {
		total += l.estimates[len(l.estimates)-2].Times[stage]
	}
	return total
}

// Enter starts a stage, and returns the previous stage. The ledger may be nil.
func (l *Ledger) Enter(stage Stage) (previous Stage) {
	if l == nil {
		return stage
	}
	l.bookSerial()
	previous, l.stage = l.stage, stage
	return previous
}

// Now reads the clock by which a task times its own work. Without a ledger, that is the wall time
// since origin. Only the difference of two readings has a meaning.
func (l *Ledger) Now(origin time.Time) time.Duration {
	if l == nil {
		return time.Since(origin)
	}
	return l.clock.Own()
}

// lap returns the time that has not been booked yet, of work that the caller has done itself.
func (l *Ledger) lap() time.Duration { return l.lapUntil(l.clock.Own()) }

func (l *Ledger) lapUntil(now time.Duration) time.Duration {
	took := now - l.since
	l.since = now
	return took
}

// endTask is like lap, for the end of a task. It also yields the processor before the runtime would
// preempt the goroutine, so that the work of the runtime and of the garbage collector is not
// counted towards a later task.
func (l *Ledger) endTask() time.Duration {
	const yieldEvery = 5 * time.Millisecond
	took := l.lap()
	if l.since-l.yielded > yieldEvery {
		runtime.Gosched()
		l.lap()
		l.yielded = l.since
	}
	return took
}

func (l *Ledger) bookSerial() {
	if l.stage == Scheduler {
		l.locked += l.lap()
		return
	}
	took := l.lapUntil(l.clock.Shared())
	for i := range l.estimates {
		l.estimates[i].Times[l.stage] += took
	}
}

func (l *Ledger) timeEach(n int, task func(i int)) {
	runtime.LockOSThread() // for the clock
	defer runtime.UnlockOSThread()
	l.bookSerial()
	tasks := make([]time.Duration, n)
	for i := range tasks {
		task(i)
		tasks[i] = l.endTask()
	}
	for i, e := range l.estimates {
		l.estimates[i].Times[l.stage] += makespan(tasks, e.Cores)
	}
	l.lap() // the ledger's own work does not count
}

// EndSlice ends a region's time slice: it books the time spent on events, and starts timing the
// scheduler. The ledger may be nil.
func (l *Ledger) EndSlice(region int) {
	if l == nil {
		return
	}
	for len(l.slices) <= region {
		l.slices = append(l.slices, 0)
	}
	l.slices[region] += l.endTask()
	l.stage = Scheduler
}

// barrierTime is what spinning workers lose by waiting for each other once, beyond their tasks.
const barrierTime = 5 * time.Microsecond

// Barrier books that all workers have waited for each other after the tasks of a Team.
func (l *Ledger) Barrier() {
	for i := 1; i < len(l.estimates); i++ {
		l.estimates[i].Times[l.stage] += barrierTime
	}
}

// SetNeighbours sets which regions each region must wait for after a window. The default, nil,
// means all regions. SetNeighbours must follow EndWindow, with no time slice in between.
func (l *Ledger) SetNeighbours(neighbours [][]int) { l.neighbours = neighbours }

// EndWindow is like NextWindow, but makes all regions wait for each other, as at a cut. The ledger
// may be nil.
func (l *Ledger) EndWindow() {
	if l == nil {
		return
	}
	l.NextWindow()
	for i := range l.timelines {
		l.timelines[i].join()
	}
}

// NextWindow ends a window: a period in which no region's time slices have depended on another's.
func (l *Ledger) NextWindow() {
	l.bookSerial()
	for i := range l.estimates {
		e := &l.estimates[i]
		events := l.timelines[i].place(l.slices, l.neighbours)
		e.Times[Events] += events
		// One worker has the lock at a time, while others may run their time slices.
		e.Times[Scheduler] += max(l.locked/time.Duration(e.Cores), l.locked-events)
	}
	clear(l.slices)
	l.locked = 0
	l.lap()
}

// Close returns the estimates. garbage is the time that the garbage collector has spent on other
// cores meanwhile.
func (l *Ledger) Close(garbage time.Duration) []Estimate {
	l.EndWindow()
	work := l.estimates[0].Times
	for i := range l.estimates {
		times := &l.estimates[i].Times
		cores := time.Duration(l.estimates[i].Cores)
		times[Garbage] = garbage / cores
		// Observations are delivered while events run. Unless delivery takes longer than the
		// events, it adds only its work divided by the number of cores.
		meanwhile := times[Events] + times[Scheduler]
		for _, stage := range []Stage{Recording, Merging} {
			hidden := min(times[stage]-work[stage]/cores, meanwhile)
			times[stage] -= hidden
			meanwhile -= hidden
		}
	}
	return l.estimates
}

func sum(times []time.Duration) (total time.Duration) {
	for _, t := range times {
		total += t
	}
	return total
}
