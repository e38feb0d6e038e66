package command

import (
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"syscall"

	"github.com/simnode/simnode/internal/run/crash"
)

// startsStandingNode reports whether a command line starts a node of a standing cluster. It reads
// only the flags, because the node must be the first to read a configuration that comes from a pipe.
func (e *Env) startsStandingNode(args []string) bool {
	if !slices.Contains(args, "node") {
		return false
	}
	trial := &Env{Console: Console{Program: usualProgram}, Models: e.Models, extras: e.extras}
	cmd, flags, err := trial.root().Find(args)
	if err != nil || cmd.Name() != "node" || cmd.ParseFlags(flags) != nil || checkPlatform(runtime.GOOS, cmd) != nil {
		return false
	}
	isTemporary, _ := cmd.Flags().GetBool("temporary")
	return !isTemporary && !cmd.Flags().Changed("job")
}

// becomeMonitor runs the node in a child process, and exits with the node's exit code. It returns
// only if no child can be started, and this process must then be the node.
func becomeMonitor() {
	stops := notifyStops()
	if pipe := mustParentPipe(); pipe != nil {
		go func() {
			// SIGHUP never counts as a second signal.
			followParent(pipe, func() { stops <- syscall.SIGHUP })
			stops <- syscall.SIGTERM
		}()
	}
	code, err := (&crash.Monitor{Stops: stops}).Run()
	if err == nil {
		os.Exit(code)
	}
	signal.Stop(stops)
	fmt.Fprintf(os.Stderr, "warning: the node has no monitor, so a job can end it: %v\n", err)
}
