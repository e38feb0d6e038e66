package sweep

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/limits"
)

// process is a worker process.
type process struct {
	cmd *exec.Cmd
	// init is the first message to send. It is nil once the process has answered it.
	init *workerInit
	in   io.WriteCloser
	out  *bufio.Reader
	// outPipe is what out reads.
	outPipe *os.File
	stderr  crashLog
	// oomKills is the value of limits.Kills before the process started.
	oomKills int64
	// alone is set if the process serves one run, and no other worker exists meanwhile.
	alone bool
	// run is the run in progress, or nil. It belongs to the memoryGuard.
	run *runID
	// starved is set if the process was killed for lack of memory.
	starved atomic.Bool
	// stuck describes a call of the model that has not returned in the current run, or is empty.
	stuck  string
	notify func(string)
	// runName names a run in such a notice.
	runName func(point, replication int) string
	// startup is the wall time that the process took to get ready.
	startup time.Duration
	// firstPoint is the point of its first run, or nil until that has ended.
	firstPoint *int
	tables     tableWriter
	// unanswered is the number of runs that the worker has been sent, and will still reply to.
	unanswered int
	recent     pointTime

	// storing is the context for storing its checkpoints. It outlasts a stop, until giveUp.
	storing context.Context
	giveUp  context.CancelFunc

	ending sync.Once
	ended  atomic.Bool
	// reason says why the process has ended. It is set by end, and has meaning only if the process
	// had already ended by then.
	reason string
	// killed is set by end if a signal has ended the process.
	killed bool
}

// start connects the pipes, and starts the process.
func (w *process) start() (err error) {
	const pipeSize = 64 << 10
	out, workersEnd, err := blockingPipe()
	if err != nil {
		return err
	}
	defer workersEnd.Close()
	w.cmd.Stdout = workersEnd
	if w.in, err = w.cmd.StdinPipe(); err == nil {
		err = w.cmd.Start()
	}
	if err != nil {
		return errors.Join(err, out.Close())
	}
	w.storing, w.giveUp = context.WithCancel(context.Background())
	w.outPipe, w.out = out, bufio.NewReaderSize(out, pipeSize)
	return nil
}

// runFirst returns the reply to the first run of a batch. It sends the batch, unless the process is
// already working on it. After an error the process cannot be used again. The timeout excludes the
// start of the process. When it expires the process is killed, since a model's code cannot be
// interrupted.
func (w *process) runFirst(
	ctx context.Context, b batch, timeout time.Duration, run *runInProgress,
) (r reply, err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	spare := context.AfterFunc(ctx, func() { w.interrupt(ctx, run) })
	defer func() {
		if !spare() && err == nil { // It has answered just in time, but takes no further run.
			w.end()
		}
	}()
	if w.init != nil {
		began := time.Now()
		err = w.init.writeTo(w.in)
		for line := ""; err == nil && line != readyLine; {
			line, err = w.out.ReadString('\n')
		}
		if err != nil {
			return r, err
		}
		w.init = nil
		w.startup = time.Since(began)
	}
	if timeout > 0 {
		go func() {
			if sleepInSteps(ctx, timeout) {
				cancel(errTimeout)
			}
		}()
	}
	w.stuck = ""
	if err = ctx.Err(); err == nil && w.unanswered == 0 {
		err = w.send(b)
	}
	w.letRepliesGather()
	for err == nil {
		var line []byte
		line, err = w.out.ReadBytes('\n')
		// A model may have kept the real standard output.
		if i := bytes.Index(line, []byte(replyStart)); i >= 0 && err == nil {
			return w.takeReply(line[i:])
		}
		if bytes.Contains(line, []byte(outgrownLine)) {
			w.killForMemory()
			return r, errors.New("the worker has run out of memory")
		}
		w.takeNote(line, b.first())
		run.takeNote(w.storing, line)
	}
	return r, cmp.Or(context.Cause(ctx), err)
}

// end kills the process and waits for it. It may be called more than once.
func (w *process) end() {
	w.ending.Do(func() {
		w.kill()
		_ = w.cmd.Wait()
		_ = w.outPipe.Close()
		w.tables.close()
		w.ended.Store(true)
		switch w.killed = !w.cmd.ProcessState.Exited(); {
		case w.killed && (w.starved.Load() || limits.Kills() > w.oomKills):
			w.starved.Store(true)
			w.reason = limits.OutOfMemory()
		case w.killed:
			w.reason = w.cmd.ProcessState.String() + " (out of memory? try fewer --workers)"
		case w.init != nil:
			w.reason = cmp.Or(w.stderr.cause, w.stderr.last, w.cmd.ProcessState.String())
		case w.stderr.cause == "" && w.stderr.last != "": // os.Exit or log.Fatal
			w.reason = fmt.Sprintf("%v, after the output %q", w.cmd.ProcessState, w.stderr.last)
		default:
			w.reason = cmp.Or(w.stderr.cause, w.cmd.ProcessState.String())
		}
	})
}

func (w *process) gone() bool { return w.ended.Load() }

// crashLog keeps the line in which the Go runtime says why a process has crashed, and the last
// line.
type crashLog struct {
	line        []byte
	cause, last string
}

func (c *crashLog) Write(p []byte) (int, error) {
	for piece := range bytes.Lines(p) {
		c.line = append(c.line, piece[:min(len(piece), maxError-len(c.line))]...)
		if piece[len(piece)-1] != '\n' {
			break
		}
		c.last, c.line = string(bytes.TrimSpace(c.line)), c.line[:0]
		if strings.HasPrefix(c.last, "panic: ") || strings.HasPrefix(c.last, "fatal error: ") {
			c.cause = c.last
		}
	}
	return len(p), nil
}
