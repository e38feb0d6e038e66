// Package command is the core of the command line: the framework, and the commands that every
// program has. Sibling packages add commands through Extras. This package's tests also cover the
// added commands, since each further test program would link the whole command line again.
package command

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/cli/internal/lockstep"
	"github.com/simnode/simnode/cli/internal/repeat"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/server"
	"github.com/simnode/simnode/internal/server/crash"
	"github.com/simnode/simnode/internal/server/rank"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/usage"
)

// The exit codes, which package cli documents.
const (
	Done        = 0
	Failed      = 1
	BadUsage    = 2
	Unreachable = 3
	DiskHangs   = 74
	Stopped     = 75
	Interrupted = 130
)

// Extras are the parts of a command line that other packages implement. A program links only the
// extras that its entry point names.
type Extras struct {
	Commands []func(*Env) *cobra.Command
	// OpenGateways adds the gateways of --hla and --dis to a list. If OpenGateways is nil, those
	// flags are refused.
	OpenGateways func(*GatewayFlags, *LiveLines) error
	// Manual holds the files of the manual. If Manual is nil, the command docs is refused.
	Manual fs.FS
}

// Main implements cli.Main.
func (x Extras) Main(models ...sim.Model) {
	monitor := crash.Attach()
	models = withOwnParts(models)
	limits.KeepWithinMemory()
	session.Init()
	sweep.Init(models)
	if node := crash.AttachAside(); node != nil {
		server.ServeAside(node, models)
	}
	e := &Env{
		Console: Console{Stdout: os.Stdout, Stderr: os.Stderr, FirstLine: firstLine},
		Models:  models,
		extras:  x,
	}
	e.life.monitor = monitor
	if monitor == nil {
		if needed := e.monitorFor(os.Args[1:]); needed != nil {
			becomeMonitor(needed)
		}
	}
	if err := e.life.takeProcess(); err != nil {
		fmt.Fprintln(e.Stderr, summary.Printable(err.Error()))
	}
	os.Exit(e.executeProcess())
}

// Run implements cli.Run.
func (x Extras) Run(ctx context.Context, args []string, stdout, stderr io.Writer, models ...sim.Model) int {
	e := &Env{
		Console: Console{Stdout: stdout, Stderr: stderr},
		Models:  withOwnParts(models),
		extras:  x,
	}
	return e.execute(ctx, args)
}

// execute executes a command line and returns its exit code.
func (e *Env) execute(ctx context.Context, args []string) int {
	e.Program = usualProgram
	if len(args) > 0 {
		e.Program = strings.TrimSuffix(filepath.Base(args[0]), ".exe")
		args = args[1:]
	}
	e.args = args
	e.watchStdout()
	root := e.root()
	root.SetArgs(args)
	cmd, err := root.ExecuteContextC(ctx)
	err = replaceCanceled(ctx, err)
	return e.life.end(ctx, cmd, err, e.exit)
}

// replaceCanceled replaces a context.Canceled error after an interrupt with errCancelled, because
// the original would read like a malfunction.
func replaceCanceled(ctx context.Context, err error) error {
	if ctx.Err() != nil && errors.Is(err, context.Canceled) && !errors.As(err, new(*session.StoppedError)) {
		return errCancelled
	}
	return err
}

// Env is the state that the commands of one command line share.
type Env struct {
	Console
	Models []sim.Model

	// args is the command line without the name of the program.
	args   []string
	extras Extras
	life   lifecycle
	hooks  testHooks
	// original is nil unless the command repeats stored results.
	original *repeat.Original
}

// testHooks replace parts of a command's surroundings in tests. The zero value replaces nothing.
type testHooks struct {
	// disk is session.Options.Disk.
	disk checkpoint.Disk
	// hungAfter is session.Options.HungAfter.
	hungAfter time.Duration
	// viewIdle replaces defaultViewIdle.
	viewIdle time.Duration
}

// ErrInterrupted is returned for an interrupted run whose summary has been printed.
var ErrInterrupted = Printed(errors.New("interrupted"), Interrupted)

// errCancelled is returned by any other command that was interrupted.
var errCancelled = errors.New("interrupted")

// errInvalid is returned by a validation whose problems have been printed.
var errInvalid = Printed(errors.New("invalid scenario"), BadUsage)

type printedError struct {
	error
	code int
}

// Printed marks an error as already printed, and gives it an exit code.
func Printed(err error, code int) error { return printedError{err, code} }

// ExitError gives Err an exit code other than Failed. If Err is a kind of error that has its own
// exit code, Code is ignored.
type ExitError struct {
	Err  error
	Code int
}

func (e *ExitError) Error() string { return e.Err.Error() }
func (e *ExitError) Unwrap() error { return e.Err }

// exit prints an error, if necessary, and returns its exit code.
func (e *Env) exit(err error) int {
	e.printError(err)
	if err != nil && e.running == nil {
		return BadUsage
	}
	code := codeOf(err)
	if code == Failed && e.life.batch.Load() && oserror.IsDiskFault(err) {
		return DiskHangs // Another rank or part can take over.
	}
	return code
}

// printError prints a command's error, unless it is nil or has been printed.
func (c *Console) printError(err error) {
	var problems scenario.Problems
	var message string
	switch {
	case err == nil, errors.As(err, new(printedError)):
		return
	case errors.As(err, new(*session.StoppedError)):
		message = c.named(err.Error())
	case errors.As(err, &problems):
		message = c.named(c.errorText(problems))
	default:
		message = c.Program + ": " + c.named(strings.TrimSpace(c.errorText(err)))
	}
	failure := lockstep.NewFailure(withClientFlags(err), message)
	// The Python package asks for errors in JSON with a variable. The value is "always" for the
	// client commands, which have no --progress-json.
	if asked := os.Getenv("SIMNODE_FAILURE_JSON"); asked == "always" || (asked != "" && c.progressJSON) {
		data, _ := json.Marshal(struct {
			lockstep.Failure
			Version string `json:"version"`
		}{failure, version.Number}) // texts cannot fail
		fmt.Fprintf(c.Stderr, "\x00simnode failed %s\n", data)
		return
	}
	fmt.Fprintln(c.Stderr, failure.Message)
}

// codeOf returns the exit code of a command that has run and returned err.
func codeOf(err error) int {
	var printed printedError
	var withCode *ExitError
	switch {
	case err == nil:
		return Done
	case errors.As(err, &printed):
		return printed.code
	case errors.As(err, new(*session.StoppedError)):
		return Stopped
	case errors.As(err, new(scenario.Problems)) && !oserror.IsDiskFault(err):
		return BadUsage
	case errors.Is(err, session.ErrNotStarted), errors.Is(err, errCancelled):
		return Interrupted
	case errors.As(err, new(*session.HungError)), errors.As(err, new(*rank.Error)),
		errors.Is(err, archive.ErrUnavailable):
		return DiskHangs
	case usage.Is(err), errors.As(err, new(*record.DirError)) && !oserror.IsDiskFault(err):
		return BadUsage
	case errors.As(err, &withCode):
		return withCode.Code
	}
	return clusterCode(err)
}

// bareRoot returns the root without its commands.
func (e *Env) bareRoot() *cobra.Command {
	root := &cobra.Command{
		Use:               e.Program,
		Short:             "Deterministic parallel discrete-event simulation",
		Long:              rootHelp(e.Program),
		Args:              KnownCommand,
		RunE:              func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
		SilenceErrors:     true,
		SilenceUsage:      true,
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
	}
	root.Version = e.version()
	root.SetVersionTemplate("{{.Version}}\n")
	root.SetOut(e.Stdout)
	root.SetErr(e.Stderr)
	root.PersistentPreRunE = expandPaths
	root.SetFlagErrorFunc(e.flagError)
	showSwitchesPlainly(root)
	return root
}

func (e *Env) root() *cobra.Command {
	root := e.bareRoot()
	root.AddCommand(e.runCommand(), e.planCommand(), e.viewCommand(), e.editCommand(), e.sweepCommand(), e.nodeCommand(), e.validateCommand(), e.checkCommand(), e.examplesCommand(), e.modelsCommand(), e.partsCommand(), e.schemaCommand(), e.versionCommand(), e.completionCommand())
	root.AddCommand(e.portableCommand(), e.docsCommand(), e.pruneCommand())
	root.AddCommand(e.clusterCommands()...)
	root.AddCommand(e.steeringCommands()...)
	root.AddCommand(e.certsCommand(), e.recoverCommand(), e.rejoinCommand(), e.serveCommand())
	for _, build := range e.extras.Commands {
		root.AddCommand(build(e))
	}
	for _, c := range root.Commands() {
		c.DisableFlagsInUseLine = true
		for _, name := range e.extras.lackingFlags(c) {
			c.Flags().Lookup(name).Usage += " (left out " + ByLight + ")"
		}
		for _, sub := range c.Commands() {
			sub.DisableFlagsInUseLine = true
		}
	}
	groupCommands(root)
	if strings.HasPrefix(cmp.Or(e.args...), cobra.ShellCompRequestCmd) {
		completeWords(root)
	}
	e.nameProgram(root)
	return root
}

// WrapRun wraps a command's function. The wrapper sets running and checks that the platform and
// the build support the command.
func (e *Env) WrapRun(run func(cmd *cobra.Command, args []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		e.running = cmd
		if err := cmp.Or(checkPlatform(runtime.GOOS, cmd), e.extras.checkGateways(cmd), checkObjectStores(cmd, args)); err != nil {
			return err
		}
		defer e.life.watchModel(cmd, e.Notify)()
		return run(cmd, args)
	}
}

// AtMostOneName accepts one argument or none.
func AtMostOneName(cmd *cobra.Command, args []string) error {
	if len(args) > 1 {
		return fmt.Errorf("%s takes at most one name, got extra argument %q", cmd.Name(), args[1])
	}
	return nil
}

// OneFile accepts a scenario file as the only argument.
func OneFile(cmd *cobra.Command, args []string) error {
	switch {
	case len(args) == 0:
		return fmt.Errorf("%s needs a scenario file: %s", cmd.Name(), cmd.UseLine())
	case len(args) > 1:
		return cmp.Or(checkDetachedBuild(cmd, args), fmt.Errorf("%s takes one scenario file, got extra argument %q: %s",
			cmd.Name(), args[1], insteadOfArgument(cmd, args[0], args[1])))
	}
	return nil
}

// NoArguments rejects any argument.
func NoArguments(cmd *cobra.Command, args []string) error {
	if len(args) > 0 {
		return cmp.Or(checkDetachedBuild(cmd, args), fmt.Errorf("%s takes no arguments, got %q", cmd.Name(), args[0]))
	}
	return nil
}

// ScenarioFiles completes the names of scenario files.
func ScenarioFiles(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return []string{"yaml", "yml", "simnode"}, cobra.ShellCompDirectiveFilterFileExt
}
