package command

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/stuck"
)

// watchModel watches a command that calls the model outside of any run, until end is called. The
// process exits if a call holds up an interrupt for too long. Runs and nodes have their own watches.
func (l *lifecycle) watchModel(cmd *cobra.Command, notify func(string)) (end func()) {
	if !l.ownsProcess || !callsModel(cmd) {
		return func() {}
	}
	watch := stuck.NewWatch()
	ctx, _ := watch.Include(cmd.Context()) // the process ends with the command
	cmd.SetContext(ctx)
	warn := func(warning string) { notify(diagnosis.WarningMark + warning) }
	return watch.Follow(ctx, warn, func(t *stuck.Timer) {
		if t.Overdue(stuck.DefaultGrace) {
			message := fmt.Sprint("interrupted: ", t.Call)
			notify(message)
			l.abort(Interrupted, message)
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
