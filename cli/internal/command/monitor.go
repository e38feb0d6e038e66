package command

import (
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"syscall"

	"github.com/simnode/simnode/internal/server/crash"
)

// monitorFor returns the monitor that a command line needs, or nil. A node of a standing cluster
// needs one. So does a rank or a part of a sweep that has a termination log. Without a monitor, a
// model that calls os.Exit would leave the log saying that the process was killed, and its exit
// code might even mean success.
//
// monitorFor reads only the flags, because the node must be the first to read a configuration that
// comes from a pipe.
func (e *Env) monitorFor(args []string) *crash.Monitor {
	mayBePart := slices.Contains(args, "sweep") && terminationLogPath() != ""
	if !slices.Contains(args, "node") && !mayBePart {
		return nil
	}
	trial := &Env{Console: Console{Program: usualProgram}, Models: e.Models, extras: e.extras}
	cmd, flags, err := trial.root().Find(args)
	if err != nil || cmd.ParseFlags(flags) != nil || checkPlatform(runtime.GOOS, cmd) != nil {
		return nil
	}
	isNode := cmd.Name() == "node"
	isTemporary, _ := cmd.Flags().GetBool("temporary")
	isRank := isNode && cmd.Flags().Changed("job")
	isPart := cmd.Name() == "sweep" && cmd.Flags().Changed("part")
	switch {
	case isNode && !isRank && !isTemporary:
		return new(crash.Monitor)
	case (isRank || isPart) && terminationLogPath() != "" && runtime.GOOS == "linux":
		return &crash.Monitor{IsBatch: true}
	}
	return nil
}

// becomeMonitor runs the node in a child process, and exits with the node's exit code. It returns
// only if no child can be started, and this process must then be the node.
func becomeMonitor(monitor *crash.Monitor) {
	stops := notifyStops()
	if pipe := mustParentPipe(); pipe != nil {
		go func() {
			// SIGHUP never counts as a second signal.
			followParent(pipe, func() { stops <- syscall.SIGHUP })
			stops <- syscall.SIGTERM
		}()
	}
	monitor.Stops = stops
	code, err := monitor.Run()
	if err == nil {
		os.Exit(code)
	}
	signal.Stop(stops)
	fmt.Fprintf(os.Stderr, "warning: the node has no monitor, so a job can end it: %v\n", err)
}
