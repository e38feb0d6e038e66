package command

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/server"
	"github.com/simnode/simnode/usage"
)

func (e *Env) recoverCommand() *cobra.Command {
	var dir string
	var dryRun bool
	var format *Word
	cmd := &cobra.Command{
		Use:   "recover --data DIR [flags]",
		Short: "Restart a cluster from one node after most voters lost their data",
		Long: `Makes a stopped node the only voter of its cluster and keeps all jobs in its log. Start the node again as
usual; nodes with empty data directories then join it and get their votes back.

Use it on one node only, and only when a majority of the voters is permanently lost: it cannot be undone, and
whatever this node had not yet received is lost. If several nodes survived, compare them with --dry-run and pick the
one with the highest term, then the highest index.

Exit codes: 0 done, 1 the directory contains no usable log or its node is running, 2 bad usage.`,
		Args: NoArguments,
		RunE: e.WrapRun(func(*cobra.Command, []string) error { return e.recoverCluster(dir, dryRun, format.Text) }),
	}
	cmd.Flags().StringVar(&dir, "data", "", "data directory `DIR` of the surviving node")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "only show what the node's log contains")
	format = FormatFlag(cmd)
	return cmd
}

func (e *Env) recoverCluster(dir string, dryRun bool, format string) error {
	if dir == "" {
		return usage.Errorf("recover needs the data directory of the surviving node: %s recover --data DIR", e.Program)
	}
	s, jobs, err := server.Recover(dir, dryRun)
	if err != nil {
		return err
	}
	if format == "json" {
		return e.PrintJSON(map[string]any{
			"cluster": s.Cluster, "node": s.Name, "term": s.Term, "index": s.Index, "jobs": len(jobs), "recovered": !dryRun,
		})
	}
	outcome := fmt.Sprintf("%s is now the only voter; start it as usual and the other nodes will join it", s.Name)
	if dryRun {
		outcome = "dry run: nothing was changed"
	}
	return e.Printf("node %s of cluster %s: term %d, index %d, jobs: %d\n%s\n", s.Name, s.Cluster, s.Term, s.Index, len(jobs), outcome)
}
