package command

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync/atomic"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/server/crash"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
)

// lifecycle decides how the process exits, and records the reason in the termination log and the
// attempt. The zero value suits a command that runs within another program.
type lifecycle struct {
	// ownsProcess is set if the command line is all that the process does.
	ownsProcess bool
	// monitor is nil unless the process is the child of a monitor; see monitorFor.
	monitor *crash.Link
	// termination is nil unless the process has a termination log.
	termination *limits.TerminationLog
	// batch is set if the process is a rank or a part of a sweep. The batch scheduler must replace
	// such a process, no matter how the process was stopped.
	batch atomic.Bool
	// attempt is the record of a rank or part in its store, or nil.
	attempt *attempts.Attempt
	// requests receives the parent's further commands. It is nil unless the program is resident.
	requests chan<- []byte
	// resident holds the options that a resident program gives the current run. Otherwise it is
	// nil.
	resident *plan.Resident
	// spares holds the workers that a resident program keeps between sweeps, and is otherwise nil.
	spares *sweep.Spares
}

// takeProcess records that the command line owns the whole process, and opens the termination log.
// If takeProcess fails, the command line can still run without the log.
func (l *lifecycle) takeProcess() (err error) {
	l.ownsProcess = true
	l.termination, err = limits.OpenTerminationLog()
	return err
}

// markBatch notes that the process is a rank or a part of a sweep. From now on the monitor, if
// there is one, gets the trace of any crash, so that it can tell a crash from a call of os.Exit.
func (l *lifecycle) markBatch() {
	l.batch.Store(true)
	if options := l.monitorOptions(); options != nil {
		// After an error, a crash is reported as an exit.
		_ = l.monitor.Start(crash.Orders{TerminationLog: options.TerminationLog})
	}
}

func (l *lifecycle) hasTerminationLog() bool { return l.termination != nil }

// mayKeepCrashOutput reports whether a node may redirect the crash output. If there is a
// termination log, the crash output goes to the log instead.
func (l *lifecycle) mayKeepCrashOutput() bool { return l.ownsProcess && !l.hasTerminationLog() }

// monitorOptions returns the options of a node that has a monitor, or nil. The monitor passes a crash
// on to the termination log.
func (l *lifecycle) monitorOptions() *crash.Options {
	if l.monitor == nil {
		return nil
	}
	options := &crash.Options{Link: l.monitor}
	if l.hasTerminationLog() {
		options.TerminationLog = terminationLogPath()
	}
	return options
}

// terminationLogPath returns the file that limits.OpenTerminationLog would open, or "".
func terminationLogPath() string {
	const usual = "/dev/termination-log"
	if name, isNamed := os.LookupEnv("SIMNODE_TERMINATION_LOG"); isNamed {
		return name
	}
	if _, err := os.Stat(usual); err != nil {
		return ""
	}
	return usual
}

// earlierExit returns an error if the model has made the previous process of this rank or part
// exit.
func (l *lifecycle) earlierExit() error {
	if l.monitor == nil || l.monitor.Earlier.Exit == "" {
		return nil
	}
	return fmt.Errorf("the model has ended the process: %s; correct the model or its input", l.monitor.Earlier.Exit)
}

// end records how a command has ended, and returns the exit code. It calls report to print err and
// to get the exit code. The termination log is written first, because printing may block.
func (l *lifecycle) end(ctx context.Context, cmd *cobra.Command, err error, report func(error) int) int {
	l.monitor.Exit()
	message := terminationMessage(cmd, err)
	l.termination.End(message)
	code := report(err)
	l.endAttempt(ctx, cmd, code, l.termination.Explain(message))
	return code
}

// abort writes the termination message and exits, without waiting for the command.
func (l *lifecycle) abort(code int, message string) {
	l.monitor.Exit()
	l.termination.End(summary.Printable(message))
	os.Exit(code)
}

// terminationMessage returns the termination message for a finished command.
func terminationMessage(cmd *cobra.Command, err error) string {
	if err == nil {
		return cmd.CommandPath() + ": done"
	}
	return summary.Printable(strings.TrimSpace(err.Error())) + diagnosis.Of(err).Line()
}
