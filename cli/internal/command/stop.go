package command

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
)

func (e *Env) stopCommand() *cobra.Command {
	return e.moveCommand("stop", control.Stopping, (*session.Job).Stop, "Stop a cluster job, or a run with --view, early",
		`Stops a job at the simulated time it has reached. The output recorded so far is finalized and the summary is marked
as interrupted. A sweep keeps the results of its finished runs. Any other job that is queued or suspended ends
without results. The job keeps its checkpoints, and simnode resume continues it.`)
}

func (e *Env) pauseCommand() *cobra.Command {
	return e.moveCommand("pause", control.Paused, (*session.Job).Pause, "Pause a cluster job, or a run with --view",
		`Pauses a running job without affecting its results. Continue it with resume or continue.`)
}

// moveCommand returns a command that asks for a job to enter another phase.
func (e *Env) moveCommand(name string, to control.Phase, ask func(*session.Job, context.Context) error, what, long string) *cobra.Command {
	cmd := &cobra.Command{
		Use:   name + " [JOB] [flags]",
		Short: what,
		Long:  long + " JOB is optional if only one of your jobs is unfinished.\n\n" + clientCodes,
		Args:  oneJob,
	}
	return e.clientCommand(cmd, e.move(name, to, ask))
}

func (e *Env) move(name string, to control.Phase, ask func(*session.Job, context.Context) error) clientFunc {
	return func(ctx context.Context, c *api.Client, f *clientFlags, args []string) error {
		job, err := pickLive(ctx, c, args)
		if err == nil {
			err = ask(session.Attach(c, job), ctx)
		}
		if to == control.Paused {
			job, err = orSteerReplay(ctx, c, args, "pause", job, err)
		}
		if err != nil {
			return err
		}
		return e.printRequested(f, job, string(to), fmt.Sprintf("%s: %s requested", summary.OneLine(job), name))
	}
}

// orSteerReplay returns job and err, unless the request has failed and the action succeeds on the
// replay that a view shows of a job that has ended.
func orSteerReplay(ctx context.Context, c *api.Client, args []string, action, job string, err error) (string, error) {
	if err != nil && clusterCode(err) != Unreachable {
		if ended, done := steerReplay(ctx, c, args, view.Command{Action: action}); done {
			return ended, nil
		}
	}
	return job, err
}

// describeStart says from when a job would continue if it were resumed now. It returns "" if that
// is unknown, and for a sweep, whose runs have no common time.
func describeStart(ctx context.Context, job *session.Job) (string, error) {
	j, err := job.Status(ctx)
	if err != nil || j.Spec.Sweep {
		return "", err
	}
	switch {
	case (j.Phase == control.Suspended || j.Phase.Ended()) && j.Checkpoint != nil:
		return fmt.Sprintf("checkpoint %d at %v", j.Checkpoint.Number, wording.SpokenTime(j.Checkpoint.At)), nil
	case j.Phase == control.Paused && j.Progress != nil && j.Progress.Now > 0:
		return j.Progress.Now.String(), nil
	case j.Phase == control.Suspended, j.Phase.Ended(), j.Phase == control.Paused && j.Epoch == 0:
		return "the start", nil
	}
	return "", nil
}
