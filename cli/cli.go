package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/recovery/attempts"
	"github.com/simnode/simnode/limits"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/server"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/usage"
)

// The exit codes.
const (
	// Done means that the command succeeded.
	Done = 0
	// Failed means that the run started and then failed.
	Failed = 1
	// BadUsage means that the command line or the scenario is invalid. Nothing has run.
	BadUsage = 2
	// Unreachable means that no node of the cluster can be reached or can serve the request now.
	Unreachable = 3
	// DiskHangs means that the checkpoint disk or an object store is unresponsive. The run can be
	// resumed once it responds. A rank (node --job) or a part of a sweep uses this code for any
	// failure of its own machine or storage.
	DiskHangs = 74
	// Stopped means that a signal stopped a run that takes checkpoints. The run can be resumed.
	Stopped = 75
	// Interrupted means that a signal ended the run early. The output recorded so far is complete.
	Interrupted = 130
)

// Main runs the command line of a program that simulates the given models, and exits with its code.
// The first interrupt (SIGINT, SIGTERM or SIGHUP) ends a run cleanly, and the second ends it
// immediately. In a container, Main keeps the process within its memory limit and writes the
// termination message.
//
// A model that is made of parts gives way to a later one of its name. So a program adds its own
// parts with append(models.All(), platforms.Model(own...)).
func Main(models ...sim.Model) {
	models = withOwnParts(models)
	limits.KeepWithinMemory()
	session.Init()
	sweep.Init(models)
	e := &env{models: models, stdout: os.Stdout, stderr: os.Stderr, firstLine: firstLine}
	var err error
	if e.termination, err = limits.OpenTerminationLog(); err != nil {
		fmt.Fprintln(e.stderr, summary.Printable(err.Error()))
	}
	os.Exit(e.execute(e.untilSignal(), os.Args))
}

// Run runs one command line and returns its exit code. Like os.Args, args starts with the name of
// the program. When ctx is done, a run ends early, as if interrupted. Run keeps no state, so it may
// be called any number of times, also concurrently.
//
// No goroutine outlives Run, except one that:
//   - waits for a browser that Run has opened;
//   - is still loading a scenario or running a model's setup when ctx is done; or
//   - belongs to a run with checkpoints that exceeds its grace period or whose disk hangs.
func Run(ctx context.Context, args []string, stdout, stderr io.Writer, models ...sim.Model) int {
	return (&env{models: withOwnParts(models), stdout: stdout, stderr: stderr}).execute(ctx, args)
}

// execute executes a command line and returns its exit code.
func (e *env) execute(ctx context.Context, args []string) int {
	e.program = "simnode"
	if len(args) > 0 {
		e.program = strings.TrimSuffix(filepath.Base(args[0]), ".exe")
		args = args[1:]
	}
	e.stdoutFile, _ = e.stdout.(*os.File)
	out := newDiscardingWriter(e.stdout)
	e.stdout, e.unread = out, out.unread
	root := e.root()
	root.SetArgs(args)
	cmd, err := root.ExecuteContextC(ctx)
	err = replaceCanceled(ctx, err)
	message := terminationMessage(cmd, err)
	e.termination.End(message)
	code := e.exit(err)
	e.endAttempt(ctx, cmd, code, e.termination.Explain(message))
	return code
}

// terminationMessage returns the termination message for a finished command.
func terminationMessage(cmd *cobra.Command, err error) string {
	if err == nil {
		return cmd.CommandPath() + ": done"
	}
	return summary.Printable(strings.TrimSpace(err.Error()))
}

// replaceCanceled replaces a context.Canceled error after an interrupt with errCancelled, because
// the original would read like a malfunction.
func replaceCanceled(ctx context.Context, err error) error {
	if ctx.Err() != nil && errors.Is(err, context.Canceled) && !errors.As(err, new(*session.StoppedError)) {
		return errCancelled
	}
	return err
}

// env is the state that the commands of one command line share.
type env struct {
	program        string
	models         []sim.Model
	stdout, stderr io.Writer
	// stdoutFile is the file behind stdout, or nil.
	stdoutFile *os.File
	// firstLine is the delay before the first progress line. 0 means the usual interval.
	firstLine time.Duration
	// progressJSON is set by --progress-json.
	progressJSON bool
	// unread is done once the reader of stdout has gone.
	unread context.Context
	// disk and hungAfter are set only in tests; see session.Options.
	disk      checkpoint.Disk
	hungAfter time.Duration
	// viewIdle replaces defaultViewIdle in tests.
	viewIdle time.Duration
	// termination is nil unless the process has a termination log.
	termination *limits.TerminationLog
	// batch is set if the process is a rank or a part of a sweep. Its scheduler must replace such a
	// process however it was stopped.
	batch atomic.Bool
	// attempt is the record of a rank or part in its store, or nil.
	attempt *attempts.Attempt
	// warned holds the warnings that were printed before the run.
	warned []string
	// started is set once a command runs. Earlier errors concern its flags or arguments.
	started bool
}

// errInterrupted is returned for an interrupted run whose summary has been printed.
var errInterrupted = errors.New("interrupted")

// errCancelled is returned by any other command that was interrupted.
var errCancelled = errors.New("interrupted")

// errInvalid is returned by a validation whose problems have been printed.
var errInvalid = errors.New("invalid scenario")

// printedError is an error that has already been printed, with its exit code.
type printedError struct {
	error
	code int
}

// notify prints a message on stderr, prefixed with the program's name.
func (e *env) notify(message string) {
	fmt.Fprintf(e.stderr, "%s: %s\n", e.program, summary.Printable(message))
}

// exit prints an error, if necessary, and returns its exit code.
func (e *env) exit(err error) int {
	var problems scenario.Problems
	var dir *record.DirError
	var hung *session.HungError
	var told printedError
	switch {
	case err == nil:
		return Done
	case errors.As(err, &told):
		return told.code
	case errors.Is(err, errInterrupted):
		return Interrupted
	case errors.As(err, new(*session.StoppedError)):
		fmt.Fprintln(e.stderr, summary.Printable(err.Error()))
		return Stopped
	case errors.Is(err, errDamaged):
		return Failed
	case errors.Is(err, errInvalid):
		return BadUsage
	case errors.As(err, &problems):
		fmt.Fprintln(e.stderr, summary.Printable(problems.Error()))
		return BadUsage
	}
	e.notify(strings.TrimSpace(err.Error()))
	if errors.Is(err, session.ErrNotStarted) || errors.Is(err, errCancelled) {
		return Interrupted
	}
	if errors.As(err, &hung) || errors.As(err, new(*server.RankError)) || errors.Is(err, archive.ErrStalled) {
		return DiskHangs
	}
	if !e.started || usage.Is(err) || errors.As(err, &dir) {
		return BadUsage
	}
	return clusterCode(err)
}

func (e *env) root() *cobra.Command {
	root := &cobra.Command{
		Use:   e.program,
		Short: "Deterministic parallel discrete-event simulation",
		Long: `Runs a discrete-event simulation in parallel by partitioning its space into regions. Results depend only on the
scenario and the seed, never on the number of regions, workers or nodes.

Exit codes: 0 done, 1 the run failed, 2 bad usage or scenario, 3 cluster unreachable,
74 disk or store unresponsive, 75 stopped with a checkpoint, 130 interrupted.`,
		Args:              e.knownCommand,
		RunE:              func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
		SilenceErrors:     true,
		SilenceUsage:      true,
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
	}
	root.Version = e.version()
	root.SetVersionTemplate("{{.Version}}\n")
	root.SetOut(e.stdout)
	root.SetErr(e.stderr)
	root.PersistentPreRunE = expandPaths
	root.SetFlagErrorFunc(e.flagError)
	root.AddCommand(e.runCommand(), e.planCommand(), e.viewCommand(), e.sweepCommand(), e.nodeCommand(), e.validateCommand(), e.checkCommand(), e.examplesCommand(), e.modelsCommand(), e.partsCommand(), e.schemaCommand(), e.versionCommand(), e.completionCommand())
	root.AddCommand(e.rtiCommand(), e.fomCommand())
	root.AddCommand(e.clusterCommands()...)
	root.AddCommand(e.steeringCommands()...)
	root.AddCommand(e.certsCommand(), e.chaosCommand(), e.checkpointCommand(), e.recoverCommand(), e.rejoinCommand(), e.k8sCommand(), e.serveCommand())
	for _, c := range root.Commands() {
		c.DisableFlagsInUseLine = true
	}
	groupCommands(root)
	return root
}

// wrapRun wraps a command's function. The wrapper sets started and checks that the platform and
// the build support the command.
func (e *env) wrapRun(run func(cmd *cobra.Command, args []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		e.started = true
		if err := checkPlatform(runtime.GOOS, cmd); err != nil {
			return err
		}
		if err := checkObjectStores(cmd, args); err != nil {
			return err
		}
		return run(cmd, args)
	}
}

// knownCommand rejects an unknown command and suggests the nearest known one.
func (e *env) knownCommand(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	var names []string
	for _, c := range cmd.Commands() {
		names = append(names, c.Name())
	}
	return fmt.Errorf("unknown command %q: %savailable commands are %s; see %s --help", args[0], didYouMean(args[0], names), strings.Join(names, ", "), e.program)
}

// didYouMean suggests the name nearest to a misspelled one, if one is near.
func didYouMean(name string, names []string) string {
	if near := scenario.Nearest(name, names); near != "" {
		return fmt.Sprintf("did you mean %q? ", near)
	}
	return ""
}

// atMostOneName accepts one argument or none.
func atMostOneName(cmd *cobra.Command, args []string) error {
	if len(args) > 1 {
		return fmt.Errorf("%s takes at most one name, got extra argument %q", cmd.Name(), args[1])
	}
	return nil
}

// oneFile accepts a scenario file as the only argument.
func oneFile(cmd *cobra.Command, args []string) error {
	switch {
	case len(args) == 0:
		return fmt.Errorf("%s needs a scenario file: %s", cmd.Name(), cmd.UseLine())
	case len(args) > 1:
		return fmt.Errorf("%s takes one scenario file, got extra argument %q: %s", cmd.Name(), args[1], cmd.UseLine())
	}
	return nil
}

// noArguments rejects any argument.
func noArguments(cmd *cobra.Command, args []string) error {
	if len(args) > 0 {
		return fmt.Errorf("%s takes no arguments, got %q", cmd.Name(), args[0])
	}
	return nil
}

// scenarioFiles completes the names of scenario files.
func scenarioFiles(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return []string{"yaml", "yml", "simnode"}, cobra.ShellCompDirectiveFilterFileExt
}
