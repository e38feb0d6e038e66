package sweeps

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/crash"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sweep"
)

const (
	// LedgersDir is the subdirectory of the data directory that holds the leader's ledgers, one for
	// each job.
	LedgersDir = "sweep"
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

// Driver drives sweeps while this node leads.
type Driver struct {
	// ctx ends when the node stops.
	ctx  context.Context
	host *Host
	// terms carries a context for each term of leadership to Run. The context ends with the term.
	terms chan context.Context
	// endTerm cancels the context of the current term. Only the handlers of cluster events use it.
	endTerm context.CancelFunc
	// runs holds the *sweepRun of each active sweep that is being driven, by job.
	runs sync.Map
	// passedOn holds the ID of the last sweep for which this node has stepped down.
	passedOn atomic.Value
	trends   trends
}

// NewDriver returns the driver of a node that stops when ctx is done.
func NewDriver(ctx context.Context, host *Host) *Driver {
	return &Driver{ctx: ctx, host: host, terms: make(chan context.Context, 1), endTerm: func() {}}
}

// Progress returns the progress of an active sweep, or nil if this node does not drive it.
func (w *Driver) Progress(job string) *Progress {
	found, ok := w.runs.Load(job)
	if !ok {
		return nil
	}
	return found.(*sweepRun).progress()
}

// BeginTerm is called when the node becomes the leader.
func (w *Driver) BeginTerm() {
	select {
	case <-w.terms: // that term ended before Run saw it
	default:
	}
	term, cancel := context.WithCancel(w.ctx)
	w.endTerm = cancel
	w.terms <- term
}

// EndTerm is called when the node stops leading, on the same goroutine as BeginTerm.
func (w *Driver) EndTerm() { w.endTerm() }

// Run drives sweeps during each term of leadership, until the node stops.
func (w *Driver) Run() {
	// Remove any ledger that a killed process has left. It is never read, so an error is ignored.
	_ = os.RemoveAll(filepath.Join(w.host.Dir, LedgersDir))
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
func (w *Driver) serveTerm(ctx context.Context) {
	var group sync.WaitGroup
	defer group.Wait()
	// driven holds, by job, a channel that is closed when driveJob has returned.
	driven := map[string]chan struct{}{}
	for isFirstLook := true; ctx.Err() == nil; isFirstLook = false {
		// This comes first, so that the state shows what the finished calls of driveJob have
		// logged.
		maps.DeleteFunc(driven, func(_ string, over chan struct{}) bool { return wait.IsClosed(over) })
		state, updated := w.host.Watch()
		for _, job := range state.Jobs {
			if job.Spec.Sweep && (job.Active() || job.Phase == control.Stopping) && driven[job.ID] == nil {
				over := make(chan struct{})
				driven[job.ID] = over
				isInherited := isFirstLook && job.Active()
				group.Go(func() {
					defer close(over)
					w.driveJob(ctx, job, isInherited)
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
// isInherited is as in a sweepRun.
func (w *Driver) driveJob(ctx context.Context, job *control.Job, isInherited bool) {
	ctx, cancel := w.host.While(crash.Blame(ctx, job), job.ID, func(j *control.Job) bool { return !j.Phase.Ended() })
	defer cancel()
	if w.beginSweep(ctx, job) != nil {
		return
	}
	w.host.Log.Info("coordinating a sweep", "job", job.ID)
	if isInherited {
		w.host.Note(job, fmt.Sprintf("node %s took over as the coordinator", w.host.Name))
	}
	end := &control.End{Job: job.ID, Phase: control.Done}
	err := w.host.Guard("the sweep", func() (err error) {
		end.Result, err = w.complete(ctx, job, isInherited)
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
		_ = w.host.Commit(ctx, control.Command{Move: &control.Move{Job: job.ID, To: control.Suspended}})
		return
	case end.Result == nil && w.host.IsUnable(err):
		w.passOn(ctx, job, err)
		return
	case err != nil:
		end.Phase, end.Reason = control.Failed, fmt.Sprintf("%.8000s", err)
	}
	// A draining node waits and does not end the sweep, because the results would leave with it.
	for w.host.IsDraining() && wait.Sleep(ctx, sweepTick) == nil {
	}
	if ctx.Err() == nil && w.host.End(ctx, end) == nil {
		w.host.Log.Info("sweep ended", "job", job.ID, "phase", end.Phase)
	}
}

// beginSweep is crash.Link.Begin for the leader that drives a sweep. If another job runs on this
// node, that job stays the suspect for a crash, since worker processes run nearly all of a sweep's
// code.
func (w *Driver) beginSweep(ctx context.Context, job *control.Job) error {
	if own := w.host.State().JobOn(w.host.Name); own != nil && own.ID != job.ID {
		return nil
	}
	return w.host.Monitor.Begin(ctx, job)
}

// passOn deals with a sweep that this node cannot coordinate, without losing its rows. The first
// time, it lets another node lead. If there is no such node, or the sweep returns to this node, it
// sets the sweep aside.
func (w *Driver) passOn(ctx context.Context, job *control.Job, cause error) {
	reason := fmt.Sprintf("node %s cannot coordinate %s: %.8000s", w.host.Name, job.ID, cause)
	w.host.Log.Error(reason, "job", job.ID)
	if w.passedOn.Swap(job.ID) != job.ID && w.host.StepDown(ctx) == nil {
		_ = wait.Sleep(ctx, time.Second) // ctx ends with the term
		return
	}
	// If the command fails, serveTerm calls driveJob again.
	aside := &control.SetAside{Job: job.ID, Cause: control.Blocked, Reason: reason}
	_ = w.host.Commit(ctx, control.Command{SetAside: aside})
}

// complete runs the missing replications, writes the results and returns their encoding for the
// Raft log. After a stop or a failed run, it returns partial results along with the error.
func (w *Driver) complete(ctx context.Context, job *control.Job, isInherited bool) ([]byte, error) {
	s, err := w.host.openSweep(job)
	if err != nil && len(job.Rows) > 0 {
		return nil, &control.Unable{Err: err} // another program could set it up
	}
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(w.host.Dir, LedgersDir, job.ID)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	review := s.NewReview(ctx)
	scratch, closeFiles := sweep.NewScratchLedger(dir, review)
	defer closeFiles()
	w.trends.begin(job.ID, s.Confidence, w.host.State())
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
	ledger := &loggedLedger{Ledger: files}
	d := newDispatcher(w.host, job, s, builds)
	d.review = review
	d.spend = ledger.spend
	drive := &sweep.Drive{
		Sweep:    s,
		Ledger:   ledger,
		Review:   review,
		Runner:   d.run,
		Parallel: max(parallelPoints, 2*d.workersOf(job.Takers(w.host.Nodes()))),
		Brief:    true,
	}
	drive.Requester = client.Build()
	drive.Notify = func(message string) { w.host.Log.Warn(message, "job", job.ID) }
	drive.TableDir = string(w.host.keptTables(job.ID))
	drive.FetchTable = d.fetchTable
	run := &sweepRun{dispatcher: d, drive: drive, began: time.Now(), trends: &w.trends, isInherited: isInherited}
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
		w.host.Log.Warn("the results so far cannot be written", "job", job.ID, "error", unwritten)
	}
	return partial, err
}
