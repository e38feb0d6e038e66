package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/internal/server/crash"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
)

// The leader runs a sweep as a sweep.Drive. Its runner is a dispatcher, which hands blocks of
// replications to the worker processes on each node. Its ledger is copied to the Raft log, so the
// next leader simply drives the sweep again. A replication may be computed twice, but the drive
// counts it once.

const (
	// sweepDir is the subdirectory of the data directory that holds the leader's ledgers, one for
	// each job.
	sweepDir = "sweep"
	// sweepTick is the interval at which the nodes and the job are polled.
	sweepTick = 50 * time.Millisecond
	// parallelPoints is the minimum for sweep.Drive.Parallel, the number of points in progress at
	// once. It is high, to leave work for nodes that join later.
	parallelPoints = 256
)

// errSuspending reports that a sweep has given up the nodes in order to be suspended.
var errSuspending = errors.New("the sweep is being suspended")

// sweepStopped reports that a sweep has been stopped, and by whom.
type sweepStopped struct{ by string }

func (s *sweepStopped) Error() string { return s.by }

// sweeper drives sweeps while this node leads.
type sweeper struct {
	*Node
	// terms carries a context for each term of leadership to sweeper.run. The context ends with the
	// term.
	terms chan context.Context
	// endTerm cancels the context of the current term. Only the handlers of cluster events use it.
	endTerm context.CancelFunc
	// runs holds the *sweepRun of each active sweep that is being driven, by job.
	runs sync.Map
	// passedOn holds the ID of the last sweep for which this node has stepped down.
	passedOn atomic.Value
}

// sweepRun is a sweep that is being driven.
type sweepRun struct {
	*dispatcher
	drive *sweep.Drive
	began time.Time
}

func newSweeper(n *Node) *sweeper {
	return &sweeper{Node: n, terms: make(chan context.Context, 1), endTerm: func() {}}
}

// driving returns the run of an active sweep, or nil if this node does not drive it.
func (w *sweeper) driving(job string) *sweepRun {
	found, _ := w.runs.Load(job)
	run, _ := found.(*sweepRun)
	return run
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
	cleaned := wait.Go(w.removeKeptTables)
	defer func() { <-cleaned }()
	for {
		select {
		case term := <-w.terms:
			w.serveTerm(term)
		case <-w.ctx.Done():
			return
		}
	}
}

// serveTerm drives the sweeps that the coordinator has given nodes. It also drives a stopped sweep,
// which needs no nodes to write its results.
func (w *sweeper) serveTerm(ctx context.Context) {
	var group sync.WaitGroup
	defer group.Wait()
	// driven holds, by job, a channel that is closed when driveJob has returned.
	driven := map[string]chan struct{}{}
	for ctx.Err() == nil {
		// This comes first, so that the state shows what the finished calls of driveJob have
		// logged.
		maps.DeleteFunc(driven, func(_ string, over chan struct{}) bool { return wait.IsClosed(over) })
		state, updated := w.machine.watch()
		for _, job := range state.Jobs {
			if job.Spec.Sweep && (job.Active() || job.Phase == control.Stopping) && driven[job.ID] == nil {
				over := make(chan struct{})
				driven[job.ID] = over
				group.Go(func() {
					defer close(over)
					w.driveJob(ctx, job)
				})
			}
		}
		var again <-chan time.Time
		if len(driven) > 0 {
			again = time.After(sweepTick)
		}
		select {
		case <-updated:
		case <-again:
		case <-ctx.Done():
		}
	}
}

// driveJob runs a sweep and logs its suspension or its end, unless ctx is done first.
func (w *sweeper) driveJob(ctx context.Context, job *control.Job) {
	ctx, cancel := w.while(crash.Blame(ctx, job), job.ID, func(j *control.Job) bool { return !j.Phase.Ended() })
	defer cancel()
	if w.beginSweep(ctx, job) != nil {
		return
	}
	w.log.Info("coordinating a sweep", "job", job.ID)
	end := &control.End{Job: job.ID, Phase: control.Done}
	err := guard("the sweep", func() (err error) {
		end.Result, err = w.complete(ctx, job)
		return err
	})
	if errors.As(err, new(*sweep.Failure)) {
		err = fmt.Errorf("%w\nto continue past failures, submit it with --set sweep.on_error=skip", err)
	}
	switch stopped, ok := errors.AsType[*sweepStopped](err); {
	case ctx.Err() != nil:
		return
	case ok:
		end.Reason = stopped.Error()
	case errors.Is(err, errSuspending):
		// If the command fails, serveTerm calls driveJob again, which ends at once.
		_ = w.commitCommand(ctx, control.Command{Move: &control.Move{Job: job.ID, To: control.Suspended}})
		return
	case end.Result == nil && errors.As(blameDisk(err), new(*control.Unable)):
		w.passOn(ctx, job, err)
		return
	case err != nil:
		end.Phase, end.Reason = control.Failed, fmt.Sprintf("%.8000s", err)
	}
	// A draining node waits and does not end the sweep, because the results would leave with it.
	for w.drain.started() && wait.Sleep(ctx, sweepTick) == nil {
	}
	if ctx.Err() == nil && w.commitCommand(ctx, control.Command{End: w.withOutcome(end)}) == nil {
		w.log.Info("sweep ended", "job", job.ID, "phase", end.Phase)
	}
}

// passOn deals with a sweep that this node cannot coordinate, without losing its rows. The first
// time, it lets another node lead. If there is no such node, or the sweep returns to this node, it
// sets the sweep aside.
func (w *sweeper) passOn(ctx context.Context, job *control.Job, cause error) {
	reason := fmt.Sprintf("node %s cannot coordinate %s: %.8000s", w.Name(), job.ID, cause)
	w.log.Error(reason, "job", job.ID)
	if w.passedOn.Swap(job.ID) != job.ID && w.StepDown(ctx) == nil {
		_ = wait.Sleep(ctx, time.Second) // ctx ends with the term
		return
	}
	// If the command fails, serveTerm calls driveJob again.
	aside := &control.SetAside{Job: job.ID, Cause: control.Blocked, Reason: reason}
	_ = w.commitCommand(ctx, control.Command{SetAside: aside})
}

// complete runs the missing replications, writes the results and returns their encoding for the
// Raft log. After a stop or a failed run, it returns partial results along with the error.
func (w *sweeper) complete(ctx context.Context, job *control.Job) ([]byte, error) {
	s, err := w.openSweep(job)
	if err != nil && len(job.Rows) > 0 {
		return nil, &control.Unable{Err: err} // another program could set it up
	}
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(w.config.Dir, sweepDir, job.ID)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	review := s.NewReview(ctx)
	scratch, closeFiles := sweep.NewScratchLedger(dir, review)
	defer closeFiles()
	w.trends.begin(job.ID, s.Confidence, w.machine.state.Load())
	files := trendLedger{scratch, &w.trends, job.ID, s}
	client, err := session.DecodeSubmitter(job.Client)
	if err != nil {
		return nil, err
	}
	builds := newSweepBuilds(client)
	restore := func(r sweep.Row) error {
		if !review.IsOutdated(r) {
			builds.addRow(r)
		}
		return files.Append(r)
	}
	if err := replayRows(ctx, job.Rows, restore); err != nil {
		return nil, fmt.Errorf("restoring finished runs from the cluster log: %w", err)
	}
	ledger, d := &loggedLedger{Ledger: files}, newDispatcher(w.Node, job, s, builds)
	d.review = review
	drive := &sweep.Drive{
		Sweep:    s,
		Ledger:   ledger,
		Review:   review,
		Runner:   d.run,
		Parallel: max(parallelPoints, 2*d.workersOf(job.Takers(w.nodes.all()))),
		Brief:    true,
	}
	drive.Requester = client.Build()
	drive.TableDir = string(w.keptTables(job.ID))
	drive.FetchTable = d.fetchTable
	run := &sweepRun{d, drive, time.Now()}
	if job.Active() {
		w.runs.Store(job.ID, run)
		defer w.runs.CompareAndDelete(job.ID, run)
	}
	if err = run.compute(ctx, ledger); err == nil {
		return run.writeResults(ctx)
	}
	if ctx.Err() != nil || (len(job.Rows) == 0 && drive.Progress().Done == 0) ||
		(!errors.As(err, new(*sweepStopped)) && !errors.As(err, new(*sweep.Failure)) && !errors.Is(err, errAllRefused)) {
		return nil, err
	}
	partial, unwritten := run.writeResults(ctx)
	if unwritten != nil {
		w.log.Warn("the results so far cannot be written", "job", job.ID, "error", unwritten)
	}
	return partial, err
}

// compute drives the sweep until it is complete, fails, is stopped or is to be suspended. The rows
// that were finished by then are in the Raft log, as far as it takes them.
func (r *sweepRun) compute(ctx context.Context, ledger *loggedLedger) error {
	var group sync.WaitGroup
	defer group.Wait()
	logging, endLogging := context.WithCancel(ctx)
	defer endLogging()
	driving, endDriving := r.while(ctx, r.job.ID, func(j *control.Job) bool { return j.Active() && j.Phase != control.Suspending })
	defer endDriving()
	driving, giveUp := context.WithCancelCause(driving)
	group.Go(func() { giveUp(r.awaitAllRefused(driving)) })
	group.Go(func() { r.feedNodes(driving) })
	group.Go(func() { r.reportNeed(driving) })
	group.Go(func() { r.sampleTrend(driving) })
	group.Go(func() { r.reportSwept(driving) })
	group.Go(func() {
		err := ledger.replicate(logging, func(batch []byte) error {
			return r.commitCommand(ctx, control.Command{Sweep: &control.Sweep{Job: r.job.ID, Rows: batch}})
		})
		if err != nil && ctx.Err() == nil {
			r.log.Warn("further runs are kept on this node only; they would be repeated under a new coordinator or after a suspension", "job", r.job.ID, "reason", err)
		}
	})
	err := r.drive.Run(driving)
	if !errors.Is(err, context.Canceled) || driving.Err() == nil {
		return err
	}
	if cause := context.Cause(driving); errors.Is(cause, errAllRefused) {
		return cause
	}
	if job := r.machine.state.Load().Job(r.job.ID); job != nil && job.Phase == control.Stopping {
		return &sweepStopped{job.Explanation()}
	}
	return errSuspending
}

func (r *sweepRun) writeResults(ctx context.Context) ([]byte, error) {
	dir, err := r.store.create(r.job.ID)
	if err != nil {
		return nil, err
	}
	if err := r.keepOutdatedRows(ctx, dir); err != nil {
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
	res.Sweep.Status = summary.Group(uint64(s.Runs)) + " runs"
	if s.Partial {
		res.Sweep.Status += " (partial results)"
		// The drive may have been stopped before it had counted all rows of its ledger.
		res.Sweep.Left = max(res.Sweep.Left+res.Sweep.Runs-int64(s.Runs), 0)
		res.Sweep.Runs, res.Sweep.Failed = int64(s.Runs), int64(s.Failed)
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
	p := r.drive.Progress()
	left := "?"
	rate := 0.0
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
func (b backend) submitSweep(ctx context.Context, s api.Submission, client *spotcheck.Client) (string, error) {
	passed, err := b.check(ctx, s.Bundle, &check{Name: s.Name, Spec: s.Spec, Client: client})
	if err != nil {
		return "", err
	}
	job := &passed.Job
	job.Key = s.Key
	job.Spec = s.Spec
	job.Team.MaxNodes = s.MaxNodes
	return b.enqueue(ctx, job, s.Bundle)
}
