package node

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// Margins assume that an entity covers at most Speed × t + maxLead in any interval t. The rules
// allow more: an entity that has rested may jump as far as it could have moved meanwhile. It then
// needs ghosts that its region lacks, and their owners may already be ahead in time. So the run
// stops before such a jump, rolls back, and repeats it with wider margins.

// checkJump rejects a position that the entity cannot have reached since its last publication, and
// updates the entity's lead. The lead is the largest distance by which the entity has outrun the
// declared speed in any interval that ends now: the length of the jump, plus whatever has
// accumulated from repeated use of the rounding tolerance.
func (r *region) checkJump(to sim.Vec, now sim.Time) {
	w, v := r.world, r.view
	from := v.position(r.slot, now)
	if from == to {
		return
	}
	hop, before := w.space.Distance(from, to), now
	if v.published(r.slot) {
		before = v.own(r.slot).at
	}
	far, reach := hop, fp.Unfused(w.limits.Speed*now.Sub(before).Seconds())
	if anchor := v.position(r.slot, before); anchor != from {
		far = w.space.Distance(anchor, to)
	}
	// A step may move an entity by as much as the speed allows in the time since the last step.
	step := w.prog.Steps.Every
	if w.declared.Stretch.Skips != nil {
		step = r.ctx.SinceLastStep()
	}
	if far > reach+w.margins.Tolerance+fp.Unfused(w.limits.Speed*step.Seconds()) {
		r.breach("published position jumps %g m in %v, more than the declared speed of %g m/s allows; declare speed 0 if positions may jump",
			far, now.Sub(before), w.limits.Speed)
	}
	lead := max(hop, v.lead(r.slot)+far-reach)
	r.checkLead(lead)
	v.setLead(r.slot, lead)
	if hop > r.warnings.hop && hop > w.limits.Hop+w.margins.FreeHop(w.limits.Range) {
		r.warnings.hop = hop
	}
}

// forgetLeads clears the leads that no longer count at a cut at time t, so that they do not add up
// from each generation to the next.
func (v *view) forgetLeads(t sim.Time) {
	for slot := range uint32(len(v.leads)) {
		if !v.published(slot) || v.own(slot).at.Add(v.world.visibility) <= t {
			v.leads[slot] = 0
		}
	}
}

// needLead aborts the handler if the margins do not cover lead.
func (r *region) needLead(lead float64) {
	if lead > r.world.margins.MaxLead {
		r.fail(overshoot(lead, r.now)) // recorded first, in case the model recovers the panic
		r.breach("%s", r.failure.Reason)
	}
}

// checkLead is needLead, and records the largest lead beyond the declared hop, because a checkpoint
// may be resumed with narrower margins.
func (r *region) checkLead(lead float64) {
	w := r.world
	r.needLead(lead)
	if lead > r.warnings.lead && lead > w.limits.Hop+w.margins.FreeHop(0) {
		r.warnings.lead = lead
	}
}

// overshoot returns the Failure for a lead that the margins do not cover. It sorts before all other
// failures at time t, since the events that the aborted handler did not schedule might have failed
// first.
func overshoot(lead float64, t sim.Time) *Failure {
	reason := fmt.Sprintf("an entity jumps %.3g m at %v, farther than the model declares as Limits.Hop", lead, t)
	return &Failure{Time: t, Reason: reason, hop: wider(lead)}
}

// wider returns the hop to allow for after an overshoot. Doubling limits the number of rollbacks.
func wider(lead float64) float64 { return min(2*lead, math.MaxFloat64) }

// overshot reports whether the run stopped with err only because its margins were too narrow.
func (c *localRun) overshot(err error) bool {
	f, ok := errors.AsType[*Failure](err)
	return ok && f.hop > 0 && c.fault == nil
}

// rollBack rolls the run back and returns a localRun that continues at the time of the overshoot
// with wider margins. The sink already has all earlier observations, so it receives none from the
// repeated events. If the run is interrupted and may not wait for the rollback (see
// Options.StopWait), rollBack returns nil, nil.
func (c *localRun) rollBack(ctx context.Context, o *Options) (*localRun, error) {
	t := c.failure.Time
	if c.solver.Floor() < t {
		return nil, nil // StopWait has passed
	}
	o.hop = c.failure.hop
	if o.StopWait == 0 {
		ctx = context.WithoutCancel(ctx)
	}
	w, err := c.catchUp(ctx, *o, t)
	if ctx.Err() != nil {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s, and the rollback failed: %w", c.failure.Reason, err)
	}
	w.sink = o.Sink
	for i, r := range w.rs {
		r.now = max(r.now, t-1)
		r.inherit(c.w.rs[i])
	}
	o.Pace, o.Paused = c.speed.Pace, c.speed.Paused
	next, err := newLocalRun(context.WithoutCancel(ctx), w, *o, t)
	if err != nil {
		return nil, err
	}
	next.takeOver(c, t)
	return next, nil
}

// catchUp sets the program up again, and reruns it up to time t without recording or taking
// checkpoints. It returns the new world.
func (c *localRun) catchUp(ctx context.Context, o Options, t sim.Time) (*world, error) {
	quiet := Options{
		Regions: o.Regions, Workers: o.Workers, Trace: o.Trace, Tracks: o.Tracks, Places: o.Places, Bins: o.Bins, ChainLimit: o.ChainLimit,
		Balance: o.Balance, StopWait: time.Nanosecond, hop: o.hop, timers: o.timers,
		Export: o.Export, Freedom: o.Freedom, Ledger: o.Ledger,
	}
	if c.speculative {
		quiet.Sync = lbts.Speculative
	}
	if o.Sink != nil {
		quiet.Sink = discard{}
	}
	if o.Progress != nil {
		shown := c.progress()
		quiet.Progress = func(Progress) { o.Progress(shown) }
	}
	again, err := c.prepareAgain(ctx, o, quiet)
	if err != nil {
		return nil, err
	}
	again.until = t
	again.setCut(again.lastReshape)
	if err = again.execute(ctx, quiet); again.overshot(err) {
		// Which tiles a region holds depends on the map and the cuts, and those are not repeated.
		o.hop = again.failure.hop
		return c.catchUp(ctx, o, t)
	}
	if err != nil {
		return nil, fmt.Errorf("the model is not deterministic; try the check command: %v", err)
	}
	for _, r := range again.w.rs {
		again.takeInbox(r)
	}
	return again.w, nil
}

// prepareAgain sets the program up at the latest point that it can read: the newest checkpoint, the
// one that the run resumed from, or the start of the scenario.
func (c *localRun) prepareAgain(ctx context.Context, o, quiet Options) (again *localRun, err error) {
	read := func(from *Restore) error {
		p, err := c.w.prog.Rebuild()
		if err == nil {
			quiet.Restore = from
			again, err = prepare(ctx, p, quiet)
		}
		return err
	}
	if o.Checkpoints != nil && o.Checkpoints.Newest != nil {
		_ = o.Checkpoints.Newest(read) // an earlier point leads to the same state
	}
	if again == nil {
		err = read(o.Restore)
	}
	if again == nil && o.Restore != nil && !o.Restore.reseed {
		err = read(nil) // the checkpoint may have been removed since
	}
	return again, err
}

// inherit copies a region's load statistics from before the rollback.
func (r *region) inherit(old *region) {
	bins := slices.Clone(old.load.close(old.events))
	r.load = old.load
	r.load.bins, r.load.from = bins, r.events
}

// discard is the sink of a run that catches up.
type discard struct{}

func (discard) Observe([]sim.Observation) error { return nil }
