package forecast

import (
	"testing"
	"time"

	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/internal/sizing/stepclock"
	"github.com/simnode/simnode/sim"
)

// fourPhases has phases at 1, 5, 9 and 13 ns of each second.
var fourPhases = stepclock.Clock{Step: sim.Second, First: 1, End: 17, Phases: 4, Weight: 1}

// work is a period that ends at a time, and whose events take a second each.
type work struct {
	to     sim.Time
	events uint64
}

func sampleInSteps(c stepclock.Clock, list ...work) *Sample {
	s := &Sample{End: second(10), Clock: c, Periods: []Period{{}}}
	for _, w := range list {
		took := time.Duration(w.events) * time.Second
		s.Periods = append(s.Periods, Period{From: s.Reached(), To: w.to, Events: w.events, Handlers: took, Windows: 1})
	}
	return s
}

func TestARunInStepsIsEstimatedByItsPhases(t *testing.T) {
	withEvents := fourPhases
	withEvents.Weight = 0.5
	for name, c := range map[string]struct {
		sample *Sample
		want   float64
	}{
		"one phase":             {sampleInSteps(fourPhases, work{5, 3}), 120},
		"three phases":          {sampleInSteps(fourPhases, work{5, 3}, work{13, 6}), 120},
		"a phase and claims":    {sampleInSteps(fourPhases, work{2, 2}, work{5, 1}), 120},
		"a step of unlike ones": {sampleInSteps(fourPhases, work{5, 90}, work{9, 1}, work{13, 1}, work{17, 1}), 930},
		"into the second step": {sampleInSteps(fourPhases, work{5, 90}, work{17, 3}, work{second(1) + 5, 90}),
			183 + 8.75*93},
		"events that have not come": {sampleInSteps(withEvents, work{5, 3}), 120},
		"phases, then events":       {sampleInSteps(withEvents, work{17, 8}, work{second(1) / 100, 5}), 10 * (8 + 500)},
	} {
		events, _ := c.sample.Events()
		took := c.sample.Time(Layout{1, 1, 1}, choice.Usual(0)).Total()
		if !near(events, c.want, 1e-4) || !near(took, c.want, 1e-4) {
			t.Errorf("%s: %v events in %v s, want %v", name, events, took, c.want)
		}
	}
}

func TestUnlikePhasesAreNoGrowth(t *testing.T) {
	s := sampleInSteps(fourPhases, work{5, 1}, work{9, 1}, work{13, 90})
	if got := s.Growth(); got != 1 {
		t.Errorf("growth %v", got)
	}
}
