package governor

import (
	"fmt"
	"testing"
	"time"

	"github.com/simnode/simnode/sim"
)

const (
	tick = 5 * sim.Millisecond
	lead = 200 * time.Millisecond
)

// trial is a simulated run at a pace of 1, whose events come in ticks.
type trial struct {
	limits Limits
	// work returns the seconds that a tick takes at a factor.
	work func(t sim.Time, factor int) float64
	// stall, if not nil, returns the seconds for which the run waits at a tick without working.
	stall func(t sim.Time) float64
	// looksBusy counts the waits for the pace as work.
	looksBusy bool
	// events, if not nil, returns the number of events in a tick.
	events func(t sim.Time, factor int) float64
}

type change struct {
	at     float64
	factor int
}

type outcome struct {
	changes []change
	// lag holds the seconds behind the original schedule after each tick.
	lag         []float64
	overwhelmed bool
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

func (c trial) run(t *testing.T) (o outcome) {
	g, state := New(c.limits), State{}
	var wall, work, events, forgiven float64
	var wake sim.Time
	for now := sim.Time(0); now < c.limits.End; now = now.Add(tick) {
		for now >= wake {
			behind := wall - forgiven - now.Seconds()
			r := Reading{Now: now, Pace: 1, Line: now.Add(sim.FromSeconds(behind)), Behind: seconds(behind), Work: seconds(work)}
			r.Events = uint64(events)
			d := g.Decide(seconds(wall), r, state, lead)
			if d.Wake <= now || d.Wake > d.Bound || d.Bound < state.Bound || d.Factor > c.limits.Most {
				t.Fatalf("at %v in state %+v, got the decision %+v", now, state, d)
			}
			if d.Factor != max(state.Factor, 1) {
				state.Factor, state.Since = d.Factor, state.Bound
				o.changes = append(o.changes, change{state.Bound.Seconds(), d.Factor})
			}
			state.Bound, wake = d.Bound, d.Wake
			o.overwhelmed = o.overwhelmed || d.Overwhelmed
		}
		if c.stall != nil {
			wall += c.stall(now)
		}
		cost := c.work(now, o.factorAt(now.Seconds()))
		work += cost
		if c.looksBusy && wall+cost < now.Add(tick).Seconds() {
			work += now.Add(tick).Seconds() - wall - cost
		}
		if c.events != nil {
			events += c.events(now, o.factorAt(now.Seconds()))
		}
		wall = max(wall+cost, forgiven+now.Add(tick).Seconds())
		o.lag = append(o.lag, wall-now.Add(tick).Seconds())
		forgiven = max(forgiven, wall-now.Add(tick).Seconds()-CatchUp.Seconds())
	}
	return o
}

func (o *outcome) factorAt(t float64) int {
	factor := 1
	for _, c := range o.changes {
		if c.at <= t {
			factor = c.factor
		}
	}
	return factor
}

func (o *outcome) changesIn(from, to float64) (n int) {
	for _, c := range o.changes {
		if from <= c.at && c.at < to {
			n++
		}
	}
	return n
}

// lags returns the least and the greatest lag between two times.
func (o *outcome) lags(from, to float64) (least, most float64) {
	least = 1e9
	for _, lag := range o.lag[int(from/tick.Seconds()):int(to/tick.Seconds())] {
		least, most = min(least, lag), max(most, lag)
	}
	return least, most
}

func upTo(most int, end float64) Limits {
	return Limits{Most: most, End: sim.Time(sim.FromSeconds(end))}
}

// even is a load of which one part is fixed and one stretches. From 10 s to 40 s the second is
// multiplied by burst.
func even(fixed, periodic, burst float64) func(sim.Time, int) float64 {
	return func(t sim.Time, factor int) float64 {
		load := periodic
		if 10 <= t.Seconds() && t.Seconds() < 40 {
			load *= burst
		}
		return (fixed + load/float64(factor)) * tick.Seconds()
	}
}

func TestABurstIsMadeUpForAndTheStretchEndsWithIt(t *testing.T) {
	for _, c := range []struct{ fixed, periodic, burst, back float64 }{
		{0, 0.2, 10, 2}, {0, 0.5, 10, 2}, {0, 0.8, 10, 3}, {0, 0.6, 2, 6}, {0.3, 0.3, 10, 8}, {0.6, 0.2, 10, 12},
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			o := trial{limits: upTo(100, 80), work: even(c.fixed, c.periodic, c.burst)}.run(t)
			t.Log(o.changes)
			if _, lag := o.lags(14, 80); lag > 0.5 || o.overwhelmed {
				t.Errorf("got a lag of %.2f s from 4 s after the burst began, want at most 0.5 s", lag)
			}
			load := c.fixed + c.periodic*c.burst/float64(o.factorAt(39))
			if load < 0.55 || load > 1.001 {
				t.Errorf("got a load of %.2f late in the burst, want from 0.55 to 1", load)
			}
			if o.changesIn(0, 10) > 0 || o.factorAt(40+c.back) != 1 || o.changesIn(40+c.back, 80) > 0 {
				t.Errorf("want no stretch before the burst, nor from %v s after it", c.back)
			}
		})
	}
}

func TestSteadyOverloadDoesNotFlap(t *testing.T) {
	for _, load := range []float64{1.05, 1.3, 1.9, 2.5, 4, 9, 30} {
		noisy := func(t sim.Time, factor int) float64 {
			noise := float64(sim.Finish(uint64(t.Seconds()*20), 1)%41)/100 - 0.2
			return load * (1 + noise) / float64(factor) * tick.Seconds()
		}
		o := trial{limits: upTo(100, 600), work: noisy}.run(t)
		_, lag := o.lags(30, 600)
		if n := o.changesIn(60, 600); n > 12 || lag > 0.6 {
			t.Errorf("load %v: got %d changes in nine minutes and a lag of %.2f s: %v", load, n, lag, o.changes)
		}
	}
}

// lumps is work that comes every 4 s, within some ticks. Unless it is spread, whole lumps are skipped.
func lumps(size float64, ticks int, isSpread bool) func(sim.Time, int) float64 {
	return func(t sim.Time, factor int) float64 {
		period := sim.Time(4 * sim.Second)
		switch {
		case t%period >= sim.Time(ticks)*sim.Time(tick):
			return 0
		case t.Seconds() >= 400:
			return 0.01
		case isSpread:
			return size / float64(ticks*factor)
		case int(t/period)%factor == 0:
			return size / float64(ticks)
		}
		return 0
	}
}

func TestWorkInLumpsIsJudgedByItsMean(t *testing.T) {
	withSteps := upTo(50, 500)
	withSteps.Step = 4 * sim.Second
	for name, c := range map[string]trial{
		"a long period":  {limits: upTo(50, 500), work: lumps(10, 1, true)},
		"a wide lump":    {limits: upTo(50, 500), work: lumps(10, 40, true)},
		"a single radar": {limits: upTo(50, 500), work: lumps(6, 1, false)},
		"steps":          {limits: withSteps, work: lumps(6, 1, false)},
	} {
		o := c.run(t)
		t.Log(name, o.changes)
		least, _ := o.lags(360, 400)
		before, _ := o.lags(160, 200)
		if n := o.changesIn(160, 400); n > 4 || least > before+0.01 {
			t.Errorf("%s: got %d late changes, and the lag grew from %.1f to %.1f s", name, n, before, least)
		}
		if o.factorAt(399) > 5 || o.factorAt(499) != 1 {
			t.Errorf("%s: got the factors %d and %d, want at most 5 and then 1", name, o.factorAt(399), o.factorAt(499))
		}
		for i := 1; i < len(o.changes); i++ {
			if o.changes[i].at-o.changes[i-1].at < c.limits.Step.Seconds() {
				t.Errorf("%s: two changes within a step", name)
			}
		}
	}
	if o := (trial{limits: upTo(50, 100), work: lumps(3, 1, true)}).run(t); len(o.changes) > 0 {
		t.Errorf("got %v for lumps that the run makes up for, want no change", o.changes)
	}
}

func TestOnlyLastingWorkStretches(t *testing.T) {
	once := func(at sim.Duration, seconds float64) func(sim.Time) float64 {
		return func(t sim.Time) float64 {
			if t == sim.Time(at) {
				return seconds
			}
			return 0
		}
	}
	steady := even(0, 0.7, 1)
	with := func(extra func(sim.Time) float64) func(sim.Time, int) float64 {
		return func(t sim.Time, factor int) float64 { return steady(t, factor) + extra(t) }
	}
	for name, c := range map[string]trial{
		"a checkpoint":       {work: steady, stall: once(5*sim.Second, 3)},
		"a slow participant": {work: steady, stall: func(sim.Time) float64 { return 2 * tick.Seconds() }},
		"the first events":   {work: with(once(0, 3))},
		"one long event":     {work: with(once(5*sim.Second, 3))},
	} {
		c.limits = upTo(50, 30)
		if o := c.run(t); len(o.changes) > 0 {
			t.Errorf("%s: got %v, want no change", name, o.changes)
		}
	}
}

func TestAnOverwhelmedRunStaysAtTheLargestFactor(t *testing.T) {
	o := trial{limits: upTo(3, 80), work: even(0, 0.5, 20)}.run(t)
	if !o.overwhelmed || o.factorAt(39) != 3 || o.changesIn(0, 40) != 1 || o.factorAt(79) != 1 {
		t.Errorf("got %v and overwhelmed=%v, want 3 throughout the burst", o.changes, o.overwhelmed)
	}
}

// Nodes that keep their pace may be busy throughout with small batches, at any factor.
func TestTheStretchEndsEvenIfThePunctualRunLooksBusy(t *testing.T) {
	needed := even(0, 0.5, 10)
	o := trial{
		limits:    upTo(100, 80),
		work:      needed,
		looksBusy: true,
		events:    func(t sim.Time, factor int) float64 { return 1e6 * needed(t, factor) },
	}.run(t)
	t.Log(o.changes)
	if o.factorAt(39) < 5 || o.factorAt(55) != 1 {
		t.Errorf("got %v, want 1 within 15 s of the burst's end", o.changes)
	}
}

func TestWithoutAPaceTheStretchEndsAndTheBoundRunsAhead(t *testing.T) {
	g, state := New(upTo(8, 1e6)), State{Bound: sim.Time(sim.Second), Factor: 8}
	var now sim.Time
	for i := range 12 {
		d := g.Decide(time.Duration(i)*time.Millisecond, Reading{Now: now, Line: sim.Never}, state, lead)
		if d.Factor != 1 {
			t.Fatalf("got %+v, want the factor 1", d)
		}
		now, state = d.Bound, State{Bound: d.Bound, Factor: 1}
	}
	if now < g.limits.End {
		t.Errorf("a fast run has reached only %v after 12 decisions", now)
	}
}

func TestAPausedRunKeepsItsStretchAndItsBoundStaysNear(t *testing.T) {
	g, state := New(upTo(8, 1e6)), State{Bound: 1, Factor: 4}
	until := sim.Time(100 * sim.Second)
	for i := range 30 {
		r := Reading{Now: min(state.Bound, until), Pace: 1, Paused: true, Line: until}
		d := g.Decide(time.Duration(i)*time.Millisecond, r, state, lead)
		if d.Factor != 4 || d.Wake <= r.Now {
			t.Fatalf("got %+v for %+v, want the factor 4 and a later reading", d, r)
		}
		state.Bound = d.Bound
	}
	if state.Bound <= until || state.Bound > until.Add(sim.Second) {
		t.Errorf("got the bound %v, want one just beyond %v", state.Bound, until)
	}
}
