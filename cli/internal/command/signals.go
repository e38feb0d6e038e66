package command

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"
)

// untilSignal returns a context that is done at the first SIGINT, SIGTERM or SIGHUP. A second
// signal exits the process. A parent with a pipe to this process can do both; see followParent.
func (l *lifecycle) untilSignal() context.Context {
	signals := notifyStops()
	if l.monitor != nil {
		// Only what the monitor passes on counts. A terminal signals both processes, and a model that
		// signals its own process must not take the node from the cluster.
		signals = make(chan os.Signal, 2)
		go l.monitor.Signals(signals)
	}
	ctx, cancel := context.WithCancel(context.Background())
	quit := func(cause string) {
		code := Interrupted
		if l.batch.Load() {
			code = Stopped
		}
		l.abort(code, "interrupted by "+cause+", without waiting for a clean stop")
	}
	go func() {
		awaitSecondSignal(signals, cancel)
		quit("a second signal")
	}()
	if pipe := mustParentPipe(); pipe != nil {
		go func() {
			followParent(l.takeRequests(pipe), cancel)
			quit("the end of the parent process")
		}()
	}
	return ctx
}

// notifyStops returns a channel for the signals that ask the process to stop.
func notifyStops() chan os.Signal {
	// Make a write to a closed pipe fail instead of killing the process.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	if !signal.Ignored(syscall.SIGHUP) { // respect nohup
		signal.Notify(signals, syscall.SIGHUP)
	}
	return signals
}

// mustParentPipe is parentPipe, but exits on an error.
func mustParentPipe() *os.File {
	pipe, err := parentPipe()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(BadUsage)
	}
	return pipe
}

// signalWindow is the window within which several signals count as one. Some programs signal both a
// process and its process group.
const signalWindow = 100 * time.Millisecond

// awaitSecondSignal calls stop at the first signal and returns at the second. SIGHUP never counts
// as the second: a closing terminal sends several, and none of them means to abandon the final
// checkpoint.
func awaitSecondSignal(signals <-chan os.Signal, stop func()) {
	<-signals
	stop()
	for first := time.Now(); ; {
		if s := <-signals; s != syscall.SIGHUP && time.Since(first) >= signalWindow {
			return
		}
	}
}
