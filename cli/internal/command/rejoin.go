package command

import (
	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/server"
	"github.com/simnode/simnode/usage"
)

func (e *Env) rejoinCommand() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "rejoin --data DIR",
		Short: "Let a removed node join its cluster again",
		Long: `Readmits a node that was removed with drain --remove. Run it on that node's machine. A running node joins
immediately, and a stopped node joins when it is next started.

A removed node that has been stopped for ten minutes, or has an empty data directory, joins without this command.

Exit codes: 0 done, or the node was not removed, 1 the directory is not a node's or cannot be changed, 2 bad usage.`,
		Args: NoArguments,
		RunE: e.WrapRun(func(*cobra.Command, []string) error {
			if dir == "" {
				return usage.Errorf("rejoin needs the data directory of the removed node: %s rejoin --data DIR", e.Program)
			}
			removed, err := server.Rejoin(dir)
			if err != nil {
				return err
			}
			if removed {
				return e.Printf("the node may join its cluster again\n")
			}
			return e.Printf("the node has not been removed; nothing was changed\n")
		}),
	}
	cmd.Flags().StringVar(&dir, "data", "", "data directory `DIR` of the removed node")
	return cmd
}
