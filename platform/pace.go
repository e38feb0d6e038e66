package platform

import (
	"fmt"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/sim"
)

// The engine ends a chain of events at one instant. This file ends those that creep on by a few
// ticks at a time, such as the turns of a condition whose action undoes it.
//
// A forecast is an event whose time is computed from a motion or a level. Forecasts in quick
// succession point to such a fault. The other events come when the scenario says, and a fast model
// has many, so only the very shortest steps to them count.

// pace is in each platform's state, and in no digest.
type pace struct {
	// Last is the time of the platform's latest event.
	Last sim.Time `default:""`
	// Haste grows with the steps that hardly advance the time, and falls with the others.
	Haste int64 `default:""`
}

const (
	// calmStep clears the haste. Each shorter step to a forecast adds 1, and so does a step to
	// another event below hastyStep.
	calmStep  = sim.Millisecond
	hastyStep = 10 * sim.Nanosecond
	maxHaste  = 250_000
	// A step to a forecast below hastyForecast adds forecastHaste, so that such a run fails sooner.
	hastyForecast = sim.Microsecond
	forecastHaste = 25
	// relief is what each other step takes off the haste. So a fast timer may cause a few forecasts
	// in each period.
	relief = 8 * forecastHaste
	// hopelessSteps is the number of steps up to the end of the run beyond which haste fails the
	// run. A model of nanoseconds has an end that it can reach.
	hopelessSteps = 1e9
)

// DefineForecast is DefineEvent for an event whose time the part computes from a motion or a level.
// The run fails, and names the part, if such events keep coming while the time hardly advances.
func DefineForecast(s *Slot, name string, h func(p *Platform, _ sim.None)) sim.Event[sim.None] {
	return DefineEvent(s, name, sim.Interaction, func(p *Platform, _ sim.None) {
		p.noteForecast(s)
		h(p, sim.None{})
	})
}

// noteForecast says that the event is a forecast of a part, or of the conditions if s is nil.
func (p *Platform) noteForecast(s *Slot) {
	p.isForecast = true
	p.forecaster = s
}

// passOnPace lets a child go on counting, since the events may be those of one platform after
// another.
func (p *Platform) passOnPace(t *template, child *core) {
	if t.hasPace {
		*(*pace)(unsafe.Add(unsafe.Pointer(child), t.pace.offset)) = *p.template.pace.Of(p)
	}
}

// keepPace is called when an event is complete.
func (p *Platform) keepPace() {
	if !p.template.hasPace {
		return
	}
	s := p.template.pace.Of(p)
	step := p.Now().Sub(s.Last)
	s.Last = p.Now()
	if step >= calmStep {
		s.Haste = 0
	} else if step > 0 {
		p.noteShortStep(s, step)
	}
	p.isForecast = false
}

func (p *Platform) noteShortStep(s *pace, step sim.Duration) {
	switch {
	case p.isForecast && step < hastyForecast:
		s.Haste += forecastHaste
	case p.isForecast || step < hastyStep:
		s.Haste++
	default:
		s.Haste = max(s.Haste-relief, 0)
		return
	}
	s.Haste = min(s.Haste, maxHaste)
	if s.Haste == maxHaste && p.world.end.Sub(p.Now())/step > hopelessSteps {
		p.failOfHaste(step)
	}
}

func (p *Platform) failOfHaste(step sim.Duration) {
	const outlook = "so the time hardly advances, and the run would never end"
	if !p.isForecast {
		p.Fail("%s: the events of %s keep coming %v apart, %s: give the period or wait behind this event "+
			"a lower bound, as in max(x, 1 ms), or stop it when it gets short",
			p.template.at.Where(), p.template.name, step, outlook)
	}
	if turning := p.turningConditions(); turning != "" {
		p.Fail("%s keeps turning, last after %v, %s. What it causes undoes it, or brings it back sooner each "+
			"time: use two thresholds with a variable, as in {when: x < 0.2, do: low = true} and "+
			"{when: x > 0.3, do: low = false}, or test it with every and if", turning, step, outlook)
	}
	if s := p.forecaster; s != nil {
		p.Fail("%s: %s keeps having events, last after %v, %s: look for a rule that undoes each of its "+
			"events, or answers it with an ever smaller amount, and add a margin or a delay",
			s.at.Where(), s, step, outlook)
	}
	p.Fail("%s: the conditions of %s keep turning, last after %v, %s: use two thresholds, or every and if",
		p.template.at.Where(), p.template.name, step, outlook)
}

// turningConditions names the conditions and settings that are about to turn, or returns "".
func (p *Platform) turningConditions() string {
	var places []string
	for _, r := range p.template.conditions {
		if r.when.Drifts() && !r.spent(p) && r.when.Next(&p.frame) < p.Now().Add(calmStep) {
			places = append(places, fmt.Sprintf("%s: the condition in %s", r.node.Where(), r.node.Path()))
		}
	}
	return strings.Join(places, " or ")
}
