package crash

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"syscall"

	"github.com/simnode/simnode/internal/protocol/team"
)

// fatalDeaths is how many processes of one node may die without a known cause while it works for one
// job, before the job gets the blame. The node's own test for a lack of memory needs two.
const fatalDeaths = 3

// Monitor runs this process's command line in a child, which must call Attach.
type Monitor struct {
	// Stops delivers the signals that ask the node to stop.
	Stops <-chan os.Signal
	// IsBatch is set if the child is a rank or a part of a sweep, which its scheduler replaces. The
	// monitor starts a second child only to report an exit that the first has not announced.
	IsBatch bool

	// aborts delivers the signals that make a Go program print its stacks and exit.
	aborts chan os.Signal
	// deaths counts the processes that have died without a known cause while deathsOf, which
	// identifies the suspected job and its status.Fits, has stayed the same.
	deaths   int
	deathsOf string
}

// Run returns the node's exit code once the node has ended for good. A process that a signal has
// ended has the code 128 plus the signal's number. Run fails if the first process cannot start.
func (m *Monitor) Run() (code int, err error) {
	runtime.LockOSThread() // Linux kills the child when the thread ends that has started it
	defer runtime.UnlockOSThread()
	m.aborts = make(chan os.Signal, 1)
	signal.Notify(m.aborts, syscall.SIGQUIT, syscall.SIGABRT, syscall.SIGSEGV, syscall.SIGBUS,
		syscall.SIGILL, syscall.SIGFPE, syscall.SIGTRAP)
	defer signal.Stop(m.aborts)
	c, err := startChild(Earlier{}, m.IsBatch)
	if err != nil {
		return 0, err
	}
	for {
		m.follow(c)
		c.storeTrace()
		var earlier Earlier
		switch {
		case m.IsBatch && c.earlier.Exit == "" && c.hasExitedUnannounced():
			c.awaitOutput(finalOutputWait)
			earlier.Exit = c.cause()
		case c.needsRestart():
			earlier = m.reportEnd(c)
		default:
			c.writeTerminationLog()
			c.awaitOutput(finalOutputWait)
			return c.code(), nil
		}
		if c, err = startChild(earlier, m.IsBatch); err != nil {
			fmt.Fprintln(os.Stderr, "the node cannot be restarted:", err)
			return 1, nil
		}
	}
}

// follow passes signals on to a child until it has ended.
func (m *Monitor) follow(c *child) {
	statuses := c.statuses
	traces := c.traces
	ended := c.ended
	for statuses != nil || traces != nil || ended != nil {
		select {
		case s := <-m.Stops:
			c.isSignalled = true
			_, _ = c.signals.Write([]byte{byte(s.(syscall.Signal))}) // it may have ended
		case s := <-m.aborts:
			c.isSignalled = true
			_ = c.process.Signal(s) // it may have ended
		case s, ok := <-statuses:
			if !ok {
				statuses = nil
				continue
			}
			c.status = s
		case c.trace = <-traces:
			traces = nil
			if ended != nil && c.needsRestart() && c.explain() != nil {
				_ = c.process.Kill() // the rest of the trace may take seconds
			}
		case c.end = <-ended:
			ended = nil
			c.limitReads()
		}
	}
	_ = c.signals.Close()
}

// reportEnd tells the operator and the leader why a child that needs a restart has ended. It
// returns what the next child must know.
func (m *Monitor) reportEnd(c *child) Earlier {
	o, peers := c.status.Orders, c.status.Peers
	earlier := Earlier{Address: o.Address, API: o.API, Tokens: o.Tokens}
	if c.status.Exits {
		return earlier
	}
	c.awaitOutput(lastLineWait)
	if earlier.Crash = m.blame(c); earlier.Crash != nil {
		go func() {
			ctx, cancel := context.WithTimeout(context.Background(), reportFor)
			defer cancel()
			_ = o.Report(ctx, earlier.Crash, peers) // the next child reports too
		}()
	}
	fmt.Fprintf(os.Stderr, "\nnode %s is restarted, since its process has ended: %s\n", o.Node, c.cause())
	return earlier
}

// blame returns the report for a child that has died, or nil if its job may go on.
func (m *Monitor) blame(c *child) *team.Crash {
	if report := c.explain(); report != nil {
		return report
	}
	suspect, node := *c.status.Suspect, c.status.Orders.Node
	if len(c.trace) == 0 && c.end.Signal() != syscall.SIGKILL {
		return newReport(suspect, c.cause(), node)
	}
	if key := fmt.Sprint(suspect, c.status.Fits); key != m.deathsOf {
		m.deathsOf = key
		m.deaths = 0
	}
	m.deaths++
	if m.deaths < fatalDeaths {
		return nil
	}
	what := fmt.Sprintf("it has died %d times during this job, last by %s", m.deaths, c.cause())
	return newReport(suspect, what, node)
}
