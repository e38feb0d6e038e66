package crash

import (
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
	// Address and API are where the node listens.
	Address, API string
	// Files lists the files that get the start of the trace, if there is a crash. All but the first
	// get at most maxExcerpt bytes.
	Files []string
}

// Peer is a node that may be the leader.
type Peer struct{ Name, Address string }

// Options configures a node's monitor. The program must own the process, and call Init.
type Options struct {
	// TerminationLog, unless empty, is a file that gets the trace too.
	TerminationLog string
}

// Output is a node's end of the pipe to its monitor.
type Output struct{ pipe *os.File }

// Start starts a monitor, and sends it the trace of any crash of this process until Close. If a job
// is to blame, the process runs its command line again, where the system allows that.
func Start(o Orders) (*Output, error) {
	again, err := version.Command(os.Args[1:]...)
	if err != nil {
		return nil, err
	}
	r, w, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	// A trace of all goroutines does not fit into a small pipe, so the node cannot end before the
	// monitor has stored the first one and has decided about a restart.
	shrink(w)
	debug.SetTraceback("all")
	pid, restarts, err := startMonitor(o, r)
	if err != nil {
		return nil, errors.Join(err, w.Close())
	}
	kept, _ := json.Marshal(Restart{Address: o.Address, API: o.API, Monitor: pid}) // never fails
	again.Env = append(os.Environ(), restartVariable+"="+string(kept))
	if err := restartOnOrder(restarts, again); err != nil {
		return nil, errors.Join(err, w.Close())
	}
	settings := strings.TrimPrefix(os.Getenv("GODEBUG")+",tracebacklabels=1", ",")
	err = errors.Join(os.Setenv("GODEBUG", settings), debug.SetCrashOutput(w, debug.CrashOptions{}))
	if err != nil {
		return nil, errors.Join(err, w.Close())
	}
	log.SetOutput(fatalWriter{log.Writer(), w})
	return &Output{w}, nil
}

// startMonitor starts a monitor that reads traces. It returns the pipe of its order to restart.
func startMonitor(o Orders, traces *os.File) (pid int, restarts *os.File, err error) {
	cmd, err := version.Command()
	if err != nil {
		return 0, nil, err
	}
	restarts, w, err := os.Pipe()
	if err != nil {
		return 0, nil, err
	}
	defer w.Close()
	orders, _ := json.Marshal(o) // never fails
	cmd.Env = append(os.Environ(), ordersVariable+"="+string(orders), "GOMAXPROCS=1")
	cmd.Stdin, cmd.Stdout = traces, w
	if err := cmd.Start(); err != nil {
		return 0, nil, errors.Join(err, restarts.Close())
	}
	go func() { _ = cmd.Wait() }()
	return cmd.Process.Pid, restarts, nil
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
	n, err := f.log.Write(line)
	var callers [8]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers[:])])
	for frame, more := frames.Next(); more; frame, more = frames.Next() {
		if strings.HasPrefix(frame.Function, "log.") && strings.Contains(frame.Function, ".Fatal") {
			all := make([]byte, maxTrace)
			_, _ = fmt.Fprintf(f.monitor, "%s%s\n%s", logFatal, line, all[:runtime.Stack(all, true)])
			break
		}
	}
	return n, err
}
