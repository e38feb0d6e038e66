// Package light gives a model the simnode command line in a program that is small and quick to build:
//
//	func main() { light.Main(mymodel.Model()) }
//
// The program lacks the commands docs, k8s, chaos, rti and fom and the flags --hla and --dis, which
// exit with code 2. To get these commands and flags, or to build an image for Kubernetes, call Main of
// package [github.com/simnode/simnode/cli] instead. Everything else works as package cli describes.
package light

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/cli/internal/checkpointcmd"
	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/sim"
)

// Main is like cli.Main: it runs the command line for the given models, and exits with its code.
func Main(models ...sim.Model) { extras().Main(models...) }

// Run is like cli.Run: it runs one command line and returns its exit code, which is 0 for success.
func Run(ctx context.Context, args []string, stdout, stderr io.Writer, models ...sim.Model) int {
	return extras().Run(ctx, args, stdout, stderr, models...)
}

func extras() command.Extras {
	x := command.Extras{Commands: []func(*command.Env) *cobra.Command{checkpointcmd.Command}}
	for _, name := range []string{"k8s", "chaos", "rti", "fom"} {
		standIn := func(*command.Env) *cobra.Command {
			return command.LeftOut(name, command.ByLight, command.UseFull)
		}
		x.Commands = append(x.Commands, standIn)
	}
	return x
}
