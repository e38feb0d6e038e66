package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/run/gatekeeper"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// localGate is the gate of a run on this machine. It implements gatekeeper.Owner.
type localGate struct {
	run    *local
	keeper *gatekeeper.Keeper
	state  atomic.Pointer[gate.State]
	// governing is used only if the run has a governor.
	governing gatekeeper.Governing
	// journal follows state. The run in this process and its replays share it.
	journal *sim.Journal

	// mu is held while a change is committed.
	mu sync.Mutex
	// file is nil without a run directory.
	file   *saved.Journal
	table  *plan.LiveTable
	closed bool
}

// openGate gives the run its participants and its governor, if it has any.
func (r *local) openGate(w *workspace, run backend) (err error) {
	r.noStretch.Store(new(w.whyNoStretch()))
	state := cmp.Or(w.resumedGate, gate.New(w.plan.Spec.Participants, 0, nil))
	w.resumedGate = nil
	if w.plan.IsGoverned() {
		state = state.Governed(w.start.At)
	}
	if state == nil {
		return nil
	}
	g := &localGate{run: r, governing: r.governing(run)}
	if w.dir != nil {
		if g.file, err = w.dir.OpenJournal(state); err != nil {
			return fmt.Errorf("the journal cannot be written: %w", err)
		}
	}
	p := w.plan.Program
	g.state.Store(state)
	g.journal, g.keeper = state.Journal(p.Journal), gatekeeper.New(run, g, p)
	g.keeper.Limit = cmp.Or(w.Internal.JournalLimit, g.keeper.Limit)
	p.Journal, w.gate = g.journal, g
	g.table, err = w.plan.OpenLiveTable(w.work, w.Notify)
	return err
}

// readGate reads the journal of a run that resumes, before anything is changed.
func (w *workspace) readGate(s start) (err error) {
	from := w.start
	if s.kind == computedAgain {
		from = s.uncorrected.Newest
	}
	if w.resumedGate, err = w.dir.Gate(from); err != nil {
		return err
	}
	w.plan.SetGoverned(w.resumedGate.IsGoverned() || w.plan.WantsGovernor())
	if w.resumedGate == nil {
		return nil
	}
	if size := w.resumedGate.Size; size > gate.MaxJournal && w.plan.Spec.Nodes > 0 {
		return w.dir.Errorf("%d MiB of inputs follow the checkpoint at %v, but nodes can start with at most %d: "+
			"resume with --regions and without --nodes until the run has caught up", size>>20, w.start.At, gate.MaxJournal>>20)
	}
	return nil
}

// watch deals with silent participants, a full journal and the stretch once the run is running,
// until stop is called.
func (g *localGate) watch() (stop func()) {
	if g == nil {
		return func() {}
	}
	return wait.Beside(context.Background(), func(ctx context.Context) {
		if wait.For(ctx, g.run.running) {
			defer wait.Beside(ctx, func(ctx context.Context) { g.keeper.Govern(ctx, g.governing) })()
			g.keeper.Watch(ctx, g.run.workspace.Notify)
		}
	})
}

func (g *localGate) close() error {
	if g == nil {
		return nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.table.Close()
	g.closed = true
	if g.file == nil {
		return nil
	}
	return g.file.Close()
}

// waiting says for whom a run waits, or returns "".
func (g *localGate) waiting(at node.Arrival) string {
	if g == nil {
		return ""
	}
	return g.keeper.Explain(g.Gate().Waiting(at.Now, at.Ending), at.Ending)
}

func (g *localGate) Gate() *gate.State { return g.state.Load() }

func (g *localGate) Commit(ctx context.Context, c gate.Change) (err error) {
	if c.Forget != 0 { // no input can come for earlier times, so this needs no lock
		if c.Segment, err = g.run.workspace.writer.KeepSegment(g.Gate(), c.Forget); err != nil {
			return err
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if c.Forget != 0 && g.Gate().Fence() == sim.Never {
		return nil // the run may be writing its table of inputs for the last time
	}
	next, err := g.Gate().Apply(c)
	switch {
	case err != nil:
		return &participant.Error{Text: err.Error()}
	case g.closed:
		return ErrEnded
	case g.file != nil:
		if err := g.file.Commit(c, next); err != nil {
			return &participant.Error{Text: fmt.Sprintf("the journal cannot be written: %v", err), Temporary: true}
		}
	}
	g.table.Add(next.Since(g.journal.Extended()))
	g.state.Store(next)
	next.Update(g.journal)
	if c.Forget != 0 {
		g.table.Restart()
	}
	return g.run.backend.Admit(ctx, c)
}

func (g *localGate) Kept() (times []sim.Time, saves bool) {
	if w := g.run.workspace; w.dir != nil {
		return w.writer.Times(), true
	}
	return nil, false
}

func (g *localGate) Save(ctx context.Context) error {
	return g.run.workspace.writer.Await(ctx, g.run.backend.requestSave)
}

func (g *localGate) Stop(_ context.Context, reason string) error {
	if g.run.lost.CompareAndSwap(nil, &reason) {
		g.run.workspace.Notify(reason + "; stopping the run")
		g.run.stop(nil)
	}
	return nil
}

// resumeAfterStop returns the command that continues a stopped run. A lost participant joins again
// through the view, as it did before.
func (w *workspace) resumeAfterStop() string {
	if w.View != nil && w.gate != nil && w.gate.run.lost.Load() != nil {
		return w.resumeCommand() + " --view"
	}
	return w.resumeCommand()
}

// Exchange implements participant.Run.
func (r *local) Exchange(ctx context.Context, q participant.Request) (reply *participant.Reply, err error) {
	err = r.WhileRunning(ctx, func(ctx context.Context) (err error) {
		if r.ended.Err() != nil {
			return ErrEnded
		}
		if r.workspace.gate == nil {
			return &participant.Error{Text: "the run has no participants: start it with --participant", Invalid: true}
		}
		reply, err = r.workspace.gate.keeper.Exchange(ctx, q)
		return err
	})
	if !errors.Is(err, ErrEnded) {
		return reply, err
	}
	if !wait.For(ctx, r.ended.Done()) {
		return nil, ctx.Err()
	}
	text := ErrEnded.Error()
	switch lost := r.lost.Load(); {
	case lost != nil:
		text = "the run was stopped: " + *lost
	case r.err != nil:
		text += ": " + summary.OneLine(r.err.Error())
	case r.summary.Interrupted:
		text = fmt.Sprintf("the run was stopped at %v", r.summary.End)
	case q.Leave && len(q.Inputs) == 0: // the reply to its first attempt was lost
		return &participant.Reply{Now: r.summary.End, Over: true}, nil
	}
	return nil, &participant.Error{Text: text}
}

// Join takes the place of a participant in a run of this package.
func Join(ctx context.Context, run Run, name string) (*participant.Client, error) {
	open, ok := run.(participant.Run)
	if !ok {
		return nil, usage.Errorf("a run of type %T has no participants", run)
	}
	return participant.Join(ctx, open, name)
}

// hurry lets a resumed run repeat at full speed what its participants had already let pass, since
// live sources go on meanwhile.
func (e *engine) hurry(ctx context.Context) (stop func()) {
	w := e.w
	if len(w.plan.Spec.Participants) == 0 || w.plan.Pace == 0 || w.Paused {
		return func() {}
	}
	fence := w.gate.Gate().ParticipantsFence()
	if fence <= w.start.At || fence >= w.plan.Program.End {
		return func() {}
	}
	return e.Hurry(ctx, fence)
}
