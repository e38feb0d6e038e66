package sweeps

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
)

// sweepRun is a sweep that is being driven.
type sweepRun struct {
	*dispatcher
	drive  *sweep.Drive
	began  time.Time
	trends *trends
	// isInherited is set if the sweep has had its nodes under another leader.
	isInherited bool
}

// compute drives the sweep until it is complete, fails, is stopped or is to be suspended. The rows
// that were finished by then are in the Raft log, as far as it takes them.
func (r *sweepRun) compute(ctx context.Context, ledger *loggedLedger) error {
	var group sync.WaitGroup
	defer group.Wait()
	logging, endLogging := context.WithCancel(ctx)
	defer endLogging()
	driving, endDriving := r.host.While(ctx, r.job.ID, func(j *control.Job) bool { return j.Active() && j.Phase != control.Suspending })
	defer endDriving()
	driving, giveUp := context.WithCancelCause(driving)
	group.Go(func() { giveUp(r.awaitAllRefused(driving)) })
	group.Go(func() {
		if r.isInherited || r.job.Spent > 0 || len(r.job.Rows) > 0 {
			r.recallAll(driving, r.isInherited)
		}
		r.feedNodes(ctx, driving)
	})
	group.Go(func() { r.noteLosses(driving) })
	group.Go(func() { r.reportNeed(driving) })
	group.Go(func() { r.sampleTrend(driving) })
	group.Go(func() { r.reportSwept(driving) })
	group.Go(func() { r.logRows(ctx, logging, ledger) })
	err := r.drive.Run(driving)
	if !errors.Is(err, context.Canceled) || driving.Err() == nil {
		return err
	}
	if cause := context.Cause(driving); errors.Is(cause, errAllRefused) {
		return cause
	}
	if job := r.host.State().Job(r.job.ID); job != nil && job.Phase == control.Stopping {
		return &sweepStopped{job.Explanation()}
	}
	return errSuspending
}

// logRows copies rows to the Raft log and deletes the checkpoints of their runs, until logging is
// done. It gives up at once when term is done.
func (r *sweepRun) logRows(term, logging context.Context, ledger *loggedLedger) {
	var deleting sync.WaitGroup
	defer deleting.Wait()
	discard := func(spent []placed) {
		if len(spent) > 0 {
			deleting.Go(func() { r.deleteCheckpoints(term, spent) })
		}
	}
	commit := func(batch []byte) error {
		return r.host.Commit(term, control.Command{Sweep: &control.Sweep{Job: r.job.ID, Rows: batch}})
	}
	err := ledger.replicate(logging, commit, discard)
	if err == nil || term.Err() != nil {
		return
	}
	r.host.Log.Warn("further runs are kept on this node only; they would be repeated under a new coordinator or after a suspension", "job", r.job.ID, "reason", err)
	for wait.Sleep(logging, commitEvery) == nil { // The checkpoints of all further runs would fill the disks.
		_, spent := ledger.take(true)
		discard(spent)
	}
}

func (r *sweepRun) writeResults(ctx context.Context) ([]byte, error) {
	dir, err := r.host.CreateResults(r.job.ID)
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
	outcome := Outcome{Events: p.Events, Wall: time.Since(r.began), Runs: p.Runs()}
	runs := &outcome.Runs
	runs.Status = summary.Group(uint64(s.Runs)) + " runs"
	if s.Partial {
		runs.Status += " (partial results)"
		// The drive may have been stopped before it had counted all rows of its ledger.
		runs.Left = max(runs.Left+runs.Runs-int64(s.Runs), 0)
		runs.Runs = int64(s.Runs)
		runs.Failed = int64(s.Failed)
	}
	return r.host.FinishResults(r.job.ID, outcome)
}

// Progress says how far a sweep is.
type Progress struct {
	sweep.Progress
	// Rate is the number of events per second.
	Rate float64
	// Waits describes what is delaying the sweep, if anything.
	Waits  string
	status string
}

// Runs returns the part of the progress that counts runs, as the API shows it.
func (p *Progress) Runs() api.SweepProgress {
	return api.SweepProgress{Runs: int64(p.Done), Failed: int64(p.Failed), Left: int64(p.Left), Status: p.status}
}

func (r *sweepRun) progress() *Progress {
	p := r.drive.Progress()
	left := "?"
	rate := 0.0
	p.Timing = r.timing()
	if ran := p.Done - p.Reused; ran > 0 {
		each := time.Since(r.began).Seconds() / float64(ran)
		left = (time.Duration(min(each*float64(p.Left), 1e9)) * time.Second).String()
		rate = float64(p.Events) / float64(p.Done) / each
	}
	return &Progress{Progress: p, Rate: rate, Waits: r.trouble(), status: r.drive.Sweep.Status(p, left)}
}

// reportSwept logs the sweep's progress, at growing intervals, until ctx is done.
func (r *sweepRun) reportSwept(ctx context.Context) {
	const soonest, latest = 5 * time.Second, 2 * time.Minute
	for wait.Sleep(ctx, min(max(time.Since(r.began)/20, soonest), latest)) == nil {
		if p := r.drive.Progress(); p.Done > p.Reused {
			swept := &team.Swept{Job: r.job.ID, Done: float64(p.Done) / float64(p.Done+p.Left)}
			// After an error, the next round tries again.
			_ = r.host.Commit(ctx, control.Command{Team: &team.Command{Swept: swept}})
		}
	}
}
