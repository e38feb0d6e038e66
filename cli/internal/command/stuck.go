package command

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/recovery/stuck"
	"github.com/simnode/simnode/summary"
)

// watchModel watches a command that calls the model outside of any run, until end is called. The
// process exits if a call holds up an interrupt for too long. Runs and nodes have their own watches.
func (e *Env) watchModel(cmd *cobra.Command) (end func()) {
	if !e.ownsProcess || !callsModel(cmd) {
		return func() {}
	}
	watch := stuck.NewWatch()
	ctx, _ := watch.Include(cmd.Context()) // the process ends with the command
	cmd.SetContext(ctx)
	warn := func(warning string) { e.Notify("warning: " + warning) }
	return watch.Follow(ctx, warn, func(t *stuck.Timer) {
		if t.Overdue(stuck.DefaultGrace) {
			message := fmt.Sprint("interrupted: ", t.Call)
			e.Notify(message)
			e.termination.End(summary.Printable(message))
			os.Exit(Interrupted)
		}
	})
}

func callsModel(cmd *cobra.Command) bool {
	switch cmd.Name() {
	case "check", "plan", "validate", "submit", "sweep", "serve":
		return true
	}
	return false
}
