//go:build !nok8s

package k8scmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/k8s/client"
	"github.com/simnode/simnode/summary"
)

func (e *env) k8sLogsCommand() *cobra.Command {
	rank, follow := 0, false
	cmd := &cobra.Command{
		Use:   "logs NAME [flags]",
		Short: "Print the log of a rank of a job on Kubernetes",
		Long: `Prints the log of the newest pod of a rank, or of a part of a sweep. Logs are deleted with their pods.
--follow reconnects if the connection closes, and ends with the rank or the job.

` + k8sCodes,
		Args: oneRelease,
	}
	cmd.Flags().IntVar(&rank, "rank", 0, "rank or part `I`, counting from 0")
	cmd.Flags().BoolVarP(&follow, "follow", "f", false, "stream new lines, including those of replacement pods, until the rank ends")
	return e.k8sClientCommand(cmd, func(ctx context.Context, c *client.Client, _ *kubeFlags, args []string) error {
		ctx, cancel := wait.Either(ctx, e.Unread)
		defer cancel()
		err := c.Logs(ctx, args[0], rank, follow, func(line string) error { return e.Printf("%s\n", summary.Printable(line)) })
		if e.Unread.Err() != nil {
			return nil
		}
		return err
	})
}
