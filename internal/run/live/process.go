package live

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/stopwatch"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/live/governor"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// Owner is what opens a run in this process, and writes its results once the engine has ended.
type Owner interface {
	// WhileRunning calls f once the run is running, with a context that also ends with the run. If
	// the run ends first, the error is ErrEnded.
	WhileRunning(ctx context.Context, f func(context.Context) error) error
	// Reported returns the time of the last progress and, once the results are written, how the run
	// has ended.
	Reported() view.Status
	// Waiting says for which participants the run waits, or returns "".
	Waiting(at node.Arrival) string
}

// Process is the run of the engine in this process. If no engine is ever attached, it stands for a
// run that has ended elsewhere.
type Process struct {
	// Clock measures the wall time of the run. A pause stops it, and the owner starts it.
	Clock stopwatch.Stopwatch

	owner    Owner
	recorder *record.Recorder
	lens     node.Lens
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

var _ Viewed = (*Process)(nil)

// NewProcess returns a run that will start at a speed.
func NewProcess(owner Owner, speed node.Speed) *Process {
	p := &Process{owner: owner, steer: make(chan node.Speed)}
	p.speed.Store(&speed)
	return p
}

// Attach sets the options through which p steers the engine of a simulation. Unless isWatched is
// set, nothing can look at its entities or wait for them, which spares the engine some work.
func (p *Process) Attach(s *host.Simulation, o *node.Options, isWatched bool) {
	p.recorder = s.Recorder
	o.Steer = p.steer
	o.Pace = p.Speed().Pace
	if isWatched {
		o.Lens = &p.lens
		o.Paused = p.Speed().Paused
	}
}

// KeepMoves keeps the moves of a simulation that has not started, to spare the view the replays
// for tracks.
func (p *Process) KeepMoves(s *host.Simulation) {
	moves := &tracks.Memory{Next: s.Recorder}
	p.moves.Store(moves)
	s.Sink = moves
}

// Moves returns what KeepMoves has kept, or nil. The view looks for this method.
func (p *Process) Moves() *tracks.Memory { return p.moves.Load() }

// Speed returns the speed that the engine was given last.
func (p *Process) Speed() node.Speed { return *p.speed.Load() }

// Arrival says how far the run has come.
func (p *Process) Arrival() node.Arrival { return p.lens.Arrival() }

// StopClockIfHeld stops the clock once a pause has taken effect. Until then, events still run.
func (p *Process) StopClockIfHeld(n node.Progress) {
	p.timing.Lock()
	defer p.timing.Unlock()
	if n.Held && n.Speed == p.Speed() {
		p.Clock.Stop()
	}
}

// Hurry lets the engine run at full speed up to a time, and then at its own speed. Any change of
// speed takes precedence. It must be called before the run can be steered.
func (p *Process) Hurry(ctx context.Context, until sim.Time) (stop func()) {
	p.steering.Lock()
	return wait.Beside(ctx, func(ctx context.Context) {
		// As a pause, so that the run stops there even if its fence rises.
		wait.Send(ctx, p.steer, node.Speed{Paused: true, Until: until})
		p.steering.Unlock()
		if p.lens.Await(ctx, until); ctx.Err() == nil {
			_ = p.send(ctx, func(*node.Speed) {}) // it fails only once the run has ended
		}
	})
}

// send gives the engine a changed speed.
func (p *Process) send(ctx context.Context, edit func(*node.Speed)) error {
	p.steering.Lock()
	defer p.steering.Unlock()
	speed := p.Speed()
	edit(&speed)
	if !wait.Send(ctx, p.steer, speed) {
		return ctx.Err()
	}
	p.timing.Lock()
	defer p.timing.Unlock()
	p.speed.Store(&speed)
	if !speed.Paused || speed.Until > 0 {
		p.Clock.Start()
	}
	return nil
}

// change changes the speed once the run is running. It returns view.ErrGone if the run has ended.
func (p *Process) change(ctx context.Context, edit func(*node.Speed)) error {
	err := p.owner.WhileRunning(ctx, func(ctx context.Context) error { return p.send(ctx, edit) })
	if errors.Is(err, ErrEnded) {
		return view.ErrGone
	}
	return err
}

// SetPace implements Run.
func (p *Process) SetPace(ctx context.Context, pace float64) error {
	return p.change(ctx, func(s *node.Speed) { s.Pace = pace })
}

// Pause implements Run.
func (p *Process) Pause(ctx context.Context) error { return p.Hold(ctx, 0) }

// Hold implements view.Run.
func (p *Process) Hold(ctx context.Context, until sim.Time) error {
	return p.change(ctx, func(s *node.Speed) { s.Paused, s.Until = true, until })
}

// Continue implements Run.
func (p *Process) Continue(ctx context.Context) error {
	return p.change(ctx, func(s *node.Speed) { s.Paused, s.Until = false, 0 })
}

// Admit implements Run. The engine shares the owner's journal, so a change needs nothing more.
func (*Process) Admit(context.Context, gate.Change) error { return nil }

// Status implements view.Run. The run is over once its files are written.
func (p *Process) Status(context.Context) (view.Status, error) {
	s := p.owner.Reported()
	speed := p.Speed()
	s.Pace = speed.Pace
	s.Paused = speed.Paused
	if progress, isSetUp := p.lens.Progress(); isSetUp {
		p.StopClockIfHeld(progress) // do not wait for the next report of progress
		s.Now = progress.Now
		s.Held = progress.Held && progress.Speed == speed
		s.Waiting = p.owner.Waiting(p.lens.Arrival())
	}
	return s, nil
}

// Await implements Reader.
func (p *Process) Await(ctx context.Context, t sim.Time, patience time.Duration) (node.Arrival, error) {
	if patience == 0 {
		return p.lens.Arrival(), ctx.Err()
	}
	soon, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	at := p.lens.Await(soon, t)
	return at, ctx.Err()
}

// Gauge implements Gauge.
func (p *Process) Gauge(ctx context.Context, t sim.Time, patience time.Duration) (governor.Reading, error) {
	if _, err := p.Await(ctx, t, patience); err != nil {
		return governor.Reading{}, err
	}
	r, isSetUp := p.lens.Gauge()
	if !isSetUp {
		return r, node.ErrNotRunning
	}
	return r, nil
}

// Look implements view.Run.
func (p *Process) Look(_ context.Context, q node.Question) (*node.Answer, error) {
	a, err := p.lens.Look(q)
	if errors.Is(err, node.ErrNotRunning) && p.owner.Reported().Over {
		return nil, view.ErrGone
	}
	return a, err
}

// Read implements Reader. All regions stop for a look, so each one is exact.
func (p *Process) Read(_ context.Context, q node.Question) (*node.Answer, error) {
	a, err := p.lens.Look(q)
	if err != nil {
		return nil, &participant.Error{Text: err.Error(), Temporary: errors.Is(err, node.ErrNotRunning)}
	}
	return a, nil
}

// Rows implements Reader.
func (p *Process) Rows(_ context.Context, series int, from int64, _ sim.Time) (*record.Rows, error) {
	return p.recorder.Recent(series, from), nil
}

// WatchRows implements Reader.
func (p *Process) WatchRows(ctx context.Context, series int, from int64) (*record.Rows, error) {
	return WatchRows(ctx, p.recorder, series, from), ctx.Err()
}

// RecorderPatience is how long Records waits for the recorder of a paused run to get the last
// observations. A page asks only once for each pause, so an earlier answer would stay incomplete.
const RecorderPatience = 2 * time.Second

// Records implements Viewed.
func (p *Process) Records(ctx context.Context, q record.Query) (*record.Glance, error) {
	if p.recorder == nil { // the run failed to open its recorder, or has ended elsewhere
		return nil, view.ErrGone
	}
	if progress, isSetUp := p.lens.Progress(); isSetUp && progress.Held {
		if _, err := p.Await(ctx, q.Now, RecorderPatience); err != nil {
			return nil, err
		}
	}
	return p.recorder.Glance(q), nil
}
