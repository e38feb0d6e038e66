package view

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// maxOrders is the maximum number of queued orders.
const maxOrders = 100

// Viewer shows and steers one run. It is safe for concurrent use, and does no work until it is
// called.
type Viewer struct {
	source  Source
	library library
	tracker tracker
	// program returns the description of the model. That program never runs.
	program func() (*description, error)
	made    time.Time
	// played is the time shown of a recording.
	played atomic.Int64

	// closed is cancelled by Close, which ends all work.
	closed context.Context
	close  context.CancelFunc
	// working counts the goroutines that execute orders.
	working sync.WaitGroup
	// looking and aside are semaphores that each admit one call at a time: a look, and a call that
	// needs a separate replay.
	looking, aside chan struct{}
	// looked is the time at which the last look ended, and lookCost its duration. Both are guarded
	// by looking.
	looked   time.Time
	lookCost time.Duration

	mu sync.Mutex
	// orders are queued while current executes. Only the goroutine that executes orders changes
	// replay and shown.
	orders  []order
	current *order
	cancel  context.CancelFunc
	// phase and target belong to the current order.
	phase  Phase
	target *sim.Time
	// replay is the most recently used replay.
	replay *replay
	// shown is set if the view shows replay rather than the run.
	shown bool
	// furthest is the recorder of the replay that has advanced furthest, to furthestAt.
	furthest   *record.Recorder
	furthestAt sim.Time

	// pace is the pace of replays after the run has ended.
	pace        float64
	lag         lbts.Lag
	breakpoints []*breakpoint
	lastID      int
	last        *node.Event
	hit         int
	problem     string
	// crossed is the entity whose value has met the condition of hit between events, or nil.
	crossed *node.Brief
}

// order is a command that executes asynchronously.
type order struct {
	do func(ctx context.Context) error
	// plays is set if the order continues until something stops it.
	plays bool
}

// New returns a viewer, which must be closed.
func New(source Source) *Viewer {
	v := &Viewer{source: source, made: time.Now(), looking: make(chan struct{}, 1), aside: make(chan struct{}, 1)}
	v.program = sync.OnceValues(func() (*description, error) { return describe(&v.source) })
	v.library.source, v.library.program = &v.source, v.program
	v.tracker.gate = make(chan struct{}, 1)
	v.closed, v.close = context.WithCancel(context.Background())
	if source.Run == nil {
		v.source.Run = endedRun{Status{Now: v.source.Reached, Digest: source.Digest, Over: true}}
	}
	return v
}

// endedRun stands for a run that is not there.
type endedRun struct{ status Status }

func (e endedRun) Status(context.Context) (Status, error)                  { return e.status, nil }
func (endedRun) Hold(context.Context, sim.Time) error                      { return ErrGone }
func (endedRun) Continue(context.Context) error                            { return ErrGone }
func (endedRun) SetPace(context.Context, float64) error                    { return ErrGone }
func (endedRun) Look(context.Context, node.Question) (*node.Answer, error) { return nil, ErrGone }

// Close ends replays and waits for them. The run stays as it is, paused or not.
func (v *Viewer) Close() {
	v.locked(v.close)
	if v.working.Wait(); v.source.recording != nil {
		_ = v.source.recording.Close() // it was only read
	}
}

// Steers reports whether the viewer has breakpoints, shows a replay or is executing a command. If
// so, the run must be paused and continued through Control.
func (v *Viewer) Steers() bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.shown || v.current != nil || len(v.breakpoints) > 0
}

// enqueue queues an order. An urgent order replaces all others, and any order cancels one that
// plays. The caller holds v.mu.
func (v *Viewer) enqueue(o order, urgent bool) error {
	if v.closed.Err() != nil {
		return errorf(Early, "the view is being closed")
	}
	if v.orders = slices.DeleteFunc(v.orders, func(o order) bool { return urgent || o.plays }); len(v.orders) == maxOrders {
		return errorf(Refused, "%d steps are waiting: wait for them to finish, or pause", maxOrders)
	}
	v.orders, v.problem = append(v.orders, o), ""
	if v.current == nil {
		ctx := v.next()
		v.working.Go(func() { v.work(ctx) })
	} else if urgent || v.current.plays {
		v.cancel()
	}
	return nil
}

// next makes the next order current and returns its context, or nil if there is none. The caller
// holds v.mu.
func (v *Viewer) next() (ctx context.Context) {
	v.current = nil
	v.phase = Moving
	v.target = nil
	if len(v.orders) > 0 && v.closed.Err() == nil {
		v.current, v.orders = new(v.orders[0]), v.orders[1:]
		ctx, v.cancel = context.WithCancel(v.closed)
	}
	return ctx
}

// work executes orders until the queue is empty.
func (v *Viewer) work(ctx context.Context) {
	for ctx != nil {
		err := v.current.do(ctx)
		v.mu.Lock()
		if err != nil && ctx.Err() == nil {
			v.problem, v.orders = err.Error(), nil
		}
		v.cancel()
		ctx = v.next()
		v.mu.Unlock()
	}
}

// locked calls change with v.mu held.
func (v *Viewer) locked(change func()) {
	v.mu.Lock()
	defer v.mu.Unlock()
	change()
}

// shownReplay returns the replay that is shown, or nil if the run is shown.
func (v *Viewer) shownReplay() *replay {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.shown {
		return v.replay
	}
	return nil
}

// where returns the position that is shown, and the run's status.
func (v *Viewer) where(ctx context.Context) (position, Status, error) {
	st, err := v.source.Run.Status(ctx)
	if r := v.shownReplay(); r != nil {
		now, done := r.now()
		return position{now, done}, st, err
	} else if v.source.recording != nil {
		return position{time: sim.Time(v.played.Load())}, st, err
	}
	return position{time: st.Now}, st, err
}

// State returns the current state of the view.
func (v *Viewer) State(ctx context.Context) (*State, error) {
	d, err := v.program()
	if err != nil {
		return nil, err
	}
	// Read the phase before the time, so that a view that reports Paused has reached its target.
	v.mu.Lock()
	s := &State{Replay: v.shown, Pace: v.pace, Hit: v.hit, Problem: v.problem, Breakpoints: []Breakpoint{}}
	if v.current != nil {
		s.Phase = v.phase
		if len(v.orders) > 0 {
			s.Phase = Moving
		}
		if v.target != nil {
			s.Target = new(moment(*v.target))
		}
	}
	for _, b := range v.breakpoints {
		s.Breakpoints = append(s.Breakpoints, b.Breakpoint)
	}
	if v.last != nil {
		s.Last = new(d.event(v.last))
		s.Last.Name = node.Name(s.Last.Kind, v.last.Entity, v.last.Label)
	}
	if v.hit != 0 && v.crossed != nil {
		s.Crossed = new(d.brief(*v.crossed))
	}
	v.mu.Unlock()
	at, st, err := v.where(ctx)
	if err != nil {
		return nil, err
	}
	s.Now = moment(at.time)
	s.Done = at.done
	s.Reached = moment(st.Now)
	s.Live = !st.Over
	s.Failure = st.Failure
	if s.Live {
		s.Pace, s.Waiting = st.Pace, st.Waiting
	}
	if s.Phase == "" {
		s.Phase = v.idlePhase(at.time, st, d)
	}
	if s.Phase == Running && (s.Last != nil || s.Crossed != nil) { // another client has continued the run
		s.Last, s.Hit = nil, 0
		s.Crossed = nil
	}
	v.locked(func() {
		if s.Live {
			v.pace = s.Pace
		}
		pace := s.Pace
		if s.Phase != Running {
			pace = 0
		}
		s.Behind = v.lag.Move(time.Since(v.made), at.time, pace).Seconds()
	})
	return s, nil
}

// idlePhase returns the phase of a viewer that has no current order.
func (v *Viewer) idlePhase(now sim.Time, st Status, d *description) Phase {
	if r := v.shownReplay(); r != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		if now >= r.End() {
			return Ended
		}
		return Paused
	}
	switch {
	case v.source.recording != nil && now < st.Now:
		return Paused
	case st.Over:
		return Ended
	case !st.Paused:
		return Running
	case st.Held && now < d.prog.End:
		return Paused
	}
	return Moving
}

// Control issues a command and returns the state without waiting for the command to complete.
func (v *Viewer) Control(ctx context.Context, c Command) (*State, error) {
	d, err := v.program()
	if err != nil {
		return nil, err
	}
	st, err := v.source.Run.Status(ctx)
	if err != nil {
		return nil, err
	}
	var entity identity
	if c.Breakpoint != nil {
		entity = v.identify(ctx, d, c.Breakpoint.Entity)
	}
	if c.Action == "pace" {
		err = v.setPace(ctx, c.Pace, st)
	} else {
		v.locked(func() { err = v.command(c, d, st, entity) })
	}
	if err != nil {
		return nil, err
	}
	return v.State(ctx)
}

// command implements Control. The caller holds v.mu.
func (v *Viewer) command(c Command, d *description, st Status, entity identity) error {
	switch c.Action {
	case "pause":
		return v.enqueue(order{do: v.pause}, true)
	case "continue":
		return v.enqueue(order{do: v.play, plays: true}, true)
	case "resume":
		return v.enqueue(order{do: v.resume, plays: true}, true)
	case "goto":
		to, err := d.timeOf(c.To)
		if err != nil {
			return err
		}
		return v.enqueue(order{do: func(ctx context.Context) error { return v.goTo(ctx, to) }}, true)
	case "step":
		do, err := v.stepOrder(c, d)
		if err != nil {
			return err
		}
		return v.enqueue(order{do: do}, false)
	case "break", "unbreak":
		if v.source.recording != nil {
			return needsModel()
		}
		if err := v.changeBreakpoints(c, d, entity); err != nil {
			return err
		}
		plays := (v.current != nil && v.current.plays && len(v.orders) == 0) || slices.ContainsFunc(v.orders, func(o order) bool { return o.plays })
		if plays || (v.current == nil && !v.shown && !st.Paused && !st.Over) {
			// restart with the new breakpoints
			return v.enqueue(order{do: v.play, plays: true}, false)
		}
		return nil
	}
	return errorf(Invalid, "unknown action %q: expected pause, continue, resume, step, goto, pace, break or unbreak", clip(c.Action))
}

func (v *Viewer) setPace(ctx context.Context, pace float64, st Status) error {
	if err := lbts.CheckPace(pace); err != nil {
		return errorf(Invalid, "%v", err)
	}
	v.locked(func() { v.pace = pace })
	if st.Over {
		return nil
	}
	return unlessGone(v.source.Run.SetPace(ctx, pace))
}

// unlessGone drops the ErrGone of a run that has just ended. The run's status will show the end.
func unlessGone(err error) error {
	if errors.Is(err, ErrGone) {
		return nil
	}
	return err
}
