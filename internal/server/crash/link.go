package crash

import (
	"context"
	"encoding/json"
	"net"
	"os"
	"strings"
	"sync"
	"syscall"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
)

// monitorVariable is the environment variable of a node that has a monitor. It holds an Earlier.
const monitorVariable = "SIMNODE_MONITOR"

// The descriptors that a node inherits from its monitor.
const (
	// statusPipe carries the node's status as JSON, whenever that changes.
	statusPipe = 3 + iota
	// tracePipe carries Go's trace of a crash.
	tracePipe
	// signalPipe carries a byte for each signal that asks the node to stop.
	signalPipe
)

// Earlier is what a node learns about its previous process. It is zero at the first start.
type Earlier struct {
	// Address and API are where that process has listened.
	Address, API string
	// Tokens are those of the address that the first process has printed.
	Tokens api.Link `json:",omitzero"`
	// Crash is nil unless a job is to blame for the end of that process.
	Crash *team.Crash
	// Exit says how the model has ended the process of a rank or part. The new process must only
	// fail with that reason.
	Exit string `json:",omitempty"`
}

// status is what a monitor knows of its node.
type status struct {
	Orders Orders
	Peers  []Peer
	// Suspect is the job that the process has begun last, or nil. It stays the suspect after its
	// end, since a handler or a goroutine of the model may still be running.
	Suspect *team.Crash
	// Fits is the suspect's team.Job.Fits, which grows when the job gets more nodes for its memory.
	Fits int
	// Exits is set if the process is ending on purpose, and Returns if it then wants to be
	// restarted.
	Exits, Returns bool
}

// Options configures a node that has a monitor.
type Options struct {
	Link *Link
	// TerminationLog becomes Orders.TerminationLog.
	TerminationLog string
}

// Link is a node's connection to its monitor. It is safe for concurrent use. The methods that tell
// the monitor something do nothing on a nil Link.
type Link struct {
	Earlier Earlier
	signals *os.File

	mu     sync.Mutex
	status status
	pipe   *json.Encoder
}

// Attach returns nil unless a monitor has started this process. It must be called before the process
// starts any other.
func Attach() *Link {
	l := new(Link)
	if json.Unmarshal([]byte(os.Getenv(monitorVariable)), &l.Earlier) != nil {
		return nil
	}
	_ = os.Unsetenv(monitorVariable)
	version.RestoreName()
	for _, pipe := range []int{statusPipe, tracePipe, signalPipe} {
		closeOnExec(pipe)
	}
	l.pipe = json.NewEncoder(os.NewFile(statusPipe, "status"))
	l.signals = os.NewFile(signalPipe, "signals")
	return l
}

// Signals sends the signals that the monitor passes on. It ends the process when the monitor ends.
func (l *Link) Signals(to chan<- os.Signal) {
	for one := make([]byte, 1); ; {
		if _, err := l.signals.Read(one); err != nil {
			os.Exit(1)
		}
		select {
		case to <- syscall.Signal(one[0]):
		default: // the process is already exiting
		}
	}
}

// Start tells the monitor about a node that is listening, and sends it the trace of any crash.
func (l *Link) Start(o Orders) error {
	l.tell(func(s *status) { s.Orders = o })
	settings := strings.TrimPrefix(os.Getenv("GODEBUG")+",tracebacklabels=1", ",")
	if err := os.Setenv("GODEBUG", settings); err != nil {
		return err
	}
	return sendTraces()
}

// Announce tells the monitor whom to report to.
func (l *Link) Announce(peers []Peer) { l.tell(func(s *status) { s.Peers = peers }) }

// Begin must be called before the process runs code of a job. If the job has ended the previous
// process, its report is still on the way, and Begin waits until ctx is done.
func (l *Link) Begin(ctx context.Context, job *control.Job) error {
	suspect := team.Crash{Job: job.ID, Submitted: job.Submitted, Resumed: job.Team.Resumed}
	if l != nil && l.Earlier.Crash != nil {
		earlier := *l.Earlier.Crash
		earlier.Cause = ""
		if earlier == suspect {
			<-ctx.Done()
			return ctx.Err()
		}
	}
	l.tell(func(s *status) {
		s.Suspect = &suspect
		s.Fits = job.Team.Fits
	})
	return nil
}

// Exit must be called before the process exits on purpose.
func (l *Link) Exit() { l.tell(func(s *status) { s.Exits = true }) }

// Return asks for a new process once this one has exited.
func (l *Link) Return() { l.tell(func(s *status) { s.Returns = true }) }

func (l *Link) tell(change func(*status)) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	change(&l.status)
	_ = l.pipe.Encode(l.status) // if the monitor has ended, Signals ends the process
}

// KeepPort returns a configured address with the port of an earlier one. They differ only if the
// system has chosen the port, and other nodes and clients still know the node by that one.
func KeepPort(configured, earlier string) string {
	host, port, err := net.SplitHostPort(configured)
	_, chosen, errEarlier := net.SplitHostPort(earlier)
	if err != nil || errEarlier != nil || port != "0" {
		return configured
	}
	return net.JoinHostPort(host, chosen)
}
