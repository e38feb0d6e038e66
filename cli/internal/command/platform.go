package command

import (
	"github.com/spf13/cobra"

	"github.com/simnode/simnode/usage"
)

// checkPlatform rejects a command that cannot work on an operating system, before it writes
// anything.
func checkPlatform(goos string, cmd *cobra.Command) error {
	switch {
	case cmd.Name() == "node":
		return needsUnix(goos, "running a node")
	case cmd.Name() == "run" && cmd.Flags().Changed("nodes"):
		return needsUnix(goos, "run --nodes")
	case cmd.Name() == "run" && cmd.Flags().Changed("data"):
		return needsUnix(goos, "run --data")
	case cmd.HasParent() && cmd.Parent().HasParent() && cmd.Parent().Name() == "checkpoint":
		return needsUnix(goos, "checkpoint "+cmd.Name())
	}
	return nil
}

// needsUnix returns an error on Windows, for a feature that uses checkpoints or the Raft log. To
// survive a crash, both sync directories and rename open files, and Windows allows neither.
func needsUnix(goos, feature string) error {
	if goos != "windows" {
		return nil
	}
	return usage.Errorf("%s is not supported on Windows, where checkpoints and cluster state cannot be stored safely; "+
		"use the Linux build under WSL 2, run without --data and --nodes, or submit the scenario to a cluster", feature)
}
