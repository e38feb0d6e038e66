package crash

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"os/signal"
	"runtime/debug"
	"sync"
	"syscall"

	"github.com/simnode/simnode/internal/base/version"
)

// asideVariable is the environment variable that is set in a process aside.
const asideVariable = "SIMNODE_ASIDE"

// The descriptors that a process aside inherits, besides tracePipe.
const (
	fromNodePipe = tracePipe - 1
	toNodePipe   = tracePipe + 1
)

// Pipe carries messages between a node and a process aside.
type Pipe struct {
	in      io.Reader
	sending sync.Mutex
	out     io.Writer
}

// Send sends a message. It is safe for concurrent use.
func (p *Pipe) Send(message []byte) error {
	p.sending.Lock()
	defer p.sending.Unlock()
	if err := binary.Write(p.out, binary.LittleEndian, uint32(len(message))); err != nil {
		return err
	}
	_, err := p.out.Write(message)
	return err
}

// Receive returns the next message. It fails once the other process has ended.
func (p *Pipe) Receive() ([]byte, error) {
	var size uint32
	if err := binary.Read(p.in, binary.LittleEndian, &size); err != nil {
		return nil, err
	}
	message := make([]byte, size)
	_, err := io.ReadFull(p.in, message)
	return message, err
}

// Aside is a process in which a node runs a user's code that must not end the node.
type Aside struct {
	Pipe
	// ended is closed once the process has ended and cause is set.
	ended chan struct{}
	cause string
}

// StartAside starts a process of this program, which must call AttachAside. The process is killed
// when ctx is done, which the caller must see to in any case.
func StartAside(ctx context.Context) (*Aside, error) {
	cmd, err := version.Command("--aside") // the flag only names the process in a list
	if err != nil {
		return nil, err
	}
	fromNode, out, err1 := os.Pipe()
	in, toNode, err2 := os.Pipe()
	traces, toTraces, err3 := os.Pipe()
	defer closeAll(fromNode, toNode, toTraces)
	output := new(tail)
	if err = errors.Join(err1, err2, err3); err == nil {
		cmd.Env = append(os.Environ(), asideVariable+"=1")
		cmd.Stdout, cmd.Stderr = os.Stdout, tailWriter{os.Stderr, output}
		cmd.ExtraFiles = []*os.File{fromNode, toTraces, toNode}
		cmd.WaitDelay = finalOutputWait
		err = cmd.Start()
	}
	if err != nil {
		closeAll(out, in, traces)
		return nil, err
	}
	context.AfterFunc(ctx, func() {
		_ = cmd.Process.Kill() // it may have ended
		closeAll(out, in, traces)
	})
	a := &Aside{Pipe: Pipe{in: in, out: out}, ended: make(chan struct{})}
	go func() {
		defer close(a.ended)
		trace := readStart(traces)
		if len(trace) > 0 {
			_ = cmd.Process.Kill() // the rest of the trace may take seconds
		}
		_ = cmd.Wait() // ProcessState has the outcome
		a.cause = causeOf(trace, cmd.ProcessState.Sys().(syscall.WaitStatus), output.lastWords())
	}()
	return a, nil
}

// Cause waits for the end of the process, and says what has ended it.
func (a *Aside) Cause() string {
	<-a.ended
	return a.cause
}

// AttachAside returns the pipe to the node if StartAside has started this process, and otherwise
// nil. The process must exit when Receive fails.
func AttachAside() *Pipe {
	if os.Getenv(asideVariable) == "" {
		return nil
	}
	_ = os.Unsetenv(asideVariable)
	version.RestoreName()
	for _, pipe := range []int{fromNodePipe, tracePipe, toNodePipe} {
		closeOnExec(pipe)
	}
	// The node decides when this process ends. If memory runs out, Linux is to kill this one first.
	signal.Notify(make(chan os.Signal, 1), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	_ = os.WriteFile("/proc/self/oom_score_adj", []byte("1000"), 0)
	_ = sendTraces() // without a trace, the cause is the exit code
	return &Pipe{in: os.NewFile(fromNodePipe, "from the node"), out: os.NewFile(toNodePipe, "to the node")}
}

// sendTraces makes Go write the trace of a crash to tracePipe.
func sendTraces() error {
	traces := os.NewFile(tracePipe, "traces")
	defer traces.Close() // the runtime has a duplicate
	return debug.SetCrashOutput(traces, debug.CrashOptions{})
}
