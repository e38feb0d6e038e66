package forecast

import (
	"slices"

	"github.com/simnode/simnode/internal/sizing/stepclock"
	"github.com/simnode/simnode/sim"
)

// evenSample is a sample whose times are even times; see package stepclock. Only those may be
// extrapolated.
type evenSample struct {
	End     sim.Time
	Periods []Period
	// step is the length of a step, or 0 for a model without phases.
	step sim.Time
}

func (s *Sample) even() evenSample {
	clock := s.measuredClock()
	e := evenSample{End: clock.Even(s.End), Periods: slices.Clone(s.Periods), step: sim.Time(clock.Step)}
	for i := range e.Periods {
		p := &e.Periods[i]
		p.From = clock.Even(p.From)
		p.To = clock.Even(p.To)
	}
	return e
}

// IsWithinFirstStep reports whether a part of the first step, and of the run, has not been sampled.
func (s *Sample) IsWithinFirstStep() bool {
	return s.Reached() < min(sim.Time(s.Clock.Step), s.End)
}

// measuredClock returns s.Clock. Within the first step, where the estimate depends on the weight of
// the phases, that weight is the measured one.
func (s *Sample) measuredClock() stepclock.Clock {
	c := s.Clock
	if !s.IsWithinFirstStep() {
		return c
	}
	var phases, events float64
	for _, p := range s.Periods {
		if p.To > sim.Time(c.End) {
			events += p.Handlers.Seconds()
		} else if p.To > 0 {
			phases += p.Handlers.Seconds()
		}
	}
	c.Weight = 1
	if events > 0 {
		ofWholeStep := events * float64(c.Step) / float64(s.Reached())
		c.Weight = phases / (phases + ofWholeStep)
	}
	return c
}

// Done returns the share of the run that lies before the end of the sample.
func (s *Sample) Done() float64 { return s.measuredClock().Done(0, s.Reached(), s.End) }
