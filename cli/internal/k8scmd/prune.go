//go:build !nok8s

package k8scmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/k8s/client"
)

func (e *env) k8sPruneCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "prune NAME [flags]",
		Short: "Remove the work of earlier programs from the store of a job on Kubernetes",
		Long:  command.PruneHelp + "A run may go on meanwhile, but a sweep must have ended or be stopped.\n\n" + k8sGoneHelp + k8sCodes,
		Args:  oneRelease,
	}
	format, store := command.FormatFlag(cmd), newStoreFlags(cmd, true)
	onlyShow := cmd.Flags().Bool("dry-run", false, "only list the programs and what would be removed")
	takesOver := cmd.Flags().Bool("take-over", false, "prune the study even if it is another user's")
	return e.k8sClientCommand(cmd, func(ctx context.Context, c *client.Client, _ *kubeFlags, args []string) error {
		j, err := store.locate(ctx, c, args[0])
		if err != nil {
			return err
		}
		if !*onlyShow && !*takesOver {
			if err := checkOwnerOfWork(ctx, c, j, "prune"); err != nil {
				return err
			}
		}
		p, err := c.Prune(ctx, j, *onlyShow)
		if err != nil {
			return err
		}
		return e.PrintPruning(p, "the store of "+j.Name, format.Text, *onlyShow)
	})
}

// storePruneCommand returns the command of "k8s store" that k8s prune runs in a transfer pod.
func (e *env) storePruneCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "prune WHERE", Short: "Remove the work of other programs, and describe it in JSON", Args: cobra.ExactArgs(1),
	}
	onlyShow := cmd.Flags().Bool("dry-run", false, "only describe it")
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		p, err := command.Prune(cmd.Context(), args[0], *onlyShow)
		if err != nil {
			return err
		}
		return e.PrintJSON(p)
	})
	return cmd
}
