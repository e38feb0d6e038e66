package command

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"golang.org/x/term"

	"github.com/simnode/simnode/internal/base/oserror"
)

// untilSignal returns a context that is done at the first SIGINT, SIGTERM or SIGHUP. A second
// signal exits the process. A parent with a pipe to this process can do both; see followParent.
func (e *Env) untilSignal() context.Context {
	// Make a write to a closed pipe fail instead of killing the process.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	if !signal.Ignored(syscall.SIGHUP) { // respect nohup
		signal.Notify(signals, syscall.SIGHUP)
	}
	ctx, cancel := context.WithCancel(context.Background())
	quit := func(cause string) {
		e.termination.End("interrupted by " + cause + ", without waiting for a clean stop")
		if e.batch.Load() {
			os.Exit(Stopped)
		}
		os.Exit(Interrupted)
	}
	go func() {
		awaitSecondSignal(signals, cancel)
		quit("a second signal")
	}()
	pipe, err := parentPipe()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(BadUsage)
	}
	if pipe != nil {
		go func() {
			followParent(pipe, cancel)
			quit("the end of the parent process")
		}()
	}
	return ctx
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

// discardingWriter wraps standard output and discards writes once the reader has gone, so that a
// closed pipe or terminal changes neither what a command does nor its exit code. Other errors, such
// as a full disk, are returned.
type discardingWriter struct {
	w        io.Writer
	terminal bool
	// unread is done when the reader has gone.
	unread context.Context
	gone   func()
}

func newDiscardingWriter(w io.Writer) *discardingWriter {
	file, isFile := w.(*os.File)
	f := &discardingWriter{w: w, terminal: isFile && term.IsTerminal(int(file.Fd()))}
	f.unread, f.gone = context.WithCancel(context.Background())
	return f
}

// Write implements io.Writer.
func (f *discardingWriter) Write(p []byte) (int, error) {
	n, err := f.w.Write(p)
	if oserror.IsBrokenPipe(err) || f.terminal && errors.Is(err, syscall.EIO) {
		f.gone()
		return len(p), nil
	}
	return n, err
}
