package compare

import (
	"bytes"
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// audit is one run of a comparison. As the run's sink, it sends accounts (see sim.Program.Audit) to
// the comparison and all other observations to its recorder.
type audit struct {
	Side
	of       *comparison
	ctx      context.Context
	prog     *sim.Program
	progress func(node.Progress)
	// handlers is held by every handler of every run.
	handlers *sync.Mutex
	recorder *record.Recorder
	batches  chan []sim.Observation
	// result and err are set when batches is closed.
	result Result
	err    error
	// batch is the unread rest of the current batch.
	batch []sim.Observation
}

func (a *audit) run() {
	defer close(a.batches)
	simulation, err := host.New(a.prog)
	if err != nil {
		a.err = err
		return
	}
	a.recorder = simulation.Recorder
	simulation.Sink = a
	var out *node.Outcome
	switch {
	case a.Resumed:
		out, a.err = a.runResuming(simulation)
	case a.Repeated:
		out, a.err = a.runRepeating(simulation)
	default:
		out, a.err = simulation.Complete(a.ctx, node.Options{Regions: a.Regions, Workers: 1, Progress: a.progress})
	}
	if a.err = cmp.Or(a.err, a.ctx.Err()); a.err != nil {
		return
	}
	a.result = Result{End: out.End, Events: out.Events, Digest: out.Digest, Warnings: out.Warnings}
	a.result.Results, _, a.err = summary.Results(simulation.Final(out))
}

// runResuming takes a checkpoint and resumes from it with a new setup each time the event count has
// grown by a sixteenth plus the number of entities. This tests short and long runs alike, at a cost
// that grows with the run. If setup is slow, it waits until the event count doubles.
func (a *audit) runResuming(simulation *host.Simulation) (*node.Outcome, error) {
	const slowSetup = 100 * time.Millisecond
	entities := uint64(len(a.prog.EntityKind))
	for due := entities; ; {
		s, err := simulation.InSteps(a.ctx)
		if err != nil {
			return nil, err
		}
		s.Count()
		if err := stepPast(a.ctx, s, due); err != nil {
			return nil, err
		}
		if now, _ := s.Now(); now >= s.End() {
			return s.Finish()
		}
		image, err := s.Image()
		if err != nil {
			return nil, err
		}
		var took time.Duration
		if simulation.Program, took, err = a.setUpAgain(); err != nil {
			return nil, err
		}
		simulation.From = image.Restore()
		due = s.Events() + max(entities, s.Events()/16)
		if took > slowSetup {
			due = 2 * s.Events()
		}
	}
}

func (a *audit) setUpAgain() (*sim.Program, time.Duration, error) {
	a.handlers.Lock()
	defer a.handlers.Unlock()
	start := time.Now()
	p, err := a.of.setup()
	if err == nil {
		p.AuditSparingly(a.handlers, a.of.budget)
	}
	return p, time.Since(start), err
}

// stepPast runs to the end of the instant in which the number of events reaches n.
func stepPast(ctx context.Context, s *host.Stepped, n uint64) error {
	if err := s.StepTo(ctx, sim.Never, eventLimit{s, n}); err != nil {
		return err
	}
	now, _ := s.Now()
	return s.StepTo(ctx, now.Add(1), nil)
}

// eventLimit is a watcher that stops a Stepper after its nth event.
type eventLimit struct {
	s *host.Stepped
	n uint64
}

func (eventLimit) Before(*node.Handled)       {}
func (l eventLimit) After(*node.Handled) bool { return l.s.Events() >= l.n }

// Observe implements sim.Sink.
func (a *audit) Observe(obs []sim.Observation) error {
	var accounts, others []sim.Observation
	for _, o := range obs {
		if o.Series == sim.TraceSeries {
			o.Row = bytes.Clone(o.Row)
			accounts = append(accounts, o)
		} else {
			others = append(others, o)
		}
	}
	if !wait.Send(a.ctx, a.batches, accounts) {
		return a.ctx.Err()
	}
	return a.recorder.Observe(others)
}

// next returns the account of the next event, or nil when the run has ended.
func (a *audit) next() *sim.Observation {
	for open := true; len(a.batch) == 0; {
		if a.batch, open = <-a.batches; !open {
			return nil
		}
	}
	o := &a.batch[0]
	a.batch = a.batch[1:]
	return o
}
