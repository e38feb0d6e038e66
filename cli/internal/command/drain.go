package command

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/summary"
)

func (e *Env) drainCommand() *cobra.Command {
	var remove bool
	cmd := &cobra.Command{
		Use:   "drain NODE [flags]",
		Short: "Move a node's work to the others and remove it from the cluster",
		Long: `Hands the node's regions over to the other nodes, copies the results of finished jobs off it, and waits until it
has left the cluster; its process then exits with 0. Its job pauses briefly, and the result does not change.

The drain is refused if no other node can take the work, or if the remaining voters would have no majority.
Interrupting this command does not stop the drain. To restart a node rather than remove it, send it SIGTERM.

A drained node rejoins when it is restarted, which Kubernetes does immediately. To shrink the cluster, add --remove.

` + clientCodes,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 {
				return fmt.Errorf("drain takes the name of one node, as listed by %s nodes: %s", e.Program, cmd.UseLine())
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&remove, "remove", false,
		"shrink the cluster: the node does not rejoin if it is restarted")
	return e.clientCommand(cmd, func(ctx context.Context, c *api.Client, f *clientFlags, args []string) error {
		node := args[0]
		drain := c.Drain
		outcome := "has left the cluster"
		if remove {
			drain, outcome = c.Remove, "removed from the cluster"
		}
		err := drain(ctx, node, func(step string) {
			fmt.Fprintf(e.Stderr, "node %s: %s\n", summary.OneLine(node), summary.OneLine(step))
		})
		if err != nil {
			return err
		}
		if f.format.Text == "json" {
			return e.PrintJSON(map[string]string{"node": node, "state": api.Gone})
		}
		return e.Printf("node %s is drained and %s\n", summary.OneLine(node), outcome)
	})
}
