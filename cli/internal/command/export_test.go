package command

import (
	"context"
	"io"

	"github.com/simnode/simnode/sim"
)

// Everything holds the extras of package cli. The packages that implement them import this one, so
// only an external test file can set the variable.
var Everything Extras

// Run stands in for cli.Run.
func Run(ctx context.Context, args []string, stdout, stderr io.Writer, models ...sim.Model) int {
	return Everything.Run(ctx, args, stdout, stderr, models...)
}
