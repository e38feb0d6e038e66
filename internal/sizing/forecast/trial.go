package forecast

import (
	"time"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/sim"
)

// Trial holds the measurements from running a short stretch of the run in several regions.
type Trial struct {
	Layout Layout
	// After is the index of the period at whose end the trial has started.
	After  int
	Length sim.Duration
	Events uint64
	Cuts   int
	// Rounds counts the windows of speculation.
	Rounds uint64
	// Work holds the times on one core.
	Work parallel.Estimate
	// Computed holds the times on the layout's workers.
	Computed parallel.Estimate
}

// longestSlice is the highest cost attributed to a time slice. Any time beyond this limit is
// assumed to grow with the number of events.
const longestSlice = 5 * time.Microsecond

// Measured returns c with the costs that a trial has shown.
func (s *Sample) Measured(c choice.Costs, t *Trial) choice.Costs {
	p, l := s.periodLike(t), t.Layout
	if p.Handlers <= 0 || p.Windows <= 0 {
		return c
	}
	d := p.Divisions[l]
	slices := p.slices(l, p.windows(d))
	c.Lock = per(t.work(parallel.Scheduler), slices)

	usual := p.time(l, c)
	excess := t.work(parallel.Events) - fp.Unfused((usual.Handlers+usual.Ghosts)*float64(l.parallel()))
	c.Slice = min(per(excess, slices), longestSlice)
	c.Crowding += max(excess-each(slices, c.Slice), 0) / p.Handlers.Seconds()

	even := p.time(l, c)
	c.Straggling = max(t.computed(parallel.Events)-even.inSlices(), 0) / even.Handlers

	if t.Cuts > 0 {
		work := t.work(parallel.Cuts)
		c.Survey = max(per(work, float64(t.Cuts)*p.surveyed(l))-d.Locating, 0)
		c.ParallelCuts = parallelShare(work, t.computed(parallel.Cuts), l.Workers)
	}
	if p.Observations > 0 {
		work := t.work(parallel.Merging, parallel.Recording)
		c.Merge = per(work-p.Recording.Seconds()+p.summing(), float64(p.Observations))
		// The ledger gives only the time by which recording outlasts the time slices.
		longest := t.computed(parallel.Merging, parallel.Recording, parallel.Events, parallel.Scheduler)
		c.ParallelRecording = parallelShare(work, longest, l.Workers)
	}
	return c
}

// SpeculativeTime returns the time of the whole run, if speculation gains as much throughout as in
// a trial. Handlers includes what is undone. It returns false if the trial says nothing.
func (s *Sample) SpeculativeTime(t *Trial, c choice.Costs) (Time, bool) {
	one, p := Layout{Nodes: 1, Workers: 1, Regions: 1}, s.periodLike(t)
	if p.Handlers <= 0 || t.Rounds == 0 {
		return Time{}, false
	}
	workers := float64(t.Layout.Workers)
	even := fp.Unfused(t.work(parallel.Events) / workers)
	all := Time{
		Handlers: even, Imbalance: max(t.computed(parallel.Events)-even, 0),
		Waiting: each(float64(t.Rounds), c.Round), Lock: t.computed(parallel.Scheduler), Cuts: t.computed(parallel.Cuts),
		Recording: t.computed(parallel.Merging, parallel.Recording) + each(float64(p.Rows)/workers, c.Row),
	}
	trials := s.Time(one, c).Total() / p.time(one, c).Total()
	for _, term := range all.Terms() {
		*term.Seconds *= trials
	}
	return all, true
}

// periodLike returns what one region would have measured in place of a trial. It scales the last
// period that began before the middle of the trial.
func (s *Sample) periodLike(t *Trial) Period {
	periods := s.even().Periods
	p := periods[t.After]
	from := p.To
	length := s.measuredClock().Even(s.Periods[t.After].To.Add(t.Length)).Sub(from)
	for _, later := range periods[t.After+1:] {
		if later.From < from.Add(length/2) {
			p = later
		}
	}
	if p.Events == 0 || p.To == p.From {
		return Period{}
	}
	scale := float64(t.Events) / float64(p.Events)
	p.Windows *= length.Seconds() / p.seconds()
	p.From = from
	p.To = from.Add(length)
	p.Events = t.Events
	p.Handlers = time.Duration(scale * float64(p.Handlers))
	p.Recording = time.Duration(scale * float64(p.Recording))
	p.Publications = uint64(scale * float64(p.Publications))
	p.Observations = uint64(scale * float64(p.Observations))
	p.Rows = uint64(scale * float64(p.Rows))
	p.Summed = uint64(scale * float64(p.Summed))
	return p
}

func (t *Trial) work(stages ...parallel.Stage) float64     { return t.seconds(t.Work, stages) }
func (t *Trial) computed(stages ...parallel.Stage) float64 { return t.seconds(t.Computed, stages) }

func (t *Trial) seconds(e parallel.Estimate, stages []parallel.Stage) float64 {
	var sum time.Duration
	for _, stage := range stages {
		sum += e.Times[stage]
	}
	return sum.Seconds()
}

// per returns the cost of each of n things, given their total time in seconds. The result is never
// negative.
func per(seconds, n float64) time.Duration {
	return time.Duration(max(seconds, 0) / max(n, 1) * float64(time.Second))
}

// parallelShare is the inverse of onWorkers.
func parallelShare(work, took float64, workers int) float64 {
	if workers == 1 || took >= work {
		return 0
	}
	return min((1-took/work)/(1-1/float64(workers)), 1)
}
