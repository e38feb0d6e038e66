package view

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// This file implements the orders of a Viewer. Only one order runs at a time.

const (
	// tick is the wall time between two caps that the viewer sets, and between two polls of a run
	// that is about to pause.
	tick = 10 * time.Millisecond
	// maxSteps is the maximum of Command.Count.
	maxSteps = 1_000_000_000
)

// hold pauses the run, at until if that is still ahead, and waits until the run is held or has
// ended.
func (v *Viewer) hold(ctx context.Context, until sim.Time) (Status, error) {
	run := v.source.Run
	st, err := run.Status(ctx)
	for delay, requested := time.Millisecond, false; err == nil && !st.Over && !(st.Held && st.Now >= until); delay = min(2*delay, tick) {
		// Repeat the request if another client has continued the run, or if a new coordinator has
		// forgotten until.
		if !requested || !st.Paused || st.Held {
			err, requested = unlessGone(run.Hold(ctx, until)), true
		}
		if err = cmp.Or(err, wait.Sleep(ctx, delay)); err == nil {
			st, err = run.Status(ctx)
		}
	}
	return st, err
}

func (v *Viewer) pause(ctx context.Context) error {
	if err := v.follow(ctx); err != nil {
		return err
	}
	_, err := v.hold(ctx, 0)
	return err
}

// pauseForMove pauses the view before a move, and returns its position.
func (v *Viewer) pauseForMove(ctx context.Context) (position, Status, error) {
	v.locked(func() { v.last, v.hit = nil, 0 })
	if err := v.pause(ctx); err != nil {
		return position{}, Status{}, err
	}
	return v.where(ctx)
}

// follow lets the run catch up with a replay that is ahead of it.
func (v *Viewer) follow(ctx context.Context) error {
	r := v.shownReplay()
	if r == nil {
		return nil
	}
	_, err := v.hold(ctx, r.bound())
	return err
}

// bound returns the cap on the run while the replay leads.
func (r *replay) bound() sim.Time {
	now, _ := r.Now()
	if now >= r.End() {
		return sim.Never
	}
	return now
}

func (v *Viewer) goTo(ctx context.Context, to sim.Time) error {
	return v.moveTo(ctx, to, v.seekInSight)
}

func (v *Viewer) moveTo(ctx context.Context, to sim.Time, seek seeker) error {
	if v.source.recording != nil {
		v.played.Store(int64(to))
		return nil
	}
	v.locked(func() {
		v.target = &to
		v.last = nil
		v.hit = 0
	})
	st, err := v.source.Run.Status(ctx)
	if err == nil && !st.Over {
		if to >= st.Now {
			v.locked(func() { v.shown = false })
		}
		st, err = v.hold(ctx, to)
	}
	if err != nil {
		return err
	}
	// the run ended before the target
	if st.Now == to || (st.Now < to && v.shownReplay() == nil && st.Over) {
		if _, err := v.source.Run.Look(ctx, node.Question{}); err == nil {
			v.locked(func() { v.shown = false })
			return nil
		}
	}
	r, err := seek(ctx, position{time: to})
	if err != nil {
		return err
	}
	return verify(r, st)
}

// verify compares a replay's digest with the run's, if the replay is at the time at which the run
// ended.
func verify(r *replay, run Status) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if now, done := r.Now(); run.Digest == 0 || now != run.Now || done > 0 {
		return nil
	}
	digest, err := r.Digest()
	if err == nil && digest != run.Digest {
		err = fmt.Errorf("the replay differs from the run in its events or states up to %v; "+
			"either the model is not deterministic (use the check command to find out why), or a different program produced the run",
			run.Now)
	}
	return err
}

// seeker shows a replay at a position.
type seeker func(context.Context, position) (*replay, error)

// seek runs a replay to a position and only then shows it, so that nobody sees, or is left at, the
// earlier times through which it passes.
func (v *Viewer) seek(ctx context.Context, to position) (*replay, error) {
	r, err := v.replayBefore(ctx, to)
	if err != nil {
		return nil, err
	}
	err = v.library.reach(ctx, r, to)
	if ctx.Err() == nil {
		v.show(r)
	}
	return r, cmp.Or(err, ctx.Err())
}

// seekInSight is like seek, but shows the replay on its way, as the progress of a long move.
func (v *Viewer) seekInSight(ctx context.Context, to position) (*replay, error) {
	r, err := v.replayBefore(ctx, to)
	if err != nil {
		return nil, err
	}
	v.show(r)
	return r, v.library.reach(ctx, r, to)
}

// replayBefore returns the replay with the shortest way to a position: the last one, or a new one.
func (v *Viewer) replayBefore(ctx context.Context, to position) (*replay, error) {
	origins := v.library.origins(ctx, to.time)
	if r := v.replay; r != nil {
		if now, done := r.Now(); !to.before(position{now, done}) && now >= origins[0].At {
			return r, nil
		}
	}
	return v.library.open(ctx, origins, nil)
}

// show makes r the replay that is shown.
func (v *Viewer) show(r *replay) {
	v.locked(func() {
		if old := v.replay; old != nil {
			if now, _ := old.Now(); now >= v.furthestAt {
				v.furthest, v.furthestAt = old.Recorder, now
			}
		}
		v.replay, v.shown = r, true
	})
}

func (v *Viewer) stepOrder(c Command, d *description) (func(context.Context) error, error) {
	count := cmp.Or(c.Count, 1)
	if count > maxSteps || count < -maxSteps {
		return nil, errorf(Invalid, "%d steps: at most %d can be taken at once", count, maxSteps)
	}
	if c.Entity != 0 {
		return v.entityStepOrder(c, count, d)
	}
	var by sim.Duration
	switch unit := strings.ToLower(strings.TrimSpace(c.By)); unit {
	case "", "event", "events":
		return func(ctx context.Context) error { return v.stepEvents(ctx, count) }, nil
	case "lookahead", "lookaheads":
		if by = d.prog.Limits.Lookahead; by == 0 {
			return nil, errorf(Refused, "model %s has lookahead 0: step by an event or a duration", d.prog.Model.Name)
		}
	default:
		t, err := parseTime(unit)
		if by = sim.Duration(t); err != nil || by == 0 {
			return nil, errorf(Invalid, "cannot step by %q: expected event, lookahead or a duration above 0, such as 10s", clip(c.By))
		}
	}
	by = by.Mul(int64(max(count, -count)))
	return func(ctx context.Context) error {
		at, _, err := v.pauseForMove(ctx)
		if err != nil {
			return err
		}
		if count < 0 {
			return v.moveTo(ctx, at.time-min(at.time, sim.Time(by)), v.seek)
		}
		return v.moveTo(ctx, min(at.time.Add(by), d.prog.End), v.seek)
	}, nil
}

func (v *Viewer) stepEvents(ctx context.Context, count int) error {
	at, _, err := v.pauseForMove(ctx)
	if err != nil {
		return err
	}
	r, err := v.seek(ctx, at)
	if err != nil {
		return err
	}
	to := uint64(max(0, int64(r.Events())+int64(count)))
	// A replay must start before the event after which it is to stop. An origin does not record how
	// many events preceded it, so try earlier origins until one is early enough.
	for before := at.time; count < 0 && r.Events() >= to && (r.Events() > 0 || r.from > 0); before = r.from - 1 {
		if before < v.source.Start.At { // a fork has no earlier events
			v.show(r)
			return v.follow(ctx)
		}
		if r, err = v.library.open(ctx, v.library.origins(ctx, before), nil); err != nil {
			return err
		}
	}
	last, err := v.library.step(ctx, r, to-r.Events())
	if err != nil {
		return err
	}
	v.show(r)
	v.locked(func() { v.last = last })
	return v.follow(ctx)
}

// play advances the view until a breakpoint or the end, or until the run can continue by itself.
func (v *Viewer) play(ctx context.Context) error {
	if v.source.recording != nil {
		return v.playRecording(ctx)
	}
	var breakpoints []*breakpoint
	v.locked(func() {
		breakpoints = slices.Clone(v.breakpoints)
		v.last = nil
		v.crossed = nil
		v.hit = 0
	})
	if left, err := v.letRunContinue(ctx, breakpoints); left || err != nil {
		return err
	}
	at, st, err := v.pauseForMove(ctx)
	if err != nil {
		return err
	}
	if d, _ := v.program(); at.time >= d.prog.End { // orders exist only if the program does
		return nil
	}
	p := &player{Viewer: v, breakpoints: breakpoints, stop: nextTime(breakpoints, at.time)}
	if watched := slices.ContainsFunc(breakpoints, (*breakpoint).watches); watched || st.Over {
		r, err := v.seek(ctx, at)
		if err == nil && watched {
			p.watcher, err = newWatcher(r, breakpoints)
		}
		if err != nil {
			return err
		}
	}
	v.locked(func() { v.phase = Running })
	for {
		if done, err := p.runSlice(ctx); done || err != nil || ctx.Err() != nil {
			return cmp.Or(err, ctx.Err())
		}
	}
}

// resume is play for those who wait for the run's results. Without breakpoints, nothing is gained by
// replaying the past on one core first.
func (v *Viewer) resume(ctx context.Context) error {
	st, err := v.source.Run.Status(ctx)
	if err != nil {
		return err
	}
	v.locked(func() {
		if !st.Over && len(v.breakpoints) == 0 {
			v.shown = false
		}
	})
	return v.play(ctx)
}

// letRunContinue lets the run continue by itself, and reports whether it did. That requires that no
// breakpoint can stop the run, and that no replay has yet to catch up with it.
func (v *Viewer) letRunContinue(ctx context.Context, breakpoints []*breakpoint) (bool, error) {
	at, st, err := v.where(ctx)
	mustCatchUp := at.time < st.Now
	canStop := func(b *breakpoint) bool { return b.watches() || b.time > at.time }
	if err != nil || st.Over || mustCatchUp || slices.ContainsFunc(breakpoints, canStop) {
		return false, err
	}
	v.locked(func() { v.shown = false })
	return true, unlessGone(v.source.Run.Continue(ctx))
}

// player is the state of play.
type player struct {
	*Viewer
	breakpoints []*breakpoint
	// stop is the next time breakpoint, or nil.
	stop *breakpoint
	// watcher checks the event breakpoints. It is nil if there are none.
	watcher *watcher
	line    lbts.Pace
	// given is the wall time at which the run's cap was last set.
	given time.Time
}

// runSlice advances the view for a few milliseconds and reports whether it has stopped.
func (p *player) runSlice(ctx context.Context) (done bool, err error) {
	at, st, err := p.where(ctx)
	if err != nil {
		return false, err
	}
	r := p.shownReplay()
	if p.stop != nil && at.time >= p.stop.time && (r != nil || st.Held) {
		return true, p.stopAt(ctx, p.stop.ID, nil)
	}
	if r == nil && st.Over {
		return true, nil
	}
	if r != nil && at.time >= r.End() {
		return true, cmp.Or(p.follow(ctx), verify(r, st))
	}
	goal := p.goal(at.time, st)
	if p.watcher != nil {
		hit, entity, err := p.watcher.crossings.test(r)
		if err != nil {
			return true, err
		} else if hit != 0 {
			p.locked(func() { p.crossed = &entity })
			return true, p.stopAt(ctx, hit, nil)
		}
		goal = min(goal, p.watcher.crossings.earliest())
		p.watcher.until = goal
	}
	if r == nil {
		return false, cmp.Or(unlessGone(p.source.Run.Hold(ctx, goal)), wait.Sleep(ctx, tick))
	}
	if p.watcher == nil && !st.Over {
		if at.time >= st.Now { // the replay has caught up with the run
			p.locked(func() { p.shown = false })
			return p.letRunContinue(ctx, p.breakpoints)
		}
		goal = min(goal, st.Now)
	}
	if at.time >= goal {
		return false, cmp.Or(p.lead(ctx, r, st), wait.Sleep(ctx, tick))
	}
	var w node.Watcher
	if p.watcher != nil {
		w = p.watcher
	}
	if stopped, err := p.library.advance(r, goal, w); err != nil {
		return true, cmp.Or(p.fail(ctx, st), err)
	} else if stopped && p.watcher.hit != 0 {
		return true, p.stopAt(ctx, p.watcher.hit, &p.watcher.event)
	}
	return false, p.lead(ctx, r, st)
}

// goal returns the time up to which the pace and the next time breakpoint let the view advance.
func (p *player) goal(now sim.Time, st Status) sim.Time {
	pace, wall := st.Pace, time.Since(p.made)
	if st.Over {
		p.locked(func() { pace = p.pace })
	}
	if pace != p.line.Factor() {
		p.line = lbts.NewPace(pace, now, wall)
	}
	if p.line.Move(wall, now); p.stop != nil {
		return min(p.line.Line(), p.stop.time)
	}
	return p.line.Line()
}

// lead caps the run at the time of a replay that is ahead of it.
func (p *player) lead(ctx context.Context, r *replay, st Status) error {
	if st.Over || r.bound() <= st.Now || time.Since(p.given) < tick {
		return nil
	}
	p.given = time.Now()
	return unlessGone(p.source.Run.Hold(ctx, r.bound()))
}

// fail lets the run continue to the failure that its replay has reached.
func (p *player) fail(ctx context.Context, st Status) error {
	if st.Over {
		return nil
	}
	return unlessGone(p.source.Run.Continue(ctx))
}

func (p *player) stopAt(ctx context.Context, breakpoint int, after *node.Event) error {
	p.locked(func() {
		p.phase = Moving
		p.hit = breakpoint
		p.last = after
	})
	return p.pause(ctx)
}
