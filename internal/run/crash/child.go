package crash

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"sync"
	"syscall"
	"time"

	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/team"
)

// Once a child has ended, the processes that it has started may still hold its pipes. These limit
// the wait for the end of its output, before a report and before the monitor exits.
const (
	lastLineWait    = 50 * time.Millisecond
	finalOutputWait = 2 * time.Second
)

// child is one process of a node.
type child struct {
	process *os.Process
	// signals is the monitor's end of signalPipe, and reading has those of statusPipe and tracePipe.
	signals *os.File
	reading []*os.File
	// statuses is closed after the last status. traces and ended deliver one value.
	statuses chan status
	traces   chan []byte
	ended    chan syscall.WaitStatus
	// output is the child's standard error, and copied is closed at its end.
	output tail
	copied <-chan struct{}

	// Monitor.follow sets the remaining fields. isSignalled means that it has passed on a signal.
	status      status
	trace       []byte
	end         syscall.WaitStatus
	isSignalled bool
}

func startChild(earlier Earlier) (*child, error) {
	cmd, err := version.Command(os.Args[1:]...)
	if err != nil {
		return nil, err
	}
	statuses, toStatuses, err1 := os.Pipe()
	traces, toTraces, err2 := os.Pipe()
	signals, toSignals, err3 := os.Pipe()
	output, toOutput, err4 := os.Pipe()
	defer closeAll(toStatuses, toTraces, signals, toOutput)
	if err = errors.Join(err1, err2, err3, err4); err == nil {
		known, _ := json.Marshal(earlier) // never fails
		cmd.Args[0] = os.Args[0]
		cmd.Env = append(os.Environ(), monitorVariable+"="+string(known))
		cmd.Stdin, cmd.Stdout = os.Stdin, os.Stdout
		cmd.Stderr = toOutput
		cmd.ExtraFiles = []*os.File{toStatuses, toTraces, signals}
		cmd.SysProcAttr = endWithParent()
		err = cmd.Start()
	}
	if err != nil {
		closeAll(statuses, traces, toSignals, output)
		return nil, err
	}
	c := &child{
		process: cmd.Process, signals: toSignals, reading: []*os.File{statuses, traces},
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
		defer output.Close()
		_, _ = io.Copy(&c.output, output)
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

// limitReads makes sure that statuses and traces end, once the child has.
func (c *child) limitReads() {
	for _, pipe := range c.reading {
		_ = pipe.SetReadDeadline(time.Now().Add(finalOutputWait)) // it may be closed already
	}
}

func (c *child) awaitOutput(limit time.Duration) { wait.Within(context.Background(), limit, c.copied) }

// isToReturn reports whether the node needs another process after this one. A process that has run
// no job would only end in the same way again.
func (c *child) isToReturn() bool {
	switch {
	case c.isSignalled:
		return false
	case c.status.Exits:
		return c.status.Returns
	}
	return c.status.Suspect != nil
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

func (c *child) cause() string { return causeOf(c.trace, c.end, c.output.lastLine()) }

// tail passes output on to standard error, and keeps its end, where log.Fatal leaves its message.
type tail struct {
	mu  sync.Mutex
	end []byte
}

// Write never fails, so that the node goes on when nobody reads its output.
func (t *tail) Write(p []byte) (int, error) {
	t.mu.Lock()
	t.end = append(t.end, p...)
	t.end = t.end[max(len(t.end)-maxMessage, 0):]
	t.mu.Unlock()
	_, _ = os.Stderr.Write(p)
	return len(p), nil
}

// lastLine returns "" for a line of the node's own log, which says nothing about the end.
func (t *tail) lastLine() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	text := bytes.TrimSpace(t.end)
	line := text[bytes.LastIndexByte(text, '\n')+1:]
	if bytes.HasPrefix(line, []byte("time=")) || bytes.HasPrefix(line, []byte(`{"time":`)) {
		return ""
	}
	return string(line)
}
