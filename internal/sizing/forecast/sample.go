// Package forecast estimates the time and memory of a run in other layouts from a sample of it in
// one region. It is pure: package node takes the sample.
package forecast

import (
	"slices"
	"time"

	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/internal/sizing/stepclock"
	"github.com/simnode/simnode/sim"
)

// Layout is a way to run a scenario.
type Layout struct {
	// Nodes is 1 for one process.
	Nodes int
	// Workers is the number on each node.
	Workers int
	Regions int
}

// parallel returns the number of regions that can run at once.
func (l Layout) parallel() int { return min(l.Nodes*l.Workers, l.Regions) }

// Sample is what was measured of a run.
type Sample struct {
	// End is the simulated time at which the run ends.
	End sim.Time
	// Clock describes the steps of the model, if it has any.
	Clock stepclock.Clock
	// Periods are in order of time. There are gaps between them where events were skipped.
	Periods []Period
	// Skipped names the events that were left out in the gaps.
	Skipped []string
	// ImageBytes is the memory of the state that is kept for a trial.
	ImageBytes uint64
	// Full is the lack of memory that has ended the sample early, or nil.
	Full error
}

// Period is a stretch of simulated time in which all events were run. That of the start events
// has no length.
type Period struct {
	From, To sim.Time
	// IsBurst is set if most events are in a few instants whose like has not been seen again, as when
	// a fleet starts. Such a period does not stand for the time after the sample.
	IsBurst bool
	// Handlers and Recording are the processor times of the events and of their statistics.
	Handlers, Recording time.Duration

	Events, Publications, Observations uint64
	// Rows counts the observations that become a row of a file.
	Rows uint64
	// Summed counts the observations of counters and samples, which workers sum for the recorder.
	Summed uint64
	// Changes and Patches describe the writes to the cells of grids and fields.
	Changes, Patches Writes
	// Windows is the number of lookaheads that start with an event. It is fractional if the period
	// is shorter than a lookahead.
	Windows float64
	// Entities and Published count the entities at the end, and those that have published.
	Entities, Published int
	Population
	// Probes is the number of events from which the divisions were computed.
	Probes int
	// Divisions says how the work divides in each layout.
	Divisions map[Layout]Division
}

// Writes describes some writes, each of which goes to all nodes that hold its tile.
type Writes struct {
	// Bytes is about their size in frames.
	Bytes uint64
	// Tiles counts the different tiles that they go to.
	Tiles int
}

func (p *Period) seconds() float64 { return p.To.Sub(p.From).Seconds() }

// Division says how the work of a period divides in one layout.
type Division struct {
	// Busiest is the largest share of the probes that falls to one worker.
	Busiest float64
	// Ghosts is the mean number of ghosts of an entity that publishes, and RemoteGhosts counts
	// only the ghosts on other nodes.
	Ghosts, RemoteGhosts float64
	// RemoteEvents is the share of the events that come from another node.
	RemoteEvents float64
	// Adjoining is the number of nodes that border on an inner one, or 0 if there are no borders.
	Adjoining int
	// IsLocal is set if a node need not wait for any others, and HasHub if one waits for all the same.
	IsLocal, HasHub bool
	// Dims is the number of dimensions of the space.
	Dims int
	// Announced is the share of the events that spawn an entity of which all nodes must hear.
	Announced float64
	// PolledPhases is the share of the phases after which nodes poll. It is 0 for a model without steps.
	PolledPhases float64
	// Lookahead is the shortest between two regions.
	Lookahead sim.Duration
	// CutEvery is the time between cuts, or sim.Forever.
	CutEvery sim.Duration
	// Locating is the time to find the regions that need an entity, which depends on the space.
	Locating time.Duration
}

// Reached returns the end of the last period.
func (s *Sample) Reached() sim.Time { return s.Periods[len(s.Periods)-1].To }

// Covered returns the simulated time in which all events were run.
func (s *Sample) Covered() (sum sim.Duration) {
	for _, p := range s.Periods {
		sum += p.To.Sub(p.From)
	}
	return sum
}

func (s evenSample) reached() sim.Time { return s.Periods[len(s.Periods)-1].To }

// recent returns the index of the first period that stands for the time after the sample. These
// periods reach back as far as the run goes on, but over half of the sample at most, since the
// start of a run is seldom like the rest. They cover whole steps, since phases differ in cost.
func (s evenSample) recent() int {
	reached := s.reached()
	length := min(s.End-reached, reached/2)
	if s.step > 0 {
		length = min(max(length-length%s.step, s.step), reached)
	}
	since := reached - length
	i := len(s.Periods) - 1
	for i > 0 && (s.Periods[i-1].To > since || hasOnlyBursts(s.Periods[i:])) {
		i--
	}
	return i
}

func isOrdinary(p Period) bool { return p.To > 0 && !p.IsBurst }

// hasOnlyBursts reports whether some periods have too few events beside their bursts to stand for
// the time after the sample.
func hasOnlyBursts(periods []Period) bool {
	const enough = 512
	var ordinary, inBursts uint64
	for _, p := range periods {
		if isOrdinary(p) {
			ordinary += p.Events
		} else if p.To > 0 {
			inBursts += p.Events
		}
	}
	return ordinary < min(inBursts, enough)
}

// HasOnlyBursts reports whether the sample says too little about the time after it.
func (s *Sample) HasOnlyBursts() bool { return hasOnlyBursts(s.Periods) }

// EndsInBurst reports whether little has been sampled since the last burst.
func (s *Sample) EndsInBurst() bool {
	for i, p := range slices.Backward(s.Periods) {
		if p.IsBurst {
			return hasOnlyBursts(s.Periods[i:]) || s.HasOnlyBursts()
		}
	}
	return false
}

// weights returns how many times each period counts in the whole run. A gap is like the periods on
// both sides of it, and the time after the sample like the recent ones.
func (s evenSample) weights() []float64 {
	recent, length := s.recent(), 0.0
	for _, p := range s.Periods[recent:] {
		if isOrdinary(p) {
			length += p.seconds()
		}
	}
	weights := make([]float64, len(s.Periods))
	for i, p := range s.Periods {
		weights[i] = 1
		if i >= recent && length > 0 && isOrdinary(p) {
			weights[i] += s.End.Sub(s.reached()).Seconds() / length
		}
		if p.To == p.From {
			continue
		}
		var gaps sim.Duration
		if i > 0 {
			gaps += p.From.Sub(s.Periods[i-1].To)
		}
		if i+1 < len(s.Periods) {
			gaps += s.Periods[i+1].From.Sub(p.To)
		}
		weights[i] += gaps.Seconds() / 2 / p.seconds()
	}
	return weights
}

// Events returns the expected number of events in the whole run, and their mean number in a
// lookahead that has any.
func (s *Sample) Events() (all, perLookahead float64) {
	windows := 0.0
	for i, weight := range s.even().weights() {
		all += float64(weight * float64(s.Periods[i].Events))
		windows += float64(weight * s.Periods[i].Windows)
	}
	return all, all / max(windows, 1)
}

// Work returns the work of all periods.
func (s *Sample) Work() (w choice.Work) {
	windows := 0.0
	for _, p := range s.Periods {
		w.Events += p.Events
		w.Busy += p.Handlers
		windows += p.Windows
	}
	w.Windows = uint64(windows)
	return w
}

// Growth returns the processor time of a simulated second in the last third of the sample's
// periods, as a multiple of that in the third before. It is 1 if there are too few, or if a
// third is shorter than a step.
func (s *Sample) Growth() float64 {
	e := s.even()
	e.Periods = slices.DeleteFunc(e.Periods, func(p Period) bool { return p.IsBurst && p.To > 0 })
	n := len(e.Periods)
	rate := func(periods []Period) float64 {
		var took time.Duration
		length := 0.0
		for _, p := range periods {
			took, length = took+p.Handlers, length+p.seconds()
		}
		return took.Seconds() / length
	}
	third := (n - 1) / 3
	if third == 0 {
		return 1
	}
	earlier, later := e.Periods[n-2*third:n-third], e.Periods[n-third:]
	shorter := min(later[0].From-earlier[0].From, e.reached()-later[0].From)
	if shorter < e.step || rate(earlier) == 0 {
		return 1
	}
	return rate(later) / rate(earlier)
}
