package cli

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode"
	"github.com/simnode/simnode/cli/internal/chaoscmd"
	"github.com/simnode/simnode/cli/internal/checkpointcmd"
	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/cli/internal/gatewaycmd"
	"github.com/simnode/simnode/cli/internal/k8scmd"
	"github.com/simnode/simnode/sim"
)

// The exit codes.
const (
	// Done means that the command succeeded.
	Done = command.Done
	// Failed means that the run started and then failed.
	Failed = command.Failed
	// BadUsage means that the command line or the scenario is invalid. Nothing has run.
	BadUsage = command.BadUsage
	// Unreachable means that no node of the cluster can be reached or can serve the request now.
	Unreachable = command.Unreachable
	// DiskHangs means that the checkpoint disk is unresponsive, or that an object store has failed
	// for the moment. The run can be resumed once they work. A rank (node --job) or a part of a sweep
	// uses this code for any failure of its own machine or storage.
	DiskHangs = command.DiskHangs
	// Stopped means that a signal stopped a run that takes checkpoints. The run can be resumed.
	Stopped = command.Stopped
	// Interrupted means that a signal ended the run early. The output recorded so far is complete.
	Interrupted = command.Interrupted
)

// Main runs the command line of a program that simulates the given models, and exits with its code.
// The first interrupt (SIGINT, SIGTERM or SIGHUP) ends a run cleanly, and the second ends it
// immediately. In a container, Main keeps the process within its memory limit and writes the
// termination message.
//
// A model that is made of parts is replaced by a later model of the same name. So a program adds
// its own parts with append(models.All(), platforms.Model(own...)).
func Main(models ...sim.Model) { extras().Main(models...) }

// Run runs one command line and returns its exit code. Like os.Args, args starts with the name of
// the program. When ctx is done, a run ends early, as if interrupted. Run keeps no state, so it may
// be called any number of times, also concurrently.
//
// No goroutine outlives Run, except one that:
//   - waits for a browser that Run has opened;
//   - is still loading a scenario or running a model's setup when ctx is done; or
//   - belongs to a run with checkpoints that exceeds its grace period or whose disk hangs.
func Run(ctx context.Context, args []string, stdout, stderr io.Writer, models ...sim.Model) int {
	return extras().Run(ctx, args, stdout, stderr, models...)
}

func extras() command.Extras {
	return command.Extras{
		Commands:     []func(*command.Env) *cobra.Command{checkpointcmd.Command, k8scmd.Command, chaoscmd.Command, gatewaycmd.RTI, gatewaycmd.FOM},
		OpenGateways: gatewaycmd.Open,
		Manual:       simnode.Manual(),
	}
}
