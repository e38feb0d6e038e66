package crash

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/simnode/simnode/internal/base/version"
)

// Orders tell a monitor about its node.
type Orders struct {
	Cluster, Node string
	Protocol      int
	// CA, Cert and Key are the node's files, or empty without TLS.
	CA, Cert, Key string
	// Files lists the files that get the trace, if there is a crash. All but the first get only
	// its start.
	Files []string
}

// Peer is a node that may be the leader.
type Peer struct{ Name, Address string }

type wishKey struct{}

// WithMonitor asks the node that is started with the returned context to have a monitor. The
// program must own the process, and call Init. terminationLog gets the trace too, unless empty.
func WithMonitor(ctx context.Context, terminationLog string) context.Context {
	return context.WithValue(ctx, wishKey{}, terminationLog)
}

// Wanted returns what WithMonitor was given, and whether it was called.
func Wanted(ctx context.Context) (terminationLog string, wanted bool) {
	terminationLog, wanted = ctx.Value(wishKey{}).(string)
	return terminationLog, wanted
}

// Output is a node's end of the pipe to its monitor.
type Output struct{ pipe *os.File }

// Start starts a monitor, and sends it the trace of any crash of this process until Close.
func Start(o Orders) (*Output, error) {
	cmd, err := version.Command()
	if err != nil {
		return nil, err
	}
	r, w, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	// The end of a container's first process kills the monitor. A trace of all goroutines does not
	// fit into a small pipe, so the node cannot end before the monitor has stored the first one.
	shrink(w)
	debug.SetTraceback("all")
	orders, _ := json.Marshal(o) // never fails
	cmd.Env = append(os.Environ(), ordersVariable+"="+string(orders), "GOMAXPROCS=1")
	cmd.Stdin = r
	if err := cmd.Start(); err != nil {
		return nil, errors.Join(err, w.Close())
	}
	go func() { _ = cmd.Wait() }()
	settings := strings.TrimPrefix(os.Getenv("GODEBUG")+",tracebacklabels=1", ",")
	err = errors.Join(os.Setenv("GODEBUG", settings), debug.SetCrashOutput(w, debug.CrashOptions{}))
	if err != nil {
		return nil, errors.Join(err, w.Close())
	}
	log.SetOutput(fatalWriter{log.Writer(), w})
	return &Output{w}, nil
}

// Announce tells the monitor whom to report to. It ignores a monitor that has been killed.
func (o *Output) Announce(peers []Peer) {
	data, _ := json.Marshal(peers) // never fails
	_, _ = fmt.Fprintf(o.pipe, "%c%s\n", peersMark, data)
}

// Close ends the monitor.
func (o *Output) Close() {
	_ = debug.SetCrashOutput(nil, debug.CrashOptions{})
	_ = o.pipe.Close()
}

// fatalWriter is the output of package log. It gives the monitor a trace for log.Fatal, which ends
// the process without one.
type fatalWriter struct{ log, monitor io.Writer }

func (f fatalWriter) Write(line []byte) (int, error) {
	var callers [8]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers[:])])
	for frame, more := frames.Next(); more; frame, more = frames.Next() {
		if strings.HasPrefix(frame.Function, "log.") && strings.Contains(frame.Function, ".Fatal") {
			_, _ = fmt.Fprintf(f.monitor, "%s%s\n%s", logFatal, line, debug.Stack())
			break
		}
	}
	return f.log.Write(line)
}
