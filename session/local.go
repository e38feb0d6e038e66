package session

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// backend executes a run that has been opened. It can be steered once it has reported progress.
type backend interface {
	live.Run
	// execute runs the simulation, and stops it when ctx is done. With a run directory, the error
	// then is errSuspended, an unsavedError or ErrNotStarted.
	execute(ctx context.Context) (*summary.Summary, error)
	// requestSave requests a checkpoint and returns the lowest number that it can have.
	requestSave(ctx context.Context) (uint64, error)
	// viewProgress adjusts progress to the state of the run's view. A run that a viewer leads is
	// always held, but counts as paused only when the view is paused.
	viewProgress(ctx context.Context, j *viewJob, p Progress) Progress
}

// errSuspended means that a run has stopped with a final checkpoint.
var errSuspended = errors.New("suspended")

// unsavedError describes a run that has stopped without a final checkpoint.
type unsavedError struct{ error }

// local is a Run on this machine.
type local struct {
	stop context.CancelCauseFunc
	// running is closed once the run is running; backend and workspace are set by then.
	running   chan struct{}
	backend   backend
	workspace *workspace
	// ended is done once summary and err are set.
	ended   context.Context
	summary *summary.Summary
	err     error
	// job is set once the run is in a view.
	job atomic.Pointer[viewJob]
	// lost says which participant has stopped the run by being lost, if one has.
	lost atomic.Pointer[string]
	// noStretch is the result of whyNoStretch until the run has had a pace.
	noStretch atomic.Pointer[string]

	mu       sync.Mutex
	progress Progress
	// changed is closed and replaced at each update of progress.
	changed chan struct{}
}

// Start starts a run on this machine and returns at once. Wait returns every error, including those
// in the options. When ctx is done, the run stops as if Stop were called.
//
// No goroutine outlives the run, except for a model's setup that is interrupted, a call of the model
// that outlasts the grace period, and calls to a disk that hangs.
func Start(ctx context.Context, o Options) Run { return startIn(ctx, &workspace{Options: o}) }

func startIn(ctx context.Context, w *workspace) *local {
	w.SetValues(w.Values()) // moves a setting from Extra to its own field, if it has one
	w.Program = cmp.Or(w.Program, "simnode")
	if w.Notify == nil {
		w.Notify = func(string) {}
	}
	ended, end := context.WithCancel(context.Background())
	r := &local{running: make(chan struct{}), ended: ended, changed: make(chan struct{}), progress: Progress{Phase: control.Initialising}}
	r.workspace = w
	ctx, r.stop = context.WithCancelCause(ctx)
	go func() {
		defer end()
		defer r.stop(nil)
		r.summary, r.err = r.performUnlessHung(ctx, w.Options)
	}()
	return r
}

// performUnlessHung performs the run, but abandons it if its disk hangs or its model holds up a
// stop, because neither call can be cancelled.
func (r *local) performUnlessHung(ctx context.Context, o Options) (*summary.Summary, error) {
	hung := make(chan error, 1)
	if o.Data != "" {
		defer checkpoint.WatchDisk(o.Data, o.Disk, cmp.Or(o.HungAfter, time.Minute), func(err error) { hung <- err })()
	}
	ctx, overdue, endWatch := r.workspace.watchModel(ctx)
	defer endWatch()
	var s *summary.Summary
	err := errors.New("the model's results exited their goroutine (runtime.Goexit): this is a bug in the model")
	done := wait.Go(func() {
		defer func() { err = cmp.Or(err, r.workspace.close()) }()
		s, err = r.performMeasured(ctx, r.workspace)
		if accept := r.workspace.acceptWarnings; s != nil && accept != nil {
			s.AcceptWarnings = *accept
			s.AddWarnings()
		}
	})
	select {
	case <-done:
		return s, err
	case err := <-overdue:
		return nil, err
	case err := <-hung:
		err = &HungError{err, o.resumeCommand()}
		r.stop(err)
		wait.Within(context.Background(), 5*time.Second, done) // give node processes time to exit
		return nil, err
	}
}

// perform takes a local run through its steps: open, execute, conclude.
func (r *local) perform(ctx context.Context, w *workspace) (*summary.Summary, error) {
	if err := w.open(ctx); err != nil {
		return nil, w.refused(ctx, err)
	}
	if w.plan == nil {
		s, err := w.finishedBefore()
		if err == nil && w.View != nil {
			err = w.View.Show(ctx, Stored{Dirs: []string{w.Data}, Models: w.Models, Notify: w.Notify})
		}
		return s, err
	}
	b := r.newBackend()
	if err := r.openGate(w, b); err != nil {
		return nil, err
	}
	r.backend = b
	w.model.grace.Store(int64(w.policy.Grace))
	w.warn(w.plan, false)
	w.warnOfMemory()
	if w.View != nil {
		r.show(w)
	}
	r.publish(Progress{Phase: control.Initialising, Now: w.start.At, End: w.plan.Program.Horizon(w.start.At)})
	// Nodes report their first event only after it has run.
	if w.View != nil && w.plan.Spec.Nodes > 0 && !w.Paused {
		w.View.ready()
	}
	stopped := make(chan time.Time, 1)
	unwatch := context.AfterFunc(ctx, func() { stopped <- time.Now() })
	stopWatching := w.gate.watch()
	s, err := r.backend.execute(ctx)
	stopWatching()
	if err == nil {
		w.advance(s.End)
	}
	grace := w.policy.Grace
	if !unwatch() {
		grace -= time.Since(<-stopped)
	}
	w.hasFailedParticipant = errors.Is(context.Cause(ctx), plan.ErrParticipantFailed)
	return w.conclude(s, err, grace)
}

func (r *local) newBackend() backend {
	w := r.workspace
	if w.plan.Spec.Nodes > 0 {
		return &nodes{w: w, publish: r.publish}
	}
	process := live.NewProcess(r, node.Speed{Pace: w.plan.Pace, Paused: w.Paused})
	return &engine{Process: process, w: w, publish: r.publish}
}

func (r *local) publish(p Progress) {
	r.tellNoStretch(p.Pace)
	r.mu.Lock()
	begins := r.progress.Phase == control.Initialising && p.Phase != control.Initialising
	if begins {
		close(r.running)
	}
	r.progress = p
	close(r.changed)
	r.changed = make(chan struct{})
	r.mu.Unlock()
	if begins && r.job.Load() != nil {
		r.workspace.View.ready()
	}
}

// latest returns the last progress, or the final one if the run has ended.
func (r *local) latest() Progress {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ended.Err() != nil {
		return r.final(r.progress)
	}
	return r.progress
}

// failure returns the error of a run that has ended, and nil until then.
func (r *local) failure() error {
	if r.ended.Err() == nil {
		return nil
	}
	return r.err
}

func (r *local) Follow(ctx context.Context, see func(Progress)) error {
	for {
		r.mu.Lock()
		p, changed := r.progress, r.changed
		r.mu.Unlock()
		if r.ended.Err() != nil {
			see(r.final(p))
			return nil
		}
		if j := r.job.Load(); j != nil {
			p = j.current(ctx, p)
		}
		see(p)
		select {
		case <-changed:
		case <-r.ended.Done():
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// final derives the final progress of a run that has ended from its last progress.
func (r *local) final(p Progress) Progress {
	switch {
	case r.err == nil:
		p.Phase = control.Done
		p.Now = r.summary.End
		p.Events = r.summary.Events
	case errors.As(r.err, new(*StoppedError)):
		p.Phase = control.Suspended
	default:
		p.Phase, p.Reason = control.Failed, r.err.Error()
	}
	return p
}

// Reported implements live.Owner.
func (r *local) Reported() view.Status {
	s := view.Status{Over: r.ended.Err() != nil}
	s.Now = r.latest().Now
	if !s.Over {
		return s
	}
	if r.err != nil && !errors.As(r.err, new(*StoppedError)) {
		s.Failure = r.err.Error()
	}
	if r.summary != nil && !r.summary.Interrupted {
		// Without a digest, replays are not compared.
		s.Digest, _ = strconv.ParseUint(r.summary.Digest, 16, 64)
	}
	return s
}

// Waiting implements live.Owner.
func (r *local) Waiting(at node.Arrival) string { return r.workspace.gate.waiting(at) }

// WhileRunning implements live.Owner. Once it calls f, r.backend is set.
func (r *local) WhileRunning(ctx context.Context, f func(context.Context) error) (err error) {
	ctx, cancel := wait.Either(ctx, r.ended)
	defer cancel()
	select {
	case <-r.running:
		err = f(ctx)
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err != nil && r.ended.Err() != nil {
		return ErrEnded
	}
	return err
}

func (r *local) Pause(ctx context.Context) error { return r.command(ctx, "pause", live.Run.Pause) }
func (r *local) Continue(ctx context.Context) error {
	return r.command(ctx, "resume", live.Run.Continue)
}

// command steers through the viewer if this process has one for the run, since it may be leading
// the run.
func (r *local) command(ctx context.Context, action string, direct func(live.Run, context.Context) error) error {
	return r.WhileRunning(ctx, func(ctx context.Context) error {
		j := r.job.Load()
		if _, here := r.backend.(*engine); !here || j == nil {
			return direct(r.backend, ctx)
		}
		if r.ended.Err() != nil {
			return ErrEnded
		}
		_, err := j.viewer().Control(ctx, view.Command{Action: action})
		return err
	})
}

func (r *local) SetPace(ctx context.Context, pace float64) error {
	if err := lbts.CheckPace(pace); err != nil {
		return usage.Wrap(err)
	}
	return r.WhileRunning(ctx, func(ctx context.Context) error { return r.backend.SetPace(ctx, pace) })
}

func (r *local) Save(ctx context.Context) (*Checkpoint, error) {
	err := r.WhileRunning(ctx, func(ctx context.Context) error {
		if r.workspace.dir == nil {
			return usage.Errorf("the run has no run directory to save to: start it with one")
		}
		return r.workspace.writer.Await(ctx, r.backend.requestSave)
	})
	if err != nil {
		return nil, err
	}
	return r.Checkpoint(ctx)
}

func (r *local) Checkpoint(ctx context.Context) (*Checkpoint, error) {
	select {
	case <-r.running:
	case <-r.ended.Done():
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if w := r.workspace; w.dir != nil && w.writer != nil {
		return api.DescribeCheckpoint(w.writer.Newest()), nil
	}
	return nil, nil
}

func (r *local) Stop(context.Context) error {
	r.stop(nil)
	return nil
}

func (r *local) Wait(ctx context.Context) (*summary.Summary, error) {
	if !wait.For(ctx, r.ended.Done()) {
		return nil, ctx.Err()
	}
	return r.summary, r.err
}
