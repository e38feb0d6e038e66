package node

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// Ghost margins assume that an entity covers at most Speed × t + mostLead in any time t. The rules
// allow more: an entity that has rested may jump as far as it could have moved meanwhile. It then
// needs ghosts that its region lacks, and their owners may already be ahead in time. So the run
// stops before such a jump, goes back, and repeats it with wider margins.

// checkJump refuses a position that the entity cannot have reached since it last published, and
// updates its lead: the most by which it has outrun the declared speed in an interval that ends now.
// That is the length of the jump, plus the tolerance for rounding where it is used again and again.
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
	if far > reach+w.tolerance {
		r.breach("published position jumps %g m in %v, more than the declared speed of %g m/s allows; declare speed 0 if positions may jump",
			far, now.Sub(before), w.limits.Speed)
	}
	lead := max(hop, v.lead(r.slot)+far-reach)
	r.checkLead(lead)
	v.setLead(r.slot, lead)
	if hop > r.warnings.hop && hop > w.limits.Hop+w.freeHop() {
		r.warnings.hop = hop
	}
}

// checkLead ends the handler if the margins do not cover a lead. One that not every layout covers
// is kept for checkpoints, which may be resumed in another.
func (r *region) checkLead(lead float64) {
	w := r.world
	if lead > w.mostLead {
		r.fail(overshoot(lead, r.now)) // here, in case the model recovers
		r.breach("%s", r.failure.Reason)
	}
	if lead > r.warnings.lead && lead > w.limits.Hop+w.freeHop() {
		r.warnings.lead = lead
	}
}

// overshoot returns the Failure for a lead that the margins do not cover. It precedes all others of
// its time, since the events that the handler did not get to schedule might have failed first.
func overshoot(lead float64, t sim.Time) *Failure {
	reason := fmt.Sprintf("an entity jumps %.3g m at %v, farther than the model declares as Limits.Hop", lead, t)
	return &Failure{Time: t, Reason: reason, hop: wider(lead)}
}

// wider returns the jump to allow for after an overshoot. Doubling bounds how often a run goes back.
func wider(lead float64) float64 { return min(2*lead, math.MaxFloat64) }

// overshot reports whether conduct has ended with an overshoot and nothing else, with all regions
// at its time.
func (c *conductor) overshot(err error) bool {
	f, ok := errors.AsType[*Failure](err)
	return ok && f.hop > 0 && c.fault == nil
}

// goBack returns a conductor that continues at the time of the overshoot with wider margins. The
// sink has all earlier observations, so it gets none of the events that are repeated. If the run is
// interrupted and may not wait for that (see Options.StopWait), goBack returns nil and no error.
func (c *conductor) goBack(ctx context.Context, o Options) (*conductor, error) {
	t := c.failure.Time
	if c.solver.Floor() < t {
		return nil, nil // StopWait has passed
	}
	o.hop = c.failure.hop
	if o.StopWait == 0 {
		ctx = context.WithoutCancel(ctx)
	}
	w, err := c.catchUp(ctx, o, t)
	if ctx.Err() != nil {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s, and going back failed: %w", c.failure.Reason, err)
	}
	w.sink = o.Sink
	for i, r := range w.rs {
		r.now = max(r.now, t-1)
		r.inherit(c.w.rs[i])
	}
	o.Pace, o.Paused = c.speed.Pace, c.speed.Paused
	next, err := newConductor(context.WithoutCancel(ctx), w, o, t)
	if err != nil {
		return nil, err
	}
	next.cuts, next.migrated, next.balanced, next.patient = c.cuts, c.migrated, c.balanced, c.patient
	if next.speed = c.speed; c.speed.Paused {
		next.pace.Lift(max(c.speed.Until, min(c.pace.Line(), c.goal)))
		next.restrain()
	}
	if s := next.saver; s != nil {
		s.wanted = c.saver.wanted || c.saver.lost
	}
	return next, nil
}

// catchUp returns a new world in which all events before t have run.
func (c *conductor) catchUp(ctx context.Context, o Options, t sim.Time) (*world, error) {
	quiet := Options{
		Regions: o.Regions, Workers: o.Workers, Trace: o.Trace, Bins: o.Bins, ChainLimit: o.ChainLimit,
		Balance: o.Balance, StopWait: time.Nanosecond, hop: o.hop,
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
	again.setCut(again.reshaped)
	if err := again.conduct(ctx, quiet); err != nil {
		return nil, fmt.Errorf("the model is not deterministic; try check: %v", err)
	}
	for _, r := range again.w.rs {
		again.takeInbox(r)
	}
	return again.w, nil
}

// prepareAgain sets the program up at the latest point that can be read: the newest checkpoint, the
// one that the run started from, or the start of the scenario.
func (c *conductor) prepareAgain(ctx context.Context, o, quiet Options) (again *conductor, err error) {
	read := func(from *Restore) error {
		p, err := c.w.prog.Rebuild()
		if err == nil {
			quiet.Restore = from
			again, err = prepare(ctx, p, quiet)
		}
		return err
	}
	if o.Checkpoints != nil && o.Checkpoints.Newest != nil {
		_ = o.Checkpoints.Newest(read) // an earlier point gives the same world
	}
	if again == nil {
		err = read(o.Restore)
	}
	if again == nil && o.Restore != nil && !o.Restore.reseed {
		err = read(nil) // the checkpoint may have been removed since
	}
	return again, err
}

// inherit takes over the load of a region from before the run went back.
func (r *region) inherit(old *region) {
	bins := slices.Clone(old.load.close(old.events))
	r.load, r.busy = old.load, old.busy
	r.load.bins, r.load.from = bins, r.events
}

// discard is the sink of a run that catches up.
type discard struct{}

func (discard) Observe([]sim.Observation) error { return nil }
