package command

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
)

func (e *Env) deleteCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "delete JOB [flags]",
		Short: "Delete a cluster job that has ended, with its checkpoints and results",
		Long: `Removes a job that has ended from the list, and its checkpoints and results from all nodes. A node that is down
removes them when it returns. The archive keeps its copies, so status and results still find the job there.
A job that nobody deletes is kept until the date that status shows.

` + clientCodes,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return fmt.Errorf("delete needs a job ID such as job-1: %s", cmd.UseLine())
			}
			return oneJob(cmd, args)
		},
	}
	return e.clientCommand(cmd, func(ctx context.Context, c *api.Client, f *clientFlags, args []string) error {
		job := args[0]
		if err := session.Attach(c, job).Delete(ctx); err != nil {
			return err
		}
		return e.printRequested(f, job, "delete", summary.OneLine(job)+": deleted")
	})
}
