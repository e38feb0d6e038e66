package server

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
)

// The leader runs a sweep as a sweep.Drive. Its runner is a dispatcher, which hands blocks of
// replications to the worker processes on each node. Its ledger is copied to the Raft log, so the
// next leader simply drives the sweep again. A replication may be computed twice, but the drive
// counts it once.

const (
	// sweepDir is the subdirectory of the data directory that holds the leader's ledger.
	sweepDir = "sweep"
	// sweepTick is the interval at which the nodes and the job are polled.
	sweepTick = 50 * time.Millisecond
	// parallelPoints is the minimum for sweep.Drive.Parallel, the number of points in progress at
	// once. It is high, to leave work for nodes that join later.
	parallelPoints = 256
	// stopWait is how long a stop waits for the sweep to write its results and end.
	stopWait = 2 * time.Second
	// stopGrace is how long after the first stop of a sweep further stops still wait for its
	// results. A later stop ends the sweep without results.
	stopGrace = time.Minute
)

// errSweepStopped is the reason of a sweep that has ended with partial results after a stop.
var errSweepStopped = errors.New("stopped by a user")

// sweeper drives sweeps while this node leads.
type sweeper struct {
	*Node
	// terms carries a context for each term of leadership to sweeper.run. The context ends with the
	// term.
	terms chan context.Context
	// endTerm cancels the context of the current term. Only the handlers of cluster events use it.
	endTerm context.CancelFunc
	current atomic.Pointer[sweepRun]
}

// sweepRun is a sweep that is being driven.
type sweepRun struct {
	*dispatcher
	drive *sweep.Drive
	began time.Time
	// stop cancels the drive, and returns the time of the first call of stop.
	stop func() time.Time
}

func newSweeper(n *Node) *sweeper {
	return &sweeper{Node: n, terms: make(chan context.Context, 1), endTerm: func() {}}
}

func (w *sweeper) beginTerm() {
	select {
	case <-w.terms: // that term ended before run saw it
	default:
	}
	term, cancel := context.WithCancel(w.ctx)
	w.endTerm = cancel
	w.terms <- term
}

// run drives sweeps during each term of leadership, until the node stops.
func (w *sweeper) run() {
	// Remove any ledger that a killed process has left. It is never read, so an error is ignored.
	_ = os.RemoveAll(filepath.Join(w.config.Dir, sweepDir))
	for {
		select {
		case term := <-w.terms:
			w.serveTerm(term)
		case <-w.ctx.Done():
			return
		}
	}
}

func (w *sweeper) serveTerm(ctx context.Context) {
	for ctx.Err() == nil {
		state, updated := w.machine.watch()
		var again <-chan time.Time
		if job := state.Current(); job != nil && job.Spec.Sweep {
			if job.Phase != control.Initialising {
				w.runToEnd(ctx, job)
			} else if w.nodes.working() >= cmp.Or(job.Spec.Nodes, w.config.JobNodes) {
				// A failed command is retried in the next round.
				_ = w.commitCommand(ctx, control.Command{Sweep: &control.Sweep{Job: job.ID}})
			}
			again = time.After(sweepTick)
		}
		select {
		case <-updated:
		case <-again:
		case <-ctx.Done():
		}
	}
}

// runToEnd runs a sweep and logs its end, unless the job ends otherwise or ctx is done first.
func (w *sweeper) runToEnd(ctx context.Context, job *control.Job) {
	ctx, cancel := w.whileLive(ctx, job.ID)
	defer cancel()
	defer w.current.Store(nil)
	w.log.Info("coordinating a sweep", "job", job.ID)
	end := &control.End{Job: job.ID, Phase: control.Done}
	err := guard("the sweep", func() (err error) {
		end.Result, err = w.complete(ctx, job)
		return err
	})
	if errors.As(err, new(*sweep.Failure)) {
		err = fmt.Errorf("%w\nto continue past failures, submit it with --set sweep.on_error=skip", err)
	}
	stopped := errors.Is(err, errSweepStopped)
	if stopped {
		end.Reason = err.Error()
	} else if err != nil {
		end.Phase, end.Reason = control.Failed, fmt.Sprintf("%.8000s", err)
	}
	// Unless the sweep was stopped, a draining node waits and does not end it, because the results
	// would leave with the node.
	for !stopped && w.drain.started() && sleep(ctx, sweepTick) {
	}
	if stopped && w.drain.started() { // the next leader would not know of the stop
		end.Result = nil
	}
	if ctx.Err() == nil && w.commitCommand(ctx, control.Command{End: end}) == nil {
		w.log.Info("sweep ended", "job", job.ID, "phase", end.Phase)
	}
}

// complete runs the missing replications, writes the results and returns their encoding for the
// Raft log. After a stop or a failed run, it returns partial results along with the error.
func (w *sweeper) complete(ctx context.Context, job *control.Job) ([]byte, error) {
	s, err := session.UnpackSweep(w.bundle(job.Bundle), w.config.Models)
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(w.config.Dir, sweepDir)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	files, closeFiles := sweep.NewScratchLedger(dir)
	defer closeFiles()
	if err := replayRows(ctx, job.Rows, files); err != nil {
		return nil, fmt.Errorf("restoring finished runs from the cluster log: %w", err)
	}
	ledger, d := &loggedLedger{Ledger: files}, newDispatcher(w.Node, job)
	drive := &sweep.Drive{Sweep: s, Ledger: ledger, Runner: d.run, Parallel: max(parallelPoints, 2*d.allWorkers()), Brief: true}
	driving, cancel := context.WithCancelCause(ctx)
	run := &sweepRun{d, drive, time.Now(), sync.OnceValue(func() time.Time {
		cancel(errSweepStopped)
		return time.Now()
	})}
	w.current.Store(run)

	var group sync.WaitGroup
	defer group.Wait()
	defer cancel(nil)
	group.Go(func() { d.feedNodes(driving) })
	group.Go(func() {
		err := ledger.replicate(driving, func(batch []byte) error {
			return w.commitCommand(driving, control.Command{Sweep: &control.Sweep{Job: job.ID, Rows: batch}})
		})
		if driving.Err() == nil {
			w.log.Warn("further runs are kept on this node only; a new coordinator would repeat them", "job", job.ID, "reason", err)
		}
	})
	if err = drive.Run(driving); err == nil {
		return run.writeResults(ctx)
	}
	cancel(err)
	if err = context.Cause(driving); ctx.Err() != nil || drive.Progress().Done == 0 ||
		!errors.Is(err, errSweepStopped) && !errors.As(err, new(*sweep.Failure)) {
		return nil, err
	}
	partial, unwritten := run.writeResults(ctx)
	if unwritten != nil {
		w.log.Warn("the results so far cannot be written", "job", job.ID, "error", unwritten)
	}
	return partial, err
}

// stopSweep asks the leader to end a sweep with its results so far, and reports whether the leader
// agreed. If so, it waits up to stopWait for the end. If not, the caller stops the job through the
// Raft log, which discards the finished runs.
func (b backend) stopSweep(ctx context.Context, id string) bool {
	if job := b.job(id); job == nil || !job.Spec.Sweep {
		return false
	}
	if a, err := b.askLeader(ctx, request{Ask: askStopSweep, Job: id}); err != nil || !a.Steered {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, stopWait)
	defer cancel()
	live, release := b.whileLive(ctx, id)
	defer release()
	<-live.Done()
	return true
}

// serveStop stops the sweep that this node drives. The response says whether it is about to end.
func (w *sweeper) serveStop(id string) *response {
	r := w.current.Load()
	return &response{Steered: r != nil && r.job.ID == id && time.Since(r.stop()) < stopGrace}
}

func (r *sweepRun) writeResults(ctx context.Context) ([]byte, error) {
	dir, err := r.store.create(r.job.ID)
	if err != nil {
		return nil, err
	}
	p := r.progress()
	s, err := r.drive.Write(ctx, dir)
	if err != nil {
		return nil, err
	}
	res := &result{Recorder: r.config.Name, Events: p.Events, Wall: time.Since(r.began), Sweep: p.Sweep}
	if began := r.machine.beganAt(r.job.ID); began > 0 {
		res.Wall = max(res.Wall, time.Since(time.UnixMilli(began)))
	}
	if res.Sweep.Status = summary.Group(uint64(s.Runs)) + " runs"; s.Partial {
		res.Sweep.Status += " (partial results)"
	}
	path := filepath.Join(dir, summary.File)
	// Only a small summary goes into the Raft log. Clients read a larger one from its file.
	if info, err := os.Stat(path); err == nil && info.Size() < maxLoggedResultBytes/2 {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		res.Summary = string(text)
	}
	if res.Files, err = r.store.files(r.job.ID, nil); err != nil {
		return nil, err
	}
	if err := r.store.finish(r.job.ID, res); err != nil {
		return nil, err
	}
	return json.Marshal(res)
}

func (r *sweepRun) progress() *progress {
	p, left, rate := r.drive.Progress(), "?", 0.0
	p.Timing = r.timing()
	if ran := p.Done - p.Reused; ran > 0 {
		each := time.Since(r.began).Seconds() / float64(ran)
		left = (time.Duration(min(each*float64(p.Left), 1e9)) * time.Second).String()
		rate = float64(p.Events) / float64(p.Done) / each
	}
	return &progress{Events: p.Events, Rate: rate, Waits: r.trouble(), Sweep: api.SweepProgress{
		Runs: int64(p.Done), Failed: int64(p.Failed), Left: int64(p.Left), Status: r.drive.Sweep.Status(p, left),
	}}
}

// submitSweep checks a sweep and adds it to the queue.
func (b backend) submitSweep(ctx context.Context, s api.Submission) (string, error) {
	w, err := session.UnpackSweep(s.Bundle, b.config.Models)
	if err != nil {
		return "", api.Errorf(api.Invalid, "%v", err)
	}
	return b.enqueue(ctx, &control.Submit{Key: s.Key, Name: cmp.Or(s.Name, session.ScenarioName(w.Spec.Name)), Spec: s.Spec}, s.Bundle)
}

// whileLive returns a context that is also canceled when a job ends.
func (n *Node) whileLive(ctx context.Context, id string) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		defer cancel()
		for ctx.Err() == nil {
			state, updated := n.machine.watch()
			if job := state.Job(id); job == nil || job.Phase.Ended() {
				return
			}
			select {
			case <-updated:
			case <-ctx.Done():
			}
		}
	}()
	return ctx, cancel
}

// sleep waits for d, and reports false if ctx is done first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
