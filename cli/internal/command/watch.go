package command

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cli/internal/repeat"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// watchCodes is the help text on the exit codes of commands that wait for a job to end.
const watchCodes = "Exit codes: 0 done, 1 the job failed, 2 bad usage, 3 cluster unreachable, 130 interrupted."

func (e *Env) watchCommand() *cobra.Command {
	quiet := false
	cmd := &cobra.Command{
		Use:   "watch [JOB] [flags]",
		Short: "Follow a cluster job until it finishes",
		Long: `Shows a job's progress, then its summary. Ctrl-C stops watching and leaves the job running.
JOB defaults to your only unfinished job, or to your last if all have finished.

` + watchCodes,
		Args: oneJob,
	}
	cmd.Flags().BoolVar(&quiet, "no-progress", false, "do not show progress")
	f := e.clientFlags(cmd)
	f.addWait(cmd.Flags(), "the cluster and the job to become available")
	e.AddSummaryFlags(cmd)
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		return f.call(cmd, args, func(ctx context.Context, c *api.Client, f *clientFlags, args []string) error {
			if f.wait > 0 {
				if err := session.Patiently(ctx, f.wait, e.Notify, func() error { return hasJob(ctx, c, args) }); err != nil {
					return err
				}
			}
			job, err := pickAny(ctx, c, args)
			if err != nil {
				return err
			}
			return e.watch(ctx, session.Attach(c, job), "", f.format.Text, "", e.NewProgress(quiet))
		})
	})
	return cmd
}

// hasJob returns session.ErrNoJob if the named job has not been submitted yet or, without a name,
// if none of the caller's has.
func hasJob(ctx context.Context, c *api.Client, args []string) error {
	_, jobs, err := c.Status(ctx, "")
	if err != nil || (len(args) > 0 && !control.IsJobID(args[0])) {
		return err
	}
	if len(args) == 0 {
		jobs = slices.DeleteFunc(jobs, func(j api.JobStatus) bool { return j.Foreign })
	}
	if len(jobs) == 0 || (len(args) > 0 && control.JobNumber(args[0]) > control.JobNumber(jobs[len(jobs)-1].ID)) {
		return usage.Wrap(session.ErrNoJob)
	}
	return nil
}

// watch follows a job to its end and prints its summary. If out is not empty, it also fetches the
// files. An interrupt ends only the watching, not the job.
// file is the scenario as it was submitted, or "" if that is not known.
func (e *Env) watch(ctx context.Context, job *session.Job, file, format, out string, p *progress) error {
	err := job.Follow(ctx, func(now session.Progress) { p.update(job.ID, now) })
	p.close()
	if err == nil {
		status, _ := job.Status(ctx)
		if status.Spec.Sweep && status.Progress != nil {
			return e.printSweep(ctx, job, *status.Progress, format, out)
		}
		// The summary alone would not show that the time limit has ended the job.
		if status.Spec.TimeLimit > 0 && status.State == string(control.OutcomeStopped) {
			e.Notify(summary.OneLine(job.ID + " was " + status.Reason))
		}
		s, err := job.Wait(ctx)
		if err == nil && out != "" {
			s, err = job.Results(ctx, out)
		}
		if s != nil {
			s.ScenarioFile = file
		}
		return e.printSummary(ctx, s, err, format, repeat.Results{Where: out})
	}
	if ctx.Err() != nil {
		p.Say(fmt.Sprintf("%[1]s continues: follow it with %[2]s watch %[1]s, or stop it with %[2]s stop %[1]s", job.ID, e.Program))
	}
	return err
}

// update displays the changes in a run's progress. job is empty for a local run, whose phase
// changes are not printed.
func (p *progress) update(job string, now session.Progress) {
	p.announceTrouble(now)
	if p.quiet {
		p.watchStandstill(now)
		return
	}
	// In lock-step a run waits for its participants many times a second, which is no news.
	waiting := ""
	if now.Cause == diagnosis.AwaitsParticipants {
		waiting, now.Reason = now.Reason, ""
	}
	changed := now.Phase != p.seen.Phase || now.Reason != p.seen.Reason
	was := p.seen
	p.seen = now
	switch {
	case now.Phase == control.Paused && job == "":
		p.showPaused(now, changed || now.Now != was.Now)
	case now.Phase != control.Running:
		if job != "" && changed && !now.Phase.Ended() {
			p.Say(phaseText(job, now))
		}
	case changed && now.Reason != "":
		p.Say(summary.OneLine(now.Reason))
	case waiting != "" && now.Now == was.Now:
		p.showLine(fmt.Sprintf("%v of %v  %s", now.Now, now.End, waiting))
	case now.Cause == diagnosis.NoCoordinator: // nothing moves, so there is nothing to estimate
		p.showLine(summary.OneLine(now.Reason))
	case now.Sweep.Status != "":
		p.showLine(now.Sweep.Status)
	case now.End > 0 && now.Wall > 0:
		// Wall time also goes back when ranks have formed a new cluster.
		if job != "" && now.Events > 0 && (p.origin.elapsed == 0 || now.Wall < p.origin.elapsed) {
			p.origin = progressSample{now.Wall, now.Now, now.Done}
			p.originEvents = now.Events
		}
		p.show(node.Progress{Now: now.Now, End: now.End, Done: now.Done, Events: now.Events}, now.Wall, now.Pace)
	}
}

// standstill is the state of progress.watchStandstill.
type standstill struct {
	at    sim.Time
	cause string
	// cancel cancels the pending message. It is nil before the first one.
	cancel func()
	// named holds the causes that were printed, as keys.
	named sync.Map
}

// watchStandstill prints what holds a run back, once its time has stood still for LineEvery. It
// serves a display without progress lines, and prints each cause only once.
func (p *progress) watchStandstill(now session.Progress) {
	s, cause := &p.standstill, summary.OneLine(now.Reason)
	switch {
	case now.Phase.Ended():
		cause = ""
	case now.Phase == control.Paused:
		cause = "the run is paused"
	}
	if now.Now == s.at && cause == s.cause {
		return
	}
	s.end()
	s.at, s.cause = now.Now, cause
	if cause == "" {
		return
	}
	s.cancel = afterDelay(LineEvery, func() {
		if _, again := s.named.LoadOrStore(cause, nil); !again {
			p.Say(fmt.Sprintf("simulated time is stalled at %v: %s", now.Now, cause))
		}
	})
}

func (s *standstill) end() {
	if s.cancel != nil {
		s.cancel()
	}
}

// troubleEvery is how often a lasting failure of checkpoints is repeated. k8s status relies on the
// repetition, since it reads only the last minutes of a pod's log.
const troubleEvery = time.Minute

// announceTrouble says why checkpoints cannot be stored, if that has changed or was said long ago.
// It does not announce a recovery while the job is not running or a node is silent, because the
// state is then unknown.
func (p *progress) announceTrouble(now api.Progress) {
	next := now.CheckpointTrouble
	switch {
	case next != "" && (next != p.trouble || p.clock().Sub(p.troubleSaid) >= troubleEvery):
		p.trouble = next
		p.troubleSaid = p.clock()
		p.Say(summary.OneLine(next) + diagnosis.RetryMark)
	case next == "" && p.trouble != "" && now.Phase == control.Running && now.Reason == "":
		p.trouble = ""
		p.Say(diagnosis.RecoveredMark)
	}
}

// phaseText describes a job's phase, with its reason if there is one.
func phaseText(job string, p api.Progress) string {
	line := fmt.Sprintf("%s is %s", job, p.Phase)
	switch {
	case p.Cause == diagnosis.Stopped:
		line = job + " was " + p.Reason
	case p.Cause == diagnosis.Queued:
		line = job + " is " + p.Reason
	case p.Reason != "":
		line += ": " + p.Reason
	}
	return summary.OneLine(line)
}
