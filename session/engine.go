package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/live/stretched"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// stopWait is how long a stopped run without checkpoints waits for its regions to reach the same
// time.
const stopWait = 250 * time.Millisecond

// engine is the backend that runs in this process.
type engine struct {
	*live.Process
	w          *workspace
	publish    func(Progress)
	simulation *host.Simulation
	saver      *saver
	began      time.Time
	last       atomic.Pointer[Progress]
	// mostStretch is the largest factor that the model follows.
	mostStretch int
}

func (e *engine) execute(ctx context.Context) (*summary.Summary, error) {
	w := e.w
	o, err := e.prepare(ctx)
	if err != nil {
		return nil, err
	}
	e.began = time.Now()
	e.mostStretch = w.plan.Program.Declared().Stretch.Most()
	e.Clock.Add(w.start.Wall)
	e.Clock.Start()
	e.last.Store(&Progress{Now: w.start.At, Pace: w.plan.Pace})
	stopWallClock := live.StartWallClock(w.plan.Program.WallClock, func() Progress { return *e.last.Load() }, w.Notify)
	stopHurrying := e.hurry(ctx)
	out, err := e.runWithinMemory(ctx, o)
	stopHurrying()
	stopWallClock()
	wall := e.Clock.Elapsed()
	paused := w.start.Wall + time.Since(e.began) - wall
	var unsaved saveError
	switch {
	case w.abandoned:
		return nil, err
	case errors.As(err, new(*paging.Error)): // The recorded files belong to its checkpoints.
		return nil, errors.Join(cmp.Or(w.pagingFailure(), err), e.simulation.Recorder.Close())
	case diagnosis.Of(err).Cause == diagnosis.OutOfMemory:
		return nil, errors.Join(err, e.simulation.Recorder.Close())
	case out == nil && ctx.Err() != nil && errors.Is(err, ctx.Err()):
		return nil, errors.Join(ErrNotStarted, e.abandon())
	case out == nil:
		return nil, errors.Join(err, e.abandon())
	case errors.As(err, &unsaved):
		return nil, cmp.Or[error](unsavedError{fmt.Errorf("stopped at %v; no final checkpoint was written: %w", out.End, unsaved.error)}, e.simulation.Recorder.Close())
	case err == nil && out.Interrupted && w.dir != nil:
		return nil, errors.Join(errSuspended, e.simulation.Recorder.Close())
	}
	w.ledger.Enter(parallel.Files)
	if err != nil {
		return nil, errors.Join(err, e.simulation.Recorder.Finish(out.End))
	}
	if err := e.simulation.Finish(out); err != nil {
		return nil, err
	}
	w.ledger.Enter(parallel.Report)
	regions := len(out.Regions)
	return w.plan.Summarize(summary.Run{
		Dir:      w.out,
		Path:     w.work,
		Regions:  regions,
		Workers:  min(o.Workers, regions),
		Offered:  max(o.Workers, w.Scaling),
		Recorder: e.simulation.Recorder,
		Outcome:  out,
		Wall:     wall,
		Paused:   paused,
		From:     w.start.At,
		Team:     plan.TeamFor(w.plan.Spec, w.ledger),
	})
}

// prepare opens the simulation and returns the engine's options.
func (e *engine) prepare(ctx context.Context) (node.Options, error) {
	w := e.w
	o, err := w.plan.EngineOptions(w.Scaling)
	if err != nil {
		return o, err
	}
	o.Progress = e.report
	o.StopWait = stopWait
	o.Ledger = w.ledger
	if w.Advanced != nil {
		o.Advanced = w.advance
	}
	if err := e.open(o.Workers); err != nil {
		return o, err
	}
	s := e.simulation
	o.Reducer = s.Recorder
	if !w.plan.IsObserved() {
		s.Sink = nil
	}
	isWatched := w.View != nil || w.gate != nil
	e.Attach(s, &o, isWatched)
	if !isWatched { // a look may come after the end
		o.Spare = w.plan.SpareMemory()
	}
	if w.plan.IsGoverned() {
		o.Governor = w.gate.role
	}
	if w.View != nil && w.start.At == 0 && movesFitInMemory(s.Program) {
		e.KeepMoves(s)
	}
	if w.dir == nil {
		return o, nil
	}
	e.saver = newSaver(w, s.Recorder, &e.Clock)
	o.Checkpoints = e.saver.checkpoints(ctx)
	o.StopWait = 0
	if s.From, err = w.dir.Restore(w.start); err != nil {
		return o, errors.Join(err, e.abandon())
	}
	return o, nil
}

// open opens the recording, at the start of the run or at its checkpoint.
func (e *engine) open(workers int) (err error) {
	w, p := e.w, e.w.plan
	recording := p.RecordOptions(w.work, w.dir != nil)
	recording.ResumeAt = w.start.At
	if e.simulation, err = p.Open(recording, w.start.Recording); err != nil {
		return usage.Wrap(err)
	}
	e.simulation.Recorder.SetTeam(parallel.Team{Workers: workers, Ledger: w.ledger})
	return nil
}

// movesFitInMemory reports whether a view can keep the moves of a program. On a grid, entities move
// without publishing. Very many would overfill the memory at time 0.
func movesFitInMemory(p *sim.Program) bool {
	onGrid := slices.ContainsFunc(p.Kinds, func(k *sim.KindInfo) bool { return k.Leave != nil })
	return !onGrid && len(p.EntityKind) <= 250_000
}

// abandon ends a recording to which nothing was added. It removes the files unless the run was
// resumed.
func (e *engine) abandon() error {
	if e.w.start.Manifest != nil {
		return e.simulation.Recorder.Close()
	}
	if e.w.work != "" {
		e.w.plan.RemoveAsRun(e.w.work)
	}
	return e.simulation.Recorder.Discard()
}

// runWithinMemory is runWithinGrace, but fails if the memory runs out.
func (e *engine) runWithinMemory(ctx context.Context, o node.Options) (*node.Outcome, error) {
	advice := pagingAdvice(e.w.plan)
	ctx, stop := e.w.watchMemory(ctx, advice)
	defer stop()
	out, err := e.runWithinGrace(ctx, o)
	if full := footprint.Outgrown(ctx); full != nil && err != nil {
		return nil, e.w.outOfMemory(full, advice)
	}
	return out, err
}

// runWithinGrace runs the engine. After a stop, it abandons the engine if the final checkpoint
// outlasts the grace period.
func (e *engine) runWithinGrace(ctx context.Context, o node.Options) (*node.Outcome, error) {
	var out *node.Outcome
	var err error
	done := make(chan struct{})
	go func() {
		out, err = e.simulation.Run(ctx, o)
		close(done)
	}()
	isSaving := !wait.For(ctx, done) && e.w.dir != nil
	if isSaving && !wait.Within(context.Background(), e.w.policy.Grace, done) {
		e.w.abandoned = true
		return nil, unsavedError{fmt.Errorf("stopped; the final checkpoint was not written within %v", e.w.policy.Grace)}
	}
	<-done
	return out, err
}

func (e *engine) report(n node.Progress) {
	e.StopClockIfHeld(n)
	speed := e.Speed()
	p := Progress{
		Phase: control.Running, Now: n.Now, End: n.End, Done: n.Done, Events: n.Events,
		Pace: speed.Pace, Wall: e.w.start.Wall + time.Since(e.began),
	}
	if p.Reason = e.w.gate.waiting(e.Arrival()); p.Reason != "" {
		p.Cause = diagnosis.AwaitsParticipants
	}
	if journal := e.w.plan.Program.Journal; e.mostStretch > 1 && journal != nil {
		inputs, _ := journal.Final()
		p.Stretch = min(stretched.Present(n.Now, inputs), e.mostStretch)
	}
	if speed.Paused {
		p.Phase = control.Paused
	}
	if last := e.last.Load(); last.Phase != "" && p.Wall > last.Wall {
		p.Rate = float64(p.Events-last.Events) / (p.Wall - last.Wall).Seconds()
	}
	e.last.Store(&p)
	e.publish(p)
}

func (e *engine) requestSave(context.Context) (uint64, error) { return e.saver.request(), nil }
