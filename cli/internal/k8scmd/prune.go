//go:build !nok8s

package k8scmd

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/k8s/client"
)

func (e *env) k8sPruneCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "prune NAME [BUILD...] [flags]",
		Short: "Remove the work of earlier programs from the store of a job on Kubernetes",
		Long: command.PruneHelp + "\nThe executable of an earlier program goes with its work, unless it has computed the results " +
			"or another study\nuses it. A run may go on meanwhile, but a sweep must have ended or be stopped.\n\n" + k8sGoneHelp + k8sCodes,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return oneRelease(cmd, args)
			}
			return command.CheckBuilds(args[1:])
		},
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
		p, err := c.Prune(ctx, j, args[1:], *onlyShow)
		if err != nil {
			return err
		}
		if format.Text == "json" {
			return e.PrintJSON(p)
		}
		if err := e.PrintPruning(p.Pruning, "the store of "+j.Name, format.Text, *onlyShow); err != nil {
			return err
		}
		verb := "removed"
		if *onlyShow {
			verb = "would remove"
		}
		return e.Printf("%s", sharedLine(verb, p.Programs, "earlier executable"))
	})
}

// storePruneCommand returns the command of "k8s store" that k8s prune runs in a transfer pod.
func (e *env) storePruneCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "prune-study WHERE REQUEST",
		Short: "Remove the work and the executables of other programs, and describe them in JSON",
		Args:  cobra.ExactArgs(2),
		RunE: e.WrapRun(func(cmd *cobra.Command, args []string) error {
			p, err := pruneStudy(cmd.Context(), args[0], args[1])
			if err != nil {
				return err
			}
			return e.PrintJSON(p)
		}),
	}
}

// pruneStudy carries out a client.PruneRequest at the place where.
func pruneStudy(ctx context.Context, where, request string) (p client.Pruned, err error) {
	var r client.PruneRequest
	if err := json.Unmarshal([]byte(request), &r); err != nil {
		return p, fmt.Errorf("%.80q is not a request to prune", request)
	}
	p.Pruning, err = command.Prune(ctx, r.Work, r.Named, r.OnlyShow)
	// A study whose programs have all failed at their start has only their executables.
	if diagnosis.Of(err).Cause == diagnosis.NothingStored {
		p.Pruning, err = turns.Prune(turns.Store{}, nil, r.Named)
	}
	if err != nil {
		return p, err
	}
	p.Programs, err = tablestore.PrunePrograms(ctx, where, r.Pinned, p.Pruning, r.OnlyShow)
	return p, err
}
