// Package governor decides when a paced run changes its stretch. It has no clock and does no input
// or output: it takes readings of the run, and answers with decisions.
//
// A change is an input, and no input may lie before the fence. So the governor holds the fence a
// little ahead of the run, as a participant would, and makes each change at its own bound.
package governor

import (
	"time"

	"github.com/simnode/simnode/sim"
)

// CatchUp replaces lbts.CatchUp for a run that has a governor, unless it waits for a participant.
const CatchUp = 10 * time.Second

// Lost is wall time by which a paced run stays behind its original schedule for good.
type Lost time.Duration

// Role says what the governor has to do with a run's fence.
type Role uint8

const (
	// Absent is the role in a run without a governor.
	Absent Role = iota
	// Beside means that a participant's bound is the fence, or that there is no fence any more.
	Beside
	// Fencing means that the fence is the governor's alone.
	Fencing
)

// Reading is the state of a run at one moment.
type Reading struct {
	// Now is the time before which all events have run.
	Now sim.Time `json:"now"`
	// Ending is set if the run is complete at Now.
	Ending bool `json:"ending,omitempty"`
	// Pace is 0 without a pace. A paused run keeps its pace.
	Pace   float64 `json:"pace,omitempty"`
	Paused bool    `json:"paused,omitempty"`
	// Line is the time up to which the pace or the pause lets the run go, or Never.
	Line sim.Time `json:"line"`
	// Behind is the wall time that the run has yet to make up for.
	Behind time.Duration `json:"behind,omitempty"`
	// Work is the wall time so far in which events were due and could run. It leaves out the waits
	// for the pace, for the fence and at cuts, and starts again with each Epoch.
	Work  time.Duration `json:"work,omitempty"`
	Epoch uint64        `json:"epoch,omitempty"`
	// Events counts those handled in the epoch.
	Events uint64 `json:"events,omitempty"`
}

func (r Reading) followsClock() bool { return r.Pace > 0 && !r.Paused }

// Limits are those of a run.
type Limits struct {
	// Most is the largest factor.
	Most int
	// Step is the length of the model's steps, or 0.
	Step sim.Duration
	End  sim.Time
}

// State is what the journal holds of the governor.
type State struct {
	// Bound is the time before which it will make no more changes.
	Bound sim.Time `json:"bound"`
	// Factor is that of its last change, and Since the time. Factor is 0 before the first.
	Factor int      `json:"factor,omitempty"`
	Since  sim.Time `json:"since,omitempty"`
}

// Decision is the answer to a reading.
type Decision struct {
	// Factor is the stretch from State.Bound on.
	Factor int
	// Bound is the new bound. It is higher than the old one if Factor is another.
	Bound sim.Time
	// Wake is the time at which the run should be read again.
	Wake sim.Time
	// Overwhelmed is set if the run stays behind even at the largest factor.
	Overwhelmed bool
}

// Governor holds the measurements of one run.
type Governor struct {
	limits  Limits
	control controller
	// last is the reading at which the present interval began, and lastAt its wall time.
	last   Reading
	lastAt time.Duration
	// isWarm is false in the first interval, which has the costs of a start.
	isWarm bool
	// reach is how far the bound is kept ahead of the run. It is 0 before the first reading.
	reach sim.Duration
	wake  sim.Time
}

// New returns the governor of a run.
func New(limits Limits) *Governor {
	return &Governor{limits: limits, control: controller{most: limits.Most}}
}

// Decide takes a reading at a wall time. lead is the wall time for which the run should be able to
// continue without another decision. The caller need not apply a decision.
func (g *Governor) Decide(at time.Duration, r Reading, s State, lead time.Duration) Decision {
	factor := max(s.Factor, 1)
	g.control.follow(factor)
	d := Decision{Factor: factor}
	switch {
	case g.reach == 0 || !r.continues(g.last):
		g.restart(at, r, lead)
	case r.Now >= g.wake:
		g.adjustReach(at, r, lead)
		if r.followsClock() && g.isWarm {
			g.control.add(g.intervalTo(r), r.Behind.Seconds(), g.last.Now >= s.Since)
			if s.Bound.Sub(s.Since) >= g.limits.Step {
				d.Factor = g.control.choose(r.wall(s.Bound.Sub(r.Now)), r.wall(g.limits.Step))
			}
			d.Overwhelmed = g.control.isOverwhelmed()
		}
		g.last, g.lastAt = r, at
		g.isWarm = true
	}
	if r.Pace == 0 {
		d.Factor = 1
	}
	d.Factor = min(d.Factor, g.limits.Most)
	d.Bound = max(s.Bound, r.Now.Add(g.reachAt(r, lead)))
	if d.Factor != s.Factor {
		d.Bound = max(d.Bound, s.Bound.Add(1))
	}
	d.Bound = min(d.Bound, sim.Never-1)
	if r.Now >= g.wake {
		g.wake = d.Bound - sim.Time(min(g.reach, d.Bound.Sub(r.Now))/3*2)
	}
	d.Wake = g.wake
	return d
}

// continues reports whether the interval since an earlier reading can be measured.
func (r Reading) continues(earlier Reading) bool {
	isSameRun := r.Epoch == earlier.Epoch && r.Now >= earlier.Now && r.Work >= earlier.Work && r.Events >= earlier.Events
	return isSameRun && r.Pace == earlier.Pace && r.Paused == earlier.Paused
}

// wall returns the seconds in which d passes at the pace.
func (r Reading) wall(d sim.Duration) float64 { return d.Seconds() / r.Pace }

// within returns the simulated time that passes in d at the pace.
func (r Reading) within(d time.Duration) sim.Duration {
	return max(sim.FromSeconds(d.Seconds()*r.Pace), 1)
}

// restart forgets the measurements. The reach starts short, since the run's speed is not known.
func (g *Governor) restart(at time.Duration, r Reading, lead time.Duration) {
	g.control.forget()
	g.last, g.lastAt = r, at
	g.isWarm = false
	g.wake = r.Now
	g.reach = min(max(g.limits.End.Sub(r.Now)/256, 1), sim.Second)
	if r.Pace > 0 {
		g.reach = min(max(g.limits.End.Sub(r.Now)/256, 1), r.within(lead/2))
	}
}

func (g *Governor) intervalTo(r Reading) interval {
	return interval{
		span:   r.wall(r.Now.Sub(g.last.Now)),
		work:   (r.Work - g.last.Work).Seconds(),
		events: float64(r.Events - g.last.Events),
	}
}

// adjustReach moves the reach towards the simulated time for which the run needs lead. A longer
// reach would delay a change in a run that is slow.
func (g *Governor) adjustReach(at time.Duration, r Reading, lead time.Duration) {
	cost := at - g.lastAt
	if r.followsClock() {
		cost = r.Work - g.last.Work
	}
	was := g.reach.Seconds()
	wanted := r.Now.Sub(g.last.Now).Seconds() * lead.Seconds() / max(cost, 1).Seconds()
	g.reach = max(sim.FromSeconds(min(max(wanted, was/2), 4*was)), 1)
	if r.followsClock() {
		g.reach = min(g.reach, r.within(lead))
	}
}

// reachAt returns the reach, but not far beyond the time to which a paused run is stepping.
func (g *Governor) reachAt(r Reading, lead time.Duration) sim.Duration {
	if r.Pace == 0 {
		return g.reach
	}
	return min(g.reach, max(r.Line, r.Now).Add(r.within(lead)).Sub(r.Now))
}
