package node

import (
	"context"
	"fmt"
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/sim"
)

// conductor runs a program in a single process. It computes the grants for the crew with its own
// solver, and performs the cuts.
type conductor struct {
	*crew
	solver *lbts.Solver
	needs  []lbts.Need

	// goal is the time of the next cut or of the end. The cap is lower while the pace or the
	// horizon is before it.
	goal    sim.Time
	pace    lbts.Pace
	horizon lbts.Horizon
	// made and begun are the wall times before and after setup.
	made, begun time.Time
	// speed is the most recently requested speed.
	speed Speed
	// steered is set while speed has not been applied yet.
	steered bool
	// stopAt is the next time at which entities may stop the run.
	stopAt sim.Time
	// stopped is set if an entity has stopped the run.
	stopped bool
	// halted is set if the run was interrupted. It then ends early, at goal.
	halted bool
	// until is the end of the program or, after a rollback, the time to catch up to.
	until sim.Time

	// saver takes checkpoints. It is nil if the run takes none.
	saver *saver
	// reshaped is the time of the last cut that migrated entities and rebuilt ghost lists.
	reshaped sim.Time

	balancer *loadbalance.Balancer

	collect        collector
	cuts, migrated int
}

// newConductor returns a conductor that runs w from time t.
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

// eager implements governor. If no region is running, waiting cannot produce a higher bound.
func (c *conductor) eager(*region) bool { return c.running == 0 }

// held implements governor. With no region running, it can set the time of the cut that an
// interrupt, checkpoint or change of speed needs.
func (c *conductor) held() {
	c.capHere()
	if c.steered {
		c.steered = false
		c.takeSpeed()
	}
	c.hold = false
}

// setCut schedules the next cut after the one at time t.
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

// idle implements governor. It performs the next cut or ends the run, unless the regions are only
// waiting for the pace or the horizon.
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

// halt interrupts the run: all regions stop early, at the same simulated time.
func (c *conductor) halt() {
	c.mu.Lock()
	if !c.halted {
		c.halted = true
		c.setHold(true)
	}
	c.mu.Unlock()
}

// capHere caps the run just after the time of the region that is farthest ahead. The others catch
// up, so that states, statistics and recorded rows all refer to the same time.
func (c *conductor) capHere() {
	reached := sim.Time(0)
	for _, r := range c.w.rs {
		reached = max(reached, r.now)
	}
	here := reached.Add(1)
	if c.isPaced() {
		here = max(here, c.reached()) // paced time advances even without events
	}
	c.goal = min(c.goal, here)
	c.pace.Lift(c.goal)
	c.restrain()
}

// deliver passes the observations before the floor to the sink. If a capture is waiting for the
// sink's snapshot, deliver pauses at the capture's time and starts its writer.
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

// observe adds pending to the collector and passes the observations before floor to the sink.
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

// check ends the run with an internal error if err is not nil.
func (c *conductor) check(err error) {
	if err != nil {
		c.end(fmt.Errorf("internal error: %w; please report it", err))
	}
}
