package command

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
)

func (e *Env) deleteCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "delete JOB... [flags]",
		Short: "Delete cluster jobs that have ended, with their checkpoints and results",
		Long: `Removes jobs that have ended from the list, and their input files, checkpoints and results from all nodes. A node that
is down removes them when it returns. The archive keeps its copies, so status and results still find the jobs there.
If one of the jobs is refused, the others are still deleted. With -o json, each deleted job prints one object.
A job that nobody deletes is kept, unless the nodes have --keep-ended.

` + clientCodes,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return fmt.Errorf("delete needs a job ID such as job-1: %s", cmd.UseLine())
			}
			return nil
		},
	}
	return e.clientCommand(cmd, func(ctx context.Context, c *api.Client, f *clientFlags, args []string) error {
		var failures []error
		for _, job := range args {
			err := session.Attach(c, job).Delete(ctx)
			if err == nil {
				err = e.printRequested(f, job, "delete", summary.OneLine(job)+": deleted")
			}
			failures = append(failures, err)
			if err != nil && !concernsOneJob(err) {
				break
			}
		}
		return errors.Join(failures...)
	})
}

// concernsOneJob reports whether err is a refusal after which a request for another job may
// succeed.
func concernsOneJob(err error) bool {
	refused, ok := errors.AsType[*api.Error](err)
	return ok && refused.Kind != api.Unavailable && refused.Kind != api.Unauthenticated
}
