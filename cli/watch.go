package cli

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
)

// watchCodes are the exit codes of commands that wait for the end of a job: those of run, and 3.
const watchCodes = "Exit codes: 0 done, 1 the job failed, 2 bad usage, 3 cluster unreachable, 130 interrupted."

func (e *env) watchCommand() *cobra.Command {
	quiet := false
	cmd := &cobra.Command{
		Use:   "watch [JOB] [flags]",
		Short: "Follow a cluster job until it finishes",
		Long: `Shows a job's progress, then its summary. Ctrl-C stops watching and leaves the job running.
JOB defaults to the only unfinished job, or to the last job if all have finished.

` + watchCodes,
		Args: oneJob,
	}
	cmd.Flags().BoolVar(&quiet, "no-progress", false, "do not show progress")
	return e.clientCommand(cmd, func(ctx context.Context, c *api.Client, f *clientFlags, args []string) error {
		job, err := pickAny(ctx, c, args)
		if err != nil {
			return err
		}
		return e.watch(ctx, session.Attach(c, job), f.format.text, e.newProgress(quiet))
	})
}

// watch follows a job to its end and prints its summary. An interrupt ends the watch alone.
func (e *env) watch(ctx context.Context, job *session.Job, format string, p *progress) error {
	err := job.Follow(ctx, func(now session.Progress) { p.see(job.ID, now) })
	p.close()
	if err == nil {
		if s, _ := job.Status(ctx); s.Spec.Sweep && s.Progress != nil {
			return e.printSweep(ctx, job, *s.Progress, format)
		}
		return e.printSummary(ctx, job, format)
	}
	if ctx.Err() != nil {
		p.say(fmt.Sprintf("%[1]s continues: follow it with %[2]s watch %[1]s, or stop it with %[2]s stop %[1]s", job.ID, e.program))
	}
	return err
}

// see shows what is new in a run's progress. job is empty for a run of this command, whose phases are no news.
func (p *progress) see(job string, now session.Progress) {
	if p.quiet {
		return
	}
	changed := now.Phase != p.seen.Phase || now.Reason != p.seen.Reason
	p.seen = now
	p.trouble.tell(p, now)
	switch {
	case now.Phase != control.Running:
		if job != "" && changed && !now.Phase.Ended() {
			p.say(phaseText(job, now))
		}
	case changed && now.Reason != "":
		p.say(summary.OneLine(now.Reason))
	case now.Sweep.Status != "":
		p.showLine(now.Sweep.Status)
	case now.End > 0 && now.Wall > 0:
		p.show(node.Progress{Now: now.Now, End: now.End, Events: now.Events}, now.Wall, now.Pace)
	}
}

// checkpointTrouble is why the last checkpoint of a job could not be stored; empty if it could.
type checkpointTrouble string

// tell says when that changes. Of a job that does not run or is not heard nothing is known.
func (t *checkpointTrouble) tell(p *progress, now api.Progress) {
	next := checkpointTrouble(now.CheckpointTrouble)
	if next == *t || next == "" && (now.Phase != control.Running || now.Reason != "") {
		return
	}
	*t = next
	if next == "" {
		p.say("checkpointing recovered")
		return
	}
	p.say(summary.OneLine(now.CheckpointTrouble) + "; the run continues and will retry")
}

// phaseText says where a job is in its life.
func phaseText(job string, p api.Progress) string {
	line := fmt.Sprintf("%s is %s", job, p.Phase)
	if p.Reason != "" {
		line += ": " + p.Reason
	}
	return summary.OneLine(line)
}
