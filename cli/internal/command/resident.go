package command

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/base/cputime"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
)

// The Python package saves the start of a process for each run by keeping the program resident. It
// starts an ordinary command with a request in residentVariable. The program ends the command's
// standard error with endedMark and a commandEnd, instead of exiting. Further requests are lines on
// the pipe from the parent, and are acknowledged with begunMark. The other side is
// python/src/simnode/_resident.py.
//
// A program with a user's own code exits after one command, since that code may keep values in
// package variables. Nor can it be started ahead: its main function may read files that change.
const (
	residentVariable = "SIMNODE_RESIDENT"
	begunMark        = "\x00simnode begun"
	endedMark        = "\x00simnode ended "
	// residentIdle is how long the program waits for a request before it exits.
	residentIdle = 10 * time.Second
	// residentMemory is the peak memory above which it exits after the command, to free that.
	residentMemory = 256 << 20
)

// residentRequest asks for one command, run or sweep.
type residentRequest struct {
	// Program is the file that the parent has started, and watches for changes.
	Program string `json:"program"`
	// Dir is the working directory, and Args the command line without the program. The first
	// command has those of the process instead.
	Dir  string   `json:"dir"`
	Args []string `json:"args"`
}

// commandEnd says how a command has ended.
type commandEnd struct {
	Code int `json:"code"`
	// Stays is set if the program waits for another request.
	Stays bool `json:"stays"`
	// Version is version.Number.
	Version string `json:"version"`
}

// hasOnlyBuiltInModels reports whether all models have only simnode's own code, which keeps nothing
// between runs.
func (e *Env) hasOnlyBuiltInModels() bool {
	return !slices.ContainsFunc(e.Models, func(m sim.Model) bool { return !arithmetic.IsBuiltIn(m) })
}

// executeProcess executes the command line of the process and, if the parent asks for that, further
// ones. It returns the exit code of the process.
func (e *Env) executeProcess() int {
	request, resident := firstRequest()
	if !resident {
		return e.execute(e.life.untilSignal(), os.Args)
	}
	requests := make(chan []byte, 1)
	e.life.requests = requests
	e.life.spares = new(sweep.Spares)
	defer e.life.spares.Close()
	ctx := e.life.untilSignal()
	// This ballast is never touched, so it takes no physical memory. It spares small runs a garbage
	// collection every few megabytes.
	defer runtime.KeepAlive(make([]byte, 16<<20))
	run := &plan.Resident{Cache: new(scenario.TableCache), Spare: new(node.SpareMemory)}
	builtIn := e.hasOnlyBuiltInModels()
	for {
		run = &plan.Resident{Cache: run.Cache, Spare: run.Spare, Small: run.Small}
		end := commandEnd{Code: e.perform(ctx, request, run), Version: version.Number}
		// After a failure or an interrupt, the model may still be running.
		clean := ctx.Err() == nil && (end.Code == Done || end.Code == BadUsage)
		if builtIn && clean && summary.PeakRSS() <= residentMemory {
			// A waiting process must not keep a directory from being removed or unmounted.
			end.Stays = os.Chdir(os.TempDir()) == nil
		}
		text, _ := json.Marshal(end) // it has only a number, a bool and a text
		fmt.Fprintf(os.Stderr, "%s%s\n", endedMark, text)
		if !end.Stays {
			return end.Code
		}
		if request, resident = nextRequest(ctx, requests); !resident {
			return Done
		}
		fmt.Fprintln(os.Stderr, begunMark)
	}
}

// firstRequest returns the request in the environment, and clears it there. It reports false if
// there is none, or if the parent has started a wrapper, which may do anything before each command.
func firstRequest() (r residentRequest, ok bool) {
	text := os.Getenv(residentVariable)
	if text == "" || os.Unsetenv(residentVariable) != nil || json.Unmarshal([]byte(text), &r) != nil {
		return r, false
	}
	path, _ := os.Executable()
	own, _ := os.Stat(path) // without a file the result is nil, which SameFile never matches
	started, _ := os.Stat(r.Program)
	return r, os.SameFile(own, started)
}

// nextRequest waits for a request and enters its directory. If it reports false, the process exits
// without an acknowledgement, and the parent gives the request to a new one.
func nextRequest(ctx context.Context, requests <-chan []byte) (r residentRequest, ok bool) {
	select {
	case line := <-requests:
		return r, json.Unmarshal(line, &r) == nil && len(r.Args) > 0 && os.Chdir(r.Dir) == nil
	case <-ctx.Done():
	case <-time.After(residentIdle):
	}
	return r, false
}

// perform executes the command of a request, and returns its exit code.
func (e *Env) perform(ctx context.Context, r residentRequest, resident *plan.Resident) (code int) {
	// As in the workers of a sweep, no thread then spins or is woken.
	resident.UseOneProcessor = func() { runtime.GOMAXPROCS(1) }
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	resident.Began = cputime.Now()
	e.life.resident = resident
	// A command may leave labels on its goroutine.
	<-wait.Go(func() {
		if r.Args == nil {
			code = e.execute(ctx, os.Args)
		} else {
			code = e.executeAgain(ctx, r.Args)
		}
	})
	return code
}

// executeAgain is execute for a later command of the process. It builds only that command, since
// building all takes as long as a small run.
func (e *Env) executeAgain(ctx context.Context, args []string) int {
	next := &Env{
		Console: Console{Program: e.Program, Stdout: os.Stdout, Stderr: os.Stderr, FirstLine: e.FirstLine},
		Models:  e.Models, args: args, extras: e.extras,
		life: lifecycle{
			ownsProcess: true, termination: e.life.termination,
			resident: e.life.resident, spares: e.life.spares,
		},
	}
	next.naming = e.naming
	next.watchStdout()
	root := next.bareRoot()
	build := map[string]func() *cobra.Command{"run": next.runCommand, "sweep": next.sweepCommand}
	if command, known := build[args[0]]; known {
		root.AddCommand(command())
	}
	root.SetArgs(args)
	cmd, err := root.ExecuteContextC(ctx)
	return next.life.end(ctx, cmd, replaceCanceled(ctx, err), next.exit)
}

// withoutRequests is the pipe from the parent without the lines that begin with a brace, which it
// sends to a channel.
type withoutRequests struct {
	pipe     *bufio.Reader
	requests chan<- []byte
}

// takeRequests returns what is left of the pipe from the parent for followParent.
func (l *lifecycle) takeRequests(pipe io.Reader) io.Reader {
	if l.requests == nil {
		return pipe
	}
	return withoutRequests{bufio.NewReader(pipe), l.requests}
}

// Read implements io.Reader.
func (w withoutRequests) Read(p []byte) (int, error) {
	for {
		first, err := w.pipe.Peek(1)
		if err != nil {
			return 0, err
		}
		if first[0] != '{' {
			return w.pipe.Read(p[:min(len(p), 1)])
		}
		line, err := w.pipe.ReadBytes('\n')
		if err != nil {
			return 0, err
		}
		w.requests <- line
	}
}
