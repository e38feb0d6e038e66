// Package stepclock tells how far a run is. The phases of a step lie nanoseconds apart at its
// start, so within a step simulated time says nothing about the work that is done. Estimates
// therefore use even time, in which each phase takes an equal part of its step.
package stepclock

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// Clock converts simulated time to even time. The zero Clock, that of a model without phases,
// changes nothing.
type Clock struct {
	// Step is the length of a step.
	Step sim.Duration
	// First is the time from the start of a step to its first phase.
	First sim.Duration
	// End is the time from the start of a step by which its phases and their claims have run.
	End sim.Duration
	// Phases is the number of phases in a step, which lie at equal distances. If some phases have
	// batches, every phase counts once for each batch.
	Phases int
	// Weight is the share of a step's work that is in its phases. The rest is in events, which are
	// taken to be spread over the step.
	Weight float64
}

// Of returns the clock of a program.
func Of(p *sim.Program) Clock {
	c := Clock{Step: p.Steps.Every, End: p.Steps.PhasesEnd(), Weight: 1}
	c.First = c.End
	distance := c.End
	for _, phase := range slices.Backward(p.Steps.Phases) {
		if phase.Offset < c.End { // the phase that records the totals is no work
			distance = min(distance, c.First-phase.Offset)
			c.First = phase.Offset
		}
	}
	if c.First == c.End {
		return Clock{}
	}
	c.Phases = int((c.End - c.First) / distance)
	if slices.ContainsFunc(p.Events, isOfModel) {
		c.Weight = 0.5 // whichever has the work, an estimate is then at most twice too long
	}
	return c
}

// isOfModel reports whether an event has a priority that phases and claims do not use.
func isOfModel(e *sim.EventInfo) bool {
	return sim.Interaction <= e.Priority && e.Priority <= sim.Statistics
}

// PhasesBefore returns how many phases of the step that contains t lie before t.
func (c Clock) PhasesBefore(t sim.Time) int {
	if c.isPlain() {
		return 0
	}
	offset := sim.Duration(t) % c.Step
	if offset <= c.First {
		return 0
	}
	distance := float64(c.End-c.First) / float64(c.Phases)
	return int(min(math.Ceil(float64(offset-c.First)/distance), float64(c.Phases)))
}

func (c Clock) isPlain() bool { return c.Step <= 0 || c.Phases <= 0 || c.End <= c.First }

// Even returns the even time at which all that lies before t has run. It equals t between steps.
func (c Clock) Even(t sim.Time) sim.Time {
	if c.isPlain() || t == sim.Never {
		return t
	}
	offset := sim.Duration(t) % c.Step
	start := t - sim.Time(offset)
	if offset <= c.First {
		return start
	}
	ofPhases := float64(c.Step) * float64(c.PhasesBefore(t)) / float64(c.Phases)
	even := fp.Unfused(c.Weight*ofPhases) + fp.Unfused((1-c.Weight)*float64(offset))
	if even >= float64(c.Step) {
		return start.Add(c.Step)
	}
	return start.Add(sim.Duration(even))
}

// Done returns the share of the work between from and end that lies before now, from 0 to 1.
func (c Clock) Done(from, now, end sim.Time) float64 {
	all := c.Even(end) - c.Even(from)
	switch {
	case now <= from || end <= from:
		return 0
	case now >= end || all <= 0:
		return 1
	}
	return float64(c.Even(now)-c.Even(from)) / float64(all)
}
