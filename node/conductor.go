package node

import (
	"context"
	"fmt"
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/sim"
)

// conductor runs a program in one process: it governs the crew by a solver of its own and makes the cuts.
type conductor struct {
	*crew
	solver *lbts.Solver
	needs  []lbts.Need

	// goal is the time of the next cut, or the end. The crew's cap is less as long as pace or horizon does not allow for it.
	goal    sim.Time
	pace    lbts.Pace
	horizon lbts.Horizon
	// made and begun are before and after setting up.
	made, begun time.Time
	// speed is the last one given; steered says that it is yet to be taken.
	speed   Speed
	steered bool
	// stopAt is the next time at which entities may end the run; stopped says that they did.
	stopAt  sim.Time
	stopped bool
	// halted says that the run is to end before its end, at goal.
	halted bool
	// until is the end of the program, or the time that a run catches up to after going back.
	until sim.Time

	// saver takes checkpoints; nil if none are taken. reshaped is the time of the last cut at which entities
	// changed hands.
	saver    *saver
	reshaped sim.Time

	balancer *loadbalance.Balancer

	collect        collector
	cuts, migrated int
}

// newConductor returns what runs a world from time t on.
func newConductor(ctx context.Context, w *world, o Options, t sim.Time) (*conductor, error) {
	c := &conductor{saver: newSaver(o.Checkpoints, t), reshaped: t, made: time.Now(), until: w.prog.End}
	c.crew = newCrew(w, o.Workers, c)
	if w.regions > 1 {
		c.horizon = lbts.NewHorizon(horizonSpan, o.Workers, t, 0)
	}
	c.speed = Speed{Pace: o.Pace, Paused: o.Paused}
	if pace := c.speed.factor(); pace > 0 {
		c.pace, c.spin = lbts.NewPace(pace, t, 0), false
	}
	if c.saver != nil {
		w.follow()
	}
	if t > 0 {
		w.reshape(t)
	}
	if err := c.restart(ctx, t); err != nil {
		return nil, err
	}
	c.balancer = c.newBalancer(o.Balance, t)
	c.setCut(t)
	return c, nil
}

// effective implements governor.
func (c *conductor) effective(i int) sim.Time { return c.solver.Effective(i) }

// bound implements governor.
func (c *conductor) bound(i int) sim.Time {
	return min(c.solver.Grant(i, c.needs[:0]).Bound, c.cap)
}

// delivered implements governor.
func (c *conductor) delivered(from, to int, least sim.Time) {
	c.check(c.solver.Deliver(from, to, least))
}

// settled implements governor.
func (c *conductor) settled(r *region, next sim.Time) {
	if r.failure != nil {
		next = min(next, r.failure.Time)
	}
	c.check(c.solver.Report(lbts.Report{Region: r.id, Next: next}))
	c.restrain()
}

// eager implements governor: no better bound comes unless a region is run.
func (c *conductor) eager(*region) bool { return c.running == 0 }

// held implements governor: no region runs, so that the end of a halted run can be set, or the cut for a checkpoint.
func (c *conductor) held() {
	c.capHere()
	if c.steered {
		c.steered = false
		c.takeSpeed()
	}
	c.hold = false
}

// setCut sets the cut after one at time t.
func (c *conductor) setCut(t sim.Time) {
	c.goal, c.stopAt = c.w.cutSchedule().Next(t, c.reshaped)
	c.goal = min(c.goal, c.balancer.Next(t), c.until)
	if c.saver != nil {
		c.goal = min(c.goal, c.saver.next)
	}
	c.restrain()
}

// stopAsked reports whether an entity has asked for the end of the run.
func (c *conductor) stopAsked() bool {
	for _, r := range c.w.rs {
		if r.stopAsked {
			return true
		}
	}
	return false
}

// idle implements governor: it goes on where no region can run, past a cut or to the end, or waits if the run is
// only held back to its pace.
func (c *conductor) idle() bool {
	if c.failure == nil && c.cap < c.goal && c.solver.Floor() >= c.cap {
		return true
	}
	c.advance()
	return false
}

func (c *conductor) advance() {
	floor := c.reached()
	switch {
	case c.failure != nil:
		c.end(nil)
	case floor < c.cap:
		c.end(fmt.Errorf("internal error: no region can advance below %v: %s; please report it", c.cap, c.solver.Describe()))
	case c.stopAt <= floor && c.stopAt < c.w.prog.End && c.stopAsked():
		c.stopped = true
		c.end(nil)
	case c.halted || c.goal >= c.until || floor >= c.until:
		c.end(nil)
	default:
		c.cut(floor)
	}
}

// halt lets the run end early, at one time everywhere.
func (c *conductor) halt() {
	c.mu.Lock()
	if !c.halted {
		c.halted = true
		c.setHold(true)
	}
	c.mu.Unlock()
}

// capHere bounds the run by the time that the region farthest ahead has reached. The others catch up
// with it, so that states, statistics and records all tell of the same time.
func (c *conductor) capHere() {
	reached := sim.Time(0)
	for _, r := range c.w.rs {
		reached = max(reached, r.now)
	}
	here := reached.Add(1)
	if c.isPaced() {
		here = max(here, c.reached()) // it may have waited there for long
	}
	c.goal = min(c.goal, here)
	c.pace.Lift(c.goal)
	c.restrain()
}

// deliver hands the sink all observations that can no longer be preceded.
func (c *conductor) deliver() error {
	c.mu.Lock()
	floor := min(c.reached(), c.w.prog.End)
	var taken *Capture
	if c.saver != nil && c.saver.taken != nil {
		taken = c.saver.taken
		floor = min(floor, taken.at)
	}
	pending := c.pending
	c.pending, c.npending = nil, 0
	c.changed()
	c.mu.Unlock()
	if err := c.observe(pending, floor); err != nil {
		return err
	}
	if taken == nil {
		return nil
	}
	c.write()
	return c.deliver()
}

// observe hands the sink what was observed before floor.
func (c *conductor) observe(pending []pendingObs, floor sim.Time) error {
	if c.w.sink == nil {
		return nil
	}
	for _, p := range pending {
		c.collect.add(p.region, p.obs)
		c.w.rs[p.region].obs.recycle(p.obs)
	}
	_, err := c.collect.take(floor, c.w.sink)
	return err
}

func (c *conductor) progress() Progress {
	c.mu.Lock()
	p := Progress{Now: min(c.reached(), c.w.prog.End), End: c.w.prog.End, Events: c.w.past.events, Speed: c.speed, Held: c.isHeld()}
	if c.stopped {
		p.Now = c.stopAt
	}
	c.mu.Unlock()
	for _, r := range c.w.rs {
		p.Events += r.shownEvents.Load()
	}
	return p
}

// check ends the run if the engine broke its own rules.
func (c *conductor) check(err error) {
	if err != nil {
		c.end(fmt.Errorf("internal error: %w; please report it", err))
	}
}
