package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/base/cputime"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/base/stopwatch"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/internal/setting"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/limits"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// stopWait is how long a stopped run without checkpoints waits for its regions to reach the same
// time.
const stopWait = 250 * time.Millisecond

// engine is the backend that runs in this process.
type engine struct {
	w        *workspace
	publish  func(Progress)
	recorder *record.Recorder
	saver    *saver
	began    time.Time
	// clock measures the wall time of the whole run, without pauses.
	clock stopwatch.Stopwatch
	last  atomic.Pointer[Progress]
	// lens is used only with a view or participants.
	lens node.Lens
	// moves is nil unless the run keeps its moves for a view.
	moves atomic.Pointer[tracks.Memory]

	// steering is held while a change is sent on steer.
	steering sync.Mutex
	steer    chan node.Speed
	// speed is the last value that the engine has received from steer.
	speed atomic.Pointer[node.Speed]
	// timing is held to change speed or to stop the clock, so that a late report cannot stop it.
	timing sync.Mutex
}

func newEngine(w *workspace, publish func(Progress)) *engine {
	e := &engine{w: w, publish: publish, steer: make(chan node.Speed)}
	e.speed.Store(&node.Speed{Pace: w.plan.Pace, Paused: w.Paused})
	return e
}

func (e *engine) execute(ctx context.Context) (*summary.Summary, error) {
	w := e.w
	o, err := e.prepare(ctx)
	if err != nil {
		return nil, err
	}
	e.began = time.Now()
	e.clock.Add(w.start.Wall)
	e.clock.Start()
	e.last.Store(&Progress{Now: w.start.At, Pace: w.plan.Pace})
	stopWallClock := w.plan.StartWallClock(func() Progress { return *e.last.Load() }, w.Notify)
	stopHurrying := e.hurry(ctx)
	out, err := e.runWithinGrace(ctx, o)
	stopHurrying()
	stopWallClock()
	wall := e.clock.Elapsed()
	paused := w.start.Wall + time.Since(e.began) - wall
	var unsaved saveError
	switch {
	case w.abandoned:
		return nil, err
	case out == nil && ctx.Err() != nil && errors.Is(err, ctx.Err()):
		return nil, errors.Join(ErrNotStarted, e.abandon())
	case out == nil:
		return nil, errors.Join(err, e.abandon())
	case errors.As(err, &unsaved):
		return nil, cmp.Or[error](unsavedError{fmt.Errorf("stopped at %v; no final checkpoint was written: %w", out.End, unsaved.error)}, e.recorder.Close())
	case err == nil && out.Interrupted && w.dir != nil:
		return nil, errors.Join(errSuspended, e.recorder.Close())
	}
	ledger := parallel.LedgerOf(ctx)
	ledger.Enter(parallel.Files)
	if err := errors.Join(err, e.recorder.Finish(out.End)); err != nil {
		return nil, err
	}
	ledger.Enter(parallel.Report)
	regions := len(out.Regions)
	return w.plan.Summarize(summary.Run{
		Dir:      w.out,
		Regions:  regions,
		Workers:  min(o.Workers, regions),
		Recorder: e.recorder,
		Outcome:  out,
		Wall:     wall,
		Paused:   paused,
		From:     w.start.At,
		Team:     teamFor(ctx, w.plan.Spec),
	})
}

// prepare opens the recording and returns the engine's options.
func (e *engine) prepare(ctx context.Context) (o node.Options, err error) {
	w, p := e.w, e.w.plan
	o = node.Options{Trace: p.Traces(), Tracks: p.Program.Tracks, Places: p.Places(), Bins: p.Bins(), Pace: p.Pace, Steer: e.steer, Progress: e.report, StopWait: stopWait}
	if w.View != nil || w.gate != nil {
		o.Lens, o.Paused = &e.lens, w.Paused
	}
	if w.Advanced != nil {
		o.Advanced = w.advance
	}
	o.Regions, o.Workers = regionsAndWorkers(p.Spec, p.Program)
	if w.Scaling > 0 {
		o.Regions, _ = regionsAndWorkers(control.Spec{Regions: p.Spec.Regions, Workers: w.Scaling}, p.Program)
		o.Workers = 1
	}
	o.ChooseRegions = p.Spec.Regions == 0
	if p.Spec.Workers == 0 {
		o.FreeProcessors = new(cputime.Supply).Read
	}
	settings := p.Spec.Values()
	if o.Balance, err = loadbalance.ParsePolicy(settings[setting.Balance]); err != nil {
		return o, err
	}
	if o.Sync, err = lbts.ParseSync(settings[setting.Sync]); err != nil {
		return o, err
	}
	recording := p.RecordOptions(w.out, w.dir != nil)
	recording.ResumeAt = w.start.At
	recording.Repeater = p.Repeater(ctx)
	if e.recorder, err = p.OpenRecorder(recording, w.start.Recording); err != nil {
		if errors.Is(err, ctx.Err()) {
			return o, ErrNotStarted
		}
		return o, usage.Wrap(err)
	}
	e.recorder.SetWorkers(ctx, o.Workers)
	o.Reducer = e.recorder
	if o.Trace || o.Tracks != nil || len(p.Program.Series) > 0 {
		o.Sink = e.recorder
	}
	onGrid := slices.ContainsFunc(p.Program.Kinds, func(k *sim.KindInfo) bool { return k.Leave != nil })
	// On a grid, entities move without publishing. Very many would overfill the memory at time 0.
	if w.View != nil && w.start.At == 0 && !onGrid && len(p.Program.EntityKind) <= 250_000 {
		e.moves.Store(&tracks.Memory{Next: e.recorder})
		o.Sink = e.moves.Load()
	}
	if w.dir == nil {
		return o, nil
	}
	e.saver = newSaver(w, e.recorder, &e.clock)
	o.Checkpoints, o.StopWait = e.saver.checkpoints(ctx), 0
	if o.Restore, err = w.dir.Restore(w.start); err != nil {
		return o, errors.Join(err, e.abandon())
	}
	return o, nil
}

// Moves spares the view the replays for tracks. It may return nil.
func (r engineRun) Moves() *tracks.Memory { return r.engine.moves.Load() }

// regionsAndWorkers returns the numbers of regions and workers at the start, with defaults applied.
func regionsAndWorkers(spec control.Spec, p *sim.Program) (regions, workers int) {
	regions, workers = spec.Regions, cmp.Or(spec.Workers, limits.Processors())
	if regions == 0 || p.IsSequential() {
		regions = min(choice.FirstRegions(p, 1, workers), node.MaxRegions)
	}
	return regions, min(workers, regions)
}

// abandon ends a recording to which nothing was added. It removes the files unless the run was
// resumed.
func (e *engine) abandon() error {
	if e.w.start.Manifest != nil {
		return e.recorder.Close()
	}
	if e.w.out != "" {
		e.w.plan.removeAsRun(e.w.out)
	}
	return e.recorder.Discard()
}

// runWithinGrace runs the engine. After a stop, it abandons the engine if the final checkpoint
// outlasts the grace period.
func (e *engine) runWithinGrace(ctx context.Context, o node.Options) (*node.Outcome, error) {
	var out *node.Outcome
	done := make(chan error, 1)
	go func() {
		var err error
		out, err = node.Run(ctx, e.w.plan.Program, o)
		done <- err
	}()
	var expired <-chan time.Time
	for stopping := ctx.Done(); ; {
		select {
		case err := <-done:
			return out, err
		case <-stopping:
			stopping = nil
			if e.w.dir != nil {
				expired = time.After(e.w.policy.Grace)
			}
		case <-expired:
			e.w.abandoned = true
			return nil, unsavedError{fmt.Errorf("stopped; the final checkpoint was not written within %v", e.w.policy.Grace)}
		}
	}
}

func (e *engine) report(n node.Progress) {
	e.stopClockIfHeld(n)
	speed := e.speed.Load()
	p := Progress{Phase: control.Running, Now: n.Now, End: n.End, Events: n.Events, Pace: speed.Pace, Wall: e.w.start.Wall + time.Since(e.began)}
	p.Reason = e.w.gate.waiting(e.lens.Arrival())
	if speed.Paused {
		p.Phase = control.Paused
	}
	if last := e.last.Load(); last.Phase != "" && p.Wall > last.Wall {
		p.Rate = float64(p.Events-last.Events) / (p.Wall - last.Wall).Seconds()
	}
	e.last.Store(&p)
	e.publish(p)
}

// stopClockIfHeld stops the clock once a pause has taken effect. Until then, events still run.
func (e *engine) stopClockIfHeld(n node.Progress) {
	e.timing.Lock()
	defer e.timing.Unlock()
	if n.Held && n.Speed == *e.speed.Load() {
		e.clock.Stop()
	}
}

func (e *engine) change(ctx context.Context, edit func(*node.Speed)) error {
	e.steering.Lock()
	defer e.steering.Unlock()
	speed := *e.speed.Load()
	edit(&speed)
	if !wait.Send(ctx, e.steer, speed) {
		return ctx.Err()
	}
	e.timing.Lock()
	defer e.timing.Unlock()
	e.speed.Store(&speed)
	if !speed.Paused || speed.Until > 0 {
		e.clock.Start()
	}
	return nil
}

func (e *engine) SetPace(ctx context.Context, pace float64) error {
	return e.change(ctx, func(s *node.Speed) { s.Pace = pace })
}

func (e *engine) Pause(ctx context.Context) error {
	return e.change(ctx, func(s *node.Speed) { s.Paused = true })
}

func (e *engine) Continue(ctx context.Context) error {
	return e.change(ctx, func(s *node.Speed) { s.Paused = false })
}

func (e *engine) requestSave(context.Context) (uint64, error) { return e.saver.request(), nil }
