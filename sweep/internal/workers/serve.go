package workers

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/simnode/simnode/internal/base/stuck"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/sizing/footprint"
)

// This file is what runs in a worker process.

const (
	// workerVariable is set in the environment of a worker process.
	workerVariable = "SIMNODE_SWEEP_WORKER"
	// readyLine marks the end of any output from the program's start-up.
	readyLine = "simnode sweep worker\n"
	// ReplyStart must begin each reply. Any other line is a note about the run in progress.
	ReplyStart = `{"Row":`
	// outgrownLine is the note of a process that has run out of memory.
	outgrownLine = `{"Outgrown":true}`
	// stuckNoteStart begins an encoded stuckNote.
	stuckNoteStart = `{"Stuck":`
)

// stuckNote is about a call of the model that has not returned. The process cannot be asked later,
// since it is killed at its timeout.
type stuckNote struct {
	// Stuck describes the call. It is empty once the call has returned.
	Stuck string
	// Warn is set if Stuck is a warning for the user.
	Warn bool
}

// IsWorker reports whether this is a worker process.
func IsWorker() bool { return os.Getenv(workerVariable) != "" }

// InheritedFile returns Options.Inherited in a worker process, under the given name.
func InheritedFile(name string) *os.File {
	const firstInherited = 3
	return os.NewFile(firstInherited, name)
}

// Parent is how a worker process talks to the process that has started it.
type Parent struct {
	// Input has the greeting, and then the batches.
	Input *bufio.Reader

	mu  sync.Mutex
	out io.Writer
}

// Serve takes over a worker process, and calls serveSweep for each sweep. That returns nil at the
// empty line which ends its sweep. Serve exits the process after an error.
func Serve(serveSweep func(*Parent) error) {
	version.RestoreName()
	runtime.MemProfileRate = 0 // Nothing reads the heap profile, whose samples walk the deep stacks of setup.
	// The parent process handles signals, and a worker ends when its parent does.
	signal.Ignore(os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	go exitAfter(os.Getppid())
	parent := &Parent{Input: bufio.NewReader(os.Stdin), out: os.Stdout}
	os.Stdout = os.Stderr // for models that print
	fmt.Fprintln(os.Stderr, parent.serve(serveSweep))
	os.Exit(1)
}

func exitAfter(parent int) {
	for os.Getppid() == parent {
		time.Sleep(100 * time.Millisecond)
	}
	os.Exit(1)
}

func (p *Parent) serve(serveSweep func(*Parent) error) error {
	// This ballast is never touched, so it takes no physical memory. It spares small runs a garbage
	// collection every few megabytes.
	defer runtime.KeepAlive(make([]byte, 16<<20))
	for {
		if err := p.enterDirectory(); err != nil {
			return err
		}
		if err := serveSweep(p); err != nil {
			return err
		}
		// A waiting process must not keep a directory from being removed or unmounted.
		_ = os.Chdir(os.TempDir())
	}
}

// enterDirectory waits for the line that precedes a greeting: Process.dir, in quotes.
func (p *Parent) enterDirectory() (err error) {
	line := "\n"
	for line == "\n" {
		if line, err = p.Input.ReadString('\n'); err != nil {
			return err
		}
	}
	dir, err := strconv.Unquote(strings.TrimSpace(line))
	if err != nil || dir == "" {
		return err
	}
	return os.Chdir(dir)
}

// Send writes a reply or a note, as a line of JSON. It is safe for concurrent use.
func (p *Parent) Send(message any) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return json.NewEncoder(p.out).Encode(message)
}

// Ready tells the parent that the greeting is accepted, and calls work. Meanwhile it writes notes
// if a run that work makes with ctx is stuck, or if the process runs out of memory.
func (p *Parent) Ready(work func(ctx context.Context) error) error {
	if _, err := io.WriteString(p.out, "\n"+readyLine); err != nil {
		return err
	}
	ctx, endWatch := p.watchModel()
	defer endWatch()
	defer p.watchMemory()()
	return work(ctx)
}

// watchModel writes notes about the runs that the calling goroutine makes with ctx, until end is
// called. It ignores write errors, since writing the next reply will fail too.
func (p *Parent) watchModel() (ctx context.Context, end func()) {
	watch := stuck.NewWatch()
	watch.Eager = true
	ctx, _ = watch.Include(context.Background()) // the goroutine does nothing else
	warn := func(warning string) { _ = p.Send(stuckNote{Stuck: warning, Warn: true}) }
	noted := false
	return ctx, watch.Follow(ctx, warn, func(t *stuck.Timer) {
		if t.Call.Found() {
			_ = p.Send(stuckNote{Stuck: t.Call.String()})
		} else if noted {
			_ = p.Send(stuckNote{})
		}
		noted = t.Call.Found()
	})
}

// watchMemory asks the parent to kill this worker if it runs out of memory, until stop is called.
func (p *Parent) watchMemory() (stop func()) {
	ctx, stop := footprint.WatchRun(context.Background(), func(string) {}) // the parent survives a kill
	context.AfterFunc(ctx, func() {
		if footprint.Outgrown(ctx) != nil {
			_ = p.Send(json.RawMessage(outgrownLine)) // writing the next reply will fail too
		}
	})
	return stop
}
