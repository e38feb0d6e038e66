package crash

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/team"
)

// Once a child has ended, the processes that it has started may still hold its pipes. These limit
// the wait for the end of its output, before a report and before the monitor exits.
const (
	lastLineWait    = 50 * time.Millisecond
	finalOutputWait = 2 * time.Second
)

const (
	// maxTail is the number of bytes that a monitor keeps of a child's output.
	maxTail = 8 << 10
	// lastLines is the number of final lines of that output in which lastWords looks for a message.
	lastLines = 5
)

// child is one process of a node.
type child struct {
	process *os.Process
	earlier Earlier
	// signals is the monitor's end of signalPipe, and reading has those of statusPipe and tracePipe.
	signals *os.File
	reading []*os.File
	// statuses is closed after the last status. traces and ended deliver one value.
	statuses chan status
	traces   chan []byte
	ended    chan syscall.WaitStatus
	// output is the end of what the child has printed, and copied is closed once it prints no more.
	output tail
	copied <-chan struct{}

	// Monitor.follow sets the remaining fields. isSignalled means that it has passed on a signal.
	status      status
	trace       []byte
	end         syscall.WaitStatus
	isSignalled bool
}

// startChild keeps the end of the child's standard error and, if keepsStdout is set, of its
// standard output too.
func startChild(earlier Earlier, keepsStdout bool) (*child, error) {
	cmd, err := version.Command(os.Args[1:]...)
	if err != nil {
		return nil, err
	}
	statuses, toStatuses, err1 := os.Pipe()
	traces, toTraces, err2 := os.Pipe()
	signals, toSignals, err3 := os.Pipe()
	stderr, toStderr, err4 := os.Pipe()
	stdout, toStdout, err5 := os.Pipe()
	defer closeAll(toStatuses, toTraces, signals, toStderr, toStdout)
	if err = errors.Join(err1, err2, err3, err4, err5); err == nil {
		known, _ := json.Marshal(earlier) // never fails
		cmd.Args[0] = os.Args[0]
		cmd.Env = append(os.Environ(), monitorVariable+"="+string(known))
		cmd.Stdin, cmd.Stdout = os.Stdin, os.Stdout
		if keepsStdout {
			cmd.Stdout = toStdout
		}
		cmd.Stderr = toStderr
		cmd.ExtraFiles = []*os.File{toStatuses, toTraces, signals}
		cmd.SysProcAttr = endWithParent()
		err = cmd.Start()
	}
	if err != nil {
		closeAll(statuses, traces, toSignals, stderr, stdout)
		return nil, err
	}
	c := &child{
		process: cmd.Process, earlier: earlier, signals: toSignals, reading: []*os.File{statuses, traces},
		statuses: make(chan status), traces: make(chan []byte), ended: make(chan syscall.WaitStatus),
	}
	go c.readStatuses(statuses)
	go func() {
		defer traces.Close()
		c.traces <- readStart(traces)
		_, _ = io.Copy(io.Discard, traces)
	}()
	go func() { c.ended <- awaitEnd(cmd.Process) }()
	c.copied = wait.Go(func() {
		defer closeAll(stdout, stderr)
		var copies sync.WaitGroup
		copies.Go(func() { _, _ = io.Copy(tailWriter{os.Stdout, &c.output}, stdout) })
		copies.Go(func() { _, _ = io.Copy(tailWriter{os.Stderr, &c.output}, stderr) })
		copies.Wait()
	})
	return c, nil
}

func closeAll(files ...*os.File) {
	for _, f := range files {
		_ = f.Close() // nothing was written, and f may be nil
	}
}

func (c *child) readStatuses(pipe *os.File) {
	defer pipe.Close()
	defer close(c.statuses)
	for decoder := json.NewDecoder(pipe); ; {
		var s status
		if decoder.Decode(&s) != nil {
			return
		}
		c.statuses <- s
	}
}

// limitReads is called when the child has ended. It sets a deadline on the pipes of statuses and
// traces, which the child's own children may hold open.
func (c *child) limitReads() {
	for _, pipe := range c.reading {
		_ = pipe.SetReadDeadline(time.Now().Add(finalOutputWait)) // it may be closed already
	}
}

func (c *child) awaitOutput(limit time.Duration) { wait.Within(context.Background(), limit, c.copied) }

// needsRestart reports whether the monitor must start another process for the node. A process that
// has died without running a job is not restarted, since it would only die in the same way again.
func (c *child) needsRestart() bool {
	switch {
	case c.isSignalled:
		return false
	case c.status.Exits:
		return c.status.Returns
	}
	return c.status.Suspect != nil
}

// hasExitedUnannounced reports whether a call such as os.Exit has ended the child.
func (c *child) hasExitedUnannounced() bool {
	return !c.status.Exits && !c.end.Signaled() && len(c.trace) == 0
}

func (c *child) explain() *team.Crash {
	return Explain(c.trace, c.status.Orders.Node, c.status.Suspect)
}

// storeTrace leaves the trace for the node's next process, which looks for a lack of memory in it.
func (c *child) storeTrace() {
	if len(c.trace) > 0 && !c.isSignalled {
		_ = os.WriteFile(c.status.Orders.TraceFile, c.trace, 0o600) // the node's output has it too
	}
}

func (c *child) writeTerminationLog() {
	const maxExcerpt = 4096 // Kubernetes would keep the end of a longer text
	if name := c.status.Orders.TerminationLog; name != "" && len(c.trace) > 0 {
		_ = os.WriteFile(name, c.trace[:min(len(c.trace), maxExcerpt)], 0o600) // the output has it too
	}
}

// code returns the exit code as a shell reports it.
func (c *child) code() int {
	if c.end.Signaled() {
		return 128 + int(c.end.Signal())
	}
	return c.end.ExitStatus()
}

func (c *child) cause() string { return causeOf(c.trace, c.end, c.output.lastWords()) }

// tail keeps the end of a child's output, where log.Fatal leaves its message.
type tail struct {
	mu  sync.Mutex
	end []byte
}

// tailWriter passes output on to a file, and keeps its end in a tail.
type tailWriter struct {
	to   *os.File
	tail *tail
}

// Write never fails, so that the child goes on when nobody reads its output.
func (w tailWriter) Write(p []byte) (int, error) {
	t := w.tail
	t.mu.Lock()
	t.end = append(t.end, p...)
	t.end = t.end[max(len(t.end)-maxTail, 0):]
	t.mu.Unlock()
	_, _ = w.to.Write(p)
	return len(p), nil
}

// lastWords returns the last consecutive lines of the output that are not routine lines of the
// node's log. It skips routine lines at the end, since other goroutines may still log after a call
// of log.Fatal.
func (t *tail) lastWords() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	lines := strings.Split(strings.TrimSpace(string(t.end)), "\n")
	lines = lines[max(len(lines)-lastLines, 0):]
	end := len(lines)
	for end > 0 && isRoutine(lines[end-1]) {
		end--
	}
	start := end
	for start > 0 && !isRoutine(lines[start-1]) {
		start--
	}
	words := strings.Join(lines[start:end], "\n")
	return strings.ToValidUTF8(words[max(len(words)-maxMessage, 0):], "")
}

// isRoutine reports whether a line is a record of package slog below the level of errors.
func isRoutine(line string) bool {
	isRecord := strings.HasPrefix(line, "time=") || strings.HasPrefix(line, `{"time":`)
	return isRecord && !strings.Contains(line, "ERROR")
}
